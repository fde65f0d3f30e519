package values

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/generated/typecheck"
)

// The limits keep the generated file small, however many functions a module has.
const maxMakers, maxMakersOfType, maxImplementations, maxDepth = 150, 24, 3, 4

// Plain returns a function of the file's own package that has no type parameters.
func (w *Writer) Plain(name string) *Function { return &Function{Name: name, Value: name} }

// Instantiate returns a function with type arguments, or nil if none are known that satisfy its constraints. If want
// is not nil, they are chosen so that it is the result.
func (w *Writer) Instantiate(fn *types.Func, want types.Type) *Function {
	signature, arguments := instantiate(fn, want, w.module[0].Package)
	if signature == nil {
		return nil
	}
	name := w.nameOf(fn) + w.typeArguments(arguments)
	return w.finish(&Function{
		Name: name, Value: name, params: typesOf(signature.Params()), result: signature.Results().At(0).Type(),
	})
}

func (w *Writer) typeArguments(arguments []types.Type) string {
	if len(arguments) == 0 {
		return ""
	}
	var names []string
	for _, t := range arguments {
		names = append(names, w.typeName(t))
	}
	return "[" + strings.Join(names, ", ") + "]"
}

func instantiate(fn *types.Func, want types.Type, p *types.Package) (*types.Signature, []types.Type) {
	signature := fn.Signature()
	if signature.TypeParams().Len() == 0 {
		return signature, nil
	}
	arguments := defaultArguments(signature.TypeParams(), p)
	if result := typecheck.Named(firstResult(signature)); result != nil && want != nil {
		if wanted := typecheck.Named(want); wanted != nil && wanted.TypeArgs().Len() == result.TypeArgs().Len() {
			for i := range result.TypeArgs().Len() {
				if parameter, ok := result.TypeArgs().At(i).(*types.TypeParam); ok {
					arguments[parameter.Index()] = wanted.TypeArgs().At(i)
				}
			}
		}
	}
	instance, err := types.Instantiate(nil, signature, arguments, true)
	if err != nil {
		return nil, nil
	}
	return instance.(*types.Signature), arguments
}

// firstResult returns the type of the first result of a function, or nil.
func firstResult(signature *types.Signature) types.Type {
	if signature.Results().Len() == 0 {
		return nil
	}
	return signature.Results().At(0).Type()
}

// GenericMethods returns a method expression for each generic method of t and of its handles, if type arguments are
// known that satisfy its constraints. Each is named as in Map[int].
func (w *Writer) GenericMethods(t types.Type) (functions []*Function) {
	receivers := []types.Type{t}
	for _, handle := range Handles(t) {
		receivers = append(receivers, handle)
	}
	for _, receiver := range receivers {
		for _, method := range typecheck.Methods(receiver) {
			_, arguments := instantiate(method, nil, w.module[0].Package)
			named := typecheck.Named(receiver)
			if len(arguments) == 0 || named == nil {
				continue
			}
			// An instance may be a pointer or a value. Verify removes the form that lacks the method.
			for _, form := range []types.Type{types.NewPointer(named), named} {
				name := method.Name() + w.typeArguments(arguments)
				functions = append(functions, w.finish(&Function{Name: name, Value: "(" + w.typeName(form) + ")." + name}))
			}
		}
	}
	return functions
}

// paramsOf returns the types of the parameters of a method, with the type arguments that GenericMethods gives it.
func (w *Writer) paramsOf(method *types.Func) []types.Type {
	if signature, _ := instantiate(method, nil, w.module[0].Package); signature != nil {
		return typesOf(signature.Params())
	}
	return nil
}

// defaultArguments returns for each type parameter the first type of its constraint, or else one that satisfies it.
func defaultArguments(parameters *types.TypeParamList, p *types.Package) (arguments []types.Type) {
	for parameter := range parameters.TypeParams() {
		constraint := parameter.Constraint()
		candidates := []types.Type{types.Typ[types.Int], types.Typ[types.String]}
		if first := firstTerm(constraint); first != nil && (typecheck.Named(constraint) == nil ||
			typecheck.Named(constraint).Obj().Pkg() == p) {
			candidates = slices.Insert(candidates, 0, first)
		} else if first != nil {
			candidates = append(candidates, first)
		}
		methods, _ := constraint.Underlying().(*types.Interface)
		if methods != nil && methods.IsMethodSet() {
			candidates = append(candidates, constraint)
		}
		for _, name := range p.Scope().Names() {
			if object, ok := p.Scope().Lookup(name).(*types.TypeName); ok && object.Exported() && !isGeneric(object.Type()) {
				candidates = append(candidates, object.Type(), types.NewPointer(object.Type()))
			}
		}
		i := slices.IndexFunc(candidates, func(t types.Type) bool { return methods != nil && types.Satisfies(t, methods) })
		arguments = append(arguments, candidates[max(i, 0)])
	}
	return arguments
}

