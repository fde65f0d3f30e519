package gocmd

import (
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

func TestFlagsKeepQuotedWordsWhole(t *testing.T) {
	t.Setenv("GOFLAGS", `'-overlay=/my files/o.json' "-gcflags=-N -ldflags" --trimpath`)
	check.Equal(t, "flags", Flags([]string{"-tags=a=b", "overlay"}), []Flag{
		{"overlay", "/my files/o.json"}, {"gcflags", "-N -ldflags"}, {"trimpath", ""}, {"tags", "a=b"},
	})
}

func TestJoinIsTheInverseOfSplit(t *testing.T) {
	words := []string{"-a", "-b=c d", `-e='f g'`, `-h="i j"`, `-k='"`}
	text, err := Join(words)
	check.Must(t, err)
	check.Equal(t, text, Split(text), words)
	if text, err := Join([]string{`' "`}); err == nil {
		t.Errorf("a word with a space and both quotes is joined as %s", text)
	}
}

func TestVariableOfTheUserOverridesOnlyADefault(t *testing.T) {
	t.Setenv("GOPRIVATE", "user")
	t.Setenv("GOINSECURE", "user")
	c := New(t.Context(), "", "env", "GOPRIVATE", "GOINSECURE")
	out, err := c.With("GOPRIVATE=gyre").WithDefaults("GOINSECURE=gyre").Output()
	check.Must(t, err)
	check.Equal(t, "values", string(out), "gyre\nuser\n")
}

func TestErrorSaysWhatTheCommandHasSaid(t *testing.T) {
	var shown strings.Builder
	c := New(t.Context(), "", "frobnicate")
	c.Stderr = &shown
	if _, err := c.Output(); err == nil || !strings.Contains(err.Error(), "unknown command") || shown.Len() == 0 {
		t.Errorf("the error is %v, and it has shown %q", err, &shown)
	}
	check.Equal(t, "the first problem", FirstProblem("go: downloading m v1\n# p\na.go:1: x\nb.go:2: y"), "a.go:1: x")
}
