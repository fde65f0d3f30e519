// Package embedded builds the Go programs whose sources Gyre embeds, and keeps them in the user's cache.
package embedded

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
	"time"

	"gyre/internal/safefile"
)

// A Module is the files of a program, by path. It is named like Gyre's module, so that the packages which both have
// keep their import paths.
type Module map[string]string

// Read returns the module that has the embedded directories of the package in dir, without their tests.
//
// A directory whose name begins with an underscore, which the go command ignores, becomes the root of the module. A
// go.mod cannot be embedded, so the files there may have the further extension .txt.
func Read(sources embed.FS, dir string) Module {
	m := Module{}
	names, _ := fs.Glob(sources, "*/*") // the pattern is valid
	for _, name := range names {
		text, _ := sources.ReadFile(name) // it has just been listed
		switch {
		case strings.HasSuffix(name, "_test.go"):
		case strings.HasPrefix(name, "_"):
			m[strings.TrimSuffix(filepath.Base(name), ".txt")] = string(text)
		default:
			m[dir+"/"+name] = string(text)
		}
	}
	return m
}

// Dir returns the directory of the program below a cache. It changes with the sources and with the other inputs of the
// build, so an executable there needs no further check.
func (m Module) Dir(cache, program string, inputs ...string) string {
	sum := sha256.New()
	for _, input := range inputs {
		fmt.Fprintln(sum, input)
	}
	for _, name := range slices.Sorted(maps.Keys(m)) {
		fmt.Fprintf(sum, "%s %d %s", name, len(m[name]), m[name])
	}
	return filepath.Join(cache, "gyre", fmt.Sprintf("%s-%x", program, sum.Sum(nil)[:8]))
}

// IsBuilt reports whether an executable exists.
func IsBuilt(executable string) bool {
	info, err := os.Stat(executable)
	return err == nil && info.Size() > 0
}

// Build writes the module into the directory of executable, and has compile build it there into the file output. If the
// executable exists, Build only sets the time of the directory, which thus says when the program was last used.
func (m Module) Build(executable string, compile func(dir, output string) error) error {
	dir, now := filepath.Dir(executable), time.Now()
	if IsBuilt(executable) {
		_ = os.Chtimes(dir, now, now) // The cache may be read-only.
		return nil
	}
	for name, text := range m {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			return err
		}
		if err := safefile.Replace(path, text); err != nil {
			return err
		}
	}
	// Another command may be building or running the same file, so it appears all at once.
	unfinished, err := os.MkdirTemp(dir, ".build")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(unfinished) }()
	output := filepath.Join(unfinished, filepath.Base(executable))
	if err := compile(dir, output); err != nil {
		return err
	}
	return os.Rename(output, executable)
}
