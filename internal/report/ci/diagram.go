package ci

import (
	"cmp"
	"fmt"

	"gyre/internal/explain"
	"gyre/internal/mermaid"
)

// Mermaid returns the failing run of an explanation as a sequence diagram, with the condition on which it passes. It
// returns "" if there are no steps of hosts or goroutines.
func Mermaid(e *explain.Explanation) string {
	const labelMax = 100 // Mermaid makes a column as wide as its longest label.
	if e == nil {
		return ""
	}
	// Names may be any text, so each participant has a number as its identifier.
	var diagram mermaid.Sequence
	ids := map[string]string{}
	for _, s := range e.Steps {
		for _, name := range []string{s.Actor, s.Peer} {
			if name != "" && ids[name] == "" {
				ids[name] = fmt.Sprint("p", len(ids)+1)
				diagram.Participant(ids[name], oneLine(name))
			}
		}
	}
	if len(ids) == 0 {
		return ""
	}
	first, last := "p1", fmt.Sprint("p", len(ids))
	for _, s := range e.Steps {
		actor, peer := ids[s.Actor], ids[s.Peer]
		s.Actor, s.Peer = "", "" // The diagram shows them.
		label := oneLine(truncate(describeStep(s), labelMax))
		switch {
		case actor == "":
			diagram.Note(first, last, label)
		case peer == "" || s.Kind == explain.Fault:
			diagram.Note(actor, cmp.Or(peer, actor), label)
		default:
			diagram.Message(actor, peer, label)
		}
	}
	if e.Passing != nil {
		diagram.Note(first, last, oneLine(truncate(e.Passing.Condition, 2*labelMax)))
	}
	return diagram.Source()
}

// diagram returns the Mermaid diagram of a case, or "". An explanation is worth one only if it has messages.
func (c *Case) diagram() string {
	if c.Diagram != "" || c.Explanation == nil {
		return c.Diagram
	}
	for _, s := range c.Explanation.Steps {
		if s.Kind == explain.Message {
			return Mermaid(c.Explanation)
		}
	}
	return ""
}
