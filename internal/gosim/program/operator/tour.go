package operator

import (
	"context"
	"errors"
	"slices"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/workload"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/harness"
	"gyre/sim"
)

// A tour compares many edits in one cluster. It first applies each edited spec as a fresh object. Then it makes each
// edit of the samples, and takes it back. It reports no violation itself: what looks wrong is a suspect, which an
// ordinary run must confirm.
type tour struct {
	*workload.Generator
	samples *kube.Reference // nil if they do not come into order, so that nothing can be compared

	toApply []*stop   // those that still need their fresh objects
	toVisit [][]*stop // by variation

	suspects  []suspect
	undecided int // the stops without a verdict, as when the edited spec is invalid
	outcome   expect.Outcome
}

// A stop is one phase of a variation.
type stop struct {
	steps     []harness.Directive
	alone     []harness.Directive // the workload that has only the samples, and the variation up to this phase
	direct    []harness.Directive // applies the result of that at once; nil if that is the samples
	want      *kube.Reference     // nil if there is nothing to compare with
	isOfChild bool
}

// A suspect has workloads that may fail, of which each is needed only if those before it pass. Without a suspicion, it
// is a stop that the tour could not check.
type suspect struct {
	kube.Suspicion
	workloads [][]harness.Directive
}

// runTour runs a tour of the samples, which p applies. After a crash or a hot loop, it goes on in a new cluster.
func runTour(ctx context.Context, p *scenario.Plan, g *workload.Generator, variations workload.Tour) (*tour, error) {
	t, err := newTour(ctx, p, g, variations)
	for err == nil && len(t.toVisit) > 0 {
		left := len(t.toApply) + len(t.toVisit)
		var o *expect.Outcome
		o, err = world.Run(ctx, p.CollectingAll(), func(w world.Control) (world.Extension, error) {
			c, err := newClusterRun(ctx, w, p, comparison{}, t.steps()...)
			return &tourRun{clusterRun: c, tour: t, pause: g.Pause, history: p.Workload()}, err
		})
		switch {
		case ctx.Err() != nil:
			return nil, world.ErrCanceled
		case errors.As(err, new(sim.Limit)):
			err = nil
		case err == nil:
			t.outcome.Virtual += o.Virtual
			t.outcome.Missing = append(t.outcome.Missing, o.Missing...)
		}
		if left == len(t.toApply)+len(t.toVisit) {
			t.giveUp()
		}
	}
	return t, err
}

func newTour(ctx context.Context, p *scenario.Plan, g *workload.Generator, variations workload.Tour) (*tour, error) {
	t := &tour{Generator: g}
	project, err := p.Project()
	if err != nil {
		return nil, err
	}
	runs, err := runWithoutFaults(ctx, p, referenceSeeds)
	if err != nil {
		return nil, err
	}
	if runs.isInOrder() {
		t.samples = kube.NewReference(runs.summaries)
	} else {
		t.outcome.Undecided, t.outcome.UndecidedKind = "the samples do not become ready", expect.Untested
	}
	for _, v := range variations {
		var stops []*stop
		for i, phase := range v.Phases {
			s := &stop{steps: phase, isOfChild: v.IsOfChild()}
			s.alone, _ = g.Steps(workload.Variation{Phases: v.Phases[:i+1]})
			if i == len(v.Phases)-1 || t.samples == nil {
				s.want = t.samples
			} else if s.direct, err = project.Direct(s.alone); err != nil {
				return nil, err
			} else if s.direct != nil {
				t.toApply = append(t.toApply, s)
			}
			stops = append(stops, s)
		}
		t.toVisit = append(t.toVisit, stops)
	}
	return t, nil
}

// steps returns those whose manifests the control plane needs.
func (t *tour) steps() (all []harness.Directive) {
	for _, s := range slices.Concat(t.toVisit...) {
		all = append(append(all, s.steps...), s.direct...)
	}
	return all
}

func (t *tour) suspect(s kube.Suspicion, workloads ...[]harness.Directive) {
	t.suspects = append(t.suspects, suspect{s, workloads})
}

// giveUp leaves the remaining stops to runs of their own.
func (t *tour) giveUp() {
	for _, s := range slices.Concat(t.toVisit...) {
		t.suspect(kube.Suspicion{}, s.alone)
	}
	t.toApply, t.toVisit = nil, nil
}

// confirm calls run for the suspects, and returns how many it has left out: those with the symptoms of an earlier one,
// and those that would be the same finding. It stops if run returns nil.
func (t *tour) confirm(run func([]harness.Directive) *expect.Outcome) (alike int) {
	hasRun, isFound := map[string]bool{}, map[string]bool{}
	for _, s := range t.suspects {
		if hasRun[s.Symptoms] || isFound[s.Classes] {
			alike++
			continue
		}
		for _, steps := range s.workloads {
			o := run(steps)
			if o == nil {
				return alike
			}
			hasRun[s.Symptoms] = s.Symptoms != "" && o.Undecided == ""
			isFound[s.Classes] = s.Classes != "" &&
				slices.ContainsFunc(o.Violations, func(v *expect.Violation) bool { return v.Property == kube.EndsAsIfFresh })
			if o.Violation != nil {
				break
			}
			if o.Undecided != "" && t.samples != nil {
				t.undecided++
			}
		}
	}
	return alike
}

// A tourRun is the part of a tour that has one cluster.
type tourRun struct {
	*clusterRun
	*tour
	pause   sim.Duration        // the least time that the operator gets for a step
	history []harness.Directive // all steps so far, as a workload
	hasQuit bool                // the cluster is of no further use
	err     error
}

