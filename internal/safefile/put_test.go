package safefile

import (
	"os"
	"path/filepath"
	"testing"
)

// One shard of a campaign begins, and sweeps the folder, while another saves a finding there.
func TestSweptWhileWritten(t *testing.T) {
	dir := t.TempDir()
	path, tries := filepath.Join(dir, "a.trace"), 0
	err := writeAtomically(path, "whole", 0o644, func(temp, path string) error {
		tries++
		if tries == 1 {
			Sweep(dir, ".trace")
		}
		return os.Link(temp, path)
	})
	text, _ := os.ReadFile(path)
	if left, _ := os.ReadDir(dir); err != nil || string(text) != "whole" || tries != 2 || len(left) != 1 {
		t.Errorf("%v: %q after %d tries, files %v", err, text, tries, left)
	}
}
