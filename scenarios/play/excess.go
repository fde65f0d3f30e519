package play

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// This file lets a fault excuse only as much harm as a correct algorithm suffers in the same scenario. The checker
// measures the harm that it tolerates, and ziti-fixed then runs the scenario. Two algorithms draw different random
// numbers, so a single pair of runs proves nothing. The limit is therefore the worst of ziti-fixed over several seeds,
// and half of those seeds have to exceed it.

const (
	// A run has to exceed the limit by so much.
	extraOutage = sim.Minute
	extraWrites = 10

	comparedSeeds = 8
)

// A harm is a plain count about one service or terminator, which can be taken in any run of the scenario.
type harm struct {
	measure func(*checker.Harm) int64
	margin  int64
	// violation describes the harm, given how much the run has and how much the correct algorithm has at most.
	violation func(own, limit int64) verdict.Verdict

	limit int64
	seeds sim.Seed // that exceed it
}

func (h *harm) isExceededBy(o *Outcome) bool { return h.measure(&o.Report.Harm) >= h.limit+h.margin }

// compareWithCorrect adds a violation to o for each property whose harm a correct algorithm does not suffer.
func (o *Outcome) compareWithCorrect() {
	steered := steering.Of(&o.options)
	isSteered := steered.NoComparison || steered.Order != nil || steered.Enough != nil
	if o.Fault != nil || o.Limit != nil || o.Stopped || o.outgrewHistory || o.options.NoChecks || isSteered {
		return
	}
	if stopAt := o.options.StopAt; stopAt != "" && (o.Breaks(stopAt) || !steering.IsCompared(stopAt)) {
		return
	}
	harms := o.toleratedHarms()
	if len(harms) == 0 || !o.hasKnownFlaws() {
		return
	}
	options := Options{
		Algorithm: o.Algorithm, Set: o.options.Set, Supposed: o.options.Supposed, Shuffle: o.options.Shuffle,
		Settle: o.options.Settle, Events: o.options.Events, NoDigest: true, Lean: true, Hush: true,
	}
	for _, h := range o.confirmed(o.beyondCorrect(harms, options), options) {
		i := slices.IndexFunc(o.Report.Verdicts, func(v verdict.Verdict) bool { return v.Property == h.Property })
		if o.Report.Verdicts[i].Status != verdict.Violated {
			h.Status, h.Rung, h.Problem = verdict.Violated, verdict.Statistical, verdict.Excess
			o.Report.Verdicts[i] = h
		}
	}
}

// beyondCorrect sets the limits of some harms, and returns those that the run exceeds. It returns none if the correct
// algorithm cannot finish the scenario.
func (o *Outcome) beyondCorrect(harms []*harm, options Options) []*harm {
	p := o.Plan.Clone()
	p.Versions = nil
	options.Algorithm, options.Supposed = model.Fixed(), Supposed{Fixed: clientFlaws(p)}
	for n := sim.Seed(0); n < comparedSeeds && len(harms) > 0; n++ {
		correct := o.runBeside(p, options, n)
		if correct == nil {
			return nil
		}
		harms = slices.DeleteFunc(harms, func(h *harm) bool {
			h.limit, h.seeds = max(h.limit, h.measure(&correct.Report.Harm)), 1
			return !h.isExceededBy(o)
		})
	}
	return harms
}

// confirmed returns the violations for the harms that enough seeds exceed. It stops at the first that is confirmed.
func (o *Outcome) confirmed(harms []*harm, options Options) (violations []verdict.Verdict) {
	const enough = comparedSeeds / 2
	for n := sim.Seed(1); n < comparedSeeds && len(harms) > 0 && harms[0].seeds < enough; n++ {
		fresh := o.runBeside(o.Plan, options, n)
		if fresh != nil {
			o.Consulted = o.Consulted.Union(fresh.Consulted)
		}
		harms = slices.DeleteFunc(harms, func(h *harm) bool {
			if fresh != nil && h.isExceededBy(fresh) {
				h.seeds++
			}
			return h.seeds+(comparedSeeds-1-n) < enough
		})
	}
	for _, h := range harms {
		if h.seeds >= enough {
			violations = append(violations, h.violation(h.measure(&o.Report.Harm), h.limit))
		}
	}
	return violations
}

// hasKnownFlaws reports whether the algorithm or a client of the run is not meant to be correct. A user's registry is
// not compared, because the difference could be that of the release around it.
func (o *Outcome) hasKnownFlaws() bool {
	a := o.Algorithm
	if o.options.Registry != nil || a.Release >= model.Reference {
		return false
	}
	lacksFixes := !model.Fixed().Switches().Minus(a.Switches()).Minus(a.Fixes()).Empty()
	return !a.Release.HasFixSwitches() || lacksFixes || !a.Switches().OfKind(model.KnownBug).Empty() ||
		!clientFlaws(o.Plan).Minus(o.options.Supposed.Fixed).Empty()
}

