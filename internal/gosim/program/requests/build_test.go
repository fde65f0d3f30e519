package requests

import (
	"os"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

func TestClientHasTheLibraryThatGyreIsTestedWith(t *testing.T) {
	for file, want := range map[string]string{"go.mod": library + " ", "go.sum": librarySums} {
		text, err := os.ReadFile("../../../../" + file)
		check.Must(t, err)
		if !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %q: update build.go", file, want)
		}
	}
}
