package values

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/gotest/generated/typecheck"
)

// This file copies expressions from the examples and tests of a package, which know what arguments are valid. Whatever
// in an expression depends on the test around it becomes a hole, which package calls fills with a value of its own.

const maxExampleLength, maxConstructorExamples, maxArgumentExamples = 240, 8, 3

// A copier turns expressions of one package's tests into templates.
type copier struct {
	*Writer
	info        *types.Info
	definitions map[types.Object]ast.Expr // the first values of the variables and constants of the tests
	holes       []types.Type
	depth       int
}

// inspectTests calls visit for each node in the test files.
func (w *Writer) inspectTests(visit func(c *copier, n ast.Node) (descend bool)) {
	for _, p := range w.tests {
		c := &copier{Writer: w, info: p.Info, definitions: map[types.Object]ast.Expr{}}
		files := slices.DeleteFunc(slices.Clone(p.Syntax), func(f *ast.File) bool { return !w.loader.IsInTest(f.Pos()) })
		for _, f := range files {
			ast.Inspect(f, c.noteDefinitions)
		}
		for _, f := range files {
			ast.Inspect(f, func(n ast.Node) bool { return visit(c, n) })
		}
	}
}

func (c *copier) noteDefinitions(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			if name, ok := target.(*ast.Ident); ok && len(n.Lhs) == len(n.Rhs) && c.info.Defs[name] != nil {
				c.definitions[c.info.Defs[name]] = n.Rhs[i]
			}
		}
	case *ast.ValueSpec:
		for i, name := range n.Names {
			if len(n.Names) == len(n.Values) {
				c.definitions[c.info.Defs[name]] = n.Values[i]
			}
		}
	}
	return true
}

// literalValue matches what two examples may differ in and still say the same.
var literalValue = regexp.MustCompile(`"(\\.|[^"\\])*"|\b\d[\w.]*|` + hole)

// ConstructorExamples returns the expressions with which the tests make a value of type t, or a pointer to one. They
// use only the functions that allows accepts. Of those that differ only in their numbers and strings it takes two.
func (w *Writer) ConstructorExamples(t *types.Named, allows func(*types.Func) bool) (examples []*Function) {
	shapes, seen := map[string]int{}, map[string]bool{}
	w.inspectTests(func(c *copier, n ast.Node) bool {
		e, _ := n.(ast.Expr)
		results := c.constructs(e, t, allows)
		if results == nil || len(examples) == maxConstructorExamples {
			return true
		}
		text, ok := c.begin(e)
		shape := literalValue.ReplaceAllString(text, "_")
		if ok && !seen[text] && shapes[shape] < 2 && !slices.ContainsFunc(c.holes, isOrPointsTo(t)) {
			seen[text], shapes[shape] = true, shapes[shape]+1
			examples = append(examples, w.template(text, c.holes, results...))
		}
		w.used = nil
		return false
	})
	return examples
}

func isOrPointsTo(t *types.Named) func(types.Type) bool {
	return func(other types.Type) bool {
		named := typecheck.Named(other)
		return named != nil && types.Identical(named, t)
	}
}

// constructs returns the types of an expression that makes a value of type t, or nil if it does not.
func (c *copier) constructs(e ast.Expr, t *types.Named, allows func(*types.Func) bool) []types.Type {
	switch e := e.(type) {
	case *ast.CallExpr:
		fn, _ := c.info.Uses[calleeName(e.Fun)].(*types.Func)
		if fn == nil || !allows(fn) {
			return nil
		}
	case *ast.UnaryExpr:
		// A literal with hidden fields is no use that the package offers.
		literal, _ := e.X.(*ast.CompositeLit)
		if literal == nil || len(literal.Elts) == 0 || slices.ContainsFunc(literal.Elts, func(element ast.Expr) bool {
			pair, _ := element.(*ast.KeyValueExpr)
			return pair == nil || !ast.IsExported(types.ExprString(pair.Key))
		}) {
			return nil
		}
	default:
		return nil
	}
	results := []types.Type{c.info.TypeOf(e)}
	if tuple, ok := results[0].(*types.Tuple); ok {
		results = typesOf(tuple)
	}
	if len(results) == 0 || results[0] == nil || !isOrPointsTo(t)(results[0]) {
		return nil
	}
	return results
}

