package ci

import (
	"fmt"
	"regexp"

	"gyre/internal/cli"
	"gyre/internal/mermaid"
)

// describeCount describes n cases with status s, as in "2 new".
func describeCount(n int, s Status) string {
	switch s {
	case Bad:
		return fmt.Sprintf("%d without a verdict", n)
	case Holds:
		return fmt.Sprintf("%d passed", n)
	case Warning:
		return cli.Plural(n, "warning")
	case Changed:
		return fmt.Sprintf("%d not as recorded", n)
	}
	return fmt.Sprintf("%d %s", n, s)
}

// traceLine matches a line of a trace: time, node, mark, text, and the other end.
var traceLine = regexp.MustCompile(
	`^\s*(\S+)\s+([A-Za-z0-9_]+)\s+([<>~=x!.]) (.*?)(?:\s{2,}(to|from) ([A-Za-z0-9_]+))?\s*$`)

// arrowsMax is the maximum number of arrows in a diagram.
const arrowsMax = 24

// Sequence converts the last arrowsMax sends, state changes and faults of a trace to a Mermaid sequence diagram.
// It returns "" if the trace has no message to another node.
func Sequence(trace []string) string {
	var diagram mermaid.Sequence
	arrows := 0
	for _, t := range trace {
		m := traceLine.FindStringSubmatch(t)
		if m == nil {
			continue
		}
		at, node, mark, direction, peer := m[1], m[2], m[3], m[5], m[6]
		text := oneLine(at + " " + m[4])
		switch {
		// The mark > is a send, ~ a state change and ! a fault. A recipient that begins with "the" is not a node.
		case mark == ">" && direction == "to" && peer != "the":
			diagram.Message(node, peer, text)
			arrows++
		case mark == "~" || mark == "!":
			diagram.Note(node, node, text)
		}
	}
	if arrows == 0 {
		return ""
	}
	diagram = diagram[max(0, len(diagram)-arrowsMax):]
	return diagram.Source()
}
