package hostingtest

import (
	"fmt"
	"slices"
	"strings"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// Line is a line of the log.
type Line struct {
	At         sim.Time
	Kind, Text string
}

// Say writes a line to the log.
func (r *Router) Say(kind, format string, args ...any) {
	r.Log = append(r.Log, Line{r.now, kind, fmt.Sprintf(format, args...)})
}

// Text renders the log.
func (r *Router) Text() string { return fmt.Sprint(r.Log) }

// Count returns how many lines of a kind the log has.
func (r *Router) Count(kind string) (n int) {
	for _, l := range r.Log {
		if l.Kind == kind {
			n++
		}
	}
	return n
}

// Changes lists all changes of state in the log, in order, as in "absent->establishing host".
func (r *Router) Changes() []string {
	var list []string
	for _, l := range r.Log {
		if l.Kind == "state" {
			_, change, _ := strings.Cut(l.Text, " ")
			list = append(list, change)
		}
	}
	return list
}

// States returns how many entries of the registry are in each state.
func (r *Router) States() map[model.State]int {
	states := map[model.State]int{}
	r.Reg.Entries(func(_ model.TermID, _ core.Key, state model.State) { states[state]++ })
	return states
}

// name returns the name of a terminator in the log: T1 is the first one that appears.
func (r *Router) name(id model.TermID) string {
	if r.names[id] == "" {
		r.names[id] = fmt.Sprintf("T%d", len(r.names)+1)
	}
	return r.names[id]
}

// ID returns the terminator that the log calls by this name.
func (r *Router) ID(name string) model.TermID {
	for id, n := range r.names {
		if n == name {
			return id
		}
	}
	return 0
}

// removeNames returns the log's names for the terminators of a remove request, sorted and joined by commas.
func (r *Router) removeNames(m model.Msg) string {
	ids := []model.TermID{m.Term}
	if l, ok := m.Body.(*model.TermList); ok {
		ids = l.Terms
	}
	var names []string
	for _, id := range ids {
		names = append(names, r.name(id))
	}
	slices.Sort(names)
	return strings.Join(names, ",")
}
