package explanation

import (
	"cmp"
	"fmt"

	"gyre/checker/verdict"
	"gyre/internal/explain"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file runs the scenario of a failure to learn what a report says about it. Each run is made only once.

// describedEvents limits the run that describes a failure. A storm has shown itself long before.
const describedEvents = 3_000_000

// run returns the outcome of the scenario.
func (f *Failure) run() (*play.Outcome, error) {
	if f.Outcome != nil {
		return f.Outcome, nil
	}
	a, err := f.algorithm()
	if err != nil {
		return nil, err
	}
	options := play.Options{
		Algorithm: a, Registry: f.watchedRegistry(), Events: describedEvents, NoDigest: true, Lean: true, Hush: true,
		Record: f.Sign == "no-spin" || f.Sign == "stays-converged" || f.Sign == play.Linearizable,
	}
	f.Outcome, err = play.Run(f.Plan, options)
	f.isRecorded = err == nil && f.Outcome.Recorder != nil && f.Outcome.Fault == nil
	return f.Outcome, err
}

func (f *Failure) algorithm() (model.Algorithm, error) {
	a, err := plan.Algorithm(f.Algorithm)
	a.Version = f.Version
	return a, err
}

// whatHappened returns a clause that says what has gone wrong. With isWhole, it has the verdict's remarks too.
func (f *Failure) whatHappened(isWhole bool) string {
	switch o, err := f.run(); {
	case err != nil:
		return cmp.Or(f.Text, err.Error())
	case o.Fault != nil:
		return cmp.Or(f.Text, o.Fault.Text)
	case f.Text != "" || o.Report.Verdict(f.Sign).Status != verdict.Violated:
		return f.Text
	case isWhole:
		return o.Report.Verdict(f.Sign).Text
	default:
		return BriefVerdict(o.Report.Verdict(f.Sign), o.Names)
	}
}

// wrongAtEnd has a sentence about a service and a router for the properties whose verdicts list terminators.
var wrongAtEnd = map[string]string{
	"no-orphan":    "at the end the controllers still list a terminator of %s that %s no longer hosts",
	"no-missing":   "at the end the controllers lack a terminator of %s that %s should host",
	"no-duplicate": "at the end the controllers list a terminator of %s on %s more than once",
}

// BriefVerdict returns a short text for a verdict. names has the names of the run's nodes and services.
func BriefVerdict(v verdict.Verdict, names sim.Namer) string {
	s := v.Sentence()
	if v.Subject.Service == 0 {
		return s.Brief()
	}
	service := names.Name(model.ClassService, uint64(v.Subject.Service))
	router := names.Name(sim.Nodes, uint64(v.Subject.Router))
	if format := wrongAtEnd[v.Property]; format != "" && v.Status == verdict.Violated {
		return fmt.Sprintf(format+" (-v counts them)", service, router)
	}
	if isFirstTerminator := s.Who != "" && v.Subject.Index == 0; isFirstTerminator {
		s.Who = service + " on " + router
	}
	return s.Brief()
}

// spin returns the verdict of the failure if that has the cycle of a spin, and otherwise nil.
func (f *Failure) spin() *verdict.Verdict {
	o, err := f.run()
	if err != nil || o.Fault != nil || f.IsOfCheck {
		return nil
	}
	if v := o.Report.Verdict(f.Sign); v.Status != verdict.Violated || v.Dispute == nil && v.Evidence.Cycle.Decided == 0 {
		return nil
	}
	if o.Report.Verdict(f.Sign).Dispute == nil {
		f.Outcome = o.Explain(f.Sign).Outcome
	}
	if v := f.Outcome.Report.Verdict(f.Sign); v.Dispute != nil {
		return &v
	}
	return nil
}

// events returns up to most events that have led to the failure, or nil.
func (f *Failure) events(most int) *explain.Explanation {
	if f.timeline == nil {
		f.timeline = f.watch()
	}
	return f.timeline(most)
}

// A timeline chooses up to most events of a run. It returns nil if there are none.
type timeline func(most int) *explain.Explanation

func noEvents(int) *explain.Explanation { return nil }

// watch replays the run, and returns the events that concern the failure.
func (f *Failure) watch() timeline {
	o, err := f.run()
	if err != nil || o.Fault != nil {
		return noEvents
	}
	log := &eventLog{names: o.Names, until: sim.Never, sign: f.Sign, isOfCheck: f.IsOfCheck}
	subject := f.Subject
	if v := o.Report.Verdict(f.Sign); v.Status == verdict.Violated {
		subject = v.Subject
		if f.Sign != unreachable { // Any terminator of the service would have done.
			log.named = cmp.Or(v.Subject.Term, v.Evidence.Term)
		}
		if v.Evidence.Kind == verdict.AtEnd {
			log.overdue = &v
		}
		if v.Rung != verdict.Deadline || f.Sign == unreachable && !v.Going {
			log.until = v.At.Add(v.Length)
		}
		if f.Sign == "no-storm" { // The repetitions follow the moment of the violation.
			log.until = sim.Never
		}
	}
	// A replay cannot skip heartbeats. If the run has done so, nothing else follows its number of events.
	events := uint64(0)
	isOver := func() bool { events++; return events >= o.Events && !o.Stopped }
	log.Restart()
	f.log = log
	play.Watch(o, func(*model.Config) sim.Observer[model.Msg] { return log }, isOver)
	f.log = nil
	log.endStep()
	if f.IsOfCheck {
		return log.behindCheck(f)
	}
	return log.about(subject, symptomOf(f.Sign).isAboutRequests)
}

// Events returns the few events that lead to the violation of a property in a run, or nil.
func Events(o *play.Outcome, property string) *explain.Explanation {
	return (&Failure{Sign: property, Outcome: o}).events(maxEvents)
}
