package scaffold

import (
	"cmp"
	"go/ast"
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
}

var (
	registersMethod = regexp.MustCompile(`^(?i:(get|post|put|patch|delete))$`)
	registersPath   = regexp.MustCompile(`^(Handle|HandleFunc|Handler|HandlerFunc|Method|MethodFunc|Any|All|To|Add)$`)
	routePattern    = regexp.MustCompile(`^(?:([A-Z]+) +)?(/[\w./{}<>:*$@~-]*)$`)
	// needsMore matches the paths that have parameters, that do not answer at once, or that end something.
	needsMore = regexp.MustCompile(`[{<:*]|(?i)\b(debug|ws|websocket|stream|sse|watch|shutdown|quit|exit|logout)\b`)
)

// isSimple reports whether a client can request the route without knowing more about the service.
func (r route) isSimple() bool { return r.method == "GET" && !needsMore.MatchString(r.path) }

// routes returns the routes that a command registers with net/http or a router such as chi, gin, echo or gorilla/mux.
func (c *command) routes() []route {
	f := routeFinder{command: c, functions: map[string][]*ast.FuncDecl{}, groups: map[*ast.FuncDecl]map[string]string{}}
	for _, file := range c.files {
		for _, declaration := range file.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok {
				for _, name := range []string{function.Name.Name, file.Name.Name + "." + function.Name.Name} {
					f.functions[name] = append(f.functions[name], function)
				}
			}
		}
	}
	// Each pass follows the groups of routes into one more level of calls.
	const passes = 3
	for range passes {
		f.found = nil
		for function := range nodes[*ast.FuncDecl](c) {
			prefixes := map[string]string{}
			maps.Copy(prefixes, f.groups[function])
			f.search(function, prefixes)
		}
	}
	slices.SortStableFunc(f.found, func(a, b route) int {
		return cmp.Or(cmp.Compare(a.path, b.path), cmp.Compare(a.method, b.method))
	})
	return slices.CompactFunc(f.found, func(a, b route) bool { return a.method == b.method && a.path == b.path })
}

type routeFinder struct {
	*command
	functions map[string][]*ast.FuncDecl          // by their names, with and without that of the package
	groups    map[*ast.FuncDecl]map[string]string // the prefixes of the parameters that are groups of routes
	found     []route
}

// passGroups records the prefixes of the groups of routes that a call passes to a function of the module.
func (f *routeFinder) passGroups(call *ast.CallExpr, prefixes map[string]string) {
	callees := f.functions[types.ExprString(call.Fun)]
	if len(callees) == 0 {
		callees = f.functions[lastName(call.Fun)]
	}
	if len(callees) != 1 {
		return
	}
	var parameters []*ast.Ident
	for _, field := range callees[0].Type.Params.List {
		parameters = append(parameters, field.Names...)
	}
	for i, arg := range call.Args[:min(len(call.Args), len(parameters))] {
		if prefix := f.prefix(arg, prefixes); prefix != "" {
			if f.groups[callees[0]] == nil {
				f.groups[callees[0]] = map[string]string{}
			}
			f.groups[callees[0]][parameters[i].Name] = prefix
		}
	}
}

// search adds the routes below a node. prefixes has the path of each variable that is a group of routes.
func (f *routeFinder) search(in ast.Node, prefixes map[string]string) {
	ast.Inspect(in, func(n ast.Node) bool {
		if assignment, ok := n.(*ast.AssignStmt); ok && lastName(assignment.Lhs[0]) != "" {
			prefixes[lastName(assignment.Lhs[0])] = f.prefix(assignment.Rhs[0], prefixes)
		}
		call, isCall := n.(*ast.CallExpr)
		if !isCall || len(call.Args) == 0 {
			return true
		}
		f.passGroups(call, prefixes)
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
		// gorilla/mux names the method afterwards: r.HandleFunc("/users", create).Methods("POST")
		if inner, isChained := method.X.(*ast.CallExpr); isChained && method.Sel.Name == "Methods" {
			f.add(inner, f.httpMethod(call.Args[0]), prefixes)
			return false
		}
		f.add(call, "", prefixes)
		return true
	})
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
	prefix, text := f.prefix(selector.X, prefixes), strings.TrimSuffix(f.text(pattern), "{$}")
	if _, isLiteral := pattern.(*ast.BasicLit); isLiteral && text == "" && prefix != "" {
		prefix, text = "", prefix
	}
	if parts := routePattern.FindStringSubmatch(text); parts != nil {
		path := strings.TrimSuffix(prefix, "/") + parts[2]
		if routePattern.MatchString(path) {
			f.found = append(f.found, route{cmp.Or(parts[1], method, "GET"), path, call.Args[len(call.Args)-1]})
		}
	}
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
	if slices.Contains([]string{"Group", "Route", "PathPrefix"}, method.Sel.Name) && len(call.Args) > 0 {
		if more := strings.TrimPrefix(f.text(call.Args[0]), "/"); more != "" {
			return strings.TrimSuffix(prefix, "/") + "/" + more
		}
	}
	return prefix
}
