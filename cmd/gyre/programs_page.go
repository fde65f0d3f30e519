package main

import (
	"slices"

	"github.com/spf13/cobra"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/gosim/program"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
	"gyre/internal/report/reportfile"
	"gyre/internal/ziti/report/runpage"
	"gyre/sim"
)

// filmPrograms plays a scenario about real programs and writes a page about it.
func filmPrograms(p *program.Plan, path, repeat string) (*program.Outcome, error) {
	if err := reportfile.Writable([][2]string{{"the page", path}}); err != nil {
		return nil, err
	}
	names := p.Cast()
	r := recording.Record(slices.Concat([]string{""}, names), names, program.Words(), recording.Detail{})
	o, err := playPrograms(p, r)
	if err != nil {
		return nil, err
	}
	judged := page.Verdict{Status: "holds", Text: "all is as expected"}
	switch v := o.Violation; {
	case v != nil:
		judged = page.Verdict{Status: "violated", Property: v.Property, Subject: v.Host, Text: v.Text, At: v.At,
			Rung: v.Rung}
		for rung := verdict.None; rung <= verdict.Witness; rung++ {
			if rung.String() == v.Rung {
				judged.Proof = rung.Proof()
			}
		}
	case o.Unknown() != "":
		judged = page.Verdict{Status: verdict.Unknown.String(), Text: o.Unknown()}
	}
	return o, runpage.Save(path, &page.Report{
		Title: p.Name, Story: "real programs in simulated time", Command: repeat,
		Runs: []page.Run{{Name: "seed " + p.Seed.String(), Verdicts: []page.Verdict{judged},
			Playback: r.Run(sim.Time(o.Virtual))}},
	})
}

// report runs the real programs and writes the HTML report of that run.
func (s *programsSubject) report(cmd *cobra.Command, f *pageFlags) error {
	if err := seeded(cmd, s.plan, "seed", "output"); err != nil {
		return err
	}
	_, err := filmPrograms(s.plan, f.output, "gyre run "+cli.Quote(s.name)+" --seed "+s.plan.Seed.String())
	return err
}
