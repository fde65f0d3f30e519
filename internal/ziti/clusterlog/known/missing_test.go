package known

import (
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/ziti/clusterlog/oscillation"
)

// TestExplainUnserved: if only clients say that a service has no terminator, nobody has deleted one.
func TestExplainUnserved(t *testing.T) {
	for _, version := range []string{"", "v1.3.0", "v1.6.7", "v2.1.0"} {
		f := &oscillation.Finding{Going: true, Refused: 2, Failure: "NO_TERMINATORS", Version: version}
		f.Verdict.Property = oscillation.NoMissing
		if bug := Explain(f); bug == nil || !strings.HasPrefix(bug.Why, "No router and no program") {
			t.Errorf("version %q: %+v", version, bug)
		}
	}
}

// TestFixedBugIsNotNamed: a bug is not named for a version in which it is fixed.
func TestFixedBugIsNotNamed(t *testing.T) {
	if !slices.ContainsFunc(Bugs(), func(b Bug) bool { return b.Scenario == "leader-spin" }) {
		t.Fatal("no bug has the scenario leader-spin")
	}
	for version, want := range map[string]string{"": "B01", "v0.0.0": "B01", "v1.1.7": "B01", "v1.3.0": "", "v2.1.0": ""} {
		for _, bug := range Bugs() {
			if bug.Scenario != "leader-spin" {
				continue
			}
			f := &oscillation.Finding{Period: time.Duration(bug.Pattern.Period), IDs: 1, Going: true, Version: version,
				Before: oscillation.RouterConnect, Deletes: map[oscillation.Deleter]uint64{oscillation.ByRouter: 9}}
			have := ""
			if b, _ := Nearest(f); b != nil {
				have = b.Name
			}
			if have != want {
				t.Errorf("version %q looks like %q, want %q", version, have, want)
			}
		}
	}
}

func TestExplainNamesTheCauseThatFitsAllFacts(t *testing.T) {
	type finding = oscillation.Finding
	const (
		missing, orphan = oscillation.NoMissing, oscillation.NoOrphan
		leader, offline = oscillation.Leadership, "NO_ONLINE_TERMINATORS"
		inspected       = 12 * time.Minute // the age at which a failed inspection deletes a terminator
		unserved        = "No router and no program"
	)
	router, program := oscillation.Place{Router: "er1", Host: "er1"}, oscillation.Place{Router: "er1", Host: "app"}
	deletes := map[oscillation.Deleter]uint64{oscillation.ByRouter: 1}
	for _, c := range []struct {
		name, property string
		finding        finding
		want           string // the bug's name or else how its cause begins; empty if there is none
	}{
		{"inspection", missing, finding{Going: true, Place: program, Age: inspected}, "B38"},
		{"inspection, Go SDK", missing, finding{Going: true, Place: program, Age: inspected, SDK: "sdk-golang"}, "B38"},
		{"inspection, C SDK", missing, finding{Going: true, Place: program, Age: inspected, SDK: "ziti-sdk-c"}, ""},
		{"inspection, fixed SDK", missing,
			finding{Going: true, Place: program, Age: inspected, SDK: "sdk-golang v9.0.0"}, ""},
		{"before inspections", missing, finding{Going: true, Place: program, Age: inspected, Version: "v1.0.0"}, ""},
		{"back after inspection", missing, finding{Place: program, Age: inspected}, ""},
		{"bind refused", missing, finding{Failure: oscillation.BindRefused}, "The program may host"},
		{"program, new leader", missing, finding{Going: true, Place: program, Before: leader}, "B52"},
		{"program, back after new leader", missing, finding{Place: program, Before: leader}, ""},
		{"program, same leader", missing, finding{Going: true, Place: program}, ""},
		{"router, new leader", missing, finding{Going: true, Place: router, Before: leader}, "S03"},
		{"router, back", missing, finding{Place: router}, ""},
		{"router's delete", missing, finding{Going: true, Place: router, Deletes: deletes}, "B26"},
		{"router's delete, back", missing, finding{Place: router, Deletes: deletes}, ""},
		{"router's delete, fixed", missing, finding{Going: true, Place: router, Deletes: deletes, Version: "v2.1.0"}, ""},
		{"program's delete", missing, finding{Going: true, Place: program, Deletes: deletes}, ""},
		{"router's orphan", orphan, finding{Going: true, Place: router}, "B28"},
		{"program's orphan", orphan, finding{Going: true, Place: program}, ""},
		{"offline at one", missing, finding{Going: true, Failure: offline, Asked: "ctl1"},
			"The routers of its terminators are connected"},
		{"offline", missing, finding{Going: true, Failure: offline}, "The routers of its terminators do not run"},
		{"online again", missing, finding{Failure: offline, Asked: "ctl1"}, ""},
		{"never hosted", missing, finding{Going: true, Asked: "ctl1"}, unserved},
	} {
		c.finding.Verdict.Property = c.property
		got := ""
		if bug := Explain(&c.finding); bug != nil {
			got = bug.Name + bug.Why
		}
		if !strings.HasPrefix(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
