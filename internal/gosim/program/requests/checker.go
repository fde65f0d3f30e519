// Package requests checks a service whose workload is a file of requests, and says what that has exercised.
//
// Package hurl reads the file. Package client is the program that sends it, which Build compiles for the simulation. A
// Checker takes the lines that the clients print.
//
// The checks are sound under faults. A write is acknowledged only if its response matches its entry. After any other
// outcome it may take effect at any later time, or never, but once it has been read it must stay. A read shows a loss
// only by 404 and 410, or else by the response that its role names, and by the expected status with a failing assert.
// Only idempotent writes and deletes are resent.
package requests

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/explain"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/program/requests/client"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/sim"
)

// The properties that a file of requests checks.
const (
	WritesStay     = "no write is lost"
	UpdatesStay    = "no update is lost"
	DeletesStay    = "a deleted object stays gone"
	WritesOnce     = "a write takes effect once"
	OneClaimWins   = "at most one claim wins"
	ReplicasAgree  = "replicas agree in the end"
	Recovers       = "the service recovers"
	ResponsesMatch = "responses match without faults"
)

// Properties returns the name and the description of each.
func Properties() [][2]string {
	return [][2]string{
		{WritesStay, "A write that was acknowledged or read is found by every later read."},
		{UpdatesStay, "The reads of each field fit some order of its updates."},
		{DeletesStay, "No read finds an object after its delete was acknowledged or seen."},
		{WritesOnce, "The attempts of an idempotent write get the same answer, and no list has an object twice."},
		{OneClaimWins, "Of the concurrent copies of a claim, at most one is acknowledged."},
		{ReplicasAgree, "After the faults, all nodes that serve reads come to give the same answer for each object."},
		{Recovers, "After the faults, the service lets its clients log in, serves their requests and takes writes."},
		{ResponsesMatch, "In a run without faults, a request that has matched its entry goes on doing so."},
	}
}

// A Violation is a property that does not hold.
type Violation struct {
	Property string
	Entry    *hurl.Entry // whose response has shown it
	Class    string      // what the violations of one bug have in common
	Text     string
	Client   string
	At       sim.Time
	Ops      []*history.Op // that contradict each other
	Lines    []string      // describe them and their neighbours, if Text does not say enough
}

// A Mismatch is a response that does not fit its entry.
type Mismatch struct {
	Entry  *hurl.Entry
	Place  string // of the entry
	Client string
	At     sim.Time
	Text   string // with the place of the entry

	OfOldObject bool     // the request was for the object of an earlier round, after that had been read back
	Since       sim.Time // for a refusal, the time of the first in its series
	// Calls has the times of the first and the last of the calls of Entry that have failed in a row, if there are any.
	Calls []sim.Time
}

// A Checker follows the clients of one file through one run.
type Checker struct {
	File       *hurl.File
	Setup      string // what the setup has captured, as JSON; empty until it has succeeded
	Mismatches []Mismatch
	Undecided  string // why Violations has not been able to check everything, or ""

	Acknowledged *hurl.Entry // the change that the latest line has acknowledged, or nil

	// AllowsStaleReads makes only those reads count on which the replicas have agreed in the end.
	AllowsStaleReads bool
	Unserved         []string // the nodes that have not served one of those reads
	// ReadsAtHome makes a list count only for the object of its round, since other nodes may have the others.
	ReadsAtHome bool
	// These have what the experiments of a dry run have shown, by client.
	Replicas, FinalDeletes map[string][]string
	Shares                 [][]string // each has nodes with a write in common
	Decliners              []string   // the nodes that refuse or redirect reads

	clients      map[string]*clientState
	histories    map[*hurl.Entry]*history.History // of each read and each complete list, as operations on sets
	writes       map[objectID]*write
	accesses     []*access
	deleted      []*write // the objects whose delete has been sent
	lines        int      // that the clients have printed
	faults       []fault
	recovered    sim.Time // when the last client has seen that the service works again
	roundsBefore int      // see Recovery
	hasChanged   bool     // some change has been acknowledged
	violations   []*Violation
	tally        Tally
}

