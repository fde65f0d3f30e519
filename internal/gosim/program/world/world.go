package world

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/network"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// world is the state of one run of a plan.
type world struct {
	*sim.World[Message]
	plan         *scenario.Plan
	dir          string    // for temporary files
	began        time.Time // in real time
	hosts        []*host   // by NodeID - 1
	finalChecks  bool      // clients are stopped; only "expect succeeds" commands remain
	timeline     *harness.Timeline[*world]
	network      *network.Network
	links        map[[2]sim.NodeID]sim.Link
	joinListener *overlay.JoinListener // admits child processes to the simulation
	roles        map[string]sim.NodeID // the current holder of each role; 0 is nobody
	judge        *expect.Judge
	losses       losses
	traffic      trafficLog // only of a baseline run

	isReadingBack bool // clients that send requests wait for the service, since readBackBegan
	readBackBegan sim.Time

	ctx        context.Context // cancels the run
	outputSize int             // bytes that the programs have printed

	heldForSetup []*host // clients that start once another has run the setup of their file of requests

	realSleep string // says which native child was first seen to sleep in real time, if any

	extension Extension // nil if the run has none
	debugger  Debugger  // one of the observers, or nil
	observers []sim.Observer[Message]
	follower  *follower // nil unless an observer wants causes
}

// defaultLink applies where the scenario has no link line. TCP windows already limit the data in flight, so the
// queue is as long as possible.
var defaultLink = sim.Link{Latency: sim.Millisecond, Jitter: sim.Millisecond, Queue: sim.QueueMax}

// systemError is the panic value that aborts a run because of a problem on the real machine, such as a full disk.
// Run returns it as an error.
type systemError struct{ error }

func abortRun(doing string, err error) { panic(systemError{fmt.Errorf("%s: %w", doing, err)}) }

// A limitError says which limit a run has exceeded. Like the kernel's limits, it leaves the run without a verdict.
type limitError string

func (e limitError) Error() string { return string(e) }
func (limitError) Unwrap() error   { return sim.Limit{} }

// ErrCanceled is the error of a run whose context ended before it did.
var ErrCanceled = errors.New("the run was canceled")

// OverBudget is the error of a run that has used up Plan.EventBudget. It wraps a sim.Limit.
type OverBudget struct {
	error
	At sim.Time
}

func (e OverBudget) Unwrap() error { return e.error }

// markOverBudget returns the error that has ended the run, as an OverBudget if it is one.
func (w *world) markOverBudget(err error) error {
	if w.plan.EventBudget > 0 && errors.As(err, new(sim.Limit)) {
		return OverBudget{err, w.Now()}
	}
	return err
}

// abortIfCanceled ends the run if its context has ended. Every wait in real time calls it.
func (w *world) abortIfCanceled() {
	if w.ctx.Err() != nil {
		panic(systemError{ErrCanceled})
	}
}

// An Extender returns the extension for a run that has no hosts yet.
type Extender func(Control) (Extension, error)

// Run executes a plan in a temporary directory and stops at the first violation or, if the plan records a cause, at the
// first with that symptom. All processes are killed before it returns. An error means that there is no verdict; if it
// is a sim.Fault, it is a bug in Gyre.
//
// The run gives up when ctx ends. It has an extension unless extend is nil.
func Run(ctx context.Context, p *scenario.Plan, extend Extender,
	observers ...sim.Observer[Message],
) (*expect.Outcome, error) {
	if p.HasCluster() && extend == nil {
		return nil, errors.New("a scenario with a cluster needs package operator")
	}
	o, err := runOnce(ctx, p, extend, observers)
	if err != nil {
		return nil, err
	}
	if p.HasRealServers() {
		o.Unjudged = append(o.Unjudged, cli.Remark(cli.Limit, realServersNote))
	}
	// Real servers make a run nondeterministic, and so does a native child that reads the real clock or random numbers.
	// Keep only the violations that a second run shows too.
	if o.Violation != nil && (p.HasRealServers() || o.HadNativeChildren) {
		if err := confirm(ctx, p, extend, o); err != nil {
			return nil, err
		}
	}
	return o, nil
}

