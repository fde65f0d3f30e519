package scaffold

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A route is an HTTP endpoint of a service.
type route struct {
	method, path string
	handler      ast.Expr
	call         ast.Node // that registers it, with its middleware, or nil
}

var (
	registersMethod = regexp.MustCompile(`^(?i:(get|post|put|patch|delete))$`)
	registersPath   = regexp.MustCompile(`^(Handle|HandleFunc|Handler|HandlerFunc|Method|MethodFunc|Any|All|To|Add)$`)
	routePattern    = regexp.MustCompile(`^(?:([A-Z]+) +)?(/(?:[\w./<>:*$@~-]|\{[!$-.0-~]*\})*)$`)
	// needsMore matches the paths that have parameters, that do not answer at once, or that end something.
	needsMore = regexp.MustCompile(`[{<:*]|(?i)\b(debug|ws|websocket|stream|sse|watch|shutdown|quit|exit|logout)\b`)
)

// isSimple reports whether a client can request the route without knowing more about the service.
func (r route) isSimple() bool {
	return r.method == "GET" && !needsMore.MatchString(r.path) && !strings.Contains(r.path, unknownSegment)
}

// routes returns the routes that a command registers with net/http or a router such as chi, gin, echo or gorilla/mux.
func (c *command) routes() []route {
	f := routeFinder{command: c, functions: map[string][]*ast.FuncDecl{}, groups: map[*ast.FuncDecl]map[string]string{}}
	for function := range nodes[*ast.FuncDecl](c) {
		f.functions[function.Name.Name] = append(f.functions[function.Name.Name], function)
	}
	// Each pass follows the groups of routes into one more level of calls.
	const passes = 3
	for range passes {
		f.found = nil
		for function := range nodes[*ast.FuncDecl](c) {
			prefixes := map[string]string{}
			maps.Copy(prefixes, f.groups[function])
			f.function = function
			f.search(function, prefixes)
		}
	}
	return sortRoutes(f.found)
}

// sortRoutes sorts routes by their paths, and keeps the first of those that are alike.
func sortRoutes(routes []route) []route {
	slices.SortStableFunc(routes, func(a, b route) int {
		return cmp.Or(cmp.Compare(a.path, b.path), cmp.Compare(a.method, b.method))
	})
	return slices.CompactFunc(routes, func(a, b route) bool { return a.method == b.method && a.path == b.path })
}

var (
	routeComment    = regexp.MustCompile(`(?im)^\s*@router\s+(/\S*)\s+\[(get|post|put|patch|delete)\]`)
	basePathComment = regexp.MustCompile(`(?im)^\s*@basePath\s+(/\S*)`)
)

// routesOf returns the routes of a command. If it registers none that writes, as with a router of its own, those count
// too that its comments describe for swag, the generator of OpenAPI documents.
func (m *module) routesOf(c *command) []route {
	routes := c.routes()
	if slices.ContainsFunc(routes, func(r route) bool { return isWritingRoute(r.method) }) {
		return routes
	}
	base := ""
	for _, file := range slices.Concat(m.packages["."], c.files) {
		for _, comment := range file.Comments {
			if found := basePathComment.FindStringSubmatch(comment.Text()); found != nil {
				base = strings.TrimSuffix(found[1], "/")
			}
		}
	}
	for function := range nodes[*ast.FuncDecl](c) {
		for _, found := range routeComment.FindAllStringSubmatch(function.Doc.Text(), -1) {
			if routePattern.MatchString(base + found[1]) {
				routes = append(routes, route{method: strings.ToUpper(found[2]), path: base + found[1], handler: function.Name})
			}
		}
	}
	return sortRoutes(routes)
}

type routeFinder struct {
	*command
	functions map[string][]*ast.FuncDecl          // by their names
	groups    map[*ast.FuncDecl]map[string]string // the prefixes of the parameters that are groups of routes
	function  *ast.FuncDecl                       // that is being searched
	found     []route
}

// mounted begins the keys of prefixes that say where a router is mounted: that of the variable whose name follows, or
// else any that the function makes.
const mounted = "mounted "

func (f *routeFinder) setGroup(function *ast.FuncDecl, name, prefix string) {
	if f.groups[function] == nil {
		f.groups[function] = map[string]string{}
	}
	f.groups[function][name] = prefix
}

// callee returns the function of the module that a call calls, or nil. A method of an interface or of an unknown
// type is taken for the only function with its name.
func (f *routeFinder) callee(call *ast.CallExpr) *ast.FuncDecl {
	if function, ok := f.declarationOf(call.Fun).(*ast.FuncDecl); ok {
		return function
	}
	callees := f.functions[lastName(call.Fun)]
	if len(callees) != 1 {
		return nil
	}
	return callees[0]
}

