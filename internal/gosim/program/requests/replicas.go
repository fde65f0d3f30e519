package requests

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/history"
	"gyre/sim"
)

func (c *Checker) recordAnswer(s *clientState, line string, isServed bool) {
	node, text, _ := strings.Cut(line, " ")
	s.answers = append(s.answers, []string{node, text})
	if !isServed && !slices.Contains(c.Unserved, node) {
		c.Unserved = append(c.Unserved, node)
	}
}

// violateAgreement reports the pending read of s, which the nodes have answered differently.
func (c *Checker) violateAgreement(s *clientState, read *history.Op) {
	e := s.entry
	last, action := c.writes[objectID{e.Object, s.unique}].op, "creates it"
	for _, a := range c.accesses {
		if a.unique == s.unique && a.entry.Object == e.Object && a.Verb != "get" && a.Status == history.Completed &&
			a.Return.Line > last.Return.Line {
			last, action = &a.Op, a.action()
		}
	}
	v := c.violate(ReplicasAgree, e, fmt.Sprintf("differs between the nodes for %s %s, whose last acknowledged change "+
		"%s at %s", e.Object, s.unique, action, explain.At(last.Return.At)), read, last)
	v.Lines = strings.Split(strings.TrimSuffix(cli.Align(s.answers, nil), "\n"), "\n")
}

// violateDuty reports the pending read of s, which a replica has failed to serve although it must.
func (c *Checker) violateDuty(s *clientState, at sim.Time, line string) {
	node, text, _ := strings.Cut(line, " ")
	s.answers = append(s.answers, []string{node, text})
	c.violate(Recovers, s.entry, "at the replica "+node+" "+text, s.op(history.Moment{Line: c.lines, At: at}))
}
