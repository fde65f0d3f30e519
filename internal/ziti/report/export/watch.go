package export

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/report/export"
	"gyre/internal/report/recording"
	"gyre/internal/report/reportfile"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/modellog"
	"gyre/internal/ziti/report/clusterrecording"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/ziti/report/sequence"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// format is a format of --export.
type format struct {
	name     string
	pathKind string // DIR or FILE
	help     string
	kind     reportfile.Kind
	// watch adds an observer to each run. It returns a function that completes the files.
	watch func(path string, p *plan.Plan, all []play.Options) (finish finishFunc, err error)
}

var (
	// The log of a real controller differs from a simulated one in the time at which it begins, and in its names.
	eventLog = reportfile.Kind{
		Name: "an event log", Pattern: `^\{.*"` + modellog.Start.Format(time.DateOnly) + `T00:0(?s:.*)"(ctl|rtr)\d+"`,
	}
	picture = reportfile.Kind{Name: "a picture of a spin", Pattern: `^<svg (?s:.*); the cycle repeats</text>`}
)

// Outputs returns the files that the values of --export name. Watch checks the values themselves, and the files whose
// names depend on the runs.
func Outputs(exports []string) (outputs []reportfile.Output) {
	for _, spec := range exports {
		for _, f := range formats() {
			if path, ok := strings.CutPrefix(spec, f.name+"="); ok && f.pathKind == "FILE" {
				outputs = append(outputs, reportfile.Output{Flag: "--export " + f.name, Path: path, Kind: f.kind})
			}
		}
	}
	return outputs
}

// finishFunc completes the files when all runs are over.
type finishFunc func(runs []runreport.Run) error

// formats lists the formats of --export, each with its name, the kind of path it takes, its help text and its
// writer.
func formats() []format {
	all := []format{{"events", "DIR", "the event log of each controller, for gyre check", eventLog, toDirectory}}
	for _, f := range export.Formats() {
		all = append(all, format{f.Name, "FILE", f.Help, f.Kind(), toFile(f)})
	}
	return append(all,
		format{"mermaid", "FILE", "the steps of a failure, as a sequence diagram", reportfile.Mermaid,
			toDiagram(mermaidDiagram)},
		format{"sequence", "FILE", "one cycle of a spin as a picture, in SVG", picture, toDiagram(svgDiagram)})
}

// Usage is the help of --export.
func Usage() string {
	text := "write the run in the format of other programs:"
	for _, f := range formats() {
		text += "\n" + f.name + "=" + f.pathKind + "  " + f.help
	}
	return text
}

// Watch implements --export. For each FORMAT=PATH in exports it adds observers to every element of runOptions. It
// returns a function that completes the files after the runs.
func Watch(exports []string, p *plan.Plan, runOptions []play.Options) (finish finishFunc, err error) {
	var finishers []finishFunc
	for _, spec := range exports {
		name, path, _ := strings.Cut(spec, "=")
		known := formats()
		i := slices.IndexFunc(known, func(f format) bool { return f.name == name })
		switch {
		case i < 0:
			return nil, cli.Usage("--export %s: unknown format\n%s", spec, Usage())
		case path == "":
			return nil, cli.Usage("--export %s: write %s=%s", spec, name, known[i].pathKind)
		}
		done, err := known[i].watch(path, p, runOptions)
		if err != nil {
			return nil, err
		}
		finishers = append(finishers, done)
	}
	return func(runs []runreport.Run) error {
		for _, done := range finishers {
			if err := done(runs); err != nil {
				return cli.Usage("--export: %w", err)
			}
		}
		return nil
	}, nil
}

// toDirectory adds an observer to each run that writes every controller's event log to a file in dir. If there are
// several runs, each gets a subdirectory. The returned function flushes and closes the files.
func toDirectory(dir string, p *plan.Plan, runOptions []play.Options) (finishFunc, error) {
	outputs, err := logFiles(dir, p, runOptions)
	if err != nil {
		return nil, err
	}
	var files []*os.File
	var buffers []*bufio.Writer
	for i := range runOptions {
		logs := map[sim.NodeID]*bufio.Writer{}
		for id, path := range outputs[i] {
			f, err := os.Create(path)
			if err != nil {
				return nil, cli.Usage("--export: %w", err)
			}
			logs[id] = bufio.NewWriter(f)
			files, buffers = append(files, f), append(buffers, logs[id])
		}
		write := func(controller sim.NodeID, line []byte) { _, _ = logs[controller].Write(line) }
		runOptions[i].Observers = append(runOptions[i].Observers, modellog.Events(p, runOptions[i].Algorithm.Release, write))
	}
	return func([]runreport.Run) error {
		var errs []error
		for i := range files {
			errs = append(errs, buffers[i].Flush(), files[i].Close()) // Flush returns the first error of writing
		}
		return errors.Join(errs...)
	}, nil
}

