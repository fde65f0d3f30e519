package programreport

import (
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/harness/evidence"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
	"gyre/sim"
)

// Caveats returns what a reader must know about a verdict: the share of the operations that it rests on, and what the
// run could not check.
func Caveats(o *expect.Outcome) string {
	notes := slices.Concat(cli.NoteTexts(o.Unjudged), o.Warnings.Notes())
	if o.Answered.Calls > 0 {
		notes = append([]string{o.Answered.String()}, notes...)
	}
	return strings.Join(notes, "; ")
}

// A Recorder records one run of real programs.
type Recorder struct {
	events *recording.Events[world.Message]
}

// NewRecorder returns a recorder that keeps all events of a run of p.
func NewRecorder(p *scenario.Plan) *Recorder {
	hosts := p.Cast()
	namesByID := slices.Concat([]string{""}, hosts) // Node IDs begin at 1.
	return &Recorder{recording.Record(namesByID, hosts, world.HideTraffic(p, world.Words()), recording.Detail{})}
}

// Observers returns what the run must be given.
func (r *Recorder) Observers() []sim.Observer[world.Message] {
	return []sim.Observer[world.Message]{r.events}
}

// Finish returns the recording of the run, which has ended with o.
func (r *Recorder) Finish(o *expect.Outcome) *recording.Run {
	run := r.events.Finish(sim.Time(o.Virtual))
	run.Tracks = append(run.Tracks, ObjectTracks(o.Writes)...)
	return run
}

// Page returns the HTML report of a run of p. e is the explanation of its violation, or nil. If that has the scenario
// of a passing run, Page records that too, with runPrograms.
func Page(p *scenario.Plan, o *expect.Outcome, run *recording.Run, e *explain.Explanation,
	runPrograms Runner,
) *page.Report {
	verdict := page.Verdict{Status: evidence.Holds.String(), Text: "all is as expected"}
	result := &Run{Plan: p, Outcome: o}
	switch v := o.Violation; {
	case v != nil:
		verdict = page.Verdict{
			Status: evidence.Violated.String(), Property: v.Property, Subject: v.Host, Text: v.Text, At: v.At,
			Rung: v.Rung, Proof: proofOfEvidence(v.Rung), Explanation: e, Passing: recordPassing(p, e, runPrograms),
		}
		if e == nil {
			verdict.Explanation = outputInvolved(v, run)
		}
	case result.Unknown() != "":
		verdict = page.Verdict{Status: evidence.Unknown.String(), Text: result.Unknown()}
	}
	verdict.More = strings.TrimPrefix(Caveats(o)+Unchecked(result.Unchecked()), "; ")
	return &page.Report{
		Title: p.Name, Story: "real programs in virtual time", Scenario: p.String(),
		Runs: []page.Run{{Name: "seed " + p.Seed.String(), Verdicts: []page.Verdict{verdict}, Playback: run}},
	}
}

// recordPassing returns the recording of the passing run of e. It returns nil if there is none, or if the run does not
// pass again, which real servers make possible. The page then has only the steps of that run.
func recordPassing(p *scenario.Plan, e *explain.Explanation, runPrograms Runner) *recording.Run {
	if e == nil || e.Passing == nil || e.Passing.Scenario == "" {
		return nil
	}
	passing, err := scenario.Parse(p.File, e.Passing.Scenario)
	if err != nil {
		return nil
	}
	recorder := NewRecorder(passing)
	o, err := runPrograms(passing, recorder.Observers()...)
	if err != nil || o.Violation != nil {
		return nil
	}
	return recorder.Finish(o)
}

// outputInvolved stands in for an explanation that is not known. Its steps are the output, exits and faults of the
// hosts at the latest moments that the violation names. It returns nil if there are none.
func outputInvolved(v *expect.Violation, run *recording.Run) *explain.Explanation {
	const maxSteps = 30
	moments := append(slices.Clone(v.Involved), expect.Moment{Host: v.Host, At: v.At})
	kinds := map[byte]explain.Kind{'~': explain.Log, '!': explain.Fault} // see trace.Legend
	var steps []explain.Step
	for _, e := range run.Events {
		if host := run.Hosts[e.Node]; kinds[e.Mark] != "" && slices.Contains(moments, expect.Moment{Host: host, At: e.At}) {
			text := strings.TrimPrefix(e.Text, "| ")
			steps = append(steps, explain.Step{Kind: kinds[e.Mark], At: explain.At(e.At), Actor: host, Text: text})
		}
	}
	if len(steps) == 0 {
		return nil
	}
	omitted := max(0, len(steps)-maxSteps)
	return &explain.Explanation{Summary: "The violation is about these lines", Steps: steps[omitted:], Omitted: omitted}
}

// proofOfEvidence says what the kind of evidence (evidence.Rung) with the given name proves. It returns "" for an
// unknown name.
func proofOfEvidence(name string) string {
	for rung := evidence.None; rung <= evidence.Witness; rung++ {
		if rung.String() == name {
			return rung.Proof()
		}
	}
	return ""
}
