package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"gyre/sim"
)

// The only page of the file is short. Journaling it exceeds the limit of dirty data, and the writeback fails.
func TestJournalDiffReportsAnErrorOnTheLastPage(t *testing.T) {
	d := New(Config{LiveDir: t.TempDir(), DurableDir: t.TempDir(), Clock: func() sim.Time { return 0 }})
	if err := os.WriteFile(filepath.Join(d.LiveDir, "a"), []byte("short"), 0o644); err != nil {
		t.Fatal(err)
	}
	unwritable := &file{data: "missing/1"}
	d.journal, d.dirtyBytes = []change{{file: unwritable, data: []byte("x")}}, maxDirtyBytes
	if err := d.journalDiff(&file{name: "a"}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("have %v, want the error of the writeback", err)
	}
}
