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

// replaced matches the functions in the compiler's own list of those for which it has instructions.
var replaced = regexp.MustCompile(`(?m)^\s*(?:add|addF|alias)\("([^"]+)", "(\w+)"`)

// internal are those that only the runtime calls, for which they are always replaced.
var internal = []string{"GetCallerPC", "GetCallerSP", "GetClosurePtr", "memequal", "publicationBarrier"}

// TestReplaced looks for functions of the standard library that are wrong unless the compiler replaces them. Where atomic
// operations are functions, it replaces none, see Functions, and users' packages have such functions by inlining.
func TestReplaced(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(goroot(t), "src/cmd/compile/internal/ssagen/intrinsics.go"))
	if err != nil {
		t.Skip(err)
	}
	packages := map[string]map[string]bool{}
	all := replaced.FindAllStringSubmatch(string(text), -1)
	for _, m := range all {
		if packages[m[1]] == nil {
			packages[m[1]] = right(t, m[1])
		}
		if ok, there := packages[m[1]][m[2]]; there && !ok && !slices.Contains(internal, m[2]) {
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

// right returns the functions of a package of the standard library, as the overlay has it, and whether they do anything.
func right(t *testing.T, path string) map[string]bool {
	p, err := build.ImportDir(filepath.Join(goroot(t), "src", path), 0)
	if err != nil {
		t.Fatal(err)
	}
	assembly := ""
	for _, name := range p.SFiles {
		text, _ := os.ReadFile(filepath.Join(p.Dir, name))
		assembly += string(text)
	}
	does := map[string]bool{}
	for _, name := range p.GoFiles {
		text, _ := os.ReadFile(filepath.Join(p.Dir, name))
		with, err := apply(path+"/"+name, string(text))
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
			does[f.Name.Name] = f.Body != nil
			if f.Body == nil {
				does[f.Name.Name] = strings.Contains(assembly, "·"+f.Name.Name+"(SB)") ||
					strings.Contains(with, "go:linkname "+f.Name.Name+" ")
			} else if len(f.Body.List) > 0 {
				does[f.Name.Name] = !strings.HasPrefix(fmt.Sprint(called(f.Body.List[0])), "panic")
			}
		}
	}
	return does
}

// called returns the name of the function that a statement calls.
func called(s ast.Stmt) ast.Expr {
	if x, ok := s.(*ast.ExprStmt); ok {
		if c, ok := x.X.(*ast.CallExpr); ok {
			return c.Fun
		}
	}
	return nil
}
