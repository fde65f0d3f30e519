package clusterrecording

import (
	"slices"
	"testing"

	"gyre/internal/report/recording"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

func TestControllerThatOnlyChangesItsStateHasATrack(t *testing.T) {
	for _, kind := range []eventlog.Kind{eventlog.ReadOnly, eventlog.Leaderless} {
		log := RecordLog(&oscillation.Detector{}, nil)
		log.Add(&eventlog.Event{Kind: kind, Controller: "ctrl2"})
		isOfController := func(track *recording.Track) bool { return track.Host == "ctrl2" }
		if run := log.Run(); !slices.ContainsFunc(run.Tracks, isOfController) {
			t.Errorf("after the event %s, ctrl2 has no track", kind)
		}
	}
}
