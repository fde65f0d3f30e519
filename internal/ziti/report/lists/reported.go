package lists

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/scenarios"
)

// issue matches the ways to write an issue: ziti-4206, ziti#4206 or its address.
var issue = regexp.MustCompile(
	`^(?:https?://github\.com/)?(?:openziti/)?(ziti(?:-[a-z-]+?)?|zrok|edge|fabric|sdk-golang)(?:/issues/|#|-)(\d+)$`)

// Reported explains what Gyre knows about an upstream issue, given by name or URL, that has no scenario of the
// same name: another scenario reproduces it, it is not modelled, or it is unknown. It returns an empty string if
// name is not an issue.
func Reported(name string) string {
	m := issue.FindStringSubmatch(name)
	if m == nil {
		return ""
	}
	id := m[1] + "#" + m[2]
	for _, r := range scenarios.Reports() {
		switch {
		case !slices.Contains(strings.Split(r.Issues, ", "), id): // This report is about other issues.
		case r.Name != "":
			return fmt.Sprintf("%s is reproduced by %s (write gyre run %[2]s)", id, r.Name)
		default:
			return fmt.Sprintf("%s has no scenario. What people saw: %s. What Gyre does not model: %s", id, r.Said,
				r.Left)
		}
	}
	return id + " has no scenario yet: docs/openziti/writing-scenarios.md writes one from a report, " +
		"and gyre list scenarios has all"
}
