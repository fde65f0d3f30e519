package impact

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/build"
)

// A digest is a SHA-256 hash.
type digest [sha256.Size]byte

// A listing is what go list -json says about a package.
type listing struct {
	ImportPath, Name, Dir, DefaultGODEBUG string
	Standard                              bool
	Imports                               []string
	ImportMap                             map[string]string
	GoFiles, CgoFiles, EmbedFiles, SFiles []string

	CFiles, CXXFiles, MFiles, HFiles, FFiles, SwigFiles, SwigCXXFiles, SysoFiles []string

	Error  *struct{ Err string }
	Module struct {
		Dir, Version, GoVersion string
		Replace                 *struct{ Version string }
	}
}

const listedFields = "-json=ImportPath,Name,Dir,DefaultGODEBUG,Standard,Imports,ImportMap,GoFiles,CgoFiles," +
	"EmbedFiles,SFiles,CFiles,CXXFiles,MFiles,HFiles,FFiles,SwigFiles,SwigCXXFiles,SysoFiles,Error,Module"

// foreignFiles returns the source files of the package that are not written in Go.
func (l *listing) foreignFiles() []string {
	return slices.Concat(l.SFiles, l.CFiles, l.CXXFiles, l.MFiles, l.HFiles, l.FFiles, l.SwigFiles, l.SwigCXXFiles,
		l.SysoFiles)
}

// isImmutable reports whether the package lies in GOROOT or in the module cache, so that its directory identifies its
// content.
func (l *listing) isImmutable() bool {
	version := l.Module.Version
	if l.Module.Replace != nil {
		version = l.Module.Replace.Version
	}
	return l.Standard || version != "" && l.Module.Dir != "" // A vendored module has no directory.
}

// A pkg is a package as it is compiled into a test binary. Its files are parsed when they are first needed.
type pkg struct {
	listing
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
	ctx context.Context, dir string, flags, paths []string, isForeign func(dir string) bool,
) (map[string]*pkg, error) {
	listed := map[string]*pkg{}
	if len(paths) == 0 {
		return listed, nil
	}
	command := []string{"list", "-C", dir, "-e", "-test", "-deps", listedFields}
	out, err := build.Go(ctx, command, flags, paths)
	if err != nil {
		return nil, err
	}
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var l listing
		if err := d.Decode(&l); errors.Is(err, io.EOF) {
			return listed, nil
		} else if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		if l.Dir != "" && !l.isImmutable() && isForeign(l.Dir) {
			return nil, fmt.Errorf("it would be built with %s of the working tree", l.ImportPath)
		}
		p := newPackage(l, listed)
		known[p.digest] = cmp.Or(known[p.digest], p)
		listed[l.ImportPath] = known[p.digest]
	}
}

// newPackage returns the package that l describes. listed has its imports, which go list prints first.
func newPackage(l listing, listed map[string]*pkg) *pkg {
	p := &pkg{listing: l, imports: map[string]*pkg{}}
	p.path, _, _ = strings.Cut(l.ImportPath, " ")
	if l.Error != nil {
		p.err = errors.New(l.Error.Err)
	}
	if l.Name == "main" && strings.HasSuffix(l.ImportPath, ".test") { // The go command writes its only file.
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
	fmt.Fprintf(h, "%x %x", p.embedded, p.digestOf(slices.Concat(p.GoFiles, l.CgoFiles, l.foreignFiles())))
	p.digest = digest(h.Sum(nil))
	return p
}

// digestOf returns a digest of the names and the contents of some files of p.
func (p *pkg) digestOf(names []string) digest {
	if p.isImmutable() {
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
