package houserules

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"unicode/utf8"
)

// ruleChecker applies the house rules to directories of Go files and collects the violations.
type ruleChecker struct {
	findings []string
	excuses  map[place]*excuse
	imported *sources
	fset     *token.FileSet
	info     *types.Info
	folder   string // the entry of allowed that applies, or empty outside the core
	strict   bool   // type errors are findings
	parents  []ast.Node
}

type place struct {
	file string
	line int
}

type excuse struct {
	reason string
	used   bool
}

// sources finds packages for the type checker. It reads their sources, without the bodies of functions, so that nothing
// has to be compiled for this test.
type sources struct {
	fset     *token.FileSet
	listed   map[string]listed // by path, as the go command knows them
	packages map[string]*types.Package
}

// listed is a package as go list describes it.
type listed struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string // of the standard library, which has copies of some modules
}

// newSources asks the go command, once, where the packages are that the core may import.
var newSources = sync.OnceValues(func() (*sources, error) {
	args := append([]string{"list", "-deps", "-json=ImportPath,Dir,GoFiles,ImportMap", "time"}, base...)
	for _, dir := range slices.Sorted(maps.Keys(allowed)) {
		args = append(args, "./"+dir+"/...")
		for _, name := range allowed[dir] {
			if !strings.HasPrefix(name, "gyre/") {
				args = append(args, name)
			}
		}
	}
	cmd := exec.Command("go", args...)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // the type checker cannot read C
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w\n%s", err, &stderr)
	}
	s := &sources{token.NewFileSet(), map[string]listed{}, map[string]*types.Package{"unsafe": types.Unsafe}}
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var l listed
		if err := d.Decode(&l); err == io.EOF {
			return s, nil
		} else if err != nil {
			return nil, err
		}
		s.listed[l.ImportPath] = l
	}
})

