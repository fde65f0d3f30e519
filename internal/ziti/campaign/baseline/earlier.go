package baseline

import (
	"slices"
	"strings"
	"sync"

	"gyre/internal/cli"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// This file says what can still be compared in a baseline that an earlier release of Gyre has recorded.

// A recorder is an earlier release.
type recorder struct {
	generator string // the fingerprint in its baselines
	// marker names a built-in scenario that it has gained, if still earlier releases have the same fingerprint. Those
	// had other checks and another model, so none of their counts can be compared.
	marker string
	// revision is that of its model, unless it is the current one. The fixed scenarios are then run in that revision.
	// Their variations and the search cannot be.
	revision    int
	corrections []correction // that have been made since
}

// A correction of the model or of a check changes some counts, although the user has changed nothing. None of those
// below has changed a count of a built-in scenario, so they concern only the user's own.
type correction struct {
	what    string
	signs   []string // whose counts it changes; nil for all
	affects func(*plan.Plan) bool
}

var recorders = []recorder{
	// bccf8b92
	{
		generator: "a58d378c84fe", marker: "S54-stale-refusal", revision: 4,
		corrections: []correction{ofEarlyEnds, ofSpins, ofCalls, ofProgress, ofProbes},
	},
	// 4ebbdf26
	{
		generator: "13863dacf283", revision: 5,
		corrections: []correction{ofPolicies, ofSpins, ofCalls, ofProgress, ofProbes},
	},
	// a3b2e492
	{generator: "827fce685cd3", revision: 5, corrections: []correction{ofProbes}},
}

var (
	ofPolicies = correction{"what programs do without a policy", nil, func(p *plan.Plan) bool {
		hasLegacyLogin := slices.ContainsFunc(p.SDKs, func(s plan.SDKs) bool { return s.Legacy != "" })
		return len(p.SDKs) > 0 && hasStep(p, "deny") || hasLegacyLogin && hasStep(p, "unbind", "retire")
	}}
	ofEarlyEnds = correction{"runs that end during an outage", []string{Undecided}, func(p *plan.Plan) bool {
		return p.Settle < 10*sim.Minute // the longest time that a router has to redial
	}}
	ofSpins = correction{"spins beside edits", []string{"no-spin"}, func(p *plan.Plan) bool {
		return hasStep(p, "touch", "touch-identity", "toggle", "rebind")
	}}
	ofCalls = correction{"failing calls and new controllers", []string{"reachable"}, func(p *plan.Plan) bool {
		return hasStep(p, "call", "join")
	}}
	ofProgress = correction{"the deadlines of slow work", []string{"reachable"}, func(p *plan.Plan) bool {
		return len(p.Settings) > 0 || hasStep(p, "lag", "overload", "slow")
	}}
	ofProbes = correction{"half-open connections", []string{"reachable", "linearizable"}, func(p *plan.Plan) bool {
		return len(p.SDKs) > 0 && hasStep(p, "half-open")
	}}
)

var builtinHashes = sync.OnceValue(func() map[string]bool {
	all, _ := Scenarios(nil) // The campaign reports the same error.
	hashes := map[string]bool{}
	for _, s := range all {
		hashes[s.Hash] = true
	}
	return hashes
})

func hasStep(p *plan.Plan, verbs ...string) bool {
	return slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return slices.Contains(verbs, d.Verb) })
}

// recordedBy returns the earlier release that has recorded b, or nil.
func (b *Baseline) recordedBy() *recorder {
	hasRecorded := func(r recorder) bool {
		return r.generator == b.Generator && (r.marker == "" || b.HasOtherFormOf(Scenario{Name: r.marker}))
	}
	if i := slices.IndexFunc(recorders, hasRecorded); i >= 0 {
		return &recorders[i]
	}
	return nil
}

// IsEarlier reports whether an earlier release has recorded b, so that only a part of it may be comparable.
func (b *Baseline) IsEarlier() bool { return b.recordedBy() != nil }

// HasOlderModel reports whether b counts the runs of an earlier revision of the model. Only the seeds of its fixed
// scenarios can then be run again.
func (b *Baseline) HasOlderModel() bool { return b.IsEarlier() && b.recordedBy().revision != 0 }

// A Comparable is the part of a baseline that says something about the present model and checks.
type Comparable struct {
	*Baseline
	Scenarios []Scenario // as they have to be run
	LeftOut   []string   // describes the rest
}

// Comparable returns the part of b that can be compared with the runs of the given scenarios. That is all of it, unless
// b is from an earlier release.
func (b *Baseline) Comparable(scenarios []Scenario) Comparable {
	r := b.recordedBy()
	if r == nil {
		return Comparable{Baseline: b, Scenarios: scenarios}
	}
	c := Comparable{Baseline: new(*b), Scenarios: slices.Clone(scenarios)}
	c.Entries = slices.Clone(b.Entries)
	for _, correction := range r.corrections {
		c.leaveOut(correction)
	}
	if r.revision != 0 {
		c.keepRevision(r.revision)
	}
	return c
}

func (c *Comparable) leaveOut(correction correction) {
	var names []string
	for _, s := range c.Scenarios {
		e := c.Entry(s.Hash)
		if e == nil || e.Seeds.Runs == 0 || builtinHashes()[s.Hash] || !correction.affects(s.Plan) {
			continue
		}
		names = append(names, s.Name)
		for _, t := range []*Tally{&e.Seeds, &e.Variations} {
			t.leftOut = slices.Concat(t.leftOut, correction.signs)
			if correction.signs == nil {
				*t = Tally{}
			}
		}
	}
	if names == nil {
		return
	}
	what := cli.Few(names)
	if correction.signs != nil {
		what = strings.Join(correction.signs, " and ") + " in " + what
	}
	c.LeftOut = append(c.LeftOut, what+" (a correction of "+correction.what+")")
}

// keepRevision makes the scenarios run in the revision of the model that was recorded. Drills have limits of their own,
// and so run in the current one.
func (c *Comparable) keepRevision(revision int) {
	for i := range c.Scenarios {
		s := &c.Scenarios[i]
		if e := c.Entry(s.Hash); e != nil {
			e.Variations.Runs = 0
		}
		if !s.IsDrills() && (s.Plan.Revision == 0 || s.Plan.Revision > revision) {
			s.Plan = s.Plan.Clone()
			s.Plan.Revision = revision
		}
	}
	c.LeftOut = append(c.LeftOut, "variations and the search (another generator, and an older revision of the model)")
}
