// Package operator tests Kubernetes operators. It runs a control plane and an operator's replicas in package world,
// compares runs that have faults with runs that have none, and places faults by the operator's own traffic.
package operator

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/kube/route"
	"gyre/internal/gosim/kube/workload"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/harness"
	"gyre/sim"
)

// Run runs a plan that has a cluster, as world.Run runs any other. If the plan has faults, the run is compared
// with runs without them.
func (*Subject) Run(ctx context.Context, p *scenario.Plan,
	observers ...sim.Observer[world.Message],
) (*expect.Outcome, error) {
	o, checker, err := run(ctx, p, nil, observers...)
	if err == nil && !p.SkipsProbe {
		o.Warnings.Add(needlessWork(ctx, p, checker)...)
	}
	return o, err
}

// run runs a plan, and also returns the checker that has followed it. See clusterRun for soughtWork, which may be nil.
func run(ctx context.Context, p *scenario.Plan, soughtWork kube.Warnings, observers ...sim.Observer[world.Message],
) (o *expect.Outcome, checker *kube.Checker, err error) {
	if err := p.CheckPrograms(); err != nil {
		return nil, nil, err
	}
	reference, err := clusterReference(ctx, p)
	if err != nil {
		return nil, nil, err
	}
	o, err = world.Run(ctx, p, func(w world.Control) (world.Extension, error) {
		c, err := newClusterRun(ctx, w, p, reference)
		if err == nil {
			c.soughtWork, checker = soughtWork, c.checker
		}
		return c, err
	}, observers...)
	return o, checker, err
}

// A clusterRun is the state of a cluster in one run. It turns directives into commands for the control plane, and
// passes the records that this prints to a checker.
type clusterRun struct {
	*scenario.Cluster
	ctx          context.Context // of the run, for the reference runs that it starts
	plan         *scenario.Plan
	world        world.Control
	checker      *kube.Checker
	reference    comparison
	setup        []byte // the control plane's protocol.SetupFile
	allManifests []kube.Manifest
	imageFiles   map[string][]byte // of the operator's replicas, by absolute path
	deployed

	routes    *route.Table
	podFaults []*harness.Directive // all so far, by ID; nil once one has struck

	ready       bool                 // the control plane serves
	queue       []*harness.Directive // the workload that is due and not done, oldest first
	busy        bool                 // the control plane is working on queue[0]
	obstacle    *protocol.Failure    // why queue[0] has failed so far, or nil
	watchFaults []*harness.Directive // those in force
	armed       []*harness.Directive // all faults of requests so far, by ID; nil once one has struck
	watched     map[string]bool      // by resource
	hasLease    bool                 // some replica has held a lease
	lastFault   sim.Time             // when the operator has the reply to the last request that a fault has struck
	lastTimeout sim.Time             // likewise, of the last lost reply
	staleUntil  sim.Time             // when the operator has caught up with the watch faults that have ended
	lastDown    sim.Time             // when a replica or the control plane was last seen down, other than at its start

	views   map[protocol.View]sim.Time // the operator's watches; for a broken one, until when it may stay so
	retries map[retryKey]retry

	neighbors      []neighbor
	hasAdmitted    bool   // an object of an admission directive has been written
	hasRefusedStep bool   // the server has refused a kubectl command
	missing        string // says which one has named an object that does not exist, or is empty

	// soughtWork is set if the run only has to show this needless work again, so that its source lines are recorded.
	soughtWork kube.Warnings

	probing      string // what the probe is doing, as in "delays the watches"; empty if it is not running
	circumstance string // the same, as the end of a violation's text
	hidesTouches bool   // the probe makes too many to give each a line of the trace
}

