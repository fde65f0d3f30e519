package requests

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/explain"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/program/requests/client"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/sim"
)

// Updates and deletes are checked as linearizable registers. Each field of an object is one, which is empty until it
// is updated. Whether the object exists is another, which has its unique value from its write until its delete. A read
// with within= may see any moment of that time before it, so it counts as called that much earlier.

// An access is an operation on such a register.
type access struct {
	history.Op // with its true times
	entry      *hurl.Entry
	unique     string
	field      string // "" for the existence of the object
	value      string // that it writes or finds
}

// access adds an operation for the pending call of s.
func (c *Checker) access(s *clientState, verb, unique, field, value string) *access {
	a := &access{entry: s.entry, unique: unique, field: field, value: value}
	a.Op = history.Op{
		Client: s.Client, Verb: verb, Args: []string{unique + "." + field}, Status: history.Unanswered,
		Call: history.Moment{Line: s.calledAtLine, At: s.called}, Return: history.Never,
	}
	if verb == "put" {
		a.Args = append(a.Args, value)
	}
	c.accesses = append(c.accesses, a)
	return a
}

func (c *Checker) complete(a *access, at sim.Time) {
	a.Status, a.Return = history.Completed, history.Moment{Line: c.lines, At: at}
	if a.Verb == "get" {
		a.Result = a.value
	}
}

// recordChange takes the call of an update, with its words FIELD=VALUE, or of a delete.
func (c *Checker) recordChange(s *clientState, assignments []string) {
	w := c.writes[objectID{s.entry.Object, s.unique}]
	s.changes = nil
	for i, assignment := range assignments {
		field, value, _ := strings.Cut(assignment, "=")
		a := c.access(s, "put", s.unique, field, value)
		// Updates that go out together follow each other in the file.
		later := c.File.Entries[slices.Index(c.File.Entries, s.entry):]
		if k := slices.IndexFunc(later, func(e *hurl.Entry) bool { return e.Field == field }); i > 0 && k >= 0 {
			a.entry = later[k]
		}
		s.changes = append(s.changes, a)
	}
	if w.deletion != nil && w.deletion.entry == s.entry { // All attempts to delete an object are one operation.
		s.changes = []*access{w.deletion}
	} else if s.entry.Role == hurl.Delete {
		created := c.access(s, "put", s.unique, "", s.unique)
		created.entry, created.Status, created.Call, created.Return = w.entry, history.Completed, w.op.Call, w.op.Return
		w.deletion, w.missedBy = c.access(s, "delete", s.unique, "", ""), map[*hurl.Entry]bool{}
		s.changes, c.deleted = []*access{w.deletion}, append(c.deleted, w)
	}
}

// acknowledgeChanges takes the return of an update, with the assignments that were acknowledged, or of a delete.
func (c *Checker) acknowledgeChanges(s *clientState, at sim.Time, assignments []string) {
	w := c.writes[objectID{s.entry.Object, s.unique}]
	for _, a := range s.changes {
		if a == w.deletion {
			c.complete(a, at)
		} else if slices.Contains(assignments, a.field+"="+a.value) {
			c.complete(a, at)
			w.unreadUpdates = append(w.unreadUpdates, a.field)
		}
	}
}

// observeFields takes the words FIELD=VALUE with which a read has found an object.
func (c *Checker) observeFields(s *clientState, at sim.Time, w *write, assignments []string) {
	for _, assignment := range assignments {
		field, value, _ := strings.Cut(assignment, "=")
		if value == client.Initial {
			value = ""
		}
		c.complete(c.access(s, "get", s.unique, field, value), at)
		unread := len(w.unreadUpdates)
		w.unreadUpdates = slices.DeleteFunc(w.unreadUpdates, func(updated string) bool { return updated == field })
		c.tally.Updates += unread - len(w.unreadUpdates)
	}
}

// observeExistence takes what a read or a list says of an object whose delete has been sent. Every list says something
// about every object, so it keeps only what can be part of a contradiction: the first absence that each entry shows,
// and a presence after the object is known to be gone.
func (c *Checker) observeExistence(s *clientState, at sim.Time, w *write, isThere bool) {
	unique, isAcknowledged := w.deletion.unique, w.deletion.Status == history.Completed
	if !isThere && isAcknowledged && !w.isDeleteRead {
		w.isDeleteRead = true
		c.tally.Deletes++
	}
	switch {
	case isThere && (isAcknowledged || len(w.missedBy) > 0):
		c.complete(c.access(s, "get", unique, "", unique), at)
	case !isThere && !w.missedBy[s.entry]:
		w.missedBy[s.entry] = true
		c.complete(c.access(s, "get", unique, "", ""), at)
	}
}

// checkChanges checks the registers of each kind of object, those of its fields apart from those of its existence.
func (c *Checker) checkChanges() {
	for _, e := range c.File.Entries {
		for _, ofFields := range []bool{true, false} {
			if e.Role == hurl.Write {
				c.checkRegisters(slices.DeleteFunc(slices.Clone(c.accesses), func(a *access) bool {
					return a.entry.Object != e.Object || (a.field != "") != ofFields
				}))
			}
		}
	}
}

