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
	for p, want := range []string{persistedNone: old + old, persistedAll: young + young, persistedHead: young + old, persistedTail: old + young} {
		d := &disk{liveDir: t.TempDir(), durableDir: t.TempDir()}
		path := filepath.Join(d.liveDir, "a")
		if err := errors.Join(os.WriteFile(path, []byte(old+old), 0o666), d.load()); err != nil {
			t.Fatal(err)
		}
		d.journal = []change{{file: d.root.names["a"], data: []byte(young + young)}}
		lost, err := d.applyPowerLoss([]persisted{persisted(p)})
		if have, _ := os.ReadFile(path); err != nil || string(have) != want || (len(lost) == 0) != (persisted(p) == persistedAll) {
			t.Errorf("part %d: %v, lost %q, the file has %s", p, err, lost, have)
		}
	}
}
