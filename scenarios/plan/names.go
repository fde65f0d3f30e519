package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/harness"
	"gyre/internal/zitibase/facts"
	"gyre/model"
)

// nameChecker implements harness.Nouns: it validates the operands of a directive against the nodes of a scenario.
type nameChecker struct{ *Plan }

// Wrong validates one operand of a directive. noun is the kind expected, such as ROUTERS or RELEASE. The result
// explains why word is not of that kind, or is "" if word is valid.
func (n nameChecker) Wrong(noun, word string) string {
	if noun == "RELEASE" {
		return whyNoRelease(word)
	}
	if strings.ContainsAny(word, "<>") {
		return "expected nodes, not the link " + word
	}
	if n.Node(word) == 0 && !IsGroup(word) {
		return fmt.Sprintf("unknown node %q (%s)", word, n.listCandidates(noun))
	}
	if IsRole(word) && word != GroupLeader && n.Controllers+n.Spares == 1 {
		return "a cluster of one controller has no " + word
	}
	if fits, complaint := nodeFitsNoun(noun, word); !fits {
		return fmt.Sprintf("%s %s (%s)", word, complaint, n.listCandidates(noun))
	}
	return ""
}

// whyNoRelease returns why word names neither a version of OpenZiti nor a simulated release, or "" if it does.
func whyNoRelease(word string) string {
	if _, _, ok := model.RunAs(word); ok {
		return ""
	}
	if _, err := Algorithm(word); err != nil {
		return strings.Replace(err.Error(), "algorithm", "release", 1)
	}
	return ""
}

// nodeFitsNoun reports whether the named node or group is of the kind noun, such as ROUTERS or CTLS (controllers), and
// returns the complaint to make if it is not.
func nodeFitsNoun(noun, name string) (fits bool, complaint string) {
	router, sdk := IsRouter(name) || name == GroupRouters, isSDK(name)
	switch noun {
	case "ROUTERS", "ROUTER":
		return router, "is not a router"
	case "HOSTS":
		return router || sdk, "cannot host a service"
	case "SDKS":
		return sdk, "is not an SDK process"
	case "CTLS", "CTL":
		return !router && !sdk && name != GroupAll, "is not a controller"
	}
	return true, ""
}

// listCandidates lists, for an error message, the nodes that are of the kind noun, such as ROUTERS or CTLS
// (controllers).
func (n nameChecker) listCandidates(noun string) string {
	p := n.Plan
	// The names are in the order controllers, routers, SDK processes, after an unused first one.
	names, controllers := p.Names().Nodes[1:], p.Controllers+p.Spares
	switch noun {
	case "CTLS", "CTL":
		names = append(names[:controllers:controllers], GroupLeader, GroupFollower)
	case "ROUTERS", "ROUTER":
		names = names[controllers : controllers+p.Routers]
	case "HOSTS":
		names = names[controllers:]
	case "SDKS":
		names = names[controllers+p.Routers:]
	}
	return Have(names)
}

// parseNodes parses a comma-separated list of nodes in a header line. If the list is invalid it records an error
// and returns nil.
func (p *parser) parseNodes(verb, list, noun string) []string {
	names, err := harness.Names(noun, list, nameChecker{p.plan})
	if err != nil {
		p.errorf(verb, "%v", err)
		return nil
	}
	return names
}

// IsGroup reports whether a name stands for several nodes or for a role.
func IsGroup(name string) bool {
	return name == groupSDKs || name == GroupControllers || name == GroupRouters || name == GroupAll || IsRole(name)
}

// IsRole reports whether a name stands for whichever controllers lead or follow at the moment.
func IsRole(name string) bool {
	return name == GroupLeader || name == GroupFollower || name == GroupFollowers
}

// Have lists names for an error message, up to a limit.
func Have(names []string) string {
	const shown = 12
	if len(names) == 0 {
		return "have none"
	}
	if len(names) > shown {
		more := strconv.Itoa(len(names) - shown)
		return "have " + strings.Join(names[:shown], ", ") + " and " + more + " more"
	}
	return "have " + strings.Join(names, ", ")
}

// Algorithm returns the algorithm with a name that the flag -a of gyre run takes: a version of OpenZiti such as 1.2.2,
// a model such as ziti-2.1.0 or reference, or a variant of either, such as ziti-2.1.0+B24. The error says which names
// there are.
func Algorithm(name string) (model.Algorithm, error) {
	a, ok := model.ByFullName(name)
	if !ok {
		var names []string
		for _, a := range model.Algorithms() {
			names = append(names, a.Name)
		}
		return a, fmt.Errorf("unknown algorithm %q (%s, and versions as in 1.6.8)", name, Have(names))
	}
	if nearest := releasesAround(a.Version); nearest != nil {
		version := strings.TrimPrefix(a.Version, "v")
		help := "the nearest are " + strings.Join(nearest, " and ")
		if named, ok := model.LookupAlgorithm("ziti-" + version); ok {
			help += "; for the model of its prerelease, write " + named.Name
		}
		return model.Algorithm{}, fmt.Errorf("there is no OpenZiti %s (%s)", version, help)
	}
	return a, nil
}

// releasesAround returns the released versions just before and after a version that was never released. It returns nil
// for a version that exists, or that may be newer than Gyre's data.
func releasesAround(version string) []string {
	if _, known := facts.Known("ziti", version); version == "" || known != facts.Missing {
		return nil
	}
	tags := strings.Fields(facts.Tags("ziti"))
	i := slices.IndexFunc(tags, func(tag string) bool { return !facts.Older(tag, version) })
	if i <= 0 {
		return nil
	}
	return []string{strings.TrimPrefix(tags[i-1], "v"), strings.TrimPrefix(tags[i], "v")}
}
