package testreport

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/source"
)

func row(who, position, code, note string) source.Row {
	return source.Row{Who: who, Location: source.Location{Position: position, Code: code}, Note: note}
}

func TestTriggersArePrintedInColumns(t *testing.T) {
	var b strings.Builder
	listTriggers([]investigate.Trigger{
		{Row: row("g8", "pool/pool.go:55", "p.closed.CompareAndSwap(false, true)", "")},
		{Row: row("g10", "pool/pool.go:50", "p.jobs <- j", "")},
	}, false).print(&b, 4)
	const want = `    Two preemptions trigger it:
      g8   pool/pool.go:55   p.closed.CompareAndSwap(false, true)
      g10  pool/pool.go:50   p.jobs <- j
`
	if b.String() != want {
		t.Errorf("%s\nwant\n%s", &b, want)
	}
}

// Code and notes that do not fit go below, and nothing is cut.
func TestTableFitsWidth(t *testing.T) {
	const long = "a/very/long/path/that/does/not/fit/into/the/width.go:1"
	got := slices.Concat(formatTable([]source.Row{
		row("g1", "a.go:1", "<-c", "blocks"),
		row("g2", "a.go:2", "result := compute(first, second, third)", "delayed for 3ms"),
		row("g3", "", "", "exits"),
	}, 2, 40), formatTable([]source.Row{row("g4", long, "<-c", "")}, 2, 40))
	want := []string{
		"  g1  a.go:1   <-c  (blocks)",
		"  g2  a.go:2",
		"               result := compute(first,",
		"               second, third)",
		"               (delayed for 3ms)",
		"  g3  (exits)",
		"  g4  " + long,
		"    <-c",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// Up to eight triggers are listed. Of more, the last eight are, unless -v asks for all.
func TestLongTriggerListIsCut(t *testing.T) {
	for _, c := range []struct {
		triggers, shown int
		verbose         bool
		text            string
	}{
		{1, 1, false, "One delay triggers it:"},
		{8, 8, false, "Seven preemptions and one delay trigger it:"},
		{11, 8, false, "10 preemptions and one delay trigger it. The last 8 (-v shows all):"},
		{11, 11, true, "10 preemptions and one delay trigger it:"},
	} {
		triggers := make([]investigate.Trigger, c.triggers)
		triggers[c.triggers-1] = investigate.Trigger{Kind: investigate.Delay, Row: source.Row{Who: "last"}}
		p := listTriggers(triggers, c.verbose)
		if p.text != c.text || len(p.rows) != c.shown || p.rows[c.shown-1].Who != "last" {
			t.Errorf("%+v: %+v", c, p)
		}
	}
}

// If none of the sampled seeds fails, the report says which schedule did, and names the seed only if it is needed.
func TestRareFailureNamesItsSchedule(t *testing.T) {
	f := &investigate.Failure{Sampled: 50, Reproducible: true}
	f.Name, f.Seed, f.Package = "TestA", 77, &build.Package{Args: []string{"./pool"}}
	f.Output = "--- FAIL: TestA (0.00s)\n    a_test.go:3: wrong\nFAIL\n"
	for savedTo, wants := range map[string][]string{
		"": {"--- FAIL: TestA (seed 77)\n    a_test.go:3: wrong\n    This schedule fails; 50 random schedules passed.\n",
			"    Reproduce: gyre test --seeds 77..77 -run '^TestA$' ./pool\n"},
		"file": {"--- FAIL: TestA (saved schedule)\n", "    The saved schedule fails; 50 random schedules passed.\n",
			"    Reproduce: gyre test -run '^TestA$' ./pool\n    Debug: gyre debug file\n"},
	} {
		f.SavedTo, f.Replayed = savedTo, savedTo != ""
		var b strings.Builder
		new(Command).Failure(&b, f)
		for _, want := range wants {
			if !strings.Contains(b.String(), want) {
				t.Errorf("no %q in\n%s", want, &b)
			}
		}
	}
}

func TestUnshrunkFailureIsBriefAndClaimsNoTriggers(t *testing.T) {
	for file, want := range map[string]string{"file": "Continue: gyre test", "": "No time was left to shrink"} {
		f := &investigate.Failure{Unshrunk: true, Unexplained: true, SavedTo: file}
		f.Name, f.Seed, f.Package = "TestA", 7, &build.Package{Args: []string{"./pool"}}
		var b strings.Builder
		new(Command).Failure(&b, f)
		if !strings.Contains(b.String(), want) || strings.Contains(b.String(), "trigger") {
			t.Errorf("saved to %q, it prints\n%s", file, &b)
		}
	}
}

func TestLaterFailureWithoutAnExplanationIsBrief(t *testing.T) {
	c := new(Command)
	textOf := func(name string) string {
		f := &investigate.Failure{Unexplained: true, SavedTo: "file"}
		f.Name, f.Seed, f.Package = name, 7, &build.Package{Args: []string{"./pool"}}
		var b strings.Builder
		c.Failure(&b, f)
		return b.String()
	}
	first, second := textOf("TestA"), textOf("TestB")
	const advice = "\n    No time was left to explain it. Continue: gyre test -run '^TestB$' ./pool\n\n"
	if !strings.Contains(first, "Reproduce:") || !strings.HasSuffix(second, advice) || strings.Count(second, "\n") != 3 {
		t.Errorf("got\n%s%s", first, second)
	}
	if !strings.Contains(first, "No time was left") {
		t.Errorf("the first failure does not say why it has no explanation:\n%s", first)
	}
}

func TestRepeatsOfOneKindGetALineEach(t *testing.T) {
	for _, verbose := range []bool{false, true} {
		c, p := Command{Verbose: verbose}, &build.Package{Tree: source.Tree{Path: "p"}, Args: []string{"."}}
		for i, kind := range []string{"failure", "failure", "failure", "failure", "deadlock"} {
			f := &investigate.Failure{Reproducible: true, SavedTo: "file"}
			f.Package, f.Name, f.Symptoms = p, "TestA", []diagnose.Symptom{{Cause: finding.Cause{Kind: kind}, Message: "wrong"}}
			var b strings.Builder
			c.Found(&b, f)
			isLine := strings.Count(b.String(), "\n") == 1 && strings.Contains(b.String(), "wrong; for details: ")
			if isLine != (i == 3 && !verbose) {
				t.Errorf("failure %d, verbose %t:\n%s", i+1, verbose, &b)
			}
		}
	}
}
