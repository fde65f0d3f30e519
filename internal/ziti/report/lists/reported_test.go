package lists

import (
	"strings"
	"testing"
)

// TestIssueNameLeadsToScenario: whoever gives gyre run an issue learns which scenario reproduces it, or why none does.
func TestIssueNameLeadsToScenario(t *testing.T) {
	const site = "https://github.com/"
	for name, want := range map[string]string{
		"ziti-1339":                        "ziti#1339 has no scenario. What people saw: two terminators",
		site + "openziti/ziti/issues/4160": "(write gyre run ziti-4160)",
		"openziti/zrok#1259":               "(write gyre run zrok-1259)",
		"ziti#4206":                        "What Gyre does not model: the table of connected identities",
		"ziti-99999":                       "ziti#99999 has no scenario yet: docs/openziti/writing-scenarios.md",
		"leader-spin":                      "",
		"raft-7":                           "",
		"ziti-2.1.0":                       "",
	} {
		if have := Reported(name); !strings.Contains(have, want) || want == "" && have != "" {
			t.Errorf("%s: %q, want %q", name, have, want)
		}
	}
}
