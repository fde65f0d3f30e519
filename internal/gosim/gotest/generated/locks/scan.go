package locks

import (
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"strconv"

	"gyre/internal/gosim/gotest/generated/typecheck"
)

// A scanner reads the statements of a function in the order of its source, and keeps track of the locks.
type scanner struct {
	*Analysis
	loader       *typecheck.Loader
	methodsNamed map[string][]*types.Func

	info    *types.Info
	fn      *function
	held    int                     // the number of locks
	unlocks int                     // how many of them are released by deferred calls
	aliases map[types.Object]*Field // the local variables that have got their values from fields
	fresh   map[types.Object]bool   // those that point to what the function has just made
}

func (s *scanner) declare(object *types.Func) *function {
	isMethod := object.Signature().Recv() != nil
	fn := &function{isEntry: isMethod && object.Exported()}
	s.functions[object], s.all = fn, append(s.all, fn)
	if isMethod {
		s.methodsNamed[object.Name()] = append(s.methodsNamed[object.Name()], object)
	}
	return fn
}

func (s *scanner) scanFunction(fn *function, body *ast.BlockStmt, info *types.Info) {
	s.info, s.fn, s.held, s.unlocks = info, fn, 0, 0
	s.aliases, s.fresh = map[types.Object]*Field{}, map[types.Object]bool{}
	fn.accesses, fn.calls = nil, nil
	for _, statement := range body.List {
		s.scan(statement)
	}
	fn.acquires, fn.releases = s.held > s.unlocks, s.held < 0
}

func (s *scanner) scan(n ast.Node) { ast.Inspect(n, s.visit) }

func (s *scanner) visit(n ast.Node) (descend bool) {
	switch n := n.(type) {
	case *ast.BlockStmt:
		s.block(n.List)
	case *ast.CaseClause:
		s.scanAll(n.List)
		s.block(n.Body)
	case *ast.CommClause:
		if n.Comm != nil {
			s.scan(n.Comm)
		}
		s.block(n.Body)
	case *ast.FuncLit:
		s.literal(n, 0)
	case *ast.AssignStmt:
		s.assignment(n)
	case *ast.RangeStmt:
		s.noteAlias(n.Value, n.X)
		return true
	case *ast.IncDecStmt:
		s.use(n.X, updates)
	case *ast.GoStmt:
		s.scanAll(n.Call.Args)
		s.background(n.Call.Fun)
	case *ast.DeferStmt:
		held := s.held
		s.call(n.Call)
		if _, isCallOfResult := n.Call.Fun.(*ast.CallExpr); isCallOfResult && s.held > held { // as in defer c.lock()()
			s.unlocks += s.held - held
		} else {
			s.held, s.unlocks = held, s.unlocks+max(0, held-s.held)
		}
	case *ast.CallExpr:
		s.call(n)
	case *ast.SendStmt:
		s.fn.hasOtherEffects = true
		return true
	case *ast.UnaryExpr:
		s.fn.hasOtherEffects = s.fn.hasOtherEffects || n.Op == token.ARROW
		return true
	case *ast.SelectorExpr, *ast.Ident:
		s.use(n.(ast.Expr), reads)
	default:
		return true
	}
	return false
}

func (s *scanner) scanAll(list []ast.Expr) {
	for _, e := range list {
		s.scan(e)
	}
}

// block scans a branch. What one that leaves does to the locks is of no concern to the statements after it.
func (s *scanner) block(list []ast.Stmt) {
	held := s.held
	for _, statement := range list {
		s.scan(statement)
	}
	if len(list) == 0 {
		return
	}
	switch last := list[len(list)-1].(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		s.held = held
	case *ast.ExprStmt:
		if c, ok := last.X.(*ast.CallExpr); ok && types.ExprString(c.Fun) == "panic" {
			s.held = held
		}
	}
}

// literal scans a function literal as if it were called at once, with so many more locks.
func (s *scanner) literal(n *ast.FuncLit, locks int) {
	held, unlocks := s.held, s.unlocks
	s.held += locks
	s.block(n.Body.List)
	s.held, s.unlocks = held, unlocks
}

// background scans a function that runs in a goroutine of its own.
func (s *scanner) background(started ast.Expr) {
	parent, held, unlocks := s.fn, s.held, s.unlocks
	parent.hasOtherEffects = true
	s.fn, s.held = &function{isBackground: true}, 0
	s.all = append(s.all, s.fn)
	fresh := s.fresh
	s.fresh = map[types.Object]bool{} // What the parent has made is shared now.
	s.call(&ast.CallExpr{Fun: started})
	s.fn, s.held, s.unlocks, s.fresh = parent, held, unlocks, fresh
}

func (s *scanner) assignment(n *ast.AssignStmt) {
	s.scanAll(n.Rhs)
	for i, target := range n.Lhs {
		if i < len(n.Rhs) {
			s.noteAlias(target, n.Rhs[i])
		}
		if name, ok := target.(*ast.Ident); ok && s.fieldOf(name) == nil {
			continue
		}
		if n.Tok == token.ASSIGN {
			s.use(target, overwrites)
		} else {
			s.use(target, updates)
		}
		if i < len(n.Rhs) {
			s.noteLiteral(target, n.Rhs[i])
		}
	}
}

