package deploy_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"sync"
	"testing"

	"gyre/internal/testkit/check"
)

var (
	checkout, _ = filepath.Abs("..")
	builds      string // the directory of the programs that the tests share
	building    sync.Mutex
)

func TestMain(m *testing.M) {
	var err error
	if builds, err = os.MkdirTemp("", "gyre"); err != nil {
		panic(err)
	}
	defer func() { _ = os.RemoveAll(builds) }()
	m.Run()
}

// buildOnce returns the path of a build of gyre.
func buildOnce(t *testing.T, name string, flags ...string) string {
	t.Helper()
	building.Lock()
	defer building.Unlock()
	path := filepath.Join(builds, name)
	if _, err := os.Stat(path); err == nil {
		return path
	}
	args := append([]string{"build", "-ldflags=-s", "-o", path}, flags...)
	if out, err := exec.Command("go", append(args, "../cmd/gyre")...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return path
}

func realGyre(t *testing.T) string { return buildOnce(t, "real") }

// mistakenGyre returns a gyre whose model never closes a silent channel. The scenario no-goodbye shows that.
func mistakenGyre(t *testing.T) string {
	t.Helper()
	dir, replace := t.TempDir(), map[string]string{}
	condition := regexp.MustCompile(`[\w.()]+\(bugKeepsSilentChannel\)`)
	sources, err := filepath.Glob(checkout + "/model/*/*.go")
	check.Must(t, err)
	for _, source := range sources {
		text, err := os.ReadFile(source)
		check.Must(t, err)
		if condition.Match(text) {
			replace[source] = filepath.Join(t.TempDir(), "mistake.go")
			check.Must(t, os.WriteFile(replace[source], condition.ReplaceAll(text, []byte("($0 || true)")), 0o666))
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	check.Must(t, err)
	check.Must(t, os.WriteFile(dir+"/overlay.json", overlay, 0o666))
	return buildOnce(t, "mistaken", "-overlay", dir+"/overlay.json")
}
