package cli

import (
	"fmt"
	"strings"

	"github.com/agext/levenshtein"
)

// Hint returns a suffix for an error about an unknown name. It suggests the closest valid name and lists all of
// them.
func Hint(name string, have []string) string {
	return Near(name, have, "have: "+strings.Join(have, ", "))
}

// Near is like Hint for long lists: all says where to find the valid names.
func Near(name string, have []string, all string) string {
	if like := Closest(name, have); like != "" {
		return fmt.Sprintf(" (did you mean %s? %s)", like, all)
	}
	return fmt.Sprintf(" (%s)", all)
}

// Closest returns the candidate with the smallest edit distance from name, ignoring case. A transposition or a
// prefix counts as one edit. It returns "" if every candidate differs by more than a third of the name's length,
// and by more than one edit. Of equally close ones it prefers one that is as long as name.
func Closest(name string, candidates []string) string {
	best, bestDistance := "", max(1, len(name)/3)+1
	for _, candidate := range candidates {
		d := levenshtein.Distance(strings.ToLower(name), strings.ToLower(candidate), nil)
		if isTransposition(strings.ToLower(name), strings.ToLower(candidate)) {
			d = 1
		}
		if strings.HasPrefix(candidate, name) && name != "" {
			d = min(d, 1)
		}
		if d < bestDistance || d == bestDistance && best != "" && len(best) != len(name) && len(candidate) == len(name) {
			best, bestDistance = candidate, d
		}
	}
	return best
}

// isTransposition reports whether b is a with two adjacent bytes swapped.
func isTransposition(a, b string) bool {
	for i := range max(0, len(a)-1) {
		if len(a) == len(b) && a[:i]+a[i+1:i+2]+a[i:i+1]+a[i+2:] == b {
			return true
		}
	}
	return false
}
