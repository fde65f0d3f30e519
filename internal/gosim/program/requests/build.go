package requests

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"gyre/internal/gosim/overlay"
)

//go:embed client/*.go hurl/*.go
var embedded embed.FS

const packageDir = "internal/gosim/program/requests/"

// library is the one module that the client needs. The go command downloads it unless it has built Gyre.
const (
	library     = "github.com/theory/jsonpath v0.12.3"
	librarySums = library + " h1:hRYcJGqnIetJJKJNS5yLLW0LDtY1kzo8S0zHAOTxUQs=\n" +
		library + "/go.mod h1:fYTXa8TVFAnyGzDL5JyaFlfaHzKMm+2XfwK3rbEzTC4=\n"
)

// moduleFiles returns the files of the client's module, by path. It is named like Gyre's, so that the packages keep
// their import paths.
var moduleFiles = sync.OnceValue(func() map[string]string {
	files := map[string]string{
		"go.mod":  "module gyre\n\ngo 1.26\n\nrequire " + library + "\n",
		"go.sum":  librarySums,
		"main.go": "package main\n\nimport \"gyre/" + packageDir + "client\"\n\nfunc main() { client.Main() }\n",
	}
	names, _ := fs.Glob(embedded, "*/*") // the pattern is valid
	for _, name := range names {
		if text, _ := embedded.ReadFile(name); !strings.HasSuffix(name, "_test.go") {
			files[packageDir+name] = string(text)
		}
	}
	return files
})

// Executable returns the path of the client in the user's cache, whether or not it has been built. The path changes
// with the sources and with overlay.Revision, so a file there needs no further check.
var Executable = sync.OnceValue(func() string {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	sum, files := sha256.New(), moduleFiles()
	fmt.Fprintln(sum, overlay.Revision())
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(sum, "%s %d %s", name, len(files[name]), files[name])
	}
	return filepath.Join(cache, "gyre", fmt.Sprintf("requests-%x", sum.Sum(nil)[:8]), "client")
})

// Build builds the client unless the cache has it. goCommand runs the go command in a directory, with Gyre's standard
// library.
func Build(goCommand func(dir string, args ...string) error) error {
	executable := Executable()
	if _, err := os.Stat(executable); err == nil {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(executable), 0o777); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(filepath.Dir(executable), "source")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	files := maps.Clone(moduleFiles())
	files["go.work"] = "go 1.26\n\nuse .\n" // The cache may lie within a workspace.
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			return err
		}
	}
	// Another process may be building or running the same file, so it appears all at once.
	if err := goCommand(dir, "build", "-mod=readonly", "-buildvcs=false", "-ldflags=-w", "-o", "client", "."); err != nil {
		return err
	}
	return os.Rename(filepath.Join(dir, "client"), executable)
}
