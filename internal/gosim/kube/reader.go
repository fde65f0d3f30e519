package kube

import (
	"bytes"
	"context"
	"crypto/sha256"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"gyre/internal/gocmd"
	"gyre/internal/safefile"
)

// The reader is the program that reads manifests with the libraries of kubectl. See _reader/main.go.
//
//go:embed _reader/*.go _reader/*.txt
var readerSources embed.FS

// readerFiles calls visit for each file of the reader's module, in the order of their names.
func readerFiles(visit func(name string, text []byte)) {
	names, _ := fs.Glob(readerSources, "_reader/*") // the pattern is valid
	for _, name := range names {
		text, _ := readerSources.ReadFile(name) // it has just been listed
		visit(strings.TrimSuffix(strings.TrimPrefix(name, "_reader/"), ".txt"), text)
	}
}

// readerPath returns the path of the reader's executable in the user's cache, which changes with its sources.
func readerPath() (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("there is no place for the reader of manifests: %w", err)
	}
	sum := sha256.New()
	readerFiles(func(name string, text []byte) { fmt.Fprintf(sum, "%s %d %s", name, len(text), text) })
	dir := fmt.Sprintf("kubernetes-reader-%x", sum.Sum(nil)[:8])
	return filepath.Join(cache, "gyre", dir, "reader-"+runtime.GOARCH+".exe"), nil // only Windows needs the extension
}

// BuildReader builds the program that ReadManifests needs, unless the cache has it, and says so on w. It may download
// modules, so it must be called outside the sandbox.
func BuildReader(w io.Writer) error {
	executable, err := readerPath()
	if err != nil {
		return err
	}
	dir, now := filepath.Dir(executable), time.Now()
	if _, err := os.Stat(executable); err == nil {
		_ = os.Chtimes(dir, now, now) // for removeUnused; the cache may be read-only
		return nil
	}
	fmt.Fprintln(w, "Building the libraries with which kubectl reads manifests, once.")
	err = os.MkdirAll(dir, 0o777)
	readerFiles(func(name string, text []byte) {
		err = errors.Join(err, safefile.Replace(filepath.Join(dir, name), string(text)))
	})
	if err != nil {
		return err
	}

	// Another process may be building or running the same file, so it appears all at once.
	unfinished := fmt.Sprintf("%s.%d", executable, os.Getpid())
	defer func() { _ = os.Remove(unfinished) }()
	c := gocmd.New(context.Background(), dir, "build", "-mod=readonly", "-buildvcs=false", "-ldflags=-w", "-o", unfinished)
	if _, err := c.With("GOWORK=off", "GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH).Output(); err != nil {
		return fmt.Errorf("building the reader of manifests: go build in %s:\n%w", dir, err)
	}
	return os.Rename(unfinished, executable)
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
