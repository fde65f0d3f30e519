package scaffold

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// This file guesses from the source what the requests and the responses of a service look like.

// A body is what a handler seems to read from a request.
type body struct {
	fields    []field
	envelope  []string // the keys of the JSON objects around them
	isForm    bool
	isDefault bool // the source does not show the fields
}

// A field is a text or a number in a body.
type field struct {
	key                string
	isText, isOptional bool
}

// format returns the body as Hurl has it. Its texts are made from word, except that of the field updated, which is made
// from {{value}}.
func (b body) format(word, updated string) string {
	var members []string
	for _, f := range b.fields {
		text := guessText(f.key, word)
		if f.key == updated {
			text = guessText(f.key, "{{value}}")
		}
		switch {
		case b.isForm:
			members = append(members, f.key+": "+text)
		case f.isText:
			members = append(members, fmt.Sprintf("%q: %q", f.key, text))
		default:
			members = append(members, fmt.Sprintf("%q: 1", f.key))
		}
	}
	switch {
	case len(members) == 0:
		return ""
	case b.isForm:
		return "[Form]\n" + strings.Join(members, "\n")
	}
	object := "{" + strings.Join(members, ", ") + "}"
	for _, key := range slices.Backward(b.envelope) {
		object = fmt.Sprintf("{%q: %s}", key, object)
	}
	return object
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

var (
	decodesBody = regexp.MustCompile(`(?i)decode|unmarshal|bind|bodyparser|json|parse|valid|^read`)
	readsForm   = regexp.MustCompile(`^(Post)?Form(Value)?$`)
	setByServer = regexp.MustCompile(`(?i)^(uu)?id$|^(creat|updat|delet)ed|^-$`)
	isFieldName = regexp.MustCompile(`^[\w-]+$`).MatchString
)

// guessBody returns the body of a route, from the struct that its handler decodes or the form that it reads. It has no
// fields if the handler seems to take none.
func (d *draft) guessBody(r route) body {
	handler := d.functionOf(r.handler)
	for _, in := range []ast.Node{r.call, handler} {
		if b := d.bodyOf(d.typeArgumentIn(in), 0); len(b.fields) > 0 {
			return b
		}
	}
	byDefault := body{fields: []field{{key: "name", isText: true}}, isDefault: true}
	if handler == nil {
		return byDefault
	}
	form, readsBody := body{isForm: true}, false
	for n := range ast.Preorder(handler) {
		if name, ok := n.(*ast.SelectorExpr); ok && name.Sel.Name == "Body" {
			readsBody = true
		}
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			continue
		}
		f := field{key: d.text(call.Args[0]), isText: true}
		if readsForm.MatchString(lastName(call.Fun)) && isFieldName(f.key) && !slices.Contains(form.fields, f) {
			form.fields = append(form.fields, f)
		}
		if decodesBody.MatchString(lastName(call.Fun)) {
			if b := d.bodyOf(d.structOf(handler, destination(call)), 0); len(b.fields) > 0 {
				return b
			}
		}
	}
	if len(form.fields) == 0 && readsBody {
		return byDefault
	}
	return form
}