func isGeneric(t types.Type) bool {
	named, ok := t.(*types.Named)
	return ok && named.TypeParams().Len() > named.TypeArgs().Len()
}

// firstTerm returns the first type that a constraint lists, or nil.
func firstTerm(t types.Type) types.Type {
	switch u := t.Underlying().(type) {
	case *types.Union:
		return firstTerm(u.Term(0).Type())
	case *types.Interface:
		for embedded := range u.EmbeddedTypes() {
			if first := firstTerm(embedded); first != nil {
				return first
			}
		}
		return nil
	}
	return t
}

// Instance returns a type with type arguments if it needs any, or nil if none are known that satisfy its constraints.
func Instance(named *types.Named) types.Type {
	if !isGeneric(named) {
		return named
	}
	instance, _ := types.Instantiate(nil, named, defaultArguments(named.TypeParams(), named.Obj().Pkg()), true)
	return instance
}

// Method returns a function that calls a method, without any variadic arguments. The receiver is its first parameter.
func (w *Writer) Method(receiver types.Type, method *types.Func) *Function {
	signature := method.Signature()
	params := typesOf(signature.Params())
	if signature.Variadic() {
		params = params[:len(params)-1]
	}
	text := fmt.Sprintf("%s.%s(%s)", hole, method.Name(), strings.Join(slices.Repeat([]string{hole}, len(params)), ", "))
	return w.template(text, append([]types.Type{receiver}, params...), typesOf(signature.Results())...)
}

// Literals returns functions that make the zero value of a type and, if it has exported fields, one with those set.
func (w *Writer) Literals(t types.Type) []*Function {
	functions := []*Function{w.template("new("+w.typeName(t)+")", nil, types.NewPointer(t))}
	var fields []string
	var params []types.Type
	if s, ok := t.Underlying().(*types.Struct); ok {
		for field := range s.Fields() {
			if named := typecheck.Named(field.Type()); field.Exported() && !field.Embedded() &&
				(named == nil || named.Obj().Pkg() == nil || named.Obj().Pkg().Path() != "sync") {
				fields, params = append(fields, field.Name()+": "+hole), append(params, field.Type())
			}
		}
	}
	if len(fields) > 0 {
		text := "&" + w.typeName(t) + "{" + strings.Join(fields, ", ") + "}"
		functions = slices.Insert(functions, 0, w.template(text, params, types.NewPointer(t)))
	}
	return functions
}

// A collector gathers the functions that make the arguments for one type under test.
type collector struct {
	*Writer
	tested   *types.Named
	supplied []*types.Func // constructors that the user has written
	seen     map[string]bool
	makers   []*Function
}

// Makers returns the functions that make what some others need as arguments, and what the methods of a type do. That
// includes the methods of their results. written are functions of the tests that may make values too.
func (w *Writer) Makers(t types.Type, others []*Function, written []*types.Func) []*Function {
	c := &collector{Writer: w, tested: typecheck.Named(t), supplied: written, seen: map[string]bool{}}
	for _, f := range others {
		c.needAll(f.params, 0)
	}
	for _, method := range typecheck.Methods(t) {
		c.needAll(w.paramsOf(method), 0)
	}
	for _, handle := range Handles(t) {
		for _, method := range typecheck.Methods(handle) {
			c.needAll(w.paramsOf(method), maxDepth-1)
		}
	}
	return c.makers
}

// Handles returns the other types of its package that the methods of t return.
func Handles(t types.Type) (handles []*types.Named) {
	own := typecheck.Named(t)
	for _, method := range typecheck.Methods(t) {
		if own == nil || method.Signature().Results().Len() == 0 {
			continue
		}
		result := typecheck.Named(method.Signature().Results().At(0).Type())
		isSame := func(other *types.Named) bool { return other.Obj() == result.Obj() }
		if result != nil && result.Obj().Pkg() == own.Obj().Pkg() && !isSame(own) && !slices.ContainsFunc(handles, isSame) {
			handles = append(handles, result)
		}
	}
	return handles
}

