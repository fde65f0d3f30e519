package main

import (
	"errors"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
)

var (
	moduleLine = regexp.MustCompile(`(?m)^module (\S+)`)
	testName   = regexp.MustCompile(`^(Test|Fuzz)($|\P{Ll})`)
)

// modulePath returns the path of the module in the directory root.
func modulePath(root string) (string, error) {
	text, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		return "", err
	}
	line := moduleLine.FindSubmatch(text)
	if line == nil {
		return "", errors.New("go.mod has no module line")
	}
	return string(line[1]), nil
}

// declaredTests returns the names of the tests, fuzz targets and examples with output in a directory, whatever the
// build constraints of their files say.
func declaredTests(dir string) (names []string, err error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		return nil, err
	}
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for _, declaration := range file.Decls {
			f, ok := declaration.(*ast.FuncDecl)
			if ok && f.Recv == nil && f.Name.Name != "TestMain" && testName.MatchString(f.Name.Name) {
				names = append(names, f.Name.Name)
			}
		}
		for _, example := range doc.Examples(file) {
			if example.Output != "" {
				names = append(names, "Example"+example.Name)
			}
		}
	}
	return names, nil
}