// destination returns the argument into which a call decodes: the one whose address it gets, or else the last.
func destination(call *ast.CallExpr) ast.Expr {
	for _, arg := range call.Args {
		if _, isAddress := arg.(*ast.UnaryExpr); isAddress {
			return arg
		}
	}
	return call.Args[len(call.Args)-1]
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
func (c *command) functionOf(e ast.Expr) ast.Node {
	switch e := e.(type) {
	case nil:
		return nil
	case *ast.FuncLit:
		return e
	case *ast.SelectorExpr:
		if inner, isCall := e.X.(*ast.CallExpr); isCall && e.Sel.Name == "ServeHTTP" {
			return c.functionOf(inner)
		}
	case *ast.CallExpr:
		for _, arg := range slices.Backward(e.Args) {
			if inner := c.functionOf(arg); inner != nil {
				return inner
			}
		}
		return c.functionOf(e.Fun)
	}
	if function, ok := c.declarationOf(e).(*ast.FuncDecl); ok {
		return function
	}
	var best ast.Node // Each layer may have a method of that name. The handler is the one that has a request.
	for function := range nodes[*ast.FuncDecl](c) {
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
		if name, isName := n.(*ast.Ident); isName {
			if named, ok := d.declarationOf(name).(*ast.StructType); ok {
				return named
			}
		}
	}
	return nil
}

// bodyOf returns the texts and the numbers of a struct, which may be nil, and of those that it embeds. If it has none,
// it is taken for an envelope, as in {"article": {"title": "a"}}. depth is the number of structs around it.
func (d *draft) bodyOf(of *ast.StructType, depth int) (b body) {
	const maxDepth = 2 // Types may be recursive.
	if of == nil || depth > maxDepth {
		return b
	}
	var inner body
	for _, declared := range of.Fields.List {
		fieldType, isPointer := declared.Type, false
		if pointer, ok := fieldType.(*ast.StarExpr); ok {
			fieldType, isPointer = pointer.X, true
		}
		if len(declared.Names) == 0 {
			b.fields = append(b.fields, d.bodyOf(d.structIn(fieldType), depth+1).fields...)
		}
		_, isList := fieldType.(*ast.ArrayType)
		for _, key := range d.keysOf(declared) {
			switch kind := lastName(fieldType); {
			case setByServer.MatchString(key):
			case kind == "string" || isNumber(kind):
				b.fields = append(b.fields, field{key: key, isText: kind == "string", isOptional: isPointer})
			case len(inner.fields) == 0 && !isList:
				inner = d.bodyOf(d.structIn(fieldType), depth+1)
				inner.envelope = append([]string{key}, inner.envelope...)
			}
		}
	}
	if len(b.fields) == 0 {
		return inner
	}
	return b
}

// isNumber reports whether a name is that of a predeclared numeric type.
func isNumber(name string) bool {
	return slices.ContainsFunc(types.Typ, func(t *types.Basic) bool {
		return t.Name() == name && t.Info()&(types.IsInteger|types.IsFloat) != 0
	})
}

// isForeign reports whether a type is gorm.Model, whose fields the source does not show.
func isForeign(e ast.Expr) bool {
	name, ok := e.(*ast.SelectorExpr)
	return ok && lastName(name.X) == "gorm"
}

// keysOf returns the keys that a declaration of fields has in JSON.
func (d *draft) keysOf(declared *ast.Field) (keys []string) {
	tag := ""
	if declared.Tag != nil {
		tag, _, _ = strings.Cut(reflect.StructTag(d.text(declared.Tag)).Get("json"), ",")
	}
	if len(declared.Names) == 0 && isForeign(declared.Type) {
		return []string{"ID"}
	}
	for _, name := range declared.Names {
		if key := cmp.Or(tag, name.Name); name.IsExported() && isFieldName(key) && key != "-" {
			keys = append(keys, key)
		}
	}
	return keys
}

// guessKey returns how a response spells one of some keys, which are in lower case and without underscores. It looks at
// the structs that share most with a body, and among those first at the ones that are tagged for JSON.
func (d *draft) guessKey(like body, names ...string) string {
	best, bestScore := names[len(names)-1], -1
	for one := range nodes[*ast.StructType](d.command) {
		var keys []string
		score := 0
		for _, declared := range one.Fields.List {
			keys = append(keys, d.keysOf(declared)...)
			if declared.Tag != nil && strings.Contains(declared.Tag.Value, "json:") {
				score = 1
			}
		}
		for _, f := range like.fields {
			if slices.Contains(keys, f.key) {
				score += 2
			}
		}
		for _, name := range names {
			i := slices.IndexFunc(keys, func(key string) bool { return plainKey(key) == name })
			if i >= 0 && score > bestScore {
				best, bestScore = keys[i], score
			}
		}
	}
	return best
}

var notAlphanumeric = regexp.MustCompile(`[^a-z0-9]+`)

func plainKey(key string) string { return notAlphanumeric.ReplaceAllString(strings.ToLower(key), "") }
