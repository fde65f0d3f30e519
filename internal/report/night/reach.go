package night

import (
	"fmt"
	"path/filepath"
	"strings"
)

// reach says what a green night of the model has executed of the changes since the last green one. A red night in
// between has not said that. unreached lists the statements that no run has reached.
func (m *merge) reach() (sentence, unreached string) {
	const unknown = "Which changed statements the runs have reached is not known: "
	journals := m.journals()
	switch {
	case journals == nil:
		return "", ""
	case m.past.LastGreen == "":
		return unknown + "no earlier green night has recorded its commit.", ""
	}
	since := fmt.Sprintf("the last green night (%.8s)", m.past.LastGreen)
	r, err := m.subjects.Reach(journals, filepath.Join(m.Out, foundDir), m.past.LastGreen)
	if err == nil && r != nil {
		err = r.Err
	}
	switch {
	case err != nil:
		return fmt.Sprintf("What the runs have reached of the changes since %s is not known: %v.", since, err), ""
	case r == nil:
		return "No statement of the model has changed since " + since + ".", ""
	case len(r.Unreached) == 0:
		return fmt.Sprintf("The runs have reached every statement that has changed since %s: %d.", since, r.Changed), ""
	}
	var list strings.Builder
	r.Print(&list)
	return "The pass does not cover all that has changed since " + since + ".", list.String()
}
