package checker

import (
	"fmt"
	"strings"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/model/gossip"
	"gyre/sim"
)

// sameView finds controllers whose stores show different terminators for too long.
type sameView struct {
	disagreement // the longest about any terminators, since the last outside event in the whole cluster
	byTerminator perPhase[disagreement]
	breach       disagreement // the first that was too long when an outside event came, which therefore does not excuse it
}

// A disagreement is the longest interval in which controllers have differed.
type disagreement struct {
	longest sim.Duration
	from    sim.Time
}

// keepLonger replaces d with the interval from from until now, if that is longer.
func (d *disagreement) keepLonger(from, now sim.Time) {
	if from != sim.Never && now.Sub(from) > d.longest {
		d.longest, d.from = now.Sub(from), from
	}
}

// maxDisagreement is how long they may differ. A round asks one peer by chance, so no time is certain to be enough.
const maxDisagreement = 20 * gossip.RoundEvery

func (*sameView) name() string { return "same-view" }

func (x *sameView) follow(c *Checker, e *event) {
	switch e.kind {
	case gossipDisturbing:
		if _, meshed := c.view.Stores(); meshed && x.breach.longest == 0 && c.now > sim.Time(maxDisagreement) {
			x.finish(c)
			if x.longest > maxDisagreement {
				x.breach = x.disagreement
			}
		}
	case outsideEvent:
		x.longest = 0
	case visibilityChanging:
		x.keepLonger(max(c.view.Gossip.Apart, c.quietSince), c.now)
		x.measureTerminator(c, e.msg.Term)
	}
}

func (x *sameView) measureTerminator(c *Checker, id model.TermID) {
	if t, since := c.row(id), c.view.DisputedSince(id); t != nil && since < c.now.Add(-maxDisagreement) {
		x.byTerminator.of(c, c.scopeOf(t.Place)).keepLonger(max(since, c.phaseOf(t.Place).Since), c.now)
	}
}

// finish includes the disagreements that are still going on, and those that unrelated events have interrupted.
func (x *sameView) finish(c *Checker) {
	x.keepLonger(max(c.view.Gossip.Apart, c.quietSince), c.now)
	for i := range c.view.Terms {
		x.measureTerminator(c, c.view.Terms[i].ID)
	}
	for _, d := range x.byTerminator.all(c) {
		if x.longest <= maxDisagreement && d.longest > maxDisagreement {
			x.disagreement = *d
		}
	}
	if x.longest <= maxDisagreement && x.breach.longest > 0 {
		x.disagreement = x.breach
	}
}

// verdict checks eventual consistency: in the quiet phase (the time since the last outside event), connected
// controllers may list different terminators for at most maxDisagreement. If they still differ at the end but not yet
// for that long, the verdict is unknown.
func (x *sameView) verdict(c *Checker, e *endState) verdict.Verdict {
	isBroken := x.breach.longest > 0
	if v, done := c.trivialVerdict(e); done && !isBroken {
		return v
	}
	if stores, meshed := c.view.Stores(); (len(stores) < 2 || !meshed) && !isBroken {
		return verdict.Verdict{Status: verdict.NotJudged, Unchecked: true,
			Text: "it takes several controllers that gossip with each other"}
	}
	x.finish(c)
	v := verdict.Verdict{Status: verdict.Holds,
		Text: fmt.Sprintf("controllers differed for %s after the last change or fault", formatSpan(x.longest))}
	disputed, lacking := c.view.Disputed() // nil if all controllers list the same terminators now
	if disputed != nil {
		var names []string
		for _, id := range lacking {
			names = append(names, c.nodeName(id))
		}
		v.Status = verdict.Unknown
		v.Text += fmt.Sprintf(", and still do: %s is missing at %s", c.withID(c.placeName(disputed.Place), disputed.ID),
			strings.Join(names, ", "))
	}
	v.Text += "; the limit is " + formatSpan(maxDisagreement)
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
