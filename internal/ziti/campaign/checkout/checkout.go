// Package checkout finds the checkout of Gyre around the working directory, and tells whether it has the same model
// as a binary.
package checkout

import (
	"bytes"
	"context"
	"errors"
	"os"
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