func calleeName(fun ast.Expr) *ast.Ident {
	switch fun := typecheck.Undecorated(fun).(type) {
	case *ast.SelectorExpr:
		return fun.Sel
	case *ast.Ident:
		return fun
	}
	return nil
}

// ArgumentExamples returns some of the arguments that the tests pass to the methods of t. It leaves out those of which
// any value is likely to be valid, such as numbers.
func (w *Writer) ArgumentExamples(t types.Type) (examples []*Function) {
	methods, seen := typecheck.Methods(t), map[string][]string{}
	w.inspectTests(func(c *copier, n ast.Node) bool {
		call, _ := n.(*ast.CallExpr)
		if call == nil || call.Ellipsis.IsValid() {
			return true
		}
		fn, _ := c.info.Uses[calleeName(call.Fun)].(*types.Func)
		m := slices.IndexFunc(methods, func(m *types.Func) bool { return fn != nil && m.Origin() == fn.Origin() })
		for i := 0; m >= 0 && i < len(call.Args); i++ {
			index, param := parameter(methods[m].Signature(), i)
			key := fmt.Sprint(fn.Name(), " ", index)
			if len(seen[key]) == maxArgumentExamples || param == nil || !needsExamples(param) {
				continue
			}
			if text, ok := c.begin(call.Args[i]); ok && text != "nil" && !slices.Contains(seen[key], text) {
				f := w.template(text, c.holes, param)
				f.For, seen[key], examples = key, append(seen[key], text), append(examples, f)
			}
			w.used = nil
		}
		return true
	})
	return examples
}

func needsExamples(t types.Type) bool {
	switch u := t.Underlying().(type) {
	case *types.Basic:
		return u.Info()&types.IsString != 0
	case *types.Interface:
		return u.NumMethods() > 0 && !slices.Contains(wellKnown, t.String())
	case *types.Signature, *types.Chan:
		return false
	}
	return !slices.Contains(wellKnown, t.String())
}

// parameter returns the index and the type of the parameter that gets argument i.
func parameter(signature *types.Signature, i int) (index int, t types.Type) {
	last := signature.Params().Len() - 1
	if signature.Variadic() && i >= last {
		if slice, ok := signature.Params().At(last).Type().(*types.Slice); ok {
			return last, slice.Elem()
		}
	}
	if i > last {
		return i, nil
	}
	return i, signature.Params().At(i).Type()
}

// begin returns the template of an expression that is more than a hole.
func (c *copier) begin(e ast.Expr) (text string, ok bool) {
	c.holes, c.used = nil, nil
	text, ok = c.copy(e)
	return text, ok && len(text) <= maxExampleLength && c.isDeclaredOutsideTests(c.holes...)
}

// copyOrHole returns the template of an expression, which is a hole of type want if nothing else will do.
func (c *copier) copyOrHole(e ast.Expr, want types.Type) (text string, ok bool) {
	holes, used := len(c.holes), len(c.used)
	if text, ok := c.copy(e); ok {
		return text, true
	}
	c.holes, c.used = append(c.holes[:holes], want), c.used[:used]
	return hole, want != nil
}

// isDeclaredOutsideTests reports whether some types do without those of the tests, which need not be safe for
// concurrent use.
func (c *copier) isDeclaredOutsideTests(list ...types.Type) bool {
	return !slices.ContainsFunc(list, func(t types.Type) bool {
		named := typecheck.Named(t)
		return t == nil || named != nil && c.loader.IsInTest(named.Obj().Pos())
	})
}

