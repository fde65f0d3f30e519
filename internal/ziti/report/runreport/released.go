package runreport

import (
	"strings"

	"gyre/internal/zitibase/facts"
)

// Released returns the names of OpenZiti's versions that were read, oldest first.
func Released() []string {
	return strings.Fields(strings.ReplaceAll(" "+facts.Tags("ziti"), " v", " "))
}
