package gotest

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"gyre/internal/campaign/rate"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
)

// This file screens the accepted failures for those that a change may have made more frequent. The search has measured
// their rates on the change. On the base, all failures of a test share one sample.

const (
	baseShare  = 3 // the sample of the base has at most one in so many of the seeds of the search
	enoughHits = 8 // with so many failures on the base, a similar rate ends the sampling

	// A suspicion only starts the full comparison, so these limits are lax.
	suspectOdds   = rate.MinOddsRatio / 2
	suspectPValue = 0.1
)

// HasAccepted implements campaign.AcceptingBase.
func (b *baseVersion) HasAccepted(ctx context.Context, f *runFailure, known finding.Finding) bool {
	s, t := b.subject, f.Case.test
	if s.Accept != "" || s.change == nil || len(s.change.Files) == 0 || t.Unaffected || !hasSchedule(t, f.Case.run) {
		return false
	}
	return slices.ContainsFunc(known.Files, func(path string) bool {
		copied, err := s.Base.Dir(ctx, path)
		if err != nil {
			return false
		}
		saved, err := finding.Read(copied)
		return err == nil && saved.Accepted == known.Reason
	})
}

// MayHaveRisen implements campaign.AcceptingBase.
func (b *baseVersion) MayHaveRisen(ctx context.Context, f *runFailure) (bool, error) {
	c, sym := f.Case, f.Case.run.Outcome.Described()
	first, seeds := b.subject.search.SampledSeeds(c.state)
	// In these cases the seeds of the test say too little about the failure.
	if seeds < search.MinSeeds || len(c.test.Together) > 0 || c.test.Setting != nil {
		return true, nil
	}
	delaysImitateIt := sym.MayBeTiming && f.Rank != finding.Timing && runner.TotalDelay(c.run.Outcome.Switches) == 0
	counts := func(seed uint64) bool {
		return !delaysImitateIt || !runner.InjectsDelays(c.state.SeededSchedule(seed))
	}
	here := b.subject.search.RateOf(c.state, sym.Name, counts)
	isSuspect := func(there rate.Count) bool {
		return here.OddsExceed(there, suspectOdds) && here.PValue(there) < suspectPValue
	}
	if !isSuspect(rate.Count{Runs: here.Runs / baseShare}) { // No result of the base could matter.
		return false, nil
	}
	p, err := b.compiled(ctx, c.test.Package)
	if err != nil {
		return false, err
	}
	isAlike := func(s diagnose.Symptom) bool { return diagnose.FailsAlike(&c.test.Package.Tree, sym, &p.Tree, s) }
	var there rate.Count
	for n := range seeds / baseShare {
		symptoms, err := b.symptomsOf(ctx, c.state, p, n, seeds/baseShare)
		if err != nil {
			return false, err
		}
		if counts(first + n) {
			there.Runs++
			if slices.ContainsFunc(symptoms, isAlike) {
				there.Hits++
			}
		}
		if there.Hits >= enoughHits && !here.OddsExceed(there, suspectOdds) {
			break
		}
	}
	return isSuspect(there), nil
}

// A baseSample is what the first seeds of a test have shown on the base.
type baseSample struct {
	symptoms [][]diagnose.Symptom // of each seed
	err      error                // why no further seed can be run
}

// symptomsOf returns the symptoms of the n-th seed of t in p, the build of the base. It runs each seed only once, and
// may run ahead until the sample has limit seeds.
func (b *baseVersion) symptomsOf(
	ctx context.Context, t *search.State, p *build.Package, n, limit uint64,
) ([]diagnose.Symptom, error) {
	if !slices.Contains(p.TestNames, t.Name) {
		return nil, errors.New("it has no test " + t.Name)
	}
	sample := b.samples[t]
	for sample.err == nil && uint64(len(sample.symptoms)) <= n {
		w, release := b.subject.search.AcquireOutsideBudget(t)
		done, last := b.subject.search.RepeatInOneProcess(w, t, p, uint64(len(sample.symptoms)), limit)
		release()
		sample.symptoms = append(append(sample.symptoms, make([][]diagnose.Symptom, done-1)...), last.Symptoms)
		sample.err = cmp.Or(ctx.Err(), b.subject.checkInputs(ctx, p))
		if sample.err == nil && last.Stopped() { // Each further run could take as long as the timeout.
			sample.err = errors.New("the test does not end there: " + last.StopReason.Error())
		}
		b.samples[t] = sample
	}
	if sample.err != nil {
		return nil, sample.err
	}
	return sample.symptoms[n], nil
}
