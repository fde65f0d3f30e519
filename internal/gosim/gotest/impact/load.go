package impact

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/build"
)

// A digest is a SHA-256 hash.
type digest [sha256.Size]byte

const listedFields = "-json=ImportPath,Name,Dir,DefaultGODEBUG,Standard,Imports,ImportMap,GoFiles,CgoFiles," +
	"EmbedFiles,SFiles,CFiles,CXXFiles,MFiles,HFiles,FFiles,SwigFiles,SwigCXXFiles,SysoFiles,Error,Module"

// foreignFiles returns the source files of the package that are not written in Go.
func (p *pkg) foreignFiles() []string {
	return slices.Concat(p.SFiles, p.CFiles, p.CXXFiles, p.MFiles, p.HFiles, p.FFiles, p.SwigFiles, p.SwigCXXFiles,
		p.SysoFiles)
}

// A pkg is a package as it is compiled into a test binary. Its files are parsed when they are first needed.
type pkg struct {
	gocmd.Package
	path     string          // the import path, without the mark of a variant for tests
	imports  map[string]*pkg // by their paths in the source
	digest   digest          // of its files and of those of all its dependencies
	embedded digest          // of the files that it embeds
	err      error           // why it cannot be analyzed

	parsed *declarations
}

// A loader has the packages that have been listed, by their digests. So both versions share the packages that the
// change does not concern, and those are analyzed once.
type loader map[digest]*pkg

// list returns the test binaries of some packages and all their dependencies, by the names that go list has for them in
// dir. isForeign reports whether a directory belongs to another version.
func (known loader) list(
	ctx context.Context, tool build.Tool, dir string, flags, paths []string, isForeign func(dir string) bool,
) (map[string]*pkg, error) {
	listed := map[string]*pkg{}
	if len(paths) == 0 {
		return listed, nil
	}
	command := []string{"list", "-C", dir, "-e", "-test", "-deps", listedFields}
	packages, err := tool.List(ctx, command, flags, paths)
	for _, l := range packages {
		if l.Dir != "" && !l.IsImmutable() && isForeign(l.Dir) {
			return nil, fmt.Errorf("it would be built with %s of the working tree", l.ImportPath)
		}
		p := newPackage(l, listed)
		known[p.digest] = cmp.Or(known[p.digest], p)
		listed[l.ImportPath] = known[p.digest]
	}
	return listed, err
}

// newPackage returns the package that l describes. listed has its imports, which go list prints first.
func newPackage(l gocmd.Package, listed map[string]*pkg) *pkg {
	p := &pkg{Package: l, imports: map[string]*pkg{}}
	p.path, _, _ = strings.Cut(l.ImportPath, " ")
	if l.Error != nil {
		p.err = errors.New(l.Error.Err)
	}
	if l.IsTestMain() {
		p.GoFiles = nil
	}
	h := sha256.New()
	fmt.Fprintf(h, "%q %q %q %q %v\n", p.path, l.Name, l.Module.GoVersion, l.DefaultGODEBUG, p.err)
	written := map[string]string{}
	for path, resolved := range l.ImportMap {
		written[resolved] = path
	}
	for _, path := range l.Imports {
		if imported := listed[path]; imported != nil { // "C" is no package.
			p.imports[cmp.Or(written[path], imported.path)] = imported
			h.Write(imported.digest[:])
		}
	}
	p.embedded = p.digestOf(l.EmbedFiles)
	fmt.Fprintf(h, "%x %x", p.embedded, p.digestOf(slices.Concat(p.GoFiles, l.CgoFiles, p.foreignFiles())))
	p.digest = digest(h.Sum(nil))
	return p
}

// digestOf returns a digest of the names and the contents of some files of p.
func (p *pkg) digestOf(names []string) digest {
	if p.IsImmutable() {
		return sha256.Sum256(fmt.Appendf(nil, "%q %q", p.Dir, names))
	}
	h := sha256.New()
	for _, name := range names {
		content := sha256.New()
		p.err = cmp.Or(p.err, build.CopyFile(content, filepath.Join(p.Dir, name)))
		fmt.Fprintf(h, "%q %x\n", name, content.Sum(nil))
	}
	return digest(h.Sum(nil))
}

// read returns the content of a file of p, and notes an error in p.
func (p *pkg) read(name string) []byte {
	text, err := os.ReadFile(filepath.Join(p.Dir, name))
	p.err = cmp.Or(p.err, err)
	return text
}
