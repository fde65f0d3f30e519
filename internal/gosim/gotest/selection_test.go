package gotest

import (
	"slices"
	"strings"
	"testing"
)

func TestPatternsAreSplitAsByPackageTesting(t *testing.T) {
	for pattern, want := range map[string]string{
		"":                        "^TestA$",
		"TestB|TestA":             "^TestA$",
		"TestB/x|TestA":           "^TestA$",
		"TestA/x|TestA":           "^TestA$",
		"TestA/x|TestB/y":         "^TestA$/x",
		"A/x/y|Test/(z|w)":        "^TestA$/x/y|^TestA$/(z|w)",
		`^\QTestA\E$/^\Qx\E$`:     `^TestA$/^\Qx\E$`,
		`Test[/|A]|(a/b)|\/`:      "^TestA$",
		"TestB/TestA|(TestA/x|y)": "",
	} {
		alternatives, err := parsePattern(pattern)
		if err != nil {
			t.Fatalf("%s: %v", pattern, err)
		}
		have := ""
		if matches, subtests := matchTest(alternatives, "TestA"); matches {
			have = Test{Name: "TestA", Sub: subtests}.runPattern()
		}
		if have != want {
			t.Errorf("-run %s runs TestA with %q, want %q", pattern, have, want)
		}
	}
}

func TestLogHasTheLinesOfOneTest(t *testing.T) {
	test := Test{Package: &Package{}, Name: "TestA", log: `-test.shuffle 1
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
`}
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

func TestProfilesAreAddedUp(t *testing.T) {
	for mode, count := range map[string]string{"set": "1", "count": "2"} {
		var sum Profile
		sum.merge("mode: " + mode + "\nmy dir/a.go:1.1,2.2 3 1\nmy dir/a.go:3.1,4.2 1 0\n")
		sum.merge("mode: " + mode + "\nmy dir/a.go:1.1,2.2 3 1\nmy dir/a.go:3.1,4.2 1 1") // its process was killed
		want := "mode: " + mode + "\nmy dir/a.go:1.1,2.2 3 " + count + "\nmy dir/a.go:3.1,4.2 1 0\n"
		if covered, all := sum.Statements(); sum.String() != want || covered != 3 || all != 4 {
			t.Errorf("%d of %d statements in\n%swant 3 of 4 in\n%s", covered, all, &sum, want)
		}
	}
}
