package plan_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios"
	"gyre/scenarios/plan"
)

func TestFilesRoundTrip(t *testing.T) {
	for _, f := range scenarios.Builtin() {
		p, err := plan.Parse(f.Name, f.Text)
		if err != nil {
			t.Error(err)
			continue
		}
		again, err := plan.Parse(f.Name, p.String())
		if err != nil {
			t.Error(err)
		} else if again.String() != p.String() {
			t.Errorf("%s: printed twice, it differs", f.Name)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range plantest.Texts(f) {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		p, err := plan.Parse("fuzz", text)
		if err != nil {
			return
		}
		again, err := plan.Parse("fuzz", p.String())
		if err != nil {
			t.Fatalf("%v\n%s", err, p)
		}
		if again.String() != p.String() {
			t.Fatalf("printed twice, it differs:\n%s\n%s", p, again)
		}
	})
}

// Every directive has usage, a sentence, and a built-in scenario that uses it, or a reason why none does.
func TestEveryDirectiveIsDocumentedAndUsed(t *testing.T) {
	used := map[string]bool{}
	for _, file := range append(scenarios.Builtin(), scenarios.BugStories()...) {
		for line := range strings.Lines(file.Text) {
			words := strings.Fields(line)
			if len(words) > 1 && words[0][0] >= '0' && words[0][0] <= '9' {
				words = words[1:]
			}
			if len(words) > 0 {
				used[words[0]] = true
			}
		}
	}
	for _, d := range plan.Directives() {
		if d.Usage == "" || !strings.HasSuffix(d.Text, ".") {
			t.Errorf("%s: usage %q, text %q", d.Verb, d.Usage, d.Text)
		}
		if used[d.Verb] == (d.Reason != "") {
			t.Errorf("%s: a scenario uses it: %v; the reason why none does: %q", d.Verb, used[d.Verb], d.Reason)
		}
	}
}

// Parse reads the text that String prints back to an equal scenario.
func TestPrintedScenarioParsesBackEqual(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := plantest.Plan(t)
		text := want.String()
		got, err := plan.Parse(want.Name, text)
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		lines := cmpopts.IgnoreFields
		if diff := cmp.Diff(want, got, lines(plan.Directive{}, "Line"), lines(plan.Expectation{}, "Line"), lines(plan.Line{}, "Line"),
			cmpopts.EquateEmpty()); diff != "" {
			t.Fatalf("%s\n%s", diff, text)
		}
		if again := got.String(); again != text {
			t.Fatalf("printed again:\n%s\nwant:\n%s", again, text)
		}
	})
}

// A range stands for its names, and four or more consecutive names are printed as a range.
func TestNodeRangesParseAndPrint(t *testing.T) {
	p := plantest.Parse(t, "# x\n\ncluster controllers=1 routers=12\nservice web on rtr1..rtr3,rtr5..rtr9\nseed 1\n\n"+
		"5s crash rtr2..rtr6,rtr8,rtr10..rtr12\nsettle 1m\n")
	if n := len(p.Steps[0].Nodes); n != 9 || p.Steps[0].Nodes[8] != "rtr12" {
		t.Errorf("%d nodes: %q", n, p.Steps[0].Nodes)
	}
	text := p.String()
	for _, want := range []string{"on rtr1,rtr2,rtr3,rtr5..rtr9\n", "crash rtr2..rtr6,rtr8,rtr10,rtr11,rtr12\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("it lacks %q:\n%s", want, text)
		}
	}
	if again := plantest.Parse(t, text).String(); again != text {
		t.Errorf("printed and read it is\n%s\nnot\n%s", again, text)
	}
}

// A twin has one original, and an original is not a twin itself.
func TestTwinChainsAreRefused(t *testing.T) {
	const head = "# x\n\ncluster controllers=1 routers=3\nservice web on rtr1\nseed 1\n"
	p := plantest.Parse(t, head+"twin rtr2 of rtr1\nsettle 1m\n")
	if again := plantest.Parse(t, p.String()); len(again.Twins) != 1 || again.Twins[0] != [2]string{"rtr2", "rtr1"} {
		t.Errorf("%q", again.Twins)
	}
	for _, c := range [][2]string{
		{"twin rtr2", "twin: expected two routers (write twin rtr2 of rtr1)"},
		{"twin rtr2 of ctl1", "twin: ctl1 is not a router"},
		{"twin rtr2 of rtr9", `twin: unknown node "rtr9"`},
		{"twin rtr1 of rtr1", "twin: rtr1 cannot be its own twin"},
		{"twin rtr2 of routers", "twin: it takes one name, not routers"},
		{"twin rtr2 of rtr1\ntwin rtr2 of rtr3", "twin: rtr2 is a twin already, or has one"},
		{"twin rtr2 of rtr1\ntwin rtr3 of rtr2", "twin: rtr2 is a twin already, or has one"},
	} {
		_, err := plan.Parse("bad.txt", head+c[0]+"\nsettle 1m\n")
		if err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%s: %v, want %s", c[0], err, c[1])
		}
	}
}

// TestDropSDKsRenumbersLaterProcesses: when the second of three sdk lines goes, so does what names its programs, and
// the third one's move up.
func TestDropSDKsRenumbersLaterProcesses(t *testing.T) {
	parse := func(lines string) *plan.Plan {
		p, err := plan.Parse("x", pair+lines+"settle 1m\n")
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	p := parse("sdk web via rtr1\nsdk web via rtr2\nsdk web via rtr1\n\n1s crash sdk1\n2s crash sdk2\n3s crash sdk2,sdk3\n4s crash sdk3\n")
	p.DropSDKs(1, 2)
	want := parse("sdk web via rtr1\nsdk web via rtr1\n\n1s crash sdk1\n3s crash sdk2\n4s crash sdk2\n")
	if p.String() != want.String() {
		t.Errorf("have\n%s\nwant\n%s", p, want)
	}
}
