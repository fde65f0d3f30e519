package runreport

import (
	"strings"
	"testing"

	"gyre/checker/gauge"
	"gyre/sim"
)

func TestMeasuresHaveATableForGossipOnlyIfARunHasIt(t *testing.T) {
	run := craftedRun(t, "reference")
	r := reportOf(run)
	wantPrinted(t, r, r.printMeasures)
	run.Reading = &gauge.Reading{Creates: 1, Removes: 2, Busy: 3, Refused: 4, Peak: 5, Checked: 6, Log: 7, Idle: 8,
		Dark: gauge.Span{Length: sim.Second, From: sim.Time(sim.Minute), Router: 2, Service: 1}}
	for _, gossip := range []*gauge.Gossip{nil, {Changes: 1, Dropped: 2, Digests: 3, Tombstones: 4, Apart: sim.Second}} {
		var out strings.Builder
		r.W, run.Reading.Gossip = &out, gossip
		r.printMeasures()
		got := strings.Join(strings.Fields(out.String()), " ")
		if !strings.Contains(got, "reference 1 2 3 4 5/s 6 7 8 0s 1s 0s") ||
			strings.Contains(got, "apart reference 1 2 3 4 1s") != (gossip != nil) ||
			strings.Contains(got, "tombstones") != (gossip != nil) {
			t.Errorf("with gossip %v:\n%s", gossip, &out)
		}
	}
	got := toMeasureJSON(run.Reading, run.Names)
	if got.Missing != (spanJSON{}) || got.Dark != (spanJSON{1000, 60_000, "rtr1", "web"}) || got.Gossip.ApartMS != 1000 {
		t.Errorf("in JSON: %+v", got)
	}
}