func clientFlaws(p *plan.Plan) (all model.Switches) {
	for _, program := range p.SDKs {
		if client, err := model.ParseClient(program.Client); err == nil {
			all = all.Union(client.Switches())
		}
	}
	return all
}

// runBeside runs a scenario with the n-th seed after that of o. It returns nil unless the run reaches its end.
func (o *Outcome) runBeside(p *plan.Plan, options Options, n sim.Seed) *Outcome {
	options.Seed = new(o.Seed + n)
	other, err := runOnce(p, options)
	if err != nil {
		return nil
	}
	o.ComparedEvents += other.Events
	if other.Fault != nil || other.Limit != nil {
		return nil
	}
	return other
}

// toleratedHarms returns the harms of a run that no verdict reports and that are large enough to exceed a limit. The
// longest outage is the first.
func (o *Outcome) toleratedHarms() (all []*harm) {
	h := &o.Report.Harm
	if !o.Breaks("reachable") && o.params.ReachableWithin <= extraOutage { // A scenario may allow longer outages.
		outages := slices.DeleteFunc(slices.Clone(h.LongOutages), func(x checker.LongOutage) bool {
			return x.To.Sub(x.OwedFrom) < extraOutage
		})
		slices.SortStableFunc(outages, func(a, b checker.LongOutage) int { return cmp.Compare(b.Length(), a.Length()) })
		for _, outage := range outages {
			all = append(all, o.outageHarm(outage))
		}
	}
	if o.Report.HasNeedlessDeletes() || o.Breaks("no-storm") {
		return all
	}
	for _, w := range h.Writes {
		all = append(all, o.writeHarms(w, "stays-converged", "deleted %d times although it was wanted",
			func(w checker.Writes) []sim.Time { return w.OwnDeletes })...)
		all = append(all, o.writeHarms(w, "no-storm", "written %d times without a change",
			func(w checker.Writes) []sim.Time { return w.Needless })...)
	}
	return all
}

// outageHarm measures for how much of an outage clients cannot reach its service. If that has hit all clients, an
// outage for those of one controller does not count.
func (o *Outcome) outageHarm(own checker.LongOutage) *harm {
	measure := func(h *checker.Harm) (sum int64) {
		until := own.OwedFrom
		for _, other := range h.OutagesOf(own.Service) {
			from, to := max(other.From, until), min(other.To, own.To)
			if from < to && (other.IsTotal || !own.IsTotal) {
				sum, until = sum+int64(to.Sub(from)), to
			}
		}
		return sum
	}
	violation := func(_, limit int64) verdict.Verdict {
		inSeconds := func(d sim.Duration) string { return (d / sim.Second * sim.Second).String() }
		who, isOver, start := "clients", own.To < sim.Time(o.Virtual), own.OwedFrom
		if !own.IsTotal {
			who = "the clients of a controller"
		}
		explained := "no outage"
		if sim.Duration(limit) >= sim.Second {
			explained = "at most " + inSeconds(sim.Duration(limit)) + " of that"
		}
		return verdict.Verdict{
			Property: "reachable", Subject: verdict.Subject{Router: own.Router, Service: own.Service},
			At: start.Add(sim.Duration(limit) + extraOutage), Length: own.To.Sub(start), Over: isOver, Going: !isOver,
			Early: own.To < o.options.Focus,
			Text: fmt.Sprintf("%s could not reach %s for %s, from %s; with ziti-fixed, the same steps cause %s",
				who, o.Names.Name(model.ClassService, uint64(own.Service)), inSeconds(own.To.Sub(start)),
				inSeconds(start.Sub(0)), explained),
		}
	}
	return &harm{measure: measure, margin: int64(extraOutage), violation: violation}
}

// writeHarms measures one kind of writes of a terminator, up to each pause between them, the latest first. So what a
// correct algorithm suffers later excuses nothing. what says what has happened to it, and has a %d for how often.
func (o *Outcome) writeHarms(
	own checker.Writes, property, what string, timesOf func(checker.Writes) []sim.Time,
) (all []*harm) {
	const pause = sim.Minute
	times := timesOf(own)
	for i := len(times) - 1; i >= extraWrites-1; i-- {
		last := times[i]
		if i+1 < len(times) && times[i+1].Sub(last) <= pause {
			continue
		}
		measure := func(h *checker.Harm) int64 {
			n, _ := slices.BinarySearch(timesOf(h.WritesOf(own.Subject)), last.Add(pause))
			return int64(n)
		}
		violation := func(n, limit int64) verdict.Verdict {
			return verdict.Verdict{
				Property: property, Subject: own.Subject, At: times[limit+extraWrites-1], Breaches: uint64(n - limit),
				Over: true, Early: last < o.options.Focus,
				Text: fmt.Sprintf("%s on %s was %s; with ziti-fixed, the same steps cause at most %d",
					o.Names.Name(model.ClassService, uint64(own.Service)), o.Names.Name(sim.Nodes, uint64(own.Router)),
					fmt.Sprintf(what, n), limit),
			}
		}
		all = append(all, &harm{measure: measure, margin: extraWrites, violation: violation})
	}
	return all
}
