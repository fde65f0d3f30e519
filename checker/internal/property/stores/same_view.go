package stores

import (
	"fmt"
	"strings"

	"gyre/checker/internal/liveness"
	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
)

// SameView returns the property same-view for one run.
func SameView() property.Property { return new(sameView) }

// sameView checks eventual consistency: controllers that can gossip may list different terminators only for a while.
type sameView struct{}

func (sameView) Name() string { return "same-view" }

func (x sameView) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	open := r.Deadlines.Open(x.Name(), r.Now(), false)
	if miss, ok := r.MissedDeadline(e, x.Name(), open); ok {
		return describeDispute(r, verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: miss.Due,
			Problem: string(liveness.Late), Over: open == nil})
	}
	if v, done := r.TrivialVerdict(e); done {
		return v
	}
	if stores, meshed := r.View.Stores(); len(stores) < 2 || !meshed {
		return verdict.Verdict{Status: verdict.NotJudged, Unchecked: true,
			Text: "it takes several controllers that gossip with each other"}
	}
	if open != nil {
		return describeDispute(r, verdict.Verdict{Status: verdict.Unknown})
	}
	return describeDispute(r, verdict.Verdict{Status: verdict.Holds})
}

// describeDispute adds to a verdict for how long the controllers have differed, and about what they still do.
func describeDispute(r *property.Run, v verdict.Verdict) verdict.Verdict {
	since, longest := r.View.Disagreement()
	longest = max(longest, r.Now().Sub(min(r.Now(), since)))
	v.Text = "controllers differed for " + phrase.Span(longest)
	if disputed, lacking := r.View.Disputed(); disputed != nil {
		var names []string
		for _, id := range lacking {
			names = append(names, r.NodeName(id))
		}
		v.Text += fmt.Sprintf(", and still do: %s is missing at %s", r.WithID(r.PlaceName(disputed.Place), disputed.ID),
			strings.Join(names, ", "))
		if v.Status == verdict.Violated {
			v.Problem, v.Subject = string(liveness.Differs), r.Subject(disputed.Place, disputed.ID)
		}
	}
	v.Text += "; the limit is " + phrase.Span(liveness.AgreementTime) + " after a change or fault"
	return v
}
