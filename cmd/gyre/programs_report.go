package main

import (
	"slices"

	"github.com/spf13/cobra"

	"gyre/harness/evidence"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/report/page"
	"gyre/internal/report/programreport"
	"gyre/internal/report/recording"
	"gyre/internal/report/reportfile"
	"gyre/sim"
)

// runProgramsWithReport runs a scenario of real programs, records its events and writes an HTML report to path.
// reproduce is the command that the report shows.
func runProgramsWithReport(p *scenario.Plan, path, reproduce string,
	observers ...sim.Observer[world.Message],
) (*expect.Outcome, error) {
	if err := reportfile.Writable([][2]string{{"the page", path}}); err != nil {
		return nil, err
	}
	hosts := p.Cast()
	// Node IDs begin at 1, so the list of names begins with an empty one. The zero Detail keeps all events.
	namesByID := slices.Concat([]string{""}, hosts)
	recorder := recording.Record(namesByID, hosts, world.HideTraffic(p, world.Words()), recording.Detail{})
	outcome, err := runPrograms(p, append(observers, recorder)...)
	if err != nil {
		return nil, err
	}
	playback := recorder.Finish(sim.Time(outcome.Virtual))
	playback.Tracks = append(playback.Tracks, programreport.ObjectTracks(outcome.Writes)...)

	result := page.Verdict{Status: "holds", Text: "all is as expected"}
	switch v := outcome.Violation; {
	case v != nil:
		result = page.Verdict{Status: "violated", Property: v.Property, Subject: v.Host, Text: v.Text, At: v.At,
			Rung: v.Rung}
		programreport.Mark(&result, v, playback)
		result.Proof = proofOfEvidence(v.Rung)
	case outcome.Unknown() != "":
		result = page.Verdict{Status: evidence.Unknown.String(), Text: outcome.Unknown()}
	}
	result.More = programreport.Caveats(outcome)
	return outcome, reportfile.SavePage(path, &page.Report{
		Title: p.Name, Story: "real programs in virtual time", Command: reproduce,
		Runs: []page.Run{{Name: "seed " + p.Seed.String(), Verdicts: []page.Verdict{result},
			Playback: playback}},
	})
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

// report runs the real programs and writes the HTML report of that run.
func (s *programsSubject) report(cmd *cobra.Command, f *reportFlags) error {
	if err := applyProgramFlags(cmd, s.plan, "seed", "output"); err != nil {
		return err
	}
	_, err := runProgramsWithReport(s.plan, f.output, s.runCommand())
	return err
}

// runCommand returns the shell command that runs the scenario with its present seed.
func (s *programsSubject) runCommand() string {
	return program.RunCommand(s.name) + " --seed " + s.plan.Seed.String()
}