// wellKnown are the types whose values package calls has.
var wellKnown = []string{
	"context.Context", "time.Duration", "time.Time", "error", "io.Reader", "io.Writer", "*testing.T",
}

func (c *collector) needAll(list []types.Type, depth int) {
	for _, t := range list {
		c.need(t, depth)
	}
}

func (c *collector) need(t types.Type, depth int) {
	t = types.Unalias(t)
	key := t.String()
	if c.seen[key] || depth > maxDepth || len(c.makers) > maxMakers || slices.Contains(wellKnown, key) || c.isTested(t) {
		return
	}
	c.seen[key] = true
	made := c.makersOf(t)
	c.makers = append(c.makers, made...)
	for _, f := range made {
		c.needAll(f.params, depth+1)
	}
	switch u := t.Underlying().(type) {
	case *types.Map:
		c.needAll([]types.Type{u.Key(), u.Elem()}, depth)
	case typecheck.Container:
		c.need(u.Elem(), depth)
	case *types.Signature:
		c.needAll(typesOf(u.Results()), depth+1)
	case *types.Struct:
		for field := range u.Fields() {
			if field.Exported() && c.isInModule(field.Pkg()) {
				c.need(field.Type(), depth+1)
			}
		}
	case *types.Interface:
		if u.NumMethods() > 0 && (len(made) == 0 || !isSealed(u)) {
			c.makers = append(c.makers, c.stub(t))
			for method := range u.Methods() {
				c.needAll(typesOf(method.Signature().Results()), depth+2)
			}
		}
	}
}

func (c *collector) isTested(t types.Type) bool {
	named := typecheck.Named(t)
	return named != nil && c.tested != nil && named.Obj() == c.tested.Obj()
}

func (w *Writer) isInModule(p *types.Package) bool {
	return p != nil && (p == w.module[0].Package || w.loader.Listed[p.Path()].Module.Main)
}

// isSealed reports whether only its own package can implement an interface, as is usual for options.
func isSealed(t *types.Interface) bool {
	return slices.ContainsFunc(slices.Collect(t.Methods()), func(m *types.Func) bool { return !m.Exported() })
}

// makersOf returns what the module offers as values of type t.
func (c *collector) makersOf(t types.Type) (made []*Function) {
	named := typecheck.Named(t)
	if !c.mayHaveMakers(t) {
		return nil
	}
	implementations := 0
	methods, _ := t.Underlying().(*types.Interface)
	fits := func(result types.Type) bool {
		if types.Identical(result, t) {
			return true
		}
		if methods == nil || c.isTested(result) || !types.Implements(result, methods) {
			return false
		}
		implementations++
		return implementations <= maxImplementations || isSealed(methods)
	}
	for _, object := range c.candidates(named, methods != nil) {
		if f := c.makerOf(object, t, fits); f != nil && len(made) < maxMakersOfType {
			made = append(made, f)
		}
	}
	// A method that returns its receiver's type is a step of a builder.
	if named != nil && methods == nil && len(made) > 0 && c.isInModule(named.Obj().Pkg()) {
		for _, m := range typecheck.Methods(t) {
			if results := m.Signature().Results(); results.Len() == 1 && types.Identical(results.At(0).Type(), t) &&
				len(made) < maxMakersOfType {
				made = append(made, c.Method(t, m))
			}
		}
	}
	return made
}

// mayHaveMakers reports whether a type says enough about a value that any function which returns it will do.
func (c *collector) mayHaveMakers(t types.Type) bool {
	if methods, ok := t.Underlying().(*types.Interface); ok {
		return methods.NumMethods() > 0
	}
	if signature, ok := t.(*types.Signature); ok { // as in func(*Config)
		return slices.ContainsFunc(typesOf(signature.Params()), func(param types.Type) bool {
			named := typecheck.Named(param)
			return named != nil && c.isInModule(named.Obj().Pkg())
		})
	}
	return typecheck.Named(t) != nil
}

