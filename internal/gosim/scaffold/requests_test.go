package scaffold

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/testkit/check"
)

var boilerplate = regexp.MustCompile(`(?m)^(# (TODO|Each|This|gyre: route).*|HTTP .*|\[[A-Z]\w+\]|(status|header|body) .*|)\n`)

func TestChangesAreDrafted(t *testing.T) {
	const decode = "func(w W, r R) { var in book; decode(r, &in, validate) }"
	for name, c := range map[string]struct{ imports, routes, types, want string }{
		"PUT replaces the object": {"", `r.Post("/books", ` + decode + `); r.Get("/books", f)
			r.Get("/books/{id:[0-9]+}", f); r.Put("/books/{id:[0-9]+}", f); r.Delete("/books/{id:[0-9]+}", f)`,
			"type book struct { gorm.Model; Title, Mail string; Pages int }", `# gyre: write books
POST /books
{"Title": "{{unique}}", "Mail": "{{unique}}@example.com", "Pages": 1}
id: jsonpath "$..ID" first
GET /books/{{id}}
# gyre: update books Title
PUT /books/{{id}}
{"Title": "{{value}}", "Mail": "{{unique}}@example.com", "Pages": 1}
# gyre: read books
GET /books/{{id}}
Title: body
GET /books
# gyre: delete books
DELETE /books/{{id}}
`},

		"PATCH, an envelope, a slug and a login": {"github.com/golang-jwt/jwt/v5", `strings.CutPrefix(h, "Token ")
			r.POST("/users", f); r.POST("/users/login", f); r.GET("/users/:id", f)
			r.POST("/me/book", ` + decode + `); r.GET("/books/:slug", f); r.PUT("/books/:slug", f); r.PATCH("/books/:slug", f)`,
			"type book struct { Book struct { base; Password, Client, A, B, C string } }\ntype base struct { Title string }\n" +
				"type out struct { Id int; Slug, Title string }\ntype session struct { T string `json:\"access_token\"` }",
			`# gyre: setup
POST /users
{"name": "gyreuser"}
# gyre: login
POST /users/login
{"name": "gyreuser"}
token: jsonpath "$..access_token" first
# gyre: write book
POST /me/book
Authorization: Token {{token}}
{"Book": {"Title": "{{unique}}", "Password": "Placeholder-1", "Client": "{{unique}}", "A": "{{unique}}", "B": "{{unique}}", "C": "{{unique}}"}}
id: jsonpath "$..Slug" first
GET /books/{{id}}
Authorization: Token {{token}}
# gyre: update book Client
PATCH /books/{{id}}
Authorization: Token {{token}}
{"Book": {"Client": "{{value}}"}}
# gyre: update book A
PATCH /books/{{id}}
Authorization: Token {{token}}
{"Book": {"A": "{{value}}"}}
# gyre: read book
GET /books/{{id}}
Authorization: Token {{token}}
Client: jsonpath "$..Client"
A: jsonpath "$..A"
GET /
`},

		"verbs in paths, and two kinds of objects": {"", `r.Post("/a/create", f); r.Get("/a/get/{id}", f)
			r.Delete("/a/delete/{id}", f); r.Post("/b/new", f); r.Get("/b/{id}", f)`, "", `# gyre: write a
POST /a/create
{"name": "{{unique}}"}
id: jsonpath "$..id" first
# gyre: read a
GET /a/get/{{id}}
# gyre: write b
POST /b/new
{"name": "{{unique}}"}
id2: jsonpath "$..id" first
# gyre: read b
GET /b/{{id2}}
GET /
# gyre: delete a
DELETE /a/delete/{{id}}
`},

		"a key that the client chooses, and a field with the name of a variable": {"", `r.Get("/kv/{key}", f)
			r.Put("/kv/{key}", func(w W, r R) { r.FormValue("client"); r.FormValue("text") })`, "", `# gyre: write kv
PUT /kv/{{unique}}
client: {{unique}}
text: {{unique}}
GET /kv/{{unique}}
# gyre: update kv text
PUT /kv/{{unique}}
client: {{unique}}
text: {{value}}
# gyre: read kv
GET /kv/{{unique}}
text: body
GET /
`},
	} {
		p, err := Propose(writeProject(t, map[string]string{
			"main.go": mainWith(c.imports, c.routes+`; http.ListenAndServe(":80", r)`) + c.types,
		}), io.Discard)
		check.Must(t, err)
		if _, err := hurl.Parse(name, p.Files[1].Text); err != nil {
			t.Error(err)
		}
		got := strings.ReplaceAll(boilerplate.ReplaceAllString(p.Files[1].Text, ""), "{{service}}", "")
		if got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, c.want)
		}
	}
}