// Import implements types.Importer.
func (s *sources) Import(name string) (*types.Package, error) {
	if p := s.packages[name]; p != nil {
		return p, nil
	}
	l, ok := s.listed[name]
	if !ok {
		return nil, fmt.Errorf("no package that the core may import needs %s", name)
	}
	var files []*ast.File
	for _, name := range l.GoFiles {
		f, err := parser.ParseFile(s.fset, filepath.Join(l.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	config := types.Config{Importer: mapped{s, l.ImportMap}, IgnoreFuncBodies: true}
	p, err := config.Check(name, s.fset, files, nil)
	s.packages[name] = p
	return p, err
}

// mapped finds the packages that a package of the standard library imports.
type mapped struct {
	*sources
	names map[string]string
}

// Import implements types.Importer.
func (m mapped) Import(name string) (*types.Package, error) {
	return m.sources.Import(cmp.Or(m.names[name], name))
}

func newRuleChecker(t *testing.T) *ruleChecker {
	imported, err := newSources()
	if err != nil {
		t.Fatal(err)
	}
	return &ruleChecker{imported: imported, excuses: map[place]*excuse{}}
}

// check applies the rules to the files of one folder.
func (h *ruleChecker) check(dir string, texts map[string]string) {
	h.fset = token.NewFileSet()
	var files []*ast.File
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		f, err := parser.ParseFile(h.fset, name, texts[name], parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			h.findings = append(h.findings, err.Error())
			continue
		}
		files = append(files, f)
		h.collectExceptions(f)
		h.checkLengths(f, texts[name])
		h.checkStatements(dir, f)
	}
	h.folder = folderOf(dir)
	if h.folder == "" {
		return
	}
	h.typeCheck(dir, files)
	for _, f := range files {
		h.checkImports(f)
		h.checkDeclarations(f)
		h.walk(f)
	}
}

// folderOf returns the longest core folder that contains dir.
func folderOf(dir string) string {
	for ; dir != "." && dir != "/"; dir = path.Dir(dir) {
		if _, ok := allowed[dir]; ok {
			return dir
		}
	}
	return ""
}

// typeCheck runs the type checker. In the tree its errors are findings, because the rules about types would skip
// untyped code. The snippets of TestTidyRules may be incomplete.
func (h *ruleChecker) typeCheck(dir string, files []*ast.File) {
	h.info = &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{},
		Defs:  map[*ast.Ident]types.Object{},
		Uses:  map[*ast.Ident]types.Object{},
	}
	config := types.Config{Importer: h.imported, Error: func(err error) {
		if h.strict {
			h.findings = append(h.findings, err.Error())
		}
	}}
	_, _ = config.Check("gyre/"+dir, h.fset, files, h.info)
}

// collectExceptions collects the exceptions of a file.
func (h *ruleChecker) collectExceptions(f *ast.File) {
	for _, group := range f.Comments {
		for _, c := range group.List {
			rest, ok := strings.CutPrefix(c.Text, "//tidy:ok")
			if !ok {
				continue
			}
			at := h.fset.Position(c.Pos())
			h.excuses[place{at.Filename, at.Line}] = &excuse{reason: strings.TrimSpace(rest)}
			if strings.TrimSpace(rest) == "" {
				h.findings = append(h.findings, fmt.Sprintf("%s:%d: tidy:ok needs a reason", at.Filename, at.Line))
			}
		}
	}
}

// reportUnusedExceptions finds exceptions that excuse nothing any more.
func (h *ruleChecker) reportUnusedExceptions() {
	for _, at := range h.places() {
		if !h.excuses[at].used {
			h.findings = append(h.findings, fmt.Sprintf("%s:%d: tidy:ok excuses nothing here, remove it", at.file, at.line))
		}
	}
}

// listExceptions lists the exceptions.
func (h *ruleChecker) listExceptions() []string {
	var lines []string
	for _, at := range h.places() {
		lines = append(lines, fmt.Sprintf("%s:%d: %s", at.file, at.line, h.excuses[at].reason))
	}
	return lines
}

func (h *ruleChecker) places() []place {
	return slices.SortedFunc(maps.Keys(h.excuses), func(a, b place) int {
		if a.file != b.file {
			return strings.Compare(a.file, b.file)
		}
		return a.line - b.line
	})
}

// report reports a finding at pos unless its line is excused.
func (h *ruleChecker) report(pos token.Pos, format string, args ...any) {
	at := h.fset.Position(pos)
	if e := h.excuses[place{at.Filename, at.Line}]; e != nil {
		e.used = true
		return
	}
	h.findings = append(h.findings, fmt.Sprintf("%s:%d: ", at.Filename, at.Line)+fmt.Sprintf(format, args...))
}

// checkStatements applies the rules for statements that hold in every directory. Examples and test data are programs of
// their own, written as users write them.
func (h *ruleChecker) checkStatements(dir string, f *ast.File) {
	if strings.Contains(dir, "testdata") || strings.HasPrefix(dir, "examples/") || strings.HasPrefix(dir, "docs/") {
		return
	}
	// The patched standard library ends the user's process, not Gyre's.
	mayExit := f.Name.Name == "main" || strings.HasPrefix(dir, "cmd/gyre") || strings.Contains(dir, "/_std/")
	ast.Inspect(f, func(n ast.Node) bool {
		var header ast.Stmt
		switch n := n.(type) {
		case *ast.IfStmt:
			header = n.Init
		case *ast.SwitchStmt:
			header = n.Init
		case *ast.TypeAssertExpr:
			h.checkAssertedTypes(n.Type)
		case *ast.CaseClause:
			h.checkAssertedTypes(n.List...)
		case *ast.SelectorExpr:
			if !mayExit && types.ExprString(n) == "os.Exit" {
				h.report(n.Pos(), "calls os.Exit: only cmd/gyre chooses exit codes, so return an error")
			}
		}
		if header != nil && !declaresOrSetsError(header) {
			h.report(n.Pos(), "has a side effect in the header of an if or switch: give it a line of its own")
		}
		return true
	})
}

// checkAssertedTypes reports the unnamed interfaces in a type assertion or in a case of a type switch. No compiler
// notices if such an assertion fails because a method has been renamed.
func (h *ruleChecker) checkAssertedTypes(asserted ...ast.Expr) {
	for _, e := range asserted {
		if i, ok := ast.Unparen(e).(*ast.InterfaceType); ok && i.Methods.NumFields() > 0 {
			h.report(i.Pos(), "asserts an unnamed interface: name it, and add var _ Name = T{} for each implementation")
		}
	}
}

// declaresOrSetsError reports whether s is one of the two idiomatic headers: "x := f()" or "x, err = f()".
func declaresOrSetsError(s ast.Stmt) bool {
	assign, ok := s.(*ast.AssignStmt)
	if !ok {
		return false
	}
	return assign.Tok == token.DEFINE || types.ExprString(assign.Lhs[len(assign.Lhs)-1]) == "err"
}

// countComments returns how many lines hold nothing but a comment.
func countComments(lines []string) (n int) {
	for _, line := range lines {
		if strings.HasPrefix(strings.TrimSpace(line), "//") {
			n++
		}
	}
	return n
}

// checkLengths limits the length of functions and lines in every directory.
func (h *ruleChecker) checkLengths(f *ast.File, text string) {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	file := h.fset.File(f.Pos())
	for i, line := range lines {
		if n := utf8.RuneCountInString(line); n > columnMax {
			h.report(file.LineStart(i+1), "line has %d characters, at most %d", n, columnMax)
		}
	}
	for _, d := range f.Decls {
		fn, ok := d.(*ast.FuncDecl)
		if !ok {
			continue
		}
		body := lines[file.Line(fn.Pos())-1 : file.Line(fn.End())]
		if n := len(body) - h.tableRows(fn) - countComments(body); n > functionMax {
			h.report(fn.Pos(), "function %s has %d lines, at most %d: split it", fn.Name.Name, n, functionMax)
		}
	}
}

// height returns how many lines a node has.
func (h *ruleChecker) height(n ast.Node) int {
	return h.fset.Position(n.End()).Line - h.fset.Position(n.Pos()).Line + 1
}

// tableRows returns how many lines of a node are rows of tables: composite literals without functions in them. The lines with
// the braces count as code.
func (h *ruleChecker) tableRows(in ast.Node) int {
	lines := 0
	ast.Inspect(in, func(n ast.Node) bool {
		literal, ok := n.(*ast.CompositeLit)
		if !ok {
			return true
		}
		data := true
		ast.Inspect(literal, func(n ast.Node) bool {
			_, code := n.(*ast.FuncLit)
			data = data && !code
			return data
		})
		if data {
			lines += max(0, h.height(literal)-2)
		}
		return !data
	})
	return lines
}

// checkImports reports the imports of a core file that are not on its directory's allow-list.
func (h *ruleChecker) checkImports(f *ast.File) {
	for _, spec := range f.Imports {
		name, err := strconv.Unquote(spec.Path.Value)
		if err != nil || slices.Contains(base, name) || slices.ContainsFunc(allowed[h.folder], func(pattern string) bool {
			root, tree := strings.CutSuffix(pattern, "/...")
			return name == root || tree && strings.HasPrefix(name, root+"/")
		}) {
			continue
		}
		h.report(spec.Pos(), "%s must not import %q (see allowed in tidy_test.go)", h.folder, name)
	}
}

// checkDeclarations reports package variables and init functions, which are hidden state.
func (h *ruleChecker) checkDeclarations(f *ast.File) {
	for _, d := range f.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Recv == nil && d.Name.Name == "init" {
				h.report(d.Pos(), "init runs by itself: call what you need where you need it")
			}
		case *ast.GenDecl:
			if d.Tok != token.VAR {
				continue
			}
			for _, spec := range d.Specs {
				for _, name := range spec.(*ast.ValueSpec).Names {
					if name.Name != "_" {
						h.report(name.Pos(), "package variable %s is hidden state: pass it, or make it a constant", name.Name)
					}
				}
			}
		}
	}
}

