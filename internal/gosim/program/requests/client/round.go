package client

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// A round is one pass through the file.
type round struct {
	number   int
	vars     hurl.Vars // the unique value, and the captures
	objects  map[string]*object
	answered bool   // some request has had a response
	obstacle *reply // the first that shows that the service has not recovered

	replies      map[*hurl.Entry]*reply
	firstFailure *reply
	lacksDelete  bool      // one has been left out
	deletes      []request // those that are left for later, with the captures that they would have had
}

// An object is what one write may have created.
type object struct {
	acknowledged bool
	// These say that an attempt to write it, or an update, has got no answer and may yet take effect.
	mayBeRewritten, mayBeUpdated bool
	mayBeGone                    bool // its delete has been sent
	isGone                       bool // its delete has been acknowledged

	updates int               // that have been sent
	fields  map[string]string // the values that were last acknowledged
	// These have words FIELD=VALUE: those that were acknowledged, and those that a later update has replaced.
	assigned, overwritten []string

	lastUpdate request
	lastRead   *reading
}

// A reading is a read or a list that can be repeated after the faults.
type reading struct {
	entry  *hurl.Entry
	vars   hurl.Vars // of its round
	object *object
	seen   bool
}

func (c *client) roundAtNode() *round {
	c.rounds++
	r := &round{
		number: c.rounds,
		vars:   hurl.Vars{hurl.Unique: c.unique(c.rounds)}, objects: map[string]*object{}, replies: map[*hurl.Entry]*reply{},
	}
	r.obstacle = c.logIn()
	if r.obstacle != nil {
		r.answered, r.firstFailure = r.obstacle.response != nil, r.obstacle
		return r
	}
	var last *reply
	for _, e := range c.file.Entries {
		if e.Role == hurl.Setup || e.Role == hurl.Login {
			continue
		}
		result := c.perform(e, r)
		for _, capture := range e.Captures { // An earlier entry's value is about something else.
			delete(r.vars, capture.Name)
		}
		if result == nil {
			continue
		}
		if result.ok() {
			maps.Copy(r.vars, result.Captured)
			c.acknowledged[e] = true
		} else {
			r.firstFailure = cmp.Or(r.firstFailure, result)
		}
		r.replies[e] = result
		last, r.answered = result, r.answered || result.response != nil
		// A draft that changes something may fail for reasons of its own, such as a value that must not repeat.
		isOwed := c.served[e] && (!e.IsDraft || e.Method == http.MethodGet) || !e.IsDraft && e.Role != hurl.Load
		// A fault may strike before the first response, but the dry run has shown that such an entry is served.
		isOwed = isOwed || c.IsFourthModel && !e.IsDraft && e.Method == http.MethodGet && e.Expects(http.StatusOK) &&
			!e.Expects(result.status())
		if isOwed && !result.isServed() {
			r.obstacle = cmp.Or(r.obstacle, result)
		}
	}
	if !r.answered {
		r.obstacle = cmp.Or(r.obstacle, last)
	}
	return r
}

// perform runs an entry as its role says. It returns nil if the entry lacks a capture.
func (c *client) perform(e *hurl.Entry, r *round) *reply {
	vars := c.vars(r.vars)
	vars[hurl.Claimant] = ""
	switch {
	case r.replies[e] != nil: // It has raced with an earlier update.
		return r.replies[e]
	case e.Lacks(vars) != "", e.Role == hurl.Load && r.lacksDelete: // Such a request may count on the delete.
		return nil
	}
	switch e.Role {
	case hurl.Write:
		r.objects[e.Object] = &object{fields: map[string]string{}}
		return c.write(e, vars, r.objects[e.Object])
	case hurl.Update:
		return c.update(e, vars, r)
	case hurl.Delete:
		if c.IsFourthModel && !c.deletes() {
			r.deletes = append(r.deletes, request{entry: e, vars: maps.Clone(r.vars)})
		}
		result := c.remove(e, vars, r)
		c.planRepeat(r, []request{{entry: e, vars: vars}}, result)
		r.lacksDelete = r.lacksDelete || result == nil || c.pattern() != sequential && !result.ok()
		return result
	case hurl.Read, hurl.List:
		if r.objects[e.Object] == nil {
			return nil
		}
		again := &reading{entry: e, vars: maps.Clone(r.vars), object: r.objects[e.Object]}
		c.readings = append(c.readings, again)
		if e.Role == hurl.Read {
			again.object.lastRead = again
		}
		if c.DryRun {
			return c.tryReading(again)
		}
		return c.read(again, false)
	case hurl.Claim:
		return c.claim(e, vars)
	default:
		return c.sendInRound(e, vars)
	}
}

// sendInRound sends an entry once, and reports a mismatch if that may be a mistake in the file or in the service.
func (c *client) sendInRound(e *hurl.Entry, vars hurl.Vars) (r *reply) {
	if c.DryRun {
		r = c.sendOnceUp(e, vars)
	} else {
		r = c.send(e, vars)
	}
	hasWorked := e.Role == hurl.Load && !e.IsDraft && c.matched[e] && r.response != nil && c.loggedIn
	mayBeStale := c.AllowsStaleReads && e.Method == http.MethodGet && r.isServed()
	if !r.ok() && (c.DryRun || hasWorked && !mayBeStale) {
		c.mismatch(e, r.String())
	}
	c.matched[e] = c.matched[e] || r.ok()
	return r
}

func (c *client) call(e *hurl.Entry, vars hurl.Vars, assignments ...string) {
	c.say(callLine(e, vars, assignments...))
}

func callLine(e *hurl.Entry, vars hurl.Vars, assignments ...string) string {
	what := strings.Join(append([]string{string(e.Role), e.Object}, assignments...), " ")
	return fmt.Sprintf("call %s %s line=%d", strings.TrimSpace(what), vars[hurl.Unique], e.Line)
}

