package generated

import (
	"cmp"
	"go/ast"
	"go/types"
	"maps"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/workload"
)

// A declaration is a type of the package.
type declaration struct {
	*ast.TypeSpec
	doc *ast.CommentGroup
}

// A guesser decides which types of a package are meant for concurrent use.
type guesser struct {
	*Package
	types map[string]declaration
}

// Guessed returns a test for each exported type that is meant for concurrent use and has an exported constructor, and
// the other exported types that have methods.
func (p *Package) Guessed() (tests []*Test, leftOut []workload.Omission) {
	g := guesser{p, map[string]declaration{}}
	for _, f := range p.Files {
		for _, d := range f.Decls {
			g.addTypes(d)
		}
	}
	written, _ := p.Written() // A wrong directive matters only when those run.
	for _, name := range slices.Sorted(maps.Keys(g.types)) {
		constructors, lacksArguments := g.constructorsOf(name)
		left := workload.Omission{Type: name, Constructor: "func " + Prefix + name + "(t *testing.T) *" + name}
		hasMethods := slices.ContainsFunc(append(g.embeddedIn(name), name), func(typ string) bool {
			return slices.ContainsFunc(p.methodsOf(typ), func(fn *ast.FuncDecl) bool { return fn.Name.IsExported() })
		})
		_, isInterface := g.types[name].Type.(*ast.InterfaceType)
		switch {
		case !ast.IsExported(name) || !hasMethods && (!isInterface || len(constructors) == 0):
			continue
		case says(deniesSafety, g.types[name].doc):
			left = workload.Omission{Type: name, Reason: "its documentation rules out concurrent use"}
		case !g.isConcurrent(name, constructors):
			const reason = "it has no lock, atomic or channel, and does not claim to be safe for concurrent use"
			left = workload.Omission{Type: name, Reason: reason}
		case slices.ContainsFunc(written, func(t *Test) bool { return t.Name == Prefix+name }):
			left = workload.Omission{Type: name, Reason: "it has " + Prefix + name + ", which runs without --types"}
		case len(constructors) > 0:
			tests = append(tests, g.testOf(name, constructors))
			continue
		case lacksArguments:
			left.Reason = "no type argument is known that satisfies its constraints"
		default:
			left.Reason = "no exported function whose name begins with New returns it"
		}
		leftOut = append(leftOut, left)
	}
	return tests, leftOut
}

func (g guesser) addTypes(d ast.Decl) {
	group, ok := d.(*ast.GenDecl)
	if !ok {
		return
	}
	for _, spec := range group.Specs {
		if t, ok := spec.(*ast.TypeSpec); ok {
			g.types[t.Name.Name] = declaration{t, cmp.Or(t.Doc, group.Doc)}
		}
	}
}

// A constructor is a function with its type arguments.
type constructor struct {
	*ast.FuncDecl
	expression string
}

// constructorsOf returns the exported constructors of a type, those with the fewest parameters first. lacksArguments
// reports whether there is another that could not be instantiated.
func (g guesser) constructorsOf(typ string) (list []constructor, lacksArguments bool) {
	for _, fn := range functionsOf(g.Files...) {
		name := fn.Name.Name
		isNamedSo := hasWord(name, "New") || hasWord(name, "Make") || hasWord(name, "Create")
		if fn.Recv != nil || !isNamedSo || fn.Type.Results.NumFields() == 0 {
			continue
		}
		result := fn.Type.Results.List[0].Type
		isForeign := strings.Contains(strings.Split(types.ExprString(result), "[")[0], ".")
		isUnsafe := says(deniesSafety, fn.Doc) || strings.Contains(strings.ToLower(name), "unsafe")
		if typeName(result) != typ || isForeign || isUnsafe {
			continue
		}
		if c, ok := g.instantiate(fn); ok {
			list = append(list, c)
		} else {
			lacksArguments = true
		}
	}
	slices.SortStableFunc(list, func(a, b constructor) int {
		return cmp.Or(cmp.Compare(len(a.Name.Name), len(b.Name.Name)), a.Type.Params.NumFields()-b.Type.Params.NumFields())
	})
	return list, lacksArguments
}

