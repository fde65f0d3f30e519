package play

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/view"
	"gyre/internal/zitibase/outage"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// remedyWatchTime is how long a run goes on after a remedy, to see whether it lasts.
const remedyWatchTime = 45 * sim.Minute

// remedyHelps is said of a remedy that lasts.
const remedyHelps = "(simulated: helps)"

// notSimulated is said of a remedy that is no directive, or that the budget did not cover.
const notSimulated = "(not simulated)"

// remediesMax is for how many hosts of a service remedies are run.
const remediesMax = 3

// TryRemedies simulates the remedies for d.Services[i], and records the results in its obstacles. The events of each
// replay are taken from budget, and none begins once that is 0. A nil budget has no limit. TryRemedies reports whether
// the budget has sufficed.
func (d *OutageDiagnosis) TryRemedies(i int, budget *uint64) (complete bool) {
	complete = true
	s := &d.Services[i]
	for k := range s.Hosts[:min(len(s.Hosts), remediesMax)] {
		h := &s.Hosts[k]
		if h.Ends == "" {
			continue
		}
		var results []string
		helped := false
		for remedy := range strings.SplitSeq(h.Ends, ", or ") { // the mildest first
			if helped && strings.HasPrefix(remedy, "wipe ") {
				break
			}
			byService, ok := d.tried[remedy]
			if !ok && (budget == nil || *budget > 0) {
				byService, ok = d.simulate(remedy, budget), true
				d.tried[remedy] = byService
			}
			result := cmp.Or(byService[s.Service], notSimulated)
			results, helped, complete = append(results, remedy+" "+result), helped || result == remedyHelps, complete && ok
		}
		h.Played = strings.Join(results, ", or ")
	}
	return complete
}

// simulate replays the run with remedy, the text of a directive, added at its end. For each service of the diagnosis
// it returns a note on whether clients can then reach it.
func (d *OutageDiagnosis) simulate(remedy string, budget *uint64) map[model.ServiceID]string {
	step, ok := parseRemedy(d.outcome.Plan, remedy)
	if !ok {
		return nil
	}
	step.At = sim.Time(0).Add(d.outcome.Virtual)
	var watcher *remedyWatcher
	watch := func(cfg *model.Config) sim.Observer[model.Msg] {
		watcher = newRemedyWatcher(cfg, d.Services, step.At)
		return watcher
	}
	events := d.outcome.replay(replayOptions{observer: watch, remedy: step, lean: true}).events
	if budget != nil {
		*budget -= min(*budget, events)
	}
	notes := map[model.ServiceID]string{}
	for _, s := range d.Services {
		notes[s.Service] = watcher.text(s.Service, step.At.Add(remedyWatchTime))
	}
	return notes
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

// remedyWatcher is a sim.Observer that records when services become reachable after a remedy, and whether they stay so.
type remedyWatcher struct {
	*view.View
	services   []outage.Service
	recoveries map[model.ServiceID]*recovery
	after      sim.Time
	names      func(sim.NodeID) string

	// These are as of the previous change.
	serving  []sim.NodeID // the controllers that clients can ask
	remedied bool
}

// A recovery is what a remedy does for one service.
type recovery struct {
	blindBefore []sim.NodeID // blindBefore is what Blind returned before the remedy.
	recoveredAt sim.Time     // recoveredAt is when the service became reachable, or sim.Never.
	relapsedAt  sim.Time     // relapsedAt is when it became unreachable again, or sim.Never.
}

// newRemedyWatcher returns an observer that tells whether a remedy, applied at time after, ends some outages.
func newRemedyWatcher(cfg *model.Config, services []outage.Service, after sim.Time) *remedyWatcher {
	w := &remedyWatcher{
		View: view.New(cfg), services: services, recoveries: map[model.ServiceID]*recovery{}, after: after,
		names: func(id sim.NodeID) string { return cfg.Names.Name(sim.Nodes, uint64(id)) },
	}
	for _, s := range services {
		w.recoveries[s.Service] = &recovery{recoveredAt: sim.Never, relapsedAt: sim.Never}
	}
	// Start from the log entries that precede the run.
	for i := range cfg.Genesis {
		w.Begin(&cfg.Genesis[i])
	}
	w.Changed = w.placeChanged
	return w
}

// placeChanged looks at the service of a place. It looks at all services only when the remedy has come, or the
// controllers have changed, so that the work does not grow with the square of their number.
func (w *remedyWatcher) placeChanged(place int32) {
	const noService = 0 // No controller can reach it.
	serving, remedied := w.Blind(noService), w.Now >= w.after
	if remedied == w.remedied && slices.Equal(serving, w.serving) {
		w.recordReachability(w.Places[place].Service)
		return
	}
	w.serving, w.remedied = serving, remedied
	for i := range w.services {
		w.recordReachability(w.services[i].Service)
	}
}

// recordReachability is called when the cluster has changed. Before the remedy, it keeps track of the controllers whose
// clients cannot reach the service (the blind ones). Afterwards it records when all clients first can, and when that
// first ends again.
func (w *remedyWatcher) recordReachability(service model.ServiceID) {
	r := w.recoveries[service]
	if r == nil {
		return
	}
	blind := w.Blind(service)
	if w.Now < w.after {
		r.blindBefore = blind
		return
	}
	reachable, hasRecovered := len(blind) == 0, r.recoveredAt != sim.Never
	switch {
	case reachable && !hasRecovered:
		r.recoveredAt = w.Now
	case !reachable && hasRecovered && r.relapsedAt == sim.Never:
		r.relapsedAt = w.Now
	}
}

// text tells the user what the remedy has achieved by the time end: whether the service became reachable, for which
// clients, and for how long.
func (w *remedyWatcher) text(service model.ServiceID, end sim.Time) string {
	r := w.recoveries[service]
	// A remedy may help the clients of some controllers only, for example if the router has no connection to the others.
	// Blind lists the controllers whose clients cannot reach the service.
	var helped []string
	for _, ctl := range r.blindBefore {
		if !slices.Contains(w.Blind(service), ctl) {
			helped = append(helped, w.names(ctl))
		}
	}
	switch {
	case r.recoveredAt == sim.Never && len(helped) > 0:
		return "(simulated: helps only clients that ask " + strings.Join(helped, " or ") + ")"
	case r.recoveredAt == sim.Never:
		return "(simulated: does not help)"
	case r.relapsedAt < end:
		wholeSeconds := r.relapsedAt.Sub(r.recoveredAt) / sim.Second * sim.Second
		return fmt.Sprintf("(simulated: helps for %s)", wholeSeconds)
	}
	return remedyHelps
}
