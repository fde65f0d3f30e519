package simtest

import "slices"

// If a host makes edits for ever, the deadline of a Stable check never comes, and no count tells a spin from the work
// that the edits cause. So this file repeats such a run, and stops each host that makes an edit after the last fault.

// addSpinsBehindEdits adds to the outcome o of p the Stable values that keep changing when the edits end.
func (s *subject[M]) addSpinsBehindEdits(p *Plan, o *outcome) {
	isUndecided := func(all series) bool {
		return all.isStable() && min(all.editedAt, all.changedAt) > p.end().Add(s.config.Settle) &&
			!slices.ContainsFunc(o.violations, func(v *violation) bool { return v.property == all.name })
	}
	if o.stopped || p.comparesWholeValues || !slices.ContainsFunc(o.series, isUndecided) {
		return
	}
	for _, v := range s.runOnce(p, runOptions[M]{stopsEditors: true, ignoresCycles: true, stopAt: never}).violations {
		if v.is(Stuck) {
			o.stopWith(v)
		} else if v.stopsEditors && isUndecided(o.series[v.check]) {
			o.violations = append(o.violations, v)
		}
	}
}

// stopEditor stops the host that has made the latest edit, or has sent the message that made it.
func (r *runner[M]) stopEditor() {
	if b := r.bed; r.stopsEditors && b.Now() > r.faultsEnd && b.initiator != 0 {
		b.omitted.clients = append(b.omitted.clients, b.initiator)
	}
}

// editorsRemark returns the end of the message of a violation in such a run.
func (r *runner[M]) editorsRemark() (remark string) {
	if r.stopsEditors && len(r.bed.omitted.clients) > 0 {
		remark = "; to end the edits, this run stops " + r.bed.hosts[r.bed.omitted.clients[0]-1].name
	}
	return remark
}
