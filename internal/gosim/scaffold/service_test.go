package scaffold

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/programtest"
)

// writeProject writes a module with some files into a repository of its own, and returns its directory.
func writeProject(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	project := fstest.MapFS{"go.mod": {Data: []byte("module example.com/shop\n")}, ".git/HEAD": {}}
	for name, text := range files {
		project[name] = &fstest.MapFile{Data: []byte(text)}
	}
	check.Must(t, os.CopyFS(dir, project))
	return dir
}

// mainWith returns the source of a command. It need not compile.
func mainWith(imports, body string) string {
	text := "package main\n"
	for path := range strings.FieldsSeq(imports) {
		text += "import _ \"" + path + "\"\n"
	}
	return text + "\nfunc main() {\n" + body + "\n}\n"
}

var (
	describesProject = regexp.MustCompile(`(?m)^(host|schema|files|before|assume|client|replicas|expect set|# host) .*\n`)
	activeRequest    = regexp.MustCompile(`(?m)^([A-Z]+) \{\{service\}\}(.*)`)
)

// describeService returns the lines of the proposed scenario that depend on the project, and the client's requests.
func describeService(t *testing.T, dir string) string {
	p, err := Propose(dir, io.Discard)
	check.Must(t, err)
	for _, f := range p.Files {
		_, err := f.Create(dir)
		check.Must(t, err)
	}
	if _, err := scenario.Parse(filepath.Join(dir, p.Files[0].Path), p.Files[0].Text); err != nil {
		t.Error(err)
	}
	text := strings.Join(describesProject.FindAllString(p.Files[0].Text, -1), "")
	for _, request := range activeRequest.FindAllStringSubmatch(p.Files[1].Text, -1) {
		text += request[1] + " " + request[2] + "\n"
	}
	text = strings.NewReplacer(" every 2s runs", ":", " sends requests.hurl to", ":").Replace(text)
	return text + p.Commands[0]
}

