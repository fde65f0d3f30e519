package linear

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"gyre/checker/internal/scope"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file turns the writes and the causes of each terminator into the operations of its life cycle.
//
// An edit is called when it is applied, and is in transit until its router hears of it. Any other cause arrives when it
// is called. A cause returns when the router reacts to it, when the next one arrives, or when it expires.

// lifeCycles checks the creates and deletes that the controllers apply.
type lifeCycles struct {
	places        map[ledger.Place]*terminator
	entries       map[model.TermID]ledger.Place // in the registries of routers
	lastDeleted   map[model.TermID]*terminator
	expiry        sim.Duration // after which a cause that has arrived can have no further effect
	writes        uint64       // creates and deletes that were checked
	violations    violation
	focus         sim.Time
	config        *model.Config
	illegalWrites string // what they are called: "delete" unless one is an update

	addedRoundTrip func() sim.Duration // nil if that is not known

	explained   []explanation // in the order of their first deletes
	explainedAt map[Mark]int  // indexes explained
}

// An explanation counts the legal deletes that a cause, or a repetition of it, explains.
type explanation struct {
	cause   Mark // without a time
	deletes int
}

// A terminator is the state of one life cycle.
type terminator struct {
	lifeCycle
	place      ledger.Place
	arrival    arrival // the latest
	lastWrite  int64
	lastEdit   uint64 // the log index of the newest edit that has been called
	expired    int64  // when a cause has last expired
	hasExpired bool   // that cause is the latest
	wasLate    bool   // a row has been given up after its cause should have expired

	usedFaults []sim.Time // the starts of the lasting faults that have explained a further delete

	rewrites rewrites

	counted int64 // the call of the cause whose deletes are counted
	deletes int
}

// spareEdits is how many unused edits in transit a life cycle has at most. A delete uses the oldest, so one would do.
// The others give porcupine a choice, and a limit bounds its search if a router is hours behind.
const spareEdits = 4

// at returns the life cycle of a place, which it adds if need be.
func (l *lifeCycles) at(place ledger.Place) *terminator {
	if l.places[place] == nil {
		l.places[place] = &terminator{place: place}
	}
	return l.places[place]
}

// checkLifeCycle checks that the log entry e, which is being applied, may create or remove (act) a row.
func (j *Judge) checkLifeCycle(e *model.Entry, row *ledger.Row, act action) {
	l := &j.lifeCycles
	x := l.at(row.Place)
	s := scope.OfPlace(row.Place, &j.causes.listeners)
	if e.Origin == model.ByOperator {
		j.addCause(s, Mark{Name: "the operator's write for", Node: row.Router})
	}
	j.updateCauses(x, s)
	l.writes++
	o := Op{Client: e.Source, Act: act, Known: true, CallAt: j.at, term: row.Term}
	if act == actRemove {
		o.Call = j.tickForCause()
		o.Return = o.Call
		j.checkDelete(x, s, &o)
		l.rememberDelete(x, row.Term)
	} else {
		o.Return = j.tick()
		o.since = j.attempts.created(row.Router, attempt{row.Term, row.Gen}, moment{o.Return, j.at})
		o.Call = o.since
		j.record.addToLifeCycle(x, o)
	}
	x.lastWrite = o.Return
	if s.Program != 0 {
		j.timeouts.lastWrite[scope.Scope{Router: s.Router, Program: s.Program}] = o.Return
	}
}

// updateCauses calls the causes of the terminator s that have occurred since its last write, and lets those return that
// a later one has followed.
func (j *Judge) updateCauses(x *terminator, s scope.Scope) {
	last := j.causes.lastArrivals(s)
	if s.Program != 0 { // No edit is in transit to a program.
		for i := range last {
			last[i].edit, last[i].firstEdit, last[i].At = 0, 0, last[i].at
		}
	}
	reader := j.causes.reader(s.Router)
	firstInTransit := reader.everTold + 1
	j.arrive(x, last[1], cmp.Or(last[0].firstEdit, firstInTransit))
	j.arrive(x, last[0], firstInTransit)
	// The edits that are in transit to a router that polls will arrive in one list, so the first stands for them all.
	for s.Program == 0 && x.unused() < spareEdits && (!reader.polls || x.lastEdit < firstInTransit) {
		edit, ok := j.causes.nextEdit(s, max(firstInTransit, x.lastEdit+1))
		if !ok {
			break
		}
		j.call(x, len(x.open), edit)
	}
	j.record.endFullSegment(x)
}

// arrive makes a the latest cause that has reached a terminator, unless it knows of a already. All other open causes
// return, except for the edits from the log index firstInTransit on.
func (j *Judge) arrive(x *terminator, a arrival, firstInTransit uint64) {
	if a.at <= x.arrival.at {
		return
	}
	n := slices.IndexFunc(x.open, func(c openCause) bool { return c.edit >= firstInTransit })
	if n < 0 {
		n = len(x.open)
	}
	wasCalled := a.edit != 0 && n > 0 && x.open[n-1].edit >= a.firstEdit
	if wasCalled {
		n--
		a.cause = x.open[n].cause
	}
	j.endCauses(x, n, a.at-2)
	if expires := x.arrival.when.Add(j.lifeCycles.expiry); x.arrival.at != 0 && a.when > expires {
		j.expire(x, moment{a.at - 1, expires})
	}
	x.arrival, x.hasExpired = a, false
	if !wasCalled {
		j.call(x, 0, a.cause)
	}
}

