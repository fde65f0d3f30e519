package checker

import (
	"fmt"
	"strings"

	"gyre/checker/verdict"
	"gyre/model/gossip"
	"gyre/sim"
)

// sameView finds controllers whose stores show different terminators for too long.
type sameView struct {
	longest sim.Duration // that they differed in this quiet phase
	from    sim.Time
}

// maxDisagreement is how long they may differ. A round asks one peer by chance, so no time is certain to be enough.
const maxDisagreement = 20 * gossip.RoundEvery

func (*sameView) name() string { return "same-view" }

func (x *sameView) follow(c *Checker, e *event) {
	switch e.kind {
	case outsideEvent:
		x.longest = 0
	case visibilityChanging:
		x.measure(c)
	}
}

func (x *sameView) measure(c *Checker) {
	if from := max(c.view.Gossip.Apart, c.quietSince); from != sim.Never && c.now.Sub(from) > x.longest {
		x.longest, x.from = c.now.Sub(from), from
	}
}

// verdict checks eventual consistency: in the quiet phase (the time since the last outside event), connected
// controllers may list different terminators for at most maxDisagreement. If they still differ at the end but not yet
// for that long, the verdict is unknown.
func (x *sameView) verdict(c *Checker, e *endState) verdict.Verdict {
	if v, done := c.trivialVerdict(e); done {
		return v
	}
	if stores, meshed := c.view.Stores(); len(stores) < 2 || !meshed {
		return verdict.Verdict{Status: verdict.NotJudged, Text: "it takes several controllers that gossip with each other"}
	}
	x.measure(c) // Include a disagreement that is still going on.
	v := verdict.Verdict{Status: verdict.Holds,
		Text: fmt.Sprintf("controllers differed for %s after the last outside event", formatSpan(x.longest))}
	disputed, lacking := c.view.Disputed() // nil if all controllers list the same terminators now
	if disputed != nil {
		var names []string
		for _, id := range lacking {
			names = append(names, c.nodeName(id))
		}
		v.Status = verdict.Unknown
		v.Text += fmt.Sprintf(", and still do: %s %s is missing at %s", c.placeName(disputed.Place), c.termName(disputed.ID),
			strings.Join(names, ", "))
	}
	v.Text += "; they may for " + formatSpan(maxDisagreement)
	if x.longest <= maxDisagreement {
		return v
	}

	// The controllers disagreed for too long. Over records that they have come to agree since.
	v.Status, v.Rung, v.At = verdict.Violated, verdict.Deadline, x.from.Add(maxDisagreement)
	v.Problem, v.Over = problemLate, disputed == nil
	if disputed != nil {
		v.Problem, v.Subject = "differs", c.subject(disputed.Place, disputed.ID)
	}
	return v
}
