package expect

import (
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
)

// traits returns what the experiments of a dry run have shown. A final delete, or a replica in the third model, counts
// only if all clients that it concerns have seen it.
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
	if j.plan.ClientVersion() >= 4 && slices.ContainsFunc(j.senders, j.hasSeveralNodes) {
		t.Replicas, t.SeenReplicas = nil, j.seenReplicas()
		t.Readers = j.readers(j.plan.Traits.Or(t).ReplicaSets())
	}
	return t
}

func (j *Judge) hasSeveralNodes(c *requests.Checker) bool { return len(j.plan.Candidates(c.File)) > 1 }

// seenReplicas returns the sets of nodes that are connected by shared writes.
func (j *Judge) seenReplicas() [][]string {
	sets := [][]string{}
	for _, c := range j.senders {
		for _, nodes := range c.Shares {
			sets = slices.DeleteFunc(sets, func(set []string) bool {
				overlaps := slices.ContainsFunc(set, func(node string) bool { return slices.Contains(nodes, node) })
				if overlaps {
					nodes = slices.Concat(nodes, set)
				}
				return overlaps
			})
			sets = append(sets, slices.Compact(slices.Sorted(slices.Values(nodes))))
		}
	}
	return sets
}

// readers returns the replicas that must serve reads. Only a refusal excuses one, and silence does not. Nor does a
// refusal if the scenario names the replicas and several of them serve reads, since those cannot all be leaders.
func (j *Judge) readers(sets [][]string) []string {
	declines := func(node string) bool {
		return j.plan.MayBeDown(node) ||
			slices.ContainsFunc(j.senders, func(c *requests.Checker) bool { return slices.Contains(c.Decliners, node) })
	}
	all := []string{}
	for _, set := range sets {
		readers := slices.DeleteFunc(slices.Clone(set), declines)
		if len(readers) > 1 && j.plan.Traits.Replicas != nil {
			readers = set
		}
		all = append(all, readers...)
	}
	return all
}

// excusedFromReads returns the replicas that only their own behaviour excuses from serving reads. No experiment tells
// such a follower from a node that has never worked.
func (j *Judge) excusedFromReads(c *requests.Checker) []string {
	p := j.plan
	if p.ClientVersion() < 4 || !p.Traits.HasLearnedReaders() {
		return nil
	}
	return slices.DeleteFunc(p.Candidates(c.File), func(node string) bool {
		return p.ReplicasOf(node) == nil || p.MayBeDown(node) || slices.Contains(p.Traits.Readers, node)
	})
}

// uncompared returns the nodes of a file whose data is compared with that of no other.
func (j *Judge) uncompared(c *requests.Checker) []string {
	p := j.plan
	if p.ClientVersion() < 4 || !j.hasSeveralNodes(c) {
		return nil
	}
	return slices.DeleteFunc(p.Candidates(c.File), func(node string) bool {
		replicas := p.ReplicasOf(node)
		readers := p.Traits.ReadersAmong(replicas)
		return replicas == nil && p.Traits.Replicas != nil || len(readers) > 1 && slices.Contains(readers, node)
	})
}

// unchecked names the checks that the behaviour of the service has turned off, or that need a promise which the
// scenario lacks. A bug could hide behind either, so the verdict names them.
func (j *Judge) unchecked(c *requests.Checker) (checks []string) {
	t := j.plan.Traits
	if nodes := j.excusedFromReads(c); len(nodes) > 0 {
		checks = append(checks, "reads at "+strings.Join(nodes, ","))
	}
	if nodes := j.uncompared(c); len(nodes) == len(j.plan.Candidates(c.File)) {
		checks = append(checks, "replication")
	} else if len(nodes) > 0 {
		checks = append(checks, "replication to "+strings.Join(nodes, ","))
	}
	for _, name := range c.File.UpdatedAndDeleted() {
		if t.HasLearnedDeletes() && !slices.Contains(t.FinalDeletes, name) {
			checks = append(checks, "updates after deletes")
		}
	}
	if len(ofAge(j.excusedRefusals, false)) > 0 {
		checks = append(checks, "recovery of writes")
	}
	if len(ofAge(j.excusedRefusals, true)) > 0 {
		checks = append(checks, "changes of old objects")
	}
	if j.lacksProgressRule(c) {
		checks = append(checks, "writes while a minority is down")
	}
	return checks
}

// lacksProgressRule reports whether a file goes to a cluster that could outlast the loss of a node, although the
// scenario does not say how many nodes are enough.
func (j *Judge) lacksProgressRule(c *requests.Checker) bool {
	p := j.plan
	return p.ClientVersion() >= 5 && len(p.Candidates(c.File)) >= 3 && len(p.ProgressRules()) == 0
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
	if len(nodes) > 1 && len(alone) > 0 && (p.ClientVersion() == 3 || p.Traits.Replicas == nil) {
		j.AddCaveat(cli.NotApplicable,
			"not compared, since they are not seen to share their data without faults (a replicas line says "+
				"that they must): "+cli.Printable(strings.Join(alone, ", ")))
	}
	for _, node := range c.Unserved {
		j.AddCaveat(cli.NotApplicable,
			cli.Printable(node)+" is not compared where it serves no read after the faults (a readers "+
				"line says that it must)")
	}
	if j.lacksProgressRule(c) {
		j.AddCaveat(cli.NotApplicable,
			`writes may stop while any node is down, unless you add "expect progress within SPAN while N of NODES"`)
	}
	if c.ReadsAtHome && len(alone) < len(nodes) {
		j.AddCaveat(cli.NotApplicable,
			`until the end, objects are read only where they were changed, unless you add "expect linearizable"`)
	}
	if c.AllowsStaleReads {
		j.AddCaveat(cli.NotApplicable, `reads may be stale until the end, unless you add "expect linearizable"`)
	}
	for _, name := range c.File.UpdatedAndDeleted() {
		if !slices.Contains(p.Traits.FinalDeletes, name) {
			j.AddCaveat(cli.NotApplicable,
				"no update of "+name+" overlaps its delete, since it may rightly create the object again or "+
					"reach another (a final-deletes line says that it must not)")
		}
	}
}
