package openziti

import (
	"strings"

	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/ziti/report/lifeline"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// addLifelineRecorders attaches a recorder of terminator lifetimes to each run, for --svg, and returns the
// recorders.
func addLifelineRecorders(all []play.Options) []*lifeline.Recorder {
	var recorders []*lifeline.Recorder
	for i := range all {
		r := lifeline.NewRecorder()
		all[i].Observers = append(all[i].Observers, sim.Observer[model.Msg](r))
		recorders = append(recorders, r)
	}
	return recorders
}

// writeSVG writes the chart of terminator lifetimes that --svg requests. recorders has one element for each of
// r.Runs.
func writeSVG(r *runreport.Report, path string, recorders []*lifeline.Recorder) error {
	var runs []lifeline.Run
	for i, o := range r.Runs {
		runs = append(runs, lifeline.Run{Name: o.Algorithm.Label(), Lives: recorders[i]})
	}
	title := r.Plan.Name
	if len(r.Plan.Story) > 0 {
		title = strings.TrimSuffix(r.Plan.Story[0], ".")
	}
	picture := lifeline.Draw(title, r.Runs[0].Names, runs)
	if err := safefile.Replace(path, picture); err != nil {
		return cli.Usage("--svg: %w", err)
	}
	return nil
}