func (c *copier) copy(e ast.Expr) (text string, ok bool) {
	const maxNesting = 12
	c.depth++
	defer func() { c.depth-- }()
	switch info := c.info.Types[e]; {
	case c.depth > maxNesting:
		return "", false
	case info.IsType():
		return c.typeName(info.Type), c.isDeclaredOutsideTests(info.Type)
	case info.Value != nil && info.Value.Kind() == constant.String:
		return strconv.Quote(constant.StringVal(info.Value)), true
	}
	switch e := e.(type) {
	case *ast.BasicLit:
		return e.Value, e.Kind != token.CHAR
	case *ast.Ident:
		return c.copyName(e)
	case *ast.SelectorExpr:
		if c.info.Selections[e] == nil {
			return c.copyName(e.Sel)
		}
		text, ok := c.copyOrHole(e.X, c.info.TypeOf(e.X))
		return text + "." + e.Sel.Name, ok && e.Sel.IsExported() && c.isDeclaredOutsideTests(c.info.TypeOf(e.X)) &&
			(text != hole || c.info.Selections[e].Kind() == types.MethodVal)
	case *ast.IndexExpr, *ast.IndexListExpr:
		if name := calleeName(e); c.info.Instances[name].Type != nil {
			return c.copyName(name)
		}
	case *ast.ParenExpr:
		text, ok := c.copy(e.X)
		return "(" + text + ")", ok
	case *ast.UnaryExpr:
		text, ok := c.copy(e.X)
		return e.Op.String() + text, ok && e.Op != token.ARROW
	case *ast.BinaryExpr:
		left, leftOK := c.copyOperand(e.X)
		right, rightOK := c.copyOperand(e.Y)
		return left + e.Op.String() + right, leftOK && rightOK && !strings.Contains(left+right, hole)
	case *ast.CallExpr:
		return c.copyCall(e)
	case *ast.CompositeLit:
		return c.copyLiteral(e)
	}
	return "", false
}

// copyOperand keeps the value of a variable together.
func (c *copier) copyOperand(e ast.Expr) (text string, ok bool) {
	text, ok = c.copy(e)
	if _, isName := e.(*ast.Ident); isName && strings.ContainsAny(text, "+-*/%<>|&^") {
		text = "(" + text + ")"
	}
	return text, ok
}

func (c *copier) copyName(name *ast.Ident) (text string, ok bool) {
	object := c.info.Uses[name]
	switch {
	case object == nil:
		return "", false
	case c.definitions[object] != nil:
		return c.copy(c.definitions[object])
	case c.loader.IsInTest(object.Pos()), object.Pkg() != nil && !object.Exported():
		return "", false
	}
	return c.nameOf(object) + c.typeArguments(slices.Collect(c.info.Instances[name].TypeArgs.Types())), true
}

func (c *copier) copyCall(call *ast.CallExpr) (text string, ok bool) {
	text, ok = c.copy(call.Fun)
	signature, _ := c.info.TypeOf(call.Fun).(*types.Signature)
	var args []string
	for i, arg := range call.Args {
		var want types.Type
		if signature != nil {
			_, want = parameter(signature, i)
		}
		if call.Ellipsis.IsValid() && i == len(call.Args)-1 {
			break
		}
		copied, isCopied := c.copyOrHole(arg, want)
		args, ok = append(args, copied), ok && isCopied
	}
	if strings.HasPrefix(text, "*") || strings.HasPrefix(text, "func") {
		text = "(" + text + ")"
	}
	return text + "(" + strings.Join(args, ", ") + ")", ok
}

func (c *copier) copyLiteral(literal *ast.CompositeLit) (text string, ok bool) {
	t := c.info.TypeOf(literal)
	if !c.isDeclaredOutsideTests(t) {
		return "", false
	}
	if pointer, isPointer := t.(*types.Pointer); isPointer { // Its & is implied.
		text, t = "&", pointer.Elem()
	}
	var elements []string
	for i, value := range literal.Elts {
		label, want := "", types.Type(nil)
		pair, _ := value.(*ast.KeyValueExpr)
		if container, ok := t.Underlying().(typecheck.Container); ok {
			want = container.Elem()
		}
		if s, isStruct := t.Underlying().(*types.Struct); isStruct && pair == nil && i < s.NumFields() {
			want = s.Field(i).Type()
		} else if isStruct && pair != nil {
			label, value, want = types.ExprString(pair.Key)+": ", pair.Value, c.info.TypeOf(pair.Key)
		} else if pair != nil {
			key, ok := c.copy(pair.Key)
			if !ok {
				return "", false
			}
			label, value = key+": ", pair.Value
		}
		element, ok := c.copyOrHole(value, want)
		if !ok {
			return "", false
		}
		elements = append(elements, label+element)
	}
	return text + c.typeName(t) + "{" + strings.Join(elements, ", ") + "}", true
}
