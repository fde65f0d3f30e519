package simtest

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"

	"gyre/internal/cli"
	"gyre/sim"
)

// gaps collects what a search has not tested or not decided, so that a pass does not mislead.
type gaps struct {
	faults    []string              // those that the test has listed itself
	hasTarget map[string]bool       // those of them that have had something to act on
	timers    map[timerName]bool    // whether each has fired in any run
	lines     map[timerName]string  // where those of nodes are set, as far as known
	unproven  map[string]busiestRun // by the name of the check
	unchecked map[string]string     // why a run has left a Stable check without a verdict, by its name
	skimmed   int                   // see runOptions.skims
	shortened int                   // see outcome.shortened
}

// busiestRun is the run in which a check has changed most often, without evidence of an oscillation.
type busiestRun struct {
	changes int
	seed    sim.Seed
}

// add takes the outcome of a run.
func (g *gaps) add(seed sim.Seed, o *outcome) {
	g.addUnchecked(seed, o)
	if o.isSkimmed {
		g.skimmed++
	}
	for name, hasFired := range o.timers {
		g.timers[name] = g.timers[name] || hasFired
		if o.lines != nil && name.host != "" && g.lines[name] == "" {
			g.lines[name] = o.lines.of(o.hosts.Hosts([]string{name.host})[0], name.id)
		}
	}
	for _, s := range o.unproven {
		if len(s.changes) > g.unproven[s.name].changes {
			g.unproven[s.name] = busiestRun{len(s.changes), seed}
		}
	}
	if o.shortened {
		g.shortened++
	}
}

// lacksVerdict reports whether s is a Stable check that a run has neither passed nor failed.
func (s series) lacksVerdict() bool {
	return s.unchecked != "" && s.isStable() && !s.changing.isViolated && !s.growing.isViolated
}

func (g *gaps) addUnchecked(seed sim.Seed, o *outcome) {
	for _, s := range filter(o.series, series.lacksVerdict) {
		g.unchecked[s.name] = cmp.Or(g.unchecked[s.name], fmt.Sprintf("with seed %s, %s", seed, s.unchecked))
	}
}

const remedyForStable = "Declare the edits with Bed.Op, or give them a timer of their own. If a run was too short, " +
	"raise Config.Events or set Config.Settle."

// missingVerdict returns a finding for the first Stable check that the run of p has left without a verdict, or nil.
func (o *outcome) missingVerdict(p *Plan) *Finding {
	i := slices.IndexFunc(o.series, series.lacksVerdict)
	if i < 0 {
		return nil
	}
	f := newFinding(p, builtinViolation(o.series[i].name, "not checked: "+o.series[i].unchecked+"\n"+remedyForStable))
	f.lacksRerun = true
	return f
}

// notes returns a note for each gap. injected counts the directives by their verbs.
func (g *gaps) notes(injected map[string]int) (notes []cli.Note) {
	if g.skimmed > 0 {
		notes = append(notes, cli.Remark(cli.Limit, "to save time, %s only sampled the Stable values",
			cli.Plural(g.skimmed, "run")))
	}
	for _, name := range slices.Sorted(maps.Keys(g.unproven)) {
		run := g.unproven[name]
		notes = append(notes, cli.Remark(cli.Advice, "%q passed and failed again %d times with seed %s, which may be a "+
			"workload or an oscillation; to decide that, add a Stable check or set Config.Relapses",
			name, run.changes, run.seed))
	}
	var idle []string
	for name, hasFired := range g.timers {
		if !hasFired {
			idle = append(idle, name.describe(g.lines[name]))
		}
	}
	if len(idle) > 0 {
		slices.Sort(idle)
		notes = append(notes, cli.Remark(cli.Limit, "set, but never fired in any run: %s", cli.Few(slices.Compact(idle))))
	}
	if unused := filter(g.faults, func(verb string) bool { return injected[verb] == 0 }); len(unused) > 0 {
		notes = append(notes, cli.Remark(cli.NotApplicable, "listed in Config.Faults, but never injected: %s; %s",
			cli.Few(unused), faultNeeds))
	}
	if g.shortened > 0 {
		notes = append(notes, cli.Remark(cli.Limit, "%s used up Config.Events after the last fault; "+
			"raise it to check the invariants for longer", cli.Plural(g.shortened, "run")))
	}
	return notes
}

const faultNeeds = "a fault needs a host that is not immune, or a link, connection or lane in use"

// hasTarget reports whether a fault has something to act on in the world b, whose run has had the outcome o. It does if
// that is not known.
func (s *subject[M]) hasTarget(verb string, b *Bed[M], o *outcome) bool {
	kind, _ := findFault(verb)
	switch {
	case o.usage == nil:
		return true
	case verb == loseVerb:
		return len(o.datagrams) > 0
	case kind.Usage.Links():
		return len(o.usage.pairs(verb)) > 0
	}
	return len(faultTargets(s.config, b, kind)) > 0
}

// A timerName identifies a timer across runs: that of a node by its host and ID, and that of a process by its callback.
type timerName struct {
	host     string
	id       sim.TimerID
	callback uintptr
}

func nameOfCallback(f any) timerName { return timerName{callback: reflect.ValueOf(f).Pointer()} }

// describe returns the words for a timer. setAt is the line that has set it, or "" if that is not known.
func (n timerName) describe(setAt string) string {
	f := runtime.FuncForPC(n.callback)
	if f == nil && setAt != "" {
		return fmt.Sprintf("the timer of %s at %s", n.host, setAt)
	}
	if f == nil {
		return fmt.Sprintf("timer %d of %s", n.id, n.host)
	}
	if file, line := f.FileLine(n.callback); filepath.Ext(file) == ".go" {
		return fmt.Sprintf("the timer of the callback at %s:%d", filepath.Base(file), line)
	}
	if setAt != "" { // A method value has no source of its own.
		return "the timer at " + setAt
	}
	return "the timer of " + f.Name()
}

func (b *Bed[M]) recordTimer(name timerName, hasFired bool) {
	if b.timers != nil && !b.timers[name] {
		b.timers[name] = hasFired
	}
}

// recordTimers records the timers that fire or are set in a step of a node.
func (b *Bed[M]) recordTimers(host sim.NodeID, in *sim.Input[M], effects []sim.Effect[M]) {
	name, fires := b.hosts[host-1].name, in.Kind == sim.Expire
	if fires {
		b.recordTimer(timerName{host: name, id: in.Timer}, true)
	}
	for i := range effects {
		if e := &effects[i]; e.Kind == sim.Arm && (!fires || e.Timer != in.Timer) {
			b.recordTimer(timerName{host: name, id: e.Timer}, false)
		}
	}
}
