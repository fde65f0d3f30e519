package sweep

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
	"gyre/sim"
)

// newSweep prepares a sweep of a short scenario with two seeds in one release.
func newSweep(t *testing.T, x, y Axis, seed *sim.Seed) (*Map, error) {
	p := plantest.Parse(t, "# short\ncluster controllers=1 routers=1\nservice web on rtr1\nsettle 1s\n")
	all := []play.Options{{Algorithm: plantest.Algorithm(t, "reference"), Seed: seed, Set: []string{"jitter=1ms"}}}
	return New(p, Head{Seeds: 2, X: x, Y: y}, all, []string{"latency", "jitter"})
}

var noAxis = Axis{Values: []string{""}}

func TestNewRefusesAxesThatDoNotFitTheScenario(t *testing.T) {
	latency := Axis{"latency", []string{"1ms"}}
	for want, axes := range map[string][2]Axis{
		"both vary latency":         {latency, latency},
		`"speed" is not a setting`:  {{"speed", []string{"1"}}, noAxis},
		`"height" is not a setting`: {latency, {"height", []string{"1"}}},
		"--x jitter=much: ":         {{"jitter", []string{"much"}}, latency},
		"--y jitter=much: ":         {latency, {"jitter", []string{"much"}}},
	} {
		if _, err := newSweep(t, axes[0], axes[1], nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestNewStartsAtTheChosenSeed(t *testing.T) {
	for want, seed := range map[string]*sim.Seed{"1": nil, "7": new(sim.Seed(7))} {
		s, err := newSweep(t, Axis{"routers", []string{"2"}}, noAxis, seed)
		if err != nil {
			t.Fatal(err)
		}
		if s.First != want || s.Schema != Schema || s.options[0].Set != nil || s.plans[[2]string{"2", ""}].Routers != 2 {
			t.Errorf("from seed %s: %+v", want, s)
		}
	}
}

func TestRunAppendsOnlyThePointsThatAreNotSaved(t *testing.T) {
	s, err := newSweep(t, Axis{"latency", []string{"1ms", "2ms"}}, noAxis, nil)
	if err != nil {
		t.Fatal(err)
	}
	s.Points = []PointResult{{Algorithm: "reference", X: "1ms", Violated: map[string]int{"no-spin": 2}}}
	path := filepath.Join(t.TempDir(), "map")
	if err := s.Resume(path); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	for i, ctx := range []context.Context{canceled, t.Context()} {
		marks, err := s.Run(ctx, cli.NewLive(nil, false))
		saved, _ := os.ReadFile(path)
		if err != nil || marks[Point{}] != 'S' || len(marks) != i+1 || len(s.Points) != i+1 ||
			string(saved) != s.JSONLines() {
			t.Errorf("want %d points, got %v, %v and the file\n%s", i+1, marks, err, saved)
		}
	}
}

func TestRunReportsAPointThatCannotBeSaved(t *testing.T) {
	s, err := newSweep(t, Axis{"latency", []string{"1ms"}}, noAxis, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Resume(filepath.Join(t.TempDir(), "map")); err != nil {
		t.Fatal(err)
	}
	s.Close()
	if _, err := s.Run(t.Context(), cli.NewLive(nil, false)); !errors.Is(err, os.ErrClosed) || len(s.Points) > 0 {
		t.Errorf("got %v and %d points", err, len(s.Points))
	}
}
