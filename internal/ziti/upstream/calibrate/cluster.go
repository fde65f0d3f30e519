package calibrate

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/modellog"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Life is the life of a terminator in a cluster. One that was there when the recording ended was deleted at sim.Never.
type Life struct {
	Router, Service  string
	Created, Deleted sim.Time
	ByController     bool // a controller or an operator decided to delete it, not its router
}

// Counts are what is compared of a service at a router.
type Counts struct {
	Created      int `json:"created"`
	ByRouter     int `json:"deleted_by_router"`
	ByController int `json:"deleted_by_controller"`
	Absent       int `json:"absent_s"` // the longest time between two terminators, in seconds
}

// Fate is what happened to some services at a router, and the most similar thing that happened in the model.
type Fate struct {
	Router   string  `json:"router"` // its name in the recording
	Services int     `json:"services"`
	Recorded Counts  `json:"recorded"`
	Model    Counts  `json:"model"`
	Verdict  Verdict `json:"verdict"`
}

// scenarioSeeds is how many seeds the scenario that describes a recorded cluster is run with.
const scenarioSeeds = 20

// Compare checks whether the model reproduces an incident in a real cluster. recorded has the lifetimes of the
// cluster's terminators, and scenario describes the incident, which Compare simulates with several seeds.
//
// On both sides, what happened to a service at a router is summarized as Counts: creations, deletions and the longest
// gap. Recorded services of a router with equal Counts form one Fate, which agrees if the simulated router had a
// service with similar Counts in any run.
func Compare(recorded []Life, scenario *plan.Plan, a model.Algorithm) ([]Fate, error) {
	var simulated []Life
	for n := range scenarioSeeds {
		lives, err := simulateLives(scenario, a, sim.Seed(n+1))
		if err != nil {
			return nil, err
		}
		simulated = append(simulated, lives...)
	}
	recordedCounts, modelCounts := countByRouter(recorded), countByRouter(simulated)
	var fates []Fate
	for i, name := range slices.Sorted(maps.Keys(recordedCounts)) {
		router := counterpart(name, i) // its name in the scenario
		for _, counts := range slices.SortedFunc(maps.Keys(recordedCounts[name]), compareCounts) {
			fate := Fate{Router: name, Services: recordedCounts[name][counts], Recorded: counts, Verdict: Differed}
			closest, distance := counts.closestIn(modelCounts[router])
			fate.Model = closest
			if withinTolerance := distance == 0; withinTolerance {
				fate.Verdict = Agreed
			}
			fates = append(fates, fate)
		}
	}
	return fates, nil
}

// closestIn returns the key of histogram that is closest to c, and its distance. The distance is math.MaxInt if the
// histogram is empty.
func (c Counts) closestIn(histogram map[Counts]int) (closest Counts, minDistance int) {
	minDistance = math.MaxInt
	for _, candidate := range slices.SortedFunc(maps.Keys(histogram), compareCounts) {
		if distance := c.distance(candidate); distance < minDistance {
			closest, minDistance = candidate, distance
		}
	}
	return closest, minDistance
}

// counterpart returns the router of a scenario that stands for a recorded one. It has the same number at the end of its
// name. A recorded router without a number is the n-th of the scenario, from 0.
func counterpart(name string, n int) string {
	if number := name[len(strings.TrimRight(name, "0123456789")):]; number != "" {
		return "rtr" + number
	}
	return fmt.Sprintf("rtr%d", n+1)
}

func compareCounts(a, b Counts) int {
	return cmp.Or(cmp.Compare(a.Created, b.Created), cmp.Compare(a.ByRouter, b.ByRouter),
		cmp.Compare(a.ByController, b.ByController), cmp.Compare(a.Absent, b.Absent))
}

// distance returns by how much two counts differ beyond a tolerance of a quarter and, for times, at least a
// second. That much is noise: the services of one recording differ by a quarter, and so do two spins of one
// terminator.
func (c Counts) distance(model Counts) int {
	excess := func(a, b, slack int) int { return max(0, max(a-b, b-a)-max(slack, a/4)) }
	return excess(c.Created, model.Created, 0) + excess(c.ByRouter, model.ByRouter, 0) +
		excess(c.ByController, model.ByController, 0) + excess(c.Absent, model.Absent, 1)
}

// countByRouter groups terminator lifetimes by router and service, and summarizes each group as Counts (creations,
// deletions, longest gap). It returns a histogram for each router: how many of its services have each Counts
// value.
func countByRouter(lives []Life) map[string]map[Counts]int {
	type place struct{ router, service string }
	livesAt := map[place][]Life{}
	for _, l := range lives {
		at := place{l.Router, l.Service}
		livesAt[at] = append(livesAt[at], l)
	}
	histograms := map[string]map[Counts]int{}
	for at, lives := range livesAt {
		if histograms[at.router] == nil {
			histograms[at.router] = map[Counts]int{}
		}
		histograms[at.router][summarizeService(lives)]++
	}
	return histograms
}

// summarizeService counts the creations and deletions of the terminators of one service at one router, and finds
// the longest gap without any. It sorts lives, which must not be empty.
func summarizeService(lives []Life) Counts {
	slices.SortStableFunc(lives, func(a, b Life) int { return cmp.Compare(a.Created, b.Created) })
	c := Counts{Created: len(lives)}
	coveredUntil := lives[0].Deleted // up to when there was a terminator
	for _, l := range lives {
		if l.Created > coveredUntil {
			// Absent is the longest gap, rounded to whole seconds.
			c.Absent = max(c.Absent, int((l.Created.Sub(coveredUntil)+sim.Second/2)/sim.Second))
		}
		coveredUntil = max(coveredUntil, l.Deleted)
		switch {
		case l.Deleted == sim.Never: // it still existed at the end
		case l.ByController:
			c.ByController++
		default:
			c.ByRouter++
		}
	}
	return c
}

// simulateLives runs the scenario once and reads the terminators' lifetimes from the event log that the model's
// controllers write. The seed is appended to service names, so that the services of each run count separately.
func simulateLives(scenario *plan.Plan, a model.Algorithm, seed sim.Seed) ([]Life, error) {
	var log bytes.Buffer
	write := func(_ sim.NodeID, line []byte) { log.Write(line) }
	out, err := play.Run(scenario, play.Options{
		Algorithm: a, Seed: &seed, NoChecks: true, NoDigest: true, Lean: true,
		Observers: []sim.Observer[model.Msg]{modellog.Events(scenario, a.Release, write)},
	})
	switch {
	case err != nil:
		return nil, err
	case out.Fault != nil:
		return nil, *out.Fault
	case out.Limit != nil:
		return nil, out.Limit
	}
	lives, err := livesFromLog(eventlog.Open([]string{"-"}, &log))
	for i := range lives {
		lives[i].Service += " with seed " + seed.String()
	}
	return lives, err
}
