package godecl

import (
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"
)

// An Import is the import of one package.
type Import struct {
	Name string // under which the package is most likely known
	Spec string // as in `fmt "example.test/format"`

	offset int
}

var majorVersion = regexp.MustCompile(`[./]v\d+$`)

// PackageName returns the name under which the package with an import path is most likely known.
func PackageName(importPath string) string {
	return strings.TrimPrefix(path.Base(majorVersion.ReplaceAllString(importPath, "")), "go-")
}

// addImports reads what follows the keyword import, and reports whether that has only imports of Go packages.
func (f *File) addImports(words []word) bool {
	for i, w := range words {
		isName := (w.token == token.IDENT || w.token == token.PERIOD) && i+1 < len(words) && words[i+1].token == token.STRING
		switch {
		case isName:
			f.Imports = append(f.Imports, Import{w.text, w.text + " " + words[i+1].text, w.offset})
		case w.text == `"C"`:
			return false
		case w.token == token.STRING && (i == 0 || words[i-1].token == token.LPAREN || words[i-1].token == token.SEMICOLON):
			f.Imports = append(f.Imports, Import{PackageName(strings.Trim(w.text, "\"`")), w.text, w.offset})
		case !slices.Contains([]token.Token{token.STRING, token.LPAREN, token.RPAREN, token.SEMICOLON}, w.token):
			return false
		}
	}
	return true
}

// ImportsOf returns those imports of the file that one of its declarations seems to use.
func (f *File) ImportsOf(d *Decl) []Import {
	return slices.DeleteFunc(slices.Clone(f.Imports), func(i Import) bool { return !d.uses(i) })
}

func (d *Decl) uses(imported Import) bool {
	for i := 1; i < len(d.words)-1; i++ {
		if d.words[i].text == imported.Name && d.words[i+1].token == token.PERIOD && d.words[i-1].token != token.PERIOD {
			return true
		}
	}
	return false
}

func (f *File) uses(imported Import) bool {
	return slices.ContainsFunc(f.Decls, func(d *Decl) bool { return d.uses(imported) })
}

// FixImports returns the text of f, which is the file original with other declarations. It adds those of the offered
// imports that f uses and lacks, and removes those that only original has used.
func (f *File) FixImports(original *File, offered []Import) []byte {
	text := f.Text
	for _, i := range slices.Backward(f.Imports) {
		if original.uses(i) && !f.uses(i) {
			text = slices.Concat(text[:f.lineStart(i.offset)], text[f.lineEnd(i.offset):])
		}
	}
	present := slices.Clone(f.Imports)
	for _, i := range offered {
		if f.uses(i) && !slices.ContainsFunc(present, func(other Import) bool { return other.Name == i.Name }) {
			text = slices.Concat(text[:f.headerEnd], []byte("import "+i.Spec+"\n"), text[f.headerEnd:])
			present = append(present, i)
		}
	}
	return text
}
