package schedule

import (
	"cmp"
	"slices"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// A follower translates the steps of a saved schedule into the numbered switches that they mean in the present code.
//
// It places one step at a time: it runs the test with the switches so far, finds the step's anchor among the points of
// that run, and adds a switch there. Runs are deterministic, so the next run is the same up to that point.
type follower struct {
	worker  *runner.Worker
	test    runner.Test
	origins map[string]anchor // by the goroutine's name in the file
	logging overlay.PointLogging

	// The schedules of a search share their beginnings, so the latest runs are kept, by schedule.
	known       map[string]*anchoredRun
	knownOrder  []string // the keys of known, the oldest first
	knownPoints int

	failed []*anchoredRun // the runs that have failed, in chronological order and without their points
	runs   int            // the number of all runs
	steps  uint64         // their cost, including that of their logs
}

const (
	maxKnownPoints   = 100_000 // about 10 MB
	loggedPointSteps = 30      // the cost of logging a point and finding it in the source
)

// newFollower returns a follower, which replays the saved schedule s on t even if the code has been edited since. The
// replay needs a log of the points at which goroutines can be preempted. Plain reads and writes of memory are very
// many, so they are logged only if s has a step at one.
func newFollower(w *runner.Worker, t runner.Test, s Saved) *follower {
	f := &follower{
		worker: w, test: t, origins: map[string]anchor{}, logging: overlay.LogSyncPoints,
		known: map[string]*anchoredRun{},
	}
	for _, g := range s.goroutines {
		f.origins[g.name] = g.origin
	}
	if slices.ContainsFunc(s.steps, func(st step) bool { return st.at.IsPlainAccess() }) {
		f.logging = overlay.LogAllPoints
	}
	return f
}

// run runs the test under a schedule, unless it has done so lately.
func (f *follower) run(s Schedule) *anchoredRun {
	key := s.String()
	if r := f.known[key]; r != nil {
		return r
	}
	before := f.worker.Steps
	r := RunAnchored(f.worker, f.test, s, f.logging)
	f.runs++
	f.steps += f.worker.Steps - before + loggedPointSteps*uint64(len(r.Points))
	if r.outcome.Failed {
		f.failed = append(f.failed, &anchoredRun{schedule: r.schedule, outcome: r.outcome})
	}
	f.remember(key, r)
	return r
}

// remember adds a run to those that are known, and forgets the oldest if they take too much memory.
func (f *follower) remember(key string, r *anchoredRun) {
	for i := range r.Points {
		r.Points[i].Stack = nil // The stacks keep the text of the whole log alive, and the anchors say enough.
	}
	f.known[key], f.knownOrder, f.knownPoints = r, append(f.knownOrder, key), f.knownPoints+len(r.Points)
	for f.knownPoints > maxKnownPoints && len(f.knownOrder) > 1 {
		f.knownPoints -= len(f.known[f.knownOrder[0]].Points)
		delete(f.known, f.knownOrder[0])
		f.knownOrder = f.knownOrder[1:]
	}
}

// A detour makes follow place one step at its second best place, its third best, and so on. The zero detour has no
// effect.
type detour struct {
	step int // the index of the step
	rank int // 1 for the second best place
}

// A followedRun is the run that comes closest to the steps of a schedule.
type followedRun struct {
	*anchoredRun
	exact bool  // every step was made exactly at its anchor
	lost  *step // the first step for which the code has no place, or nil
}

// follow replays a saved schedule on code that may have been edited since. It starts with a run under base, and adds
// the saved steps (preemptions, delays and other decisions) one at a time. It makes each step at the point of the
// latest run that most resembles the recorded one, and then runs the test again. The caller can pass a detour d to make
// one of the steps at a worse match. The result is the last run, and says how well the steps have fitted the code.
func (f *follower) follow(base Schedule, steps []step, d detour) followedRun {
	result := followedRun{anchoredRun: f.run(base), exact: true}
	state := placementState{goroutines: map[string]uint32{}}
	for i, st := range steps {
		if result.outcome.OutOfTime {
			break
		}
		places := d.divert(i, f.placements(st, result.anchoredRun, state))
		result.recordFit(&steps[i], places)
		if len(places) == 0 {
			continue
		}
		place, point := places[0], result.Points[places[0].point]
		state.record(st, point.Goroutine, place)
		alreadyInEffect := st.kind == stepRandom && point.State() == st.state // the random stream has that state
		if place.possible && !alreadyInEffect {
			result.anchoredRun = f.run(st.addTo(result.schedule, point, place.next))
		}
	}
	return result
}

// divert returns the places that remain for the step with the given index, the best first. If d is about that step, it
// drops the best place and those where the step has no effect, and returns the rest from the d.rank-th on.
func (d detour) divert(stepIndex int, places []placement) []placement {
	if d.step != stepIndex || d.rank <= 0 || len(places) == 0 {
		return places
	}
	others := slices.DeleteFunc(places[1:], func(p placement) bool { return !p.possible })
	return others[min(d.rank-1, len(others)):]
}

// recordFit updates r.lost and r.exact for the step st, which is to be made at the first of places.
func (r *followedRun) recordFit(st *step, places []placement) {
	hasPlausiblePlace := len(places) > 0 && places[0].plausible
	hasExactPlace := len(places) > 0 && places[0].distance == 0 && places[0].possible
	if r.lost == nil && !hasPlausiblePlace {
		r.lost = st
	}
	r.exact = r.exact && hasExactPlace
}

// addTo returns a copy of schedule s that also makes the decision st at point p of a run. If the decision is to run
// another goroutine, next is the number of that goroutine.
func (st step) addTo(s Schedule, p anchoredPoint, next uint32) Schedule {
	switch st.kind {
	case stepRandom:
		added := overlay.Reseed{Goroutine: p.Goroutine, Draw: p.Operation, State: st.state}
		s.Reseeds = append(slices.Clip(s.Reseeds), added)
		return s
	// A delay or the choice of a select case is encoded in the field for the next goroutine.
	case stepDelay, stepPause:
		next = overlay.EncodeDelay(st.delay, st.kind == stepPause)
	case stepHold:
		next = overlay.Hold
	case stepSelect:
		next = overlay.EncodeCase(st.selectCase)
	}
	added := overlay.Switch{Goroutine: p.Goroutine, Operation: p.Operation, Next: next}
	s.Switches = append(slices.Clip(s.Switches), added)
	return s
}

// A placementState is what the steps so far have settled.
type placementState struct {
	goroutines map[string]uint32 // the runtime's number for each name
	firstFree  int               // the index of the point after the last switch; an earlier switch would move that one
}

func (s *placementState) record(st step, goroutine uint32, p placement) {
	s.goroutines[st.goroutine] = goroutine
	// A goroutine that is not runnable may not have been started yet, and then its number can still change.
	if st.next != "" && p.possible {
		s.goroutines[st.next] = p.next
	}
	if st.kind != stepRandom && p.possible {
		s.firstFree = p.point + 1
	}
}

// A match says how well a goroutine or a point of a run fits an anchor.
type match struct {
	distance  float64 // see site.distance
	plausible bool    // see site.couldBecome
}

func (m match) and(other match) match {
	return match{m.distance + other.distance, m.plausible && other.plausible}
}

func matchSite(saved, present source.Site) match {
	return match{saved.Distance(present), saved.CouldBecome(present)}
}

// A placement is a way to make a step in a run.
type placement struct {
	match
	point    int    // an index into the points of the run
	next     uint32 // the goroutine to run, if the step names one
	possible bool   // the step has an effect: the goroutine to run is runnable there
}

// placements returns the points of a run at which st, a step of a saved schedule, could be made, the best match first.
// A match is the better, the more its goroutine, its place in the source (site) and its count of visits there
// (occurrence) resemble the saved ones. state holds what the earlier steps have settled.
func (f *follower) placements(st step, run *anchoredRun, state placementState) (places []placement) {
	const maxPoints = 100
	// A scheduling decision must follow the earlier ones, or it would move them. A step that sets a random stream may be
	// anywhere.
	from := state.firstFree
	if st.kind == stepRandom {
		from = 0
	}
	sites := map[source.Site]match{} // caches matchSite
	for _, g := range f.candidates(st.goroutine, run, state) {
		for i := from; i < len(run.Points); i++ {
			p := &run.Points[i]
			if p.Goroutine != g.number || p.Role != st.kind.role() {
				continue
			}
			m, known := sites[p.Site]
			if !known {
				m = matchSite(st.at.Site, p.Site)
				sites[p.Site] = m
			}
			m.distance += source.OccurrenceDistance(st.at.occurrence, p.occurrence)
			consultsSchedule := p.Operation != 0 // elsewhere the runtime would ignore the step
			places = append(places, placement{match: m.and(g.match), point: i, possible: consultsSchedule})
		}
	}
	sortPlacements(places)
	places = places[:min(len(places), maxPoints)]
	if st.next == "" {
		return places
	}
	return f.pairWithNext(places, st.next, run, state)
}

// pairWithNext returns the ways to replay a saved context switch, the best match first. places has the points of the
// run at which the switch could happen, and nextName is the saved name of the goroutine to switch to. Several
// goroutines may fit that name if the code has been edited, so each of them is paired with each place.
func (f *follower) pairWithNext(places []placement, nextName string, run *anchoredRun,
	state placementState) []placement {
	var pairs []placement
	for _, next := range f.candidates(nextName, run, state) {
		for _, place := range places {
			point := run.Points[place.point]
			if switchesToItself := point.Goroutine == next.number; switchesToItself {
				continue
			}
			pair := placement{point: place.point, next: next.number}
			pair.match = place.match.and(next.match) // Both the place and the goroutine must fit.
			pair.possible = point.MayRun(next.number)
			pairs = append(pairs, pair)
		}
	}
	sortPlacements(pairs)
	return pairs
}

// sortPlacements puts the best match first, and keeps the order of equally good ones.
func sortPlacements(places []placement) {
	slices.SortStableFunc(places, func(a, b placement) int { return cmp.Compare(a.distance, b.distance) })
}

// A candidate is a goroutine of a run that a name in the file may stand for.
type candidate struct {
	match
	number uint32
}

// candidates returns the goroutines of a run that a name in a saved schedule may stand for, the best match first. It
// compares their origins: where in the source they were started (site), and how many were started there before
// (occurrence). A name that an earlier step has settled keeps its goroutine, which no other name can have.
func (f *follower) candidates(name string, run *anchoredRun, state placementState) (list []candidate) {
	const maxCandidates = 5
	if number, settled := state.goroutines[name]; settled {
		return []candidate{{match{plausible: true}, number}}
	}
	taken := map[uint32]bool{}
	for _, number := range state.goroutines {
		taken[number] = true
	}
	saved := f.origins[name]
	sites := map[source.Site]match{} // caches matchSite
	for _, number := range run.goroutines {
		origin := run.origins[number]
		// The goroutine that fires timers matches only itself.
		if taken[number] || (origin.Site == siteClock) != (saved.Site == siteClock) {
			continue
		}
		m, known := sites[origin.Site]
		if !known {
			m = matchSite(saved.Site, origin.Site)
			sites[origin.Site] = m
		}
		m.distance += source.OccurrenceDistance(saved.occurrence, origin.occurrence)
		list = append(list, candidate{m, number})
	}
	slices.SortStableFunc(list, func(a, b candidate) int { return cmp.Compare(a.distance, b.distance) })
	return list[:min(len(list), maxCandidates)]
}