// runOnce runs a plan once, in a temporary directory, and returns its outcome. It kills all processes before it
// returns. An error means that the run has no verdict.
func runOnce(ctx context.Context, p *scenario.Plan, extend Extender,
	observers []sim.Observer[Message],
) (o *expect.Outcome, err error) {
	if err := p.CheckPrograms(); err != nil {
		return nil, err
	}
	// Keep this run and its processes on one CPU until it ends. They work in lockstep, which is faster there.
	unpin := overlay.Pin()
	defer unpin()

	storage, err := hostfs.Storage()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(storage, "run")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	w := newWorld(ctx, p, dir, observers)
	if extend != nil {
		if w.extension, err = extend(Control{w.judge, w.timeline, w}); err != nil {
			return nil, err
		}
	}
	// Child processes connect to this listener to join the simulation.
	if w.joinListener, err = overlay.NewJoinListener(w.joinPath()); err != nil {
		return nil, err
	}
	defer w.joinListener.Close()

	runErr := w.runUntilAborted()
	keepErr := w.shutDown() // it can fail only to copy the files to p.Keep
	if runErr != nil {
		// A violation that was found before the run was aborted still counts, unless the simulator itself has failed.
		if len(w.judge.Outcome.Violations) == 0 || errors.As(runErr, new(sim.Fault)) {
			return nil, w.markOverBudget(runErr)
		}
	}
	if keepErr != nil {
		return nil, keepErr
	}
	o = w.judge.Finish(runErr != nil)
	w.withholdVerdict(o)
	w.reportRealSleep(o)
	o.Digest, o.Events, o.Virtual = w.Digest(), w.Events(), w.Now().Sub(0)
	return o, nil
}

// newWorld returns the state of a run that has not begun. dir is its temporary directory.
func newWorld(ctx context.Context, p *scenario.Plan, dir string, observers []sim.Observer[Message]) *world {
	w := &world{
		ctx: ctx, plan: p, dir: dir, began: time.Now(),
		roles: map[string]sim.NodeID{}, links: map[[2]sim.NodeID]sim.Link{},
		losses: losses{pending: map[route]*pendingLoss{}, breaking: map[sim.ConnID]bool{}},
	}

	// Create the simulator. With Linger, data that was sent before a close is still delivered, as in TCP.
	w.World = sim.New[Message](sim.Config{Seed: p.Seed, Link: defaultLink, Linger: true, Events: p.EventBudget})
	w.LoseDatagrams(w.losesDatagram)
	w.network, w.judge = network.New(w), expect.New(p, w.World)
	// The timeline carries out the directives at their times. It asks the resolver which host a name or a role means.
	w.timeline = expect.NewTimeline(w.judge, w, tallyFaults(directives()), resolver{p.Hosts(), w.roles})
	w.Observe(w)
	for _, o := range observers {
		w.addObserver(o)
		if d, ok := o.(Debugger); ok {
			w.debugger = d
		}
	}
	return w
}

// runUntilAborted calls run, and turns the panics with which a step aborts it into errors.
func (w *world) runUntilAborted() (err error) {
	defer func() {
		switch v := recover().(type) {
		case nil: // there was no panic
		case sim.Fault: // an assertion of the simulator has failed
			err = v
		case systemError:
			err = v.error
		default:
			_ = w.shutDown()
			panic(v)
		}
	}()
	return w.run()
}

// shutDown kills all processes and discards the hosts' files, after copying them to Plan.Keep if that is set.
func (w *world) shutDown() (err error) {
	if w.follower != nil {
		w.follower.run.Close()
	}
	for _, h := range w.hosts {
		h.proc.kill()
	}
	for _, h := range w.hosts {
		if h.fs == nil { // a child process
			continue
		}
		if w.plan.Keep != "" {
			to := filepath.Join(w.plan.Keep, h.name)
			err = errors.Join(err, os.RemoveAll(to), disk.CopyFiles(to, h.home()))
		}
		h.fs.Close()
	}
	return err
}

// run executes the plan: it schedules the starts of the hosts and the directives, lets virtual time pass until the run
// is over, and makes the final checks.
func (w *world) run() error {
	p := w.plan
	const nobody = 0
	for _, r := range p.Roles { // a role, such as leader, has no holder at first
		w.roles[r.Name] = nobody
	}
	if len(p.Assumptions) > 0 { // They are one note, since a campaign shows only a few.
		w.judge.AddCaveat(cli.Exempted,
			cli.Printable("the scenario assumes that "+strings.Join(p.Assumptions, ", and that ")))
	}
	w.addHosts()
	w.configureLinks()
	faultsEnd := w.scheduleDirectives()

	err := w.advanceToEnd(faultsEnd)
	w.reportWhatHadNoEffect()
	if err != nil {
		return err
	}
	return w.judge.RunFinalChecks(w)
}

