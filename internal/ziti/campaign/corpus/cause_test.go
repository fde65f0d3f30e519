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
