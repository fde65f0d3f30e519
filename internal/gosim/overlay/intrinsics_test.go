package overlay

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// intrinsicPattern matches the entries of the compiler's table of intrinsics.
var intrinsicPattern = regexp.MustCompile(`(?m)^\s*(?:add|addF|alias)\("([^"]+)", "(\w+)"`)

// runtimeOnly are the intrinsics that only the runtime calls, where they are always replaced.
var runtimeOnly = []string{"GetCallerPC", "GetCallerSP", "GetClosurePtr", "memequal", "publicationBarrier"}

// TestIntrinsicsHaveWorkingBodies looks for functions of the standard library that work only if the compiler
// replaces them with instructions. An instrumented build turns intrinsics off in user packages, which can get such
// functions by inlining.
func TestIntrinsicsHaveWorkingBodies(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(goroot(t), "src/cmd/compile/internal/ssagen/intrinsics.go"))
	if err != nil {
		t.Skip(err)
	}
	packages := map[string]map[string]bool{}
	all := intrinsicPattern.FindAllStringSubmatch(string(text), -1)
	for _, m := range all {
		if packages[m[1]] == nil {
			packages[m[1]] = implementedFuncs(t, m[1])
		}
		if ok, there := packages[m[1]][m[2]]; there && !ok && !slices.Contains(runtimeOnly, m[2]) {
			t.Errorf("%s.%s does nothing unless the compiler replaces it: edits.go needs a row", m[1], m[2])
		}
	}
	if len(all) < 200 || len(packages["crypto/internal/constanttime"]) < 5 {
		t.Errorf("found only %d functions: has the compiler another list?", len(all))
	}
}

func goroot(t *testing.T) string {
	out, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

// implementedFuncs maps the functions of a standard library package, with the edits applied, to whether they have
// a working implementation: assembly, a linkname, or a body that does not begin with a panic.
func implementedFuncs(t *testing.T, path string) map[string]bool {
	p, err := build.ImportDir(filepath.Join(goroot(t), "src", path), 0)
	if err != nil {
		t.Fatal(err)
	}
	assembly := ""
	for _, name := range p.SFiles {
		text, _ := os.ReadFile(filepath.Join(p.Dir, name))
		assembly += string(text)
	}
	works := map[string]bool{}
	for _, name := range p.GoFiles {
		text, _ := os.ReadFile(filepath.Join(p.Dir, name))
		with, err := applyEdits(editsFor("linux"), path+"/"+name, string(text))
		if err != nil {
			t.Fatal(err)
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, with, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Recv != nil {
				continue
			}
			works[f.Name.Name] = f.Body != nil
			if f.Body == nil {
				works[f.Name.Name] = strings.Contains(assembly, "·"+f.Name.Name+"(SB)") ||
					strings.Contains(with, "go:linkname "+f.Name.Name+" ")
			} else if len(f.Body.List) > 0 {
				works[f.Name.Name] = !strings.HasPrefix(fmt.Sprint(calledFunc(f.Body.List[0])), "panic")
			}
		}
	}
	return works
}

// calledFunc returns the name of the function that a statement calls.
func calledFunc(s ast.Stmt) ast.Expr {
	if x, ok := s.(*ast.ExprStmt); ok {
		if c, ok := x.X.(*ast.CallExpr); ok {
			return c.Fun
		}
	}
	return nil
}
