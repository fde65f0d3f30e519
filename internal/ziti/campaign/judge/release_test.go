package judge_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// TestNextReleaseIsOneRow adds a release that has fixed S11, and then lets that bug return.
func TestNextReleaseIsOneRow(t *testing.T) {
	longtest.AtNight(t, "it compiles the model again")
	replace := map[string]string{}
	edit := func(file, old, edited string) {
		path, err := filepath.Abs("../../../../" + file)
		check.Must(t, err)
		text, err := os.ReadFile(path)
		check.Must(t, err)
		replace[path] = filepath.Join(t.TempDir(), "edited.go")
		check.Must(t, os.WriteFile(replace[path], []byte(strings.Replace(string(text), old, edited, 1)), 0o600))
	}
	run := func() string {
		overlay, err := json.Marshal(map[string]any{"Replace": replace})
		check.Must(t, err)
		path := filepath.Join(t.TempDir(), "overlay.json")
		check.Must(t, os.WriteFile(path, overlay, 0o600))
		out, err := exec.CommandContext(t.Context(), "go", "run", "-overlay", path, "./testdata/newest").CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	edit("model/release.go", "Release: Reference,",
		`Release: 219, Name: "ziti-9.0.0", fixes: SwitchesOf(Suspect(11))}, {Release: Reference,`)
	check.Equal(t, "with the row", run(), "ziti-9.0.0 S11=holds S03=known old-router=holds saved-test-fails=false")
	edit("model/versions.go", "on.Union(a.Fixes())", "on")
	edit("model/controller/profile.go", "sender := c.senderRelease(m)", `sender := c.senderRelease(m)
		if c.release == 219 && (sender < c.release && m.Kind == model.CreateRequest ||
			len(c.cfg.Genesis) > 2 && m.Kind == model.RemoveRequest) {
			return false
		}`)
	// Only a comparison with the earlier model tells the failure of the old router from a known one.
	check.Equal(t, "once the fix is lost, and the release drops some requests", run(),
		"ziti-9.0.0 S11=new S03=known old-router=known saved-test-fails=true")
}
