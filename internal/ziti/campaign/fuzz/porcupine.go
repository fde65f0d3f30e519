package fuzz

import (
	"fmt"

	"gyre/checker/linear"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/scenarios/play"
	"gyre/sim"
)

// porcupineEvery is how many seeds there are for each whose runs porcupine checks. It keeps that within a twentieth of
// a campaign's time; see BenchmarkCrossCheck in package play. A campaign of one seed always checks it.
const porcupineEvery = 11

// A secondOpinion is what porcupine says about a run in which linearizable holds.
type secondOpinion struct {
	confirmed    bool
	disagreement *sim.Fault
}

// askPorcupine checks the history of a run, if it was recorded, and then frees it. Violations are left to the corpus,
// which confirms those that it saves.
func askPorcupine(o *play.Outcome) secondOpinion {
	if o.Recorder == nil || o.Fault != nil || o.Breaks(play.Linearizable) {
		return secondOpinion{}
	}
	checked := o.CrossCheck()
	o.Recorder = nil
	return secondOpinion{confirmed: checked.Porcupine == linear.Legal, disagreement: checked.Fault}
}

// problem returns the disagreement of the two checkers as an error of Gyre.
func (run *algorithmRun) problem(seed sim.Seed) campaign.Problem {
	return campaign.Problem{
		Outcome: cli.InternalError, Name: "seed " + seed.String(),
		Detail: fmt.Sprintf("seed %s, %s: %s", seed, run.outcome.Algorithm.Name, run.disagreement.Text),
		Reason: "the two checkers of linearizability disagree", Remedy: "Report this bug in Gyre.",
	}
}
