package known

import (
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