type clientState struct {
	history.Client
	entry        *hurl.Entry // of the pending call, or nil
	unique       string
	called       sim.Time
	calledAtLine int
	changes      []*access  // of the pending call
	answers      [][]string // likewise: each has a node, and what it has said
	waiting      *Mismatch
	done         bool

	isIdle, isRevisiting bool // it has printed these lines
	awaitsWrite          bool // its latest write has not been acknowledged
	hasProgressed        bool // with its latest return

	failing map[*hurl.Entry][]sim.Time // the first and the last of its calls that no return has followed
	writes  map[*hurl.Entry]int        // how often it has called each
	refused map[refusal]Mismatch
}

type objectID struct{ kind, unique string }

type write struct {
	entry        *hurl.Entry
	op           *history.Op
	acknowledged bool
	resent       bool
	lastRead     sim.Time // when the latest read that has found it began; 0 if none has, or a later one has not

	unreadUpdates []string             // the fields of those that were acknowledged
	deletion      *access              // nil unless a delete has been sent
	missedBy      map[*hurl.Entry]bool // since then
	isDeleteRead  bool                 // a read has missed it after the delete was acknowledged
}

type fault struct {
	at   sim.Time
	kind FaultKind
}

// NewChecker returns the checker for a run that has not begun.
func NewChecker(file *hurl.File) *Checker {
	c := &Checker{
		File: file, clients: map[string]*clientState{}, histories: map[*hurl.Entry]*history.History{},
		writes: map[objectID]*write{}, Replicas: map[string][]string{}, FinalDeletes: map[string][]string{},
	}
	for _, e := range file.Entries {
		if e.Role == hurl.Read || e.Complete {
			c.histories[e] = &history.History{}
		}
	}
	return c
}

// Fault notes that a fault has struck.
func (c *Checker) Fault(at sim.Time, kind FaultKind) { c.faults = append(c.faults, fault{at, kind}) }

// Done reports whether a client has come to its end.
func (c *Checker) Done(name string) bool { return c.clients[name] != nil && c.clients[name].done }

// Waiting returns what has last kept a client from going on, or nil.
func (c *Checker) Waiting(name string) *Mismatch {
	if s := c.clients[name]; s != nil {
		return s.waiting
	}
	return nil
}

// noteAttempt counts the pending call of s as failing until its entry returns. It leaves out an update of a deleted
// object, which is meant to fail.
func (c *Checker) noteAttempt(s *clientState) {
	switch earlier := s.failing[s.entry]; {
	case s.entry.Role == hurl.Update && c.writes[objectID{s.entry.Object, s.unique}].deletion != nil:
	case earlier == nil:
		s.failing[s.entry] = []sim.Time{s.called}
	default:
		s.failing[s.entry] = []sim.Time{earlier[0], s.called}
	}
}

// state returns the state of a client. Each tag of its overlapping operations is a further client to the histories.
func (c *Checker) state(name, tag string) *clientState {
	s := c.clients[name+tag]
	if s == nil {
		s = &clientState{
			Client: history.Client{ID: len(c.clients), Name: name}, failing: map[*hurl.Entry][]sim.Time{},
			writes: map[*hurl.Entry]int{}, refused: map[refusal]Mismatch{},
		}
		c.clients[name+tag] = s
		if tag != "" {
			s.failing = c.state(name, "").failing
		}
	}
	return s
}

// CutTag splits the line of an overlapping operation before its tag. Other lines have none.
func CutTag(line string) (rest, tag string) {
	if i := strings.LastIndex(line, " "+client.OpTag); i >= 0 && history.IsEvent(line) {
		return line[:i], line[i:]
	}
	return line, ""
}

