package sandbox

import (
	"strings"
	"testing"
)

// TestElsewhere: other systems get the command for a container, with the arguments as they were typed.
func TestElsewhere(t *testing.T) {
	err := elsewhere("darwin", []string{"test", "-run", "^TestA$", "./..."})
	if !strings.HasSuffix(err.Error(), " go tool gyre test -run '^TestA$' ./...") || !strings.Contains(err.Error(), "darwin") {
		t.Error(err)
	}
}
