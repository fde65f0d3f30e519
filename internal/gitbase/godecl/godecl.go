// Package godecl splits Go files into their top-level declarations, so that a declaration can be followed through a
// history in which it moves. It only scans, since a real history has commits that cannot be parsed. So it relies on the
// layout of gofmt, in which nothing else begins a line with the keyword of a declaration.
package godecl

import (
	"bytes"
	"go/scanner"
	"go/token"
	"slices"
	"strings"
)

// A File is the text of a Go file, with its parts.
type File struct {
	Text    []byte
	Package string
	Imports []Import
	Decls   []*Decl // without the imports

	headerEnd int // of the line with the package clause
}

// A Decl is a declaration. Its text consists of whole lines, and lacks the comment above it.
type Decl struct {
	// Name is that of a function, as in "Cache.Get", or else the first one that is declared.
	Name       string
	Start, End int // in the text of the file
	Text       []byte

	words []word
}

// A word is a token other than a comment.
type word struct {
	token  token.Token
	text   string
	offset int
}

func scan(text []byte) (words []word, hasDirective bool) {
	var s scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(text))
	s.Init(file, text, nil, scanner.ScanComments)
	for {
		switch pos, tok, literal := s.Scan(); {
		case tok == token.EOF:
			return words, hasDirective
		case tok == token.COMMENT:
			hasDirective = hasDirective || strings.HasPrefix(literal, "//go:")
		case tok == token.SEMICOLON || literal == "":
			words = append(words, word{tok, tok.String(), file.Offset(pos)})
		default:
			words = append(words, word{tok, literal, file.Offset(pos)})
		}
	}
}

// Split returns the parts of a Go file. It returns nil if the file means more than its declarations do, as with cgo or
// a build constraint, or if its package clause or its imports are malformed.
func Split(text []byte) *File {
	words, hasDirective := scan(text)
	f := &File{Text: text}
	for len(words) > 0 && !hasDirective {
		n := 1
		for n < len(words) && !beginsDeclaration(text, words[n]) {
			n++
		}
		if !f.add(words[:n]) {
			return nil
		}
		words = words[n:]
	}
	if f.Package == "" {
		return nil
	}
	return f
}

// Decls returns the declarations of a text that Split accepts, or nil.
func Decls(text []byte) []*Decl {
	if f := Split(text); f != nil {
		return f.Decls
	}
	return nil
}

func beginsDeclaration(text []byte, w word) bool {
	keywords := []token.Token{token.IMPORT, token.CONST, token.VAR, token.TYPE, token.FUNC}
	return slices.Contains(keywords, w.token) && text[w.offset-1] == '\n'
}

// add adds the next part of the file, and reports whether that is well-formed enough.
func (f *File) add(words []word) bool {
	start, end := f.lineStart(words[0].offset), f.lineEnd(words[len(words)-1].offset)
	switch {
	case f.Package == "" && words[0].token == token.PACKAGE && len(words) == 3:
		f.Package, f.headerEnd = words[1].text, end
		return true
	case f.Package == "":
		return false
	case words[0].token == token.IMPORT:
		return len(f.Decls) == 0 && f.addImports(words[1:])
	}
	f.Decls = append(f.Decls, &Decl{Name: nameOf(words), Start: start, End: end, Text: f.Text[start:end], words: words})
	return true
}

func (f *File) lineStart(offset int) int { return bytes.LastIndexByte(f.Text[:offset], '\n') + 1 }

func (f *File) lineEnd(offset int) int {
	if i := bytes.IndexByte(f.Text[offset:], '\n'); i >= 0 {
		return offset + i + 1
	}
	return len(f.Text)
}

func nameOf(words []word) string {
	receiver := ""
	if end := indexOf(words, token.RPAREN); words[0].token == token.FUNC && end > 1 && words[1].token == token.LPAREN {
		last := end - 1
		if parameters := indexOf(words[:end], token.LBRACK); parameters > 0 {
			last = parameters - 1
		}
		receiver, words = words[last].text+".", words[end:]
	}
	if i := indexOf(words, token.IDENT); i >= 0 {
		return receiver + words[i].text
	}
	return receiver
}

func indexOf(words []word, t token.Token) int {
	return slices.IndexFunc(words, func(w word) bool { return w.token == t })
}

// SameCode reports whether two texts differ at most in their comments and their spacing.
func SameCode(a, b []byte) bool {
	first, _ := scan(a)
	second, _ := scan(b)
	return slices.EqualFunc(first, second, func(a, b word) bool { return a.text == b.text })
}
