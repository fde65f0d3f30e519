package rafttiming

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"
)

const (
	ms       = time.Millisecond
	patience = 5 * time.Minute
)

// timeouts are those of a version of OpenZiti.
type timeouts struct {
	version                    string
	heartbeat, election, lease time.Duration
}

var (
	upTo120  = timeouts{"1.2.0", time.Second, time.Second, 500 * ms}
	since121 = timeouts{"2.0.3", 3 * time.Second, 5 * time.Second, 3 * time.Second}
)

// A setup describes one of several trials.
type setup struct {
	timeouts
	latency       time.Duration // each way
	trial, trials int
}

// spread returns a part of d. The parts of all trials are evenly spaced.
func (s setup) spread(d time.Duration) time.Duration {
	return (d * time.Duration(s.trial) / time.Duration(s.trials)).Truncate(ms)
}

// downtime is long enough for the library's longest backoff, and ends at any point of that.
func (s setup) downtime() time.Duration { return 22*time.Second + s.spread(10300*ms) }

func (s setup) watchTime() time.Duration { return 60 * s.heartbeat }

// A measure is one figure of both implementations.
type measure struct {
	trials    int
	ofLibrary func(*library) float64
	ofModel   func(*testing.T, setup) float64
}

// compare fails unless the medians agree within a quarter, and returns that of the library.
func (m measure) compare(t *testing.T, with timeouts, latency time.Duration) (want float64) {
	t.Helper()
	t.Run(fmt.Sprint(with.version, "/", latency), func(t *testing.T) {
		median := func(trials int, run func(setup) float64) float64 {
			var results []float64
			for i := range trials {
				results = append(results, run(setup{with, latency, i, trials}))
			}
			slices.Sort(results)
			return results[trials/2]
		}
		want = median(m.trials, func(s setup) float64 { return runLibrary(t, s, m.ofLibrary) })
		got := median(3*m.trials, func(s setup) float64 { return m.ofModel(t, s) })
		t.Logf("hashicorp/raft %.2f, the model %.2f", want, got)
		if math.Abs(got-want) > want/4 {
			t.Error("the medians differ by more than a quarter")
		}
	})
	return want
}

// compareWhereStable compares at latencies at which a leader stays in office.
func (m measure) compareWhereStable(t *testing.T) {
	t.Helper()
	for _, latency := range []time.Duration{ms, 50 * ms, 200 * ms} {
		m.compare(t, upTo120, latency)
	}
	for _, latency := range []time.Duration{ms, 300 * ms, time.Second} {
		m.compare(t, since121, latency)
	}
}

func TestLease(t *testing.T) {
	measure{41, (*library).timeToStepDown, modelTimeToStepDown}.compareWhereStable(t)
}

func TestTimeToNewLeader(t *testing.T) {
	measure{61, (*library).timeToNewLeader, modelTimeToNewLeader}.compareWhereStable(t)
}

func TestTimeBehind(t *testing.T) {
	measure{31, (*library).timeBehind, modelTimeBehind}.compareWhereStable(t)
}

func TestLeadershipBecomesUnstableAtTheSameLatency(t *testing.T) {
	// The library draws its own random numbers, and its median has to be steady to within one leader.
	leaders := measure{61, (*library).countLeaders, modelCountLeaders}
	for _, with := range []timeouts{upTo120, since121} {
		below, above := leaders.compare(t, with, with.lease*48/100), leaders.compare(t, with, with.lease*52/100)
		if below != 1 || above < 5 {
			t.Errorf("%s: %v leaders with a round trip just below the lease, and %v just above", with.version, below, above)
		}
	}
	for _, latency := range []time.Duration{300 * ms, time.Second} {
		leaders.compare(t, upTo120, latency)
	}
}
