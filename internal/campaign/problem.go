package campaign

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/cli"
)

// A Problem is something that a campaign owed and has not done. Unless it is waived, the campaign is not green.
type Problem struct {
	Outcome cli.Outcome `json:"outcome"`          // usually cli.Inconclusive, or cli.BadUsage if the input is at fault
	Name    string      `json:"name,omitempty"`   // the test, file or seed; it may be empty
	Reason  string      `json:"reason"`           // a clause that holds for all problems of its kind, in the plural
	Remedy  string      `json:"remedy"`           // a sentence that says what to do
	Detail  string      `json:"detail,omitempty"` // what is particular about this one
	Waived  string      `json:"waived,omitempty"` // the reason of the waiver that excuses it; the campaign sets it

	// Adding WaiverLines to WaiverFile waives this problem and nothing else. The campaign sets both.
	WaiverFile  string `json:"waiver_file,omitempty"`
	WaiverLines string `json:"waiver_lines,omitempty"`
	// NoWaiverAdvice leaves both empty, for a problem that the user can always correct.
	NoWaiverAdvice bool `json:"-"`

	// Outranks makes a problem of bad input take precedence over findings, as a package that does not build does.
	Outranks bool   `json:"-"`
	Waiver   Waiver `json:"-"` // zero if the problem cannot be waived
	// FormerKinds has the kinds that earlier releases have advised in place of that of Waiver, separated by spaces.
	FormerKinds string `json:"-"`
	// Fails names the checks that fail for this reason, one on each line. A waiver covers those that it lists.
	Fails string `json:"-"`
	// Messages has a line for each of Fails, with what that check has said.
	Messages string `json:"-"`
}

// NoSeedInTime is the problem of a campaign that has searched nothing. It cannot be waived.
var NoSeedInTime = Problem{
	Outcome: cli.Inconclusive, Reason: "no seed was run in time", Remedy: "Give more time with --for.",
}

// BadFile returns the problem of a saved file that cannot be read or run. err names the file.
func BadFile(path string, err error) Problem {
	return Problem{
		Outcome: cli.BadUsage, Name: path, Detail: err.Error(),
		Reason: "they cannot be read", Remedy: "Restore these saved files, or remove them.",
	}
}

// String describes the problem in one line, for reports that list problems one by one.
func (p *Problem) String() string {
	text := cmp.Or(p.Detail, p.Reason)
	if !strings.Contains(text, p.Name) {
		text = p.Name + ": " + text
	}
	if p.Waived != "" {
		return cli.Printable(text + " (waived: " + p.Waived + ")")
	}
	return cli.Printable(strings.TrimSpace(text + ". " + p.Remedy + " " + p.WaiverAdvice()))
}

// WaiverAdvice says in one line how to waive the problem. It is empty if there is no such advice.
func (p *Problem) WaiverAdvice() string {
	if p.WaiverLines == "" {
		return ""
	}
	// The line with the reason comes last. If a report cut off the others, it would excuse every check.
	lines := strings.Split(p.WaiverLines, "\n")
	slices.Reverse(lines)
	return "To waive it, add the line `" + strings.Join(lines, "` and the line `") + "` to " + p.WaiverFile + "."
}

// maxListed is the number of names that Summary lists for one reason.
const maxListed = 20

// Summary formats problems for a terminal of the given width. They are grouped by reason, and each group begins with
// its remedy. Those that are waived are only named. It returns "" if there are none.
func Summary(problems []Problem, width int) string {
	var b strings.Builder
	var groups [][]Problem
	var waived []string
	for _, p := range problems {
		i := slices.IndexFunc(groups, func(g []Problem) bool { return g[0].Reason == p.Reason && g[0].Remedy == p.Remedy })
		switch {
		case p.Waived != "":
			waived = append(waived, p.Name)
		case i < 0:
			groups = append(groups, []Problem{p})
		default:
			groups[i] = append(groups[i], p)
		}
	}
	for _, group := range groups {
		writeGroup(&b, group, width)
	}
	writeWaiverAdvice(&b, groups)
	if len(waived) > 0 {
		b.WriteString(cli.Hang(cli.Printable("Not checked, but waived: "+cli.Few(waived)+"."), width, 0))
	}
	return b.String()
}

// writeGroup writes problems that have the same reason and remedy.
func writeGroup(b *strings.Builder, group []Problem, width int) {
	const indent = 4
	first := group[0]
	if len(group) == 1 && first.Name == "" && first.Detail == "" {
		b.WriteString(cli.Hang(fmt.Sprintf("%s There is no verdict, because %s.", first.Remedy, first.Reason), width, 0))
		return
	}
	b.WriteString(cli.Hang(fmt.Sprintf("%s These have no verdict, because %s:", first.Remedy, first.Reason), width, 0))
	for _, p := range group[:min(len(group), maxListed)] {
		text := p.Detail
		if !strings.Contains(text, p.Name) {
			text = strings.TrimSuffix(p.Name+": "+text, ": ")
		}
		b.WriteString("  " + cli.Hang(cli.Printable(strings.Join(strings.Fields(text), " ")), width, indent))
	}
	if more := len(group) - maxListed; more > 0 {
		fmt.Fprintf(b, "  and %d more\n", more)
	}
}

// writeWaiverAdvice writes the lines that waive the listed problems, by file. They are to be copied, so they are not
// wrapped.
func writeWaiverAdvice(b *strings.Builder, groups [][]Problem) {
	byFile := map[string][]string{}
	for _, group := range groups {
		for _, p := range group[:min(len(group), maxListed)] {
			for line := range strings.SplitSeq(p.WaiverLines, "\n") {
				if line != "" && !slices.Contains(byFile[p.WaiverFile], line) {
					byFile[p.WaiverFile] = append(byFile[p.WaiverFile], line)
				}
			}
		}
	}
	for _, path := range slices.Sorted(maps.Keys(byFile)) {
		fmt.Fprintf(b, "To waive, add to %s:\n", cli.Printable(path))
		for _, line := range byFile[path] {
			fmt.Fprintf(b, "  %s\n", cli.Printable(line))
		}
	}
}
