package plan_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/testkit/planted"
	"gyre/internal/textfile"
	"gyre/scenarios/plan"
)

// Each drawn file is written twice: with old, missing or correct results, and as Update has to leave it.
func TestRapidUpdateChangesOnlyResults(t *testing.T) {
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		pick := func(what string, from ...string) string { return rapid.SampledFrom(from).Draw(t, what) }
		end, margin := pick("line end", "\n", "\r\n", "\r", "\r\r\n"), pick("margin", "", "  ", "\t", "> ")
		comment := func() string { return pick("comment", "", "", " # issue 12", "\t#expect no-spin", "\u00a0# a # b") }
		var before, after []string
		keep := func(line string) { before, after = append(before, margin+line), append(after, margin+line) }
		for line := range strings.Lines(head + "settle 1m") {
			keep(strings.TrimSpace(line))
		}
		for _, property := range []string{"no-spin", "converges"} {
			keep("")
			keep("expect " + property + comment())
			old := pick("old result", "bare", "none", "holds", "violated  old news")
			result := fmt.Sprintf("%sziti-2.1.0   unknown  rtr1#1 of %s", margin, property)
			if old == "bare" {
				after = append(after, margin+"----", result)
				keep("# below")
				continue
			}
			keep("# above the fence")
			keep("----" + comment())
			if old == "none" {
				after = append(after, result)
				continue
			}
			keep("# about the release")
			note := comment()
			before, after = append(before, margin+"ziti-2.1.0\t"+old+note), append(after, result+note)
			keep("# about the reference")
			keep("reference    holds" + comment())
		}
		mark, last := pick("byte-order mark", "", "\ufeff"), pick("end of the file", "", end, end+end+end)
		text, want := mark+strings.Join(before, end)+last, mark+strings.Join(after, end)+last
		got := plan.Update(text, func(property string) []plan.Line {
			return []plan.Line{{Algorithm: "ziti-2.1.0", Text: "unknown  rtr1#1 of " + property}}
		})
		if got != want {
			t.Fatalf("of  %q\ngot  %q\nwant %q", text, got, want)
		}
		p, err := plan.Parse("updated", textfile.Plain(got))
		if err != nil {
			t.Fatal(err)
		}
		if line, _ := p.Want("converges", "ziti-2.1.0"); line.Text != "unknown  rtr1#1 of converges" {
			t.Fatalf("%q expects %q", got, line.Text)
		}
	})
}
