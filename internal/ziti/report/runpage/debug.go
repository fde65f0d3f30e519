package runpage

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/report/debugger"
	"gyre/internal/report/recording"
	"gyre/internal/ziti/report/clusterrecording"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Record replays a run and returns a debugger screen with its recording and its violations in order of time.
func Record(o *play.Outcome) *debugger.Screen {
	var recorder *clusterrecording.Cluster
	play.Watch(o, func(cfg *model.Config) sim.Observer[model.Msg] {
		recorder = clusterrecording.RecordCluster(cfg, recording.Detail{})
		return recorder
	}, nil) // nil lets the replay run to its end.
	screen := &debugger.Screen{
		Title: o.Plan.Name + "  " + runreport.Name(o.Algorithm) + "  seed " + o.Seed.String(),
		Run:   recorder.Run(sim.Time(o.Virtual)), Width: 80, Height: 24,
	}
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Violated && !v.Advisory {
			screen.Violations = append(screen.Violations, debugger.Violation{At: v.At, Text: v.Property + ": " + v.Text})
		}
	}
	slices.SortStableFunc(screen.Violations, func(a, b debugger.Violation) int { return int(a.At - b.At) })
	return screen
}
