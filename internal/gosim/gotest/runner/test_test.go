package runner

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/testkit/check"
)

func TestTestIsFoundInItsFile(t *testing.T) {
	p := fakePackage(t)
	for name, want := range map[string]string{"TestB": "a_test.go:9", "TestC": ":0"} {
		file, line := Test{Package: p, Name: name}.Declaration()
		check.Equal(t, name, fmt.Sprint(file, ":", line), want)
	}
	check.Equal(t, "position", p.PositionOfTest("TestB"), p.TestFiles[0]+":9")
}

func TestRunPatternNamesTheTestAndItsSubtests(t *testing.T) {
	for sub, want := range map[string]string{"": "^TestA$", "x/y|^TestA$/(z|w)": "^TestA$/x/y|^TestA$/(z|w)"} {
		check.Equal(t, sub, Test{Name: "TestA", Sub: sub}.RunPattern(), want)
	}
}

func TestLogHasTheLinesOfOneTest(t *testing.T) {
	test := Test{
		Package: &build.Package{}, Name: "TestA",
		Summary: Summary{RawLog: `-test.shuffle 1
=== RUN   TestEarlier
    a_test.go:1: earlier
--- PASS: TestEarlier (0.00s)
=== RUN   TestA
=== RUN   TestA/b
=== PAUSE TestA/b
=== NAME  TestA
` + "\x1b[1mown\a" + `
--- PASS: TestElse (0.00s)
=== CONT  TestA/b
no break--- PASS: TestA (0.00s)
    --- SKIP: TestA/b (0.00s)
goroutine leak: 1 goroutine
`},
	}
	var have []string
	for _, line := range test.Log() {
		have = append(have, line.Test+" "+string(line.Action)+": "+strings.TrimSpace(line.Text))
	}
	want := []string{
		"TestA/b run: === RUN   TestA/b", "TestA/b pause: === PAUSE TestA/b", `TestA output: own\x07`,
		"TestA output: --- PASS: TestElse (0.00s)", "TestA/b cont: === CONT  TestA/b", "TestA/b output: no break",
		"TestA/b skip: --- SKIP: TestA/b (0.00s)",
	}
	if !slices.Equal(have, want) {
		t.Errorf("have %q\nwant %q", have, want)
	}
}
