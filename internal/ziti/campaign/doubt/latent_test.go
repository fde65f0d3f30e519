package doubt

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
)

func TestRaceThatWouldBreakAPassingRunIsADoubt(t *testing.T) {
	// By its description, two-dials fails only with B42, which v2.1.0-pre2 has fixed.
	for _, c := range []struct{ scenario, version, race string }{
		{"two-dials", "v2.0.3", "v2.0.3 has a race (B42, ziti#4196)"},
		{"two-dials", "v2.1.0-pre2", ""},
		{"overtaken", "v2.1.0-pre2", "v2.1.0-pre2 has a race (B56, ziti#4369)"},
		{"overtaken", "v1.6.20", ""},
	} {
		p := plantest.Builtin(t, c.scenario)
		algorithm, _, _ := model.ForVersion(c.version)
		o, err := play.Run(p, play.Options{Algorithm: algorithm})
		if err != nil {
			t.Fatal(err)
		}
		race := ""
		for _, doubt := range Races(p, o, c.version) {
			race, _, _ = strings.Cut(doubt.Why, ": ")
			if !slices.Contains(doubt.Breaks, "no-missing") {
				t.Errorf("%s in %s: the race breaks only %v", c.scenario, c.version, doubt.Breaks)
			}
		}
		if race != c.race {
			t.Errorf("%s in %s: the doubt is %q, want %q", c.scenario, c.version, race, c.race)
		}
		if doubts := Races(p, o, ""); doubts != nil {
			t.Errorf("%s without a real version has doubts: %v", c.scenario, doubts)
		}
	}
}

func TestLatentBugsOfClients(t *testing.T) {
	for client, want := range map[string][]string{"sdk-golang": {"B52"}, "ziti-sdk-c": {"legacy login"}} {
		p := plantest.Parse(t, "# test: a client\ncluster controllers=1 routers=1\nsdk web via rtr1 client="+client+"\nsettle 1m\n")
		var have []string
		for _, bug := range latentBugs(p, "v2.1.0-pre2") {
			switch {
			case !strings.HasPrefix(bug.says, client):
			case bug.LegacyLogin:
				have = append(have, "legacy login")
			default:
				have = append(have, bug.Races.String())
			}
		}
		if !slices.Equal(have, want) {
			t.Errorf("%s has the latent bugs %q, want %q", client, have, want)
		}
	}
}
