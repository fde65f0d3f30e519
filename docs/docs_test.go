package docs

import (
	"slices"
	"strings"
	"testing"
)

func TestEarlierPathsStillNameTheScenarios(t *testing.T) {
	const dir = "docs/bug-report"
	if got, want := ScenariosIn(dir), []string{dir + "/after-lunch.txt", dir + "/edited.txt"}; !slices.Equal(got, want) {
		t.Errorf("ScenariosIn(%q) = %q, want %q", dir, got, want)
	}
	if text, ok := Scenario("./" + dir + "/edited.txt"); !ok || !strings.HasPrefix(text, "# edited") {
		t.Errorf("Scenario returns %q, %t", text, ok)
	}
	if _, ok := Scenario("elsewhere/bug-report/edited.txt"); ok {
		t.Error("a path outside docs names a scenario")
	}
}
