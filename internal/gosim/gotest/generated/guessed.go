package generated

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/generated/locks"
	"gyre/internal/gosim/gotest/generated/typecheck"
	"gyre/internal/gosim/gotest/generated/values"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/workload"
)

// A guesser decides which types of a package are meant for concurrent use, and how to construct them.
type guesser struct {
	*pkg
	*values.Writer
	types     []*types.Named
	functions []*types.Func // the exported ones that have a result
}

// OfTypes returns a test for each exported type of a package that is meant for concurrent use and can be constructed.
// They replace its test files, which only serve as examples. The error is about a directive.
func OfTypes(l *typecheck.Loader, importPath string, testFiles []string) (tests Tests, err error) {
	g := guesser{pkg: load(l, importPath, parseAll(l, testFiles))}
	g.Writer = values.NewWriter(l, g.tested, g.external, g.tested)
	for _, name := range g.tested.Scope().Names() {
		object := g.tested.Scope().Lookup(name)
		named, _ := object.Type().(*types.Named)
		if fn, ok := object.(*types.Func); l.IsInTest(object.Pos()) {
			continue
		} else if ok && fn.Exported() && fn.Signature().Results().Len() > 0 {
			g.functions = append(g.functions, fn)
		} else if named != nil && named.Obj() == object {
			g.types = append(g.types, named)
		}
	}
	for _, named := range slices.Concat(g.types, g.foreignInterfaces()) {
		hasItsName := func(t *Test) bool { return t.Name == prefix+named.Obj().Name() }
		if !named.Obj().Exported() || len(typecheck.Methods(named)) == 0 || slices.ContainsFunc(tests.List, hasItsName) {
			continue
		}
		t, omission, err := g.testOf(named)
		if err != nil {
			return Tests{}, err
		} else if t != nil {
			tests.List = append(tests.List, t)
		} else if omission.Reason != "" {
			tests.Omissions = append(tests.Omissions, omission)
		}
	}
	if len(tests.List) > 0 {
		g.Verify(g.files)
		tests.Files = map[string]string{"gyre_generated_test.go": fileFor(g.Writer, g.tested, tests.List)}
	}
	return tests, nil
}

// foreignInterfaces returns the interfaces of other packages as which the functions return their values.
func (g guesser) foreignInterfaces() (list []*types.Named) {
	for _, fn := range g.functions {
		named := typecheck.Named(fn.Signature().Results().At(0).Type())
		if named != nil && types.IsInterface(named) && named.Obj().Pkg() != g.tested.Package &&
			!slices.Contains(list, named.Origin()) {
			list = append(list, named.Origin())
		}
	}
	return list
}

// testOf returns the test of a type, or why it has none. That needs no reason for an interface without a constructor.
func (g guesser) testOf(named *types.Named) (*Test, workload.Omission, error) {
	name, doc := named.Obj().Name(), g.loader.Doc(named.Obj())
	omit := func(reason string, matters bool) (*Test, workload.Omission, error) {
		o := workload.Omission{Test: prefix + name, Type: name, Reason: reason}
		if matters {
			o.Constructor = g.constructorToWrite(named)
		}
		return nil, o, nil
	}
	functions := g.functionsThatReturn(named)
	isClaimed := says(claimsSafety, doc) && !says(deniesSafety, doc) ||
		slices.ContainsFunc(functions, func(fn *types.Func) bool { return says(claimsSafety, g.loader.Doc(fn)) })
	implementations := g.implementationsOf(named, func(concrete *types.Named) bool {
		hasOwnTest := concrete.Obj().Exported() && concrete.Obj().Pkg() == g.tested.Package &&
			len(g.functionsThatReturn(concrete)) > 0
		isForeign := named.Obj().Pkg() != g.tested.Package && concrete.Obj().Pkg() != g.tested.Package
		return !hasOwnTest && !isForeign &&
			(isClaimed || g.synchronizes(concrete) || says(claimsSafety, g.loader.Doc(concrete.Obj())))
	})
	switch {
	case types.IsInterface(named) && (len(implementations) == 0 || len(functions) == 0 && g.builders(named) == nil):
		return omit("", false)
	case !types.IsInterface(named) && !isClaimed && !g.synchronizes(named):
		return omit("it has no lock, atomic or channel, and does not claim to be safe for concurrent use", false)
	case g.tested.Scope().Lookup(prefix+name) != nil && g.loader.IsInTest(g.tested.Scope().Lookup(prefix+name).Pos()),
		g.external.Scope().Lookup(prefix+name) != nil:
		return omit("it has "+prefix+name+", which runs without --types", false)
	case says(deniesSafety, doc):
		return omit("its documentation rules out concurrent use", false)
	}
	typ, constructors := g.constructorsOf(named, functions)
	if typ == nil {
		return omit("no type argument is known that satisfies its constraints", true)
	} else if len(constructors) == 0 {
		return omit("no exported function returns it, and its package does not use its zero value", true)
	}
	t, err := g.newTest(prefix+name, typ, implementations)
	if err != nil {
		return nil, workload.Omission{}, err
	}
	t.guessed, t.constructors, t.examples = true, constructors, g.ArgumentExamples(typ)
	t.makers = g.Makers(typ, slices.Concat(t.constructors, t.examples), nil)
	t.generic = g.GenericMethods(typ)
	t.summary.Type, t.summary.Constructor = name, g.constructorToWrite(named)
	for _, concrete := range implementations {
		t.implementations = append(t.implementations, concrete.Obj().Name())
	}
	return t, workload.Omission{}, nil
}

