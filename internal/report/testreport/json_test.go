package testreport

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
)

// readEvents returns the events other than plain output, in a few words each, and the text of all output.
func readEvents(t *testing.T, stream string) (events []string, output string) {
	t.Helper()
	for line := range strings.Lines(stream) {
		var e testEvent
		if err := json.Unmarshal([]byte(line), &e); err != nil || e.Package+e.ImportPath != "p" {
			t.Fatalf("%s: %v", line, err)
		}
		output += e.Output
		if e.Finding != nil {
			events = append(events, strings.TrimSpace(string(e.Finding.State)+" "+e.Finding.Command))
		} else if e.Action != diagnose.ActionOutput {
			events = append(events, strings.TrimSpace(string(e.Action)+" "+e.Test+e.FailedBuild))
		}
	}
	return events, output
}

func TestEventsOfAFailureComeBeforeTheSearchEnds(t *testing.T) {
	var b strings.Builder
	r := resultWithFindings()
	failure := r.Details[0].Failure
	failure.Output = "--- FAIL: TestA (0.00s)\n    --- FAIL: TestA/b (0.00s)\n        --- FAIL: TestA/b/c (0.00s)\n"
	stream := new(Command).NewEventStream(&b)
	stream.Started(failure.Test)
	stream.Started(r.Passed[0])
	stream.Started(r.Passed[0])
	stream.Found(failure)
	want := []string{
		"start", "run TestA", "run TestC", "run TestA/b/c", "fail TestA/b/c", "run TestA/b", "fail TestA/b", "fail TestA",
	}
	if have, _ := readEvents(t, b.String()); !slices.Equal(have, want) {
		t.Errorf("during the search:\nhave %q\nwant %q", have, want)
	}
	if err := stream.Finish(r); err != nil {
		t.Fatal(err)
	}
	have, output := readEvents(t, b.String())
	want = append(want, "run TestB", "fail TestB", "pass TestC", "new gyre test -run '^TestA$' .", "stale", "fail")
	if !slices.Equal(have, want) {
		t.Errorf("at its end:\nhave %q\nwant %q", have, want)
	}
	for _, want := range []string{
		"mkdir -p 'my dir' && cat > 'my dir/f' <<'END'\nseed 1\nEND\n", "file is stale: it moved.\n",
		"Findings: 1 new, 1 stale\n", "FAIL\tp\t0.000s\n",
	} {
		if strings.Count(output, want) != 1 {
			t.Errorf("want %q once in\n%s", want, output)
		}
	}
}

// Each run event must have exactly one verdict, which agrees with the exit code.
func TestEventsPairRunsWithVerdicts(t *testing.T) {
	for name, c := range map[string]struct {
		accepts  bool
		findings int
		want     []string
	}{
		"two findings": {false, 2, []string{"start", "run TestA", "fail TestA", "run TestA", "fail TestA"}},
		"accepted":     {true, 1, []string{"start", "run TestA", "pass TestA"}},
	} {
		var b strings.Builder
		r := resultWithFindings()
		stream := (&Command{Accepts: c.accepts}).NewEventStream(&b)
		stream.Started(r.Details[0].Failure.Test)
		for range c.findings {
			stream.Found(r.Details[0].Failure)
		}
		r.Details[0].States[0].Fails = !c.accepts
		if err := stream.Finish(r); err != nil {
			t.Fatal(err)
		}
		if have, _ := readEvents(t, b.String()); !slices.Equal(have[:len(c.want)], c.want) || have[len(c.want)] != "run TestB" {
			t.Errorf("%s: have %q, want %q and then TestB", name, have, c.want)
		}
	}
}

func TestEventsOfAPackageThatDoesNotBuild(t *testing.T) {
	var b strings.Builder
	p := gotest.PackageResult{Package: &build.Package{Tree: source.Tree{Path: "p"}}, HasTestFiles: true,
		BuildErr: errors.New("a.go:1: no")}
	if err := new(Command).NewEventStream(&b).Finish(&gotest.Result{Packages: []gotest.PackageResult{p}}); err != nil {
		t.Fatal(err)
	}
	have, output := readEvents(t, b.String())
	if !slices.Equal(have, []string{"build-output", "build-fail", "start", "fail p"}) ||
		output != "a.go:1: no\nFAIL\tp [build failed]\n" {
		t.Errorf("events %q, output %q", have, output)
	}
}

func TestOnlyVerdictsAreColoured(t *testing.T) {
	var plain, coloured strings.Builder
	r := resultWithFindings()
	for out, c := range map[*strings.Builder]*Command{&plain: {Verbose: true}, &coloured: {Verbose: true, Color: true}} {
		c.Failure(out, r.Details[0].Failure)
		c.Rest(out, r)
	}
	stripped := strings.NewReplacer("\x1b[1;31mFAIL\x1b[0m", "FAIL", "\x1b[32mPASS\x1b[0m", "PASS").Replace(coloured.String())
	if stripped != plain.String() || strings.Count(coloured.String(), "\x1b[0m") != 5 {
		t.Errorf("with colours:\n%q\nwithout:\n%q", &coloured, &plain)
	}
}
