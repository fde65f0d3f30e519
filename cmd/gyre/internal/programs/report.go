package programs

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/world"
	"gyre/internal/report/ci"
	"gyre/internal/report/export"
	"gyre/internal/report/programreport"
	"gyre/internal/report/reportfile"
	"gyre/internal/safefile"
	"gyre/sim"
)

// runFiles are the files that show one run of real programs: its page, and its exports.
type runFiles struct {
	subject  *programsScenario
	html     string
	exports  []requestedExport
	recorder *programreport.Recorder // nil if no file is asked for
}

// A requestedExport is a value of --export.
type requestedExport struct {
	format *export.Format // nil for the diagram of the explanation
	path   string
}

// runFiles checks the formats of --export, before any time is spent on the run.
func (s *programsScenario) runFiles(html string, exports []string) (*runFiles, error) {
	files, formats := &runFiles{subject: s, html: html}, export.Formats()
	var names []string
	for _, f := range formats {
		names = append(names, f.Name)
	}
	names = append(names, "mermaid")
	for _, spec := range exports {
		name, path, _ := strings.Cut(spec, "=")
		request := requestedExport{path: path}
		switch i := slices.Index(names, name); {
		case i < 0:
			return nil, cli.Usage("--export %s: real programs have no such format%s", spec, cli.Hint(name, names))
		case path == "":
			return nil, cli.Usage("--export %s: write %s=FILE", spec, name)
		case i < len(formats):
			request.format = &formats[i]
		}
		files.exports = append(files.exports, request)
	}
	if html != "" || len(exports) > 0 {
		files.recorder = programreport.NewRecorder(s.plan)
	}
	return files, nil
}

// observers returns what the run needs for the files.
func (f *runFiles) observers() []sim.Observer[world.Message] {
	if f.recorder == nil {
		return nil
	}
	return f.recorder.Observers()
}

// write writes the files of a run that is over. e is the explanation of its violation, or nil.
func (f *runFiles) write(outcome *expect.Outcome, e *explain.Explanation) error {
	if f.recorder == nil {
		return nil
	}
	run := f.recorder.Finish(outcome)
	if f.html != "" {
		report := programreport.Page(f.subject.plan, outcome, run, e, runPrograms)
		report.Command = f.subject.runCommand()
		if err := reportfile.SavePage(f.html, report); err != nil {
			return err
		}
	}
	for _, request := range f.exports {
		var err error
		switch diagram := ci.Mermaid(e); {
		case request.format != nil:
			err = request.format.Save(request.path, run)
		case diagram != "":
			err = safefile.Replace(request.path, diagram)
		default: // The verdict matters more than this file, so it is no error.
			err = safefile.Replace(request.path, "sequenceDiagram\n  Note over gyre: there are no steps to a failure\n")
		}
		if err != nil {
			return cli.Usage("--export: %w", err)
		}
	}
	return nil
}

// Report runs the real programs and writes the HTML report of that run.
func (s *programsScenario) Report(cmd *cobra.Command, f *subject.ReportFlags) error {
	if err := s.applySeed(cmd); err != nil {
		return err
	}
	files, err := s.runFiles(f.Output, nil)
	if err != nil {
		return err
	}
	outcome, err := runPrograms(s.plan, files.observers()...)
	if err != nil {
		return err
	}
	ctx, stop := untilExplained(cmd, outcome)
	defer stop()
	if err := files.write(outcome, s.explain(ctx, cmd, outcome)); err != nil {
		return err
	}
	return f.Announce(cmd)
}

// runCommand returns the shell command that runs the scenario with its present seed.
func (s *programsScenario) runCommand() string {
	return program.RunCommand(s.name) + " --seed " + s.plan.Seed.String()
}
