package build

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/need"
)

func TestPackagesHaveTheFilesThatGoTestBuilds(t *testing.T) {
	need.Programs(t, "gcc")
	const test, usesC = "package p\nimport \"testing\"\nfunc TestA(*testing.T) {}\n", "package p\nimport \"C\"\n"
	const fallback = "//go:build !cgo\n\npackage p\n"
	fakebin.EnterModule(t, "m", map[string]string{
		"plain/a_test.go": test, "plain/a.go": "package p\nimport _ \"os/user\"\n", // That has a file with cgo.
		"both/a_test.go": test, "both/c.go": usesC, "both/fallback.go": fallback,
		"only/c.go":        usesC,
		"never/a.go":       fallback,
		"importer/a.go":    "package p\nimport _ \"m/both\"\n",
		"xtest/a_test.go":  "package p_test\nimport _ \"m/importer\"\n",
		"tagged/a_test.go": "//go:build cgo\n\n" + test, "tagged/a.go": "package p\n",
	})
	list := func(pattern string) map[string]bool {
		packages, err := List(t.Context(), &Config{Patterns: []string{pattern}}, regexp.MustCompile(""))
		check.Must(t, err)
		usesCgo := map[string]bool{}
		for _, p := range packages {
			usesCgo[path.Base(p.Path)] = p.Tool.Cgo
		}
		return usesCgo
	}
	t.Setenv("CGO_ENABLED", "")
	check.Equal(t, "by default", list("./..."),
		map[string]bool{"plain": false, "both": true, "only": true, "importer": true, "xtest": true, "tagged": true})
	check.Equal(t, "a package that is only imported", list("./xtest"), map[string]bool{"xtest": true})
	t.Setenv("CGO_ENABLED", "0")
	check.Equal(t, "if the user turns cgo off", list("./..."),
		map[string]bool{"plain": false, "both": false, "never": false, "importer": false, "xtest": false, "tagged": false})
}

func TestTestsAndProgramsHaveTheVendoredFilesThatGoBuilds(t *testing.T) {
	need.Programs(t, "gcc")
	fakebin.EnterModule(t, "m", map[string]string{
		"vendor/modules.txt":                 "# example.com/lib v1.0.0\n## explicit; go 1.22\nexample.com/lib\n",
		"vendor/example.com/lib/c.go":        "package lib\nimport \"C\"\n",
		"vendor/example.com/lib/fallback.go": "//go:build !cgo\n\npackage lib\n",
		"vendored/a.go":                      "package main\nimport _ \"example.com/lib\"\n",
		"own/a.go":                           "package main\n", "own/c.go": "package main\nimport \"C\"\n",
		"tagged/a.go": "package main\n", "tagged/c.go": "//go:build x && cgo\n\npackage main\n",
		"plain/a.go": "package main\nimport _ \"os/user\"\n",
	})
	check.Must(t, os.WriteFile("go.mod", []byte("module m\n\ngo 1.27\n\nrequire example.com/lib v1.0.0\n"), 0o666))
	t.Setenv("CGO_ENABLED", "")
	t.Setenv("GOFLAGS", "-mod=vendor")
	packages, err := List(t.Context(), &Config{Patterns: []string{"./vendored"}}, regexp.MustCompile(""))
	check.Must(t, err)
	check.Equal(t, "the tests use cgo", packages[0].Tool.Cgo, true)
	for args, want := range map[string]bool{
		"./vendored": true, "-C vendored -o out": true, "-o=out ./own": true, "-tags x ./tagged": true,
		"./tagged": false, "-C=plain -o out .": false,
	} {
		c, err := overlay.ProgramCommand(t.Context(), "", "build", strings.Fields(args))
		check.Must(t, err)
		check.Equal(t, "build "+args+" uses cgo", !slices.Contains(c.Environ(), "CGO_ENABLED=0"), want)
	}
}
