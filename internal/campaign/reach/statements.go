package reach

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gitbase"
)

// A Statement is a statement of the working tree that a change has added or edited. One that is next to deleted code
// stands for that code.
type Statement struct {
	File         string // an absolute path
	Package      string // the import path
	Line, Column int    // where it begins
	Code         string // that line, without its indentation

	// The statement has been executed if the block of a coverage profile has been that contains this position.
	counted  position
	source   *gitbase.File
	compiled string // File as the go command names it
	offset   int    // at which Instrument inserts its probe
	isElseIf bool
}

func (s Statement) fileInProfile() string { return s.Package + "/" + filepath.Base(s.File) }

// A position is a line and a column, as in a coverage profile.
type position struct{ line, column int }

func (p position) compare(q position) int {
	return cmp.Or(cmp.Compare(p.line, q.line), cmp.Compare(p.column, q.column))
}

// statementsOf returns the changed statements in the order of the source, without their packages. Test files have none,
// since the go command does not measure their coverage.
func statementsOf(change *gitbase.Change) (all []Statement) {
	for _, f := range change.Files {
		if path.Ext(f.NewPath) == ".go" && !strings.HasSuffix(f.NewPath, "_test.go") &&
			!strings.Contains("/"+f.NewPath, "/testdata/") {
			all = append(all, statementsIn(f, change.Abs(f.NewPath))...)
		}
	}
	return all
}

// A finder finds the changed statements of one file.
type finder struct {
	source *gitbase.File
	file   *token.File
	lines  [][]byte
	edited map[int]bool // the lines that are new
	gaps   map[int]bool // the lines before which code has been deleted
	found  []Statement
}

func statementsIn(f *gitbase.File, name string) []Statement {
	files := token.NewFileSet()
	syntax, err := parser.ParseFile(files, name, f.New, parser.SkipObjectResolution)
	if f.Opaque || err != nil { // Such a file is part of no green build.
		return nil
	}
	x := &finder{
		source: f, file: files.File(syntax.Pos()), lines: gitbase.Lines(f.New), edited: map[int]bool{}, gaps: map[int]bool{},
	}
	oldCode, newCode := linesWithCode(f.Old), linesWithCode(f.New)
	for _, h := range f.Hunks {
		addsCode, deletesCode := false, false
		for line := h.New.Start; line < h.New.End; line++ {
			x.edited[line], addsCode = newCode[line], addsCode || newCode[line]
		}
		for line := h.Old.Start; line < h.Old.End; line++ {
			deletesCode = deletesCode || oldCode[line]
		}
		x.gaps[h.New.Start] = x.gaps[h.New.Start] || deletesCode && !addsCode
	}
	ast.Inspect(syntax, x.visit)
	slices.SortFunc(x.found, func(a, b Statement) int {
		return cmp.Or(a.counted.compare(b.counted), position{a.Line, a.Column}.compare(position{b.Line, b.Column}))
	})
	return slices.Compact(x.found)
}

// visit checks the statements that are directly in n.
func (x *finder) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncDecl:
		return n.Name.Name != "_" // Nothing can call it.
	case *ast.BlockStmt:
		x.checkList(n.List, n.Lbrace, n.Rbrace)
	case *ast.CaseClause:
		x.checkList(n.Body, n.Colon, n.End())
	case *ast.CommClause:
		x.checkList(n.Body, n.Colon, n.End())
	case *ast.IfStmt:
		if next, ok := n.Else.(*ast.IfStmt); ok && x.isEdited(next) {
			x.add(next.Pos(), next.Pos())
			x.found[len(x.found)-1].isElseIf = true
		}
	}
	return true
}

// checkList checks a list of statements, which follows the token at open and ends at end.
func (x *finder) checkList(list []ast.Stmt, open, end token.Pos) {
	previous := open
	for i, s := range list {
		counted, isClause := entryOf(s)
		// Code that was deleted before a clause has ended the previous one, or has been a clause of its own.
		if isClause && i > 0 && x.hasGap(previous, s.Pos()) {
			x.addEndOf(list[i-1])
		}
		if x.isEdited(s) || (!isClause || i == 0) && x.hasGap(previous, s.Pos()) {
			x.add(s.Pos(), counted)
		}
		previous = s.End()
	}
	switch {
	case !x.hasGap(previous, end):
	case len(list) == 0:
		x.add(open, open+1)
	default:
		x.addEndOf(list[len(list)-1])
	}
}