// Record takes a line that a client has printed. Package client describes them.
func (c *Checker) Record(name string, at sim.Time, line string) {
	line, tag := CutTag(line)
	s := c.state(name, tag)
	c.lines, c.Acknowledged = c.lines+1, nil
	verb, rest, _ := strings.Cut(line, " ")
	words := strings.Fields(rest)
	switch {
	case verb == "call" && len(words) > 2:
		s.entry, s.unique, s.called = c.entry(strings.TrimPrefix(words[len(words)-1], "line=")), words[len(words)-2], at
		s.calledAtLine, s.answers = c.lines, nil
		c.recordCall(s, words)
		c.noteAttempt(s)
	case verb == "return" && s.entry != nil:
		c.noteProgress(s, words)
		c.recordReturn(s, at, words)
		delete(s.failing, s.entry)
		s.entry = nil
	case verb == "answer" || verb == "unserved":
		c.recordAnswer(s, rest, verb == "answer")
	case verb == "failing" && s.entry != nil:
		c.violateDuty(s, at, rest)
	case verb == "shares":
		c.Shares = append(c.Shares, words)
	case verb == "declines":
		c.Decliners = append(c.Decliners, rest)
	case verb == "probing":
		s.waiting = nil
	case verb == "revisiting":
		s.waiting, s.isRevisiting = nil, true
	case verb == "idle":
		s.isIdle = true
	case verb == "replicas":
		c.Replicas[name] = words
	case verb == "final":
		c.FinalDeletes[name] = append(c.FinalDeletes[name], rest)
	case verb == "setup":
		c.Setup = rest
	case (verb == "mismatch" || verb == "waiting" || verb == "refused") && len(words) > 1:
		c.recordMismatch(s, at, verb, rest)
	case verb == "resumed" && len(words) == 1:
		delete(s.refused, refusal{c.entry(words[0]), s.isRevisiting})
	case verb == "recovered":
		c.recovered = at
		for _, calls := range s.writes {
			c.roundsBefore = max(c.roundsBefore, calls-1)
		}
	case verb == "sent" && len(words) == 3:
		n, _ := strconv.Atoi(words[2])
		c.tally.count(c.entry(words[0]).Route(), words[1], n)
	case verb == "done":
		s.done = true
	}
}

// recordMismatch takes a line that begins with mismatch, waiting or refused.
func (c *Checker) recordMismatch(s *clientState, at sim.Time, verb, rest string) {
	line, text, _ := strings.Cut(rest, " ")
	e := c.entry(line)
	m := Mismatch{Entry: e, Client: s.Name, At: at, OfOldObject: s.isRevisiting && e.Role.Writes()}
	m.Place, m.Calls = c.File.Place(e.Line), s.failing[e]
	if m.OfOldObject {
		text = OfOldObject + " " + text
	}
	m.Text = c.describe(e) + " " + text
	switch key := (refusal{e, m.OfOldObject}); verb {
	case "waiting":
		s.waiting = &m
	case "refused":
		m.Since = cmp.Or(s.refused[key].Since, at)
		s.waiting, s.refused[key] = nil, m
	default:
		c.Mismatches = append(c.Mismatches, m)
	}
}

func (c *Checker) entry(line string) *hurl.Entry {
	n, _ := strconv.Atoi(line)
	e := c.File.At(n)
	sim.Assert(e != nil, "%s has no entry at line %s", c.File.Name, line)
	return e
}

func (c *Checker) describe(e *hurl.Entry) string { return c.File.Place(e.Line) + ": " + e.Route() }

// eachHistory calls record for the histories that the pending call of s belongs to. For a read each object is a set of
// its own, and for a list all are one, unless the list is read back for each object.
func (c *Checker) eachHistory(s *clientState, record func(h *history.History, key string)) {
	for e, h := range c.histories {
		switch {
		case e != s.entry && (s.entry.Role != hurl.Write || s.entry.Object != e.Object):
		case e.Role == hurl.List && !c.AllowsStaleReads && !c.ReadsAtHome:
			record(h, e.Object)
		default:
			record(h, s.unique)
		}
	}
}

