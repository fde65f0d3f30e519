package calibrate

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"gyre/internal/cli"
)

// Printer prints what came of a comparison.
type Printer struct {
	JSON    bool
	Brief   bool // only the sums
	Verbose bool // a line for each kind of event
}

// ReplayAll replays all timelines of a file.
func ReplayAll(file *File) ([]Result, error) {
	var results []Result
	for i := range file.Timelines {
		r, err := Replay(&file.Timelines[i])
		if err != nil {
			return nil, err
		}
		results = append(results, r)
	}
	return results, nil
}

// Timelines prints the results of a file. It reports whether all that could be checked is the same in the model.
func (c *Printer) Timelines(w io.Writer, file *File, results []Result) (same bool, err error) {
	sum := Sum(results)
	if c.JSON {
		err = c.writeJSON(w, file, results, sum)
	} else {
		_, err = io.WriteString(w, c.formatText(file, results, sum))
	}
	return sum.Differed == 0, err
}

// writeJSON writes one line of JSON for each timeline, unless Brief is set, and one for the summary.
func (c *Printer) writeJSON(w io.Writer, file *File, results []Result,
	sum Summary) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	var errs []error
	if !c.Brief {
		for _, r := range results {
			errs = append(errs, encoder.Encode(struct {
				Schema string `json:"schema"`
				Result
			}{"gyre.calibrate/1", r}))
		}
	}
	summary := struct {
		Schema string `json:"schema"`
		File   string `json:"file"`
		Head   string `json:"recorded_from"`
		Summary
	}{"gyre.calibrate.sum/1", file.Name, file.Meta.Head, sum}
	errs = append(errs, encoder.Encode(summary))
	return errors.Join(errs...)
}

// formatText renders a table of timelines (unless Brief is set), a table of event kinds, and the totals.
func (c *Printer) formatText(file *File, results []Result, sum Summary) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s", file.Name, cli.Plural(sum.Timelines, "timeline"))
	if file.Meta.Head != "" {
		fmt.Fprintf(&b, ", recorded from %s", file.Meta.Head)
	}
	b.WriteString("\n\n")
	if !c.Brief {
		rows := [][]string{{"timeline", "verdict", "script"}}
		for _, r := range results {
			rows = append(rows, c.timelineRows(&r)...)
		}
		b.WriteString(cli.LayOut(rows, cli.Width(cli.Unlimited), nil) + "\n")
	}
	rows := [][]string{{"event", "recorded", "agreed", "differed", "not checked", ""}}
	for _, k := range sum.Kinds {
		rows = append(rows, []string{k.Event, strconv.Itoa(k.Recorded), strconv.Itoa(k.Agreed), strconv.Itoa(k.Differed),
			strconv.Itoa(k.Unchecked), strings.Join(k.Why, "; ")})
	}
	b.WriteString(cli.LayOut(rows, cli.Width(cli.Unlimited), nil))
	// Supposed counts the timelines that agree only under an assumption about something unrecorded.
	outright := sum.Agreed - sum.Supposed
	fmt.Fprintf(&b, "\n%d %s without any supposition, %d only with one about what the recording leaves open\n",
		outright, conjugate("agree", outright), sum.Supposed)
	fmt.Fprintf(&b, "%d of %s %s, %d of them to the millisecond; %d %s, %d could not be checked\n",
		sum.Agreed, cli.Plural(sum.Timelines, "timeline"), conjugate("agree", sum.Agreed), sum.Exact,
		sum.Differed, conjugate("differ", sum.Differed), sum.NotJudged)
	return b.String()
}

// text returns the verdict as people read it. Its value is what JSON has.
func (v Verdict) text() string {
	if v == NotJudged {
		return "not checked"
	}
	return string(v)
}

// conjugate returns the form of a regular verb whose subject is n things.
func conjugate(verb string, n int) string {
	if n == 1 {
		return verb + "s"
	}
	return verb
}

// timelineRows returns the table rows for one timeline: its verdict, any assumptions, the counts by kind if
// Verbose is set, and its first difference.
func (c *Printer) timelineRows(r *Result) [][]string {
	rows := [][]string{{r.Name, r.Verdict.text(), r.Script}}
	add := func(format string, args ...any) { rows = append(rows, []string{"", "", fmt.Sprintf(format, args...)}) }
	if r.Why != "" {
		add("%s", r.Why)
	}
	if r.Assumptions != nil && r.Verdict == Agreed {
		add("supposed: %s", strings.Join(r.Assumptions, "; "))
	}
	differences := 0
	for _, k := range r.Kinds {
		differences += k.Differed
		if c.Verbose {
			how := k.How
			if how != "" {
				how = ": " + how
			}
			add("%s: %d recorded, %d agreed, %d differed, %d not checked%s", k.Event, k.Recorded, k.Agreed, k.Differed,
				k.Unchecked, how)
		}
	}
	if first, event := r.FirstDifference(); first != nil {
		line := ""
		if first.Line > 0 {
			line = fmt.Sprintf(" (line %d)", first.Line)
		}
		add("differences: %d, the first in %s at %v ms%s:", differences, event, first.Ms, line)
		add("- recorded: %s", first.Recorded)
		add("- model: %s", first.Model)
	}
	return rows
}

// Fates prints the result of Compare, which checks the model against a recorded cluster, as JSON or as a table with a
// summary. It reports whether all services agree with the model.
func (c *Printer) Fates(w io.Writer, fates []Fate) (same bool, err error) {
	services, agreed := 0, 0
	for _, f := range fates {
		services += f.Services
		if f.Verdict == Agreed {
			agreed += f.Services
		}
	}
	if c.JSON {
		err := json.NewEncoder(w).Encode(struct {
			Schema string `json:"schema"`
			Fates  []Fate `json:"fates"`
		}{"gyre.calibrate.cluster/1", fates})
		if err != nil {
			return false, err
		}
	} else {
		if !c.Brief {
			fmt.Fprintln(w, cli.LayOut(fateRows(fates), cli.Width(cli.Unlimited), nil))
		}
		fmt.Fprintf(w, "what happened to %d of %s at a router happens in the model, too\n", agreed,
			cli.Plural(services, "service"))
	}
	return agreed == services, nil
}

// fateRows returns a table with a row for each group of services whose terminators were created and deleted equally
// often at a router. Where the model differs, its closest counts follow in a second row.
func fateRows(fates []Fate) [][]string {
	cells := func(c Counts) []string {
		absent := fmt.Sprintf("%ds", c.Absent)
		return []string{strconv.Itoa(c.Created), strconv.Itoa(c.ByRouter), strconv.Itoa(c.ByController), absent}
	}
	rows := [][]string{{"router", "services", "verdict", "", "created", "by router", "by controller", "absent"}}
	for _, f := range fates {
		group := []string{f.Router, strconv.Itoa(f.Services), f.Verdict.text(), "recorded"}
		rows = append(rows, append(group, cells(f.Recorded)...))
		if f.Verdict != Agreed {
			rows = append(rows, append([]string{"", "", "", "model"}, cells(f.Model)...))
		}
	}
	return rows
}
