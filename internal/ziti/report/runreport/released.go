package runreport

import (
	"slices"
	"strings"

	"gyre/model/facts"
)

// Released returns the names of OpenZiti's versions that were read, oldest first.
func Released() []string {
	return strings.Fields(strings.ReplaceAll(" "+facts.Tags("ziti"), " v", " "))
}

// Around returns the released versions just before and after a version that does not exist, as suggestions. It
// returns nil for a version that exists or may be newer than Gyre's data.
func Around(version string, less func(a, b string) bool) []string {
	if _, known := facts.Known("ziti", version); known != facts.Missing {
		return nil
	}
	all := Released()
	i := slices.IndexFunc(all, func(v string) bool { return !less(v, version) })
	if i <= 0 {
		return nil
	}
	return all[i-1 : i+1]
}
