package scaffold

import (
	"cmp"
	"errors"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"path"
	"strconv"
	"strings"
)

// A resolver says what the names in a module's source refer to. What comes from another module stays unknown.
type resolver struct {
	module       *module
	positions    *token.FileSet
	info         types.Info
	checked      map[string]*types.Package // by directory; nil while it is being checked
	declarations map[token.Pos]ast.Node    // of functions and types, by the position of the name
	initial      map[types.Object]string   // the texts with which variables are declared
}

func newResolver(m *module) *resolver {
	return &resolver{
		module: m, positions: token.NewFileSet(), checked: map[string]*types.Package{},
		info:         types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}},
		declarations: map[token.Pos]ast.Node{}, initial: map[types.Object]string{},
	}
}

// Import implements types.Importer.
func (r *resolver) Import(name string) (*types.Package, error) {
	if dir, isOwn := strings.CutPrefix(name+"/", r.module.path+"/"); isOwn {
		if p := r.check(path.Clean(dir)); p != nil {
			return p, nil
		}
	}
	return nil, errors.New("not in the module")
}

// check resolves the names of the package in a directory. Type errors are expected, since the dependencies are missing.
func (r *resolver) check(dir string) *types.Package {
	files := r.module.packages[dir]
	if p, isBegun := r.checked[dir]; isBegun || files == nil {
		return p
	}
	r.checked[dir] = nil
	config := types.Config{Importer: r, Error: func(error) {}}
	r.checked[dir], _ = config.Check(path.Join(r.module.path, dir), r.positions, files, &r.info)
	for n := range nodes[ast.Node](&command{files: files}) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			r.declarations[n.Name.Pos()] = n
		case *ast.TypeSpec:
			r.declarations[n.Name.Pos()] = n.Type
		case *ast.ValueSpec:
			for i, value := range n.Values[:min(len(n.Values), len(n.Names))] {
				if object := r.info.Defs[n.Names[i]]; object != nil {
					r.initial[object] = r.text(value)
				}
			}
		}
	}
	return r.checked[dir]
}

// objectOf returns what an identifier or a selector refers to, or nil.
func (r *resolver) objectOf(e ast.Expr) types.Object {
	if selector, ok := e.(*ast.SelectorExpr); ok {
		e = selector.Sel
	}
	name, _ := e.(*ast.Ident)
	return cmp.Or(r.info.Uses[name], r.info.Defs[name]) // An embedded field has both.
}

// declarationOf returns the function or the type of the module that an expression names, or nil.
func (r *resolver) declarationOf(e ast.Expr) ast.Node {
	if object := r.objectOf(e); object != nil {
		return r.declarations[object.Pos()]
	}
	return nil
}

// text returns the value of a string or an integer that is a literal or names one, or else "".
func (r *resolver) text(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		if e.Kind == token.INT {
			return e.Value
		}
		text, _ := strconv.Unquote(e.Value)
		return text
	case *ast.BinaryExpr:
		if x, y := r.text(e.X), r.text(e.Y); e.Op == token.ADD && x != "" && y != "" {
			return x + y
		}
	}
	switch c, isConstant := r.objectOf(e).(*types.Const); {
	case isConstant && c.Val().Kind() == constant.String:
		return constant.StringVal(c.Val())
	case isConstant && c.Val().Kind() == constant.Int:
		return c.Val().String()
	}
	return r.initial[r.objectOf(e)]
}