// call opens a cause, which will be the i-th to return.
func (j *Judge) call(x *terminator, i int, c cause) {
	j.record.addToLifeCycle(x, c.operation())
	x.open, x.lastEdit = slices.Insert(x.open, i, openCause{cause: c}), max(x.lastEdit, c.edit)
}

// operation returns the operation of a cause that has not returned yet.
func (c cause) operation() Op {
	return Op{Act: actCause, Known: true, Call: c.At, Return: math.MaxInt64, CallAt: c.When, cause: c}
}

// endCauses lets the first n open causes return.
func (j *Judge) endCauses(x *terminator, n int, at int64) {
	for _, c := range x.open[:n] {
		j.record.causeReturned(x, c.cause, at)
	}
	x.returnFirst(n, at)
}

// expire notes that the causes which have returned explain no row that is still hosted.
func (j *Judge) expire(x *terminator, now moment) {
	x.expired = now.at
	j.record.addToLifeCycle(x, Op{Act: expiry, Known: true, Call: now.at, Return: now.at, CallAt: now.when, since: now.at})
}

// expiryBefore returns when the latest cause of the terminator s has expired, if that was before a row was given up. A
// cause does not expire while a fault is in force or a policy is revoked, nor before the row and the router's channels
// have been left alone.
func (j *Judge) expiryBefore(x *terminator, s scope.Scope, row rowTimes) (expires sim.Time, ok bool) {
	expires = max(x.arrival.when, row.created, j.attempts.router(s.Router).reconnected).Add(j.lifeCycles.expiry)
	return expires, row.givenUp.when > expires && !j.timeouts.faultReaches(s) && !j.causes.isRevoked(s)
}

// isArrivalOpen reports whether the latest cause that has arrived has not returned. It is then the first open one.
func (x *terminator) isArrivalOpen() bool { return len(x.open) > 0 && x.open[0].At == x.arrival.At }

// checkDelete completes and checks o, the delete of a row of the terminator s.
func (j *Judge) checkDelete(x *terminator, s scope.Scope, o *Op) {
	l, now := &j.lifeCycles, moment{o.Call, j.at}
	row := j.attempts.deleted(s.Router, o.term, now)
	expires, isLate := j.expiryBefore(x, s, row)
	if isLate && !x.wasLate { // One late delete may be a slow reaction, and is no oscillation.
		isLate, x.wasLate = false, true
	}
	if isLate && !x.hasExpired {
		if x.isArrivalOpen() {
			j.endCauses(x, 1, now.at-2)
		}
		j.expire(x, moment{now.at - 1, expires})
		x.hasExpired = true
	}
	o.since = row.since
	if isLate || row.givenUp.at > x.expired {
		o.since = max(o.since, x.expired)
	}
	before := x.outdated
	// If the router has given the row up for this cause, that was its reaction, however long the delete has taken.
	if reacted := row.givenUp.at; o.since > x.outdated && x.isArrivalOpen() && !x.open[0].isUsed &&
		x.arrival.at < reacted && reacted < now.at {
		j.endCauses(x, 1, reacted)
	}
	j.callLastingFault(x, s, o, row.givenUp.at)
	isLegal := x.remove(o.since, now.at)
	if x.by.At != x.counted {
		x.counted, x.deletes = x.by.At, 0
	}
	x.deletes++
	o.cause, o.outdatedBefore = x.by, before
	j.record.addToLifeCycle(x, *o)
	if isLegal {
		l.countExplained(x.by.Mark)
		return
	}
	j.addIllegalWrite(x, o.term, func() string { return j.describeIllegalDelete(x) })
}

// addIllegalWrite records that the last operation of a life cycle, which has written a row, is illegal.
func (j *Judge) addIllegalWrite(x *terminator, row model.TermID, text func() string) {
	l := &j.lifeCycles
	j.record.endAtIllegalDelete(x)
	if l.violations.at < l.focus && j.at >= l.focus {
		l.violations = violation{}
	}
	l.violations.add(j.step, j.step, j.at, About{x.place.Router, x.place.Service, x.place.Index, row}, text)
}

func (j *Judge) describeIllegalDelete(x *terminator) string {
	name := j.serviceName(x.place.Service) + " on " + j.nodeName(x.place.Router)
	last := fmt.Sprintf("its last change or fault (%s at %s)", x.by.describe(j.names), formatTime(x.by.When))
	switch {
	case x.by.At == 0:
		return fmt.Sprintf("%s was deleted at %s, before any change or fault", name, formatTime(j.at))
	case x.deletes == 1:
		return fmt.Sprintf("%s was deleted at %s, too long after %s to be a reaction to it", name, formatTime(j.at), last)
	}
	return fmt.Sprintf("%s was deleted %d times by %s, but %s explains only %d", name, x.deletes, formatTime(j.at), last,
		x.deletes-1)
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
		f.Parts.What, f.Parts.More = v.text, more(v.count-1, v.last, j.lifeCycles.illegalWrites)
	}
	f.Text = f.Parts.String()
	return f
}
