package kube

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gofrs/flock"

	"gyre/internal/testkit/check"
)

type writerFunc func(text string)

func (w writerFunc) Write(data []byte) (int, error) {
	w(string(data))
	return len(data), nil
}

func TestBuildWaitsForAnotherAndUsesItsResult(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("PATH", "") // A build of its own would fail.
	executable, err := ControlPlane()
	check.Must(t, err)
	check.Must(t, os.MkdirAll(filepath.Dir(executable), 0o777))
	other := flock.New(filepath.Dir(executable), flock.SetFlag(os.O_RDONLY))
	check.Must(t, other.Lock())

	var said string
	finishOther := writerFunc(func(text string) {
		said += text
		check.Must(t, os.WriteFile(executable, []byte("built"), 0o755))
		check.Must(t, other.Close())
	})
	check.Must(t, BuildControlPlane(finishOther))
	check.Equal(t, "it has said that it waits", strings.HasPrefix(said, "Waiting for another command"), true)
}
