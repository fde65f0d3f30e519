package debugger

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/report/recording"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Record plays a run again and records it.
func Record(o *play.Outcome) *Screen {
	var r *recording.Cluster
	play.Watch(o, func(cfg *model.Config) sim.Observer[model.Msg] {
		r = recording.RecordCluster(cfg, recording.Detail{})
		return r
	}, nil)
	s := &Screen{Title: o.Plan.Name + "  " + o.Algorithm.Name, Run: r.Run(sim.Time(o.Virtual)), Width: 80,
		Height: 24}
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Violated && !v.Advisory {
			s.Violations = append(s.Violations, Violation{At: v.At, Text: v.Property + ": " + v.Text})
		}
	}
	slices.SortStableFunc(s.Violations, func(a, b Violation) int { return int(a.At - b.At) })
	return s
}
