package fuzz

import (
	"fmt"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/harness"
	"gyre/internal/trace"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/probe"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// CheckDeterminism repeats the run that produced first and returns "" if the digest and the event count match.
// Otherwise it repeats the run with tracing and describes the first line at which two traces diverge. The observer
// passed to rerun may be nil.
func CheckDeterminism(first *play.Outcome, rerun func(watch sim.Observer[model.Msg]) (*play.Outcome, error)) string {
	second, err := rerun(nil)
	if err != nil {
		return err.Error()
	}
	if first.Digest == second.Digest && first.Events == second.Events {
		return ""
	}
	where := "further runs gave identical traces"
	d, err := harness.Differ(func(transcript *harness.Transcript) error {
		text := clustertrace.New(transcript, trace.Options{Names: first.Names, ShowNoise: true})
		if _, err := rerun(text); err != nil {
			return err
		}
		return text.Flush()
	})
	switch {
	case err != nil:
		where = err.Error()
	case d != nil:
		where = fmt.Sprintf("first diverging line, number %d:\n%s", d.Line, d)
	}
	return fmt.Sprintf("digest %016x after %d events, then %016x after %d; %s",
		first.Digest, first.Events, second.Digest, second.Events, where)
}

// divergence returns the problem of a run whose repetition, which has the other implementation of raft, has differed.
func (s *subject) divergence(seed sim.Seed, o *play.Outcome) campaign.Problem {
	p := campaign.Problem{Outcome: cli.Nondeterministic, Name: "seed " + seed.String(), Detail: s.result.Diverged}
	if !s.config.doRaftsDisagree(o) {
		p.Detail, p.Reason, p.Remedy = "nondeterminism: "+p.Detail, "two runs of them differ", "Report this bug in Gyre."
		return p
	}
	s.disagreement = &explanation.Failure{Algorithm: o.Algorithm.Name, Sign: probe.RaftsAgree, Plan: o.Plan}
	p.Detail = "the lightweight raft differs from etcd's: " + p.Detail
	p.Reason = "the two implementations of raft disagree"
	p.Remedy = "Make the lightweight raft in model/raftlog do what etcd's raft does."
	return p
}

// doRaftsDisagree reports whether each implementation of raft reproduces a run of its own, unlike that of the other.
func (c *Config) doRaftsDisagree(first *play.Outcome) bool {
	const repetitions = 4 // Runs that are not deterministic may still be equal by chance.
	runs := map[bool][2]uint64{}
	for n := range 2 * repetitions {
		isLean := n%2 == 0
		o, err := c.runPlan(first.Plan, play.Options{Algorithm: first.Algorithm, Events: c.Events, Lean: isLean, Hush: true})
		if err != nil {
			return false
		}
		run := [2]uint64{o.Digest, o.Events}
		if earlier, ok := runs[isLean]; ok && earlier != run {
			return false
		}
		runs[isLean] = run
	}
	return runs[true] != runs[false]
}
