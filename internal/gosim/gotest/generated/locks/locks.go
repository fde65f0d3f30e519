// Package locks finds out from the source which fields are used under a lock, and which methods write them.
//
// It finds no bugs: that takes a run. It only says which field a data race is about, and which methods merely configure
// an instance. So it is content with knowing that some lock is held, as the statements before an access suggest.
package locks

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"

	"gyre/internal/gosim/gotest/generated/typecheck"
)

// A Field is a field of a struct, or a variable of a package.
type Field struct {
	Package, Name string // as in cache and Cache.items
	GuardedAt     string // a position at which it is used under a lock or atomically; empty if there is none
	// ChangesInBackground means that a goroutine writes it which the package itself starts.
	ChangesInBackground bool
	MayHoldFunction     bool // by its type, directly or through pointers and containers

	besideLock bool               // its struct has a lock, an atomic value or a channel
	writers    map[*function]bool // the entry points that may write it
}

// An accessKind says what an expression does to a field. Later kinds are more certain to change it.
type accessKind int

const (
	reads       accessKind = iota
	callsMethod            // of the field's value
	updates                // it writes a part, or what depends on the old value
	overwrites
)

type access struct {
	field   *Field
	kind    accessKind
	guarded bool
	at      string
}

// A function is a declared function with the function literals in it, or what a go statement starts.
type function struct {
	accesses []access
	calls    []call

	isEntry, isBackground bool // it is an exported method, or a goroutine begins with it
	locks, usesAtomics    bool
	hasOtherEffects       bool // it synchronizes, starts a goroutine, or passes a field to code that is not known
	acquires, releases    bool // it returns with a lock that it has acquired, or without one that it was called with
	runsUnderLock         bool // some caller holds a lock
}

type call struct {
	callee  *function
	guarded bool
}

// A line is what is known about a line of source.
type line struct {
	accesses []access // also those through local variables
	guarded  bool
}

// An Analysis describes a package and the packages of its module that it imports. Its methods only read it.
type Analysis struct {
	fields    map[*types.Var]*Field
	functions map[*types.Func]*function
	all       []*function
	lines     map[string]*line // by absolute position, as file:line
}

// Analyze analyzes the files of some packages, except for their tests.
func Analyze(l *typecheck.Loader, packages []*typecheck.Package) *Analysis {
	a := &Analysis{fields: map[*types.Var]*Field{}, functions: map[*types.Func]*function{}}
	s := &scanner{Analysis: a, loader: l, methodsNamed: map[string][]*types.Func{}}
	var bodies []func()
	for _, p := range packages {
		a.addFields(p.Package)
		for _, file := range p.Syntax {
			for _, d := range file.Decls {
				decl, _ := d.(*ast.FuncDecl)
				if decl == nil || decl.Body == nil || l.IsInTest(decl.Pos()) {
					continue
				}
				if object, ok := p.Info.Defs[decl.Name].(*types.Func); ok {
					fn := s.declare(object)
					bodies = append(bodies, func() { s.scanFunction(fn, decl.Body, p.Info) })
				}
			}
		}
	}
	declared := slices.Clip(a.all)
	for range 2 { // The first pass finds the functions that lock or unlock for their callers.
		a.all, a.lines = declared, map[string]*line{}
		for _, scan := range bodies {
			scan()
		}
	}
	a.findGuards()
	a.findWriters()
	return a
}

