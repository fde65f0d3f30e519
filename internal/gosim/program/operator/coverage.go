package operator

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/workload"
)

// A topic is a kind of bug that a part of the sweep looks for.
type topic struct{ bugs, unit string }

var (
	loops     = topic{"loops", "workloads"}
	fights    = topic{"fights with other controllers", "workloads"}
	deletions = topic{"broken deletions", "workloads"}
	copies    = topic{"clashes between objects", "workloads"}
	edits     = topic{"stale children and panics", "edits"}
	faults    = topic{"crash safety", "faults"}
)

// An entry is what one seed of the sweep runs.
type entry struct {
	kube.Trial
	tour  workload.Tour // follows the workload of the trial, or is nil
	topic topic

	// These are set once it has run.
	took             time.Duration
	undecided, alike int // of its units; see tour.confirm
}

// size returns how many units of its topic the entry has.
func (e *entry) size() (n int) {
	for _, v := range e.tour {
		n += len(v.Phases)
	}
	return max(n, 1)
}

// coverage says how much of each topic the sweep has covered, and estimates the time for the rest.
func coverage(sweep []entry, isDone func(index int) bool) (note string, rest time.Duration) {
	type tally struct {
		all, done, undecided, alike, timed int
		took                               time.Duration
	}
	tallies, sum := map[topic]tally{}, tally{}
	for i, e := range sweep {
		t, size := tallies[e.topic], e.size()
		t.all += size
		if isDone(i) {
			t.done, t.undecided, t.alike = t.done+size, t.undecided+e.undecided, t.alike+e.alike
		}
		if e.took > 0 {
			t.timed, t.took, sum.timed, sum.took = t.timed+size, t.took+e.took, sum.timed+size, sum.took+e.took
		}
		tallies[e.topic] = t
	}
	note = "the search has covered:"
	for _, topic := range []topic{loops, fights, deletions, copies, edits, faults} {
		t := tallies[topic]
		line := fmt.Sprintf("%s: %d of %d %s", topic.bugs, t.done, t.all, topic.unit)
		if t.all == 0 {
			line = topic.bugs + ": only the scenario as written"
		}
		if t.undecided > 0 {
			line += fmt.Sprintf(", %d without a verdict", t.undecided)
		}
		if t.alike > 0 {
			line += fmt.Sprintf(", %d taken for repeats of another result", t.alike)
		}
		note += detail(line)
		rest += cmp.Or(t.took, sum.took) * time.Duration(t.all-t.done) / time.Duration(cmp.Or(t.timed, sum.timed, 1))
	}
	return note, rest
}

// detail formats a text as a further paragraph of a note.
func detail(text string) string {
	const indent = 4
	return "\n  " + strings.TrimSpace(cli.Hang(text, cli.Width(cli.PageWidth)-indent, indent))
}

// unreadyRemedy ends the notes about the checks that an unready object turns off.
const unreadyRemedy = "give it what it needs, such as a Secret, a role or a fake, or if it cannot be ready here, " +
	"write: ignore RESOURCE/NAME .status"
