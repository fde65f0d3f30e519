package simtest

import (
	"gyre/internal/explain/handover"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/world"
)

// Record implements intest.Recorder.
func (s *planSubject) Record(failure *planFailure) *handover.Run {
	f := failure.Case.finding
	run := &handover.Run{
		Seed: f.Seed.String(), Plan: f.Plan.String(), Property: f.Property, Rung: f.Rung, Text: f.Text, At: f.At,
		Explanation: f.explanation,
	}
	if f.Property != Stuck { // That run would hang again.
		s.record(run, f.Plan, failure.Case.violation)
	}
	return run
}

// record runs p up to its violation v, and adds the hosts and events to run.
func (s *subject[M]) record(run *handover.Run, p *Plan, v *violation) {
	options := s.runUntil(p, v)
	options.watch = func(b *Bed[M]) func() {
		run.Hosts = b.hostNames()
		b.Observe(handover.Observe(run, b, b.traceWords()))
		return func() {}
	}
	s.runOnce(p, options)
}

// Record implements intest.Recorder.
func (s *clusterSubject) Record(failure *clusterFailure) *handover.Run {
	f := failure.Case.Finding
	v, hosts := f.Violation, f.Plan.Cast()
	run := &handover.Run{
		Seed: f.Plan.Seed.String(), Plan: f.Plan.Timeline(), Property: v.Property, Rung: v.Rung, Text: v.Text, At: v.At,
		Explanation: f.Explanation, Hosts: hosts,
	}
	if _, err := program.Run(f.Plan, handover.Observe(run, hosts, world.Words())); err != nil {
		run.Text += " (the rerun for the trace failed: " + err.Error() + ")"
	}
	return run
}
