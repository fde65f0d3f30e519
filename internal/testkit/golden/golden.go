// Package golden compares text with files that the flag -update rewrites.
package golden

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Update says whether the tests are to rewrite what they would compare with.
var Update = flag.Bool("update", false, "rewrite golden files")

// Check compares text with testdata/NAME.golden.
func Check(t *testing.T, name, text string) {
	t.Helper()
	CheckFile(t, filepath.Join("testdata", name+".golden"), text)
}

// CheckFile compares text with the file at path.
func CheckFile(t *testing.T, path, text string) {
	t.Helper()
	if *Update {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), text); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}
