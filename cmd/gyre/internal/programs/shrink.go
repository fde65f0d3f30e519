package programs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/programreport"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// Shrink reduces a failing scenario of real programs to a minimal case, and saves it. If it is interrupted, the same
// command resumes from what was saved.
func (ps *programsScenario) Shrink(cmd *cobra.Command, f *subject.ShrinkFlags) error {
	path, p := ps.name, ps.plan
	if err := ps.applySeed(cmd); err != nil {
		return err
	}
	if path == textfile.StandardInput {
		path = "stdin.txt"
	}
	outPath := shrunkProgramsPath(p, path, f.Out)
	const alsoWithoutTerminal = true
	w := cmd.OutOrStdout()
	originalSteps := len(p.Steps)
	p, err := resumeShrinking(p, path, outPath)
	if err != nil {
		return err
	}
	if err := sandbox.Enter(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	var found *program.Finding
	withProgress(cmd, alsoWithoutTerminal, func(*programreport.Printer) { found, err = reproduceProgramsFailure(p, path) })
	if err != nil {
		return err
	}
	found.From = originalSteps

	fmt.Fprintf(w, "shrinking %s for %s\n", p.Name, found.Violation.Proven())
	// Each smaller scenario is saved at once, so neither a first nor a second Ctrl-C loses it.
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "the best so far is saved", "the best so far is saved")
	defer stop()
	var saveErr error
	withProgress(cmd, alsoWithoutTerminal, func(progress *programreport.Printer) {
		search := program.Search{Base: p, Budget: f.Budget, Reseed: true}
		search.Smaller = programreport.Shrinking(progress, outPath, &saveErr)
		search.Reduce(ctx, found) // shrinks found in place
	})
	if text := found.TextAt(outPath); saveErr == nil && !hasScenario(outPath, text) {
		saveErr = safefile.Replace(outPath, text)
	}
	if saveErr != nil {
		programreport.Shrunk(w, found, "") // without a file name, since it was not saved
		return cli.Exit(cli.BadUsage, saveErr)
	}
	programreport.Shrunk(w, found, outPath)
	if p.Accepted != "" && found.Record().Accepted == "" {
		programreport.Note(w,
			cli.Remark(cli.Advice, "it needs other faults than the finding that was accepted, so it is not accepted"))
	}
	if ctx.Err() != nil {
		return cli.Exit(cli.Interrupted, nil)
	}
	return nil
}

// hasScenario reports whether the file at path has the given text, apart from comments.
func hasScenario(path, text string) bool {
	if !safefile.HasData(path) { // Reading a pipe would block.
		return false
	}
	old, err := textfile.Read(path, finding.MaxFileSize)
	return err == nil && slices.Equal(subject.SignificantLines(old), subject.SignificantLines(text))
}

// resumeShrinking returns the scenario from which to shrink p, which was read from path: the result that an earlier
// invocation has left at outPath, or else p itself. It fails if outPath holds anything else, which must not be
// overwritten.
func resumeShrinking(p *scenario.Plan, path, outPath string) (*scenario.Plan, error) {
	isInput := finding.SameFile(path, outPath)
	switch {
	case !safefile.HasData(outPath), isInput && (p.HasFoundName() || p.IsFinding()):
		return p, nil
	case isInput:
		return nil, cli.Usage("--output: %s is an input of this command (name another file)", outPath)
	}
	text, _ := textfile.Read(outPath, finding.MaxFileSize) // A file that cannot be read is refused below.
	earlier, err := scenario.Parse(outPath, text)
	if err != nil || !earlier.IsFinding() || !earlier.Like(p) || isOtherFinding(earlier, p) {
		return nil, cli.Usage("%s exists, and is not a shrunk form of %s (remove it, or save elsewhere with -o)",
			outPath, path)
	}
	return earlier, nil
}

// shrunkProgramsPath returns where to save the shrunk form of p, which was read from path. Unless the user has chosen a
// file, a saved finding is replaced, and any other scenario gets a new file beside it.
func shrunkProgramsPath(p *scenario.Plan, path, chosen string) string {
	switch {
	case chosen != "":
		return chosen
	case p.HasFoundName() || p.IsFinding():
		return path
	}
	return strings.TrimSuffix(path, ".txt") + program.ShrunkSuffix
}

// reproduceProgramsFailure runs p, the scenario at path, and returns its failure. It is an error if p passes, or fails
// in another way than it records.
func reproduceProgramsFailure(p *scenario.Plan, path string) (*program.Finding, error) {
	outcome, err := runPrograms(p)
	if err != nil {
		return nil, err
	}
	if outcome.Violation == nil {
		return nil, cli.Usage("%s violates nothing with seed %s: there is nothing to shrink", p.Name, p.Seed)
	}
	found := program.NewFinding(p, outcome)
	if !p.Target.IsZero() && !p.Target.SameSymptom(found.Cause()) {
		return nil, cli.Usage("%s no longer shows the failure that it records, but this one: %s\n"+
			"To shrink that, copy the file without its cause and identity lines.", path, outcome.Violation)
	}
	return found, nil
}

// isOtherFinding reports whether the two plans are saved findings with different causes.
func isOtherFinding(a, b *scenario.Plan) bool {
	switch x, y := a.Target, b.Target; {
	case x.IsZero() || y.IsZero():
		return false
	case x.Unshrunk || y.Unshrunk:
		return !x.SameSymptom(y) && !y.SameSymptom(x)
	default:
		return !x.Covers(y) && !y.Covers(x)
	}
}
