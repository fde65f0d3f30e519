// Package generated tests types without tests. It finds the types whose methods gyre test calls by itself, writes the
// files that turn them into tests, and decides which of their failures count. Those files exist only in the overlay of
// a build. The packages below this one do the rest:
//
//	typecheck  gives the types of the source
//	locks      says which fields are guarded, and which methods only configure an instance
//	values     writes the code that makes instances and arguments
//	calls      generates and runs programs of calls, inside the test binary
package generated

import (
	"embed"
	"fmt"
	"go/ast"
	"go/types"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/generated/locks"
	"gyre/internal/gosim/gotest/generated/typecheck"
	"gyre/internal/gosim/gotest/generated/values"
	"gyre/internal/gosim/gotest/workload"
)

// prefix begins the name of a function that returns an instance to test, and that of each generated test.
const prefix = "Concurrent"

// A Test is a type with the ways to construct it. It implements workload.Generator.
type Test struct {
	Name string

	// These are the fields of calls.Test.
	constructors, makers, examples []*values.Function
	generic                        []*values.Function
	genericNames, implementations  []string
	skip                           map[string]string
	setupOnly, serial, weak        []string
	atomic                         bool
	source                         string
	imports                        []string

	guessed bool // nobody has written a constructor for it
	locks   *locks.Analysis
	methods map[string][]*types.Func // what a call of each method may run
	saved   []finding.Cause          // those of the saved schedules of its package

	history
}

// Tests are the generated tests of a package.
type Tests struct {
	List      []*Test
	Files     map[string]string   // the text of the files that the package needs for them, by name
	Omissions []workload.Omission // the exported types that OfTypes has left out
}

// A pkg is a package with its tests.
type pkg struct {
	loader           *typecheck.Loader
	files            []*ast.File
	tested, external *typecheck.Package // the former has the internal tests
	locks            *locks.Analysis
	saved            []finding.Cause
}

func load(l *typecheck.Loader, importPath string, testFiles []*ast.File) *pkg {
	p := &pkg{loader: l, files: l.SyntaxOf(importPath), saved: savedCauses(l.Listed[importPath].Dir)}
	internal, external := slices.Clone(p.files), []*ast.File(nil)
	for _, f := range testFiles {
		if f.Name.Name == l.Listed[importPath].Name {
			internal = append(internal, f)
		} else {
			external = append(external, f)
		}
	}
	p.tested = l.Check(importPath, internal, nil, nil)
	p.external = l.Check(importPath+"_test", external, p.tested, nil)
	p.locks = locks.Analyze(l, l.Module(p.tested))
	return p
}

func parseAll(l *typecheck.Loader, paths []string) (files []*ast.File) {
	for _, path := range paths {
		files = append(files, l.Parse(path, nil))
	}
	return files
}

// savedCauses returns the causes in the saved schedules of the generated tests of the package in dir.
func savedCauses(dir string) (causes []finding.Cause) {
	root := filepath.Join(dir, "testdata", "gyre")
	tests, _ := fs.Glob(os.DirFS(root), prefix+"*") // The campaign reports what cannot be read.
	for _, test := range tests {
		paths, _ := finding.Files(filepath.Join(root, test), "")
		for _, path := range paths {
			if saved, err := finding.Read(path); err == nil {
				causes = append(causes, saved.Cause)
			}
		}
	}
	return causes
}

// newTest returns a test of the methods of typ, which may run those of some implementations if it is an interface.
func (p *pkg) newTest(name string, typ types.Type, implementations []*types.Named) (*Test, error) {
	t := &Test{Name: name, skip: map[string]string{}, locks: p.locks, saved: p.saved, methods: map[string][]*types.Func{}}
	for _, method := range typecheck.Methods(typ) {
		name := method.Name()
		t.methods[name] = []*types.Func{method}
		if method.Signature().TypeParams().Len() > 0 {
			t.genericNames = append(t.genericNames, name)
		}
		if types.IsInterface(typ) {
			t.methods[name] = nil
			for _, concrete := range implementations {
				object, _, _ := types.LookupFieldOrMethod(concrete, true, nil, name)
				if fn, ok := object.(*types.Func); ok {
					t.methods[name] = append(t.methods[name], fn)
				}
			}
		}
		if p.locks.Configures(t.methods[name]...) {
			t.setupOnly = append(t.setupOnly, name)
		}
		for _, fn := range t.methods[name] {
			if err := t.readMethodDoc(name, p.loader.Doc(fn)); err != nil {
				return nil, fmt.Errorf("%s: %w", p.loader.Positions.Position(fn.Pos()), err)
			}
		}
	}
	for _, handle := range values.Handles(typ) {
		for _, method := range typecheck.Methods(handle) {
			if p.locks.Configures(method) {
				t.setupOnly = append(t.setupOnly, handle.Obj().Name()+"."+method.Name())
			}
		}
	}
	return t, nil
}

// fileFor returns the text of the file that adds some tests to the package target.
func fileFor(w *values.Writer, target *typecheck.Package, tests []*Test) string {
	var b strings.Builder
	for _, t := range tests {
		fmt.Fprintf(&b, `gyrecalls.Add(gyretesting.GyreCalls(), gyrecalls.Test{
Name: %q, Package: %q, Path: %q,
Constructors: %s,
Makers: %s,
Examples: %s,
Generic: %s, GenericNames: %#v,
Implementations: %#v, Skip: %#v,
SetupOnly: %#v, Serial: %#v, Weak: %#v, Atomic: %t, Source: %q, Imports: %#v,
})
`, t.Name, target.Name(), target.Path(), w.Literal(t.constructors), w.Literal(t.makers), w.Literal(t.examples),
			w.Literal(t.generic), t.genericNames,
			t.implementations, t.skip, t.setupOnly, t.serial, t.weak, t.atomic, t.source, t.imports)
	}
	return w.Text(b.String())
}

//go:embed calls/*.go
var callsFiles embed.FS

// runtimeHooks is a further file of package calls, which only Gyre's runtime can link.
const runtimeHooks = `package calls

import _ "unsafe"

//go:linkname gyreChargeTime runtime.gyreChargeTime
func gyreChargeTime(ns int64)

func init() { advanceClock = gyreChargeTime }
`

// Library returns the files of package calls, by their paths below goroot.
func Library(goroot string) map[string]string {
	files := map[string]string{}
	add := func(name, text string) {
		files[filepath.Join(goroot, "src", values.CallsPath, "gyre_"+name)] =
			strings.Replace(text, "package calls\n", "package "+path.Base(values.CallsPath)+"\n", 1)
	}
	add("hooks.go", runtimeHooks)
	names, _ := fs.Glob(callsFiles, "calls/*.go") // The pattern is valid, and the files are embedded.
	for _, name := range names {
		if text, _ := callsFiles.ReadFile(name); !strings.HasSuffix(name, "_test.go") {
			add(path.Base(name), string(text))
		}
	}
	return files
}
