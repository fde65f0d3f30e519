package answers

import (
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
)

// sessionReads compares the answers that each router gets with one another. Package linear does the work.
type sessionReads struct{ gossip *gossipLag }

func (sessionReads) Name() string { return "session-reads" }

func (x sessionReads) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	if r.Config.Gossips() {
		return x.gossip.notApplicableVerdict()
	}
	_, sessions := r.Linear.Finish(convergenceDue(r, e))
	return answerVerdict(&sessions)
}
