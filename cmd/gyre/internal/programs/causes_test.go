package programs

import (
	"strings"
	"testing"

	"gyre/internal/gosim/program/flow"
	"gyre/internal/trace"
	"gyre/sim"
)

func TestCausesArePrintedFromTheEarliest(t *testing.T) {
	const second = sim.Time(sim.Second)
	request := &flow.Event{Kind: flow.Message, At: second, Host: "c", Peer: "db", Text: "GET k",
		Stack: []flow.Frame{{File: "/m/get.go", Line: 7}, {File: "/m/main.go", Line: 3}}}
	noise := &flow.Event{Kind: flow.Message, At: 2 * second, Host: "db", Text: "PING", Noise: true, Cause: request}
	line := &flow.Event{Kind: flow.Output, At: 3 * second, Host: "db", Text: "\x1b[2J", Cause: noise}
	for from, want := range map[sim.Time]string{
		0: `# what has led to the first of these is not known
    1.000s  c > db  GET k
                      at get.go:7 < main.go:3
    3.000s  db      | \x1b[2J
`,
		2 * second: "    3.000s  db  | \\x1b[2J\n",
	} {
		var got strings.Builder
		printCauses(&got, line, trace.Options{From: from})
		if got.String() != want {
			t.Errorf("from %s:\n%s\nwant\n%s", from, &got, want)
		}
	}
}
