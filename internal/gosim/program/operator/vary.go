package operator

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/workload"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// This file adds generated workloads to the search of a scenario that has a vary line.

const (
	// runsPerTour is how many other runs of the sweep come between two tours. They cost about as much as one.
	runsPerTour = 6
	// variedMaxPeriod is the period of the loops that a generated workload waits for. A longer wait in each would take
	// most of the search's time.
	variedMaxPeriod = 30 * sim.Second
	maxOtherSamples = 20
)

// newVariations returns the generator of the workloads that the scenario p asks for. It returns nil if p asks for none,
// or if its samples fail without any variation.
func (s *Subject) newVariations(ctx context.Context, p *scenario.Plan) (*workload.Generator, error) {
	samples := p.Clone()
	samples.Steps = workload.Samples(p.Workload())
	if len(p.Rules.Vary) == 0 || len(samples.Steps) == 0 {
		return nil, nil
	}
	runs, err := runWithoutFaults(ctx, samples, 1)
	if runs.summaries == nil {
		return nil, err
	}
	summary := runs.summaries[0]
	s.staysUnready = !summary.IsInOrder()
	if !runs.isInOrder() {
		s.whyUnready = cmp.Or(runs.undecided, "an object is not ready, or its reconciler keeps failing")
	}
	project, err := p.Project()
	if err != nil {
		return nil, err
	}
	return project.NewGenerator(p.Rules.VariedKinds(), samples.Steps, summary, otherSamples(samples))
}

// otherSamples returns the manifests of the files that lie beside those which p applies.
func otherSamples(p *scenario.Plan) (manifests []kube.Manifest) {
	var paths []string
	for _, d := range p.Steps {
		if d.Verb != kube.Apply {
			continue
		}
		dir := d.Word
		if info, err := os.Stat(p.Path(dir)); err != nil || !info.IsDir() {
			dir = filepath.Dir(dir)
		}
		entries, _ := os.ReadDir(p.Path(dir)) // Without them there are only fewer edits.
		for _, entry := range entries {
			if ext := filepath.Ext(entry.Name()); ext == ".yaml" || ext == ".yml" {
				paths = append(paths, filepath.Join(dir, entry.Name()))
			}
		}
	}
	slices.Sort(paths)
	paths = slices.Compact(paths)
	for _, path := range paths[:min(len(paths), maxOtherSamples)] {
		more, _ := p.Cluster().Load(p.Dir, path) // The scenario does not name the file, which may be anything.
		manifests = append(manifests, more...)
	}
	return manifests
}

// arrange returns the sweep. After a fault and a tour, the kinds of faults, other workloads and tours take turns.
// If the samples stay unready, runs with faults have no verdict unless the operator crashes, so the tours come sooner.
func (s *Subject) arrange() []entry {
	var probed, withFault, varied, tours, last []entry
	for _, t := range s.trials {
		e, list := entry{Trial: t, topic: faults}, &withFault
		if len(t.Faults) == 0 {
			e.topic, list = loops, &probed
		}
		// Without all samples the operator may have nothing to do, and a run then sits out its backoff for no verdict.
		if s.variations != nil && len(t.Workload) < len(s.variations.Base) {
			list = &last
		}
		*list = append(*list, e)
	}
	g := s.variations
	if g == nil {
		return append(probed, withFault...)
	}
	topics := map[string]topic{"neighbors": fights, "deletion": deletions, "objects": copies}
	for _, v := range g.Variations {
		if steps, _ := g.Steps(v); !v.IsInTour() {
			t := kube.Trial{Workload: steps, IsGenerated: true}
			varied = append(varied, entry{Trial: t, topic: cmp.Or(topics[v.Kind], edits)})
		}
	}
	for _, tour := range g.Tours {
		tours = append(tours, entry{Trial: kube.Trial{Workload: g.Base, IsGenerated: true}, tour: tour, topic: edits})
	}
	var byKind [][]entry
	for i, e := range withFault {
		if i == 0 || e.Faults[0].Verb != withFault[i-1].Faults[0].Verb {
			byKind = append(byKind, nil)
		}
		byKind[len(byKind)-1] = append(byKind[len(byKind)-1], e)
	}
	sweep, gap := workload.Interleave([][]entry{workload.Interleave(byKind), varied, probed}), runsPerTour
	if s.staysUnready {
		gap = 1
	}
	for i, tour := range tours {
		sweep = slices.Insert(sweep, min(1+i*(gap+1), len(sweep)), tour)
	}
	return append(sweep, last...)
}

// childProbe returns a function that reports whether a variation of the scenario p makes the operator write a child.
// The answer comes from a reference run, and not from the seeds so far, so that it is the same in every shard.
func childProbe(ctx context.Context, p *scenario.Plan, g *workload.Generator) func(workload.Variation) bool {
	return func(v workload.Variation) bool {
		steps, _ := g.Steps(v)
		summary, _ := summaryOfSeedOne(ctx, planOf(p, 1, kube.Trial{Workload: steps, IsGenerated: true}))
		return summary == nil || summary.HasChangedChild() // The sweep reports an edit that fails on its own.
	}
}

// variedTrial returns a random generated workload. It has either several variations, or one with faults. Only the
// latter needs reference runs, which all seeds with that variation share.
func (s *Subject) variedTrial(rng *sim.Stream) kube.Trial {
	const maxVariations, maxFaults = 4, 3
	faults := kube.Combine(rng, nil, s.trials).Faults
	if len(faults) == 0 || rng.Chance(1, 3) {
		picked := s.variations.Pick(rng, 2+int(rng.Below(maxVariations-1)))
		steps, _ := s.variations.Steps(s.variations.AddEdit(rng, picked, s.changesChild)...)
		return kube.Trial{Workload: steps, IsGenerated: true}
	}
	steps, phases := s.variations.Steps(s.variations.Pick(rng, 1)...)
	faults = faults[:min(len(faults), 1+int(rng.Below(maxFaults)))]
	for i := range faults { // The operator writes less after a variation than after the first apply.
		faults[i].At, faults[i].Count = phases[rng.Below(uint64(len(phases)))], min(faults[i].Count, 1)
	}
	return kube.Trial{Workload: steps, Faults: faults, IsGenerated: true}
}

// planOf returns the plan that runs a trial of the scenario base.
func planOf(base *scenario.Plan, seed sim.Seed, t kube.Trial) *scenario.Plan {
	p := base.Clone()
	p.Seed, p.Steps, p.Without, p.Rules.Vary = seed, t.Steps(), nil, nil
	if t.IsGenerated {
		p.SkipsProbe = len(t.Faults) == 0
		p.Rules.MaxPeriod = variedMaxPeriod
		// These describe the end of the workload as it is written.
		p.Expect = slices.DeleteFunc(slices.Clone(p.Expect), func(e scenario.Expectation) bool {
			return e.Kind != scenario.KindNever
		})
	}
	return p
}

// keepsWorkload reports whether smaller is the workload steps without some of its kubectl commands.
func keepsWorkload(steps, smaller []harness.Directive) bool {
	for _, d := range steps {
		if len(smaller) > 0 && d.At == smaller[0].At && d.Verb == smaller[0].Verb && d.Word == smaller[0].Word {
			smaller = smaller[1:]
		} else if !kube.IsCommand(d.Verb) {
			return false
		}
	}
	return len(smaller) == 0
}
