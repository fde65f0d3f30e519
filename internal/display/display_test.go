package display_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"gyre/internal/display"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

func TestTimesAreWrittenAsInGo(t *testing.T) {
	for span, want := range map[sim.Duration]string{
		5_264_984: "5.264984s", 57_140: "57.14ms", 500: "500µs", 70_240_000: "1m10.24s", -1_500_000: "-1.5s",
		0: "0s", 10 * sim.Minute: "10m", sim.Hour + 5*sim.Second: "1h5s", sim.Duration(sim.Never): "never",
	} {
		if got := display.Time(span); got != want {
			t.Errorf("%d µs is %q, want %q", int64(span), got, want)
		}
	}
}

func TestPrintedTimesCanBePasted(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		span := sim.Duration(rapid.Int64Range(0, int64(1000*sim.Hour)).Draw(t, "span"))
		text := display.Time(span)
		if got, err := sim.ParseDuration(text); got != span || err != nil {
			t.Errorf("Gyre reads %q as %d µs (%v), want %d", text, int64(got), err, int64(span))
		}
		if got, err := time.ParseDuration(text); got.Microseconds() != int64(span) || err != nil {
			t.Errorf("Go reads %q as %v (%v), want %d µs", text, got, err, int64(span))
		}
	})
}

func TestScenarioRewritesOnlyItsOwnTimes(t *testing.T) {
	for stored, want := range map[string]string{
		"1s560ms pause n3 for=10s":                 "1.56s pause n3 for=10s",
		"1s5ms    slow a->b by=2ms500us for=1s1ms": "1.005s   slow a->b by=2.5ms for=1.001s",
		"1m2s3ms4us  crash a\nsettle 1s500ms\n":    "1m2.003004s crash a\nsettle 1.5s\n",
		"link a<->b latency=1ms500us jitter=20us":  "link a<->b latency=1.5ms jitter=20µs",
		`1s500ms tell a {"wait": "for=1s500ms"}`:   `1.5s tell a {"wait": "for=1s500ms"}`,
		"host a ./server --every=1s500ms":          "host a ./server --every=1s500ms",
		"expect never 1s500ms":                     "expect never 1s500ms",
		"# 1s500ms is a comment":                   "# 1s500ms is a comment",
	} {
		if got := display.Scenario(stored); got != want {
			t.Errorf("%q is shown as %q, want %q", stored, got, want)
		}
	}
}

func TestBucketsNameTheirEvidence(t *testing.T) {
	for rung, want := range map[evidence.Rung]string{
		evidence.Witness: "(single event)", evidence.Closure: "(relapse)", evidence.Lasso: "(livelock)",
		evidence.AdversarialLasso: "(recurring state)", evidence.Deadline: "deadline",
	} {
		b := evidence.Bucket{Algorithm: "ziti-1.0.0", Property: "no-spin", Rung: rung.String(), Class: "a closure"}
		if got, want := display.Bucket(b), "ziti-1.0.0 no-spin "+want+" a closure"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCauseKeepsTheWordsOfUsers(t *testing.T) {
	for cause, want := range map[string]string{
		"ziti-1.0.0 no-spin closure learned>dropped": "ziti-1.0.0 no-spin (relapse) learned>dropped",
		"reference no-spin lasso":                    "reference no-spin (livelock)",
		"panic: nil closure in the pool":             "panic: nil closure in the pool",
		"quorum: the witness has not voted":          "quorum: the witness has not voted",
	} {
		if got := display.Cause(cause); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
