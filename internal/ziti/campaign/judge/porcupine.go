package judge

import (
	"gyre/checker/linear"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A SecondOpinion is what porcupine says about a run in which linearizable holds.
type SecondOpinion struct {
	Confirmed    bool
	Disagreement *sim.Fault // one of the two checkers is wrong
}

// askPorcupine checks the history of a run, and then frees it. A violation is confirmed when it is shown or saved.
func askPorcupine(o *play.Outcome) SecondOpinion {
	defer func() { o.Recorder = nil }()
	if o.Recorder == nil || o.Fault != nil || o.Stopped || o.Breaks(play.Linearizable) {
		return SecondOpinion{}
	}
	checked := o.CrossCheck()
	return SecondOpinion{Confirmed: checked.Porcupine == linear.Legal, Disagreement: checked.Fault}
}

// Confirmed returns a run that is about to be shown, with the explanations of its violations and with porcupine's
// opinion on linearizable, whether that holds or not. If the two checkers disagree, the result has a Fault.
func Confirmed(o *play.Outcome) *play.Outcome { return o.Explain().CrossCheck() }

// NewTrials returns the trials of gyre run. Porcupine checks those that have Options.Record, as in askPorcupine.
func NewTrials() *doubt.Trials {
	return doubt.NewCheckedTrials(func(o *play.Outcome) *play.Outcome {
		if o.Breaks(play.Linearizable) {
			return o
		}
		return o.CrossCheck()
	})
}

// Problem returns the disagreement of the two checkers as an error of Gyre. name is that of the run.
func (s SecondOpinion) Problem(name, algorithm string) campaign.Problem {
	return campaign.Problem{
		Outcome: cli.InternalError, Name: name, Detail: name + ", " + algorithm + ": " + s.Disagreement.Text,
		Reason: "the two checkers of linearizability disagree", Remedy: "Report this bug in Gyre.",
	}
}
