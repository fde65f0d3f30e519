package impact

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/gotest/generated/typecheck"
)

// The declarations of a package.
type declarations struct {
	all     []*decl            // in the order of the source
	byName  map[string][]*decl // without the methods
	methods map[string][]*decl // by the name of their receiver's type
	// symbols has the text in which the package can name the symbols of another without importing it: its linkname
	// directives and its assembly.
	symbols string
}

// A decl is a function, a method, or one specification of constants, variables or a type.
type decl struct {
	pkg     *pkg
	kind    token.Token // FUNC, CONST, VAR or TYPE
	name    string      // that of a function, a method or a type
	inTests bool        // it is in a _test.go file
	isAlias bool
	digest  digest // of all that decides its meaning; zero in an immutable package

	receiver  string // the name of the type of a method
	signature signature

	references
	initializer initializer

	summary summary
}

// A signature is as much of a method's type as is the same however that is written.
type signature struct {
	name            string
	params, results int
}

// anySignature stands for all signatures of methods with a name.
func anySignature(name string) signature { return signature{name, -1, -1} }

func signatureOf(name string, t *ast.FuncType) signature {
	return signature{name, t.Params.NumFields(), t.Results.NumFields()}
}

// declarations parses p on its first call.
func (p *pkg) declarations() *declarations {
	if p.parsed != nil {
		return p.parsed
	}
	p.parsed = &declarations{byName: map[string][]*decl{}, methods: map[string][]*decl{}}
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		p.parseFile(name)
	}
	for _, name := range p.SFiles {
		if !p.Standard {
			p.parsed.symbols += strings.NewReplacer("∕", "/", "·", ".").Replace(string(p.read(name)))
		}
	}
	return p.parsed
}

// A file is a source file that is being read.
type file struct {
	pkg       *pkg
	text      []byte
	syntax    *ast.File
	inTests   bool
	imports   map[string]string // their paths, by the names that they have in the file
	dotImport []string          // the paths of the packages whose names need no qualifier
}

func (p *pkg) parseFile(name string) {
	f := &file{pkg: p, text: p.read(name), inTests: strings.HasSuffix(name, "_test.go"), imports: map[string]string{}}
	var err error
	const mode = parser.SkipObjectResolution | parser.ParseComments // A comment can set the version of the language.
	if f.syntax, err = parser.ParseFile(token.NewFileSet(), name, f.text, mode); err != nil {
		p.err = cmp.Or(p.err, err)
		return
	}
	for line := range bytes.Lines(f.text) {
		if !p.Standard && bytes.HasPrefix(bytes.TrimSpace(line), []byte("//go:linkname")) {
			p.parsed.symbols += strings.ReplaceAll(string(line), "%2e", ".")
		}
	}
	for _, spec := range f.syntax.Imports {
		f.addImport(spec)
	}
	// The text of a declaration begins where the previous one ends, so that it has its directives.
	from := f.syntax.Name.End()
	for _, d := range f.syntax.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			f.addFunc(d, f.between(from, d.End()))
		case *ast.GenDecl:
			f.addSpecs(d, f.between(from, d.Pos()))
		}
		from = d.End()
	}
}

func (f *file) between(from, to token.Pos) []byte {
	return f.text[from-f.syntax.FileStart : to-f.syntax.FileStart]
}

func (f *file) addImport(spec *ast.ImportSpec) {
	path, _ := strconv.Unquote(spec.Path.Value) // The parser has checked it.
	switch imported := f.pkg.imports[path]; {
	case spec.Name != nil && spec.Name.Name == ".":
		f.dotImport = append(f.dotImport, path)
	case spec.Name != nil:
		f.imports[spec.Name.Name] = path
	case imported != nil:
		f.imports[imported.Name] = path
	default:
		f.imports[path] = path
	}
}

func (f *file) addFunc(fn *ast.FuncDecl, text []byte) {
	d := &decl{kind: token.FUNC, name: fn.Name.Name, signature: signatureOf(fn.Name.Name, fn.Type)}
	d.references = f.referencesIn(fn)
	if fn.Recv.NumFields() == 0 {
		f.add(d, text, fn.Name)
		return
	}
	if name, ok := typecheck.Undecorated(fn.Recv.List[0].Type).(*ast.Ident); ok {
		d.receiver = name.Name
	}
	f.pkg.parsed.methods[d.receiver] = append(f.pkg.parsed.methods[d.receiver], d)
	f.add(d, text)
}

// addSpecs adds the specifications of a declaration. header is the text before it.
func (f *file) addSpecs(group *ast.GenDecl, header []byte) {
	from := group.Pos() + token.Pos(len(group.Tok.String()))
	if group.Lparen.IsValid() {
		from = group.Lparen + 1
	}
	var repeated *ast.ValueSpec // the last constants that have values
	for i, spec := range group.Specs {
		d, text := &decl{kind: group.Tok}, slices.Concat(header, f.between(from, spec.End()))
		from = spec.End()
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			d.name, d.references, d.isAlias = spec.Name.Name, f.referencesIn(spec), spec.Assign.IsValid()
			f.add(d, text, spec.Name)
		case *ast.ValueSpec:
			if group.Tok == token.VAR || len(spec.Values) > 0 || repeated == nil {
				repeated = spec
			}
			d.references = f.referencesIn(repeated)
			if repeated != spec {
				text = slices.Concat(text, []byte(" = "), f.between(repeated.Pos(), repeated.End()))
			}
			if slices.Contains(d.names, reference{name: "iota"}) {
				text = fmt.Append(text, " ", i)
			}
			if group.Tok == token.VAR {
				d.initializer = f.initializerOf(spec)
			}
			f.add(d, text, spec.Names...)
		}
	}
}

// add adds a declaration that has the given text and declares the names.
func (f *file) add(d *decl, text []byte, names ...*ast.Ident) {
	p := f.pkg
	d.pkg, d.inTests = p, f.inTests
	p.parsed.all = append(p.parsed.all, d)
	for _, name := range names {
		if name.Name != "_" {
			p.parsed.byName[name.Name] = append(p.parsed.byName[name.Name], d)
		}
	}
	if p.IsImmutable() {
		return
	}
	h := sha256.New()
	// The same tokens mean something else with another version of the language, or with other imports.
	fmt.Fprintln(h, p.path, p.Name, p.Module.GoVersion, f.syntax.GoVersion, f.dotImport, d.kind)
	hasOutput := f.inTests && strings.HasPrefix(d.name, "Example")
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(text)), text, nil, scanner.ScanComments)
	for _, tok, literal := s.Scan(); tok != token.EOF; _, tok, literal = s.Scan() {
		switch {
		case tok == token.SEMICOLON:
			fmt.Fprintln(h, tok)
		case tok == token.IDENT:
			fmt.Fprintln(h, literal, f.imports[literal])
		case tok == token.COMMENT && strings.HasPrefix(literal, "//go:embed"):
			fmt.Fprintf(h, "%q %x\n", literal, p.embedded)
		case tok != token.COMMENT || hasOutput || strings.HasPrefix(literal, "//go:"):
			fmt.Fprintf(h, "%d %q\n", tok, literal)
		}
	}
	d.digest = digest(h.Sum(nil))
}
