package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/ziti/traits"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Failure is a property that a run violates, or a limit of its drill that it exceeds.
type Failure struct {
	Name string // of the property or the limit
	Text string
	// Subject is the terminator that it is about, or zero if that is not known.
	Subject verdict.Subject
}

func failure(name, format string, args ...any) *Failure {
	return &Failure{Name: name, Text: fmt.Sprintf(format, args...)}
}

// MaxEvents ends a run in which requests storm.
const MaxEvents = 300_000

// If the first election is slow, hundreds of creates are refused meanwhile. That leaves a router with one or two
// requests under way at a time (S38), so each later create waits for the messages of the one before it.
const narrowingRefusals, messagesPerCreate = 200, 6

// lasting are the properties that no mere delay violates.
var lasting = []string{"converges", "no-missing", "no-orphan", "no-duplicate", "no-stuck", "agree"}

// Run runs the drill once with an algorithm, whose release has fixes, and returns its first failure or
// nil. Package judge decides whether that failure counts.
func (d *Drill) Run(a model.Algorithm, run trial.RunFunc) (*Observed, error) {
	o, w, err := d.observe(run, a, d.Plan, d.Plan.Seed)
	if err != nil {
		return nil, err
	}
	return &Observed{o, cmp.Or(d.checkProperties(o), d.checkLimits(o, w), d.checkChannels(w)), recoveryOf(o, w)}, nil
}

// Observed is one run of a drill.
type Observed struct {
	*play.Outcome
	Failure *Failure // the first, or nil

	recovery recovery
}

// Provokes returns the fixes of the documented bugs that the moves of the drill can provoke, and that can cause a
// failure with the given name. Any other fix could hide a regression.
func (d *Drill) Provokes(failure string) model.Switches {
	if slices.Contains(lasting, failure) {
		return d.provokes.Minus(suspects(onlyDelay))
	}
	return d.provokes
}

// observe runs p, which is the drill's scenario or a variant of it.
func (d *Drill) observe(
	run trial.RunFunc, a model.Algorithm, p *plan.Plan, seed sim.Seed,
) (*play.Outcome, *watch, error) {
	w := &watch{}
	w.Restart()
	o, err := run(UpgradingTo(p, a.Release), steering.With(play.Options{
		Algorithm: a, Seed: &seed, Observers: []sim.Observer[model.Msg]{w}, Events: MaxEvents + d.eventsOfRedials(a, p),
		NoDigest: true, Lean: true, Hush: true, // shortcuts that make the run faster
	}, steering.Options{NoComparison: true}))
	if err == nil {
		w.dropConfirmations(o.Report.Confirmations)
		// If the operator has given up an allow, the router is right to keep asking.
		w.work = slices.DeleteFunc(w.work, func(x work) bool {
			return len(o.Skipped) > 0 && x.kind == model.CreateRequest && slices.Contains(o.Report.Forbidden, x.terms[0])
		})
	}
	return o, w, err
}

// eventsOfRedials returns the events that programs spend on a router that stays down. With the fix of S40, controllers
// keep offering that router, and sdk-golang dials it every second. That is no storm, however many programs do it.
func (d *Drill) eventsOfRedials(a model.Algorithm, p *plan.Plan) (events uint64) {
	const eventsPerDial = 4
	for _, node := range d.lost {
		if strings.HasPrefix(node, "rtr") && traits.OffersOfflineRouters(a) && len(p.Steps) > 0 {
			length := p.Steps[len(p.Steps)-1].At.Add(p.Settle).Sub(0)
			events += uint64(p.SDKCount()) * uint64(length/sim.Second) * eventsPerDial
		}
	}
	return events
}

func (d *Drill) checks(name string) bool { return !slices.Contains(d.Tolerate, name) }

func (d *Drill) checkProperties(o *play.Outcome) *Failure {
	for _, property := range o.Violated() {
		// That property allows a minute, and a round may be entitled to more, unless it has left a healthy host.
		v := o.Report.Verdict(property)
		if d.checks(property) && (property != "reachable" || v.Length > d.longest || v.Problem == verdict.CallsFail) {
			return &Failure{Name: property, Text: cmp.Or(v.Sentence().Brief(), o.Why(property)), Subject: v.Subject}
		}
	}
	if o.Limit != nil {
		return failure("comes-to-rest", "%v", o.Limit)
	}
	// A drill leaves the cluster its quorum and time to settle, so every property has to be decided.
	if why := trial.WhyUndecided(o); why != "" {
		return failure("undecided", "%s", why)
	}
	return nil
}

