package requests

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/explain"
	"gyre/internal/gosim/history"
)

// An answer is what one node has said to a read that all have got.
type answer struct{ node, text string }

func (c *Checker) recordAnswer(s *clientState, line string, isServed bool) {
	node, text, _ := strings.Cut(line, " ")
	s.answers = append(s.answers, answer{node, text})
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
	width := 0
	for _, a := range s.answers {
		width = max(width, len(a.node))
	}
	for _, a := range s.answers {
		v.Lines = append(v.Lines, fmt.Sprintf("%-*s  %s", width, a.node, a.text))
	}
}
