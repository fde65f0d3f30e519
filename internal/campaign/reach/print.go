package reach

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/cli"
)

// maxRows is the number of statements that a report lists.
const maxRows = 20

// Place returns the file and the line of s, relative to the working directory if possible.
func (s Statement) Place() string {
	here, _ := filepath.Abs(".")
	here, _ = filepath.EvalSymlinks(here)
	file, err := filepath.Rel(here, s.File)
	if err != nil {
		file = s.File
	}
	return fmt.Sprintf("%s:%d", cli.Printable(file), s.Line)
}

// Print writes the report for a terminal. A nil report has no text.
func (r *Report) Print(w io.Writer) {
	if r == nil {
		return
	}
	width := cli.Width(cli.PageWidth)
	say := func(format string, args ...any) { fmt.Fprint(w, cli.Hang(fmt.Sprintf(format, args...), width, 0)) }
	switch {
	case r.Err != nil:
		say("It is not known whether the runs have reached the change: %s.", cli.Printable(r.Err.Error()))
		return
	case len(r.Unreached) == 0:
		say("The runs have reached every changed statement (%d).", r.Changed)
		return
	}
	say("No run has reached %d of %s:", len(r.Unreached), cli.Plural(r.Changed, "changed statement"))
	printStatements(w, r.Unreached, width)
	if r.isPartial() {
		say("To measure this, Gyre has repeated %d of the %d seeds. The others may reach more.", r.Repeated, r.Seeds)
	}
	for _, a := range r.Alternatives {
		count := fmt.Sprint(len(a.Statements), " of them")
		if len(a.Statements) == len(r.Unreached) {
			count = "that code"
		}
		say("%s executes %s. To search it:", a.Name, count)
		fmt.Fprintf(w, "  %s\n", a.Command)
	}
}

// printStatements prints a row for each line that has one of the statements.
func printStatements(w io.Writer, statements []Statement, width int) {
	var rows []Statement
	placeWidth, more := 0, 0
	for i, s := range statements {
		switch {
		case i > 0 && s.File == statements[i-1].File && s.Line == statements[i-1].Line:
		case len(rows) == maxRows:
			more++
		default:
			rows, placeWidth = append(rows, s), max(placeWidth, len(s.Place()))
		}
	}
	for _, s := range rows {
		const margins, minCodeWidth = 4, 30
		code, room := cli.Printable(strings.ReplaceAll(s.Code, "\t", " ")), max(width-placeWidth-margins, minCodeWidth)
		fmt.Fprintf(w, "  %-*s  %s\n", placeWidth, s.Place(), cli.Truncate(code, room, "..."))
	}
	if more > 0 {
		fmt.Fprintf(w, "  and %s\n", cli.Plural(more, "more line"))
	}
}

// Facts returns the rows that the summary of a CI report has about r, which may be nil.
func (r *Report) Facts() (facts [][2]string) {
	const title = "changed statements that no run has reached"
	switch {
	case r == nil:
		return nil
	case r.Err != nil:
		return [][2]string{{title, "not known: " + r.Err.Error()}}
	}
	text := fmt.Sprintf("%d of %d", len(r.Unreached), r.Changed)
	if len(r.Unreached) > 0 {
		var places []string
		for _, s := range r.Unreached {
			places = append(places, s.Place())
		}
		text += ": " + cli.Few(slices.Compact(places))
	}
	if r.isPartial() {
		text += fmt.Sprintf(" (measured with %d of the %d seeds)", r.Repeated, r.Seeds)
	}
	facts = append(facts, [2]string{title, text})
	for _, a := range r.Alternatives {
		facts = append(facts, [2]string{fmt.Sprintf("%s executes %d of them", a.Name, len(a.Statements)), a.Command})
	}
	return facts
}
