package expect

import (
	"slices"
	"strings"

	"gyre/internal/gosim/program/scenario"
)

// An "expect progress" can promise progress during a fault. Only a fault that lasts for its whole span can violate that
// promise, so this file records such faults, and names the promises that have had none.

// An Outlasted is a fault during which an "expect progress" was due.
type Outlasted struct {
	Rule string `json:"rule"`           // the text of the expectation
	Host string `json:"host,omitempty"` // that was down; empty for a stalled link
}

// noteOutlasted records the active faults that have lasted for the span of a rule whose quorum was healthy meanwhile.
func (j *Judge) noteOutlasted() {
	for _, e := range j.plan.Expect {
		if e.Kind != scenario.KindProgress {
			continue
		}
		rule, _ := j.plan.ParseProgress(e.Text) // validated by Parse
		in := period{j.now().Add(-rule.Within), rule.DespiteStalls}
		var hosts []string
		for f, began := range j.health.active {
			switch {
			case began > in.since:
			case f.verb == "stall":
				hosts = append(hosts, "")
			case f.peer == 0 && scenario.IsOutage(f.verb):
				hosts = append(hosts, j.hosts[f.host-1].name)
			}
		}
		if len(hosts) == 0 || j.healthyQuorum(rule.Quorum, in) == nil || !j.isProgressAskedFor(e) {
			continue
		}
		slices.Sort(hosts)
		for _, host := range hosts {
			j.Outcome.Outlasted = AddOutlasted(j.Outcome.Outlasted, Outlasted{e.Text, host})
		}
	}
}

// AddOutlasted appends to set the faults that it lacks.
func AddOutlasted(set []Outlasted, faults ...Outlasted) []Outlasted {
	for _, f := range faults {
		if !slices.Contains(set, f) {
			set = append(set, f)
		}
	}
	return set
}

// UntestedProgress names what the progress rules of p promise, and none of the faults has tested. Any host may be the
// one that the others depend on, so each must have been down.
func UntestedProgress(p *scenario.Plan, faults []Outlasted) (checks []string) {
	for _, e := range p.Expect {
		if e.Kind != scenario.KindProgress {
			continue
		}
		rule, _ := p.ParseProgress(e.Text) // validated by Parse
		wasTested := func(host string) bool { return slices.Contains(faults, Outlasted{e.Text, host}) }
		if hosts := slices.DeleteFunc(slices.Clone(rule.Hosts), wasTested); len(hosts) > 0 && rule.Size < len(rule.Hosts) {
			checks = append(checks, "progress while "+strings.Join(hosts, " or ")+" is down")
		}
		if rule.DespiteStalls && !wasTested("") {
			checks = append(checks, "progress during a stall")
		}
	}
	return checks
}
