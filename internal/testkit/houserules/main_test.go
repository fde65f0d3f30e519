package houserules

import (
	"log"
	"os"
	"testing"
)

// TestMain runs the tests in the root of the repository, since they name files by their paths from there.
func TestMain(m *testing.M) {
	if err := os.Chdir("../../.."); err != nil {
		log.Fatal(err)
	}
	m.Run()
}
