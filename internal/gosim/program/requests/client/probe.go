package client

import (
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
)

// This file has the experiments with which a dry run finds out what the other runs may expect of the service.

// usualLag is how long a dry run lets a read lag behind if there are several nodes.
const usualLag = 10 * time.Second

func (c *client) lag(e *hurl.Entry) time.Duration {
	if e.Within == 0 && len(c.Candidates) > 1 {
		return usualLag
	}
	return e.Within
}

// probe runs the experiments after a round that has deleted its objects. Its own rounds are like those after the
// faults: they overlap nothing and delete nothing.
func (c *client) probe(deleted *round) {
	for _, e := range c.file.Entries {
		if c.reported[e] && !e.IsDraft {
			return
		}
		c.reported[e] = true // A quota may end the further rounds.
	}
	c.say("probing")
	c.DryRun, c.isRecovering = false, true
	// The experiments take a while, in which a node may break.
	if c.IsFourthModel && len(c.Candidates) > 1 && len(c.readings) > 0 {
		c.pollReaders(c.readings[0], c.Candidates)
	}
	if len(c.file.UpdatedAndDeleted()) > 0 {
		c.probeDeletes(deleted, c.round())
	}
	switch {
	case len(c.Candidates) < 2:
	case c.IsFourthModel:
		c.probeSharing()
	default:
		c.probeReplicas()
	}
}

// probeDeletes updates the objects that have been deleted. A delete is final unless that creates the object again, or
// changes the next object, which has got its ID.
func (c *client) probeDeletes(deleted, next *round) {
	for _, name := range c.file.UpdatedAndDeleted() {
		old, successor := deleted.objects[name], next.objects[name]
		if old == nil || !old.isGone || old.lastUpdate.entry == nil || successor == nil || !successor.acknowledged {
			continue
		}
		update := old.withValue(old.lastUpdate)
		c.send(update.entry, update.vars)
		showsUpdate := func(again *reading) bool {
			if again.object != old && again.object != successor {
				return false
			}
			time.Sleep(c.lag(again.entry))
			return again.misfit(c.send(again.entry, c.vars(again.vars))) != ""
		}
		if !slices.ContainsFunc(c.readings, showsUpdate) {
			c.say("final", name)
		}
	}
}

// probeReplicas writes objects, and prints the nodes that miss none of them in the end. One of the client's own nodes
// may also refuse the reads, as a follower does. Only the third model uses it.
func (c *client) probeReplicas() {
	// A node that has two thirds of all objects has so many by chance in one of 16,000 services.
	const objects, patience = 24, 2 * time.Minute
	for range objects {
		c.round()
	}
	var replicas []string
	nodes, deadline := slices.Clone(c.Candidates), time.Now().Add(patience)
	for _, again := range c.readings {
		if !again.canShowLoss() || again.object.mayBeGone {
			continue
		}
		for pause := time.Second / 4; len(nodes) > 1; pause *= 2 {
			replicas = nil
			for _, r := range c.poll(again, nodes).replies {
				answer := again.answer(r)
				refuses := answer == "" && r.response != nil && !c.asksForLogin(r)
				if strings.HasPrefix(answer, Found) && r.namesUnique || refuses && slices.Contains(c.Nodes, r.node) {
					replicas = append(replicas, r.node)
				}
			}
			if len(replicas) == len(nodes) || !time.Now().Before(deadline) {
				nodes = replicas
				break
			}
			time.Sleep(min(pause, time.Until(deadline)))
		}
	}
	c.say("replicas", strings.Join(replicas, " "))
}

// probeSharing writes objects at each node that takes them, and prints which nodes come to have any of them and which
// decline to serve them. A bug that loses most copies thus cannot pass for sharding.
func (c *client) probeSharing() {
	const objects, patience = 24, 2 * time.Minute
	c.timeout = hurriedTimeout // Several nodes may hang.
	for i := range c.Nodes {
		for range max(2, objects/len(c.Nodes)) {
			c.node = i
			if r := c.roundAtNode(); !slices.ContainsFunc(c.file.Entries, r.creates) {
				break
			}
		}
	}
	c.timeout = usualTimeout
	deadline := time.Now().Add(patience)
	for _, home := range c.Nodes {
		seen := c.survey(home)
		isInDoubt := func(node string) bool { return !seen[node].finds || seen[node].refuses }
		for pause := time.Second; len(seen) > 0 && slices.ContainsFunc(c.Candidates, isInDoubt); pause *= 4 {
			if !time.Now().Before(deadline) {
				break
			}
			time.Sleep(min(pause, time.Until(deadline)))
			seen = c.survey(home)
		}
		c.saySharing(home, seen)
	}
}

// pollReaders sends a read to some nodes, and returns their replies. If several nodes serve it, they cannot all be the
// leader, so each of them owes reads from then on.
func (c *client) pollReaders(again *reading, nodes []string) []*reply {
	replies := c.poll(again, nodes).replies
	var serving []string
	for _, r := range replies {
		if r.response != nil && again.answer(r) != "" && !r.isRedirected {
			serving = append(serving, r.node)
		}
	}
	if len(serving) > 1 {
		c.readers = append(c.readers, serving...)
	}
	return replies
}

// A conduct says what a node has done for at least one of some reads.
type conduct struct {
	finds, misses, refuses, redirects, hangs bool
	wantsLogin, fails                        bool // how it has refused
}

// survey reads the objects of one node at all candidates.
func (c *client) survey(home string) map[string]conduct {
	seen := map[string]conduct{}
	for _, again := range c.readings {
		nodes := slices.DeleteFunc(slices.Clone(c.Candidates), func(node string) bool { return seen[node].hangs })
		if !again.canShowLoss() || again.object.mayBeGone || c.homes[idOf(again.entry, again.vars)] != home ||
			len(nodes) == 0 {
			continue
		}
		c.logIn() // The session may have expired during the wait.
		for _, r := range c.pollReaders(again, nodes) {
			node := seen[r.node]
			switch answer := again.answer(r); {
			case r.response == nil:
				node.hangs = !r.isUnsent()
			case answer == "":
				node.refuses, node.wantsLogin, node.fails = true, c.asksForLogin(r), !r.isServed()
			case answer != Missing && r.namesUnique:
				node.finds = true
			default:
				node.misses = true
			}
			node.redirects = node.redirects || r.isRedirected && r.response != nil &&
				!strings.Contains(r.node+"/", "//"+r.response.Request.URL.Host+"/")
			seen[r.node] = node
		}
	}
	return seen
}

// saySharing prints the result of a survey. One of the client's own nodes that serves no reads counts as a follower,
// unless the service has shards, to any of which it might belong.
func (c *client) saySharing(home string, seen map[string]conduct) {
	hasShards := slices.ContainsFunc(c.Nodes, func(node string) bool { return seen[node].misses && !seen[node].finds })
	var sharers []string
	for _, name := range c.Candidates {
		node := seen[name]
		follows := (node.hangs || node.refuses && !node.wantsLogin) && !hasShards && slices.Contains(c.Nodes, name)
		if name == home || node.finds || follows {
			sharers = append(sharers, name)
		}
		isStated := slices.ContainsFunc(c.ReplicaSets, func(set []string) bool {
			return slices.Contains(set, home) && slices.Contains(set, name)
		})
		hasBroken := node.fails && slices.Contains(c.readers, name)
		declines := (node.refuses || node.redirects) && !hasBroken
		if declines && (isStated || c.ReplicaSets == nil && slices.Contains(sharers, name)) {
			c.say("declines", name)
		}
	}
	if len(sharers) > 1 {
		c.say("shares", strings.Join(sharers, " "))
	}
}