// reportWhatHadNoEffect adds to the outcome the directives and the assertions that have had no effect. A directive
// that finds its effect already there, such as the crash of a host that is down, is no omission.
func (w *world) reportWhatHadNoEffect() {
	o, programs := &w.judge.Outcome, &w.plan.Programs
	o.Idle = slices.Concat(w.timeline.Idle, w.timeline.Skipped)
	for i, line := range o.Idle {
		if i >= len(w.timeline.Idle) || strings.HasSuffix(line, realDisk) {
			o.Omit(expect.SkippedLine, display.Directive(line))
		}
	}
	for _, warning := range programs.DisabledAsserts {
		if slices.Contains(programs.LostAsserts, warning) {
			o.Omit(expect.AssertionsOff, warning)
		} else {
			w.judge.AddCaveat(cli.Exempted, warning)
		}
	}
}

// addHosts creates the hosts of the plan and schedules their starts.
func (w *world) addHosts() {
	for _, g := range w.plan.Groups {
		for _, name := range g.Names {
			id := w.addMachine(&host{name: name, group: g})
			w.timeline.Add(g.At, func() { w.Start(id) })
		}
	}
}

// configureLinks gives the network links the latency and jitter that the plan sets for them.
func (w *world) configureLinks() {
	for _, l := range w.plan.Links {
		w.timeline.EachPair([]harness.Pair{l.Pair}, func(from, to sim.NodeID) {
			link := sim.Link{Latency: l.Latency, Jitter: l.Jitter, Queue: defaultLink.Queue}
			w.links[[2]sim.NodeID{from, to}] = link
			w.SetLink(from, to, link)
		})
	}
}

// scheduleDirectives schedules the directives of the plan, then the end of all faults, and the checks that the programs
// make progress after that. It returns when the faults end, which is when the last directive is over.
func (w *world) scheduleDirectives() (end sim.Time) {
	p := w.plan
	for i := range p.Steps {
		end = max(end, w.timeline.Direct(&p.Steps[i]))
	}
	w.timeline.Add(end, w.endFaults)
	w.judge.WatchProgress(end.Add(p.TimeToSettle()))
	return end
}

// advanceToEnd lets virtual time pass until the programs have had their time to settle after faultsEnd. A run with test
// programs ends as soon as they have exited, and one with an extension when that says so.
func (w *world) advanceToEnd(faultsEnd sim.Time) error {
	if w.extension != nil {
		return w.extension.Finish(faultsEnd)
	}
	if w.plan.IsDryRun { // It lasts as long as its clients need, or else long enough for a few starts.
		if !w.plan.HasRequests() {
			faultsEnd = faultsEnd.Add(9 * sim.Second)
		}
		_, err := w.timeline.Advance(faultsEnd, w.judge.Running)
		return err
	}
	faultsEnd, err := w.awaitShutdowns(faultsEnd)
	if err != nil || !w.judge.Running() {
		return err
	}
	keepRunning := w.judge.Running
	if w.judge.HasRunningTests() {
		keepRunning = func() bool { return w.judge.Running() && w.judge.HasRunningTests() }
	}
	_, err = w.timeline.Advance(faultsEnd.Add(w.plan.TimeToSettle()), keepRunning)
	return err
}

// endFaults begins the period in which the programs must recover. It ends all faults, restarts the servers that are
// down, and tells the test programs. Hosts that the plan leaves down for that period are crashed instead.
func (w *world) endFaults() {
	everyFault := func(harness.Target) bool { return true }
	w.timeline.End(everyFault)
	w.judge.EndFaults()
	for _, h := range w.hosts {
		shouldRun := !h.group.Client && !h.judged.HasFinished() && h.group.At <= w.Now() // a server whose start time has come
		switch {
		case w.judge.StaysDown(h.judged):
			if w.Up(h.id) {
				w.Crash(h.id)
			}
		case shouldRun:
			w.Start(h.id)
		}
	}
	w.announceSettle()
}

// traceEvent reports to the observers an event that the kernel does not model, such as a disk fault.
func (w *world) traceEvent(what string, id sim.NodeID) {
	for _, o := range w.observers {
		o.Event(w.Now(), sim.Outside{Name: what, Node: id})
	}
}

// clock returns the time on the programs' clocks.
func (w *world) clock() time.Time { return w.date(w.Now()) }

func (w *world) date(t sim.Time) time.Time {
	return w.plan.Date.Add(time.Duration(t) * time.Microsecond)
}

