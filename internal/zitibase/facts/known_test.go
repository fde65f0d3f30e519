package facts

import (
	"slices"
	"strings"
	"testing"
)

// Known relies on this order for its binary search.
func TestTagsAscend(t *testing.T) {
	for _, list := range tags() {
		byNumbers := func(a, b string) int { return slices.Compare(Numbers(a), Numbers(b)) }
		if !slices.IsSortedFunc(strings.Fields(list[1]), byNumbers) {
			t.Errorf("the tags of %s are not sorted", list[0])
		}
	}
}
