package triage

import (
	"fmt"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestFirstGoroutineOfEachGoStatementIsStarved(t *testing.T) {
	p := fakerun.Package(t)
	trace := []overlay.Step{
		{Event: overlay.EventOperation, At: []string{fakebin.LineAt(1)}}, {Event: overlay.EventGo, At: []string{"io/io.go:1"}},
	}
	for g := range 20 {
		trace = append(trace, overlay.Step{Event: overlay.EventGo, Object: uint64(2 + g), At: []string{fakebin.LineAt(1 + g/2)}})
	}
	check.Equal(t, "a short run", starvationDelays(&p.Tree, trace, spinPoints-1), nil)
	for points, d := range map[uint64]time.Duration{spinPoints: 2 * spinSleep, 1e9: 101 * spinSleep} {
		var want fakebin.Switches
		for i := range uint32(maxStarved) {
			want = append(want, fakebin.SwitchAt(2+2*i, 1, overlay.EncodeDelay(d, false)))
		}
		check.Equal(t, fmt.Sprint(points, " points"), starvationDelays(&p.Tree, trace, points), want)
	}
}
