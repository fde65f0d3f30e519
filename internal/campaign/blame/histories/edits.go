package histories

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gitbase/godecl"
)

// This file has the edits of the working tree. Each returns the subject of its commit. None separates the lines of the
// mistake.

func (g *generator) read(file string) string {
	text, err := os.ReadFile(filepath.Join(g.dir, file))
	g.err = errors.Join(g.err, err)
	return string(text)
}

func (g *generator) write(file, text string) {
	g.err = errors.Join(g.err, os.WriteFile(filepath.Join(g.dir, file), []byte(text), 0o666))
}

// file returns the file with the first edit of the mistake.
func (g *generator) file() string { return g.Mistake[0].File }

// files returns the Go files of its directory.
func (g *generator) files() (files []string) {
	entries, err := os.ReadDir(filepath.Join(g.dir, path.Dir(g.file())))
	g.err = errors.Join(g.err, err)
	for _, entry := range entries {
		if path.Ext(entry.Name()) == ".go" {
			files = append(files, path.Join(path.Dir(g.file()), entry.Name()))
		}
	}
	return files
}

func (g *generator) newFile() string {
	g.count++
	return path.Join(path.Dir(g.file()), fmt.Sprintf("part%d.go", g.count))
}

// A source is a Go file with its syntax. A position in it, less one, is an offset in its text.
type source struct {
	*ast.File
	text string
}

func (g *generator) parse(text string) source {
	f, err := parser.ParseFile(token.NewFileSet(), "", text, parser.ParseComments)
	g.err = errors.Join(g.err, err)
	return source{f, text}
}

func (g *generator) packageName() string { return g.parse(g.read(g.file())).Name.Name }

// lines returns the lines of an edit as the working tree has them.
func (g *generator) lines(e Edit) string {
	if g.isPlanted {
		return e.New
	}
	return e.Old
}

// withContext adds the following lines to an edit until its new lines occur once too, so that it can be taken out.
func (g *generator) withContext(e Edit) Edit {
	before, after, _ := strings.Cut(g.read(e.File), e.Old)
	planted := before + e.New + after
	for line := range strings.Lines(after) {
		if strings.Count(planted, e.New) == 1 {
			break
		}
		e.Old, e.New = e.Old+line, e.New+line
	}
	return e
}

// isWhole reports whether the text of a file has the lines of each of its edits once.
func (g *generator) isWhole(file, text string) bool {
	return !slices.ContainsFunc(g.Mistake, func(e Edit) bool {
		return e.File == file && strings.Count(text, g.lines(e)) != 1
	})
}

// function chooses a function in the file of the mistake, or returns nil. Mostly it is the one with the mistake.
func (g *generator) function(s source) *ast.FuncDecl {
	lines := g.lines(g.Mistake[0])
	at := token.Pos(strings.Index(s.text, lines) + len(lines)/2)
	var all []*ast.FuncDecl
	for _, d := range s.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Body != nil {
			if f.Pos() <= at && at < f.End() && g.rand.IntN(3) > 0 {
				return f
			}
			all = append(all, f)
		}
	}
	if all == nil {
		return nil
	}
	return all[g.rand.IntN(len(all))]
}

func (g *generator) applyMistake() {
	if !g.isPlanted {
		g.flipMistake()
	}
}

// flipMistake plants the mistake in the working tree, or takes it out.
func (g *generator) flipMistake() {
	for _, e := range g.Mistake {
		text, from, to := g.read(e.File), e.Old, e.New
		if g.isPlanted {
			from, to = to, from
		}
		if !strings.Contains(text, from) {
			g.err = errors.Join(g.err, fmt.Errorf("%s lacks these lines: %s", e.File, from))
		}
		g.write(e.File, strings.Replace(text, from, to, 1))
	}
	g.isPlanted = !g.isPlanted
	for _, e := range g.Mistake {
		g.write(e.File, g.withImports(g.read(e.File)))
	}
}

func (g *generator) comment() string {
	g.count++
	text, remark := g.read(g.file()), fmt.Sprintf("// This is remark %d.\n", g.count)
	g.write(g.file(), []string{remark + "\n" + text, text + "\n" + remark}[g.rand.IntN(2)])
	return "add a comment"
}

func (g *generator) edit() string {
	g.insertStatement()
	return "edit a function"
}

// insertStatement adds a statement without an effect to a function, and returns its line.
func (g *generator) insertStatement() string {
	g.count++
	s, line := g.parse(g.read(g.file())), fmt.Sprintf("\t_ = %d // This has no effect.\n", g.count)
	if f := g.function(s); f != nil && f.Body.List != nil {
		statement := f.Body.List[g.rand.IntN(len(f.Body.List))]
		at := strings.LastIndex(s.text[:statement.Pos()-1], "\n") + 1
		if text := s.text[:at] + line + s.text[at:]; at > int(f.Body.Pos()) && g.isWhole(g.file(), text) {
			g.write(g.file(), text)
			return line
		}
	}
	line = fmt.Sprintf("const unused%d = 0\n", g.count)
	g.write(g.file(), s.text+"\n"+line)
	return line
}

