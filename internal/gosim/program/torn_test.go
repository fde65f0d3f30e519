package program

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The power fails while two sectors are overwritten: each state has the old or the new bytes of each.
func TestTornWrite(t *testing.T) {
	old, young := strings.Repeat("o", 512), strings.Repeat("y", 512)
	for p, want := range []string{nothing: old + old, whole: young + young, firstHalf: young + old, lastHalf: old + young} {
		d := &disk{files: t.TempDir(), data: t.TempDir()}
		path := filepath.Join(d.files, "a")
		if err := errors.Join(os.WriteFile(path, []byte(old+old), 0o666), d.load()); err != nil {
			t.Fatal(err)
		}
		d.journal = []change{{of: d.root.names["a"], data: []byte(young + young)}}
		lost, err := d.lose([]part{part(p)})
		if have, _ := os.ReadFile(path); err != nil || string(have) != want || (len(lost) == 0) != (part(p) == whole) {
			t.Errorf("part %d: %v, lost %q, the file has %s", p, err, lost, have)
		}
	}
}
