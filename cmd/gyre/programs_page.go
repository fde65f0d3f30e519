package main

import (
	"slices"

	"gyre/checker/verdict"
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
