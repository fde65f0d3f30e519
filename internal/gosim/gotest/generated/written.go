package generated

import (
	"fmt"
	"go/ast"
	"go/format"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Written returns a test for each function of the form
//
//	func ConcurrentCache(t *testing.T) *Cache
//
// in the test files. One that other code mentions is a helper, and no test. The error is about a directive.
func (p *Package) Written() (tests []*Test, err error) {
	for _, f := range p.TestFiles {
		for _, fn := range functionsOf(f) {
			if !isWrittenConstructor(fn) || p.isMentioned(fn, f.Name.Name != p.Name) {
				continue
			}
			t := &Test{
				Name: fn.Name.Name, Constructors: []string{fn.Name.Name}, Options: p.options(),
				external: f.Name.Name != p.Name,
			}
			t.Skip, t.Serial = p.unsafeMethods(typeName(fn.Type.Results.List[0].Type))
			t.Source, t.Imports = inline(fn, f)
			if err := t.readDirectives(fn.Doc); err != nil {
				return nil, fmt.Errorf("%s: %w", t.Name, err)
			}
			tests = append(tests, t)
		}
	}
	return tests, nil
}

// inline returns an expression that does what a call of fn with the argument t does, and the import specs of its file
// that this needs.
func inline(fn *ast.FuncDecl, file *ast.File) (code string, imports []string) {
	var expression ast.Node = &ast.CallExpr{
		Fun: &ast.FuncLit{Type: fn.Type, Body: fn.Body}, Args: []ast.Expr{ast.NewIdent("t")},
	}
	names := fn.Type.Params.List[0].Names
	if len(fn.Body.List) == 1 && (names == nil || names[0].Name == "t" || names[0].Name == "_") {
		if st, ok := fn.Body.List[0].(*ast.ReturnStmt); ok && len(st.Results) == 1 {
			expression = st.Results[0]
		}
	}
	var b strings.Builder
	_ = format.Node(&b, token.NewFileSet(), expression) // It has been parsed.
	for _, spec := range file.Imports {
		text := spec.Path.Value
		// The name of a package is usually the last element of its path, without a version, "go-" or "-go".
		name := regexp.MustCompile(`^.*/(go-)?|[.-].*$`).ReplaceAllString(versionSuffix.ReplaceAllString(text, ""), "")
		if spec.Name != nil {
			name, text = spec.Name.Name, spec.Name.Name+" "+text
		}
		if name == "." || strings.Contains(b.String(), name+".") {
			imports = append(imports, text)
		}
	}
	return b.String(), imports
}

var versionSuffix = regexp.MustCompile(`^"|(/v\d+)?"$`)

func functionsOf(files ...*ast.File) (functions []*ast.FuncDecl) {
	for _, f := range files {
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok {
				functions = append(functions, fn)
			}
		}
	}
	return functions
}

// hasWord reports whether a name is prefix followed by anything but a lower-case letter.
func hasWord(name, prefix string) bool {
	rest, ok := strings.CutPrefix(name, prefix)
	next, _ := utf8.DecodeRuneInString(rest)
	return ok && !unicode.IsLower(next)
}

func isWrittenConstructor(fn *ast.FuncDecl) bool {
	t := fn.Type
	if fn.Recv != nil || fn.Body == nil || t.TypeParams != nil || t.Params.NumFields() != 1 || t.Results.NumFields() != 1 {
		return false
	}
	param, isPointer := t.Params.List[0].Type.(*ast.StarExpr)
	return hasWord(fn.Name.Name, Prefix) && isPointer && typeName(param) == "T"
}

// isMentioned reports whether the tests use the name of fn apart from declaring it.
func (p *Package) isMentioned(fn *ast.FuncDecl, isExternal bool) (mentioned bool) {
	for _, f := range p.TestFiles {
		ast.Inspect(f, func(n ast.Node) bool {
			if selector, ok := n.(*ast.SelectorExpr); ok && selector.Sel.Name == fn.Name.Name {
				// In the package's external tests that may be fn. Elsewhere it is a type, as in cmap.ConcurrentMap.
				mentioned = mentioned || f.Name.Name != p.Name && types.ExprString(selector.X) == p.Name && !isExternal
				return false
			}
			id, ok := n.(*ast.Ident)
			mentioned = mentioned || ok && id != fn.Name && id.Name == fn.Name.Name
			return !mentioned
		})
	}
	return mentioned
}

