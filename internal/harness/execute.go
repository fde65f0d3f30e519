package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/sim"
)

// execute applies directive d (one line of a scenario) to its targets, which are hosts, links or services.
// t.rows[rowIndex] defines its verb. A directive either begins a fault or ends earlier ones.
//
// Where d has no effect, t.Idle tells the user why: for each host with a specific reason, or else once for all of d.
func (t *Timeline[W]) execute(rowIndex int, d *Directive) {
	t.Current = &Attempt{Step: d}
	t.Attempts = append(t.Attempts, t.Current)
	defer func() { t.Current = nil }()
	row := &t.rows[rowIndex]
	verbsToEnd := row.endedVerbs(d)
	endsFaults := len(verbsToEnd) > 0
	hasTargets := len(d.Nodes)+len(d.Pairs)+len(d.Groups) > 0
	if endsFaults && !hasTargets { // A bare "heal" applies everywhere.
		ended := t.endAll(verbsToEnd, func(Target) bool { return true })
		if !ended {
			t.recordIdle(row, d, noChange)
		}
		return
	}

	targets := t.targets(d)
	if len(targets) == 0 && len(d.Nodes) > 0 {
		t.Skip(row.Usage.Print(d), "it names nobody at the moment")
		return
	}
	changed, reported := false, false
	namesSeveralServices := d.Service != "" && t.resolver.Several(d.Service) // then no target is named explicitly
	for _, target := range targets {
		if target.Host != 0 {
			target.Life = t.world.Life(target.Host) // which of the host's successive processes is hit
		}
		switch whyUnchanged := t.beginOrEnd(rowIndex, d, verbsToEnd, target); {
		case whyUnchanged == "":
			changed = true
		case whyUnchanged != noChange && !namesSeveralServices: // the reason is specific to this target
			if whom := t.explicitName(d, target); whom != "" {
				reported = true
				t.recordIdle(row, d, whom+" "+whyUnchanged)
			}
		}
	}
	if !changed && !reported {
		t.recordIdle(row, d, noChange)
	}
}

// beginOrEnd ends the faults with verbsToEnd on one target or, if there are no such verbs, begins the fault of d there.
// It returns why nothing changed, or "" if something did.
func (t *Timeline[W]) beginOrEnd(rowIndex int, d *Directive, verbsToEnd []string, target Target) (whyUnchanged string) {
	if len(verbsToEnd) > 0 {
		return t.end(verbsToEnd, target)
	}
	return t.begin(rowIndex, d, target)
}

// endedVerbs returns the kinds of faults that d ends. A neutral value, as in "slow by=0s", ends d's own kind.
func (r *Row[W]) endedVerbs(d *Directive) []string {
	if r.isOff(d) {
		return []string{d.Verb}
	}
	return strings.Fields(r.Ends)
}

// noChange is the reason recorded when there is no better one.
const noChange = "there is nothing it would change"

func (t *Timeline[W]) recordIdle(row *Row[W], d *Directive, why string) {
	t.Idle = append(t.Idle, fmt.Sprintf("%s %s: %s", t.world.Now(), row.Usage.Print(d), why))
}

// begin applies a directive, whose verb t.rows[rowIndex] defines, to one target. It tracks the fault if it must be
// ended later. It returns why nothing changed, or "" if something did.
func (t *Timeline[W]) begin(rowIndex int, d *Directive, target Target) (whyUnchanged string) {
	row := &t.rows[rowIndex]
	// Setting a level, such as a delay or a clock skew, to the value that it has already does nothing.
	inForce := t.current(rowIndex, target)
	sameParameters := inForce != nil && inForce.Span == d.Span && inForce.Count == d.Count
	if row.Level && sameParameters {
		whyUnchanged = noChange
	} else {
		whyUnchanged = row.On(t.world, d, target) // injects the fault
	}
	// A fault with a duration is tracked even if it changed nothing, because it may outlast the one in force.
	timed := row.duration(d) > 0
	needsUndoing := whyUnchanged == "" && row.End != nil
	if timed || needsUndoing {
		t.active.add(activeFault{row: rowIndex, directive: d, target: target, timed: timed})
	}
	return whyUnchanged
}

