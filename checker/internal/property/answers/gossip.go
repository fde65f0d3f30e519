package answers

import (
	"fmt"

	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// gossipLag measures the longest that a controller has lacked what a router called established.
type gossipLag struct{ lag sim.Duration }

// measure handles a controller that is about to show or hide a terminator. The time before it started does not count.
func (g *gossipLag) measure(r *property.Run, e *property.Event) {
	i := r.View.Term(e.Msg.Term)
	if e.Msg.Kind == model.NoteShown && i >= 0 && r.View.TermAt(i).State == model.Established {
		g.lag = max(g.lag, r.Now().Sub(max(r.View.TermAt(i).Since, r.Members.Member(e.Stamp.Node).Booted)))
	}
}

// notApplicableVerdict returns the verdict for linearizability and session guarantees under gossip, which has no
// total order of operations to check answers against.
func (g *gossipLag) notApplicableVerdict() verdict.Verdict {
	text := "gossip gives this up"
	if g.lag > 0 {
		text += fmt.Sprintf(": a controller showed a terminator %s after its router had called it established",
			phrase.Span(g.lag))
	}
	return verdict.Verdict{Status: verdict.NotJudged, Unchecked: true, Advisory: true, Text: text}
}
