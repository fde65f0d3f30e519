package simtest

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"gyre/internal/harness/evidence"
	"gyre/sim"
)

func TestClusterCountsRelapses(t *testing.T) {
	closure, deadline := []evidence.Rung{evidence.Closure}, []evidence.Rung{evidence.Deadline}
	for name, c := range map[string]struct {
		fails func(call int) bool
		want  []evidence.Rung
	}{
		"recovers":               {func(n int) bool { return n < 20 }, nil},
		"as many as are allowed": {func(n int) bool { return n < 10 && n%2 == 1 }, nil},
		"one more":               {func(n int) bool { return n < 12 && n%2 == 1 }, closure},
		"never ends":             {func(n int) bool { return n%2 == 1 }, closure},
		"then fails for good":    {func(n int) bool { return n > 20 || n%2 == 1 }, deadline},
	} {
		synctest.Test(t, func(t *testing.T) {
			k, calls := &Cluster{reported: map[checkFailure]bool{}}, -1
			k.Eventually("ok", func() error {
				calls++
				if c.fails(calls) {
					return errors.New("wrong")
				}
				return nil
			})
			k.checkLiveness(30*sim.Second, defaultRelapsesOfPrograms, time.Tick(time.Second))
			var got []evidence.Rung
			for failure := range k.reported {
				got = append(got, failure.rung)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s: reported %v, want %v", name, got, c.want)
			}
		})
	}
}
