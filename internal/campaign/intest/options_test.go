package intest

import (
	"path/filepath"
	"testing"

	"gyre/internal/finding"
)

func TestEachTestHasADirectoryOfItsOwn(t *testing.T) {
	seen := map[string]string{}
	for _, test := range []string{"T", "T/a", "T/a:b", "T/a*b", "T/a-b", "T/..", "T/.", "T/", "T//a", "T/ü", "T/ö"} {
		dir := testDir(test)
		if other, ok := seen[dir]; ok || !filepath.IsLocal(dir) {
			t.Errorf("%q has the directory %q, like %q", test, dir, other)
		}
		seen[dir] = test
	}
	if name := fileName(finding.Cause{Kind: "readme is current"}); finding.IsStray(name) {
		t.Errorf("%s would not be loaded", name)
	}
}
