package surroundings

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gocmd"
)

// A Source is a package that a test binary is built from, and that people can edit.
type Source struct {
	ModuleDir string   // the root of its module; empty if it is vendored
	Files     []string // those that are built, with absolute paths
	Excluded  []string // those that build constraints exclude
}

// ListFlags returns the flags of go list whose output ParseSources reads.
func ListFlags() []string {
	const files = "GoFiles,CgoFiles,CFiles,SFiles,EmbedFiles,IgnoredGoFiles,IgnoredOtherFiles"
	return []string{"-e", "-test", "-deps", "-json=ImportPath,Name,Dir,Standard,Module," + files}
}

// ParseSources returns the listed packages outside the standard library and the module cache.
func ParseSources(list []byte) (all []Source, err error) {
	packages, err := gocmd.ParsePackages(list)
	for _, p := range packages {
		if !p.IsImmutable() && !p.IsTestMain() {
			all = append(all, Source{p.Module.Dir, p.Paths(p.GoFiles, p.CgoFiles, p.CFiles, p.SFiles, p.EmbedFiles),
				p.Paths(p.IgnoredGoFiles, p.IgnoredOtherFiles)})
		}
	}
	return all, err
}

// Code returns a digest of the files of some packages and of the requirements of their modules, or "" if there are
// none. It is the same in every checkout, with any line endings, and whichever of the files the build constraints
// select.
func Code(sources []Source) string {
	files := map[string]bool{}
	for _, s := range sources {
		for _, file := range slices.Concat(s.Files, s.Excluded) {
			files[file] = true
		}
		if s.ModuleDir != "" && len(s.Files) > 0 {
			files[filepath.Join(s.ModuleDir, "go.mod")] = true
		}
	}
	if len(files) == 0 {
		return ""
	}
	var digests []string
	for file := range files {
		text, _ := os.ReadFile(file) // The build has reported a file that cannot be read.
		text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
		digests = append(digests, fmt.Sprintf("%q %x", filepath.Base(file), sha256.Sum256(text)))
	}
	slices.Sort(digests)
	return fmt.Sprintf("%.6x", sha256.Sum256([]byte(strings.Join(digests, "\n"))))
}
