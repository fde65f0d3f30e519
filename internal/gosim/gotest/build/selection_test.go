package build

import "testing"

func TestPatternsAreSplitAsByPackageTesting(t *testing.T) {
	const none = "(no match)"
	for pattern, want := range map[string]string{
		"":                        "",
		"TestB|TestA":             "",
		"TestB/x|TestA":           "",
		"TestA/x|TestA":           "",
		"TestA/x|TestB/y":         "x",
		"A/x/y|Test/(z|w)":        "x/y|^TestA$/(z|w)",
		`^\QTestA\E$/^\Qx\E$`:     `^\Qx\E$`,
		`Test[/|A]|(a/b)|\/`:      "",
		"TestB/TestA|(TestA/x|y)": none,
	} {
		alternatives, err := parsePattern(pattern)
		if err != nil {
			t.Fatalf("%s: %v", pattern, err)
		}
		have := none
		if matches, subtests := matchTest(alternatives, "TestA"); matches {
			have = subtests
		}
		if have != want {
			t.Errorf("-run %s runs the subtests %q of TestA, want %q", pattern, have, want)
		}
	}
}

func TestProfilesAreAddedUp(t *testing.T) {
	for mode, count := range map[string]string{"set": "1", "count": "2"} {
		var sum Profile
		sum.Merge("mode: " + mode + "\nmy dir/a.go:1.1,2.2 3 1\nmy dir/a.go:3.1,4.2 1 0\n")
		sum.Merge("mode: " + mode + "\nmy dir/a.go:1.1,2.2 3 1\nmy dir/a.go:3.1,4.2 1 1") // its process was killed
		want := "mode: " + mode + "\nmy dir/a.go:1.1,2.2 3 " + count + "\nmy dir/a.go:3.1,4.2 1 0\n"
		if covered, all := sum.Statements(); sum.String() != want || covered != 3 || all != 4 {
			t.Errorf("%d of %d statements in\n%swant 3 of 4 in\n%s", covered, all, &sum, want)
		}
	}
}
