package judge

import (
	"context"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file judges recordings, which are the saved failures that are expected to fail again.

// A Recording is what a file says about its violation.
type Recording struct {
	Bucket verdict.Bucket
	Cause  string
	// IsCompared means that its cause will be looked up among those of other files.
	IsCompared bool
}

// ViolationIn returns the violation of the recorded property in a run that has it.
func (r Recording) ViolationIn(failed *play.Outcome, run trial.RunFunc) attribution.Violation {
	// Attribution takes several runs. In a plain replay it serves only to recognize a documented bug.
	hasAddedBugs := !failed.Algorithm.Switches().OfKind(model.KnownBug, model.UpstreamFix).Empty()
	if !r.IsCompared && (hasAddedBugs || !attribution.Covers(failed.Algorithm)) {
		return attribution.Violation{Bucket: r.Bucket, Version: failed.Algorithm.Version}
	}
	violations := Causes(failed, run, r.Bucket.Property)
	// The file is about the bug that it records, if it takes several fixes, and else about one that is not excused.
	i := slices.IndexFunc(violations, func(v attribution.Violation) bool { return v.Cause() == r.Cause })
	if i < 0 {
		i = slices.IndexFunc(violations, func(v attribution.Violation) bool { return !v.IsKnown() })
	}
	return violations[max(0, i)]
}

// Almost any edit of the model moves the times of many events, and a shrunk scenario only just fails. So the bug of a
// recording may need another seed, and some need one in a hundred. The search ends sooner if the runs are long.
var (
	recordingSeeds  = trial.Thorough.Seeds
	recordingEvents = uint64(10_000_000)
)

// Reproduce returns the first run of a recording that has its violation, with its own seed or one of those that follow.
// Without such a run it returns nil, which is no evidence that the bug is gone.
func Reproduce(ctx context.Context, e *corpusfile.Entry, run trial.RunFunc) *play.Outcome {
	a, err := e.SavedFor()
	if err != nil || e.Plan == nil {
		return nil
	}
	events := uint64(0)
	for n := 0; n < recordingSeeds && (n <= SeedsAround || events < recordingEvents) && ctx.Err() == nil; n++ {
		p := e.Plan.Clone()
		p.Seed += sim.Seed(n)
		options := play.Options{Algorithm: a, NoDigest: true, Lean: true, Hush: true}
		steering.Of(&options).NoComparison = !strings.HasPrefix(e.Bucket().Class, verdict.Excess)
		o, err := run(p, options)
		if err != nil {
			return nil
		}
		if play.Reproduces(o, e.Bucket()) {
			return o
		}
		events += o.Events + o.ComparedEvents
	}
	return nil
}

// NotReproduced is the doubt about a recording for which Reproduce finds no run.
const NotReproduced = "neither its seed nor a nearby one shows its violation"

// UnreproducedRecording returns the problem of such a file.
func UnreproducedRecording(path string) campaign.Problem {
	return campaign.Problem{
		Outcome: cli.Inconclusive, Name: path, Reason: "no nearby seed shows their violations",
		Remedy: "To update such a file, find a failing seed with gyre run FILE --seeds 10000, and save it with " +
			"gyre shrink FILE --seed N -o NEW. If its bug is gone from the model, delete the file.",
	}
}
