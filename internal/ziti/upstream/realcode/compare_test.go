package realcode

import (
	"slices"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

func TestCountIsStableAMinuteAfterTheLastChangeBeforeTheEnd(t *testing.T) {
	end := startTime.Add(time.Hour)
	for _, c := range []struct {
		deletedAt time.Duration // relative to the end
		n         int
		stable    bool
	}{{-time.Minute, 1, true}, {-time.Minute + 1, 2, false}, {0, 2, false}, {1, 2, true}} {
		created := change{at: startTime, kind: eventlog.Created}
		n, stable := countAt([]change{created, created, {at: end.Add(c.deletedAt), kind: eventlog.Deleted}}, end)
		if n != c.n || stable != c.stable {
			t.Errorf("got %d and %t, want %+v", n, stable, c)
		}
	}
}

func TestProblemsAreMergedOnlyIfRouterPropertyAndStatusAgree(t *testing.T) {
	of := func(router, property string, status verdict.Status) oscillation.Finding {
		return oscillation.Finding{Names: oscillation.Place{Service: "web", Router: router, Host: router},
			Verdict: verdict.Verdict{Property: property, Status: status}}
	}
	missing := of("rtr1", oscillation.NoMissing, verdict.Violated)
	w := &World{Findings: []oscillation.Finding{
		missing, of("rtr2", oscillation.NoMissing, verdict.Violated), of("rtr1", oscillation.NoOrphan, verdict.Violated),
		of("rtr1", oscillation.NoMissing, verdict.Unknown), of("rtr1", oscillation.NoSpin, verdict.Holds), missing,
	}}
	var others []int
	for _, problem := range w.Problems() {
		others = append(others, problem.Others)
	}
	if want := []int{1, 0, 0, 0}; !slices.Equal(others, want) {
		t.Errorf("merged into each problem: %v, want %v", others, want)
	}
}

func TestDifferenceIsIgnoredOnlyIfBothSidesOscillateThere(t *testing.T) {
	here, elsewhere := oscillation.Place{Service: "web"}, oscillation.Place{Service: "db"}
	world := func(kind eventlog.Kind, at oscillation.Place, status verdict.Status) *World {
		return &World{
			changes:  map[oscillation.Place][]change{here: {{kind: kind}}},
			Findings: []oscillation.Finding{{Names: at, Verdict: verdict.Verdict{Property: oscillation.NoSpin, Status: status}}},
		}
	}
	spins := world(eventlog.Created, here, verdict.Violated)
	for other, want := range map[*World]int{
		world(eventlog.Deleted, here, verdict.Violated):      0,
		world(eventlog.Deleted, here, verdict.Holds):         1,
		world(eventlog.Deleted, elsewhere, verdict.Violated): 1,
	} {
		if a, b := Differences(spins, other), Differences(other, spins); len(a) != want || len(b) != want {
			t.Errorf("got %v and %v, want %d", a, b, want)
		}
	}
}
