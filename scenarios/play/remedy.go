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

// tryRemedy replays the run with the directive remedy added at its end, and returns a note on whether clients can
// then reach the service. The remedy is parsed by inserting it into the scenario's text.
func (o *Outcome) tryRemedy(service model.ServiceID, remedy string) string {
	// Insert the remedy before the settle line. Its time there only has to keep the lines in order.
	original, lastStepAt := o.Plan.Clone(), sim.Time(0)
	for i := range original.Steps {
		lastStepAt = max(lastStepAt, original.Steps[i].At)
	}
	original.SettleAt, original.Expect = 0, nil
	line := fmt.Sprintf("\n%s %s\nsettle ", sim.Duration(lastStepAt), remedy)
	withRemedy, err := plan.Parse(original.Name, strings.Replace(original.String(), "\nsettle ", line, 1))
	if err != nil || len(withRemedy.Steps) != len(original.Steps)+1 {
		return "(not simulated)"
	}
	// Move the parsed directive to the time at which the original run ended.
	at, step := sim.Time(0).Add(o.Virtual), &withRemedy.Steps[len(original.Steps)]
	step.At = at
	var watcher *remedyWatcher
	o.replay(func(cfg *model.Config) sim.Observer[model.Msg] {
		watcher = newRemedyWatcher(cfg, service, at)
		return watcher
	}, nil /* enough */, false /* digest */, step)
	return watcher.text(at.Add(remedyWatchTime))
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

// newRemedyWatcher returns an observer that tells whether a remedy ends an outage of a service. From the given time on,
// it records when the service first becomes reachable, and when it first becomes unreachable again.
func newRemedyWatcher(cfg *model.Config, service model.ServiceID, after sim.Time) *remedyWatcher {
	w := &remedyWatcher{
		View: view.New(cfg), service: service, after: after, recoveredAt: sim.Never, relapsedAt: sim.Never,
		names: func(id sim.NodeID) string { return cfg.Names.Name(sim.Nodes, uint64(id)) },
	}
	// Start from the log entries that precede the run.
	for i := range cfg.Genesis {
		w.Begin(&cfg.Genesis[i])
	}
	w.Changed = func(int32) {
		// Blind lists the controllers whose clients cannot reach the service.
		blind := w.Blind(service)
		switch reached := len(blind) == 0; {
		case w.Now < w.after: // The remedy has not been applied yet.
			w.blindBefore = blind
		case reached && w.recoveredAt == sim.Never:
			w.recoveredAt = w.Now
		case !reached && w.recoveredAt != sim.Never && w.relapsedAt == sim.Never:
			w.relapsedAt = w.Now
		}
	}
	return w
}

func (x *remedyWatcher) text(end sim.Time) string {
	// A controller to which the router has no connection stays without the service, whatever the remedy does.
	var helped []string
	for _, ctl := range x.blindBefore {
		if !slices.Contains(x.Blind(x.service), ctl) {
			helped = append(helped, x.names(ctl))
		}
	}
	switch {
	case x.recoveredAt == sim.Never && len(helped) > 0:
		return "(simulated: helps only clients that ask " + strings.Join(helped, " or ") + ")"
	case x.recoveredAt == sim.Never:
		return "(simulated: does not help)"
	case x.relapsedAt < end:
		return fmt.Sprintf("(simulated: helps for %s)", x.relapsedAt.Sub(x.recoveredAt)/sim.Second*sim.Second)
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
