package explain

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// A router remembers for minutes that a session has ended, so the answer that made it believe so lies outside the
// cycles of the spin that follows, and no chain of steps leads back to it.

// sessionNews is a step in which a router learned or recalled that a session had ended.
type sessionNews struct {
	step   uint64
	router sim.NodeID
	token  model.Token
	from   sim.NodeID // the controller that said so; 0 if the router recalled it
	sentAt sim.Time   // when that controller answered
}

// recordSessionNews records the note m, in which a router takes a session for ended.
func (r *Recording) recordSessionNews(s sim.Stamp, m *model.Msg) {
	news := sessionNews{step: s.Step, router: s.Node, token: m.Token, from: m.Peer, sentAt: s.At}
	for n := s.Step; m.Peer != 0 && n != 0; {
		cause := r.steps.at(n)
		if cause == nil {
			break
		}
		if cause.node == m.Peer {
			news.sentAt = cause.at
			break
		}
		n = uint64(cause.cause)
	}
	r.sessionNews.add(news)
}

// staleAnswerOf returns the answer because of which the router of a cycle takes its session for ended, if that came
// from a controller which had not issued the session. Otherwise it returns nil.
func (r *Recording) staleAnswerOf(c *cycle) *verdict.StaleAnswer {
	var recalled *sessionNews
	for i := r.sessionNews.count; i > 0; i-- {
		news := r.sessionNews.at(i - 1)
		if news == nil {
			break
		}
		if recalled == nil && slices.ContainsFunc(c.steps, func(s cycleStep) bool { return s.stepNumber == news.step }) {
			recalled = news
		}
		if recalled == nil || news.router != recalled.router || news.token != recalled.token || news.from == 0 {
			continue
		}
		if issuer := news.token.Issuer(); issuer != news.from {
			return &verdict.StaleAnswer{At: news.sentAt, From: news.from, To: news.router, Issuer: issuer}
		}
		break
	}
	return nil
}
