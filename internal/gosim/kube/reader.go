package kube

import (
	"bytes"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/embedded"
)

// The reader is the program that reads manifests with the libraries of kubectl. See _reader/main.go.
//
//go:embed _reader/*.go _reader/*.txt
var readerSources embed.FS

// readerPath returns the path of the reader's executable in the user's cache, which changes with its sources.
func readerPath() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("there is no place for the reader of manifests: %w", err)
	}
	dir := embedded.Read(readerSources, packageDir).Dir(cache, "kubernetes-reader")
	return filepath.Join(dir, "reader-"+runtime.GOARCH+".exe"), nil // only Windows needs the extension
}

// BuildReader builds the program that ReadManifests needs, unless the cache has it, and says so on w. It may download
// modules, so it must be called outside the sandbox.
func BuildReader(w io.Writer) error {
	executable, err := readerPath()
	if err != nil {
		return err
	}
	return embedded.Read(readerSources, packageDir).Build(executable, func(dir, output string) error {
		fmt.Fprintln(w, "Building the libraries with which kubectl reads manifests, once.")
		c := gocmd.New(context.Background(), dir, "build", "-mod=readonly", "-buildvcs=false", "-ldflags=-w", "-o", output)
		if _, err := c.With("GOWORK=off", "GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH).Output(); err != nil {
			return fmt.Errorf("building the reader of manifests: go build in %s:\n%w", dir, err)
		}
		return nil
	})
}

// ReadManifests reads the objects at a path, which is relative to dir, as kubectl does. A directory stands for the
// output of its kustomization if it has one, and otherwise for all YAML and JSON files below it. BuildReader must have
// been called.
func ReadManifests(dir, path string) ([]Manifest, error) {
	executable, err := readerPath()
	if err != nil {
		return nil, err
	}
	var stderr bytes.Buffer
	c := exec.Command(executable, path)
	c.Dir, c.Stderr = dir, &stderr // kustomize warns of deprecated fields there
	out, err := c.Output()
	var result struct {
		Manifests []struct {
			File   string
			Line   int
			Object json.RawMessage
		}
		Error string
	}
	if err == nil {
		err = json.Unmarshal(out, &result)
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("reading %s: %w\n%.500s", path, err, stderr.Bytes())
	case result.Error != "":
		return nil, errors.New(result.Error)
	case len(result.Manifests) == 0:
		return nil, fmt.Errorf("%s has no Kubernetes objects", path)
	}
	manifests := make([]Manifest, len(result.Manifests))
	for i, m := range result.Manifests {
		if manifests[i], err = NewManifest(dir, m.File, m.Line, m.Object); err != nil {
			return nil, err
		}
	}
	return manifests, nil
}
