// Package mutation compiles many mutants into one program, each behind a switch (mutant schemata; Untch, Offutt and
// Harrold, 1993), and runs that program with some of them on. Its callers choose the mutants and the checks.
package mutation

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
)

// These directories are relative to the root of the repository.
const (
	// OverlayDir has the package that embeds the patched standard library.
	OverlayDir = "internal/gosim/overlay"

	runtimeDir = OverlayDir + "/_std/runtime"
	switchDir  = "internal/mutantswitch" // exists only in a schema
)

// switchSource is the package that turns mutants on. GYRE_MUTANTS has a digit for each mutant, 1 if it is on. Each
// mutant that is reached creates a file in the directory GYRE_MUTANTS_REACHED. Child processes inherit both variables.
const switchSource = `package mutantswitch

import ("os"; "strconv"; "sync/atomic")

var mask = os.Getenv("GYRE_MUTANTS")
var reachedDir = os.Getenv("GYRE_MUTANTS_REACHED")
var reached [%d]atomic.Bool

func On(id int) bool {
	if reachedDir != "" && !reached[id].Load() {
		reached[id].Store(true)
		os.WriteFile(reachedDir+"/"+strconv.Itoa(id), nil, 0o666)
	}
	return id < len(mask) && mask[id] == '1'
}
`

// runtimeSwitchSource turns on the mutants of the patched standard library. Simulated programs see neither the
// environment nor the files of the test, so the linker sets the mask, and what is reached is not recorded.
const runtimeSwitchSource = `package runtime

var mutantMask string

//go:nosplit
func On(id int) bool { return uint(id) < uint(len(mutantMask)) && mutantMask[id] == '1' }
`

// InStandardLibrary reports whether a file is compiled into the patched standard library, and not into Gyre.
func InStandardLibrary(file string) bool { return strings.Contains(file, "/_std/") }

// A File is a parsed file of Go source.
type File struct {
	*ast.File
	Path   string // relative to the root of the repository
	source string
}

// Parse parses the source of the file at path.
func Parse(path, source string) (*File, error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.ParseComments|parser.SkipObjectResolution)
	return &File{file, path, source}, err
}

// Text returns the source of a node.
func (f *File) Text(n ast.Node) string { return f.span(n.Pos(), n.End()) }

// Line returns the number of the line that has p.
func (f *File) Line(p token.Pos) int { return 1 + strings.Count(f.span(f.FileStart, p), "\n") }

func (f *File) span(from, to token.Pos) string { return f.source[from-f.FileStart : to-f.FileStart] }

// An Edit replaces a range of a file, which may be empty, with code that depends on the switch of a mutant.
type Edit struct {
	File     *File
	From, To token.Pos
	// Guarded returns code that behaves as the mutant if the expression on is true, and as the original otherwise.
	Guarded func(on string) string
}

// A Schema is a list of mutants, each of which consists of edits. No two edits may overlap. The number of a mutant is
// its index.
type Schema [][]Edit

// Sources returns the files that the schema replaces or adds, by their paths.
func (s Schema) Sources() map[string]string {
	type numbered struct {
		Edit
		id int
	}
	byPath := map[string][]numbered{}
	for id, edits := range s {
		for _, e := range edits {
			byPath[e.File.Path] = append(byPath[e.File.Path], numbered{e, id})
		}
	}
	sources := map[string]string{switchDir + "/switch.go": fmt.Sprintf(switchSource, len(s))}
	for name, edits := range byPath {
		// The patched standard library cannot import the package of the switches, and uses a copy in package runtime.
		isOn, importDecl := "mutantswitch.On(%d)", `; import "gyre/`+switchDir+`"`
		if InStandardLibrary(name) {
			sources[runtimeDir+"/gyre_mutantswitch.go"], importDecl = runtimeSwitchSource, `; import mutantswitch "runtime"`
		}
		if path.Dir(name) == runtimeDir {
			isOn, importDecl = "On(%d)", ""
		}
		slices.SortStableFunc(edits, func(a, b numbered) int { return int(a.From - b.From) })
		f := edits[0].File
		text, done := f.span(f.FileStart, f.Name.End())+importDecl, f.Name.End()
		for _, e := range edits {
			text, done = text+f.span(done, e.From)+e.Guarded(fmt.Sprintf(isOn, e.id)), e.To
		}
		sources[name] = text + f.span(done, f.FileEnd)
	}
	return sources
}

// Env returns the environment variables that turn on the mutants with the given numbers. Unless reachedDir is empty,
// each mutant that is reached creates a file there, whose name is its number.
func (s Schema) Env(on []int, reachedDir string) []string {
	return []string{"GYRE_MUTANTS=" + s.mask(on, false), "GYRE_MUTANTS_REACHED=" + reachedDir}
}

// BuildFlag is like Env for the mutants of the patched standard library. It returns a flag of the go command, with
// which the simulated programs must be built.
func (s Schema) BuildFlag(on []int) string {
	return "-ldflags=-X=runtime.mutantMask=" + s.mask(on, true)
}

func (s Schema) mask(on []int, standardLibrary bool) string {
	digits := []byte(strings.Repeat("0", len(s)))
	for _, id := range on {
		if InStandardLibrary(s[id][0].File.Path) == standardLibrary {
			digits[id] = '1'
		}
	}
	return string(digits)
}