func (a *Analysis) addFields(p *types.Package) {
	var addStruct func(owner string, s *types.Struct)
	addStruct = func(owner string, s *types.Struct) {
		hasLock := slices.ContainsFunc(slices.Collect(s.Fields()), func(v *types.Var) bool { return Synchronizes(v.Type()) })
		for v := range s.Fields() {
			if a.fields[v] == nil {
				a.fields[v] = &Field{Package: p.Name(), Name: owner + "." + v.Name(), besideLock: hasLock,
					MayHoldFunction: mayHoldFunction(v.Type(), map[types.Type]bool{})}
			}
			if inner, ok := v.Type().(*types.Struct); ok {
				addStruct(owner+"."+v.Name(), inner)
			}
		}
	}
	for _, name := range p.Scope().Names() {
		object := p.Scope().Lookup(name)
		if v, ok := object.(*types.Var); ok {
			a.fields[v] = &Field{
				Package: p.Name(), Name: name, MayHoldFunction: mayHoldFunction(v.Type(), map[types.Type]bool{}),
			}
		}
		named, _ := object.Type().(*types.Named)
		if s, ok := object.Type().Underlying().(*types.Struct); ok && (named == nil || named.Obj() == object) {
			addStruct(name, s)
		}
	}
}

// Synchronizes reports whether a type is a lock, a condition, an atomic value, a sync.Map or a channel, or points to
// one.
func Synchronizes(t types.Type) bool {
	if c, ok := t.Underlying().(*types.Chan); ok {
		return c.Dir() == types.SendRecv
	}
	named := typecheck.Named(t)
	if named == nil || named.Obj().Pkg() == nil {
		return false
	}
	from, name := named.Obj().Pkg(), named.Obj().Name()
	return from.Name() == "atomic" || from.Path() == "sync" && (name == "Map" || name == "Cond") || isLock(named)
}

// isLock reports whether a type has the methods of sync.Locker.
func isLock(t types.Type) bool {
	has := func(name string) bool {
		object, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
		fn, ok := object.(*types.Func)
		return ok && fn.Signature().Params().Len() == 0
	}
	return has("Lock") && has("Unlock")
}

func (a *Analysis) findGuards() {
	underLock := new(function) // It makes all calls that are made under a lock.
	for _, fn := range a.all {
		for _, c := range fn.calls {
			if c.guarded {
				underLock.calls = append(underLock.calls, c)
			}
		}
	}
	for _, fn := range underLock.reachable() {
		fn.runsUnderLock = true
	}
	// A write under a lock says most about what its author has meant.
	for _, least := range []accessKind{updates, reads} {
		for _, fn := range a.all {
			for _, x := range fn.accesses {
				if (x.guarded || fn.runsUnderLock) && x.kind >= least {
					x.field.GuardedAt = cmp.Or(x.field.GuardedAt, x.at)
				}
			}
		}
	}
}

func (a *Analysis) findWriters() {
	for _, entry := range a.all {
		if !entry.isEntry && !entry.isBackground {
			continue
		}
		for _, fn := range entry.reachable() {
			for _, x := range fn.accesses {
				if x.kind < updates {
					continue
				}
				if x.field.writers == nil {
					x.field.writers = map[*function]bool{}
				}
				x.field.writers[entry] = true
				x.field.ChangesInBackground = x.field.ChangesInBackground || entry.isBackground
			}
		}
	}
}

// reachable returns fn and the functions that it may call, directly or not.
func (fn *function) reachable() []*function {
	all, seen := []*function{fn}, map[*function]bool{fn: true}
	for i := 0; i < len(all); i++ {
		for _, c := range all[i].calls {
			if !seen[c.callee] {
				all, seen[c.callee] = append(all, c.callee), true
			}
		}
	}
	return all
}

// Configures reports whether some methods, which implement the same one, are configuration. That is so if they only
// overwrite fields, without reading them, that are guarded nowhere and that no other method writes.
func (a *Analysis) Configures(methods ...*types.Func) bool {
	written, used := map[*Field]bool{}, map[*Field]bool{}
	for _, method := range methods {
		entry := a.functions[method.Origin()]
		if entry == nil {
			return false
		}
		for _, fn := range entry.reachable() {
			if fn.hasOtherEffects {
				return false
			}
			for _, x := range fn.accesses {
				if x.kind == updates {
					return false
				}
				written[x.field], used[x.field] = written[x.field] || x.kind == overwrites, used[x.field] || x.kind < updates
			}
		}
	}
	configures := false
	for field, isWritten := range written {
		if isWritten && (used[field] || field.GuardedAt != "" || len(field.writers) > 1) {
			return false
		}
		configures = configures || isWritten
	}
	return configures
}