// entryOf returns a position in the block of code that counts how often s begins. A clause of a switch or a select
// counts as executed when it is chosen.
func entryOf(s ast.Stmt) (counted token.Pos, isClause bool) {
	switch s := s.(type) {
	case *ast.CaseClause:
		return entryOfList(s.Body, s.Colon), true
	case *ast.CommClause:
		return entryOfList(s.Body, s.Colon), true
	case *ast.BlockStmt:
		return entryOfList(s.List, s.Lbrace), false
	case *ast.LabeledStmt:
		switch s.Stmt.(type) {
		case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
			return s.Pos(), false // For a break, nothing may come between the label and these.
		}
		counted, _ = entryOf(s.Stmt) // A goto enters a block that begins after the label.
		return counted, false
	}
	return s.Pos(), false
}

// entryOfList is entryOf for the statements that follow the token at open. A coverage profile has no block for braces
// and white space, unless nothing else is there.
func entryOfList(list []ast.Stmt, open token.Pos) token.Pos {
	if len(list) == 0 {
		return open + 1
	}
	counted, _ := entryOf(list[0])
	return counted
}

// addEndOf adds the statement that code has followed before it was deleted.
func (x *finder) addEndOf(s ast.Stmt) {
	var body []ast.Stmt
	switch s := s.(type) {
	case *ast.CaseClause:
		body = s.Body
	case *ast.CommClause:
		body = s.Body
	}
	if len(body) > 0 {
		s = body[len(body)-1]
	}
	counted, _ := entryOf(s)
	x.add(s.Pos(), counted)
}

// isEdited reports whether a part of s is new that belongs to none of the statements within it.
func (x *finder) isEdited(s ast.Stmt) (edited bool) {
	from := s.Pos()
	check := func(to token.Pos) {
		for line := x.line(from); line <= x.line(to); line++ {
			edited = edited || x.edited[line] || line > x.line(from) && x.gaps[line]
		}
	}
	switch s := s.(type) {
	case *ast.CaseClause:
		check(s.Colon)
		return edited
	case *ast.CommClause:
		check(s.Colon)
		return edited
	}
	ast.Inspect(s, func(n ast.Node) bool {
		if block, ok := n.(*ast.BlockStmt); ok && from < s.End() {
			check(block.Lbrace)
			from = block.End()
			if _, isIf := s.(*ast.IfStmt); isIf && block == s.(*ast.IfStmt).Body { // The rest belongs to its else.
				from = s.End()
			}
			return false
		}
		return true
	})
	if from < s.End() {
		check(s.End() - 1)
	}
	return edited
}

// hasGap reports whether code has been deleted between the lines of two positions.
func (x *finder) hasGap(from, to token.Pos) bool {
	for line := x.line(from) + 1; line <= x.line(to); line++ {
		if x.gaps[line] {
			return true
		}
	}
	return false
}

func (x *finder) line(pos token.Pos) int { return x.file.PositionFor(pos, false).Line }

func (x *finder) add(begin, counted token.Pos) {
	// Both the hunks and a profile ignore line directives.
	at, inProfile := x.file.PositionFor(begin, false), x.file.PositionFor(counted, false)
	x.found = append(x.found, Statement{
		File: at.Filename, Line: at.Line, Column: at.Column, Code: strings.TrimSpace(string(x.lines[at.Line-1])),
		counted: position{inProfile.Line, inProfile.Column}, source: x.source, offset: x.file.Offset(counted),
	})
}

// linesWithCode returns the numbers of the lines of a Go file that have more than comments and white space.
func linesWithCode(text []byte) map[int]bool {
	lines, file := map[int]bool{}, token.NewFileSet().AddFile("", -1, len(text))
	var s scanner.Scanner
	s.Init(file, text, nil, 0)
	for pos, tok, literal := s.Scan(); tok != token.EOF; pos, tok, literal = s.Scan() {
		if tok == token.SEMICOLON { // It may stand for the end of a line.
			continue
		}
		for i := range strings.Count(literal, "\n") + 1 {
			lines[file.PositionFor(pos, false).Line+i] = true
		}
	}
	return lines
}
