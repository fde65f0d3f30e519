package blame

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strconv"

	"gyre/internal/gitbase"
	"gyre/internal/gitbase/godecl"
)

// links says which hunks of Go files probably build only together. They decide in which order subsets are tried, and
// never what is blamed: a link that is wrong or missing only costs builds.
type links struct {
	// users has, for each hunk, those that mention a name which it declares, removes or redefines, and those without
	// which its file cannot be parsed.
	users map[int]set
}

// A name is an identifier with the part of the change in which it is visible.
type name struct {
	text     string
	file     *gitbase.File // nil unless it is an import or is local
	function string        // empty unless it is local
}

func findLinks(c *gitbase.Change, hunks []*gitbase.Hunk) *links {
	l := &links{users: map[int]set{}}
	declarers, mentions := map[name]set{}, make([][]name, len(hunks))
	var before, after *source
	for i, h := range hunks {
		if path.Ext(h.File.Path()) != ".go" {
			continue
		}
		if h == h.File.Hunks[0] {
			before, after = parse(h.File.Old), parse(h.File.New)
			l.linkBySyntax(c, h.File, i)
		}
		old, oldMentions := before.names(h.File, h.Old)
		now, newMentions := after.names(h.File, h.New)
		for _, side := range [][2]map[name]bool{{old, now}, {now, old}} {
			for n, isRedefined := range side[0] {
				if _, isOnBothSides := side[1][n]; isRedefined || !isOnBothSides {
					declarers[n] = union(declarers[n], set{i})
				}
			}
		}
		mentions[i] = append(oldMentions, newMentions...)
	}
	for user, names := range mentions {
		for _, n := range names {
			for _, declarer := range declarers[n] {
				l.link(declarer, user)
			}
		}
	}
	return l
}

func (l *links) link(hunk, user int) {
	if hunk != user && !l.users[hunk].has(user) {
		l.users[hunk] = union(l.users[hunk], set{user})
	}
}

// linkBySyntax links each hunk of f that cannot be parsed alone, such as one that opens a block, with those that follow
// until it can. first is the index of the first hunk of f.
func (l *links) linkBySyntax(c *gitbase.Change, f *gitbase.File, first int) {
	start := 0
	for end := 1; end < len(f.Hunks); end++ {
		some := gitbase.Subset{Change: c, Has: func(h *gitbase.Hunk) bool { return slices.Contains(f.Hunks[start:end], h) }}
		if _, text := some.File(f); parse(text).isValid {
			start = end
			continue
		}
		l.link(first+end-1, first+end)
		l.link(first+end, first+end-1)
	}
}

// groups divides hunks into sets that have no links with each other.
func (l *links) groups(hunks set) []set {
	leader := map[int]int{}
	var find func(h int) int
	find = func(h int) int {
		if next, ok := leader[h]; ok {
			leader[h] = find(next)
			return leader[h]
		}
		return h
	}
	for _, h := range hunks {
		for _, user := range l.users[h] {
			if a, b := find(h), find(user); a != b && hunks.has(user) {
				leader[max(a, b)] = min(a, b)
			}
		}
	}
	byLeader := map[int]set{}
	for _, h := range hunks {
		byLeader[find(h)] = append(byLeader[find(h)], h)
	}
	return slices.SortedFunc(maps.Values(byLeader), slices.Compare)
}

// remove returns hunks without h, without those that use what is removed, and without those that only these have used.
func (l *links) remove(hunks set, h int) set {
	gone := set{h}
	for size := 0; size < len(gone); {
		size = len(gone)
		for _, removed := range gone {
			gone = union(gone, l.users[removed])
		}
	}
	rest := hunks.without(gone)
	isUnused := func(h int) bool { return len(l.users[h]) > 0 && !slices.ContainsFunc(l.users[h], rest.has) }
	for slices.ContainsFunc(rest, isUnused) {
		rest = slices.DeleteFunc(slices.Clone(rest), isUnused)
	}
	return rest
}