// UsesAtomics reports whether a method passes the address of a field to package atomic.
func (a *Analysis) UsesAtomics(method *types.Func) bool {
	fn := a.functions[method.Origin()]
	return fn != nil && fn.usesAtomics
}

// Uses reports whether a method may use a field.
func (a *Analysis) Uses(method *types.Func, field *Field) bool {
	entry := a.functions[method.Origin()]
	return entry != nil && slices.ContainsFunc(entry.reachable(), func(fn *function) bool {
		return slices.ContainsFunc(fn.accesses, func(x access) bool { return x.field == field })
	})
}

// Mentions reports whether the lines of a stack use a field.
func (a *Analysis) Mentions(stack []string, field *Field) bool {
	_, ok := a.mentions(stack)[field]
	return ok
}

// HoldsLock reports whether some function of a stack holds a lock.
func (a *Analysis) HoldsLock(stack []string) bool {
	return slices.ContainsFunc(stack, func(at string) bool { return a.lines[at] != nil && a.lines[at].guarded })
}

// A mention is the use of a field in a stack that is most likely to change it.
type mention struct {
	kind  accessKind
	depth int
}

func (a *Analysis) mentions(stack []string) map[*Field]mention {
	all := map[*Field]mention{}
	for depth, at := range stack {
		if a.lines[at] == nil {
			continue
		}
		for _, x := range a.lines[at].accesses {
			kind := min(x.kind, updates)
			if depth > 0 { // A caller assigns only after the call.
				kind = min(kind, callsMethod)
			}
			if earlier, ok := all[x.field]; !ok || kind > earlier.kind {
				all[x.field] = mention{kind, depth}
			}
		}
	}
	return all
}

// RacedField returns the field on which two stacks race, or nil if that is not known. Their positions are absolute, and
// the innermost comes first.
//
// If the accesses are inside a container without a lock, such as a list, it is the field that holds the container.
func (a *Analysis) RacedField(one, other []string) *Field {
	type candidate struct {
		field *Field
		rank  []int
	}
	rank := func(isSo bool) int { return map[bool]int{true: 1}[isSo] }
	var candidates []candidate
	first, second := a.mentions(one), a.mentions(other)
	for _, pair := range [][2]map[*Field]mention{{first, second}, {second, first}} {
		for field, x := range pair[0] {
			y, isCommon := pair[1][field]
			if x.kind == updates || isCommon && x.kind == callsMethod || isCommon && x.depth+y.depth == 0 {
				candidates = append(candidates, candidate{field, []int{
					rank(isCommon && x.kind > reads), rank(x.kind > reads), rank(field.besideLock), int(x.kind), -x.depth - y.depth,
				}})
			}
		}
	}
	if len(candidates) == 0 {
		return nil
	}
	return slices.MaxFunc(candidates, func(x, y candidate) int {
		return cmp.Or(slices.Compare(x.rank, y.rank), cmp.Compare(y.field.Name, x.field.Name),
			cmp.Compare(y.field.Package, x.field.Package))
	}).field
}

// mayHoldFunction reports whether a function can be reached from a value of type t. seen has the types on the way.
func mayHoldFunction(t types.Type, seen map[types.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t := t.Underlying().(type) {
	case *types.Basic:
		return t.Kind() == types.UnsafePointer
	case *types.Map:
		return mayHoldFunction(t.Key(), seen) || mayHoldFunction(t.Elem(), seen)
	case typecheck.Container:
		return mayHoldFunction(t.Elem(), seen)
	case *types.Struct:
		return slices.ContainsFunc(slices.Collect(t.Fields()), func(v *types.Var) bool {
			return mayHoldFunction(v.Type(), seen)
		})
	}
	return true // a function or an interface
}