// newClusterRun returns the state of the Kubernetes cluster for a run of p in w.
// reference is what runs without faults did, for comparison. The first replica starts out as the leader. later has
// the steps that may be added to the timeline.
func newClusterRun(ctx context.Context, w world.Control, p *scenario.Plan, reference comparison,
	later ...harness.Directive,
) (*clusterRun, error) {
	declared := p.Cluster()
	c := &clusterRun{
		Cluster: declared, plan: p, world: w, checker: kube.NewChecker(reference.Reference, declared.Ignores),
		ctx: ctx, reference: reference, watched: map[string]bool{protocol.AllResources: true},
		views: map[protocol.View]sim.Time{}, retries: map[retryKey]retry{},
	}
	c.checker.WorkloadStart = workloadStart(p)
	c.checker.Version, c.checker.Strict = p.Rules.Version(), declared.Strict
	c.checker.HasCommands = slices.ContainsFunc(p.Steps, func(d harness.Directive) bool {
		return kube.IsCommand(d.Verb)
	})
	c.checker.SetReplicas(p.Operators())
	if reference.Reference != nil {
		w.Judge.Outcome.Unjudged = append(w.Judge.Outcome.Unjudged, cli.Remarks(cli.Advice, reference.Doubts())...)
	}
	w.Judge.Outcome.WatchLags = map[*kube.Write]sim.Duration{}
	const nobody = 0
	w.SetRole(kube.Leader, nobody) // Declare the role, by which directives can name whichever replica leads.
	if replicas := p.Operators(); len(replicas) > 0 {
		c.setLeader(replicas[0])
	}
	if err := c.prepare(later); err != nil {
		return nil, err
	}
	c.routes = c.newRouteTable()
	return c, nil
}

func (c *clusterRun) hostID(name string) sim.NodeID {
	return sim.NodeID(slices.Index(c.plan.Hosts(), name) + 1)
}

func (c *clusterRun) setLeader(name string) { c.world.SetRole(kube.Leader, c.hostID(name)) }

// send gives the control plane a command. It returns why that is impossible, or "".
func (c *clusterRun) send(command protocol.Command) string {
	line, _ := json.Marshal(command) // it has only strings and numbers
	if c.world.WriteStdin(c.hostID(kube.Host), string(line)) != "" {
		return "the control plane is down"
	}
	return ""
}

// soon does something once the present step of a program has ended.
func (c *clusterRun) soon(do func()) { c.world.Timeline.Add(c.world.Now(), do) }

func (c *clusterRun) trace(text string) { c.world.Trace(text, c.hostID(kube.Host)) }

// enqueue carries out an apply or a delete, once the control plane has done the earlier ones.
func (c *clusterRun) enqueue(d *harness.Directive) string {
	c.queue = append(c.queue, d)
	c.sendWorkload()
	return ""
}

// sendWorkload sends the oldest pending apply or delete to the control plane, if that is ready and has finished the
// previous one. The directive stays in the queue until the control plane reports that it is done.
func (c *clusterRun) sendWorkload() {
	if !c.ready || c.busy || len(c.queue) == 0 {
		return
	}
	d := c.queue[0]
	c.trace(scenario.FormatDirective(d))
	c.checker.Disturb(c.world.Now()) // The writes that follow are a reaction to this, and no sign of a loop.
	if d.Verb == kube.Neighbor || d.Verb == kube.Admission {
		c.addNeighbor(d) // Nothing answers that.
		c.queue = c.queue[1:]
		c.sendWorkload()
		return
	}
	whyNotSent := c.send(userCommand(d))
	c.busy = whyNotSent == ""
}

// disturbWatches begins a fault that delays or drops the operator's watch events for the resource d.Word, and schedules
// its end. It returns "", which tells the timeline that the directive took effect.
func (c *clusterRun) disturbWatches(d *harness.Directive) string {
	c.trace(scenario.FormatDirective(d))
	c.watchFaults = append(c.watchFaults, d)
	c.world.Timeline.Add(c.world.Now().Add(d.For), func() {
		c.endWatchFault(d)
		// Only at its end is it known whether the fault could have any effect. Tell the user if not.
		if !c.watched[d.Word] {
			c.world.Timeline.Skip(scenario.FormatDirective(d), "the operator does not watch "+d.Word)
		}
	})
	c.sendWatchFault(d.Word)
	return ""
}