func (c *Checker) checkRegisters(accesses []*access) {
	h, accessOf := c.historyOf(accesses)
	if h.Share().Completed == 0 {
		return
	}
	registers, _ := history.FindModel("linearizable")
	checker, _ := registers.NewChecker("") // There is no option that could be wrong.
	result, err := checker.Check(h)
	sim.Assert(err == nil, "%s: %v", c.File.Name, err)
	c.Undecided = cmp.Or(c.Undecided, result.Unknown)
	if v := result.Violation; v != nil {
		// The checker lists few operations, but all those on one register are few enough, and tell more.
		read := accessOf[v.Op]
		c.violateByChange(read, slices.DeleteFunc(accesses, func(a *access) bool {
			return a.Args[0] != read.Args[0] || a.Call.Line > read.Return.Line
		}))
	}
}

// historyOf returns the history of some accesses, in which those with within= are called earlier.
func (c *Checker) historyOf(accesses []*access) (*history.History, map[*history.Op]*access) {
	h, accessOf := &history.History{}, map[*history.Op]*access{}
	var moments []*history.Moment
	for _, a := range accesses {
		o := a.Op
		if within := sim.Duration(a.entry.Within.Microseconds()); within > 0 && !c.AllowsStaleReads {
			// As for writes, the time begins no earlier than the recovery. Until then a read may see anything old.
			if c.recovered == 0 || o.Call.At.Sub(c.recovered) < within {
				continue
			}
			o.Call = history.Moment{At: o.Call.At.Add(-within)}
		}
		h.Ops, accessOf[&o], moments = append(h.Ops, &o), a, append(moments, &o.Call)
		if o.Status == history.Completed {
			moments = append(moments, &o.Return)
		}
	}
	slices.SortStableFunc(moments, func(a, b *history.Moment) int {
		return cmp.Or(cmp.Compare(a.At, b.At), a.Line-b.Line)
	})
	for i, m := range moments {
		m.Line = i + 1
	}
	slices.SortFunc(h.Ops, func(a, b *history.Op) int { return a.Call.Line - b.Call.Line })
	return h, accessOf
}

// violateByChange reports a read that no order of the accesses to its register explains. It is among them.
func (c *Checker) violateByChange(read *access, accesses []*access) {
	const maxListed = 8
	byCall := func(a, b *access) int { return a.Call.Line - b.Call.Line }
	slices.SortStableFunc(accesses, byCall)
	property, text := UpdatesStay, fmt.Sprintf("%s in %s %s", read.action(), read.entry.Object, read.unique)
	if read.field == "" {
		property, text = DeletesStay, fmt.Sprintf("finds %s %s", read.entry.Object, read.unique)
	}
	// The evidence is the last acknowledged change that contradicts the read, or else the last read that does.
	var evidence *access
	for _, a := range accesses {
		contradicts := a.value != read.value && a.Return.Line < read.Call.Line
		if contradicts && (evidence == nil || a.Verb != "get" || evidence.Verb == "get") {
			evidence = a
		}
	}
	ops := []*history.Op{&read.Op}
	if evidence == nil {
		text += ", which no update has written there"
	} else {
		text += fmt.Sprintf(", although line %d %s at %s", evidence.entry.Line, evidence.action(),
			explain.At(evidence.Return.At))
		ops = append(ops, &evidence.Op)
	}
	if deletion := c.writes[objectID{read.entry.Object, read.unique}].deletion; read.field == "" {
		for _, a := range c.accesses { // An update that overlaps the delete may have undone it.
			if a.entry.Role == hurl.Update && a.entry.Object == read.entry.Object && a.unique == read.unique &&
				a.Status == history.Completed && a.Return.Line > deletion.Call.Line {
				accesses, ops = append(accesses, a), append(ops, &a.Op)
			}
		}
		slices.SortStableFunc(accesses, byCall)
	}
	var lines []string
	for _, a := range accesses[max(0, len(accesses)-maxListed):] {
		end := "?"
		if a.Status == history.Completed {
			end = a.Return.String()
		}
		lines = append(lines, fmt.Sprintf("%s to %s  %s  %s %s", a.Call, end, a.Client.Name, c.describe(a.entry), a.action()))
	}
	c.violate(property, read.entry, text, ops...).Lines = lines
}

// action says what the access does, without naming the object.
func (a *access) action() string {
	switch {
	case a.Verb == "delete":
		return "deletes it"
	case a.field == "" && a.Verb == "put":
		return "creates it"
	case a.field == "" && a.value == "":
		return "misses it"
	case a.field == "":
		return "finds it"
	case a.Verb == "put":
		return "sets " + a.field + "=" + a.value
	case a.value == "":
		return "finds the original " + a.field
	}
	return "finds " + a.field + "=" + a.value
}
