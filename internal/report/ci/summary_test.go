package ci

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/harness/evidence"
)

func TestSummaryExplainsFailuresAndFoldsTheRest(t *testing.T) {
	failed := caseWith(finding.New, true)
	failed.Runs, failed.Size, failed.Drawn, failed.Seed, failed.File = 3, 2, 9, "7", "saved"
	failed.More, failed.Repeat, failed.Plan, failed.Diagram = []string{"more"}, "again", "plan\n", "diagram"
	r := &Report{
		Tool: "gyre", Notices: []Notice{{Text: "interrupted"}}, Facts: [][2]string{{"runs", "5"}},
		Cases: []Case{{Status: Holds}, {Status: LeftOut}, caseWith(finding.Known, false), failed},
	}
	blocks := []string{
		"## ❌ gyre: 1 new, 1 known, 1 skipped",
		"> interrupted",
		findingsHead + "| new | kv | no-spin |  |  | 3 | 2 | saved |",
		"<details><summary><b>new</b> kv no-spin</summary>",
		"title",
		"- in TestA",
		"```text\nmore\n```", "```sh\nagain\n```", "```text\nplan\n```", "```mermaid\ndiagram\n```",
		"seed 7, shrunk from 9 to 2 directives",
		"</details>",
		"<details><summary>1 known, 1 skipped</summary>",
		findingsHead + "| known | kv | no-spin |  |  |  |  |  |\n| skipped |  |  |  |  |  |  |  |",
		"**known** title",
		"- in TestA\n- accepted: harmless",
		"</details>",
		"| figure | value |\n|---|---|\n| runs | 5 |",
	}
	if got, want := Summary(r), strings.Join(blocks, "\n\n")+"\n\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestSummaryWithNothingToShowIsOnlyAHeading(t *testing.T) {
	for want, r := range map[string]Report{
		"## ✅ gyre: nothing is violated\n\n":         {Cases: []Case{{Status: Holds}}},
		"## ✅ gyre: passed, nothing is violated\n\n": {Seeds: 5},
		"## ✅ gyre: no test was run\n\n":             {Tests: true},
		"## ✅ gyre: 1 passed\n\n":                    {Tests: true, Cases: []Case{{Exhaustive: &Exhaustive{Complete: true}}}},
	} {
		r.Tool = "gyre"
		if got := Summary(&r); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if r := (Report{Notices: []Notice{{Error: true}}}); !r.Failed() {
		t.Error("an error of the command does not fail the job")
	}
}

func TestDetailsLeaveOutWhatIsUnknownOrTooLarge(t *testing.T) {
	largest := strings.Repeat("x", diagramMax)
	for i, c := range []struct {
		of         Case
		tests      bool
		name, body string
	}{
		{Case{File: "saved", Diagram: largest + "x"}, false, "saved", ""},
		{Case{File: "saved", Diagram: largest}, false, "saved", "```mermaid\n" + largest + "\n```\n\n"},
		{Case{Bucket: evidence.Bucket{Algorithm: "p", Class: "TestA"}, Seed: "7"}, true, "TestA (p)", "seed 7\n\n"},
	} {
		c.of.Status = New
		want := "<details><summary><b>new</b> " + c.name + "</summary>\n\n" + c.body + "</details>\n\n"
		if got := (&Report{Tests: c.tests}).renderDetails(&c.of); got != want {
			t.Errorf("case %d: got %.200q", i, got)
		}
	}
}

func TestLongTablesCountTheRowsThatTheyLeaveOut(t *testing.T) {
	for _, c := range []struct {
		of            Case
		row, lastLine string
	}{
		{Case{Status: LeftOut}, "| skipped |", "| … | 1 more | | | |\n"},
		{Case{Exhaustive: &Exhaustive{Text: "a few"}}, "| a few |", "| … |  | 1 more |\n"},
	} {
		for _, n := range []int{rowsMax, rowsMax + 1} {
			text := Summary(&Report{Tests: true, Cases: slices.Repeat([]Case{c.of}, n)})
			cut := n > rowsMax
			if strings.Count(text, c.row) != rowsMax || strings.Contains(text, c.lastLine) != cut ||
				strings.Contains(text, "…") != cut {
				t.Errorf("%d rows end in %q", n, text[len(text)-100:])
			}
		}
	}
}

func TestBlockIsWrittenOnlyIfAllOfItFits(t *testing.T) {
	w := &boundedWriter{room: 5}
	if !w.add("abc") || w.add("def") || !w.add("gh") || w.b.String() != "abcgh" {
		t.Errorf("wrote %q", w.b.String())
	}
}
