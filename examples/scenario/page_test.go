// Package scenario has the examples of docs/openziti/go-test.md.
package scenario

import (
	"os"
	"strings"
	"testing"
)

func TestPageShowsTheseExamples(t *testing.T) {
	page, err := os.ReadFile("../../docs/openziti/go-test.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"restart", "check", "rapid", "fuzz", "porcupine"} {
		source, err := os.ReadFile(name + "_test.go")
		_, code, _ := strings.Cut(string(source), ")\n\n") // after the imports
		if err != nil || !strings.Contains(string(page), "```go\n"+code+"```") {
			t.Errorf("the page does not show %s_test.go (%v)", name, err)
		}
	}
}