// StopClients stops the clients before "expect succeeds" commands inspect the servers, because concurrent updates
// would look like inconsistencies. Clients get SIGTERM and are killed after a grace period; then the servers get a
// moment to finish. Clients that listen on a port keep running.
//
// It does nothing while a test program runs, or in a scenario that an earlier release has saved, which reproduces only
// if its clients keep running.
func (w *world) StopClients() error {
	isCommand := func(e scenario.Expectation) bool { return e.Kind == scenario.KindSucceeds }
	if w.judge.HasRunningTests() || w.plan.IsFromEarlierRelease() || !slices.ContainsFunc(w.plan.Expect, isCommand) {
		return nil
	}
	w.finalChecks = true
	var stopping []sim.NodeID
	for _, h := range w.hosts {
		if w.Up(h.id) && h.isPureClient() {
			stopping = append(stopping, h.id)
			// Cancel the client's periodic restart, and send SIGTERM (15).
			h.proc.restartPeriod = 0
			w.Command(h.id, Message{Kind: Signal, Text: "15"})
		}
	}
	// A client that restarts periodically may have ended a moment ago, and left the servers with work to finish.
	restarts := func(g scenario.Group) bool { return g.Client && g.Every > 0 }
	if len(stopping) == 0 && !slices.ContainsFunc(w.plan.Groups, restarts) {
		return nil
	}
	return w.awaitClientExit(stopping)
}

// awaitClientExit runs the simulation until the clients have exited or a grace period is over, kills those that are
// left, and then gives the servers a moment to finish the last requests.
func (w *world) awaitClientExit(clients []sim.NodeID) error {
	const grace, drain = 10 * sim.Second, sim.Second
	anyRunning := func() bool { return w.judge.Running() && slices.ContainsFunc(clients, w.Up) }
	if _, err := w.timeline.Advance(w.Now().Add(grace), anyRunning); err != nil {
		return err
	}
	for _, id := range clients {
		if w.Up(id) {
			w.Crash(id)
		}
	}
	_, err := w.timeline.Advance(w.Now().Add(drain), w.judge.Running)
	return err
}

// isPureClient reports whether h runs an ordinary client that serves nothing, so that it can be stopped before the
// final checks. A UDP socket on an ephemeral port does not count as serving.
func (h *host) isPureClient() bool {
	// A key of h.proc.ports has the port number in its low 16 bits, and udpBit set for UDP.
	const portRange, udpBit = 1 << 16, 1 << 17
	runsFinalCheck, isChildProcess := h.check != nil, h.machine != h
	if !h.group.Client || h.group.Test || runsFinalCheck || isChildProcess {
		return false
	}
	for port, open := range h.proc.ports {
		isEphemeralUDP := port&udpBit != 0 && port%portRange >= firstEphemeralPort
		if open && !isEphemeralUDP {
			return false
		}
	}
	return true
}

// firstEphemeralPort is the lowest port that the system assigns by itself.
const firstEphemeralPort = 32768

// StartCheck implements expect.Finale. If the command has the placeholder for the history, the host gets that file.
func (w *world) StartCheck(name string, e scenario.Expectation) (*expect.Host, error) {
	h := &host{name: name, check: &e, group: scenario.Group{Command: e.Text, Client: true}}
	id := w.addMachine(h)
	if strings.Contains(e.Text, scenario.HistoryPlaceholder) {
		text, err := w.judge.HistoryFor(e)
		if err != nil {
			return nil, err
		}
		if err := os.WriteFile(filepath.Join(h.home(), scenario.HistoryFile), text, 0o666); err != nil {
			return nil, err
		}
		w.normalizeModTimes(h) // The real time of the write must not reach the program.
	}
	w.Start(id)
	return h.judged, nil
}

// confirm runs the plan of a failed run again, and removes from its outcome the violations that do not recur. If none
// is left, the run has no verdict.
func confirm(ctx context.Context, p *scenario.Plan, extend Extender, o *expect.Outcome) error {
	again := p.Clone()
	again.Keep, again.Baseline = "", nil
	second, err := runOnce(ctx, again, extend, nil)
	if err == nil {
		o.KeepViolationsOf(second, p.Target)
	}
	return err
}

// announceSettle tells the tests that all faults have ended.
func (w *world) announceSettle() {
	for i, h := range w.hosts {
		if h.group.Test {
			w.writeStdin(sim.NodeID(i+1), fmt.Sprint("settle ", w.plan.TimeToSettle()))
		}
	}
}
