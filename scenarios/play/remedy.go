package play

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/outage"
	"gyre/checker/view"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// remedyWatchTime is how long a run goes on after a remedy, to see whether it lasts.
const remedyWatchTime = 45 * sim.Minute

// remedyHelps is said of a remedy that lasts.
const remedyHelps = "(simulated: helps)"

// tryRemedyList tests suggested remedies for an outage of service s. The text lists them mildest first, joined by ", or
// ". The result is the same list with the outcome after each remedy. Wiping a disk is skipped if a milder remedy has
// helped.
func (o *Outcome) tryRemedyList(s model.ServiceID, remedies string) string {
	var results []string
	helped := false
	for remedy := range strings.SplitSeq(remedies, ", or ") {
		if helped && strings.HasPrefix(remedy, "wipe ") {
			break
		}
		result := o.tryRemedy(s, remedy)
		results, helped = append(results, remedy+" "+result), helped || result == remedyHelps
	}
	return strings.Join(results, ", or ")
}

// tryRemedy tests whether remedy, the text of a directive, ends an outage of the service. It replays the run with that
// directive added at its end, and returns a note for the user on whether clients can then reach the service.
func (o *Outcome) tryRemedy(service model.ServiceID, remedy string) string {
	step, ok := parseRemedy(o.Plan, remedy)
	if !ok {
		return "(not simulated)"
	}
	runEnd := sim.Time(0).Add(o.Virtual)
	step.At = runEnd
	var watcher *remedyWatcher
	watch := func(cfg *model.Config) sim.Observer[model.Msg] {
		watcher = newRemedyWatcher(cfg, service, runEnd)
		return watcher
	}
	o.replay(replayOptions{observer: watch, remedy: step})
	return watcher.text(runEnd.Add(remedyWatchTime))
}

// parseRemedy parses the text of a directive without a time, and reports whether it is valid in scenario p. The parser
// reads only whole scenarios, so the directive is inserted into the text of p, as the last one before the settle line.
func parseRemedy(p *plan.Plan, remedy string) (step *plan.Directive, ok bool) {
	original := p.Clone()
	original.SettleAt, original.Expect = 0, nil // Without a time, the settle line begins with "settle".
	lastStepAt := sim.Time(0)
	for i := range original.Steps {
		lastStepAt = max(lastStepAt, original.Steps[i].At)
	}
	line := fmt.Sprintf("\n%s %s\nsettle ", sim.Duration(lastStepAt), remedy)
	withRemedy, err := plan.Parse(original.Name, strings.Replace(original.String(), "\nsettle ", line, 1))
	if err != nil || len(withRemedy.Steps) != len(original.Steps)+1 {
		return nil, false
	}
	return &withRemedy.Steps[len(original.Steps)], true
}

// remedyWatcher is a sim.Observer that records when a service becomes reachable after a remedy, and whether it
// stays so.
type remedyWatcher struct {
	*view.View
	service     model.ServiceID
	after       sim.Time
	names       func(sim.NodeID) string
	blindBefore []sim.NodeID // blindBefore is what Blind returned before the remedy.
	recoveredAt sim.Time     // recoveredAt is when the service became reachable, or sim.Never.
	relapsedAt  sim.Time     // relapsedAt is when it became unreachable again, or sim.Never.
}

// newRemedyWatcher returns an observer that tells whether a remedy, applied at time after, ends an outage of a service.
func newRemedyWatcher(cfg *model.Config, service model.ServiceID, after sim.Time) *remedyWatcher {
	w := &remedyWatcher{
		View: view.New(cfg), service: service, after: after, recoveredAt: sim.Never, relapsedAt: sim.Never,
		names: func(id sim.NodeID) string { return cfg.Names.Name(sim.Nodes, uint64(id)) },
	}
	// Start from the log entries that precede the run.
	for i := range cfg.Genesis {
		w.Begin(&cfg.Genesis[i])
	}
	w.Changed = func(int32) { w.recordReachability() }
	return w
}

// recordReachability is called when the cluster has changed. Before the remedy, it keeps track of the controllers whose
// clients cannot reach the service (the blind ones). Afterwards it records when all clients first can, and when that
// first ends again.
func (w *remedyWatcher) recordReachability() {
	blind := w.Blind(w.service)
	if w.Now < w.after {
		w.blindBefore = blind
		return
	}
	reachable, hasRecovered := len(blind) == 0, w.recoveredAt != sim.Never
	switch {
	case reachable && !hasRecovered:
		w.recoveredAt = w.Now
	case !reachable && hasRecovered && w.relapsedAt == sim.Never:
		w.relapsedAt = w.Now
	}
}

// text tells the user what the remedy has achieved by the time end: whether the service became reachable, for which
// clients, and for how long.
func (w *remedyWatcher) text(end sim.Time) string {
	// A remedy may help the clients of some controllers only, for example if the router has no connection to the others.
	// Blind lists the controllers whose clients cannot reach the service.
	var helped []string
	for _, ctl := range w.blindBefore {
		if !slices.Contains(w.Blind(w.service), ctl) {
			helped = append(helped, w.names(ctl))
		}
	}
	switch {
	case w.recoveredAt == sim.Never && len(helped) > 0:
		return "(simulated: helps only clients that ask " + strings.Join(helped, " or ") + ")"
	case w.recoveredAt == sim.Never:
		return "(simulated: does not help)"
	case w.relapsedAt < end:
		wholeSeconds := w.relapsedAt.Sub(w.recoveredAt) / sim.Second * sim.Second
		return fmt.Sprintf("(simulated: helps for %s)", wholeSeconds)
	}
	return remedyHelps
}

// tryRemedies simulates the remedies of each outage, and records their results.
func tryRemedies(o *Outcome, list []outage.Service) {
	for i := range list {
		for k := range list[i].Hosts[:min(len(list[i].Hosts), remediesMax)] {
			if h := &list[i].Hosts[k]; h.Ends != "" {
				h.Played = o.tryRemedyList(list[i].Service, h.Ends)
			}
		}
	}
}

// remediesMax is for how many hosts of a service remedies are run.
const remediesMax = 3