// constructorToWrite returns the declaration of a function that gets a type tested.
func (g guesser) constructorToWrite(named *types.Named) string {
	result := types.TypeString(cmp.Or(values.Instance(named), types.Type(named)), func(p *types.Package) string {
		return map[bool]string{false: p.Name()}[p == g.tested.Package]
	})
	if !types.IsInterface(named) {
		result = "*" + result
	}
	return fmt.Sprintf("func %s%s(t *testing.T) %s", prefix, named.Obj().Name(), result)
}

func isOf(t types.Type, named *types.Named) bool {
	other := typecheck.Named(t)
	return other != nil && other.Obj() == named.Obj()
}

// constructs reports whether a function or a method makes a value of a type, and needs none for that.
func (g guesser) constructs(fn *types.Func, named *types.Named) bool {
	s := fn.Signature()
	takesOne := slices.ContainsFunc(slices.Collect(s.Params().Variables()), func(v *types.Var) bool {
		return isOf(v.Type(), named)
	})
	return fn.Exported() && s.Results().Len() > 0 && isOf(s.Results().At(0).Type(), named) && !takesOne &&
		(s.Recv() == nil || !isOf(s.Recv().Type(), named)) && !says(deniesSafety, g.loader.Doc(fn))
}

// functionsThatReturn returns the exported constructors of a type. The order does not decide which are used, but a
// saved program that names none gets the first that works. So it is the one of the release that saved those.
func (g guesser) functionsThatReturn(named *types.Named) []*types.Func {
	list := slices.DeleteFunc(slices.Clone(g.functions), func(fn *types.Func) bool { return !g.constructs(fn, named) })
	key := func(fn *types.Func) []int {
		isUsual := source.HasWord(fn.Name(), "New") || source.HasWord(fn.Name(), "Make") ||
			source.HasWord(fn.Name(), "Create")
		return []int{map[bool]int{false: 1}[isUsual], len(fn.Name()), fn.Signature().Params().Len(), int(fn.Pos())}
	}
	slices.SortFunc(list, func(a, b *types.Func) int { return slices.Compare(key(a), key(b)) })
	return list
}

// A builder is a method of another type that returns the one under test.
type builder struct {
	receiver types.Type
	method   *types.Func
}

func (g guesser) builders(named *types.Named) (list []builder) {
	for _, other := range g.types {
		receiver := values.Instance(other)
		if receiver == nil || other == named || locks.MayImplement(other, named) {
			continue
		}
		// It is used as its own constructors return it.
		makers := g.functionsThatReturn(other)
		if len(makers) == 0 && !other.Obj().Exported() {
			continue
		}
		returnsValue := len(makers) > 0 && makers[0].Signature().Results().At(0).Type().Underlying() ==
			typecheck.Named(makers[0].Signature().Results().At(0).Type()).Underlying()
		if !types.IsInterface(other) && !returnsValue {
			receiver = types.NewPointer(receiver)
		}
		for _, method := range typecheck.Methods(receiver) {
			if g.constructs(method, named) && (len(makers) > 0 || !types.IsInterface(other)) {
				list = append(list, builder{receiver, method})
			}
		}
	}
	return list
}

