package operator

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/kubectl"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/kube/workload"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
)

// This file carries out the directives that have a kubectl command.

// A neighbor is a command that somebody other than the user keeps in effect.
type neighbor struct {
	kubectl.Command
	isAtAdmission bool
}

// sourceKey returns the key in protocol.Setup.Sources of the manifests that a step applies or deletes.
func sourceKey(d *harness.Directive) string {
	if kube.IsCommand(d.Verb) { // The object may be too long for a command.
		return fmt.Sprintf("%x", sha256.Sum256([]byte(d.Word)))
	}
	return d.Word
}

// userCommand returns what the control plane must do for a step of the workload other than that of a neighbor.
func userCommand(d *harness.Directive) protocol.Command {
	if d.Verb == kube.Delete {
		return protocol.Command{Delete: d.Word}
	}
	if c, err := workload.CommandOf(d); d.Verb == kube.Kubectl && err == nil && c.Verb != kubectl.Apply {
		return protocol.Command{Call: c.Call()}
	}
	return protocol.Command{Apply: sourceKey(d)}
}

// addNeighbor carries out a neighbor or an admission directive.
func (c *clusterRun) addNeighbor(d *harness.Directive) {
	command, _ := workload.CommandOf(d) // Direct has checked it
	n := neighbor{command, d.Verb == kube.Admission}
	c.neighbors = append(c.neighbors, n)
	c.startNeighbor(n)
}

// startNeighbor puts a neighbor's command into effect, also after a crash of the control plane.
func (c *clusterRun) startNeighbor(n neighbor) {
	if n.isAtAdmission {
		resource, _, _ := strings.Cut(n.Resource, ".")
		if !strings.HasSuffix(resource, "s") {
			resource = kubectl.Plural(resource)
		}
		a := &protocol.Admission{Resource: resource, Namespace: n.Namespace, Name: n.Name}
		if n.Verb == kubectl.Label {
			a.Labels = map[string]string{n.Key: n.Value}
		} else {
			a.Annotations = map[string]string{n.Key: n.Value}
		}
		c.send(protocol.Command{Admit: a})
	}
	c.send(protocol.Command{Neighbor: n.Call()})
}

// informNeighbors makes the neighbors of an object repeat their commands after a write of the operator. A command whose
// effect is still there writes nothing.
func (c *clusterRun) informNeighbors(w *kube.Write) {
	for _, n := range c.neighbors {
		switch {
		case !n.Names(w.Object, ""):
		case n.isAtAdmission:
			c.hasAdmitted = true
		case w.Writer.Role == protocol.Operator && w.Effect != kube.Deletes:
			c.soon(func() { c.send(protocol.Command{Neighbor: n.Call()}) })
		}
	}
}

// skipRefusedCommand goes on with the workload after the server has refused the kubectl command at the head of the
// queue, as validation may do with an edit. It returns a line for the trace.
func (c *clusterRun) skipRefusedCommand(f *protocol.Failure) string {
	text := scenario.FormatDirective(c.queue[0])
	c.world.Timeline.Skip(text, cli.Printable("the API server refuses it: "+f.Message))
	// A reference is of no use if one of its objects has not been applied.
	if f.IsMissing || c.plan.IsReferenceRun && f.Manifest != protocol.CallID {
		c.missing = cli.Printable(text + " fails: " + f.Message)
	}
	c.queue, c.busy, c.obstacle, c.hasRefusedStep = c.queue[1:], false, nil, true
	c.soon(c.sendWorkload)
	return "the API server refuses the command: " + f.Message
}

// doubtMissingObject leaves a run without a verdict if one of its commands has named an object that does not exist.
func (c *clusterRun) doubtMissingObject() {
	if outcome := &c.world.Judge.Outcome; c.missing != "" && outcome.Undecided == "" {
		outcome.Undecided, outcome.UndecidedKind = c.missing, expect.Untested
	}
}