// typeName returns the name of a type without its package, its type arguments and a star.
func typeName(t ast.Expr) string {
	name, _, _ := strings.Cut(strings.TrimLeft(types.ExprString(t), "*"), "[")
	return name[strings.LastIndex(name, ".")+1:]
}

// readDirectives applies the lines //gyre:weak, //gyre:atomic and //gyre:skip of a doc comment.
func (t *Test) readDirectives(doc *ast.CommentGroup) error {
	if doc == nil {
		return nil
	}
	for _, c := range doc.List {
		rest, isDirective := strings.CutPrefix(c.Text, "//gyre:")
		words := strings.FieldsFunc(rest, func(r rune) bool { return unicode.IsSpace(r) || r == ',' })
		switch {
		case !isDirective:
		case slices.Equal(words, []string{"atomic"}):
			t.Atomic = true
		case slices.Equal(words, []string{"weak"}):
			t.Weak = append(t.Weak, "*")
		case len(words) > 1 && words[0] == "weak":
			t.Weak = append(t.Weak, words[1:]...)
		case len(words) > 1 && words[0] == "skip":
			for _, method := range words[1:] {
				t.Skip[method] = "//gyre:skip names it"
			}
		default:
			return fmt.Errorf("%q is none of //gyre:weak [METHOD...], //gyre:atomic and //gyre:skip METHOD...", c.Text)
		}
	}
	return nil
}

// options returns the exported functions that look like functional options.
func (p *Package) options() (names []string) {
	for _, fn := range functionsOf(p.Files...) {
		if t := fn.Type; fn.Recv == nil && fn.Name.IsExported() && t.TypeParams == nil && t.Results.NumFields() == 1 {
			result := typeName(t.Results.List[0].Type)
			if strings.HasSuffix(result, "Option") || strings.HasSuffix(result, "Opt") {
				names = append(names, fn.Name.Name)
			}
		}
	}
	return names
}

const concurrentUse = `(thread|goroutine|concurren(t|cy))[- ]?safe|safe (for|to|from|in|with)[^.]{0,50}` +
	`(concurrent|simultaneous|multiple goroutines|parallel)|(called|used|invoked) concurrently`

var (
	claimsSafety = regexp.MustCompile(`(?i)` + concurrentUse)
	deniesSafety = regexp.MustCompile(`(?i)(\bnot|n't|\bnever|\bnon)[- ](\w+ ){0,3}(` + concurrentUse + `)|` +
		`(thread|goroutine)[- ]?unsafe|(must|should) (only )?be called (only )?(before|with|while)|` +
		`callers? must hold|` + oneGoroutine.String())
	oneGoroutine = regexp.MustCompile(`(?i:only one goroutine|single (producer|consumer|goroutine))`)
)

func says(pattern *regexp.Regexp, doc *ast.CommentGroup) bool {
	return pattern.MatchString(strings.Join(strings.Fields(doc.Text()), " "))
}

func (p *Package) methodsOf(typ string) (methods []*ast.FuncDecl) {
	return slices.DeleteFunc(functionsOf(p.Files...), func(fn *ast.FuncDecl) bool {
		return fn.Recv.NumFields() != 1 || typeName(fn.Recv.List[0].Type) != typ
	})
}

// unsafeMethods returns the methods of a type whose documentation rules out concurrent calls, each with that reason,
// and those that it allows in one goroutine.
func (p *Package) unsafeMethods(typ string) (skip map[string]string, serial []string) {
	skip = map[string]string{}
	for _, fn := range p.methodsOf(typ) {
		text := strings.Join(strings.Fields(fn.Doc.Text()), " ")
		switch phrase := deniesSafety.FindString(text); {
		case phrase == "" || !fn.Name.IsExported():
		case oneGoroutine.MatchString(phrase):
			serial = append(serial, fn.Name.Name)
		default:
			skip[fn.Name.Name] = fmt.Sprintf("its documentation says %q", phrase)
		}
	}
	return skip, serial
}
