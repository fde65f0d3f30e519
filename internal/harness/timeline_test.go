package harness_test

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/harness"
	"gyre/sim"
)

func (w *world) Wipe(id sim.NodeID)                 { w.did("wipe", id) }
func (w *world) Overload(id sim.NodeID, factor int) { w.did("overload", id, factor) }

func TestTimelineRepeatsOverlapsAndReportsWhenItEnds(t *testing.T) {
	logs := func(w *world, d *harness.Directive, _ harness.Target) string { w.did(d.Verb); return "" }
	rows := append(harness.Faults[*world](), harness.Wipe[*world]("NODES"),
		harness.Row[*world]{Usage: "TIME flap every=SPAN until=TIME", On: logs},
		harness.Row[*world]{Usage: "TIME poll every=SPAN until=TIME", On: logs, Quiet: true})
	for _, c := range []struct{ plan, log, end string }{
		{"1s flap every=2s until=5s", "1s flap; 3s flap; 5s flap", "5s"},
		{"1s flap every=2s until=4s", "1s flap; 3s flap", "3s"},
		{"9s flap every=2s until=4s", "9s flap", "9s"},
		{"1s poll every=2s until=3s", "1s poll; 3s poll", "1s"},
		{"1s wipe h1", "1s crash 1; 1s wipe 1; 1s start 1", "1s"},
		{"1s wipe h1 for=2s", "1s crash 1; 1s wipe 1; 3s start 1", "3s"},
		{"1s wipe h2", "1s wipe 2", "1s"},
		{"1s pause h2", "", "1s"},
		{"1s pause h1 for=1s; 1s pause h1 for=3s", "1s pause 1; 4s resume 1", "4s"},
		{"1s overload h1 x=2; 2s overload h1 x=3 for=1s; 4s overload h1 x=1",
			"1s overload 1 2; 2s overload 1 3; 3s overload 1 2; 4s overload 1 1", "4s"},
		{"1s skew h1 by=1s; 2s crash h1 for=1s; 4s skew h1 by=1s", "1s skew 1 1s; 2s crash 1; 3s start 1", "4s"},
		{"1s skew h1 by=1s for=3s; 2s skew h1 by=2s", "1s skew 1 1s; 2s skew 1 2s; 4s skew 1 2s", "4s"},
	} {
		w := &world{up: [9]bool{1: true}}
		line, end := harness.New(w, rows, hosts(2)), sim.Time(0)
		for text := range strings.SplitSeq(c.plan, "; ") {
			words := strings.Fields(text)
			at, _ := sim.ParseDuration(words[0])
			d := harness.Directive{At: sim.Time(at), Verb: words[1]}
			row := rows[slices.IndexFunc(rows, func(r harness.Row[*world]) bool { return r.Usage.Verb() == d.Verb })]
			if err := row.Usage.Read(&d, words[2:], hosts(2)); err != nil {
				t.Fatal(err)
			}
			end = max(end, line.Direct(&d))
		}
		reached, err := line.Advance(sim.Time(9*sim.Second), nil)
		if got := strings.Join(w.log, "; "); got != c.log || end.String() != c.end || !reached || err != nil || !line.Over() {
			t.Errorf("%s: %t, %v\nhave %s, ending at %s\nwant %s, ending at %s", c.plan, reached, err, got, end, c.log, c.end)
		}
	}
}
