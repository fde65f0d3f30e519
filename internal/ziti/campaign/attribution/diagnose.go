package attribution

import (
	"errors"

	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// diagnosisEvents bounds the trials of a diagnosis.
const diagnosisEvents = 20_000_000

// ErrTooLarge says that a diagnosis was given up.
var ErrTooLarge = errors.New("the run is too long to try the fixes of the documented bugs; gyre shrink shortens it")

// Diagnose names the documented bugs behind the violation of a property. Unlike Violations, it also takes the frozen
// releases, as far as their bugs can be switched off or show in the chain of causes.
func Diagnose(failed *play.Outcome, property string, run RunFunc) (names []string, err error) {
	events := failed.Events
	e := newExperiment(failed, func(p *plan.Plan, options play.Options) (*play.Outcome, error) {
		if events+failed.Events > diagnosisEvents {
			err = ErrTooLarge
			return nil, err
		}
		o, err := run(p, options)
		if err == nil {
			events += o.Events
		}
		return o, err
	})
	if e.isDueToTwins(property) && err == nil {
		return []string{sharedIdentity.id.String()}, nil
	}
	find := e.bugs
	if !Covers(failed.Algorithm) {
		find = e.bugsOfFrozenRelease
	}
	names = find(property)
	if err != nil { // A trial that was refused says nothing about its fix.
		return nil, err
	}
	if names != nil {
		e.effort = trial.Careful // A fix that merely lowers the rate of a failure often works for a few seeds.
		if better := find(property); better != nil && err == nil {
			names = better
		}
	}
	return names, nil
}

// bugsOfFrozenRelease is bugs for a release that has no fixes as switches.
func (e *experiment) bugsOfFrozenRelease(property string) []string {
	// No release can switch B01 off. It is the belief in the stale answer with which such a cycle begins.
	if e.failed.BeginsWithStaleAnswer(property) {
		return []string{model.B01.String()}
	}
	if bugs := e.switchedBugsBehind(property, trialKey{}); e.isRegression(property, bugs) {
		return bugs.Names()
	}
	return e.clientFaults(property)
}