// walk visits every node with its parents at hand.
func (h *ruleChecker) walk(f *ast.File) {
	h.parents = h.parents[:0]
	ast.Inspect(f, func(n ast.Node) bool {
		if n == nil {
			h.parents = h.parents[:len(h.parents)-1]
			return false
		}
		h.checkNode(n)
		h.parents = append(h.parents, n)
		return true
	})
}

// checkNode reports the constructs that would make a run depend on the scheduler or the machine.
func (h *ruleChecker) checkNode(n ast.Node) {
	switch n := n.(type) {
	case *ast.RangeStmt:
		if t := h.info.TypeOf(n.X); t != nil {
			if _, ok := t.Underlying().(*types.Map); ok {
				h.report(n.Pos(), "ranges over a map, which has a random order: range over slices.Sorted(maps.Keys(m))")
			}
		}
	case *ast.GoStmt:
		h.report(n.Pos(), "starts a goroutine: the scheduler's order is not ours")
	case *ast.ChanType:
		h.report(n.Pos(), "has a channel: use a queue")
	case *ast.SelectStmt:
		h.report(n.Pos(), "selects, and select chooses at random")
	case *ast.BasicLit:
		if n.Kind == token.STRING && strings.Contains(n.Value, "%"+"p") {
			h.report(n.Pos(), "%%p shows an address, which differs from run to run")
		}
	case *ast.Ident:
		h.checkIdent(n)
	case *ast.CallExpr:
		h.checkFormatCall(n)
	}
	if e, ok := n.(ast.Expr); ok && isFloat(h.info.TypeOf(e)) {
		h.reportFloat(e)
	}
}