func (g guesser) instantiate(fn *ast.FuncDecl) (c constructor, ok bool) {
	c = constructor{fn, fn.Name.Name}
	if fn.Type.TypeParams == nil {
		return c, true
	}
	var arguments []string
	for _, field := range fn.Type.TypeParams.List {
		for range field.Names {
			arguments = append(arguments, g.satisfying(field.Type, 0))
		}
	}
	c.expression += "[" + strings.Join(arguments, ", ") + "]"
	return c, !slices.Contains(arguments, "")
}

// satisfying returns a predeclared type that satisfies a constraint, or "".
func (g guesser) satisfying(constraint ast.Expr, depth int) string {
	const maxDepth = 8
	switch c := constraint.(type) {
	case *ast.UnaryExpr:
		return g.satisfying(c.X, depth)
	case *ast.BinaryExpr:
		return cmp.Or(g.satisfying(c.X, depth), g.satisfying(c.Y, depth))
	case *ast.InterfaceType:
		if elements := c.Methods.List; len(elements) == 1 && elements[0].Names == nil {
			return g.satisfying(elements[0].Type, depth)
		} else if len(elements) == 0 {
			return "int"
		}
	case *ast.SelectorExpr:
		return map[string]string{
			"Ordered": "int", "Integer": "int", "Signed": "int", "Unsigned": "uint", "Float": "float64",
		}[c.Sel.Name]
	case *ast.Ident:
		if local, ok := g.types[c.Name]; ok {
			if _, isInterface := local.Type.(*ast.InterfaceType); isInterface && depth < maxDepth {
				return g.satisfying(local.Type, depth+1)
			}
		} else if c.Name == "any" || c.Name == "comparable" {
			return "int"
		} else if object := types.Universe.Lookup(c.Name); object != nil && c.Name != "error" {
			return c.Name
		}
	}
	return ""
}

// isConcurrent reports whether a type synchronizes, or says that it is safe for concurrent use.
func (g guesser) isConcurrent(typ string, constructors []constructor) bool {
	if says(claimsSafety, g.types[typ].doc) || g.synchronizes(typ, map[string]bool{}) {
		return true
	}
	return slices.ContainsFunc(constructors, func(c constructor) bool {
		return says(claimsSafety, c.Doc) || slices.ContainsFunc(g.implementations(typ, c), func(name string) bool {
			return g.synchronizes(name, map[string]bool{})
		})
	})
}

// implementations returns the types that may stand behind the interface typ: those that the constructor, or a function
// that it calls, makes a value of.
func (g guesser) implementations(typ string, c constructor) (names []string) {
	if _, isInterface := g.types[typ].Type.(*ast.InterfaceType); !isInterface {
		return nil
	}
	bodies := []*ast.FuncDecl{c.FuncDecl}
	for i := 0; i < len(bodies); i++ {
		ast.Inspect(bodies[i], func(n ast.Node) bool {
			if literal, ok := n.(*ast.CompositeLit); ok && literal.Type != nil {
				names = append(names, typeName(literal.Type))
			}
			if call, ok := n.(*ast.CallExpr); ok {
				bodies = append(bodies, slices.DeleteFunc(functionsOf(g.Files...), func(fn *ast.FuncDecl) bool {
					return fn.Recv != nil || fn.Name.Name != typeName(call.Fun) || slices.Contains(bodies, fn)
				})...)
			}
			return true
		})
	}
	return names
}

