package client

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// This file lets the requests for one object overlap. Each is an operation of its own in the history.

// A pattern says which requests overlap in a round.
type pattern int

const (
	// Updates overlap each other and the delete, and a read begins just after them.
	changesFirst pattern = iota
	// An update empties any cache. Then a read, which would fill it, begins just before the next change.
	readFirst
	sequential

	// Each pattern has a round with deletes and one without.
	roundsPerCycle = 2 * int(sequential+1)
)

func (c *client) pattern() pattern {
	if c.DryRun || c.isRecovering || c.isEarlierModel {
		return sequential
	}
	return pattern((c.rounds - 1) % roundsPerCycle / 2)
}

// overlappingRead returns a read that can overlap a change: the last that the round has sent for the object, or else
// the next in the file, unless that would overtake a request whose capture it uses.
func (c *client) overlappingRead(change request, o *object) []request {
	again := o.lastRead
	rest := c.file.From(change.entry)
	for i, e := range rest {
		if again == nil && e.Role == hurl.Read && e.Object == change.entry.Object && e.Lacks(change.vars) == "" &&
			!slices.ContainsFunc(rest[:i], e.UsesCaptureOf) {
			again = &reading{entry: e, vars: change.vars}
		}
	}
	if again == nil {
		return nil
	}
	vars := c.vars(again.vars)
	return []request{{again.entry, vars, c.route(again.entry, vars, c.rounds+c.rounds/roundsPerCycle)}}
}

// overlap sends requests for an object concurrently, and returns their replies. Each step begins a little after the one
// before it, by a time that varies, since a handler's round trips to its store take an unknown time.
func (c *client) overlap(o *object, steps ...[]request) []*reply {
	gaps := [...]time.Duration{100 * time.Microsecond, 5 * time.Millisecond, time.Millisecond, 2 * time.Millisecond}
	gap := gaps[(c.ID+c.rounds/roundsPerCycle)%len(gaps)]
	var all []request
	var delays []time.Duration
	for i, step := range steps {
		for _, q := range step {
			all, delays = append(all, o.withValue(q)), append(delays, time.Duration(i)*gap)
		}
	}
	replies := make([]*reply, len(all))
	var mu sync.Mutex
	say := func(words ...any) {
		mu.Lock()
		defer mu.Unlock()
		c.say(words...)
	}
	var senders sync.WaitGroup
	for i, q := range all {
		senders.Go(func() {
			time.Sleep(delays[i])
			tag := fmt.Sprint(OpTag, i+1)
			say(callLine(q.entry, q.vars, q.assignments()...), tag)
			r := c.deliver(q)
			replies[i] = r
			switch {
			case r.ok() && q.entry.Role == hurl.Read:
				say("return", r.found(), tag)
			case r.ok():
				say(returnLine(q.assignments()), tag)
			case r.isAnswer() && o.lastRead != nil && !q.entry.IsDraft: // A read that is ahead of its place may miss.
				say("return", Missing, tag)
			}
		})
	}
	senders.Wait()
	for _, r := range replies {
		c.learn(r)
	}
	c.noteChanges(o, all, replies)
	return replies
}
