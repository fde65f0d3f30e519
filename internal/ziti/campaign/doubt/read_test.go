package doubt

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/facts"
	"gyre/model"
)

func TestClientOlderThanWhatWasReadIsNotKnown(t *testing.T) {
	for client, unread := range map[string]bool{
		"ziti-sdk-c-0.20.11": true, "ziti-sdk-c-0.30.0": true, "ziti-sdk-c-0.30.1": false,
		"sdk-golang-0.15.0": true, "sdk-golang-0.22.25": false, "ziti-sdk-jvm-0.23.17": true, "jvm": false,
		"ziti-edge-tunnel-0.7.6": true, "ziti-edge-tunnel-1.5.0": false, "ziti-tunnel-0.20.1": true,
		"zrok-0.3.0": true, "zrok-0.4.47": false,
	} {
		p := plantest.Parse(t, "# a test\ncluster controllers=1 routers=1\nsdk web via rtr1 client="+client+"\nsettle 1m\n")
		doubts := UnknownVersions(p, "")
		if unread != (len(doubts) > 0) || unread && !strings.Contains(doubts[0].Why, "the oldest whose") {
			t.Errorf("%s: %+v", client, doubts)
		}
	}
}

func TestEachClientAndFaultSaysWhatWasRead(t *testing.T) {
	for _, program := range model.ClientPrograms() {
		if _, status := facts.Known(program, facts.OldestRead(program)); status != facts.Released {
			t.Errorf("facts.table does not say what was read of %s", program)
		}
	}
	for _, f := range facts.All() {
		if f.Unknown != (f.OldestRead() == "") {
			t.Errorf("%s: read since %q", f.ID, f.OldestRead())
		}
	}
}

func TestVersionThatWasNotReadForAFaultMayHaveIt(t *testing.T) {
	// Only the code since the commit that introduced ziti#4116 was read for it.
	for version, want := range map[string]bool{"v1.1.0": true, "v2.0.3": true, "v0.20.0": false} {
		if have := mayHaveFact(version, "ziti-4116"); have != want {
			t.Errorf("%s may have it: %v, want %v", version, have, want)
		}
	}
	if mayHaveFact("v1.1.0", "ziti-3777") {
		t.Error("the code before ziti#3777 was read, and does not have it")
	}
}
