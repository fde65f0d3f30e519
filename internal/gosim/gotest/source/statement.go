package source

import (
	"fmt"
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
)

// This file answers questions about the statements around a line of the module.

// enclosing returns the statements that contain a position, innermost first, and its file.
func (p *Tree) enclosing(at string) (list []ast.Node, s *sourceText) {
	file, line := SplitPosition(p.AbsPath(at))
	s = p.source(file)
	if s.syntax == nil {
		return nil, s
	}
	ast.Inspect(s.syntax, func(n ast.Node) bool {
		_, isStatement := n.(ast.Stmt)
		contains := n != nil && s.firstLine(n) <= line && line <= s.positions.PositionFor(n.End(), false).Line
		if contains && isStatement {
			list = append(list, n)
		}
		return contains
	})
	slices.Reverse(list)
	return list, s
}

func (s *sourceText) firstLine(n ast.Node) int { return s.positions.PositionFor(n.Pos(), false).Line }

// following returns the statements after the first of enclosing, up to the end of its block.
func following(enclosing []ast.Node) []ast.Stmt {
	if len(enclosing) < 2 {
		return nil
	}
	var block []ast.Stmt
	switch parent := enclosing[1].(type) {
	case *ast.BlockStmt:
		block = parent.List
	case *ast.CaseClause:
		block = parent.Body
	case *ast.CommClause:
		block = parent.Body
	}
	i := slices.IndexFunc(block, func(st ast.Stmt) bool { return st == enclosing[0] })
	if i < 0 {
		return nil
	}
	return block[i+1:]
}

// FollowsInBlock reports whether the statement at the position later comes after the one at earlier in the same block,
// or is in the body of the if statement whose condition is at earlier.
func (p *Tree) FollowsInBlock(earlier, later string) bool {
	before, _ := p.enclosing(earlier)
	after, _ := p.enclosing(later)
	if len(before) == 0 || len(after) < 3 {
		return false
	}
	for _, n := range before[:min(len(before), 2)] { // The line of a condition also has the brace of the body.
		if guard, ok := n.(*ast.IfStmt); ok && guard.Body == after[1] {
			return true
		}
	}
	return slices.ContainsFunc(following(before), func(st ast.Stmt) bool { return st == after[0] })
}

// IsConditionalOnFailure reports whether the statement at a position is in the body of "if t.Failed()".
func (p *Tree) IsConditionalOnFailure(at string) bool {
	list, _ := p.enclosing(at)
	if len(list) < 3 {
		return false
	}
	guard, ok := list[2].(*ast.IfStmt)
	if !ok || guard.Body != list[1] {
		return false
	}
	_, isCall := guard.Cond.(*ast.CallExpr)
	return isCall && strings.HasSuffix(types.ExprString(guard.Cond), ".Failed()")
}

// ProtectedLine returns the line of the first statement that the call of Lock or RLock at a position protects, or 0 if
// its block has none.
func (p *Tree) ProtectedLine(at string) int {
	list, s := p.enclosing(at)
	if len(list) == 0 || !strings.HasSuffix(s.code(s.firstLine(list[0])), "Lock()") {
		return 0
	}
	for _, st := range following(list) {
		if _, isDeferred := st.(*ast.DeferStmt); isDeferred || initializesLazily(st) {
			continue
		}
		if code := s.code(s.firstLine(st)); strings.HasSuffix(code, "Unlock()") || strings.HasSuffix(code, "Lock()") {
			break
		}
		return s.firstLine(st)
	}
	return 0
}

// initializesLazily reports whether a statement has the form "if x == nil { x = ... }".
func initializesLazily(st ast.Stmt) bool {
	guard, ok := st.(*ast.IfStmt)
	if !ok || guard.Else != nil || len(guard.Body.List) != 1 {
		return false
	}
	assign, ok := guard.Body.List[0].(*ast.AssignStmt)
	return ok && types.ExprString(guard.Cond) == types.ExprString(assign.Lhs[0])+" == nil"
}

// OnlyWraps reports whether the function around a position has one simple statement, apart from locking and from
// returning variables, as a getter or a setter does. The position may be relative to the working directory.
func (p *Tree) OnlyWraps(at string) bool {
	if !filepath.IsAbs(at) {
		at = filepath.Join(p.WorkDir, at)
	}
	list, s := p.enclosing(at)
	if len(list) == 0 {
		return false
	}
	body, _ := list[len(list)-1].(*ast.BlockStmt)
	if body == nil {
		return false
	}
	statements := 0
	for _, st := range body.List {
		switch st := st.(type) {
		case *ast.ReturnStmt:
			if slices.ContainsFunc(st.Results, func(e ast.Expr) bool { _, ok := e.(*ast.Ident); return !ok }) {
				statements++
			}
		case *ast.ExprStmt, *ast.DeferStmt, *ast.AssignStmt, *ast.IncDecStmt, *ast.SendStmt:
			if code := s.code(s.firstLine(st)); !strings.HasSuffix(code, "Lock()") && !strings.HasSuffix(code, "Unlock()") {
				statements++
			}
		default:
			if !initializesLazily(st) {
				return false
			}
		}
	}
	return statements <= 1
}

// IsInSelect reports whether the position at is in the select statement that begins at the position begin.
func (p *Tree) IsInSelect(at, begin string) bool {
	list, s := p.enclosing(at)
	file, _ := SplitPosition(at)
	return slices.ContainsFunc(list, func(n ast.Node) bool {
		_, isSelect := n.(*ast.SelectStmt)
		return isSelect && fmt.Sprint(file, ":", s.firstLine(n)) == begin
	})
}

// CaseLine returns the line of a case of the select at a position, which is its first line, or the line of its only
// case beside a default. index is as in overlay.Point.TakenCase. The result is 0 if there is no such case.
func (p *Tree) CaseLine(at string, index int) int {
	list, s := p.enclosing(at)
	_, line := SplitPosition(at)
	isThere := func(n ast.Stmt) bool { return s.firstLine(n) == line }
	list = slices.DeleteFunc(list, func(n ast.Node) bool {
		st, ok := n.(*ast.SelectStmt)
		return !ok || !isThere(st) && !slices.ContainsFunc(st.Body.List, isThere)
	})
	if len(list) != 1 {
		return 0
	}
	var byDefault int
	var sends, receives []int
	for _, st := range list[0].(*ast.SelectStmt).Body.List {
		switch st.(*ast.CommClause).Comm.(type) {
		case nil:
			byDefault = s.firstLine(st)
		case *ast.SendStmt:
			sends = append(sends, s.firstLine(st))
		default:
			receives = slices.Insert(receives, 0, s.firstLine(st))
		}
	}
	if lines := slices.Concat([]int{byDefault}, sends, receives); index+1 < len(lines) {
		return lines[index+1]
	}
	return 0
}

// IsInOpenLoop reports whether a position is in a loop of its own function that has no counter, or is the header of a
// range loop. A goroutine can block at such a header only to receive the next value.
func (p *Tree) IsInOpenLoop(at string) bool {
	list, s := p.enclosing(at)
	_, line := SplitPosition(at)
	for _, n := range list {
		switch n := n.(type) {
		case *ast.GoStmt, *ast.ExprStmt:
			// Such a statement spans lines if it has a function literal, whose creator runs the loops further out.
			if s.firstLine(n) < line {
				return false
			}
		case *ast.ForStmt:
			if n.Post == nil {
				return true
			}
		case *ast.RangeStmt:
			if s.firstLine(n) == line {
				return true
			}
		}
	}
	return false
}
