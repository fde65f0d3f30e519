package attribution

import (
	"errors"

	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/play"
)

// diagnosisEvents bounds the trials of a diagnosis.
const diagnosisEvents = 20_000_000

// ErrTooLarge says that a diagnosis was given up.
var ErrTooLarge = errors.New("the run is too long to try the fixes of the documented bugs; gyre shrink shortens it")

// Diagnose names the documented bugs behind the violation of a property. Unlike Violations, it also takes the frozen
// releases, as far as their bugs can be switched off or show in the chain of causes.
func Diagnose(failed *play.Outcome, property string, run trial.RunFunc) (names []string, err error) {
	budget := trial.NewBudget(failed, run)
	budget.Left = diagnosisEvents - min(diagnosisEvents, 2*failed.Events) // A trial that has begun is finished.
	e := newExperiment(failed, budget, Proof{Effort: trial.Quick})
	names = e.diagnose(property)
	if budget.Exhausted() { // A trial that was refused says nothing about its fix.
		return nil, ErrTooLarge
	}
	e.proof.Effort = trial.Careful // A fix that merely lowers the rate of a failure often works for a few seeds.
	if len(names) > 0 {
		if better := e.diagnose(property); len(better) > 0 && !budget.Exhausted() {
			return better, nil
		}
	}
	return names, nil
}

func (e *experiment) diagnose(property string) []string {
	if Covers(e.failed.Algorithm) {
		_, names := e.classify(property)
		return names
	}
	// No release can switch B01 off. It is the belief in the stale answer with which such a cycle begins.
	if e.failed.BeginsWithStaleAnswer(property) {
		return []string{model.B01.String()}
	}
	if bugs := e.switchedBugsBehind(property, removal{}); e.isRegression(property, bugs, e.proof.Effort) {
		return bugs.Names()
	}
	return e.name(property) // Of the known causes, such a release has only the faults of its clients.
}
