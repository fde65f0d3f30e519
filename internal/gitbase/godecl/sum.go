package godecl

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"go/build"
	"io"
	"path"
	"strings"
)

// Sum returns a hash of a file, whose name has slashes. The sum of these hashes over a tree does not depend on the
// comments of Go files, on their names, or on which file of its package has a declaration, and where.
func Sum(name string, text []byte) (sum uint64) {
	f := SplitFile(name, text)
	if f == nil {
		return Hash(name, string(text))
	}
	scope := fmt.Sprintln(path.Dir(name), f.Package, strings.HasSuffix(name, "_test.go"))
	for _, d := range f.Decls {
		parts := []string{scope}
		if d.Name == "init" { // These run in the order of their files and lines.
			parts = append(parts, name, fmt.Sprint(d.Start))
		}
		for _, w := range d.words {
			parts = append(parts, w.text)
		}
		sum += Hash(parts...)
		for _, i := range f.ImportsOf(d) {
			sum += Hash(scope, d.Name, i.Spec)
		}
	}
	for _, i := range f.Imports {
		if !f.uses(i) { // It has a side effect, or does not compile.
			sum += Hash(name, i.Spec)
		}
	}
	return sum
}

// SplitFile is like Split, but also returns nil if the go command would ignore a file with that name.
func SplitFile(name string, text []byte) *File {
	byName := build.Default
	byName.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("package p")), nil }
	if matches, _ := byName.MatchFile("", path.Base(name)); !matches || path.Ext(name) != ".go" {
		return nil
	}
	return Split(text)
}

// Hash returns a hash of a list of texts.
func Hash(texts ...string) uint64 {
	sum := sha256.Sum256([]byte(strings.Join(texts, "\x00")))
	return binary.BigEndian.Uint64(sum[:])
}