// duration returns how long the effect of a directive lasts; 0 means until something else ends it.
func (r *Row[W]) duration(d *Directive) sim.Duration {
	if r.Usage.Has("down=") {
		return cmp.Or(d.Span, RestartDown)
	}
	return d.For
}

// isOff reports whether a directive ends what an earlier one with the same verb began: by=0s, x=1 and off do.
func (r *Row[W]) isOff(d *Directive) bool {
	return r.Usage.Has("by=") && d.Span == 0 || r.Usage.Has("x=") && d.Count <= 1 || d.Word == "off"
}

// current returns the newest directive of one kind that is still in force on a target, or nil. Unless its row is a
// Level, a directive is over when the host's process ends.
func (t *Timeline[W]) current(row int, at Target) *Directive {
	isProcessFault := !t.rows[row].Level && at.Peer == 0 && at.Host != 0
	for _, fault := range slices.Backward(t.active.on(row, at)) {
		if processEnded := isProcessFault && fault.target.Life != t.world.Life(at.Host); !processEnded {
			return fault.directive
		}
	}
	return nil
}

// end ends what directives of some verbs began on a target. It returns why that changes nothing, or an empty string.
func (t *Timeline[W]) end(verbs []string, at Target) string {
	ended := false
	for row := range t.rows {
		if faults := t.active.on(row, at); len(faults) > 0 && slices.Contains(verbs, t.rows[row].Usage.Verb()) {
			ended = t.stop(row, faults[0].target) || ended
		}
	}
	if ended {
		return ""
	}
	if at.Peer != 0 {
		return noChange
	}
	return "has no " + verbs[0] + " to end"
}

// endAll ends the active faults that have one of the verbs and whose target the predicate accepts, in the order of
// t.rows and oldest first. It reports whether any of them was still in force.
func (t *Timeline[W]) endAll(verbs []string, matches func(Target) bool) (ended bool) {
	if len(t.active.all) == 0 {
		return false
	}
	for row := range t.rows {
		if slices.Contains(verbs, t.rows[row].Usage.Verb()) {
			t.active.each(func(f *activeFault) bool { return f.row == row && matches(f.target) },
				func(f *activeFault) { ended = t.stop(row, f.target) || ended })
		}
	}
	return ended
}

// stop ends everything of one kind on a target, and reports whether any of it was still in force. A fault of a process
// that has since exited is still listed as active, but is not.
func (t *Timeline[W]) stop(row int, at Target) (wasInForce bool) {
	wasInForce = t.current(row, at) != nil
	t.active.removeOn(row, at)
	if end := t.rows[row].End; end != nil {
		end(t.world, at)
	}
	return wasInForce
}

// expire ends the faults that d began, because its duration has elapsed.
func (t *Timeline[W]) expire(d *Directive) {
	t.active.each(func(f *activeFault) bool { return f.directive == d }, func(f *activeFault) {
		t.active.remove(f)
		t.undoExpired(f)
	})
}

// undoExpired undoes a fault that has just been removed from t.active, and restarts a host that it took down. But if
// another fault of the same kind is still active on the target, that one's parameters apply again instead.
func (t *Timeline[W]) undoExpired(fault *activeFault) {
	row, expired := &t.rows[fault.row], fault.directive
	if other := t.current(fault.row, fault.target); other != nil {
		if parametersDiffer := other.Span != expired.Span || other.Count != expired.Count; parametersDiffer {
			row.On(t.world, other, fault.target)
		}
		return
	}
	if row.End != nil {
		row.End(t.world, fault.target)
	}
	if row.Starts {
		t.world.Start(fault.target.Host)
	}
}

// End ends every active fault whose target satisfies on.
func (t *Timeline[W]) End(on func(Target) bool) {
	verbs := make([]string, len(t.rows))
	for i := range t.rows {
		verbs[i] = t.rows[i].Usage.Verb()
	}
	t.endAll(verbs, on)
}

// Booted calls the Boot hook of each fault that is still in force for host id, whose process has just started.
func (t *Timeline[W]) Booted(id sim.NodeID) {
	for i := range t.rows {
		if boot := t.rows[i].Boot; boot != nil {
			for _, f := range t.active.all {
				if !f.isOver && f.row == i && (f.target.Host == id || f.target.Host == 0) {
					boot(t.world, f.directive, id)
				}
			}
		}
	}
}
