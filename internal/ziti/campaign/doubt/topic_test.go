package doubt

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/check"
)

func TestWaiverNamesWhatItCovers(t *testing.T) {
	outage := Topic{Kind: "unreachable"}
	check.Equal(t, "a version", unknown("v9.9.9").WaiverKind(), "doubt-unknown@v9.9.9")
	check.Equal(t, "services", outage.of([]string{"web", "db"}).WaiverKind(), "doubt-unreachable(db,web)")
	many := slices.Repeat([]string{"service"}, 50)
	long, other := outage.of(many).WaiverKind(), outage.of(append(many, "web")).WaiverKind()
	check.Equal(t, long+" is short, and covers no further service", len(long) < 80 && long != other, true)
}

func TestEachRowHasATopicOfItsOwn(t *testing.T) {
	var kinds []string
	for _, g := range gaps {
		kinds = append(kinds, g.id)
	}
	for _, row := range suppositions {
		kinds = append(kinds, row.id)
	}
	for _, f := range faults {
		kinds = append(kinds, f.id)
	}
	for i, kind := range kinds {
		if len(strings.Fields(kind)) != 1 || slices.Contains(kinds[:i], kind) {
			t.Errorf("%q is not one word, or is taken", kind)
		}
	}
}

// The sentences are those that released revisions have printed. Do not change them.
func TestReleasedWaiversCoverOnlyTheirOwnTopics(t *testing.T) {
	const (
		outage  = " at the end, and no property checks that. If it is intended, add: expect reachable"
		noLogin = "a real router of v1.1.0 exits at its start if its old tunneler gets no login, and here "
		absent  = " (ziti#2238), which the model does not simulate"
		silent  = "TCP ends a silent connection within about a quarter of an hour, and the model keeps this one open. " +
			"Without that difference the run does not violate "
	)
	released := map[string]Topic{
		"v9.9.9 is newer than what Gyre knows, of 22 August 2026":   unknown("v9.9.9"),
		"v9.9.9 is newer than what Gyre knows, of 21 December 2026": unknown("v9.9.9"),
		"v9.9.8 is newer than what Gyre knows, of 22 August 2026":   unknown("v9.9.8"),
		"v2.1.0 is newer than what Gyre knows, of 22 August 2026 (for the model of its prerelease, write -a ziti-2.1.0)": unknown(
			"v2.1.0"),
		"no client reaches web" + outage:                             {Kind: "unreachable", Names: "web"},
		"no client reaches web, db" + outage:                         {Kind: "unreachable", Names: "web db"},
		"no client reaches a, b, c, 2 more" + outage:                 {Kind: "unreachable", Names: "a b c d e"},
		noLogin + "its tunneler flag is off" + absent:                {Kind: "ziti-2238-flag", Version: "v1.1.0"},
		noLogin + "no controller answers within 30 seconds" + absent: {Kind: "ziti-2238-timeout", Version: "v1.1.0"},
		silent + "converges":                                         {Kind: "tcp-timeouts", Names: "converges"},
		silent + "converges, reachable":                              {Kind: "tcp-timeouts", Names: "converges reachable"},
	}
	for sentence, own := range released {
		for _, topic := range released {
			covers := slices.Contains(topic.ReleasedWaiverKinds(), "doubt-"+finding.ID(sentence)[:8])
			check.Equal(t, sentence+" covers "+topic.WaiverKind(), covers, topic == own)
		}
	}
}
