package programs

import (
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/history/historyfile"
	"gyre/internal/report/programreport"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
	"gyre/sim"
)

// historyFlags are the flags of gyre history.
type historyFlags struct {
	expect             []string
	initial, faultsEnd string
	json               bool
}

// HistoryCommand returns the command gyre history, which checks a file of operations against consistency models.
func HistoryCommand() *cobra.Command {
	var f historyFlags
	var models strings.Builder
	for _, m := range history.Models() {
		fmt.Fprintf(&models, "\n  %s", m.Usage())
	}
	cmd := &cobra.Command{
		Use:   "history FILE",
		Short: "Check a history from gyre run or Jepsen against a consistency model",
		Long: `History checks the operations in a file against a consistency model, and lists those that contradict each
other. It reads what gyre run --history writes, and Jepsen's histories as EDN or JSON. The file may be compressed with
gzip, and - is standard input. Without --expect, the operations decide the model, except for transactions.

Models:` + models.String() + `

Exit codes: 0 the history satisfies the models, 1 it violates one, 2 bad usage or a bad file, 3 there is no verdict.`,
		Example: `  gyre history history.jsonl
  gyre history store/latest/history.edn --expect serializable
  gyre history history.edn --expect 'set within=10s'`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return cli.Usage("gyre history needs one file, or - (see gyre history --help)")
			}
			return f.run(cmd, args[0])
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&f.expect, "expect", nil, "the `MODEL` with its options, as in a scenario; may be repeated")
	flags.StringVar(&f.initial, "initial", "", "the `VALUE` that registers have at first, if they are not empty")
	flags.StringVar(&f.faultsEnd, "faults-end", "", "for within=: the `TIME` at which the last fault ended")
	flags.BoolVar(&f.json, "json", false, "print one JSON object per model")
	return cmd
}

// These bound the garbage beside a long history, so that one at the limit fits into 2 GB. Other commands let the heap
// grow to five times its data. The memory limit is soft: if the data needs more, collections only become frequent.
const (
	historyGCPercent   = 50
	historyMemoryLimit = 1750 << 20
)

// run checks the history in the file at path, and returns an error that carries the exit code.
func (f *historyFlags) run(cmd *cobra.Command, path string) error {
	checkers, err := f.checkers()
	if err != nil {
		return err
	}
	if os.Getenv("GOGC") == "" {
		defer debug.SetGCPercent(debug.SetGCPercent(historyGCPercent))
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		defer debug.SetMemoryLimit(debug.SetMemoryLimit(historyMemoryLimit))
	}
	var options historyfile.Options
	if len(checkers) > 0 {
		options.Model = &checkers[0].Model
	}
	file, err := historyfile.Read(textfile.Pieces(path, historyfile.MaxSize), options)
	if err == nil && len(checkers) == 0 {
		checkers, err = impliedCheckers(file.History)
	}
	if err != nil {
		return badHistory(path, safefile.Reason(err))
	}
	checks, err := f.check(file, checkers)
	if err != nil {
		return badHistory(path, err)
	}
	if f.json {
		err = programreport.HistoryChecksJSON(cmd.OutOrStdout(), path, file, checks)
	} else {
		programreport.HistoryChecks(cmd.OutOrStdout(), path, file, checks)
	}
	for _, outcome := range []cli.Outcome{cli.Violated, cli.Inconclusive} {
		hasOutcome := func(c programreport.HistoryCheck) bool { return c.Outcome() == outcome }
		if err == nil && slices.ContainsFunc(checks, hasOutcome) {
			return cli.Exit(outcome, nil)
		}
	}
	return err
}

// checkers returns the checkers that --expect names.
func (f *historyFlags) checkers() (checkers []*history.Checker, err error) {
	for _, expectation := range f.expect {
		name, options, _ := strings.Cut(strings.TrimSpace(expectation), " ")
		m, ok := history.FindModel(name)
		if !ok {
			var names []string
			for _, m := range history.Models() {
				names = append(names, m.Name)
			}
			return nil, cli.Usage("--expect: unknown model %q (have %s)", name, strings.Join(names, ", "))
		}
		c, err := m.NewChecker(options)
		if err != nil {
			return nil, cli.Usage("--expect %w", err)
		}
		checkers = append(checkers, c)
	}
	return checkers, nil
}

