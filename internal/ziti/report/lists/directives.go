package lists

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/gosim/program/scenario"
	"gyre/scenarios/plan"
)

// The subjects that have scenarios, by the names that select their directives.
const (
	subjectModel    = "openziti"
	subjectPrograms = "programs"
)

// listDirectives lists the directives of the two scenario languages: first those for real programs, and then those that
// only the model of OpenZiti has. The text of each begins with its language, unless both have the directive with the
// same form and meaning.
func listDirectives() []Item {
	var items []Item
	modelOnly := plan.Directives() // the loop removes those that real programs have too
	for _, d := range scenario.Directives() {
		usage, text, subjects := d[0], d[1], []string{subjectPrograms}
		if i := slices.IndexFunc(modelOnly, func(h plan.Help) bool { return h.Usage == usage && h.Text == text }); i >= 0 {
			modelOnly, subjects = slices.Delete(modelOnly, i, i+1), append(subjects, subjectModel)
		} else {
			text = "Real programs. " + text
		}
		verb := strings.Fields(strings.TrimPrefix(usage, "TIME "))[0]
		items = append(items, Item{Name: verb, Form: usage, Text: text, isHelp: true, subjects: subjects})
	}
	for _, d := range modelOnly {
		items = append(items, Item{
			Name: d.Verb, Form: d.Usage, Text: "OpenZiti. " + d.Text, isHelp: true, subjects: []string{subjectModel},
		})
	}
	return items
}

// printDirectives prints the form of each directive on one line, grouped by the subjects that have it.
func printDirectives(w io.Writer, items []Item) error {
	var b strings.Builder
	for _, group := range []struct {
		title    string
		subjects []string
	}{
		{"For the model of OpenZiti", []string{subjectModel}},
		{"For the model and for real programs", []string{subjectPrograms, subjectModel}},
		{"For real programs", []string{subjectPrograms}},
	} {
		fmt.Fprintf(&b, "%s:\n", group.title)
		for _, item := range items {
			if slices.Equal(item.subjects, group.subjects) {
				fmt.Fprintf(&b, "  %s\n", item.Form)
			}
		}
		b.WriteString("\n")
	}
	fmt.Fprintf(&b, "gyre list faults crash     explains one line\n"+
		"gyre list faults %s  explains all that the model has\n"+
		"gyre list faults %s  explains all that real programs have\n", subjectModel, subjectPrograms)
	_, err := io.WriteString(w, b.String())
	return err
}
