package samecause

import (
	"slices"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
)

// A watcher sees the first delete of a spin, which is a failure of its own.
func TestShrunkScenarioEndsBeforeALaterSpin(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\n"+
		"0s watch web every=20ms until=12s\n1s elect ctl1\nsettle 10s\n")
	options := play.Options{Algorithm: plantest.Algorithm(t, "ziti-1.1.8"), Lean: true, Hush: true}
	p = plantest.Violating(t, p, "ziti-1.1.8", "no-spin")
	before := plantest.Play(t, p, "ziti-1.1.8", options).Explain()
	i := slices.IndexFunc(before.Buckets, func(b verdict.Bucket) bool { return b.Property == play.Linearizable })
	s := Shrinker{Case: judge.Case{Run: play.Run}}
	small, _, err := s.Shrink(t.Context(), p, shrink.Options{Options: options, Bucket: before.Buckets[i]})
	check.Must(t, err)
	after := plantest.Play(t, small, "ziti-1.1.8", options)
	check.Equal(t, "it spins", after.Breaks("no-spin"), false)
	check.Equal(t, "it fails", after.Breaks(play.Linearizable), true)
}