// constructorsOf returns the ways to make an instance of a type, and that type with its type arguments.
func (g guesser) constructorsOf(named *types.Named, functions []*types.Func) (typ types.Type, list []*values.Function) {
	add := func(f *values.Function) {
		if f != nil && (typ == nil || types.Identical(typecheck.Named(f.Result()), typ)) {
			typ, list = typecheck.Named(f.Result()), append(list, f)
		}
	}
	for _, fn := range functions {
		add(g.Instantiate(fn, typ))
	}
	if len(list) == 0 {
		for _, b := range g.builders(named) {
			add(g.Method(b.receiver, b.method))
		}
	}
	typ = cmp.Or(typ, values.Instance(named))
	if typ == nil {
		return nil, nil
	}
	list = append(list, g.ConstructorExamples(typ.(*types.Named), func(fn *types.Func) bool {
		return g.constructs(fn, named) && (fn.Signature().Recv() == nil || len(functions) == 0)
	})...)
	hasUsefulZero := strings.Contains(strings.ToLower(g.loader.Doc(named.Obj()).Text()), "zero value") ||
		len(functions) == 0 && !g.isInitializedByPackage(named)
	if hasUsefulZero && len(functions) == 0 && !types.IsInterface(named) {
		list = append(list, g.Literals(typ)...)
	}
	return typ, list
}

// isInitializedByPackage reports whether the package itself makes values of a type in functions. It probably prepares
// them there, unless the function does nothing but return an empty one.
func (g guesser) isInitializedByPackage(named *types.Named) (found bool) {
	for _, fn := range functionsOf(g.files...) {
		ast.Inspect(fn, func(n ast.Node) bool {
			var made ast.Expr
			isEmpty := true
			if literal, ok := n.(*ast.CompositeLit); ok {
				made, isEmpty = literal, len(literal.Elts) == 0
			} else if call, ok := n.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "new" {
				made = call
			}
			found = found || made != nil && isOf(g.tested.Info.TypeOf(made), named) && (!isEmpty || len(fn.Body.List) > 1)
			return !found
		})
	}
	return found
}

// implementationsOf returns the types of the module that may stand behind an interface, as far as keep accepts them.
func (p *pkg) implementationsOf(t types.Type, keep func(*types.Named) bool) (list []*types.Named) {
	if !types.IsInterface(t) {
		return nil
	}
	for _, other := range p.loader.Module(p.tested) {
		for _, name := range other.Scope().Names() {
			object := other.Scope().Lookup(name)
			named, _ := object.Type().(*types.Named)
			if named != nil && named.Obj() == object && !types.IsInterface(named) && !p.loader.IsInTest(object.Pos()) &&
				locks.MayImplement(named, t) && keep(named) {
				list = append(list, named)
			}
		}
	}
	return list
}

// synchronizes reports whether a type contains a lock, an atomic value or a channel, or its methods use package atomic.
// A field whose type has a constructor of its own does not count, since any type may use a concurrent one.
func (g guesser) synchronizes(named *types.Named) bool {
	visited := map[*types.TypeName]bool{}
	var contains func(t types.Type, isPart bool) bool
	contains = func(t types.Type, isPart bool) bool {
		if named, ok := types.Unalias(t).(*types.Named); ok {
			from := named.Obj().Pkg()
			isOwn := from != nil && (from == g.tested.Package || isPart && g.loader.Listed[from.Path()].Module.Main)
			if !isOwn || !isPart && len(g.functionsThatReturn(named)) > 0 && named.Obj().Exported() {
				_, isStruct := named.Underlying().(*types.Struct)
				return locks.Synchronizes(named) && (!isOwn || !isStruct)
			} else if visited[named.Obj()] {
				return false
			}
			visited[named.Obj()] = true
			if slices.ContainsFunc(slices.Collect(named.Methods()), g.locks.UsesAtomics) {
				return true
			}
		}
		switch u := t.Underlying().(type) {
		case *types.Struct:
			return slices.ContainsFunc(slices.Collect(u.Fields()), func(v *types.Var) bool {
				return contains(v.Type(), v.Embedded())
			})
		case *types.Chan:
			return locks.Synchronizes(u)
		case *types.Pointer:
			return contains(u.Elem(), isPart)
		case typecheck.Container:
			return contains(u.Elem(), false)
		}
		return false
	}
	return contains(named, true)
}