func (d *Drill) checkLimits(o *play.Outcome, w *watch) *Failure {
	r, recovery := &o.Report, d.recovery
	if len(o.Idle) > 0 && r.Quiet < d.Plan.Steps[len(d.Plan.Steps)-1].At.Add(-validation) {
		recovery = max(recovery, d.longest) // The last round had nothing to change, so an earlier one is timed.
	}
	if w.overtaken {
		recovery += validation
	}
	if waitsFrom := w.lastWaitingRemove(o.Algorithm); waitsFrom != 0 && waitsFrom.Add(removal) > r.Quiet {
		recovery += removal
	}
	if w.refusedAtStart >= narrowingRefusals {
		recovery += sim.Duration(w.createdSince(r.Quiet)) * messagesPerCreate * o.Params().Latency
	}
	deletes := d.deletes + d.deletesOfRepeatedEdits(o, w)
	took := r.Recovered.Sub(r.Quiet)
	failedCall := slices.IndexFunc(w.calls, func(c call) bool {
		return c.result != model.OK && slices.Contains(d.goodCalls, c.at)
	})
	last, repeated := w.lastWork(), w.lastRepeat(d.calmFrom)
	switch busy := last.at.Sub(r.Quiet); {
	case took > recovery && d.checks("recovers-in-time"):
		return failure("recovers-in-time", "the terminators were right %v after the last step, want at most %v",
			display.Time(took/sim.Millisecond*sim.Millisecond), display.Time(recovery))
	case busy > recovery+guard && d.checks("comes-to-rest"):
		return failure("comes-to-rest", "%s %v after the last step, want rest after %v", last.describe(o.Names),
			display.Time(busy/sim.Millisecond*sim.Millisecond), display.Time(recovery+guard))
	case r.Deletes > uint64(deletes) && d.checks("keeps-terminators"):
		return failure("keeps-terminators", "there were %s, want at most %d", cli.Plural(int(r.Deletes), "delete"), deletes)
	case repeated != 0 && d.checks("asks-once"):
		return failure("asks-once", "a router repeated a request at %v, although nothing had failed",
			display.Time(repeated))
	case failedCall >= 0 && d.checks("answers-calls"):
		return failure("answers-calls", "a call at %v failed", display.Time(w.calls[failedCall].at))
	case len(o.Skipped) > 0 && !d.maySkip && d.checks("obeys-operator"):
		return failure("obeys-operator", "a directive had no effect: %s", o.Skipped[0])
	}
	return nil
}

// deletesOfRepeatedEdits returns how many terminators are replaced again because the operator has repeated an edit of
// their service or their router's identity.
func (d *Drill) deletesOfRepeatedEdits(o *play.Outcome, w *watch) (deletes int) {
	if len(w.edits) == 0 {
		return 0
	}
	steps := map[edit]int{}
	for _, s := range d.Plan.Steps {
		times := 1
		if s.Until != 0 {
			times = plan.EventsMax // A step that repeats has no copies that could be told from it.
		}
		switch s.Verb {
		case "touch":
			steps[edit{service: model.ServiceID(slices.Index(o.Names.Services, s.Service))}] += times
		case "touch-identity", "tunneler-on":
			for _, router := range d.Plan.Members(s.Nodes) {
				steps[edit{router: router}] += times
			}
		}
	}
	for t := range w.created {
		for _, e := range []edit{{service: t.service}, {router: t.router}} {
			deletes += max(0, w.edits[e]-steps[e])
		}
	}
	return deletes
}

func (d *Drill) checkChannels(w *watch) *Failure {
	for r := range d.Plan.Routers {
		for c := range d.Plan.Controllers {
			router, ctrl := fmt.Sprint("rtr", r+1), fmt.Sprint("ctl", c+1)
			ch := channel{d.Plan.Node(router), d.Plan.Node(ctrl)}
			isExempt := slices.Contains(d.lost, router) || slices.Contains(d.lost, ctrl) || w.forgotten[ch]
			if !isExempt && !w.connected[ch] && d.checks("reconnects") {
				return failure("reconnects", "%s has no channel to %s at the end", router, ctrl)
			}
		}
	}
	return nil
}
