package programs

import (
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/program/scenario"
)

const oneHostScenario = "host n1 runs ./kv\nsettle 1m\n"

func TestShrinkingReplacesOnlyASavedFinding(t *testing.T) {
	const cause, header = "cause: lost write [faults: crash]\n", "# kv: 1s n1: lost write\nseed 1\n"
	for _, c := range []struct{ path, beginning, chosen, want string }{
		{"dir/kv.txt", "", "", "dir/kv.shrunk.txt"},
		{"kv", "", "", "kv.shrunk.txt"},
		{"kv-found.txt", "", "", "kv-found.txt"},
		{"kv-found-2.txt", "", "", "kv-found-2.txt"},
		{"renamed.txt", cause, "", "renamed.txt"},
		{"renamed.txt", header, "", "renamed.txt"},
		{"kv.txt", "", "out.txt", "out.txt"},
		{"kv-found.txt", cause, "out.txt", "out.txt"},
	} {
		p, err := scenario.Parse(c.path, c.beginning+oneHostScenario)
		if err != nil {
			t.Fatal(err)
		}
		if got := shrunkProgramsPath(p, c.path, c.chosen); got != c.want {
			t.Errorf("%+v: saved to %s", c, got)
		}
	}
}

func TestFindingsDifferBySymptomAndOnceShrunkByFaults(t *testing.T) {
	crash := finding.Cause{Kind: "lost write", Needs: []string{"crash"}}
	for _, c := range []struct {
		other finding.Cause
		want  bool
	}{
		{finding.Cause{}, false},
		{crash, false},
		{finding.Cause{Kind: "lost write", Needs: []string{"cut"}}, true},
		{finding.Cause{Kind: "lost write", Unshrunk: true}, false},
		{finding.Cause{Kind: "panic", Needs: []string{"crash"}}, true},
		{finding.Cause{Kind: "panic", Unshrunk: true}, true},
	} {
		a, b := &scenario.Plan{Target: crash}, &scenario.Plan{Target: c.other}
		if ab, ba := isOtherFinding(a, b), isOtherFinding(b, a); ab != c.want || ba != c.want {
			t.Errorf("%q and %q differ: %t, and reversed: %t; want %t", crash, c.other, ab, ba, c.want)
		}
	}
}
