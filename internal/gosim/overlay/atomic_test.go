package overlay

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// declaredFuncs parses a file, or src if that is not nil, and returns its functions by name.
func declaredFuncs(t *testing.T, name string, src any) map[string]*ast.FuncDecl {
	t.Helper()
	tree, err := parser.ParseFile(token.NewFileSet(), name, src, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	funcs := map[string]*ast.FuncDecl{}
	for _, d := range tree.Decls {
		if f, ok := d.(*ast.FuncDecl); ok {
			funcs[f.Name.Name] = f
		}
	}
	return funcs
}

// callsBeforeAtomic returns the calls that must precede the named operation of sync/atomic. A seed must be able to
// preempt there, and an exhaustive search must learn whether the operation writes.
func callsBeforeAtomic(name string) []string {
	const read = "gyreAccess(unsafe.Pointer(p), gyreOpRead, gyreAtomic)"
	const write = "gyreAccess(unsafe.Pointer(p), gyreOpWrite, gyreAtomic)"
	switch {
	case name == "StoreUintptr", name == "SwapUintptr", name == "CompareAndSwapUintptr": // pointer writes call these
		return []string{"gyreAccessUintptr(p, sys.GetCallerPC())"}
	case name == "LoadPointer": // sync.Map calls it
		return []string{"if !gyreIgnoresAccess() { gyreAtomicPollPoint() }", read}
	case strings.HasPrefix(name, "Load"):
		return []string{"gyreAtomicPollPoint()", read}
	case strings.HasPrefix(name, "CompareAndSwap"):
		return []string{"gyreAtomicPollPoint()", write}
	}
	return []string{"gyreAtomicPoint()", write}
}

// An operation without its scheduling point still computes the right result, and only hides interleavings. So this test
// compares the source of gyre_atomic.go with the functions that the installed package sync/atomic declares.
func TestEveryAtomicOperationIsASchedulingPoint(t *testing.T) {
	src, err := stdFiles.ReadFile("_std/runtime/gyre_atomic.go")
	if err != nil {
		t.Fatal(err)
	}
	replacements, dir := declaredFuncs(t, "gyre_atomic.go", src), filepath.Join(goroot(t), "src/sync/atomic")
	for _, file := range []string{"doc.go", "doc_64.go"} {
		operations := declaredFuncs(t, filepath.Join(dir, file), nil)
		if len(operations) == 0 {
			t.Errorf("%s declares no functions", file)
		}
		for name := range operations {
			if slices.ContainsFunc(schedPoints, func(p schedPoint) bool { return p.within == "sync_atomic_"+name }) {
				continue // It writes a pointer, and is patched in the runtime.
			}
			f := replacements["gyreAtomic"+name]
			if f == nil || !strings.Contains(string(src), "//go:linkname gyreAtomic"+name+" sync/atomic."+name+"\n") {
				t.Errorf("%s is not replaced", name)
				continue
			}
			// The last statement is the operation itself.
			var calls []string
			for _, s := range f.Body.List[:len(f.Body.List)-1] {
				text := src[s.Pos()-1 : s.End()-1] // The file's positions begin at 1.
				calls = append(calls, strings.Join(strings.Fields(string(text)), " "))
			}
			if want := callsBeforeAtomic(name); !slices.Equal(calls, want) {
				t.Errorf("%s is preceded by %q, want %q", name, calls, want)
			}
		}
	}
}
