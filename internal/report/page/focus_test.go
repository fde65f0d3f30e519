package page

import (
	"testing"

	"gyre/internal/report/recording"
	"gyre/sim"
)

// TestInitialWindowShowsWhatMatters: the charts begin with what matters.
func TestInitialWindowShowsWhatMatters(t *testing.T) {
	minute := func(n int) sim.Time { return sim.Time(sim.Duration(n) * sim.Minute) }
	run := &recording.Run{End: minute(60), Tracks: []*recording.Track{
		{Kind: recording.Terminator, Changes: []recording.Change{{At: minute(4), Value: "row"}}}}}
	for _, c := range []struct {
		name     string
		verdict  Verdict
		from, to sim.Time
	}{
		{"a spin", Verdict{Status: "violated", At: minute(30), Period: 5 * sim.Minute}, minute(29), minute(37)},
		{"the cycle that is told", Verdict{Status: "violated", At: minute(30), Period: 5 * sim.Minute, Repeats: true,
			Steps: []Step{{At: minute(20)}, {At: minute(30)}}}, minute(18), minute(34)},
		{"what led to a violation", Verdict{Status: "violated", At: minute(47), Steps: []Step{{At: minute(17)}}}, minute(14), minute(50)},
		{"nothing is wrong", Verdict{Status: "holds"}, 0, minute(5).Add(sim.Second)},
	} {
		if from, to := initialWindow([]Run{{Verdicts: []Verdict{c.verdict}, Playback: run}}); from != c.from || to != c.to {
			t.Errorf("%s: from %s to %s, want %s to %s", c.name, from.Clock(), to.Clock(), c.from.Clock(), c.to.Clock())
		}
	}
}

// TestTraceShorthandIsSpelledOut: the page has no words that only gyre trace needs.
func TestTraceShorthandIsSpelledOut(t *testing.T) {
	for text, want := range map[string]string{
		"boot life 1": "starts", "boot life 2": "starts again, life 2",
		"why rtr1#1 db access-denied": "refuses rtr1#1 db access-denied", "leads": "leads",
	} {
		if have := expandTraceText(text); have != want {
			t.Errorf("%s: %s, want %s", text, have, want)
		}
	}
}