// logFiles returns the path of each controller's log, for each run. It creates their directories, and checks that no
// log replaces another kind of file.
func logFiles(dir string, p *plan.Plan, runOptions []play.Options) (paths []map[sim.NodeID]string, err error) {
	var outputs []reportfile.Output
	for i := range runOptions {
		runDir := dir
		if len(runOptions) > 1 {
			runDir = filepath.Join(dir, runOptions[i].Algorithm.Label())
		}
		if err := os.MkdirAll(runDir, 0o755); err != nil {
			return nil, cli.Usage("--export: %w", err)
		}
		paths = append(paths, map[sim.NodeID]string{})
		for node, name := range p.Names().Nodes {
			if id := sim.NodeID(node); id > 0 && p.IsController(id) {
				paths[i][id] = filepath.Join(runDir, "events-"+name+".log")
				outputs = append(outputs, reportfile.Output{Flag: "--export events", Path: paths[i][id], Kind: eventLog})
			}
		}
	}
	return paths, reportfile.Check(outputs)
}

// toFile turns a format for recordings into one that records each run and then writes it to a file.
// If there are several runs, the release is added to each file name.
func toFile(f export.Format) func(string, *plan.Plan, []play.Options) (finishFunc, error) {
	return func(path string, p *plan.Plan, runOptions []play.Options) (finishFunc, error) {
		if err := f.Admit(sizeOf(p)); err != nil {
			return nil, cli.Usage("--export %s: %w", f.Name, err)
		}
		var outputs []reportfile.Output
		var recorders []*clusterrecording.Cluster
		for i := range runOptions {
			output := reportfile.Output{Flag: "--export " + f.Name, Path: path, Kind: f.Kind()}
			if len(runOptions) > 1 && !safefile.IsStream(path) {
				extension := filepath.Ext(path)
				output.Path = strings.TrimSuffix(path, extension) + "-" + runOptions[i].Algorithm.Label() + extension
			}
			outputs = append(outputs, output)
			r := clusterrecording.RecordCluster(&model.Config{Names: p.Names()}, recording.Detail{})
			runOptions[i].Observers = append(runOptions[i].Observers, sim.Observer[model.Msg](r))
			recorders = append(recorders, r)
		}
		return func(runs []runreport.Run) error {
			for i, r := range recorders {
				if err := f.Save(outputs[i].Path, r.Run(sim.Time(runs[i].Virtual))); err != nil {
					return err
				}
			}
			return nil
		}, reportfile.Check(outputs)
	}
}

// sizeOf returns the size with which a scenario starts. Each program counts as one terminator.
func sizeOf(p *plan.Plan) export.Size {
	size := export.Size{Hosts: len(p.Names().Nodes) - 1, Terminators: p.SDKCount()}
	p.EachHosted(func(_ string, _ sim.NodeID, count int) { size.Terminators += count })
	return size
}

// A drawFunc draws a failure in some runs. Its error says what the runs lack.
type drawFunc func([]runreport.Run) (string, error)

// toDiagram turns a drawing function into an export format.
func toDiagram(draw drawFunc) func(string, *plan.Plan, []play.Options) (finishFunc, error) {
	return func(path string, _ *plan.Plan, _ []play.Options) (finishFunc, error) {
		return func(runs []runreport.Run) error {
			diagram, err := draw(runs)
			if err != nil {
				return fmt.Errorf("%s: %w, so there is nothing to draw", path, err)
			}
			return safefile.Replace(path, diagram)
		}, nil
	}
}

// firstCycle returns one cycle of the first spin, or nil if nothing spins.
func firstCycle(runs []runreport.Run) *verdict.Dispute {
	for _, r := range runs {
		for i := range r.Report.Verdicts {
			if d := r.Report.Verdicts[i].Dispute; d != nil {
				return d
			}
		}
	}
	return nil
}

func svgDiagram(runs []runreport.Run) (string, error) {
	if cycle := firstCycle(runs); cycle != nil {
		return Sequence(cycle), nil
	}
	return "", errors.New("nothing spins")
}

// mermaidDiagram draws one cycle of a spin, or else the first violation.
func mermaidDiagram(runs []runreport.Run) (string, error) {
	if cycle := firstCycle(runs); cycle != nil {
		return cycle.Mermaid(), nil
	}
	for _, r := range runs {
		for i := range r.Report.Verdicts {
			v := &r.Report.Verdicts[i]
			if r.Fault == nil && v.Status == verdict.Violated && (r.CountsAsFailure(v) || r.Plan.Expects(v.Property)) {
				return sequence.Mermaid(r.Outcome, v.Subject, v.At), nil
			}
		}
	}
	return "", errors.New("nothing is violated")
}
