package main

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/trace"
	"gyre/scenarios/plan"
)

// TestAlgorithmOfVersion passes an OpenZiti version to -a. A note says which algorithm stands for it.
func TestAlgorithmOfVersion(t *testing.T) {
	var notes strings.Builder
	chosen, err := parseAlgorithms("reference, 1.6.8", nil, &notes)
	if err != nil || len(chosen) != 2 || chosen[1].Name != "ziti-1.4.0" {
		t.Errorf("%v, %v", chosen, err)
	}
	if want := "v1.6.8 is run as ziti-1.4.0 (with --set snapshot-every=500 --set\n  leader-confirms=1)\n"; notes.String() != want {
		t.Errorf("have %q, want %q", notes.String(), want)
	}
}

// TestDefaultAlgorithmsFollowExpectations: a scenario with expectations for one release is about that release, as those
// that gyre check makes.
func TestDefaultAlgorithmsFollowExpectations(t *testing.T) {
	const head = "# a\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 1\nsettle 1m\n\nexpect no-spin\n----\n"
	for lines, want := range map[string]string{
		"":                       "all",
		"ziti-2.1.0  violated\n": "ziti-2.1.0",
		"ziti-1.0.0  violated\nziti-2.1.0  holds\n":     "all",
		"ziti-2.1.0  holds\nziti-2.1.0+B05  violated\n": "ziti-2.1.0,ziti-2.1.0+B05",
	} {
		p, err := plan.Parse("a", head+lines)
		if err != nil {
			t.Fatal(err)
		}
		if have := defaultAlgorithms(p, "all"); have != want {
			t.Errorf("%q: %s, want %s", lines, have, want)
		}
	}
}

// TestLegendWrapsBetweenMarks: on a narrow terminal the legend of a trace breaks between its marks.
func TestLegendWrapsBetweenMarks(t *testing.T) {
	if have := trace.LegendComment(cli.Unlimited); have != "# "+trace.Legend {
		t.Errorf("have %s", have)
	}
	if have := trace.LegendComment(80); !strings.HasSuffix(have, "  ! from outside\n# . timers and tasks") {
		t.Errorf("80 wide:\n%s", have)
	}
}

// A scenario about the gossip design is traced, debugged and reported in that design, any other in the oldest release.
func TestDefaultReleaseIsTheDesignOrTheOldest(t *testing.T) {
	for name, want := range map[string]string{"../../docs/gossip/T2.txt": "ziti-gossip", "leader-spin": "ziti-1.0.0"} {
		s, err := openSubject(name, &overrides{}, false)
		if m, ok := s.(*modelSubject); err != nil || !ok || m.release != want {
			t.Errorf("%s: %+v, %v; want %s", name, s, err, want)
		}
	}
}

func TestOpenSubjectDecidesTheKind(t *testing.T) {
	programs := filepath.Join(t.TempDir(), "kv.txt")
	if err := os.WriteFile(programs, []byte("host n1 runs ./kv\nsettle 1m\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	saved := "../../corpus/" + spinFile
	for _, c := range []struct {
		name     string
		withCode bool
		want     subject
	}{
		{"leader-spin", false, &modelSubject{}},
		{"leader-spin", true, realCodeSubject{}},
		{programs, false, &programsSubject{}},
		{programs, true, &programsSubject{}},
		{saved, false, savedFailure("")},
		{saved, true, realCodeSubject{}},
	} {
		s, err := openSubject(c.name, &overrides{}, c.withCode)
		if err != nil || reflect.TypeOf(s) != reflect.TypeOf(c.want) {
			t.Errorf("%s, with code %t: got %T, %v; want %T", c.name, c.withCode, s, err, c.want)
		}
	}
}

func TestProseIsToldFromAScenarioWithMistakes(t *testing.T) {
	const head = "# a\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n"
	for text, want := range map[string]bool{
		"This is\nno scenario,\nbut a text.\n":                     true,
		"Only two\nlines.\n":                                       false,
		head + "1m crsh ctl1\n2m crsh ctl1\n3m crsh ctl1\n":        false,
		head + "expect no-spin\n----\na holds\nb holds\nc holds\n": false,
	} {
		if got := isProse(text); got != want {
			t.Errorf("isProse(%q) = %t, want %t", text, got, want)
		}
	}
}

func TestEachOutcomeHasItsDocumentedExitCode(t *testing.T) {
	for outcome, want := range map[cli.Outcome]int{
		cli.Holds: 0, cli.Violated: 1, cli.BadUsage: 2, cli.Inconclusive: 3, cli.InternalError: 4, cli.Nondeterministic: 5,
		cli.Interrupted: 130, cli.ClosedPipe: 141,
	} {
		if got := exitCode(outcome); got != want {
			t.Errorf("%s: exit code %d, want %d", outcome, got, want)
		}
	}
}
