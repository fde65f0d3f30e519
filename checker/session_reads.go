package checker

import "gyre/checker/verdict"

// sessionReads compares the answers that each router gets with one another. Package linear does the work.
type sessionReads struct{}

func (sessionReads) about() verdict.Property {
	return verdict.Property{Name: "session-reads", Mode: verdict.Always,
		Why: "no controller answers a router from a state older than what that router has written or read"}
}

func (sessionReads) verdict(c *Checker, e *endState) verdict.Verdict {
	if c.view.Gossip != nil {
		return c.gossip.notApplicableVerdict()
	}
	_, sessions := c.linear.Finish(c.convergenceDue(e))
	return answerVerdict(&sessions)
}