// endWatchFault ends a fault that delays or silences the watches of a resource, unless it has ended already. It also
// records until when the operator's cache may still be stale because of it.
func (c *clusterRun) endWatchFault(d *harness.Directive) {
	if !slices.Contains(c.watchFaults, d) {
		return
	}
	resource := d.Word
	c.trace(d.Verb + " " + resource + " ends")
	c.watchFaults = slices.DeleteFunc(c.watchFaults, func(other *harness.Directive) bool { return other == d })
	c.sendWatchFault(resource) // the effect of the faults that remain, if any
	if d.Verb == kube.ExpireWatch {
		c.breakWatches(resource)
	}
	c.staleUntil = max(c.staleUntil, c.world.Now().Add(d.Span)) // The last delayed event is under way for so long.
}

// excuseLoop handles a hot loop that occurs while a fault delays or drops the operator's watch events. That is no
// violation yet: an operator that has not seen the deletion of an object recreates its children as fast as the garbage
// collector deletes them, and rightly stops when it sees it. Such a loop costs much CPU time, so excuseLoop ends the
// faults at once. If the loop outlasts them, the checker finds it again.
func (c *clusterRun) excuseLoop() {
	c.checker.Disturb(c.world.Now()) // count the writes afresh
	for _, d := range c.watchFaults {
		c.soon(func() { c.endWatchFault(d) })
	}
}

// sendWatchFault tells the control plane the combined effect of the faults of a resource's watches.
func (c *clusterRun) sendWatchFault(resource string) {
	f := protocol.WatchFault{Resource: resource}
	for _, d := range c.watchFaults {
		if d.Word == resource {
			f.Delay, f.Silent = max(f.Delay, time.Duration(d.Span)*time.Microsecond), f.Silent || d.Verb == kube.ExpireWatch
		}
	}
	c.send(protocol.Command{Watch: &f}) // a control plane that is down gets it when it is ready
	c.checker.Disturb(c.world.Now())
}

// arm tells the control plane to apply a fault to coming requests of the operator. It returns why that is
// impossible, or "". A crash of the control plane cancels the fault.
func (c *clusterRun) arm(d *harness.Directive) string {
	f := protocol.RequestFault{
		ID: len(c.armed), Kind: protocol.FaultKind(d.Verb), Resource: d.Word, Skip: d.Count, Times: max(d.Times, 1),
	}
	why := c.send(protocol.Command{Arm: &f})
	if why == "" {
		c.trace(scenario.FormatDirective(d))
		c.armed = append(c.armed, d)
	}
	return why
}

// loggedError matches a line of level error from zap, logrus, slog or klog.
var loggedError = regexp.MustCompile(`\tERROR\t|(?i:level"?[:=]"?error)|^E\d{4} `)

// reconcileError is the message with which controller-runtime logs that it will try an object again.
const reconcileError = "Reconciler error"

// Translate implements world.Extension. The control plane prints JSON records, which are handled here and replaced by
// a readable line. All other output is unchanged. An operator's last logged error is remembered for reports.
func (c *clusterRun) Translate(g scenario.Group, line string) (string, bool, error) {
	if g.Operator && loggedError.MatchString(line) {
		c.checker.LoggedError(c.world.Now(), expect.WithoutStack(line), strings.Contains(line, reconcileError))
	}
	if v := kube.CheckPanic(line); v != nil && g.Operator && !c.plan.Rules.HasFirstChecks() {
		c.soon(func() { c.violate(v) }) // after the line, so that a trace has it
	}
	if g.Cluster == nil || !strings.HasPrefix(line, "{") {
		return line, true, nil
	}
	var r protocol.Record
	err := json.Unmarshal([]byte(line), &r)
	if err == nil {
		line, err = c.handleRecord(&r)
	} else if len(line) == world.MaxLineSize {
		err = fmt.Errorf("an object is larger than the limit of %d kB", world.MaxLineSize>>10)
	}
	return line, line != "", err
}