// reportFloat reports each line once: at the outermost float expression.
func (h *ruleChecker) reportFloat(e ast.Expr) {
	if len(h.parents) > 0 {
		if up, ok := h.parents[len(h.parents)-1].(ast.Expr); ok && isFloat(h.info.TypeOf(up)) {
			return
		}
	}
	h.report(e.Pos(), "is a float, and architectures round differently: use integers")
}

func isFloat(t types.Type) bool {
	if t == nil {
		return false
	}
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Info()&(types.IsFloat|types.IsComplex) != 0
}

// checkIdent reports uses of banned builtins and functions.
func (h *ruleChecker) checkIdent(n *ast.Ident) {
	switch use := h.info.Uses[n].(type) {
	case *types.Builtin:
		switch use.Name() {
		case "recover":
			h.report(n.Pos(), "recovers, which hides faults: that is done once, at the boundary of a run")
		case "print", "println":
			h.report(n.Pos(), "%s prints; return text instead", use.Name())
		}
	case *types.Func:
		if use.Pkg() == nil || use.Signature().Recv() != nil {
			return
		}
		name := use.Pkg().Path() + "." + use.Name()
		if why, ok := banned[name]; ok && (use.Pkg().Path() != "maps" || !h.insideSortCall()) {
			h.report(n.Pos(), "%s %s", name, why)
		}
	}
}

// insideSortCall reports whether the call we are inside is an argument of slices.Sorted or its kin.
func (h *ruleChecker) insideSortCall() bool {
	for _, up := range slices.Backward(h.parents) {
		call, ok := up.(*ast.CallExpr)
		if !ok {
			continue
		}
		if s, ok := call.Fun.(*ast.SelectorExpr); ok && strings.HasPrefix(s.Sel.Name, "Sorted") {
			return true
		}
	}
	return false
}

// checkFormatCall finds arguments of the formatting functions that print as an address.
func (h *ruleChecker) checkFormatCall(n *ast.CallExpr) {
	s, ok := n.Fun.(*ast.SelectorExpr)
	if !ok {
		return
	}
	fn, ok := h.info.Uses[s.Sel].(*types.Func)
	if !ok || fn.Pkg() == nil || fn.Pkg().Path() != "fmt" && fn.FullName() != "gyre/sim.Assert" {
		return
	}
	for _, arg := range n.Args {
		t := h.info.TypeOf(arg)
		if t == nil || hasMethod(t, "String") || hasMethod(t, "Error") || hasMethod(t, "Write") {
			continue
		}
		switch t.Underlying().(type) {
		case *types.Pointer, *types.Signature, *types.Chan:
			h.report(arg.Pos(), "formats a pointer, function or channel: give it a String method or format its parts")
		}
	}
}

func hasMethod(t types.Type, name string) bool {
	obj, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
	_, ok := obj.(*types.Func)
	return ok
}

// checkPaths finds the paths of somebody's machine in any file.
func (h *ruleChecker) checkPaths(name, text string) {
	if !slices.ContainsFunc(roots, func(root string) bool { return strings.Contains(text, root) }) {
		return
	}
	for i, line := range strings.Split(text, "\n") {
		if at := machine.FindString(line); at != "" {
			h.findings = append(h.findings, fmt.Sprintf("%s:%d: speaks of a path of one machine: %q", name, i+1, at))
		}
	}
}
