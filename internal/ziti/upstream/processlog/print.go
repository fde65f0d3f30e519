package processlog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/cli"
)

// WriteJSON writes the result as one line of JSON.
func (r *Result) WriteJSON(w io.Writer) error {
	return json.NewEncoder(w).Encode(struct {
		Schema string `json:"schema"`
		*Result
	}{"gyre.calibrate.logs/1", r})
}

// Summary says in one line whether the model explains the logs.
func (r *Result) Summary() string {
	lines := fmt.Sprintf("%d of %s of the process logs", r.ComparedLines, cli.Plural(r.Lines, "line"))
	if len(r.Differences) == 0 {
		return fmt.Sprintf("compared %s: the model explains them, with %s\n", lines, cli.Plural(r.Seeds, "seed"))
	}
	return fmt.Sprintf("compared %s: %s from the model, with %s\n", lines, cli.Plural(len(r.Differences), "difference"),
		cli.Plural(r.Seeds, "seed"))
}

// Text returns the first difference, what was not compared, and the summary. With all, it has every difference, and
// the number of events of each kind.
func (r *Result) Text(all bool) string {
	var b strings.Builder
	for i := range r.Differences {
		if i > 0 && !all {
			fmt.Fprintf(&b, "%d more with -v\n\n", len(r.Differences)-1)
			break
		}
		b.WriteString(r.Differences[i].text() + "\n")
	}
	if all {
		b.WriteString(countTable("events", "", r.Events) + "\n")
	}
	if len(r.NotCompared) > 0 {
		b.WriteString(countTable("lines", "not compared", r.NotCompared) + "\n")
	}
	if r.WithoutLog != nil {
		fmt.Fprintf(&b, "not compared, for lack of a log: %s\n", strings.Join(r.WithoutLog, ", "))
	}
	fmt.Fprintf(&b, "read %d of %s of line\n", r.ReadKinds, cli.Plural(r.Kinds, "kind"))
	return b.String() + r.Summary()
}

func (d *Difference) text() string {
	var b strings.Builder
	if d.Place != nil {
		b.WriteString(cli.Printable(fmt.Sprintf("%s:%d: %s", d.Place.File, d.Place.Line, d.Place.Message)) + "\n")
	} else {
		b.WriteString("the logs lack what the model always does\n")
	}
	rows := [][]string{
		{"  when", fmt.Sprintf("%s, or %s in the scenario", d.Time.Format("15:04:05.000"), d.At)},
		{"  logged", cli.Printable(d.Logged)},
	}
	for _, text := range d.Model {
		rows = append(rows, []string{"  model", text})
	}
	if d.Lines > 1 {
		rows = append(rows, []string{"  also", cli.Plural(d.Lines-1, "later line")})
	}
	return b.String() + cli.LayOut(rows, cli.Width(cli.Unlimited), nil)
}

// countTable returns a table of counts, the largest first.
func countTable(unit, title string, counts map[string]int) string {
	rows := [][]string{{unit, title}}
	largestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b)) }
	for _, what := range slices.SortedFunc(maps.Keys(counts), largestFirst) {
		rows = append(rows, []string{strconv.Itoa(counts[what]), what})
	}
	return cli.LayOut(rows, cli.Width(cli.Unlimited), nil)
}
