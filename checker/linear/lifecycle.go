package linear

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/internal/scope"
	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// lifeCycleStep is the sequential specification of the life cycle of one terminator, under whichever ids. It reports
// whether o is legal in state s, and returns the next state.
//
// A cause explains the delete of each row that exists or whose create is under way, and of one more, which may be
// created from old knowledge. What a cause has not used lapses with the next one, so causes cannot be saved up.
func lifeCycleStep(s state, o *Op, _ Reading) (bool, state) {
	switch o.Act {
	case Cause:
		s.explained = s.count + 1
	case Create:
		s.count++
		if o.wasUnderWay {
			s.explained++
		}
	case Remove:
		isExplained := s.explained > 0
		s.count, s.explained = s.count-1, max(0, s.explained-1)
		return isExplained, s
	}
	return true, s
}

// lifeCycles checks the creates and deletes that the controllers apply against lifeCycleStep.
type lifeCycles struct {
	places     map[ledger.Place]*lifeCycle
	requested  map[attempt]int64      // the logical time of the last request for a create that has not been applied
	begun      map[model.TermID]int64 // when a router made an id that has no row yet; its request may wait for a channel
	writes     uint64                 // creates and deletes that were checked
	violations violation
	focus      sim.Time

	explained   []explanation // in the order of their first deletes
	explainedAt map[Mark]int  // indexes explained
}

// An explanation counts the legal deletes that followed a cause, or a repetition of it.
type explanation struct {
	cause   Mark // without a time
	deletes int
}

// An attempt identifies a router's decision to create a row. Only the reference has generations.
type attempt struct {
	id  model.TermID
	gen uint64
}

// A lifeCycle is the state of one terminator.
type lifeCycle struct {
	state
	cause   Mark // the latest that state includes
	deletes int  // since that cause
}

// checkLifeCycle checks that the log entry e, which is being applied, may create or remove (act) a row.
func (j *Judge) checkLifeCycle(e *model.Entry, row *ledger.Row, act Act) {
	l := &j.lifeCycles
	x := l.places[row.Place]
	if x == nil {
		x = &lifeCycle{}
		l.places[row.Place] = x
	}
	step := func(o Op) (legal bool) {
		o.Known, o.Return = true, o.Call
		if j.record != nil {
			j.record.addToLifeCycle(row.Place, x.state, &o)
		}
		legal, x.state = lifeCycleStep(x.state, &o, Ordered)
		return legal
	}
	terminator := scope.OfPlace(row.Place, &j.causes.listeners)
	if e.Origin == model.ByOperator {
		j.addCause(terminator, Mark{Name: "the operator's write for", Node: row.Router})
	}
	if cause := j.causes.latest(terminator); cause.At > x.cause.At {
		x.cause, x.deletes = cause, 0
		step(Op{Act: Cause, Call: cause.At, CallAt: cause.When, cause: cause})
	}
	requested, wasRequested := l.requested[attempt{row.Term, row.Gen}]
	delete(l.requested, attempt{row.Term, row.Gen})
	if begun, ok := l.begun[row.Term]; ok && act == Create {
		requested = min(requested, begun)
		delete(l.begun, row.Term)
	}
	l.writes++
	if act == Remove {
		x.deletes++
	}
	wasUnderWay := act == Create && wasRequested && requested < x.cause.At
	if step(Op{Client: e.Source, Act: act, Call: j.tick(), CallAt: j.at, term: row.Term, wasUnderWay: wasUnderWay}) {
		if act == Remove {
			l.countExplained(x.cause)
		}
		return
	}
	if l.violations.at < l.focus && j.at >= l.focus {
		l.violations = violation{}
	}
	l.violations.add(j.step, j.step, j.at, About{row.Router, row.Service, row.Index, row.Term}, func() string {
		return fmt.Sprintf("%s on %s was deleted %d times by %s, but its last change or fault (%s at %s) explains only %d",
			j.serviceName(row.Service), j.nodeName(row.Router), x.deletes, formatTime(j.at), x.cause.describe(j.names),
			formatTime(x.cause.When), x.deletes-1)
	})
}

func (l *lifeCycles) countExplained(cause Mark) {
	cause.At, cause.When = 0, 0
	i, ok := l.explainedAt[cause]
	if !ok {
		i, l.explainedAt[cause] = len(l.explained), len(l.explained)
		l.explained = append(l.explained, explanation{cause: cause})
	}
	l.explained[i].deletes++
}

// describeExplained names the causes that explain the most deletes.
func (l *lifeCycles) describeExplained(names *model.Names) string {
	if len(l.explained) == 0 {
		return "no terminator was deleted"
	}
	const named = 3
	byDeletes := func(a, b explanation) int { return cmp.Compare(b.deletes, a.deletes) }
	var parts []string
	others := 0
	for i, e := range slices.SortedStableFunc(slices.Values(l.explained), byDeletes) {
		if i < named {
			parts = append(parts, fmt.Sprintf("%d after %s", e.deletes, e.cause.describe(names)))
		} else {
			others += e.deletes
		}
	}
	if others > 0 {
		parts = append(parts, fmt.Sprintf("%d after other events", others))
	}
	return "changes and faults explain every delete: " + strings.Join(parts, ", ")
}

// Focus makes LifeCycles describe only the illegal deletes at or after a time, if there are any.
func (j *Judge) Focus(from sim.Time) { j.lifeCycles.focus = from }

// IsFirstIllegalDelete reports whether the delete of a row in a step is the one that LifeCycles describes.
func (j *Judge) IsFirstIllegalDelete(step uint64, id model.TermID) bool {
	v := &j.lifeCycles.violations
	return v.count > 0 && v.step == step && v.about.Term == id
}

// LifeCycles returns the result of checking the creates and deletes that the controllers have applied so far.
func (j *Judge) LifeCycles() Finding {
	v := &j.lifeCycles.violations
	f := Finding{Judged: j.lifeCycles.writes, Count: v.count, At: v.at, About: v.about, Step: v.step, LogStep: v.logStep}
	f.Parts.What = j.lifeCycles.describeExplained(j.names)
	if f.Violated() {
		f.Parts.What, f.Parts.More = v.text, more(v.count-1, v.last, "delete")
	}
	f.Text = f.Parts.String()
	return f
}
