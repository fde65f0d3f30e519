package simtest

import (
	"os"
	"slices"
	"testing"

	"gyre/sim"
)

func setArgs(t *testing.T, args ...string) {
	saved := os.Args
	t.Cleanup(func() { os.Args = saved })
	os.Args = append([]string{"package.test"}, args...)
}

func TestChildGetsOnlyTheUsersOwnFlags(t *testing.T) {
	setArgs(t, "-test.v=true", "-gyre.accept", "all", "-size", "3", "--gyre.replay=file", "-gyre.seeds=2", "-test.count=5")
	want := []string{"-test.run=^TestStore$", "-test.timeout=0", "-size", "3", "-gyre.seeds=2"}
	if have := testArgs("TestStore"); !slices.Equal(have, want) {
		t.Errorf("arguments %q, want %q", have, want)
	}
}

func TestScenarioOfATestRunsItsBinaryAsAHost(t *testing.T) {
	setArgs(t, "-name=it's")
	const hosts = "host n1 runs ./server"
	want := hosts + "\ntest test runs GYRE_TEST=host /bin/test -test.v '-test.run=^TestStore$' '-test.timeout=0' " +
		`'-name=it'"'"'s'` + "\n"
	if have := hostLines("TestStore", hosts, "/bin", roleHost); have != want {
		t.Errorf("have %s\nwant %s", have, want)
	}
	// The test settles twice, and its body may take ten minutes.
	if have := settleLine(&Config{Settle: 30 * sim.Second}); have != "settle 11m\n" {
		t.Errorf("the scenario ends with %q", have)
	}
}
