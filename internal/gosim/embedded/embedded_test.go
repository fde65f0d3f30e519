package embedded

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"gyre/internal/testkit/check"
)

func TestProgramIsBuiltUntilThatSucceeds(t *testing.T) {
	m, builds := Module{"a/a.go": "package a"}, 0
	executable := filepath.Join(m.Dir(t.TempDir(), "a"), "program")
	for _, result := range []error{errors.New("interrupted"), nil, nil} {
		err := m.Build(executable, func(dir, output string) error {
			builds++
			check.Must(t, os.Rename(filepath.Join(dir, "a", "a.go"), output))
			return result
		})
		if !errors.Is(err, result) || IsBuilt(executable) != (result == nil) {
			t.Errorf("after the result %v: got %v, and IsBuilt is %v", result, err, IsBuilt(executable))
		}
	}
	check.Equal(t, "builds", builds, 2)
}
