package scaffold

import (
	"cmp"
	"fmt"
	"go/ast"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// This file drafts the requests of a service from its routes. Each guess gets a TODO, which keeps it from blaming the
// service. Whether a request is a claim or is idempotent is never guessed.

var (
	healthCheck    = regexp.MustCompile(`/(health|read[iy]|ping$)`)
	loginRoute     = regexp.MustCompile(`(?i)/((log|sign)[-_]?in|sessions?|tokens?|auth(enticate|entication)?)/?$`)
	registerRoute  = regexp.MustCompile(`(?i)/(register|sign[-_]?up)/?$`)
	lastParameter  = regexp.MustCompile(`/(\{[^/]*\}|<[^/]*>|[:*][^/]+)/?$`)
	isWritingRoute = regexp.MustCompile(`^(POST|PUT)$`).MatchString
)

// A draft is a file of requests in the making.
type draft struct {
	*command
	routes  []route
	file    strings.Builder
	header  string // that a request needs after the login
	objects []string
}

func (d *draft) add(lines ...string) {
	for _, line := range lines {
		if line != "" {
			d.file.WriteString(line + "\n")
		}
	}
	d.file.WriteString("\n")
}

func (d *draft) find(method string, matches func(path string) bool) (route, bool) {
	i := slices.IndexFunc(d.routes, func(r route) bool { return r.method == method && matches(r.path) })
	if i < 0 {
		return route{}, false
	}
	return d.routes[i], true
}

// draftRequests returns the file of requests for the routes of a command.
func draftRequests(c *command, routes []route) File {
	const maxObjects, maxSimple = 3, 4 // Each request costs CPU time in every second of every run.
	// Health checks and short paths are the most likely to need no login.
	rank := func(r route) int {
		if healthCheck.MatchString(r.path) {
			return 0
		}
		return strings.Count(r.path, "/")
	}
	slices.SortStableFunc(routes, func(a, b route) int { return rank(a) - rank(b) })
	d := &draft{command: c, routes: routes}
	d.add("# Each client repeats these requests, which are in the format of Hurl. Gyre's docs/programs.md has the roles.")
	d.addLogin()
	for _, r := range routes {
		if len(d.objects) < maxObjects && isWritingRoute(r.method) {
			d.addObject(r)
		}
	}
	if len(d.objects) == 0 {
		d.add("# TODO: add a request that writes {{unique}}, and one that reads it back, as below.",
			"#   # gyre: write thing", "#   PUT {{service}}/things/{{unique}}", "#   HTTP 200",
			"#   # gyre: read thing", "#   GET {{service}}/things/{{unique}}", "#   HTTP 200")
	}
	simple := slices.DeleteFunc(slices.Clone(routes), func(r route) bool { return !r.isSimple() })
	if len(simple) == 0 {
		simple = []route{{path: "/"}}
	}
	for _, r := range simple[:min(len(simple), maxSimple)] {
		d.add("GET {{service}}" + r.path)
	}
	for _, r := range routes {
		fmt.Fprintln(&d.file, "# gyre: route", r.method, r.path)
	}
	summary := "has no write yet"
	if len(d.objects) > 0 {
		summary = "drafts writes and reads of " + strings.Join(d.objects, ", ")
	}
	return File{Path: requestsFile, Text: strings.TrimSpace(d.file.String()) + "\n", Summary: summary}
}

const succeeds = "HTTP *\n[Asserts]\nstatus < 400"

func (d *draft) addLogin() {
	isPlain := func(pattern *regexp.Regexp) func(string) bool {
		return func(path string) bool { return pattern.MatchString(path) && !strings.ContainsAny(path, "{<:*") }
	}
	login, ok := d.find("POST", isPlain(loginRoute))
	if !ok {
		return
	}
	if register, ok := d.find("POST", isPlain(registerRoute)); ok {
		d.add("# gyre: setup", "# TODO: check the body that creates a user.", "POST {{service}}"+register.path,
			d.guessBody(register, "gyreuser"), succeeds)
	}
	capture := "" // Without a token, the session is in a cookie.
	if len(d.literals(regexp.MustCompile(`(?i)^bearer ?$`))) > 0 || d.importsAny(regexp.MustCompile(`jwt|paseto`)) {
		d.header, capture = "Authorization: Bearer {{token}}", "[Captures]\n"+`token: jsonpath "$.token"`
	}
	d.add("# gyre: login", "# TODO: log in as a user that exists.", "POST {{service}}"+login.path,
		d.guessBody(login, "gyreuser"), succeeds, capture)
}

// addObject drafts a write, if the service has a route that reads its object back.
func (d *draft) addObject(write route) {
	collectionOf := func(path string) string { return strings.TrimSuffix(lastParameter.ReplaceAllString(path, ""), "/") }
	collection, namesObject := collectionOf(write.path), lastParameter.MatchString(write.path)
	name := strings.Trim(regexp.MustCompile(`[^a-z]+`).ReplaceAllString(strings.ToLower(path.Base(collection)), "_"), "_")
	name = cmp.Or(name, "thing")
	_, hasCreate := d.find("POST", func(path string) bool { return strings.TrimSuffix(path, "/") == collection })
	_, hasRead := d.find("GET", func(path string) bool {
		return lastParameter.MatchString(path) && collectionOf(path) == collection
	})
	list, hasList := d.find("GET", func(path string) bool { return strings.TrimSuffix(path, "/") == collection })
	if needsMore.MatchString(collection) || loginRoute.MatchString(collection) || registerRoute.MatchString(collection) ||
		namesObject && hasCreate || !hasRead && !hasList || slices.Contains(d.objects, name) {
		return
	}
	d.objects = append(d.objects, name)
	url, id, capture := write.path, "{{unique}}", ""
	if namesObject {
		url = collection + "/{{unique}}"
	} else if hasRead {
		id, capture = "{{id}}", "[Captures]\n"+`id: jsonpath "$.id"`
	}
	d.add("# gyre: write "+name, "# TODO: check the body, and what the response has.", write.method+" {{service}}"+url,
		d.header, d.guessBody(write, "{{unique}}"), succeeds, capture)
	if hasRead {
		d.add("# gyre: read "+name, "# TODO: check that this must find what was written.",
			"GET {{service}}"+collection+"/"+id, d.header, "HTTP 200", "[Asserts]", `body contains "{{unique}}"`)
		return
	}
	d.add("# gyre: list "+name, `# TODO: if the list is not paged, add "complete" to the role, so that a loss counts.`,
		"GET {{service}}"+list.path, d.header, "HTTP 200", "[Captures]", name+": body")
}

var (
	decodesBody = regexp.MustCompile(`(?i)decode|unmarshal|bind|bodyparser|json|parse|valid|^read`)
	readsForm   = regexp.MustCompile(`^(Post)?Form(Value)?$`)
	setByServer = regexp.MustCompile(`(?i)^(uu)?id$|^(creat|updat|delet)ed|^-$`)
	isFieldName = regexp.MustCompile(`^[\w-]+$`).MatchString
)

// guessBody returns a body for a route, from the struct that its handler decodes or the form that it reads. Texts are
// made from word. The body is empty if the handler seems to take none.
func (d *draft) guessBody(r route, word string) string {
	handler := d.functionOf(r.handler)
	for _, in := range []ast.Node{r.call, handler} {
		if fields := d.guessFields(d.typeArgumentIn(in), word); len(fields) > 0 {
			return "{" + strings.Join(fields, ", ") + "}"
		}
	}
	if handler == nil {
		return `{"name": "` + word + `"}`
	}
	var form []string
	body := ""
	for n := range ast.Preorder(handler) {
		if field, ok := n.(*ast.SelectorExpr); ok && field.Sel.Name == "Body" {
			body = `{"name": "` + word + `"}`
		}
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			continue
		}
		if key := d.text(call.Args[0]); readsForm.MatchString(lastName(call.Fun)) && isFieldName(key) {
			form = append(form, key+": "+guessText(key, word))
		}
		if decodesBody.MatchString(lastName(call.Fun)) {
			if fields := d.guessFields(d.structOf(handler, call.Args[len(call.Args)-1]), word); len(fields) > 0 {
				return "{" + strings.Join(fields, ", ") + "}"
			}
		}
	}
	if len(form) > 0 {
		return "[Form]\n" + strings.Join(slices.Compact(form), "\n")
	}
	return body
}

