package corpus

import (
	"testing"

	"gyre/internal/ziti/campaign/attribution"
)

func TestFileOfDocumentedBugHidesNoUnexplainedViolation(t *testing.T) {
	for name, wantKnown := range map[string]bool{
		"ziti-2.1.0-no-missing-operator-delete": false, // S03
		"ziti-1.0.0-no-missing-operator-delete": true,
	} {
		path := "../../../../corpus/" + name + Extension
		e, err := Read(path)
		if err != nil {
			t.Fatal(err)
		}
		var k Index
		k.Add(File{Path: path, Entry: e})
		if _, known := k.Lookup(attribution.Violation{Bucket: e.Bucket()}); known != wantKnown {
			t.Errorf("%s: an unexplained violation in its bucket is known: %v", name, known)
		}
	}
}

// Such a file may have shown a documented bug, and then it has never excused the other failures in its bucket.
func TestRecordingThatNoSeedReproducesExcusesNothing(t *testing.T) {
	e, err := Read("../../../../corpus/ziti-2.1.0-no-missing-operator-delete.trace")
	if err != nil {
		t.Fatal(err)
	}
	e.Notes, e.Plan.Steps = []string{"accepted: harmless"}, nil
	var x Index
	x.Add(File{Path: "a.trace", Entry: e})
	if m, ok := x.Lookup(attribution.Violation{Bucket: e.Bucket()}); ok {
		t.Errorf("it excuses %s", m.Cause)
	}
}
