package bound

import (
	"strings"
	"testing"

	"gyre/model"
	"gyre/sim"
)

func TestBoundHasTheTimeoutsOfTheRelease(t *testing.T) {
	const common = 6 // from "noticing a dead connection" to "a lost request"
	const (
		confirm = "renewing policies, confirming terminators again, "
		retries = "a free slot in the rate limiter, an earlier request's end, the scan for retries, "
		modern  = confirm + "the delay of a new terminator, " + retries
	)
	for release, want := range map[model.Release]string{
		model.Ziti100:    "polling for services, confirming terminators again, the next retry, a validation",
		model.Ziti118:    confirm + "the next retry, a validation",
		model.Ziti140Pre: confirm + retries + "a validation",
		model.Ziti210:    modern + "a validation",
		model.ZitiGossip: modern + "three rounds of gossip",
		model.Ideal:      "renewing policies, repeating a request, an audit",
	} {
		var names []string
		for _, term := range reactionTimeouts(&model.Config{Release: release}, release, 0)[common:] {
			names = append(names, term.what)
		}
		if got := strings.Join(names, ", "); got != want {
			t.Errorf("%v: got %s, want %s", release, got, want)
		}
	}
}

func TestBoundOfAMixedClusterIsThatOfItsSlowestRelease(t *testing.T) {
	bound := func(releases ...model.Release) sim.Duration {
		return Reaction(&model.Config{Release: releases[0], Others: releases[1:], Params: model.DefaultParams()}, 0).Length
	}
	want := max(bound(model.Ziti100), bound(model.Ziti210))
	if a, b := bound(model.Ziti100, model.Ziti210), bound(model.Ziti210, model.Ziti100); a != want || b != want {
		t.Errorf("got %s and %s, want %s for both", a, b, want)
	}
}

func TestBackoffIsLimitedByItsCapAndByTheTimeTried(t *testing.T) {
	for tried, want := range map[sim.Duration]sim.Duration{0: 15, 20: 45, 1000: 150} {
		if got := maxBackoff(10, 100, 50, tried); got != want {
			t.Errorf("after %d: got %d, want %d", tried, got, want)
		}
	}
}

func TestSumLeavesOutEmptyTerms(t *testing.T) {
	got := sumTerms([]boundTerm{{"none", 0}, {"a", sim.Millisecond}, {"b", sim.Second}, {"c", sim.Minute},
		{"d", sim.Hour}})
	if want := (Bound{3661_001 * sim.Millisecond, "a 1ms + b 1s + c 1m0s + d 1h0m0s"}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