// noteMount records the prefix of a router that a call such as r.Mount("/users", users()) puts below a path.
func (f *routeFinder) noteMount(call *ast.CallExpr, prefixes map[string]string) {
	if name := lastName(call.Fun); name != "Mount" && name != "StripPrefix" || len(call.Args) != 2 {
		return
	}
	prefix := f.prefix(call, prefixes)
	if inner, isCall := call.Args[1].(*ast.CallExpr); !isCall {
		f.setGroup(f.function, mounted+types.ExprString(call.Args[1]), prefix)
	} else if callee := f.callee(inner); callee != nil {
		f.setGroup(callee, mounted, prefix)
	}
}

// passGroups records the prefixes of the groups of routes that a call passes to a function of the module.
func (f *routeFinder) passGroups(call *ast.CallExpr, prefixes map[string]string) {
	callee := f.callee(call)
	if callee == nil {
		return
	}
	var parameters []*ast.Ident
	for _, field := range callee.Type.Params.List {
		parameters = append(parameters, field.Names...)
	}
	for i, arg := range call.Args[:min(len(call.Args), len(parameters))] {
		if prefix := f.prefix(arg, prefixes); prefix != "" {
			f.setGroup(callee, parameters[i].Name, prefix)
		}
	}
}

// search adds the routes below a node. prefixes has the path of each variable that is a group of routes.
func (f *routeFinder) search(in ast.Node, prefixes map[string]string) {
	ast.Inspect(in, func(n ast.Node) bool {
		if assignment, ok := n.(*ast.AssignStmt); ok && lastName(assignment.Lhs[0]) != "" {
			name := lastName(assignment.Lhs[0])
			prefixes[name] = cmp.Or(prefixes[mounted+name], f.prefix(assignment.Rhs[0], prefixes))
		}
		call, isCall := n.(*ast.CallExpr)
		if !isCall || len(call.Args) == 0 {
			return true
		}
		f.passGroups(call, prefixes)
		f.noteMount(call, prefixes)
		method, isMethod := call.Fun.(*ast.SelectorExpr)
		if !isMethod {
			return true
		}
		// chi passes a group to a function: r.Route("/users", func(r chi.Router) {...})
		body, hasBody := call.Args[len(call.Args)-1].(*ast.FuncLit)
		if hasBody && (method.Sel.Name == "Route" || method.Sel.Name == "Group") {
			inner := maps.Clone(prefixes)
			for _, parameter := range body.Type.Params.List {
				for _, name := range parameter.Names {
					inner[name.Name] = f.prefix(call, prefixes)
				}
			}
			f.search(body, inner)
			return false
		}
		if f.addChain(call, prefixes) {
			return false
		}
		f.add(call, "", prefixes)
		return true
	})
}

// addChain adds the routes of a chain of calls as gorilla/mux has them, and reports whether call ends one:
//
//	r.HandleFunc("/users", create).Methods("POST")
//	r.Methods("PUT", "POST").Path("/users").HandlerFunc(create)
func (f *routeFinder) addChain(call *ast.CallExpr, prefixes map[string]string) bool {
	var methods []ast.Expr
	var handle *ast.CallExpr
	for link := call; link != nil; {
		method, isMethod := link.Fun.(*ast.SelectorExpr)
		if !isMethod {
			break
		}
		if method.Sel.Name == "Methods" {
			methods = link.Args
		} else if strings.HasPrefix(method.Sel.Name, "Handle") {
			handle = link
		}
		link, _ = method.X.(*ast.CallExpr)
	}
	if handle == nil || methods == nil {
		return false
	}
	for _, e := range methods {
		switch method, path := f.httpMethod(e), f.prefix(call, prefixes); {
		case method == "":
		case len(handle.Args) != 1:
			f.add(handle, method, prefixes)
		case routePattern.MatchString(path):
			f.found = append(f.found, route{method, path, handle.Args[0], handle})
		}
	}
	return true
}

// add adds the route that a call registers, if any.
func (f *routeFinder) add(call *ast.CallExpr, method string, prefixes map[string]string) {
	selector, isMethod := call.Fun.(*ast.SelectorExpr)
	if !isMethod || len(call.Args) < 2 {
		return
	}
	name, pattern := selector.Sel.Name, call.Args[0]
	switch {
	case registersMethod.MatchString(name):
		method = strings.ToUpper(name)
	case !registersPath.MatchString(name):
		return
	case len(call.Args) > 2 && f.httpMethod(pattern) != "":
		method, pattern = f.httpMethod(pattern), call.Args[1]
	}
	prefix, text := f.prefix(selector.X, prefixes), strings.TrimSuffix(f.patternOf(pattern), "{$}")
	if _, isLiteral := pattern.(*ast.BasicLit); isLiteral && text == "" && prefix != "" {
		prefix, text = "", prefix
	}
	parts := routePattern.FindStringSubmatch(text)
	if parts == nil {
		return
	}
	r := route{cmp.Or(parts[1], method), strings.TrimSuffix(prefix, "/") + parts[2], call.Args[len(call.Args)-1], call}
	switch {
	case !routePattern.MatchString(r.path):
	case r.method == "":
		f.found = append(f.found, f.splitByMethod(r)...)
	default:
		f.found = append(f.found, r)
	}
}