func returnLine(words []string) string {
	return strings.Join(append([]string{"return"}, words...), " ")
}

// write returns the first attempt that is acknowledged, or else the last one.
func (c *client) write(e *hurl.Entry, vars hurl.Vars, o *object) *reply {
	const maxAttempts, period, concurrent, afterSuccess = 4, 4, 2, 3
	c.call(e, vars)
	resends := e.Idempotent && !c.DryRun
	var attempts []*reply
	if resends && c.rounds%period == concurrent {
		attempts = c.sendAtOnce(e, vars, vars)
	} else {
		attempts = []*reply{c.sendInRound(e, vars)}
	}
	for resends && len(attempts) < maxAttempts && !slices.ContainsFunc(attempts, (*reply).ok) && c.loggedIn {
		time.Sleep(time.Second << (len(attempts) - 1))
		attempts = append(attempts, c.send(e, vars))
	}
	first := slices.IndexFunc(attempts, (*reply).ok)
	if first < 0 {
		return attempts[len(attempts)-1]
	}
	if resends && c.rounds%period == afterSuccess {
		attempts = append(attempts, c.send(e, vars))
	}
	words := []any{"return"}
	for _, r := range attempts {
		o.acknowledged, o.mayBeRewritten = true, o.mayBeRewritten || c.isInDoubt(r)
		words = append(words, r.receipt())
	}
	c.say(words...)
	return attempts[first]
}

// receipt returns, as one word, what an attempt to write has captured.
func (r *reply) receipt() string {
	if !r.ok() {
		return Unknown
	}
	values := url.Values{}
	for name, value := range r.Captured {
		values.Set(name, hurl.Text(value))
	}
	return cmp.Or(values.Encode(), "ok")
}

// read runs a read or a list. That a draft does not find its object is reported only if mustTell is set, since the
// service may well answer so while its database is away.
func (c *client) read(again *reading, mustTell bool) *reply {
	e, vars := again.entry, c.vars(again.vars)
	c.call(e, vars)
	offset := 0
	if !c.AllowsStaleReads { // Every node must have the latest change, so they take turns.
		offset = c.rounds
	}
	r := c.sendAll([]request{{e, vars, c.route(e, vars, offset)}})[0]
	switch {
	case r.ok() && e.Role == hurl.List:
		c.say(returnLine(r.listed()))
	case r.ok():
		again.seen = true
		c.say("return", r.found())
	case e.Role == hurl.Read && r.showsAbsence() && (!e.IsDraft || mustTell):
		c.say("return", Missing)
	}
	return r
}

// found returns the words for a read that has found its object.
func (r *reply) found() string {
	words := []string{Found}
	for _, name := range r.entry.Fields {
		words = append(words, name+"="+r.field(name))
	}
	return strings.Join(words, " ")
}

var uniqueValue = regexp.MustCompile(`u\d+r\d+x`)

// listed returns the unique values in the reply to a list. An element may mention its value more than once.
func (r *reply) listed() (values []string) {
	captured := r.Captured[r.entry.Object]
	elements, isList := hurl.Elements(captured)
	if !isList {
		return uniqueValue.FindAllString(hurl.Text(captured), -1)
	}
	for _, element := range elements {
		values = append(values, slices.Compact(slices.Sorted(slices.Values(uniqueValue.FindAllString(element, -1))))...)
	}
	return values
}

// claim returns the reply of a winner, or else the first.
func (c *client) claim(e *hurl.Entry, vars hurl.Vars) *reply {
	copies := make([]hurl.Vars, e.Copies)
	for i := range copies {
		copies[i] = maps.Clone(vars)
		copies[i][hurl.Claimant] = fmt.Sprint(vars[hurl.Unique], i+1)
	}
	switch {
	case c.DryRun && c.rounds > 1: // The first round may have taken all there is.
		return c.send(e, copies[0])
	case c.DryRun:
		return c.sendInRound(e, copies[0])
	}
	c.call(e, vars)
	replies, words := c.sendAtOnce(e, copies...), []any{"return"}
	for _, r := range replies {
		switch {
		case r.ok():
			words = append(words, Won)
		case r.isServed():
			words = append(words, Lost)
		default:
			words = append(words, Unknown)
		}
	}
	c.say(words...)
	if i := slices.IndexFunc(replies, (*reply).ok); i >= 0 {
		return replies[i]
	}
	return replies[max(0, slices.IndexFunc(replies, (*reply).isServed))] // A loser may get a server error.
}

// readBack repeats each read whose object must exist, and the last request of each list, until the answer is clear.
func (c *client) readBack() {
	const draftPatience = time.Minute
	var within time.Duration
	last := map[*hurl.Entry]*reading{}
	for _, again := range c.readings {
		within, last[again.entry] = max(within, again.entry.Within), again
	}
	time.Sleep(within + time.Millisecond)
	if c.comparesReplicas() {
		c.compareReplicas()
	}
	if c.AllowsStaleReads {
		return
	}
	began := time.Now()
	for _, again := range c.readings {
		e := again.entry
		isOwed := again.seen || again.object.acknowledged && !e.IsDraft
		if e.Role == hurl.List {
			isOwed = last[e] == again && !e.IsDraft || c.ReadsAtHome && again.canShowLoss()
		}
		if !isOwed {
			continue
		}
		c.retry(func() *reply {
			if obstacle := c.logIn(); obstacle != nil {
				return obstacle
			}
			mustTell := !e.IsDraft || again.object.isGone || time.Since(began) > draftPatience
			if r := c.read(again, mustTell); !r.ok() && (e.Role == hurl.List || !r.showsAbsence() || !mustTell) {
				return r
			}
			return nil
		})
	}
}