func (g *generator) removeEverywhere(line string) {
	for _, file := range g.files() {
		if text := g.read(file); strings.Contains(text, line) {
			g.write(file, strings.Replace(text, line, "", 1))
		}
	}
}

func (g *generator) renameFile() string {
	from, to := g.file(), g.newFile()
	g.err = errors.Join(g.err, os.Rename(filepath.Join(g.dir, from), filepath.Join(g.dir, to)))
	for i, e := range g.Mistake {
		if e.File == from {
			g.Mistake[i].File = to
		}
	}
	return "rename a file"
}

var (
	privateName   = regexp.MustCompile(`\b[a-z]\w*`)
	renamedSuffix = regexp.MustCompile(`(N\d+)+\b`) // what renameIdentifier appends
)

// renameIdentifier renames an identifier of the mistake or of a function in its whole package.
func (g *generator) renameIdentifier() string {
	names := privateName.FindAllString(g.Mistake[0].Old, -1)
	if f := g.function(g.parse(g.read(g.file()))); f != nil {
		names = append(names, f.Name.Name, f.Name.Name)
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		isImport := func(file string) bool { return regexp.MustCompile(`["/]` + name + `["/]`).MatchString(g.read(file)) }
		return token.IsExported(name) || token.IsKeyword(name) || types.Universe.Lookup(name) != nil ||
			name == g.packageName() || g.imports[name] != "" || slices.ContainsFunc(g.files(), isImport)
	})
	if len(names) == 0 {
		return g.comment()
	}
	g.count++
	name := names[g.rand.IntN(len(names))]
	renames := godecl.Renames{name: fmt.Sprintf("%sN%d", name, g.count)}
	rename := func(text string) string { return string(renames.Apply([]byte(text))) }
	for _, file := range g.files() {
		g.write(file, rename(g.read(file)))
	}
	for i, e := range g.Mistake {
		if path.Dir(e.File) == path.Dir(g.file()) {
			g.Mistake[i].Old, g.Mistake[i].New = rename(e.Old), rename(e.New)
		}
	}
	return "rename an identifier"
}

// moveFunction moves a function to the end of its file, or to a new file.
func (g *generator) moveFunction() string {
	from := g.file()
	s := g.parse(g.read(from))
	f := g.function(s)
	if f == nil {
		return g.comment()
	}
	start, end := int(f.Pos())-1, min(int(f.End()), len(s.text))
	if f.Doc != nil {
		start = int(f.Doc.Pos()) - 1
	}
	moved, rest := "\n"+s.text[start:end], s.text[:start]+s.text[end:]
	if g.rand.IntN(3) == 0 && g.isWhole(from, rest+moved) {
		g.write(from, rest+moved)
		return "move a function in its file"
	}
	to, before := g.newFile(), slices.Clone(g.Mistake)
	for i, e := range g.Mistake {
		if e.File == from && strings.Contains(moved, g.lines(e)) {
			g.Mistake[i].File = to
		}
	}
	if !g.isWhole(from, rest) {
		g.Mistake = before
		return g.comment()
	}
	g.write(from, g.withImports(rest))
	g.write(to, g.withImports("package "+s.Name.Name+"\n"+moved))
	return "move a function to another file"
}

// importOf returns the name and the text of an import.
func (s source) importOf(spec *ast.ImportSpec) (name, text string) {
	name = godecl.PackageName(strings.Trim(spec.Path.Value, `"`))
	if spec.Name != nil {
		name = spec.Name.Name
	}
	return name, s.text[spec.Pos()-1 : spec.End()-1]
}

func (g *generator) readImports() {
	g.imports = map[string]string{}
	for _, e := range g.Mistake {
		s := g.parse(g.read(e.File))
		for _, spec := range s.Imports {
			name, text := s.importOf(spec)
			g.imports[name] = text
		}
	}
}

// withImports returns a Go file with those of the known imports that it uses, and without the others.
func (g *generator) withImports(text string) string {
	s, needed := g.parse(text), map[string]bool{}
	if g.err != nil {
		return text
	}
	for node := range ast.Preorder(s.File) {
		if selector, ok := node.(*ast.SelectorExpr); ok {
			//nolint:staticcheck // Obj tells a local variable from a package, and the file may not compile.
			if id, ok := selector.X.(*ast.Ident); ok && id.Obj == nil && g.imports[id.Name] != "" {
				needed[id.Name] = true
			}
		}
	}
	for _, spec := range slices.Backward(s.Imports) {
		name, _ := s.importOf(spec)
		if g.imports[name] != "" && !needed[name] {
			text = text[:strings.LastIndex(text[:spec.Pos()], "\n")] + text[spec.End()-1:]
		}
		delete(needed, name)
	}
	for _, name := range slices.Sorted(maps.Keys(needed)) {
		text = text[:s.Name.End()] + "\nimport " + g.imports[name] + "\n" + text[s.Name.End():]
	}
	return text
}
