package checker

import "gyre/checker/verdict"

// sessionReads compares the answers that each router gets with one another. Package linear does the work.
type sessionReads struct{}

func (sessionReads) name() string { return "session-reads" }

func (sessionReads) verdict(c *Checker, e *endState) verdict.Verdict {
	if c.view.Gossip != nil {
		return c.gossip.notApplicableVerdict()
	}
	_, sessions := c.linear.Finish(c.convergenceDue(e))
	return answerVerdict(&sessions)
}