// unknownSegment stands in a path for a part that the service computes.
const unknownSegment = "RESOURCE"

var formatVerb = regexp.MustCompile(`%[sv]`)

// patternOf returns the pattern of a route, which may be formatted with fmt.Sprintf. An unknown prefix is left out.
func (f *routeFinder) patternOf(e ast.Expr) string {
	call, isCall := e.(*ast.CallExpr)
	if !isCall || lastName(call.Fun) != "Sprintf" || len(call.Args) == 0 {
		return f.text(e)
	}
	parts := formatVerb.Split(f.text(call.Args[0]), len(call.Args))
	pattern := strings.Join(parts[:min(len(parts), 1)], "")
	for i := 1; i < len(parts); i++ {
		value := f.text(call.Args[i])
		if strings.HasSuffix(pattern, "/") {
			value = cmp.Or(value, unknownSegment)
		}
		pattern += value + parts[i]
	}
	return pattern
}

// splitByMethod returns the routes of a handler that is registered for all methods, and may tell them apart itself. One
// that updates or deletes below a path such as /todos/ is taken to find an ID there.
func (f *routeFinder) splitByMethod(all route) (routes []route) {
	servesGet := true
	add := func(method ast.Expr, handler ast.Expr) {
		if name := f.httpMethod(method); name != "" {
			routes = append(routes, route{name, all.path, handler, all.call})
		}
	}
	if function := f.functionOf(all.handler); function != nil {
		for n := range ast.Preorder(function) {
			if test, ok := n.(*ast.BinaryExpr); ok && lastName(test.X) == "Method" && f.httpMethod(test.Y) != "" {
				servesGet = servesGet && test.Op == token.EQL
				add(test.Y, all.handler)
			}
			if choice, ok := n.(*ast.SwitchStmt); ok && lastName(choice.Tag) == "Method" {
				servesGet = false
				for _, clause := range choice.Body.List {
					for _, method := range clause.(*ast.CaseClause).List {
						add(method, cmp.Or(f.delegateOf(clause.(*ast.CaseClause)), all.handler))
					}
				}
			}
		}
	}
	if servesGet || len(routes) == 0 {
		routes = append(routes, route{"GET", all.path, all.handler, all.call})
	}
	changes := slices.ContainsFunc(routes, func(r route) bool { return r.method != "GET" && r.method != "POST" })
	for i, r := range routes {
		if changes && r.method != "POST" && r.path != "/" && strings.HasSuffix(r.path, "/") {
			routes[i].path += "{id}"
		}
	}
	return routes
}

// delegateOf returns the function of the module with whose call a clause begins, or nil.
func (f *routeFinder) delegateOf(clause *ast.CaseClause) ast.Expr {
	if len(clause.Body) == 0 {
		return nil
	}
	if statement, ok := clause.Body[0].(*ast.ExprStmt); ok {
		if call, ok := statement.X.(*ast.CallExpr); ok && f.functionOf(call.Fun) != nil {
			return call.Fun
		}
	}
	return nil
}

var methodName = regexp.MustCompile(`^(?:METHOD)?(GET|POST|PUT|PATCH|DELETE)\b`)

// httpMethod returns the method that an expression such as "POST" or http.MethodPost names, or "".
func (f *routeFinder) httpMethod(e ast.Expr) string {
	if found := methodName.FindStringSubmatch(strings.ToUpper(cmp.Or(f.text(e), lastName(e)))); found != nil {
		return found[1]
	}
	return ""
}

// prefix returns the path below which an expression such as api or r.Group("/v1") registers routes.
func (f *routeFinder) prefix(e ast.Expr, prefixes map[string]string) string {
	call, isCall := e.(*ast.CallExpr)
	if !isCall {
		return prefixes[lastName(e)]
	}
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	if !isMethod {
		return ""
	}
	prefix := f.prefix(method.X, prefixes)
	switch method.Sel.Name {
	case "NewRouter", "NewServeMux":
		return prefixes[mounted]
	case "Group", "Route", "Path", "PathPrefix", "Mount", "StripPrefix":
		if len(call.Args) > 0 && f.text(call.Args[0]) != "" {
			if more := strings.TrimPrefix(f.text(call.Args[0]), "/"); more != "" || prefix == "" {
				return strings.TrimSuffix(prefix, "/") + "/" + more
			}
		}
	}
	return prefix
}