// Finish implements world.Extension.
func (r *tourRun) Finish(end sim.Time) error {
	r.err = r.advanceUntil(func() bool { return r.world.Now() >= end })
	if r.awaitSamples() && len(r.toApply) > 0 {
		for len(r.toApply) > 0 && r.clear() {
			s := r.toApply[0]
			r.toApply = r.toApply[1:]
			if r.perform(s.direct, s.direct) && r.checker.IsInOrder(r.world.Now()) && r.checker.Untested(r.world.Now()) == "" {
				s.want = kube.NewReference([]*kube.Summary{r.checker.Summary()})
			}
		}
		r.restore()
	}
	for len(r.toVisit) > 0 && !r.hasQuit {
		stops, isClean := r.toVisit[0], true
		r.toVisit = r.toVisit[1:]
		for _, s := range stops {
			isClean = r.visit(s)
		}
		if !isClean && len(r.toVisit) > 0 {
			r.restore()
		}
	}
	r.perform(r.Deletion, nil) // An edit may have left something that makes it fail.
	r.outcome.Warnings.Add(r.checker.Warnings()...)
	return r.err
}

// visit carries out a stop, and reports whether the objects are then as they should be, as far as it can tell.
func (r *tourRun) visit(s *stop) bool {
	r.checker.ForgetChanges()
	if isDone := r.perform(s.steps, s.alone); !isDone || s.want == nil {
		r.undecided++
		if isDone && r.samples != nil && r.checker.IsStrict(kube.InactiveSpec) {
			r.suspect(kube.Suspicion{}, s.alone)
		}
		return r.screen(s.want).Symptoms == ""
	}
	r.outcome.Tried.Add(r.checker.Tried())
	suspicion := r.screen(s.want)
	if suspicion.Symptoms != "" && s.isOfChild && !r.checker.IsStrict(kube.RepairedOnTouch) {
		r.touch(r.checker.ProbePaths(0))
		r.perform(nil, s.alone)
		suspicion = r.screen(s.want)
		if suspicion.Symptoms == "" {
			command, _ := workload.CommandOf(&s.steps[0]) // It has been carried out.
			r.checker.Exempt(kube.RepairedOnTouch,
				"until Gyre touched the objects, "+command.Resource+"/"+command.Name+" was not repaired")
		}
	}
	if suspicion.Symptoms != "" {
		r.suspect(suspicion, s.alone)
	}
	return suspicion.Symptoms == ""
}

func (r *tourRun) screen(want *kube.Reference) kube.Suspicion {
	if want == nil {
		return kube.Suspicion{}
	}
	return r.checker.Screen(r.world.Now(), want, r.samples)
}

// perform carries out some steps, and waits until the operator is done. It reports whether they have been accepted and
// the cluster is still of use. If something fails meanwhile, the workload alone is a suspect, unless it is nil.
func (r *tourRun) perform(steps, alone []harness.Directive) bool {
	if r.hasQuit {
		return false
	}
	w := r.world
	begin, known := w.Now(), len(w.Judge.Outcome.Violations)
	r.hasRefusedStep = false
	for _, d := range steps {
		d.At = begin
		r.history = append(r.history, d)
		r.soon(func() { r.enqueue(&d) })
	}
	isAtRest := func() bool { return len(r.queue) == 0 && r.checker.IsQuiet(w.Now()) && r.checker.HasEndState(w.Now()) }
	r.err = errors.Join(r.err, r.advanceUntil(func() bool {
		waited := w.Now().Sub(begin)
		isDone := r.samples == nil || r.checker.IsInOrder(w.Now()) || waited >= r.pause+loopTime
		return waited >= r.pause && isAtRest() && isDone || waited >= r.pause+max(r.plan.Settle, loopTime)
	}))
	r.violate(r.checker.CheckReversals())
	r.hasQuit = r.err != nil || !w.Judge.Running() || w.Judge.HasFailedServer() || !isAtRest()

	var suspicion kube.Suspicion
	for _, v := range w.Judge.Outcome.Violations[known:] {
		suspicion.Symptoms += v.Cause.Symptom()
	}
	switch history := slices.Clone(r.history); {
	case !r.hasQuit && suspicion.Symptoms == "":
	case alone == nil:
		r.suspect(suspicion, history)
	case suspicion.Symptoms == "": // The operator may only be slow.
		r.suspect(suspicion, alone)
	default:
		r.suspect(suspicion, alone, history)
	}
	return !r.hasQuit && !r.hasRefusedStep
}

// clear deletes the custom objects among the samples, and then the children that these leave behind.
func (r *tourRun) clear() bool {
	if r.checker.HasManagedObjects() {
		r.perform(r.Deletion, nil)
	}
	if left := workload.Deletion(r.checker.Summary().Children()); left != nil {
		r.perform(left, nil)
	}
	return !r.hasQuit
}

// restore replaces the objects by fresh samples.
func (r *tourRun) restore() {
	if r.clear() {
		r.perform(r.Base, nil)
		r.awaitSamples()
	}
}

// awaitSamples waits until the objects are those of the samples, and gives later steps as much time. If they do not
// get there, the operator remembers too much for its objects to count as fresh, and the tour gives up.
func (r *tourRun) awaitSamples() bool {
	begin := r.history[len(r.history)-1].At
	for !r.hasQuit && (r.world.Now().Sub(begin) < r.pause || r.screen(r.samples).Symptoms != "") {
		waited := r.world.Now().Sub(begin)
		if waited > r.plan.Settle {
			r.giveUp()
			return false
		}
		r.perform(nil, nil)
		if waited >= r.pause {
			r.pause = r.world.Now().Sub(begin)
		}
	}
	return !r.hasQuit
}
