package expect

import (
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
)

// traits returns what the experiments of a dry run have shown. A trait counts only if all clients that it concerns have
// seen it, so nodes that copy data in one direction are no replicas.
func (j *Judge) traits() (t scenario.Traits) {
	clients := slices.DeleteFunc(slices.Clone(j.hosts), func(h *Host) bool {
		return h.group.Requests == nil || j.StaysDown(h)
	})
	for _, h := range clients {
		c := j.checkerOf(h)
		if len(j.plan.NodesOf(c.File)) > 1 {
			t = t.Or(scenario.Traits{Replicas: [][]string{}})
		}
		replicas := c.Replicas[h.name]
		isReplica := func(node string) bool { return slices.Contains(replicas, node) }
		disagrees := func(other *Host) bool {
			return j.checkerOf(other) == c && slices.ContainsFunc(other.group.Requests.Nodes, isReplica) &&
				!slices.Equal(c.Replicas[other.name], replicas)
		}
		isKnown := slices.ContainsFunc(slices.Concat(t.Replicas...), isReplica)
		if len(replicas) > 1 && !isKnown && !slices.ContainsFunc(clients, disagrees) {
			t.Replicas = append(t.Replicas, replicas)
		}
		for _, name := range c.File.UpdatedAndDeleted() {
			t = t.Or(scenario.Traits{FinalDeletes: []string{}})
			doubts := func(other *Host) bool {
				c := j.checkerOf(other)
				return slices.Contains(c.File.UpdatedAndDeleted(), name) && !slices.Contains(c.FinalDeletes[other.name], name)
			}
			if !slices.Contains(t.FinalDeletes, name) && !slices.ContainsFunc(clients, doubts) {
				t.FinalDeletes = append(t.FinalDeletes, name)
			}
		}
	}
	if j.plan.ClientVersion() >= 4 {
		t.Replicas, t.SeenReplicas = nil, t.Replicas
	}
	return t
}

// staleReadAdvice returns the end of a violation's text if a line of the scenario would allow its read, or else "".
func (j *Judge) staleReadAdvice(c *requests.Checker, v *requests.Violation) string {
	aboutReads := []string{requests.WritesStay, requests.UpdatesStay, requests.DeletesStay}
	if !slices.Contains(aboutReads, v.Property) || !j.plan.LeavesConsistencyOpen(c.File) {
		return ""
	}
	return `; if reads may be stale, add the line "replicas ` + strings.Join(j.plan.NodesOf(c.File), ",") + `"`
}

// noteExemptions tells the user which checks the traits of the service have turned off.
func (j *Judge) noteExemptions(c *requests.Checker) {
	p := j.plan
	if p.ClientVersion() < 3 {
		return
	}
	nodes := p.NodesOf(c.File)
	alone := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return p.ReplicasOf(node) != nil })
	if len(nodes) > 1 && len(alone) > 0 {
		j.AddCaveat("not compared, since they are not seen to share their data without faults (a replicas line says " +
			"that they must): " + cli.Printable(strings.Join(alone, ", ")))
	}
	for _, node := range c.Unserved {
		j.AddCaveat(cli.Printable(node) + " is not compared where it serves no read after the faults")
	}
	if c.ReadsAtHome && len(alone) < len(nodes) {
		j.AddCaveat(`until the end, objects are read only where they were changed, unless you add "expect linearizable"`)
	}
	if c.AllowsStaleReads {
		j.AddCaveat(`reads may be stale until the end, unless you add "expect linearizable"`)
	}
	for _, name := range c.File.UpdatedAndDeleted() {
		if !slices.Contains(p.Traits.FinalDeletes, name) {
			j.AddCaveat("no update of " + name + " overlaps its delete, since it may rightly create the object again or " +
				"reach another")
		}
	}
}