// candidates returns the objects that may make a value of a type, which may have no name. Of another module those are
// only the functions without parameters that return an opaque struct, such as slog.Default.
func (c *collector) candidates(named *types.Named, isInterface bool) (objects []types.Object) {
	for _, fn := range c.supplied {
		objects = append(objects, fn)
	}
	add := func(p *types.Package, keep func(types.Object) bool) {
		for _, name := range p.Scope().Names() {
			if object := p.Scope().Lookup(name); ast.IsExported(name) && !c.loader.IsInTest(object.Pos()) && keep(object) {
				objects = append(objects, object)
			}
		}
	}
	for i, p := range c.module {
		if i == 0 || isInterface || named != nil && named.Obj().Pkg() == p.Package {
			add(p.Package, func(types.Object) bool { return true })
		}
	}
	if named == nil || c.isInModule(named.Obj().Pkg()) {
		return objects
	}
	s, ok := named.Underlying().(*types.Struct)
	if ok && !slices.ContainsFunc(slices.Collect(s.Fields()), (*types.Var).Exported) {
		add(named.Obj().Pkg(), func(object types.Object) bool {
			fn, ok := object.(*types.Func)
			return ok && fn.Signature().Params().Len() == 0
		})
	}
	return objects
}

// makerOf returns a function that gives the value of an object, or nil if the type of that does not fit.
func (c *collector) makerOf(object types.Object, t types.Type, fits func(types.Type) bool) *Function {
	switch object := object.(type) {
	case *types.Func:
		if object.Signature().Results().Len() == 0 {
			return nil
		}
		if signature, _ := instantiate(object, t, c.module[0].Package); signature != nil &&
			fits(signature.Results().At(0).Type()) {
			return c.Instantiate(object, t)
		}
	case *types.TypeName:
		if s, ok := object.Type().Underlying().(*types.Struct); ok && s.NumFields() == 0 && types.IsInterface(t) &&
			!isGeneric(object.Type()) && fits(types.NewPointer(object.Type())) {
			return c.template("new("+c.nameOf(object)+")", nil, t)
		}
	default: // A constant, or a variable whose copy shares no state with it.
		_, isPointer := object.Type().Underlying().(*types.Pointer)
		if !isPointer && !types.IsInterface(t) && types.Identical(object.Type(), t) {
			return c.template(c.nameOf(object), nil, t)
		}
	}
	return nil
}

// stubField is the name that the file gives to calls.Stub.
const stubField = "gyreStub"

// stub returns a function that turns a calls.Stub into an implementation of an interface.
func (w *Writer) stub(t types.Type) *Function {
	if f := w.stubs[t.String()]; f != nil {
		return f
	}
	name := fmt.Sprint(stubField, len(w.stubs))
	declaration := fmt.Sprintf("type %s struct{ gyre %s }\n", name, stubField)
	for method := range t.Underlying().(*types.Interface).Methods() {
		signature := method.Signature()
		var params, results, addresses []string
		for i, t := range typesOf(signature.Params()) {
			params = append(params, fmt.Sprint("gyre", i, " ", w.typeName(t)))
			if signature.Variadic() && i == signature.Params().Len()-1 {
				params[i] = strings.Replace(params[i], "[]", "...", 1)
			}
		}
		for i, t := range typesOf(signature.Results()) {
			results = append(results, fmt.Sprint("gyreResult", i, " ", w.typeName(t)))
			addresses = append(addresses, fmt.Sprint("&gyreResult", i))
		}
		body := fmt.Sprintf("gyre.gyre.Call(%s); return", strings.Join(addresses, ", "))
		// Package io says what these must return.
		switch shape := fmt.Sprint(method.Name(), typesOf(signature.Params()), typesOf(signature.Results())); shape {
		case "Read[[]byte] [int error]":
			body = strings.Replace(body, "Call", "End", 1)
		case "Write[[]byte] [int error]":
			body = "gyre.gyre.Call(&gyreResult1); return len(gyre0), gyreResult1"
		}
		declaration += fmt.Sprintf("func (gyre %s) %s(%s) (%s) { %s }\n", name, method.Name(), strings.Join(params, ", "),
			strings.Join(results, ", "), body)
	}
	value := fmt.Sprintf("func(gyre %s) %s { return %s{gyre} }", stubField, w.typeName(t), name)
	w.stubs[t.String()] = w.finish(&Function{IsStub: true, Value: value, declaration: declaration, result: t})
	return w.stubs[t.String()]
}
