package page

import (
	"testing"
	"time"

	"gyre/internal/explain"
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
		{"the cycle that is told", Verdict{Status: "violated", At: minute(30), Period: 5 * sim.Minute,
			Explanation: &explain.Explanation{Repeats: true, Steps: []explain.Step{{At: 20 * time.Minute, Actor: "a"}, {At: 30 * time.Minute}}}}, minute(18), minute(34)},
		{"what led to a violation", Verdict{Status: "violated", At: minute(47), Explanation: &explain.Explanation{
			Steps:   []explain.Step{{At: 17 * time.Minute, Actor: "a"}, {At: 40 * time.Minute}},
			Passing: &explain.Passing{Steps: []explain.Step{{At: 47 * time.Minute}}},
		}}, minute(14), minute(53)},
		{"something has not happened", Verdict{Status: "violated", Explanation: &explain.Explanation{
			Steps: []explain.Step{{Kind: explain.Violation, At: time.Hour}},
		}}, 0, minute(5).Add(sim.Second)},
		{"nothing is wrong", Verdict{Status: "holds"}, 0, minute(5).Add(sim.Second)},
	} {
		p := &Report{Runs: []Run{{Verdicts: []Verdict{c.verdict}, Playback: run}}}
		if from, to := p.initialWindow(); from != c.from || to != c.to {
			t.Errorf("%s: from %s to %s, want %s to %s", c.name, from.Clock(), to.Clock(), c.from.Clock(), c.to.Clock())
		}
	}
}

// TestTraceShorthandIsSpelledOut: the page has no words that only gyre trace needs.
func TestTraceShorthandIsSpelledOut(t *testing.T) {
	for text, want := range map[string]string{
		"boot life 1": "starts", "boot life 2": "starts again (start 2)",
		"why rtr1#1 db access-denied": "refuses rtr1#1 db access-denied", "leads": "leads",
	} {
		if have := expandTraceText(text); have != want {
			t.Errorf("%s: %s, want %s", text, have, want)
		}
	}
}
