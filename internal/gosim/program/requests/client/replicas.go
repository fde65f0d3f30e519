package client

import (
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// This file reads each acknowledged object back at all nodes that must have it, and waits for them to converge.

func (c *client) comparesReplicas() bool { return c.AllowsStaleReads || c.Replicas != nil }

// A poll has the replies of several nodes to one reading.
type poll struct {
	*reading
	replies []*reply
}

func (c *client) poll(again *reading, nodes []string) poll {
	var all []request
	for _, node := range nodes {
		all = append(all, request{again.entry, c.vars(again.vars), []string{node}})
	}
	return poll{again, c.sendAll(all)}
}

// answer returns what a reply says about the object of the reading, or "" if the node has not served the request.
func (again *reading) answer(r *reply) string {
	switch {
	case !r.isAnswer():
		return ""
	case !r.ok(), r.entry.Role == hurl.List && !slices.Contains(r.listed(), hurl.Text(again.vars[hurl.Unique])):
		return Missing
	}
	return r.found()
}

// answers returns the distinct answers of the nodes that have served the request.
func (p poll) answers() (all []string) {
	for _, r := range p.replies {
		if answer := p.answer(r); answer != "" && !slices.Contains(all, answer) {
			all = append(all, answer)
		}
	}
	return all
}

// isBehind reports whether an answer lacks an acknowledged change. Nodes that have all just restarted may agree on one.
func (o *object) isBehind(answer string) bool {
	if answer == Missing {
		return !o.mayBeGone
	}
	return o.isGone || slices.ContainsFunc(strings.Fields(answer), func(word string) bool {
		return slices.Contains(o.overwritten, word)
	})
}

// canShowLoss reports whether the reading must find its object, unless that is deleted.
func (again *reading) canShowLoss() bool {
	e := again.entry
	return again.object.acknowledged && (e.Role == hurl.Read || e.Complete) && (!e.IsDraft || again.seen)
}

// compareReplicas gives the nodes half of the time that is left to converge, unless a read has promised less.
func (c *client) compareReplicas() {
	const startupTime = 15 * time.Second // for a node that does not serve reads yet
	began, patience := time.Now(), time.Until(c.end)/2
	isSilent := map[string]bool{} // Each further request to such a node could cost a timeout.
	c.timeout = min(usualTimeout, c.recoveryTimeout())
	defer func() { c.timeout = c.recoveryTimeout() }()
	for _, again := range c.readings {
		if !again.canShowLoss() {
			continue
		}
		e, holders := again.entry, c.holders(idOf(again.entry, again.vars))
		for pause := time.Second / 4; ; pause *= 2 {
			p := c.pollUntilServed(again, holders, isSilent)
			answers, limit := p.answers(), time.Duration(0)
			switch {
			case e.Within == 0 && (len(answers) > 1 || again.object.isBehind(answers[0])):
				limit = patience
			case len(answers) == 1 && !again.object.isBehind(answers[0]) && slices.ContainsFunc(p.replies, c.failsDuty):
				limit = patience
			case slices.ContainsFunc(p.replies, func(r *reply) bool { return !r.isServed() }):
				limit = min(startupTime, patience)
			}
			left := limit - time.Since(began)
			if left <= 0 {
				c.sayPoll(p, isSilent, limit == patience)
				break
			}
			time.Sleep(min(pause, left))
		}
	}
}

// failsDuty reports whether a node has done less for a read than it must after the faults.
func (c *client) failsDuty(r *reply) bool {
	return !r.isAnswer() && slices.Contains(c.MustServe, r.node) ||
		r.response == nil && slices.Contains(c.MustRespond, r.node)
}

// pollUntilServed repeats a poll until some node serves it. Only its first attempt leaves out the silent nodes.
func (c *client) pollUntilServed(again *reading, holders []string, isSilent map[string]bool) (p poll) {
	nodes := slices.DeleteFunc(slices.Clone(holders), func(node string) bool { return isSilent[node] })
	c.retry(func() *reply {
		if obstacle := c.logIn(); obstacle != nil {
			return obstacle
		}
		if len(nodes) == 0 {
			nodes = holders
		}
		c.call(again.entry, again.vars)
		p, nodes = c.poll(again, nodes), nil
		if len(p.answers()) == 0 {
			c.moveOn() // A session may be valid only at the node of its login.
			return p.replies[0]
		}
		return nil
	})
	return p
}

// sayPoll prints the last poll of a reading, and notes which nodes have been silent in it.
func (c *client) sayPoll(p poll, isSilent map[string]bool, hasWaited bool) {
	answers := p.answers()
	for _, r := range p.replies {
		isSilent[r.node] = r.response == nil
		if answer := p.answer(r); hasWaited && c.failsDuty(r) {
			c.say("failing", r.node, r)
		} else if answer == "" {
			c.say("unserved", r.node, r)
		} else if len(answers) > 1 {
			c.say("answer", r.node, answer)
		}
	}
	if len(answers) > 1 {
		c.say("return", Differently)
	} else {
		c.say("return", Everywhere, answers[0])
	}
}