// A source is one version of a Go file. If that has errors, it has as much as could be parsed.
type source struct {
	*ast.File
	positions *token.FileSet
	isValid   bool
}

func parse(text []byte) *source {
	s := &source{positions: token.NewFileSet()}
	var err error
	s.File, err = parser.ParseFile(s.positions, "", append([]byte{}, text...), parser.SkipObjectResolution)
	s.isValid = err == nil
	return s
}

// overlaps reports whether one of the lines lies between two positions. An empty span must lie inside them.
func (s *source) overlaps(lines gitbase.Span, from, to token.Pos) bool {
	line := func(p token.Pos) int { return s.positions.PositionFor(p, false).Line }
	return lines.Start <= line(to) && lines.End > line(from)
}

// function returns the name of the first function that has some of the lines, as in "Cache.Get", or "".
func (s *source) function(lines gitbase.Span) string {
	for _, decl := range s.Decls {
		if f, ok := decl.(*ast.FuncDecl); ok && s.overlaps(lines, f.Pos(), f.End()) {
			return functionName(f)
		}
	}
	return ""
}

func functionName(f *ast.FuncDecl) string {
	if f.Recv == nil || len(f.Recv.List) == 0 {
		return f.Name.Name
	}
	for node := range ast.Preorder(f.Recv.List[0].Type) {
		if receiver, ok := node.(*ast.Ident); ok {
			return receiver.Name + "." + f.Name.Name
		}
	}
	return f.Name.Name
}

// names returns the names that some lines of f declare, and those that they may mention. A declaration is true if its
// users may have to change with it, as for the signature of a function, unlike the value of a variable.
func (s *source) names(f *gitbase.File, lines gitbase.Span) (declared map[name]bool, mentioned []name) {
	declared = map[name]bool{}
	for _, decl := range s.Decls {
		scope := name{}
		if function, ok := decl.(*ast.FuncDecl); ok {
			scope = name{file: f, function: functionName(function)}
			if s.overlaps(lines, function.Pos(), function.Type.End()) {
				declared[name{text: function.Name.Name}] = true
			}
		}
		ast.Inspect(decl, func(node ast.Node) bool {
			if node == nil || !s.overlaps(lines, node.Pos(), node.End()) {
				return false
			}
			identifiers, isRedefined := declaredBy(node)
			for _, id := range identifiers {
				if id.Name != "_" && s.overlaps(lines, id.Pos(), id.End()) {
					declared[name{id.Name, scope.file, scope.function}] = isRedefined
				}
			}
			switch node := node.(type) {
			case *ast.ImportSpec:
				declared[name{text: importName(node), file: f}] = false
			case *ast.Ident:
				mentioned = append(mentioned, name{text: node.Name}, name{node.Name, f, ""}, name{node.Name, f, scope.function})
			}
			return true
		})
	}
	return declared, mentioned
}

// declaredBy returns the identifiers that a node declares, and whether it gives them a type rather than a value.
func declaredBy(node ast.Node) (identifiers []*ast.Ident, isType bool) {
	var defined []ast.Expr
	switch node := node.(type) {
	case *ast.TypeSpec:
		return []*ast.Ident{node.Name}, true
	case *ast.Field:
		return node.Names, true
	case *ast.ValueSpec:
		return node.Names, false
	case *ast.AssignStmt:
		if node.Tok == token.DEFINE {
			defined = node.Lhs
		}
	case *ast.RangeStmt:
		defined = []ast.Expr{node.Key, node.Value}
	}
	for _, e := range defined {
		if id, ok := e.(*ast.Ident); ok {
			identifiers = append(identifiers, id)
		}
	}
	return identifiers, false
}

// importName returns the name under which a package is most likely known.
func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	importPath, _ := strconv.Unquote(spec.Path.Value) // The parser has accepted it.
	return godecl.PackageName(importPath)
}