// handleRecord updates the run with one event that the control plane of Kubernetes has reported. It returns a line for
// the trace, or "".
func (c *clusterRun) handleRecord(r *protocol.Record) (string, error) {
	switch {
	case r.Ready:
		c.ready = true
		c.breakWatches(protocol.AllResources) // those from before a crash
		c.soon(c.sendPendingCommands)
		return "the control plane is ready", nil
	case r.Done: // the apply or delete at the head of the queue has succeeded, so the next one may follow
		c.queue, c.busy, c.obstacle = c.queue[1:], false, nil
		c.soon(c.sendWorkload)
	case r.Failure != nil:
		return c.handleFailure(r.Failure)
	case r.Stored != nil:
		c.routes.Store(r.Stored)
		return c.handleStored(r.Stored)
	case r.PodFailure != nil:
		return c.handlePodFailure(r.PodFailure), nil
	case r.Request != nil:
		return c.handleRequest(r.Request), nil
	case r.Touched != nil:
		if write := c.checker.Touched(c.world.Now(), *r.Touched); write != nil && !c.hidesTouches {
			return write.String(), nil
		}
	case r.Watched != nil:
		c.handleWatch(*r.Watched)
	case r.Leader != "":
		c.hasLease = true
		c.setLeader(r.Leader)
		return r.Leader + " holds the lease", nil
	}
	return "", nil
}

// sendPendingCommands gives a control plane that has just started the watch faults in force and the next apply or
// delete.
func (c *clusterRun) sendPendingCommands() {
	for _, d := range c.watchFaults {
		c.sendWatchFault(d.Word)
	}
	for _, n := range c.neighbors {
		c.startNeighbor(n)
	}
	c.sendWorkload()
}

// handleStored checks a write that has reached etcd, and records the violations that it shows. It returns a line for
// the trace, or "".
func (c *clusterRun) handleStored(stored *protocol.Stored) (string, error) {
	if err := c.informReplicas(stored); err != nil {
		return "", err
	}
	write, violations, err := c.checker.Store(c.world.Now(), stored)
	// The probe's touches are input, and a stale cache excuses a slow loop as it does a hot one.
	if v := c.checker.TakeSlowLoop(); !c.plan.Rules.HasFirstChecks() && c.probing == "" && !c.isCacheStale() {
		c.violate(v)
	}
	for _, v := range violations {
		if v.Runaway && c.isCacheStale() && c.checker.Exempt(kube.StaleCache, "there was a hot loop ("+v.Class+")") {
			c.excuseLoop()
		} else {
			c.violate(v)
		}
	}
	if write == nil {
		return "", err
	}
	c.informNeighbors(write)
	if stored.Behind > 0 {
		c.world.Judge.Outcome.WatchLags[write] = sim.Duration(stored.Behind.Microseconds())
	}
	return write.String(), err
}

// handleFailure handles a manifest that the API server has refused. If the refusal is final and no fault can explain
// it, the scenario has a mistake, which is returned as an error. Otherwise the run goes on, and the result is a line
// for the trace, or "" if the same failure was reported last time.
func (c *clusterRun) handleFailure(f *protocol.Failure) (string, error) {
	if !f.Retrying && c.busy && c.queue[0].Verb == kube.Kubectl {
		return c.skipRefusedCommand(f), nil
	}
	err := kube.Explain(f, c.allManifests)
	// An operator that is down may be why a kind is unknown. Nothing is to blame while the control plane is starting.
	faultMayExplain := c.ready && (c.plan.HasFaults() || c.world.Judge.HasFailedServer() || c.whoWaits() != "")
	if isFinal := !f.Retrying; isFinal && !faultMayExplain {
		return "", err
	}
	isRepeated := c.obstacle != nil && *c.obstacle == *f // obstacle is the previous failure of this apply or delete
	c.obstacle = f
	if isRepeated {
		return "", nil
	}
	return err.Error(), nil
}

// writerDowntime is how long a replica stays down after crash-writer.
const writerDowntime = 5 * sim.Second

