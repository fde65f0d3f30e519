package message

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/zitibase/facts"
)

// Harm is damage that a command of OpenZiti can do.
type Harm struct {
	What string  // continues a sentence that begins with the command
	Fact string  // in internal/zitibase/facts, which has the versions; empty if the command is meant to do it
	In   Program // whose version decides
}

// Commands has every command of OpenZiti that Gyre names, with the harm that it is known to do. An empty list means
// that none was found in the issues, the changelogs and the history of openziti/ziti. A test fails if advice or a page
// names a command that is not listed.
var Commands = map[string][]Harm{
	"ziti agent cluster add": {
		{"makes a member of an address that it cannot dial", "ziti-2922", Controller},
		{"breaks forwarding to the leader if the address is not the advertised one", "ziti-3452", Controller},
	},
	"ziti agent cluster list":            {crashesSingleController},
	"ziti agent cluster restore-from-db": {{What: "replaces everything that the cluster has stored"}},
	"ziti agent controller init-from-db": {crashesSingleController},

	"ziti edge list configs":              nil,
	"ziti edge list edge-routers":         nil,
	"ziti edge list identities":           nil,
	"ziti edge list posture-checks":       nil,
	"ziti edge list services":             nil,
	"ziti edge list terminators":          nil,
	"ziti edge policy-advisor identities": nil,
	"ziti edge policy-advisor services":   nil,
	"ziti edge re-enroll edge-router": {
		{"leaves several enrollments if it is repeated", "ziti-1691", Controller},
		{"was reported to leave a router without a certificate if a load balancer spreads the enrollment over " +
			"controllers", "ziti-4195", Controller},
	},
	"ziti edge update edge-router ROUTER --tunneler-enabled": nil,
	"ziti edge update identity ROUTER --default-hosting-cost": {
		{"takes the router's services away for two seconds", "S31", Router},
	},

	"ziti fabric delete terminator": {{"can leave the service without a terminator for good", "S03", Router}},
	"ziti fabric list links":        nil,
	"ziti fabric list terminators":  nil,
	"ziti fabric stream events --all": {
		{"can hold up the controller's writes if its output is not read", "stalled-stream", Controller},
	},
	"ziti fabric validate router-ert-terminators": {
		{"crashes every router that has no tunnel listener", "ziti-4114", Router},
	},

	"ziti ops verify network":            nil,
	"ziti ops verify-network":            nil,
	"ziti pki create server --spiffe-id": nil,
	"ziti router enroll":                 nil,
}

var crashesSingleController = Harm{"crashes a controller that is not part of a cluster", "ziti-2055", Controller}

// Cautions returns a sentence for each harm that the commands in a piece of advice can do. It leaves out a harm only if
// the log shows a version that is known not to have it.
func Cautions(advice string, versions Versions) []string {
	var cautions []string
	for _, command := range slices.Sorted(maps.Keys(Commands)) {
		if !strings.Contains(advice, command) {
			continue
		}
		for _, harm := range Commands[command] {
			if where, applies := harm.appliesTo(versions); applies {
				cautions = append(cautions, command+" "+harm.What+where+".")
			}
		}
	}
	return cautions
}

// appliesTo reports whether a command can do the harm h to programs of the given versions. If the version that matters
// is not known, it assumes so. where is a remark in parentheses for the end of a warning, which names the upstream
// issue and the affected versions.
func (h Harm) appliesTo(versions Versions) (where string, applies bool) {
	// Without a fact, which is the record of a bug and its versions, the harm is intended and all versions do it.
	if h.Fact == "" {
		return "", true
	}
	f := facts.Of(h.Fact)
	source := ""
	if f.Issue != "none" {
		source = f.Issue + "; "
	}
	if version, ok := versions.released(&f, h.In); ok {
		return fmt.Sprintf(" (%sthis log's version, %s, does that)", source, version), f.Has(version)
	}
	return fmt.Sprintf(" (%sversions: %s)", source, f.Span()), true
}
