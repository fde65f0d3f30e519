package kube

import (
	"slices"

	"gyre/internal/gosim/kube/protocol"
)

// What an object is for shows in what it does, and not in its name: whether it runs pods, finishes, or has been
// replaced. This file derives that from the owner references and the writes.

// An ownerGraph has the objects of a cluster by their owner references.
type ownerGraph struct {
	byUID      map[string]*object
	dependents map[string][]*object // by the UID of the first owner
}

// maxOwnerDepth ends a walk along owner references, which may form a cycle.
const maxOwnerDepth = 8

func (c *Checker) ownerGraph() ownerGraph {
	g := ownerGraph{map[string]*object{}, map[string][]*object{}}
	for _, o := range c.objects {
		g.byUID[o.Metadata.UID] = o
		if uid := o.ownerUID(); uid != "" {
			g.dependents[uid] = append(g.dependents[uid], o)
		}
	}
	return g
}

// ancestorOf returns the object of the workload that o is or descends from, or the zero value if there is none.
func (c *Checker) ancestorOf(o *object, g ownerGraph) protocol.Object {
	for depth := 0; o != nil && depth < maxOwnerDepth; depth++ {
		if tracked := c.exercise.byUID[o.Metadata.UID]; tracked != nil {
			return tracked.id
		}
		o = g.byUID[o.ownerUID()]
	}
	return protocol.Object{}
}

// anyInTree reports whether o or one of its descendants has a property.
func (g ownerGraph) anyInTree(o *object, has func(*object) bool) bool {
	level := []*object{o}
	for range maxOwnerDepth {
		var next []*object
		for _, o := range level {
			if has(o) {
				return true
			}
			next = append(next, g.dependents[o.Metadata.UID]...)
		}
		level = next
	}
	return false
}

// runsPods reports whether o or one of its descendants runs pods, or asks for some.
func (g ownerGraph) runsPods(o *object) bool {
	return g.anyInTree(o, func(o *object) bool {
		switch o.id.Resource {
		case "deployments", "statefulsets", "replicasets":
			return o.fields[".spec.replicas"] != "0"
		case "pods", "jobs", "cronjobs", "daemonsets":
			return !o.fields.hasFinished() && o.fields[".spec.suspend"] != "true"
		}
		return false
	})
}

// hasCompleted reports whether o or one of its descendants has succeeded, and none of them runs any more.
func (g ownerGraph) hasCompleted(o *object) bool {
	return g.anyInTree(o, func(o *object) bool { return o.fields.hasSucceeded() }) && !g.runsPods(o)
}

// isAtRest reports whether an object has completed, or the operator has scaled it to zero without being asked, as it
// may do with one that is idle.
func (c *Checker) isAtRest(o *object, g ownerGraph) bool {
	isScaledDown := func(o *object) bool {
		w := o.lastWrites[".spec.replicas"]
		return w != nil && o.fields[".spec.replicas"] == "0" && w.Writer.Role == protocol.Operator &&
			(c.exercise.lastChange == nil || w.At.Sub(c.exercise.lastChange.At) >= QuietPeriod)
	}
	return o != nil && !g.runsPods(o) && (o.fields.hasSucceeded() || g.anyInTree(o, isScaledDown))
}

// isServedRequest reports whether o looks like a request that has been answered, such as a CertificateRequest.
func (c *Checker) isServedRequest(o *object, g ownerGraph) bool {
	return isCustom(o.id.Group) && o.fields.has(".status") && len(g.dependents[o.Metadata.UID]) == 0 &&
		!c.exercise.maintained[o.id.Resource]
}

// A revisionState says whether the operator has moved a reference to or from an object.
type revisionState int

const (
	noRevision revisionState = iota
	currentRevision
	supersededRevision
)

// noteRevisions looks for a write in which the operator replaces the name of one of its objects by that of another of
// the same resource, as when a Deployment gets a new ConfigMap. That matters only once the user has changed something.
func (c *Checker) noteRevisions(w *Write) {
	if w.Writer.Role != protocol.Operator || c.exercise.lastChange == nil || len(w.Changes) == 0 {
		return
	}
	for id, o := range c.objects {
		isNamed := func(ch Change) bool { return ch.To == id.Name }
		if o.creation.Writer.Role != protocol.Operator || !slices.ContainsFunc(w.Changes, isNamed) {
			continue
		}
		for _, ch := range w.Changes {
			former := id
			former.Name = ch.From
			isStillNamed := slices.ContainsFunc(w.Changes, func(other Change) bool { return other.To == ch.From })
			if !isStillNamed && (c.objects[former] != nil || c.deleted[former]) {
				c.revisions[former], c.revisions[id] = supersededRevision, currentRevision
			}
		}
	}
}
