package gyretest

import (
	"fmt"
	"slices"

	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A test that gives a scenario is red only if that scenario fails. So its files say with which seed it has failed, and
// the shrunk scenario in them only explains.

// An origin is the run of a test's own scenario from which a saved one was shrunk.
type origin struct {
	seed     sim.Seed
	scenario string // a hash, which tells whether the test's scenario has changed since
}

const originFormat = "seed %s of the test's scenario %s"

func (o *origin) String() string { return fmt.Sprintf(originFormat, o.seed, o.scenario) }

// parseOrigin returns nil for a file that names none.
func parseOrigin(text string) (o *origin, err error) {
	if text == "" {
		return nil, nil
	}
	var seed string
	o = new(origin)
	if _, err = fmt.Sscanf(text, originFormat, &seed, &o.scenario); err == nil {
		o.seed, err = sim.ParseSeed(seed)
	}
	if err != nil {
		return nil, fmt.Errorf(`the line "origin: %s" is damaged: restore it, or remove it`, text)
	}
	return o, nil
}

// originOf returns the origin of the failures of the given scenario with a seed.
func (s *search) originOf(seed sim.Seed) *origin {
	p := s.given.Clone()
	p.Story, p.Seed = nil, 0
	return &origin{seed, finding.ID(p.WithoutExpectations())[:8]}
}

// setOrigin has the files of some failures name an origin, which may be nil.
func setOrigin(failures []*failure, o *origin) {
	for _, f := range failures {
		if o != nil {
			f.Origin = o.String()
		}
	}
}

// onlyExplains reports whether the test's own scenario is run in place of the one in a file. A file without an origin
// is run as it is, since its seed may not fail the test's scenario. So is any file that the user asks to replay.
func (s *subject) onlyExplains(saved *testCase) bool {
	return s.given != nil && saved.from != nil && !saved.cause.IsZero() && !s.test.OnlyReplays()
}

// replaySeed runs the test's scenario with the seed that a file names.
func (s *subject) replaySeed(saved *testCase) result {
	p := s.scenarioOf(saved.from.seed)
	out, err := s.confirm(s.reviewInSearch(p.Name, p))
	r := s.resultInSearch(p.Name, p.Seed, out, err)
	if r.Doubt == "" && !out.isTruncated {
		r.Doubt = judge.WhyNotFixed(out.Outcome, out.Checks, s.propertyOf(saved), 0)
		r.Evidence = "the test's scenario passes with its seed"
	}
	i := slices.IndexFunc(r.Failures, func(f *failure) bool { return saved.cause.Covers(f.Cause) })
	if i < 0 || !s.fails(r.Failures[i]) {
		r.Failures = s.group([]result{{Failures: r.Failures}}).Failures
		s.addTolerated(saved, out, &r)
		return r
	}
	own := r.Failures[i]
	if *saved.from == *s.originOf(p.Seed) && s.shows(saved.Plan, own.Cause) {
		own.Case.Plan = saved.Plan
	} else {
		own.Replaces = true
	}
	s.groups.Remember(own.Case, own.Case)
	r.Failures = slices.DeleteFunc(r.Failures, func(f *failure) bool {
		return f != own && s.groups.Lead(own.Case).StandsFor(s.groups.Lead(f.Case).Violation)
	})
	return r
}

// shows reports whether a scenario fails with a cause.
func (s *subject) shows(p *plan.Plan, cause finding.Cause) bool {
	if p.Plays(s.options.Algorithm) != nil {
		return false
	}
	r, err := s.reviewOnce(p)
	return err == nil && slices.ContainsFunc(r.findings(0), func(f HostingFinding) bool {
		return cause.Covers(f.occurrence().Cause)
	})
}
