package subject

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/safefile"
)

// ShrinkSaved shrinks a file that a test has saved. shrunk returns its smaller text, which replaces the file unless
// --output names another one.
func (f *ShrinkFlags) ShrinkSaved(cmd *cobra.Command, path string, shrunk func(finding.Saved) (string, error)) error {
	old, err := finding.Read(path)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	out := cmp.Or(f.Out, path)
	if safefile.HasData(out) && !finding.SameFile(out, path) {
		return cli.Usage("%s exists (remove it, or save elsewhere with -o)", out)
	}
	text, err := shrunk(old)
	if err != nil {
		return err
	}
	text = finding.MaskComments(text)
	_, body, _ := finding.Split(text) // Gyre has just written it.
	before, after := len(SignificantLines(old.Body)), len(SignificantLines(body))
	result := fmt.Sprintf("%s shrunk to %d", cli.Plural(before, "line"), after)
	isSmaller := after < before || len(body) < len(old.Body)
	if !isSmaller {
		text, result = old.Text, "shrinking found nothing smaller"
	}
	if text != old.Text || !finding.SameFile(out, path) {
		if err := safefile.Replace(out, text); err != nil {
			return cli.Usage("%w\nThe shrunk file is:\n%s", err, text)
		}
	}
	if isSmaller {
		body = blankLines.ReplaceAllString(strings.TrimSpace(body), "\n\n") // They stand where the record was.
		fmt.Fprintf(cmd.OutOrStdout(), "%s\n\n", display.Scenario(body))
	}
	fmt.Fprintf(cmd.OutOrStdout(), "%s; it is in %s\n", result, out)
	return nil
}

var blankLines = regexp.MustCompile(`\n{3,}`)

// SignificantLines returns the lines of a text that are neither blank nor comments.
func SignificantLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line := strings.TrimSpace(line); line != "" && line[0] != '#' {
			lines = append(lines, line)
		}
	}
	return lines
}

// NoLongerFails is the error of a verb that needs the failure of a saved file.
func NoLongerFails(path string) error {
	return fmt.Errorf("%s no longer shows the failure that it records", path)
}
