package fuzz

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
)

// This file tells judge.Groups what the files and the journal of a campaign say about its findings.
//
// An old release has many bugs at once. The new violations of one of its runs share a recording too, but that stands
// only for their exact causes, its companions.

// listAll lists the violations of one seed. The calls must be in the order of the seeds.
func (s *subject) listAll(violations []attribution.Violation) []listed {
	all, order := make([]listed, len(violations)), make([]*listed, len(violations))
	for i, v := range violations {
		all[i].Violation, order[i] = v, &all[i]
	}
	// A violation that has a finding already comes first, so that it can lead.
	slices.SortStableFunc(order, func(x, y *listed) int {
		switch a, b := s.hasFinding(x.Violation), s.hasFinding(y.Violation); {
		case a && !b:
			return -1
		case b && !a:
			return 1
		}
		return explanation.CompareSigns(x.Property, y.Property)
	})
	for l, lead := range s.groups.Leads(order) {
		v := l.Violation
		switch recorded, isRecorded := s.shareRecording(v, all); {
		case isRecorded:
			*l = listed{Violation: v, match: recorded.match, isEffect: true}
		case lead == l:
			*l = s.list(v)
		default:
			*l = listed{Violation: v, match: lead.match, known: lead.known, isEffect: true}
			if slices.Contains(order, lead) {
				lead.effects = append(lead.effects, v.Property)
				s.noteLead(l, lead)
			}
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
func (s *subject) noteLead(effect, lead *listed) {
	if test := s.testOf(lead.Violation); test == nil || s.config.Accept == "" && test.Worst(s.campaign.Judge).Fails {
		s.groups.Remember(effect, lead)
	}
}

// hasFinding reports whether the cause of v has been listed, or has a file.
func (s *subject) hasFinding(v attribution.Violation) bool {
	_, known := s.index.Lookup(v)
	return known || s.causes[v.Cause()] || s.earlier.hasFinding(v.Cause()) || s.testOf(v) != nil
}

// leadOf says what the campaign knows about the finding of a violation that has been listed.
func (s *subject) leadOf(l *listed) judge.Lead {
	lead := judge.Lead{Violation: l.Violation}
	if a, _ := s.config.algorithm(l.Algorithm); l.isEffect || judge.IsRecorded(a) {
		return lead
	}
	test := s.testOf(l.Violation)
	if test != nil {
		lead.Effects = corpus.Effects(test.Entry)
	}
	switch {
	case s.config.AgainstBase || s.config.Accept != "": // Either may yet excuse it.
	case test != nil:
		lead.Fails = test.Worst(s.campaign.Judge).Fails
	default:
		lead.Fails = !l.known && !s.isExcusedSinceEarlierRun(l.Violation)
	}
	return lead
}

// isExcusedSinceEarlierRun reports whether an earlier run of the campaign has found v, and it no longer fails this one.
func (s *subject) isExcusedSinceEarlierRun(v attribution.Violation) bool {
	return s.earlier.hasFinding(v.Cause()) && !s.campaign.Judge(v.Occurrence(v.Cause())).Fails
}
