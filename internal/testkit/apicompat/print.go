//go:build ignore

// This command prints the program of package apicompat for the packages that its arguments match. It is no part of the
// build, because it needs much of Go's own tools.
package main

import (
	"fmt"
	"go/format"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"gyre/internal/testkit/apicompat"
)

func main() {
	if err := run(os.Stdout, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run writes the program for the packages that the patterns match.
func run(w io.Writer, patterns []string) error {
	packages, err := load(patterns)
	if err != nil {
		return err
	}
	text, err := format.Source(apicompat.Program(packages))
	if err != nil {
		return err
	}
	_, err = w.Write(text)
	return err
}

// load returns the type information of the packages that the patterns match. It reads it from the compiler's export
// data, which go list -export locates.
func load(patterns []string) ([]*types.Package, error) {
	goList := func(args ...string) ([]string, error) {
		cmd := exec.Command("go", append(append([]string{"list"}, args...), patterns...)...)
		cmd.Stderr = os.Stderr
		out, err := cmd.Output()
		return strings.Fields(string(out)), err
	}
	names, err := goList()
	if err != nil {
		return nil, err
	}
	pathsAndFiles, err := goList("-export", "-deps", "-f", "{{if .Export}}{{.ImportPath}} {{.Export}}{{end}}")
	if err != nil {
		return nil, err
	}
	exports := map[string]string{}
	for pair := range slices.Chunk(pathsAndFiles, 2) {
		exports[pair[0]] = pair[1]
	}
	packageImporter := importer.ForCompiler(token.NewFileSet(), "gc", func(name string) (io.ReadCloser, error) {
		return os.Open(exports[name])
	})
	var packages []*types.Package
	for _, name := range names {
		p, err := packageImporter.Import(name)
		if err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}
	return packages, nil
}
