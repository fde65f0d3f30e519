package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/kube/workload"
	"gyre/sim"
)

// ClusterRules say how the runs of a cluster are generated and checked. A saved finding keeps its own.
type ClusterRules struct {
	// Checks is the version of the checks; see revisedRules.
	Checks string
	// MaxPeriod is the longest period of a loop that a run must see. 0 leaves that to the run.
	MaxPeriod sim.Duration
	// Vary has the kinds of workloads that a search generates, or the word all.
	Vary []string
}

// LatestChecks is the revision of the checks in a new scenario.
const LatestChecks = "4"

// Version returns the version of the checks as a number.
func (r ClusterRules) Version() int {
	version, _ := strconv.Atoi(cmp.Or(r.Checks, LatestChecks)) // The parser has checked it.
	return version
}

// HasFirstChecks reports whether a run is checked as in the earliest releases.
func (r ClusterRules) HasFirstChecks() bool { return r.Checks == FirstModel }

// HasOldChecks reports whether a run is checked by the first or the second version.
func (r ClusterRules) HasOldChecks() bool { return r.Version() < 3 }

// String formats the rules other than Checks as lines of a scenario.
func (r ClusterRules) String() (text string) {
	if r.MaxPeriod > 0 {
		text += fmt.Sprintln("periods up to", r.MaxPeriod)
	}
	if len(r.Vary) > 0 {
		text += "vary " + strings.Join(r.Vary, ",") + "\n"
	}
	return text
}

func clusterRuleDeclarations() []declaration {
	return []declaration{
		{"vary KINDS", "The workloads that gyre fuzz generates for an operator: all, or some of " +
			strings.Join(workload.Kinds(), ", ") + ".", (*Plan).parseVary},
		{"periods up to SPAN", "The slowest loop of an operator that a run must see, by default 30m.", (*Plan).parsePeriods},
	}
}

// VariedKinds returns the kinds of workloads that a search generates.
func (r ClusterRules) VariedKinds() []string {
	if slices.Contains(r.Vary, "all") {
		return workload.Kinds()
	}
	return r.Vary
}

func (p *Plan) parseVary(rest string) error {
	kinds := strings.FieldsFunc(rest, func(r rune) bool { return r == ',' || r == ' ' })
	isUnknown := func(kind string) bool { return kind != "all" && !slices.Contains(workload.Kinds(), kind) }
	if len(kinds) == 0 || slices.ContainsFunc(kinds, isUnknown) {
		return errors.New("vary: write vary all, or some of " + strings.Join(workload.Kinds(), ","))
	}
	p.Rules.Vary = append(p.Rules.Vary, kinds...)
	return nil
}

func (p *Plan) parsePeriods(rest string) (err error) {
	p.Rules.MaxPeriod, err = parseUpTo("periods", rest)
	return err
}