func (c *Checker) recordCall(s *clientState, words []string) {
	if s.entry.Role == hurl.Update || s.entry.Role == hurl.Delete {
		c.recordChange(s, words[2:len(words)-2])
	}
	if s.entry.Role.Writes() {
		s.writes[s.entry]++
	}
	isWrite := s.entry.Role == hurl.Write
	if isWrite {
		s.awaitsWrite = true
		c.writes[objectID{s.entry.Object, s.unique}] = &write{entry: s.entry, op: s.op(history.Never)}
	}
	c.eachHistory(s, func(h *history.History, key string) {
		if isWrite {
			h.Record(s.Client, s.called, "call add "+key+" "+s.unique)
		} else {
			h.Record(s.Client, s.called, "call members "+key)
		}
	})
}

// op returns the pending call of s as an operation that returns at the given moment.
func (s *clientState) op(returned history.Moment) *history.Op {
	return &history.Op{Client: s.Client, Call: history.Moment{Line: s.calledAtLine, At: s.called}, Return: returned}
}

func (c *Checker) recordReturn(s *clientState, at sim.Time, words []string) {
	e, op := s.entry, s.op(history.Moment{Line: c.lines, At: at})
	var members []string
	switch e.Role {
	case hurl.Write:
		w := c.writes[objectID{e.Object, s.unique}]
		w.op, w.acknowledged, w.resent = op, true, len(words) > 1
		receipts := slices.Compact(slices.DeleteFunc(words, func(word string) bool { return word == client.Unknown }))
		if len(receipts) > 1 {
			c.violate(WritesOnce, e, fmt.Sprintf("was resent for %s, and got %s and then %s", s.unique, receipts[0],
				receipts[1]), op)
		}
	case hurl.Update, hurl.Delete:
		c.acknowledgeChanges(s, at, words)
	case hurl.Read, hurl.List:
		var counts bool
		members, counts = c.recordReading(s, op, words)
		if !counts {
			return
		}
	default:
		c.checkClaim(e, op, words)
	}
	c.eachHistory(s, func(h *history.History, _ string) { h.Record(s.Client, at, "return "+strings.Join(members, " ")) })
}

// recordReading takes the return of a read or a list, and reports whether it counts for the histories.
func (c *Checker) recordReading(s *clientState, op *history.Op, words []string) (members []string, counts bool) {
	switch at := op.Return.At; {
	case slices.Contains(words, client.Differently):
		c.violateAgreement(s, op)
	case slices.Contains(words, client.Everywhere):
		if c.AllowsStaleReads { // Otherwise an ordinary read follows.
			return c.recordRead(s, at, words[1:]), true
		}
	case s.entry.Role == hurl.List && c.ReadsAtHome:
		answer := client.Missing
		if slices.Contains(c.checkList(s.entry, op, words), s.unique) {
			answer = client.Found
		}
		if s.entry.Complete {
			return c.recordRead(s, at, []string{answer}), true
		}
	case s.entry.Role == hurl.List:
		if listed := c.checkList(s.entry, op, words); !c.AllowsStaleReads {
			return c.recordList(s, at, listed), true
		}
	case !c.AllowsStaleReads:
		return c.recordRead(s, at, words), true
	}
	return nil, false
}

// recordRead and recordList return the members for the history of a set. An object whose delete has been sent always
// counts as one, since it may rightly be missing.
func (c *Checker) recordRead(s *clientState, at sim.Time, words []string) (members []string) {
	w, isFound := c.writes[objectID{s.entry.Object, s.unique}], slices.Contains(words, client.Found)
	if isFound {
		w.lastRead = s.called
		c.observeFields(s, at, w, words[1:])
	}
	switch {
	case w.deletion != nil:
		c.observeExistence(s, at, w, isFound)
	case !isFound:
		w.lastRead = 0
		return nil
	}
	return []string{s.unique}
}

func (c *Checker) recordList(s *clientState, at sim.Time, listed []string) (members []string) {
	e, isListed := s.entry, map[*write]bool{}
	for _, unique := range listed {
		isListed[c.writes[objectID{e.Object, unique}]] = true
	}
	for _, w := range c.deleted {
		if w.entry.Object == e.Object && (isListed[w] || e.Complete) {
			c.observeExistence(s, at, w, isListed[w])
			if !isListed[w] {
				listed = append(listed, w.deletion.unique)
			}
		}
	}
	if !e.Complete { // It cannot show a loss, so it reads nothing back.
		return nil
	}
	for id, w := range c.writes {
		if isListed[w] {
			w.lastRead = s.called
		} else if id.kind == e.Object && w.op.Return.At < s.called && w.deletion == nil {
			w.lastRead = 0
		}
	}
	return listed
}