// noteLiteral makes the further lines of a literal that is assigned to a field stand for that field. They write what
// other goroutines will reach through it.
func (s *scanner) noteLiteral(target, value ast.Expr) {
	if address, ok := value.(*ast.UnaryExpr); ok {
		value = address.X
	}
	literal, isLiteral := value.(*ast.CompositeLit)
	field := s.fieldOf(target)
	if !isLiteral || field == nil {
		return
	}
	ast.Inspect(literal, func(n ast.Node) bool {
		if part, ok := n.(*ast.CompositeLit); ok {
			for _, element := range part.Elts {
				at, _ := s.lineOf(element)
				at.accesses = append(at.accesses, access{field: field, kind: overwrites})
			}
		}
		_, isFunction := n.(*ast.FuncLit)
		return !isFunction
	})
}

// noteAlias notes where the value of a local variable comes from.
func (s *scanner) noteAlias(variable, value ast.Expr) {
	name, ok := variable.(*ast.Ident)
	if !ok || s.info.Defs[name] == nil {
		return
	}
	switch v := ast.Unparen(value).(type) {
	case *ast.IndexExpr:
		s.noteAlias(variable, v.X)
	case *ast.SliceExpr:
		s.noteAlias(variable, v.X)
	case *ast.UnaryExpr:
		s.noteAlias(variable, v.X)
	case *ast.CompositeLit:
		s.fresh[s.info.Defs[name]] = true
	case *ast.CallExpr:
		s.fresh[s.info.Defs[name]] = types.ExprString(v.Fun) == "new"
	default:
		s.aliases[s.info.Defs[name]] = s.fieldOf(v)
	}
}

// fieldOf returns the field that an expression names, or nil.
func (s *scanner) fieldOf(e ast.Expr) *Field {
	if selector, ok := e.(*ast.SelectorExpr); ok {
		e = selector.Sel
	}
	name, _ := e.(*ast.Ident)
	if v, ok := s.info.Uses[name].(*types.Var); ok {
		return s.fields[v.Origin()]
	}
	return nil
}

// use records what is done to the value of an expression.
func (s *scanner) use(e ast.Expr, kind accessKind) {
	part := reads // what that means for the container of the value
	if kind >= updates {
		part = updates
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.IndexExpr:
		s.scan(e.Index)
		s.use(e.X, part)
	case *ast.StarExpr:
		s.use(e.X, part)
		if named := typecheck.Named(s.typeOf(e)); named != nil && kind >= updates {
			s.useAllFields(named, e)
		}
	case *ast.SelectorExpr:
		if field := s.fieldOf(e); field != nil {
			s.record(e.Sel, field, kind, !s.isPrivate(e.X))
			part = reads
		}
		s.use(e.X, part)
	case *ast.Ident:
		if field := s.fieldOf(e); field != nil {
			s.record(e, field, kind, true)
		} else if field := s.aliases[s.info.Uses[e]]; field != nil {
			s.record(e, field, part, false)
		}
	default:
		s.scan(e)
	}
}

func (s *scanner) useAllFields(named *types.Named, e *ast.StarExpr) {
	if fields, ok := named.Origin().Underlying().(*types.Struct); ok {
		for v := range fields.Fields() {
			if field := s.fields[v]; field != nil {
				s.record(e, field, overwrites, !s.isPrivate(e.X))
			}
		}
	}
}

func (s *scanner) typeOf(e ast.Expr) types.Type {
	if t := s.info.TypeOf(e); t != nil {
		return t
	}
	return types.Typ[types.Invalid]
}

// isPrivate reports whether an expression is a local variable that no other goroutine can see yet.
func (s *scanner) isPrivate(e ast.Expr) bool {
	name, ok := e.(*ast.Ident)
	if !ok || s.fieldOf(name) != nil {
		return false
	}
	_, isCopy := s.typeOf(name).Underlying().(*types.Struct)
	return isCopy || s.fresh[s.info.Uses[name]]
}

// lineOf returns the line of n, and its position.
func (s *scanner) lineOf(n ast.Node) (*line, string) {
	position := s.loader.Positions.Position(n.Pos())
	at := filepath.Clean(position.Filename) + ":" + strconv.Itoa(position.Line)
	if s.lines[at] == nil {
		s.lines[at] = &line{}
	}
	s.lines[at].guarded = s.lines[at].guarded || s.held > 0
	return s.lines[at], at
}

// record adds an access to its line and, if it counts as one to shared memory, to its function.
func (s *scanner) record(n ast.Node, field *Field, kind accessKind, counts bool) {
	l, at := s.lineOf(n)
	x := access{field, kind, s.held > 0, at}
	l.accesses = append(l.accesses, x)
	if counts {
		s.fn.accesses = append(s.fn.accesses, x)
	}
}

