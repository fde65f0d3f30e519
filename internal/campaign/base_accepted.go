package campaign

import (
	"context"
	"fmt"

	"gyre/internal/finding"
)

// An AcceptingBase is a Base with which accepted failures are compared too. Its methods are called after the search,
// one at a time.
type AcceptingBase[C any] interface {
	// HasAccepted reports whether the acceptance of a known failure is older than a change that can affect it.
	HasAccepted(ctx context.Context, f *Failure[C], known finding.Finding) bool
	// MayHaveRisen reports whether the search has seen f so much more often than a small sample of the base that a full
	// comparison is worth its runs. An error says why that is not known.
	MayHaveRisen(ctx context.Context, f *Failure[C]) (bool, error)
}

// reviewAcceptances compares the accepted failures with the base, unless no result could fail the run.
func (c *Campaign[C]) reviewAcceptances() {
	base, ok := c.Base.(AcceptingBase[C])
	if !ok || c.stopped {
		return
	}
	for _, q := range c.known {
		known, worsened := c.ledger.Judge(q.Occurrence), q.Occurrence
		worsened.Worsened = true
		if known.State != finding.Known || !c.ledger.Judge(worsened).Fails || !base.HasAccepted(c.ctx, q.Failure, known) {
			continue
		}
		switch mayHaveRisen, err := base.MayHaveRisen(c.ctx, q.Failure); {
		case err != nil:
			q.Base = "it was not compared with the base: " + err.Error()
		case mayHaveRisen:
			compareAccepted(c.ctx, c.Base, q.Failure)
		}
		if q.Worsened && !c.ExplainKnown {
			c.searcher.Explain(c.ctx, q.Failure)
		}
		c.observe(q)
		c.show(q)
	}
}

// compareAccepted voids the acceptance of a known failure that the change has made clearly more frequent, as a second
// bug behind the same check does. If there is no answer, the acceptance holds and the finding says so.
func compareAccepted[C any](ctx context.Context, b Base[C], f *Failure[C]) {
	var r rates
	change, base, err := b.Open(ctx, f)
	if err == nil {
		const reproduced = true
		r, err = sampleRates(ctx, change, base, reproduced)
	}
	failing := r.base
	r.base += r.unresolved // Another failure may have hidden this one.
	switch {
	case err != nil:
		f.Base = "it was not compared with the base: " + err.Error()
	case r.haveRisen():
		f.Worsened = true
		f.Base = fmt.Sprintf("it is accepted, but has become clearly more frequent: %d of %d seeds fail on the base, and %d "+
			"here; to accept that too, change the reason in its file", failing, r.seeds, r.change)
	}
}
