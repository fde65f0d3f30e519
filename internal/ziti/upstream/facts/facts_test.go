package facts

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/testkit/golden"
)

// TestGeneratedFilesAreUpToDate: the versions in the code and in the pages are what the two tables say.
func TestGeneratedFilesAreUpToDate(t *testing.T) {
	d, err := Derive()
	if err != nil {
		t.Fatal(err)
	}
	stale, err := d.Write("../../../..", *golden.Update)
	if err != nil {
		t.Fatal(err)
	}
	if len(stale) > 0 && !*golden.Update {
		t.Errorf("%s: not what the tables say: go test ./internal/ziti/upstream/facts -update writes it", strings.Join(stale, ", "))
	}
}

// TestEveryIntroducedFaultSaysWhyEarlierVersionsLackIt keeps a row from covering only the version that was reported.
func TestEveryIntroducedFaultSaysWhyEarlierVersionsLackIt(t *testing.T) {
	rows, err := Rows()
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		if r.In != "model" && len(r.Introduced) > 0 && r.Before == "" {
			t.Errorf("%s: read the code before %s, and say at the end of facts.table why it does not have the fault",
				r.ID, r.Introduced[0])
		}
	}
}

// TestPagesHaveNoHandwrittenVersions: nobody has written a version into these pages. Commands name versions to play,
// and may.
func TestPagesHaveNoHandwrittenVersions(t *testing.T) {
	version := regexp.MustCompile(`v\d+\.\d+(\.\d+)?(-pre\d+)?`)
	code := regexp.MustCompile("(?s)```.*?```|`[^`]*`")
	for _, name := range Pages {
		text, err := os.ReadFile("../../../../" + name)
		if err != nil {
			t.Fatal(err)
		}
		rest := code.ReplaceAllString(derived.ReplaceAllString(string(text), ""), "")
		for _, found := range version.FindAllString(rest, -1) {
			t.Errorf("%s: %s is written by hand: name the bug in a comment, as the other lines do", name, found)
		}
	}
}
