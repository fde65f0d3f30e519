package triage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/sandbox"
)

// setApart tries to simulate most of a test whose run o fails under every schedule. It leaves out the subtests or specs
// that fail there and pass in real time, and gives the rest its first run, which may set more of them apart. It returns
// nil if there are none, or if the rest cannot do without them.
func (w *Triager) setApart(t runner.Test, o *diagnose.Outcome) *Result {
	const maxRounds = 8 // A round that ends in a hang takes many seconds.
	needsHost := o.NeedsRemoteHost() && !sandbox.HasNetwork()
	if IsDefiniteBug(o, t) || sandbox.Offline() || needsHost || t.After != "" || w.apartRounds == maxRounds {
		return nil
	}
	w.apartRounds++
	defer func() { w.apartRounds-- }()
	start := time.Now()
	parts := w.passingInRealTime(t, w.partsToExcuse(t, o), RealTimeLimit(w.Worker, o))
	if len(parts) == 0 {
		return nil
	}
	waits := time.Since(start)
	t.Apart, t.RealTimeReason = slices.Concat(t.Apart, parts), cmp.Or(t.RealTimeReason, SimulationProblem(o, t))
	r := w.runUnseeded(t, true)
	// The parts that are left out may be the ones that end a goroutine, so even a strict check must tolerate its leak.
	if f := r.Failure; f != nil && t.FailOnLeak && f.Outcome.OnlyLeaked() && !o.Shows(f.Outcome.Symptom) &&
		!SomeSeedAvoids(w.Worker, r.Test, f.Outcome.Symptoms) {
		r = w.runUnseeded(tolerating(r.Test, &f.Outcome), true)
	}
	if r.Test.RealTime && len(o.FailuresBeforeStop()) > 0 { // Those have now been traced to the simulation.
		return r
	}
	isNew := func(s diagnose.Symptom) bool { return !o.Shows(s.Name) }
	missesParts := r.Failure != nil && r.Failure.Constant && slices.ContainsFunc(r.Failure.Outcome.Symptoms, isNew)
	if r.Test.RealTime || r.Skipped != nil || missesParts || r.ranNoPart {
		return nil
	}
	r.Waits += waits
	return r
}

// passingInRealTime returns those of the parts of t that pass in real time within limit.
func (w *Triager) passingInRealTime(t runner.Test, parts []runner.Part, limit time.Duration) []runner.Part {
	const maxSeparate = 8
	fail := func(parts ...runner.Part) bool {
		t.Apart = parts
		o := w.RunInRealTime(t.RealTimeParts(), 0, limit)
		return o.Failed || o.OutOfTime || o.RanNothing()
	}
	switch {
	case len(parts) == 0 || !fail(parts...):
		return parts
	case len(parts) == 1 || len(parts) > maxSeparate:
		return nil
	}
	return slices.DeleteFunc(parts, func(p runner.Part) bool { return fail(p) })
}

// partsToExcuse is partsToBlame, but keeps simulating what has failed before the run was stopped: no seed has shown
// yet whether that depends on the schedule.
func (w *Triager) partsToExcuse(t runner.Test, o *diagnose.Outcome) []runner.Part {
	failures, rest := o.FailuresBeforeStop(), *o
	rest.Symptoms = slices.DeleteFunc(slices.Clone(o.Symptoms), func(s diagnose.Symptom) bool {
		return slices.ContainsFunc(failures, func(f diagnose.Symptom) bool { return f.Name == s.Name })
	})
	parts := w.partsToBlame(t, &rest)
	if len(failures) > 0 && t.IsSuite() {
		specs := w.ListSpecs(t)
		return slices.DeleteFunc(parts, func(p runner.Part) bool {
			return slices.ContainsFunc(failures, func(f diagnose.Symptom) bool {
				i := specs.OfSymptom(f)
				return i < 0 || slices.Contains(p.Specs, specs[i].Name)
			})
		})
	}
	return slices.DeleteFunc(parts, func(p runner.Part) bool {
		return slices.ContainsFunc(failures, func(f diagnose.Symptom) bool {
			return diagnose.AreNested(f.Test, t.Name+"/"+p.Subtest)
		})
	})
}

// partsToBlame returns the parts of t in which the run o, which had -test.v, has failed or was stopped. It returns nil
// if there is a failure outside any part.
func (w *Triager) partsToBlame(t runner.Test, o *diagnose.Outcome) (parts []runner.Part) {
	if t.IsSuite() {
		return w.specsToBlame(t, o)
	}
	var names []string
	for _, s := range o.Symptoms {
		switch running := t.Target().RunningSubtests(o); {
		case s.Test != t.Name:
			names = append(names, s.Test)
		case len(running) > 0 && (o.Stopped() || o.Crash != diagnose.NoCrash || o.ExitErr != nil):
			names = append(names, running...)
		default:
			return nil
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		parts = append(parts, runner.Part{Subtest: strings.TrimPrefix(name, t.Name+"/")})
	}
	return parts
}

// specsToBlame is partsToBlame for a Ginkgo suite. The specs of an ordered container stay together.
func (w *Triager) specsToBlame(t runner.Test, o *diagnose.Outcome) (parts []runner.Part) {
	specs := w.ListSpecs(t)
	for _, s := range o.Symptoms {
		i := specs.OfSymptom(s)
		if i < 0 && specs != nil && (o.Stopped() || o.Crash != diagnose.NoCrash) {
			w.Probing = true
			again := w.Run(t, t.DefaultSchedule(), runner.NameSpecs)
			w.Probing = false
			i = specs.Running(&again)
		}
		if i < 0 {
			return nil
		}
		upTo, after := specs.Ordered(i)
		if !slices.ContainsFunc(parts, func(p runner.Part) bool { return slices.Contains(p.Specs, specs[i].Name) }) {
			parts = append(parts, runner.Part{Specs: append(upTo, after...)})
		}
	}
	return parts
}

// ranOtherPart reports whether the run o, which had -test.v, has had anything left to do without the parts in t.Apart.
func ranOtherPart(t runner.Test, o *diagnose.Outcome) bool {
	if t.IsSuite() {
		return !o.RanNothing()
	}
	for name := range o.Reports.Results {
		containsPart := func(p runner.Part) bool { return strings.HasPrefix(t.Name+"/"+p.Subtest, name+"/") }
		if !slices.ContainsFunc(t.Apart, containsPart) {
			return true
		}
	}
	return false
}
