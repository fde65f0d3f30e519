package fuzz

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/model"
)

// One mistake usually violates several properties in a run. This file makes one finding of them: the most telling
// violation leads, and the others are its effects. That never turns a campaign green, because a violation is an effect
// only of a finding that fails the campaign, or of a test that was accepted with a line that names its property.
//
// Another run of the same mistake may violate only some of those properties. If one of its violations looks like an
// effect of a finding that fails the campaign, it belongs to that finding too.
//
// An old release has many bugs at once. The new violations of one of its runs share a recording too, but that stands
// only for their exact causes, its companions.

// listAll lists the violations of one seed. The calls must be in the order of the seeds.
func (s *subject) listAll(violations []attribution.Violation) []listed {
	order := make([]int, len(violations))
	for i := range order {
		order[i] = i
	}
	// A violation that has a finding already comes first, so that it can lead.
	slices.SortStableFunc(order, func(i, j int) int {
		switch a, b := s.hasFinding(violations[i]), s.hasFinding(violations[j]); {
		case a && !b:
			return -1
		case b && !a:
			return 1
		}
		return explanation.CompareSigns(violations[i].Property, violations[j].Property)
	})
	all := make([]listed, len(violations))
	earlier, hasEarlier := s.earlierLead(violations)
	for n, i := range order {
		v := violations[i]
		if lead, ok := s.shareRecording(v, all); ok {
			all[i] = listed{Violation: v, match: lead.match, isEffect: true}
			continue
		}
		switch k := slices.IndexFunc(order[:n], func(j int) bool { return s.isEffectOf(v, all[j]) }); {
		case k >= 0:
			lead := &all[order[k]]
			lead.effects = append(lead.effects, v.Property)
			all[i] = listed{Violation: v, match: lead.match, known: lead.known, isEffect: true}
			s.noteLead(v, *lead)
		case hasEarlier && s.isEffectOf(v, earlier):
			all[i] = listed{Violation: v, match: earlier.match, known: earlier.known, isEffect: true}
		default:
			all[i] = s.list(v)
		}
	}
	for _, l := range all {
		if !l.known && !l.isEffect && !slices.Contains(s.order, l.match.Cause) {
			s.order = append(s.order, l.match.Cause)
		}
	}
	return all
}

// shareRecording returns the violation whose new recording stands for v too, if there is one. sameSeed has the
// violations of the seed that have been listed so far.
func (s *subject) shareRecording(v attribution.Violation, sameSeed []listed) (listed, bool) {
	if lead, ok := s.recordedWith[v.Cause()]; ok {
		return lead, true
	}
	isRecorded := func(v attribution.Violation) bool {
		return v.Property != verdict.Fault && v.Symptom != attribution.OnlyWithEdits
	}
	a, _ := s.config.algorithm(v.Algorithm)
	if attribution.Covers(a) || !isRecorded(v) || s.hasFinding(v) || s.config.AgainstBase || s.config.Accept != "" {
		return listed{}, false
	}
	for i := range sameSeed {
		lead := &sameSeed[i]
		if lead.isFirst && lead.Algorithm == v.Algorithm && isRecorded(lead.Violation) && s.canRecord(*lead, v) {
			lead.effects, lead.companions = append(lead.effects, v.Property), append(lead.companions, v.Cause())
			s.recordedWith[v.Cause()] = *lead
			return *lead, true
		}
	}
	return listed{}, false
}

// canRecord reports whether the file of lead has yet to be written, or has v as a companion.
func (s *subject) canRecord(lead listed, v attribution.Violation) bool {
	return !slices.ContainsFunc(s.earlier.findings, func(f *Finding) bool {
		return f.Cause() == lead.Cause() && !slices.Contains(corpus.Companions(f.Entry), v.Cause())
	})
}

// foldRises makes one regression of the new ones that the same run shows. One that has a failing test leads, and
// otherwise the most telling.
func (s *subject) foldRises(all []*baseline.Regression) []*baseline.Regression {
	var tested, untested []*baseline.Regression
	for _, r := range all {
		switch {
		case !isNew(r):
		case s.testOfRise(r) != nil:
			tested = append(tested, r)
		default:
			untested = append(untested, r)
		}
	}
	slices.SortStableFunc(untested, func(a, b *baseline.Regression) int {
		return explanation.CompareSigns(a.Sign(), b.Sign())
	})
	leads := tested
	for _, r := range untested {
		if i := slices.IndexFunc(leads, r.SharesRunWith); i >= 0 {
			leads[i].Effects, leads[i].Rises = append(leads[i].Effects, r.Sign()), append(leads[i].Rises, r.Rises...)
		} else {
			leads = append(leads, r)
		}
	}
	return slices.DeleteFunc(all, func(r *baseline.Regression) bool { return isNew(r) && !slices.Contains(leads, r) })
}

// noteLead remembers that effect has occurred together with lead, unless the finding of that is accepted.
func (s *subject) noteLead(effect attribution.Violation, lead listed) {
	if test := s.testOf(lead.Violation); test == nil || s.config.Accept == "" && test.Worst(s.campaign.Judge).Fails {
		s.leads[effect.Cause()] = lead
	}
}

// earlierLead returns the violation of an earlier seed that has had an effect like one of the given violations.
func (s *subject) earlierLead(violations []attribution.Violation) (listed, bool) {
	for _, v := range violations {
		if lead, ok := s.leads[v.Cause()]; ok {
			return lead, true
		}
	}
	return listed{}, false
}

// hasFinding reports whether the cause of v has been listed, or has a file.
func (s *subject) hasFinding(v attribution.Violation) bool {
	_, known := s.index.Lookup(v)
	return known || s.causes[v.Cause()] || s.earlier.hasFinding(v.Cause()) || s.testOf(v) != nil
}

// isEffectOf reports whether the finding of lead, a violation of the same seed, stands for v too.
func (s *subject) isEffectOf(v attribution.Violation, lead listed) bool {
	if lead.isEffect || v.Algorithm != lead.Algorithm || v.Bug != "" || lead.Bug != "" || s.hasFinding(v) {
		return false
	}
	// Other algorithms have many bugs at once, and their files are recordings: see shareRecording.
	a, _ := s.config.algorithm(v.Algorithm)
	if !attribution.Covers(a) || !a.Switches().OfKind(model.KnownBug).Empty() {
		return false
	}
	test := s.testOf(lead.Violation)
	switch {
	case test != nil && slices.Contains(corpus.Effects(test.Entry), v.Property):
		return true
	case s.config.AgainstBase || s.config.Accept != "": // Either may yet excuse lead.
		return false
	case test != nil:
		return test.Worst(s.campaign.Judge).Fails
	}
	return !lead.known && !s.isExcusedSinceEarlierRun(lead.Violation)
}

// isExcusedSinceEarlierRun reports whether an earlier run of the campaign has found v, and it no longer fails this one.
func (s *subject) isExcusedSinceEarlierRun(v attribution.Violation) bool {
	return s.earlier.hasFinding(v.Cause()) && !s.campaign.Judge(v.Occurrence(v.Cause())).Fails
}
