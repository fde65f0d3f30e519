package build

import (
	"testing"

	"gyre/internal/gosim/gotest/source"
)

func TestDisplayPathCanBeOpened(t *testing.T) {
	p := &Package{Tree: source.Tree{Path: "example.com/m/b", ModulePath: "example.com/m", Dir: "/m/b", ModuleDir: "/m",
		WorkDir: "/m/a"}}
	for at, want := range map[string]string{
		"/m/a/x.go:1":            "x.go:1",
		"/m/b/x.go:1":            "../b/x.go:1",
		"example.com/m/b/x.go:1": "../b/x.go:1", // built with -trimpath
		"/go/src/sync/map.go:1":  "/go/src/sync/map.go:1",
		"":                       "",
	} {
		if got := p.DisplayPath(at); got != want {
			t.Errorf("%q: %q, want %q", at, got, want)
		}
	}
}