// impliedCheckers returns the checkers of the models whose operations a history has.
func impliedCheckers(h *history.History) (checkers []*history.Checker, err error) {
	seen := map[string]bool{} // verbs and models
	for _, o := range h.Ops {
		if seen[o.Verb] {
			continue
		}
		seen[o.Verb] = true
		var names []string
		models := slices.DeleteFunc(history.Models(), func(m history.Model) bool { return !m.Knows(o.Verb) })
		for _, m := range models {
			names = append(names, m.Name)
		}
		switch {
		case len(models) == 0:
			return nil, h.Validate(history.Models()...)
		case len(models) > 1:
			return nil, fmt.Errorf("name a model with --expect: %s", strings.Join(names, ", "))
		case !seen[names[0]]:
			seen[names[0]], checkers = true, append(checkers, &history.Checker{Model: models[0]})
		}
	}
	if len(checkers) == 0 {
		return nil, errors.New("the file has no operations of clients")
	}
	return checkers, nil
}

// check runs the checkers.
func (f *historyFlags) check(file *historyfile.File, checkers []*history.Checker,
) ([]programreport.HistoryCheck, error) {
	var models []history.Model
	for _, c := range checkers {
		models = append(models, c.Model)
	}
	if err := file.History.Validate(models...); err != nil {
		return nil, err
	}
	if f.initial != "" && !slices.ContainsFunc(models, func(m history.Model) bool { return m.Knows("put") }) {
		return nil, errors.New("--initial is only for registers")
	}
	var checks []programreport.HistoryCheck
	for _, c := range checkers {
		var err error
		if c.FaultsEnd, err = f.endOfFaults(file, c); err != nil {
			return nil, err
		}
		result, err := c.Check(file.WithInitial(f.initial))
		if err != nil {
			return nil, err
		}
		check := programreport.HistoryCheck{Model: c.String(), Result: result}
		if f.initial == "" {
			check.Hint = file.Hint(c, result)
		}
		checks = append(checks, check)
	}
	return checks, nil
}

// endOfFaults returns the time from which a checker that allows for delays counts them.
func (f *historyFlags) endOfFaults(file *historyfile.File, c *history.Checker) (sim.Time, error) {
	switch {
	case c.IsEventual() && !file.HasTimes:
		return 0, errors.New("within= needs the time of each operation")
	case f.faultsEnd != "":
		end, err := sim.ParseDuration(f.faultsEnd)
		if err != nil {
			err = fmt.Errorf("--faults-end: %w", err)
		}
		return sim.Time(end), err
	case c.IsEventual() && file.FaultsEnd == sim.Never:
		return 0, errors.New("within= counts from the end of the last fault, which the file does not record " +
			"(write --faults-end 30s, or 0s if there were none)")
	}
	return file.FaultsEnd, nil
}

// badHistory returns a usage error that has the file's name in front of each line of err.
func badHistory(path string, err error) error {
	var lines []error
	for line := range strings.Lines(err.Error()) {
		lines = append(lines, errors.New(cli.Printable(path+": "+strings.TrimSpace(line))))
	}
	return cli.Exit(cli.BadUsage, errors.Join(lines...))
}

// ReferHistories makes gyre check, which reads OpenZiti's logs, name the right command if it is given a history.
func ReferHistories(root *cobra.Command) {
	check, _, _ := root.Find([]string{"check"})
	checkLogs := check.RunE
	check.RunE = func(cmd *cobra.Command, args []string) error {
		// Reading from a pipe would take the text away from the command.
		if info, err := os.Stat(strings.Join(args, "")); len(args) == 1 && err == nil && info.Mode().IsRegular() {
			if text, _ := textfile.Begin(args[0]); historyfile.Recognize(text) {
				return cli.Usage("this is a history, and no log of OpenZiti (check it with: gyre history %s)", cli.Quote(args[0]))
			}
		}
		return checkLogs(cmd, args)
	}
}
