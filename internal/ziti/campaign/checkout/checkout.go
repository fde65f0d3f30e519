// Package checkout finds the checkout of Gyre around the working directory, and tells whether it has the same model
// as a binary.
package checkout

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gocmd"
)

// Root returns the top of the checkout of Gyre that has the working directory, without symbolic links. An error is
// a clause.
func Root() (string, error) {
	dir, err := os.Getwd()
	for err == nil && !IsRoot(dir) && filepath.Dir(dir) != dir {
		dir = filepath.Dir(dir)
	}
	if err != nil || !IsRoot(dir) {
		return "", errors.New("the model is part of Gyre, and this directory is not in a checkout of Gyre")
	}
	return filepath.EvalSymlinks(dir)
}

// IsRoot reports whether dir has the sources of Gyre.
func IsRoot(dir string) bool {
	module, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	_, err := os.Stat(filepath.Join(dir, "cmd", "gyre"))
	lines := strings.Split(strings.ReplaceAll(string(module), "\r", ""), "\n")
	return err == nil && slices.Contains(lines, "module gyre")
}

// Go runs the go command in a checkout or a copy of one, whatever workspace that lies in. An error has only one line.
func Go(c gocmd.Cmd) ([]byte, error) {
	out, err := c.With("GOWORK=off").Output()
	if err != nil {
		return nil, errors.New(gocmd.FirstProblem(err.Error()))
	}
	return out, nil
}

// Build builds the command gyre from the checkout, and returns its path in the cache of the go command.
func Build(ctx context.Context) (string, error) {
	root, err := Root()
	if err != nil {
		return "", err
	}
	var output []byte
	// If go tool -n has to link the program, it may print a temporary path. The next call prints the cached one.
	for range 2 {
		if output, err = Go(gocmd.New(ctx, root, "tool", "-n", "gyre")); err != nil {
			return "", err
		}
		output = bytes.TrimSpace(output)
		if _, err = os.Stat(string(output)); err == nil {
			break
		}
	}
	return string(output), err
}

// modelDirs has the directories whose Go files decide what a run does, and which properties it violates.
var modelDirs = []string{
	"sim", "model", "checker", "scenarios", "internal/harness", "internal/ziti/cluster", "internal/ziti/facts",
	"internal/ziti/ledger", "internal/ziti/outage", "internal/ziti/steering", "internal/ziti/survey",
}

// IsModel reports whether a file is compiled into the model. Its name has slashes, and is relative to the root.
func IsModel(name string) bool {
	isInModel := slices.ContainsFunc(modelDirs, func(dir string) bool { return strings.HasPrefix(name, dir+"/") })
	isIgnored := strings.Contains(name, "/.") || strings.Contains(name, "/_") || strings.Contains(name, "/testdata/")
	return isInModel && path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") && !isIgnored
}

// mayHaveModel reports whether dir is one of modelDirs, or lies above or below one.
func mayHaveModel(dir string) bool {
	return slices.ContainsFunc(modelDirs, func(model string) bool {
		return strings.HasPrefix(dir+"/", model+"/") || strings.HasPrefix(model, dir+"/")
	})
}

// Differences returns the sorted names of the files in which the models of two trees differ.
func Differences(a, b fs.FS) (names []string, err error) {
	first, firstErr := readModel(a)
	second, secondErr := readModel(b)
	for name, text := range first {
		if other, ok := second[name]; !ok || !isSameText(text, other) {
			names = append(names, name)
		}
		delete(second, name)
	}
	names = slices.AppendSeq(names, maps.Keys(second))
	slices.Sort(names)
	return names, cmp.Or(firstErr, secondErr)
}

// isSameText reports whether two files are equal but for the carriage returns of a checkout on Windows.
func isSameText(a, b []byte) bool {
	cr := []byte("\r")
	return bytes.Equal(a, b) || bytes.Equal(bytes.ReplaceAll(a, cr, nil), bytes.ReplaceAll(b, cr, nil))
}

// readModel returns the text of each file of the model.
func readModel(tree fs.FS) (map[string][]byte, error) {
	texts := map[string][]byte{}
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case entry.IsDir() && (!mayHaveModel(name) || entry.Name() == "testdata"):
			return fs.SkipDir
		case !entry.IsDir() && IsModel(name):
			texts[name], err = fs.ReadFile(tree, name)
			return err
		}
		return nil
	})
	return texts, err
}
