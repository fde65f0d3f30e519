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
	if len(c.file.UpdatedAndDeleted()) > 0 {
		c.probeDeletes(deleted, c.round())
	}
	if len(c.Candidates) > 1 {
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
// may also refuse the reads, as a follower does.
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
