package story

import (
	"slices"
	"strings"

	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// pickFaults offers the faults before the violation, except those without which it is known to occur as well.
func (t *teller) pickFaults() {
	end := t.Violation.At
	t.since = sim.Never
	for i, d := range slices.Backward(t.Plan.Steps) {
		rank := direct
		switch {
		case i == t.found.Fault:
			rank = essential
		case d.At > end || slices.Contains(t.found.Spare, i) || t.found.NeedsNoFault && !scenario.IsInput(d.Verb):
			continue
		case scenario.IsInput(d.Verb): // It is shown if it is among the causes.
			continue
		}
		t.faults++
		t.pickDirective(d, rank)
		if i >= t.found.Fault {
			t.since = d.At
		}
	}
	if len(t.Plan.Without) > 0 && t.Plan.End() <= end {
		t.pickNew(explain.Fault, t.Plan.End(), "", harness.Join(t.Plan.Without)+" down for good", direct)
	}
	for _, a := range slices.Backward(t.between(0, end)) {
		isStruck := a.kind == explain.Fault && a.object.Resource != ""
		switch injected, ok := strings.CutPrefix(a.Text, "fault "); {
		case ok && a.Kind == flow.Output && t.Plan.GroupOf(a.Host).Test:
			t.faults, t.since = t.faults+1, min(t.since, a.At)
			t.pickNew(explain.Fault, a.At, "", injected, direct)
		case isStruck && !t.found.NeedsNoFault:
			t.pick(a, named)
		}
	}
	if t.since == sim.Never {
		t.since = 0
	}
}

// pickDirective offers a line of the timeline, and what it does to its hosts.
func (t *teller) pickDirective(d harness.Directive, rank rank) {
	end := t.Violation.At
	var hosts []string // A role stands for whoever has it then.
	for _, a := range t.between(d.At, d.At) {
		if a.Kind == flow.Fault && a.Outside.Name == d.Verb && a.Peer == "" && !slices.Contains(hosts, a.Host) {
			hosts = append(hosts, a.Host)
		}
	}
	isRole := func(name string) bool { return t.Plan.GroupOf(name).Names == nil }
	if len(hosts) == 0 || !slices.ContainsFunc(d.Nodes, isRole) {
		hosts = d.Nodes
	}
	p := t.pickNew(explain.Fault, d.At, "", display.Directive(scenario.FormatDirective(&d)), rank)
	if len(hosts) == 1 {
		p.Host = hosts[0]
	}
	for _, host := range hosts {
		t.involved[host] = true
		if d.Verb == "unplug" {
			t.pickPowerLoss(d, host, rank+1)
		}
		if d.Verb == scenario.CrashOnCommit {
			t.pickCommit(d, host, rank)
		}
		isStart := func(a *act) bool { return a.Kind == flow.Start && a.Host == host && a.At > d.At }
		if acts := t.between(d.At, end); takesDown(d.Verb) && slices.ContainsFunc(acts, isStart) {
			t.pick(acts[slices.IndexFunc(acts, isStart)], rank+2)
		}
	}
	for _, link := range d.Pairs {
		t.involved[link.From], t.involved[link.To] = true, true
	}
}

// takesDown reports whether a directive ends the processes of its hosts.
func takesDown(verb string) bool {
	return slices.Contains([]string{"crash", "unplug", "stop", "wipe", "upgrade"}, scenario.KindOf(verb))
}

// pickCommit offers the moment at which a server has died after a commit, and the last request that it left unanswered.
func (t *teller) pickCommit(d harness.Directive, host string, rank rank) {
	acts := t.between(d.At, t.Violation.At)
	i := slices.IndexFunc(acts, func(a *act) bool {
		return a.Kind == flow.Fault && a.Host == host && a.Outside.Name == scenario.CommitCrashEvent
	})
	if i < 0 {
		return
	}
	crash := acts[i]
	t.pick(crash, rank)
	for _, a := range slices.Backward(t.between(0, crash.At)) {
		if a.Kind == flow.Message && a.Peer == host && a.ArrivedAt <= crash.At && a.reply == nil && !a.Noise {
			t.pick(a, rank)
			return
		}
	}
}

// pickPowerLoss offers what a host has lost when its power failed, and the last write to each file that is among that.
func (t *teller) pickPowerLoss(d harness.Directive, host string, rank rank) {
	const maxLosses = 3
	var losses []*act
	at, index := sim.Never, 0 // With after=N, it is later than the directive.
	for _, a := range t.between(d.At, t.Violation.At) {
		switch {
		case a.Kind != flow.Fault || a.Host != host || a.At > at:
		case a.Outside.Name == d.Verb:
			at, index = a.At, a.Index
		case a.isLoss():
			losses = append(losses, a)
		}
	}
	if at > d.At && at != sim.Never {
		t.pickNew(explain.Fault, at, host, "the power fails", rank).Index = index
	}
	// A file that the violation or the output after the restart names is the likeliest to matter.
	said := t.Violation.Text
	for _, a := range t.between(at, t.Violation.At) {
		if a.isLog() && a.Host == host && len(said) < 100*maxText {
			said += " " + a.text
		}
	}
	isSaid := func(loss *act) bool {
		return slices.ContainsFunc(strings.Fields(loss.Outside.Name), func(word string) bool {
			return strings.ContainsAny(word, "./-") && strings.Contains(said, word[strings.LastIndex(word, "/")+1:])
		})
	}
	likely := slices.DeleteFunc(slices.Clone(losses), func(loss *act) bool { return !isSaid(loss) })
	losses = slices.Concat(likely, slices.DeleteFunc(losses, isSaid))
	for i, loss := range losses[:min(len(losses), maxLosses)] {
		if i == 1 {
			rank++
		}
		t.pick(loss, rank)
		if write := t.lastWrite(host, strings.Fields(loss.text), at); write != nil {
			t.pick(write, rank)
		}
	}
}

// lastWrite returns the last change that a host has made until the given time to one of some files, or nil. It skips
// those that bystanders have caused, but looks no further back than a sync.
func (t *teller) lastWrite(host string, paths []string, until sim.Time) *act {
	for _, a := range slices.Backward(t.between(0, until)) {
		switch {
		case a.Kind != flow.File || a.Host != host || !slices.Contains(paths, a.Path):
		case strings.HasPrefix(a.Text, "sync "):
			if a.At < until { // The power may fail during a sync.
				return nil
			}
		case !t.isOfBystander(a, t.involved):
			return a
		}
	}
	return nil
}