// typeArgumentIn returns the struct that a generic function below a node decodes, as in decode[Book](r), or nil.
func (d *draft) typeArgumentIn(in ast.Node) *ast.StructType {
	if in == nil {
		return nil
	}
	for n := range ast.Preorder(in) {
		if generic, ok := n.(*ast.IndexExpr); ok && decodesBody.MatchString(lastName(generic.X)) {
			return d.structIn(generic.Index)
		}
	}
	return nil
}

// functionOf returns the function of the module that an expression names, looking through calls of middleware.
func (d *draft) functionOf(e ast.Expr) ast.Node {
	switch e := e.(type) {
	case nil:
		return nil
	case *ast.FuncLit:
		return e
	case *ast.SelectorExpr:
		if inner, isCall := e.X.(*ast.CallExpr); isCall && e.Sel.Name == "ServeHTTP" {
			return d.functionOf(inner)
		}
	case *ast.CallExpr:
		for _, arg := range slices.Backward(e.Args) {
			if inner := d.functionOf(arg); inner != nil {
				return inner
			}
		}
		return d.functionOf(e.Fun)
	}
	var best ast.Node // Each layer may have a method of that name. The handler is the one that has a request.
	for function := range nodes[*ast.FuncDecl](d.command) {
		if function.Name.Name == lastName(e) && (best == nil || !mentionsHTTP(best) && mentionsHTTP(function)) {
			best = function
		}
	}
	return best
}