// synchronizes reports whether a type contains a lock, an atomic value or a channel, or its methods use package atomic.
// A field whose type has a constructor of its own does not count, since any type may use a concurrent one.
func (g guesser) synchronizes(typ string, visited map[string]bool) (found bool) {
	declared, ok := g.types[typ]
	if !ok || visited[typ] {
		return false
	}
	visited[typ] = true
	ast.Inspect(declared.Type, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncType, *ast.InterfaceType:
			return false
		case *ast.ChanType:
			found = found || n.Dir == ast.SEND|ast.RECV
		case *ast.SelectorExpr:
			name := types.ExprString(n)
			found = found || strings.HasPrefix(name, "atomic.") ||
				slices.Contains([]string{"sync.Mutex", "sync.RWMutex", "sync.Map", "sync.Cond", "sync.Locker"}, name)
			return false
		case *ast.Field:
			isEmbedded := n.Names == nil
			found = found || isEmbedded && g.synchronizes(typeName(n.Type), visited)
		case *ast.Ident:
			if _, isType := g.types[n.Name]; isType && !found {
				constructors, _ := g.constructorsOf(n.Name)
				found = len(constructors) == 0 && g.synchronizes(n.Name, visited)
			}
		}
		return !found
	})
	for _, fn := range g.methodsOf(typ) {
		ast.Inspect(fn, func(n ast.Node) bool {
			selector, ok := n.(*ast.SelectorExpr)
			found = found || ok && types.ExprString(selector.X) == "atomic"
			return !found
		})
	}
	return found
}

func (g guesser) testOf(typ string, constructors []constructor) *Test {
	t := &Test{Name: Prefix + typ, Options: g.options(), guessed: true}
	t.Skip, t.Serial = g.unsafeMethods(typ)
	for _, c := range constructors {
		t.Constructors = append(t.Constructors, c.expression)
		t.Options = append(t.Options, g.makersOfArguments(typ, c)...)
	}
	methods := g.methodsOf(typ)
	for _, name := range append(g.implementations(typ, constructors[0]), g.embeddedIn(typ)...) {
		methods = append(methods, g.methodsOf(name)...)
	}
	for _, fn := range methods {
		if fn.Name.IsExported() && configures(fn) {
			t.SetupOnly = append(t.SetupOnly, fn.Name.Name)
		}
	}
	return t
}

// makersOfArguments returns the exported functions without parameters that return what a constructor of typ takes, such
// as a default configuration.
func (g guesser) makersOfArguments(typ string, c constructor) (expressions []string) {
	for _, fn := range functionsOf(g.Files...) {
		if fn.Recv != nil || !fn.Name.IsExported() || fn.Type.Params.NumFields() > 0 || fn.Type.Results.NumFields() != 1 {
			continue
		}
		result := typeName(fn.Type.Results.List[0].Type)
		isTaken := func(param *ast.Field) bool { return typeName(param.Type) == result }
		_, isOwn := g.types[result]
		if maker, ok := g.instantiate(fn); ok && isOwn && result != typ && slices.ContainsFunc(c.Type.Params.List, isTaken) {
			expressions = append(expressions, maker.expression)
		}
	}
	return expressions
}

// embeddedIn returns the types that a struct embeds.
func (g guesser) embeddedIn(typ string) (names []string) {
	if s, ok := g.types[typ].Type.(*ast.StructType); ok {
		for _, field := range s.Fields.List {
			if field.Names == nil {
				names = append(names, typeName(field.Type))
			}
		}
	}
	return names
}

// configures reports whether a method looks like one that prepares an instance before it is shared: a decoder, or a
// setter or a method of a builder that assigns and calls no method.
func configures(fn *ast.FuncDecl) bool {
	hasPrefix := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return hasWord(fn.Name.Name, prefix) })
	}
	if hasPrefix("Unmarshal", "GobDecode", "Init", "With") {
		return true
	}
	assigns, callsMethod := false, false
	ast.Inspect(fn, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			assigns = true
		case *ast.CallExpr:
			_, isSelector := n.Fun.(*ast.SelectorExpr)
			callsMethod = callsMethod || isSelector
		}
		return true
	})
	results := fn.Type.Results
	isBuilder := results.NumFields() == 1 && typeName(results.List[0].Type) == typeName(fn.Recv.List[0].Type)
	return (hasPrefix("Set", "On", "Use") && fn.Name.Name != "Set" || isBuilder) && assigns && !callsMethod
}