func (s *scanner) call(n *ast.CallExpr) {
	s.lineOf(n)
	object, receiver := s.calleeOf(n)
	callee, _ := object.(*types.Func)
	from := ""
	if callee != nil && callee.Pkg() != nil {
		from = callee.Pkg().Path()
	}
	known := s.targetsOf(callee)
	switch {
	case receiver != nil && (from == "sync" || Synchronizes(s.typeOf(receiver)) && known == nil):
		s.use(receiver, reads)
		s.fn.hasOtherEffects = true
	case receiver != nil:
		s.use(receiver, callsMethod)
		s.fn.hasOtherEffects = s.fn.hasOtherEffects || known == nil && s.fieldOf(ast.Unparen(receiver)) != nil
	default:
		s.scan(n.Fun)
	}
	// A function that locks is taken to call its arguments under its lock.
	locks := from == "sync" && callee.Name() == "Do" || len(known) == 1 && known[0].locks
	for i, arg := range n.Args {
		literal, _ := arg.(*ast.FuncLit)
		_, isBuiltin := object.(*types.Builtin)
		switch {
		case from == "time" && callee.Name() == "AfterFunc" && i == 1, from == "sync" && callee.Name() == "Go":
			s.background(arg)
		case literal != nil && locks:
			s.literal(literal, 1)
		case isBuiltin && i == 0 && (object.Name() == "delete" || object.Name() == "clear" || object.Name() == "copy"):
			s.use(arg, updates)
		default:
			s.argument(arg, from != "" && receiver == nil && callee.Pkg().Name() == "atomic")
		}
	}
	s.fn.hasOtherEffects = s.fn.hasOtherEffects || object != nil && object == types.Universe.Lookup("close")
	for _, target := range known {
		s.fn.calls = append(s.fn.calls, call{target, s.held > 0})
	}
	s.followLocks(callee, receiver, known)
}

// argument scans an argument of a call, which may write through a pointer.
func (s *scanner) argument(arg ast.Expr, isAtomic bool) {
	address, ok := ast.Unparen(arg).(*ast.UnaryExpr)
	switch {
	case !ok || address.Op != token.AND:
		s.scan(arg)
	case isAtomic:
		s.fn.usesAtomics, s.fn.hasOtherEffects = true, true
		s.held++
		s.use(address.X, updates)
		s.held--
	default:
		s.use(address.X, updates)
	}
}

// followLocks accounts for a call that acquires or releases a lock.
func (s *scanner) followLocks(callee *types.Func, receiver ast.Expr, known []*function) {
	name := ""
	if callee != nil && receiver != nil && isLock(s.typeOf(receiver)) {
		name = callee.Name()
	}
	switch {
	case name == "Lock", name == "RLock", name == "TryLock", name == "TryRLock", len(known) == 1 && known[0].acquires:
		s.held = max(s.held, 0) + 1
		s.fn.locks, s.fn.hasOtherEffects = true, true
	case name == "Unlock", name == "RUnlock", len(known) == 1 && known[0].releases:
		s.held = max(s.held, 0) - 1
	}
}

// calleeOf returns what a call names, if anything, and the receiver if that is a method.
func (s *scanner) calleeOf(n *ast.CallExpr) (callee types.Object, receiver ast.Expr) {
	switch fun := typecheck.Undecorated(n.Fun).(type) {
	case *ast.Ident:
		return s.info.Uses[fun], nil
	case *ast.SelectorExpr:
		if selection := s.info.Selections[fun]; selection != nil && selection.Kind() == types.MethodVal {
			return selection.Obj(), fun.X
		}
		return s.info.Uses[fun.Sel], nil
	}
	return nil, nil
}

// targetsOf returns the functions of the module that a call may run.
func (s *scanner) targetsOf(callee *types.Func) (targets []*function) {
	if callee == nil {
		return nil
	}
	if fn := s.functions[callee.Origin()]; fn != nil {
		return []*function{fn}
	}
	// An interface of another module, such as io.Closer, says too little about what stands behind it.
	receiver := callee.Signature().Recv()
	if receiver == nil || callee.Pkg() == nil || !s.loader.Listed[callee.Pkg().Path()].Module.Main {
		return nil
	}
	for _, method := range s.methodsNamed[callee.Name()] {
		if MayImplement(method.Signature().Recv().Type(), receiver.Type()) {
			targets = append(targets, s.functions[method])
		}
	}
	return targets
}

// MayImplement reports whether a variable of type t has methods with all the names that an interface has. Unlike
// types.Implements, it needs no type arguments.
func MayImplement(t, interfaceType types.Type) bool {
	methods, ok := interfaceType.Underlying().(*types.Interface)
	if !ok {
		return false
	}
	for m := range methods.Methods() {
		if found, _, _ := types.LookupFieldOrMethod(t, true, m.Pkg(), m.Name()); found == nil {
			return false
		}
	}
	return true
}
