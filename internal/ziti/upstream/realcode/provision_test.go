package realcode

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Clusters that nobody has used for long are deleted when there are too many.
func TestPruneKeepsRecentlyUsedClusters(t *testing.T) {
	dir := t.TempDir()
	path := func(i int) string { return filepath.Join(dir, fmt.Sprint(i)) }
	for i := range clustersMax + 5 {
		used := time.Now().Add(time.Duration(-i) * time.Minute)
		if err := os.Mkdir(path(i), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path(i), used, used); err != nil {
			t.Fatal(err)
		}
	}
	pruneClusters(dir)
	left, err := os.ReadDir(dir)
	if _, last := os.Stat(path(clustersMax - 1)); err != nil || last != nil || len(left) != clustersMax {
		t.Errorf("%d clusters are left: %v, %v", len(left), err, last)
	}
}