func mentionsHTTP(function ast.Node) bool {
	packages := []string{"http", "gin", "echo", "fiber"}
	for n := range ast.Preorder(function) {
		if name, ok := n.(*ast.SelectorExpr); ok && slices.Contains(packages, lastName(name.X)) {
			return true
		}
	}
	return false
}

// structOf returns the struct type of a variable of a function, or of a pointer to it, or nil.
func (d *draft) structOf(function ast.Node, e ast.Expr) *ast.StructType {
	if pointer, ok := e.(*ast.UnaryExpr); ok {
		e = pointer.X
	}
	for n := range ast.Preorder(function) {
		if spec, ok := n.(*ast.ValueSpec); ok && spec.Names[0].Name == lastName(e) {
			return d.structIn(spec)
		}
		if assignment, ok := n.(*ast.AssignStmt); ok && lastName(e) != "" && lastName(assignment.Lhs[0]) == lastName(e) {
			return d.structIn(assignment.Rhs[0])
		}
	}
	return nil
}

// structIn returns the first struct type that a declaration or an expression has or names, or nil.
func (d *draft) structIn(declaration ast.Node) *ast.StructType {
	for n := range ast.Preorder(declaration) {
		if literal, ok := n.(*ast.StructType); ok {
			return literal
		}
		name, isName := n.(*ast.Ident)
		if spec, ok := declaration.(*ast.ValueSpec); !isName || ok && name == spec.Names[0] {
			continue
		}
		for spec := range nodes[*ast.TypeSpec](d.command) {
			if named, ok := spec.Type.(*ast.StructType); ok && spec.Name.Name == name.Name {
				return named
			}
		}
	}
	return nil
}

// guessFields returns members of a JSON object for the texts and numbers of a struct, which may be nil.
func (d *draft) guessFields(of *ast.StructType, word string) (members []string) {
	if of == nil {
		return nil
	}
	for _, field := range of.Fields.List {
		tag, fieldType := "", field.Type
		if field.Tag != nil {
			tag, _, _ = strings.Cut(reflect.StructTag(d.text(field.Tag)).Get("json"), ",")
		}
		if pointer, ok := fieldType.(*ast.StarExpr); ok {
			fieldType = pointer.X
		}
		for _, name := range field.Names {
			switch key, kind := cmp.Or(tag, name.Name), lastName(fieldType); {
			case !name.IsExported() || setByServer.MatchString(key) || !isFieldName(key):
			case kind == "string":
				members = append(members, fmt.Sprintf("%q: %q", key, guessText(key, word)))
			case regexp.MustCompile(`^(u?int|float)\d*$`).MatchString(kind):
				members = append(members, fmt.Sprintf("%q: 1", key))
			}
		}
	}
	return members
}

func guessText(key, word string) string {
	key = strings.ToLower(key)
	switch {
	case strings.Contains(key, "mail"):
		return word + "@example.com"
	case strings.Contains(key, "url"), strings.Contains(key, "link"):
		return "https://example.com/" + word
	case strings.Contains(key, "passw"):
		return "Placeholder-1"
	}
	return word
}