func TestScenarioFollowsTheService(t *testing.T) {
	const table = "CREATE TABLE orders (id int);"
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"net/http, variables and a schema": {map[string]string{"db/schema.sql": table, "db/query.sql": "SELECT 1",
			"main.go": mainWith("github.com/lib/pq", `sql.Open("postgres", os.Getenv("DATABASE_URL"))
				os.Getenv("TEST_DATABASE_URL"); os.Getenv("SENTRY_DSN"); os.Getenv("SMTP_PORT")
				http.HandleFunc("GET /{$}", f); http.HandleFunc("POST /orders", f); http.HandleFunc("GET /orders/{id}", f)
				http.HandleFunc("/logout", f); http.Get("/not-a-route")
				http.ListenAndServe(":"+cmp.Or(os.Getenv("PORT"), "3000"), nil)`),
		}, `host db runs postgres
schema db/schema.sql on db
host svc: DATABASE_URL=postgres://postgres@db/postgres?sslmode=disable bin/gyre/service
client c1,c2: http://svc:3000
POST /orders
GET /orders/{{id}}
GET /
gyre build -o bin/gyre/service .`},

		"chi, cobra, migrations and a worker": {map[string]string{
			"migrations/001_a.sql": table, "web/index.html": "x", "tools/gen/main.go": mainWith("", "net.Listen()"),
			"cmd/migrate/main.go":     mainWith("github.com/jackc/pgx/v5 github.com/pressly/goose/v3", ""),
			"cmd/mail_worker/main.go": mainWith("github.com/jackc/pgx/v5", ""),
			"cmd/shop/main.go": mainWith("github.com/spf13/cobra example.com/shop/api", `
				_ = &cobra.Command{Use: "shop"}; c := &cobra.Command{Use: "serve [flags]"}
				c.Flags().StringVarP(&a, "listen", "l", "localhost:9000", "usage")
				c.Flags().StringVar(&a, "store", "postgres://app:secret@localhost/shop", "usage")`),
			"api/api.go": "package api\nimport _ \"github.com/jackc/pgx/v5/pgxpool\"\nfunc Serve() {" + `
				r.Route("/v1", func(r chi.Router) { r.With(auth).Get("/orders", f); r.Post("/orders", f) })
				r.Get("/healthz", f); template.ParseGlob("./web/*.html"); server.ListenAndServe() }`,
		}, `host db runs POSTGRES_USER=app POSTGRES_DB=shop postgres
schema migrations on db
host svc: bin/gyre/service serve --store=postgres://app@db/shop?sslmode=disable --listen=:9000
files web on svc
# host mail-worker: bin/gyre/mail-worker
client c1,c2: http://svc:9000
POST /v1/orders
GET /v1/orders
GET /healthz
GET /v1/orders
gyre build -o bin/gyre/service ./cmd/shop`},

		"gin, gorm, Redis and a struct of settings": {map[string]string{"schema.sql": table,
			"main.go": mainWith("github.com/gin-gonic/gin gorm.io/driver/postgres github.com/redis/go-redis/v9",
				`db.AutoMigrate(); v1 := r.Group("/api").Group("v1"); register(v1.Group("/users")); r.Run()`) +
				"func register(g *gin.RouterGroup) { g.GET(``, f); g.GET(`/:id`, f) }\n" +
				"type config struct {\nA string `env:\"DB_HOST\"`\nB string `env:\"DB_NAME,required\"`\n" +
				"C string `env:\"CACHE\" envDefault:\"localhost:6379\"`\nD int `env:\"HTTP_PORT\"`\n}",
		}, `host db runs postgres
host redis runs redis-server --appendonly yes
assume redis is deployed with --appendonly yes; by default a crash of Redis loses its latest writes
host svc: DB_HOST=db DB_NAME=postgres CACHE=redis:6379 HTTP_PORT=8080 bin/gyre/service
client c1,c2: http://svc:8080
GET /api/v1/users
gyre build -o bin/gyre/service .`},

		"gorilla/mux and a file of settings": {map[string]string{
			"config.yml": "db: postgres://shop:secret@pg:5432/shop\n", "sql/1_a/up.sql": table,
			"main.go": mainWith("github.com/lib/pq", `const addr = ":7000"; os.ReadFile("config.yml")
				s := r.PathPrefix("/api").Subrouter(); s.HandleFunc("/a", f).Methods(http.MethodGet)
				s.HandleFunc("/b", f).Methods("POST"); http.ListenAndServe(addr, r)`),
		}, `host pg runs POSTGRES_USER=shop postgres
schema sql on pg
host svc: bin/gyre/service
files config.yml on svc
client c1,c2: http://svc:7000
GET /api/a
gyre build -o bin/gyre/service .`},

		"variables with a prefix, and an example of .env": {map[string]string{".env.example": "A=1",
			"main.go": mainWith("github.com/lib/pq github.com/joho/godotenv", `os.Getenv("SHOP_CONNECTION_URI")
				os.Getenv("SHOP_AMQP_CONNECTION_URI"); getenv("SHOP_PORT", "9000"); getenv("SHOP_SMTP_PORT", "2525")
				http.ListenAndServe(address, nil)`),
		}, `host db runs postgres
host svc: SHOP_CONNECTION_URI=postgres://postgres@db/postgres?sslmode=disable bin/gyre/service
files .env.example=.env on svc
client c1,c2: http://svc:9000
GET /
gyre build -o bin/gyre/service .`},

		"mounted routers, and chains of gorilla/mux": {map[string]string{
			"main.go": mainWith("", `r.Mount("/a", s.users()); sub := http.NewServeMux(); sub.HandleFunc("GET /c", f)
				r.Handle("/b/", http.StripPrefix("/b", sub))
				m.PathPrefix("/{id}").HandlerFunc(f).Methods(http.MethodGet); m.PathPrefix("/").Handler(f).Methods("PUT")
				m.Methods("OPTIONS", "GET").Path("/d").HandlerFunc(f); m.HandleFunc("/e", f).Methods("OPTIONS")
				http.ListenAndServe(":80", r)`) + `func (s S) users() R { r := chi.NewRouter(); r.Get("/me", f); return r }`,
		}, `host svc: bin/gyre/service
client c1,c2: http://svc:80
PUT /
GET /{{id}}
GET /d
GET /a/me
GET /b/
GET /b/c
gyre build -o bin/gyre/service .`},

		"variables in lower case, and a .env that must exist": {map[string]string{
			"main.go": mainWith("github.com/jinzhu/gorm/dialects/postgres github.com/gomodule/redigo/redis", `
				if debug { f() }; err := godotenv.Load(); if err != nil { log.Fatal(err) }
				os.Getenv("db_host"); os.Getenv("sslmode"); redis.Dial("tcp", os.Getenv("keydb_host")+":6379")
				http.ListenAndServe(":80", nil)`),
		}, `host db runs postgres
host redis runs redis-server --appendonly yes
assume redis is deployed with --appendonly yes; by default a crash of Redis loses its latest writes
host svc: db_host=db sslmode=disable keydb_host=redis bin/gyre/service
files service.env=.env on svc
client c1,c2: http://svc:80
GET /
gyre build -o bin/gyre/service .`},

		"SQLite in memory, and a .env that may be missing": {map[string]string{
			"main.go": mainWith("modernc.org/sqlite", `if err := godotenv.Load(); err != nil { log.Print(err) }
				flag.String("db", "", "usage"); flag.String("log-db", "log.db", "usage")
				if err := http.ListenAndServe(":80", nil); err != nil { log.Fatal(err) }`),
		}, `assume the service is deployed with a file for db
host svc: bin/gyre/service --db=service.db
client c1,c2: http://svc:80
GET /
gyre build -o bin/gyre/service .`},

		"handlers that switch on the method": {map[string]string{
			"main.go": mainWith("", `http.HandleFunc("/todos/", item); http.HandleFunc("/files/", f)
				http.HandleFunc("/todos", func(w W, r R) { if r.Method != "POST" { return } }); http.ListenAndServe(":80", nil)`) +
				"func item(w W, r R) { switch r.Method { case http.MethodGet, http.MethodDelete: f() } }",
		}, `host svc: bin/gyre/service
client c1,c2: http://svc:80
POST /todos
GET /todos/{{id}}
GET /files/
DELETE /todos/{{id}}
gyre build -o bin/gyre/service .`},

		"formatted patterns": {map[string]string{
			"main.go": mainWith("", `const v = "v1"; r.Post(fmt.Sprintf("%s/%s/%s", prefix, v, kind), f)
				r.Get(fmt.Sprintf("/%s/%s/{id}", v, kind), f); r.Get(fmt.Sprintf(format, v), f); http.ListenAndServe(":80", r)`),
		}, `host svc: bin/gyre/service
client c1,c2: http://svc:80
POST /v1/RESOURCE
GET /v1/RESOURCE/{{id}}
GET /
gyre build -o bin/gyre/service .`},

		"routes in comments for swag": {map[string]string{"doc.go": "// @BasePath /api\npackage shop\n",
			"cmd/shop/main.go": mainWith("", `http.ListenAndServe(":80", router{})`) +
				"// @Router /a [post]\nfunc create() {}\n// @router /a/{date} [GET]\n// @router /a/{id} [GET]\nfunc get() {}",
		}, `host svc: bin/gyre/service
client c1,c2: http://svc:80
POST /api/a
GET /api/a/{{id}}
GET /
gyre build -o bin/gyre/service ./cmd/shop`},

		"users as the only objects": {map[string]string{
			"main.go": mainWith("", `r.Post("/login", f); r.Post("/users", f); r.Get("/api/users/:id", f)
				http.ListenAndServe(":80", r)`),
		}, `host svc: bin/gyre/service
client c1,c2: http://svc:80
POST /users
POST /login
POST /users
GET /api/users/{{id}}
GET /
gyre build -o bin/gyre/service .`},

		"a worker has no verdict without a client": {map[string]string{
			"main.go": mainWith("github.com/redis/go-redis/v9", `redis.ParseURL(os.Getenv("REDIS_URL"))`),
		}, `host redis runs redis-server --appendonly yes
assume redis is deployed with --appendonly yes; by default a crash of Redis loses its latest writes
host svc: REDIS_URL=redis://redis:6379 bin/gyre/service
expect set within=20s
gyre build -o bin/gyre/service .`},

		"text that would be a line": {map[string]string{
			"main.go": mainWith("github.com/lib/pq", `flag.String("db\nhost x runs y", "postgres://a%0Ab@db/c%20d", "")
				http.HandleFunc("/a\"b", f); os.Open("../outside"); http.ListenAndServe(":80", nil)`), "broken.go": "package",
		}, `host db runs postgres
host svc: bin/gyre/service
client c1,c2: http://svc:80
GET /
gyre build -o bin/gyre/service .`},
	} {
		if got := describeService(t, writeProject(t, c.files)); got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, c.want)
		}
	}
}

func TestModuleWithoutServiceGetsOnlyTheWorkflow(t *testing.T) {
	files := map[string]string{"cmd/fmt/main.go": mainFile, "examples/server/main.go": mainWith("", "net.Listen()")}
	_, err := Propose(writeProject(t, files), io.Discard)
	programtest.WantError(t, "without tests", err, "example.com/shop has no tests, and no command that listens")

	files["a_test.go"] = "package shop\n"
	p, err := Propose(writeProject(t, files), io.Discard)
	check.Must(t, err)
	if len(p.Files) != 1 || p.Files[0].Path != githubWorkflow || strings.Contains(p.Files[0].Text, "gyre fuzz") {
		t.Errorf("the files are %v", p.Files)
	}
	programtest.WantList(t, "commands", p.Commands, "gyre test ./...")
}