// handleRequest passes an API request of the operator to the checker, and notes the injected fault that struck it, if
// any. It returns a line for the trace if the request was struck, has failed or is an exec, and otherwise "".
func (c *clusterRun) handleRequest(r *protocol.Request) string {
	failed, struck := r.Failed(), r.Fault != nil
	c.noteRetry(r)
	if v := c.checker.Request(c.world.Now(), r); v != nil {
		c.violate(v)
	}
	// Without leader election, the replica that wrote last counts as the leader.
	if !c.hasLease && !r.IsRead() {
		c.setLeader(r.Writer)
	}
	if struck {
		c.handleStruckFault(r)
	}
	if r.NeedsContainer() && !failed {
		return fmt.Sprintf("%s executes in %s: %q", r.Writer, r.Object, r.Message)
	}
	if r.NeedsContainer() && !r.IsSimulated && r.Code >= http.StatusInternalServerError {
		c.noteMissingContainer(r)
	}
	if failed || struck {
		outcome := &c.world.Judge.Outcome
		outcome.Refusals = append(outcome.Refusals, expect.Refusal{At: c.world.Now(), Request: r})
		return kube.DescribeRequest(r)
	}
	return ""
}

// noteMissingContainer tells the user of a request that has failed because no container runs.
func (c *clusterRun) noteMissingContainer(r *protocol.Request) {
	note := "requests for " + r.Target() + " fail, since no container runs"
	if r.Subresource == "exec" {
		note += " (write: " + scenario.ExecUsage + ")"
	}
	c.world.Judge.AddCaveat(cli.Limit, note)
}

// handleStruckFault records that the injected fault r.Fault has struck request r, and so is not pending any more.
func (c *clusterRun) handleStruckFault(r *protocol.Request) {
	now := c.world.Now()
	c.armed[r.Fault.ID], c.lastFault = nil, max(c.lastFault, c.replyTime(r))
	if r.Delay > 0 {
		c.lastTimeout = c.lastFault
	}
	// The control plane cannot kill the replica that made the request, so that fault becomes a crash directive.
	if r.Fault.Kind == protocol.CrashWriter {
		c.world.Timeline.Direct(&harness.Directive{At: now, Verb: "crash", Nodes: []string{r.Writer}, For: writerDowntime})
	}
}

// violate records a violation of one of the cluster's checks. It does nothing if v is nil.
func (c *clusterRun) violate(v *kube.Violation) {
	if v == nil {
		return
	}
	violation := &expect.Violation{
		Property: v.Property, Rung: v.Evidence.String(), Host: kube.Host, Text: v.Text + c.circumstance, Class: v.Class,
		Probe: c.probing,
	}
	if v.Surplus != "" { // A duplicate that stays is one bug, not two.
		violation.FollowsFrom = func(earlier *expect.Violation) bool {
			return earlier.Property == kube.NoExtraChildren && earlier.Class == v.Surplus
		}
	}
	for _, write := range v.Writes {
		violation.Because = append(violation.Because, fmt.Sprintf("%s  %s", write.At.Clock(), write))
		violation.Involved = append(violation.Involved, expect.Moment{Host: kube.Host, At: write.At})
	}
	violation.Because = append(violation.Because, v.Notes...)
	c.world.Judge.Violate(violation)
	if v.Runaway {
		c.world.Judge.Stop()
	}
}

// Direct implements world.Extension.
func (c *clusterRun) Direct(d *harness.Directive) string {
	switch d.Verb {
	case kube.Apply, kube.Delete:
		return c.enqueue(d)
	case kube.Kubectl, kube.Neighbor, kube.Admission:
		if _, err := workload.CommandOf(d); err != nil { // A test program has asked for it.
			return err.Error()
		}
		return c.enqueue(d)
	case kube.LateWatch, kube.ExpireWatch:
		return c.disturbWatches(d)
	}
	if kube.IsPodFault(d.Verb) {
		return c.armPodFault(d)
	}
	return c.arm(d) // All others are faults of requests.
}
