package redact

import (
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestNameOfASubtestKeepsItsVariableAndLosesItsSecret(t *testing.T) {
	t.Setenv("API_TOKEN", "")
	rapid.Check(t, func(rt *rapid.T) {
		secret := rapid.StringMatching(`madeup[a-z0-9 /.+$(\\\x01é]{0,8}Staple`).Draw(rt, "secret")
		t.Setenv("API_TOKEN", secret)
		name := "TestA/" + AsSubtest("with "+secret) + "/read"
		if got := Test(name); got != "TestA/with_***(API_TOKEN)/read" || !IsTest(got, name) || Text(got) != got {
			rt.Errorf("%q is saved as %q", name, got)
		}
		if got := Text(strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^")); strings.Contains(got, "madeup") {
			rt.Errorf("the pattern for %q is shown as %q", name, got)
		}
	})
}

func TestSavedNameMeansOnlyItsOwnSubtest(t *testing.T) {
	t.Setenv("PRIMARY_URL", "postgres://app:madeupHorse@db")
	t.Setenv("REPLICA_URL", "postgres://app:madeupClip@db")
	const primary, replica = "TestA/postgres://app:madeupHorse@db", "TestA/postgres://app:madeupClip@db"
	for _, c := range []struct {
		saved, test string
		want        bool
	}{
		{Test(primary), primary, true}, {Test(primary), replica, false}, {primary, primary, true}, {primary, replica, false},
		{"TestA/redis://u:***@h", "TestA/redis://u:horse@h", true}, {"TestA/redis://u:***@h", "TestA/redis://u:horse@g", false},
		{"TestA/redis://u:clip@h", "TestA/redis://u:horse@h", false}, {"TestA/***(PRIMARY_URL)", "TestA/other", false},
		{Test("TestA/token=empty"), "TestA/token=expired", false},
	} {
		if got := IsTest(c.saved, c.test); got != c.want {
			t.Errorf("%s means %s: %t", c.saved, c.test, got)
		}
	}
}