// checkList looks for duplicates, and returns each value once that the clients have tried to write.
func (c *Checker) checkList(e *hurl.Entry, op *history.Op, values []string) (members []string) {
	seen := map[string]bool{}
	for _, unique := range values {
		switch w := c.writes[objectID{e.Object, unique}]; {
		case w == nil:
		case seen[unique] && e.IsDraft: // Its capture may have several fields of one object.
		case seen[unique]:
			c.violate(WritesOnce, e, fmt.Sprintf("lists %s %s twice", e.Object, unique), op, w.op)
		default:
			seen[unique], members = true, append(members, unique)
		}
	}
	return members
}

func (c *Checker) checkClaim(e *hurl.Entry, op *history.Op, words []string) {
	winners := len(slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word != client.Won }))
	switch {
	case winners > 1:
		c.violate(OneClaimWins, e, fmt.Sprintf("is acknowledged to %d of %d claimants", winners, len(words)), op)
	case winners == 1:
		c.tally.Claims++
	}
}

// violate adds a violation that the first of the operations has revealed, unless the entry has such a one already.
func (c *Checker) violate(property string, e *hurl.Entry, text string, ops ...*history.Op) *Violation {
	v := &Violation{
		Property: property, Entry: e, Class: cmp.Or(e.Object, e.Route()), Text: c.describe(e) + " " + text,
		Client: ops[0].Client.Name, At: ops[0].Return.At, Ops: ops,
	}
	isSame := func(old *Violation) bool { return old.Property == v.Property && old.Class == v.Class }
	if !slices.ContainsFunc(c.violations, isSame) {
		c.violations = append(c.violations, v)
	}
	return v
}

// Violations checks the run, which is over, and returns its violations of the properties about data in order of time.
func (c *Checker) Violations() []*Violation {
	sets, _ := history.FindModel("set")
	for _, e := range c.File.Entries {
		if c.histories[e] == nil {
			continue
		}
		options := ""
		if e.Within > 0 && !c.AllowsStaleReads { // The client has waited that long before a read that counts.
			options = fmt.Sprintf("within=%dus", e.Within.Microseconds())
		}
		checker, err := sets.NewChecker(options)
		sim.Assert(err == nil, "%s: %v", c.describe(e), err)
		checker.FaultsEnd = cmp.Or(c.recovered, sim.Never)
		result, err := checker.Check(c.histories[e])
		sim.Assert(err == nil, "%s: %v", c.describe(e), err)
		if v := result.Violation; v != nil {
			c.violateByLoss(e, v)
		}
	}
	c.checkChanges()
	slices.SortStableFunc(c.violations, func(a, b *Violation) int { return cmp.Compare(a.At, b.At) })
	return c.violations
}

// violateByLoss reports a missing element. The operations of v begin with its add, and have the read that has shown it
// first if the add has not.
func (c *Checker) violateByLoss(e *hurl.Entry, v *history.Violation) {
	others := slices.DeleteFunc(slices.Clone(v.Ops), func(o *history.Op) bool { return o == v.Op })
	add := others[slices.IndexFunc(others, func(o *history.Op) bool { return o.Verb == "add" })]
	evidence := "acknowledged at " + explain.At(add.Return.At).String()
	if i := slices.IndexFunc(others, func(o *history.Op) bool { return o != add }); i >= 0 {
		evidence = "read at " + explain.At(others[i].Return.At).String()
	}
	// The object may only have been out of reach, as when a service answers 404 for any error of its database.
	if c.writes[objectID{e.Object, add.Args[1]}].lastRead >= v.Op.Return.At {
		evidence += " and which a later read finds"
	}
	c.violate(WritesStay, e, fmt.Sprintf("does not find %s %s, which was %s", e.Object, add.Args[1], evidence),
		append([]*history.Op{v.Op}, others...)...)
}
