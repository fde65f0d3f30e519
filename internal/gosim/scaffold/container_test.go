package scaffold

import (
	"io"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

func TestServiceStartsAsInItsContainer(t *testing.T) {
	const listens = `http.ListenAndServe(address, nil)`
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"stages, a renamed program and renamed files": {map[string]string{
			"cmd/api/main.go": mainWith("", listens), "cmd/board/main.go": mainWith("github.com/mattn/go-sqlite3", listens),
			"ui/page.html": "x", "conf/live.toml": "x", "conf/rules": "x",
			"Dockerfile": `ARG PORT=4000
FROM golang AS build
WORKDIR /src
COPY . .
RUN go mod download && \
  # a comment
  go build -ldflags "-s -w" -tags fts5 -o /out/run ./cmd/board
FROM alpine
WORKDIR /app
COPY --from=build /out/run .
COPY --from=build /src/ui ui
COPY conf/live.toml config.toml
COPY conf/rules /etc/rules
ENV TITLE="My board" STORE=file:/data/b.db?mode=rwc PATH=/app:$PATH
VOLUME /data
ARG PORT
EXPOSE ${PORT}/tcp
ENTRYPOINT ["tini", "--", "./run"]
CMD ["web", "--rules=/etc/rules", "-c", "/app/config.toml"]`,
		}, `host svc: TITLE="My board" STORE=file:./b.db?mode=rwc bin/gyre/service web --rules=./conf/rules -c ./config.toml
files ui,conf/live.toml=config.toml,conf/rules on svc
# host api: bin/gyre/api
client c1,c2: http://svc:4000
GET /
CGO_ENABLED=1 gyre build -o bin/gyre/service -tags fts5 ./cmd/board`},

		"compose with databases": {map[string]string{
			"main.go":    mainWith("github.com/lib/pq github.com/redis/go-redis/v9", `os.Getenv("DB_URL"); `+listens),
			"Dockerfile": "FROM x\nENV MODE dev\nCMD [\"/shop\"]\n", "sql/init.sql": "CREATE TABLE a (b int);",
			"docker-compose.yml": `services:
  app:
    build: {context: .}
    command: sh -c "./wait-for.sh main_db && exec /shop serve --port $$WEB"
    ports: [{target: 81, published: 80}]
    environment:
      - MODE=${MODE:-live}
      - WEB=81
      - DB_URL=postgres://shop:pw@main_db/orders?sslmode=disable
      - CACHE=redis://:pw@cache:6379
  main_db:
    image: docker.io/postgres:17
    environment: {POSTGRES_USER: shop, POSTGRES_DB: orders, POSTGRES_PASSWORD: pw}
    volumes: ["./sql/init.sql:/docker-entrypoint-initdb.d/1.sql:ro", "pg:/var/lib/postgresql"]
  cache: {image: "redis:7"}`,
		}, `host main-db runs POSTGRES_USER=shop POSTGRES_DB=orders postgres
schema sql/init.sql on main-db
host cache runs redis-server
host svc: CACHE=redis://cache:6379 DB_URL=postgres://shop@main-db/orders?sslmode=disable MODE=live WEB=81 ` +
			`bin/gyre/service serve --port 81
assume the service works without what runs before it: the command wait-for.sh
client c1,c2: http://svc:81
GET /
gyre build -o bin/gyre/service .`},

		"an override file, extends and include": {map[string]string{
			"main.go":    mainWith("github.com/lib/pq", listens),
			"Dockerfile": "FROM x AS dev\nENV STAGE=dev\nFROM x\nENV STAGE=live\n", "ops/init.sql": "CREATE TABLE a (b int);",
			"compose.yaml": `include: [{path: [ops/db.yml, more.yml]}]
services:
  app:
    extends: {file: ops/common.yml, service: web}
    command: serve --quiet
    environment: {B: own, C: own, D: own}
    ports: ["80:81"]`,
			"compose.override.yml": `services:
  app:
    build: {target: dev}
    entrypoint: /shop
    environment: {C: override, D: !reset null}
    ports: !override ["80:82"]`,
			"ops/common.yml": `x-build: &build {build: ..}
services:
  base: {<<: *build, env_file: web.env}
  web: {extends: base, environment: [A=base, B=base]}`,
			"ops/web.env": "WORKERS=4", "more.yml": "services: {pg: {environment: [POSTGRES_DB=shop]}}",
			"ops/db.yml": `services: {pg: {image: postgres, volumes: ["./init.sql:/docker-entrypoint-initdb.d/1.sql"]}}`,
		}, `host pg runs POSTGRES_DB=shop postgres
schema ops/init.sql on pg
host svc: STAGE=dev A=base B=own C=override WORKERS=4 bin/gyre/service serve --quiet
client c1,c2: http://svc:82
GET /
gyre build -o bin/gyre/service .`},

		"a script, and an experiment of the toolchain": {map[string]string{
			"cmd/api/main.go": mainWith("", listens), "conf/live.yml": "x",
			"Dockerfile": `FROM golang AS build
RUN GOEXPERIMENT=jsonv2 make
FROM x
WORKDIR /app
COPY . .
ENV MODE=live
EXPOSE 81
ENTRYPOINT ["./start.sh"]
CMD ["--title", "a b"]`,
			"start.sh": `#!/bin/sh
set -e
CONFIG="./conf/${MODE:-dev}.yml"
export WORKERS=4
export NOW=$(date)
if [ -n "$DEBUG" ]; then
  CONFIG=other
fi
until nc -z db 5432; do sleep 1; done
exec su-exec app ./api -c "$CONFIG" \
  $MORE "$@" >> /var/log/api 2>&1`,
		}, `host svc: MODE=live WORKERS=4 bin/gyre/service -c ./conf/live.yml --title "a b"
files conf/live.yml on svc
assume the service works without what runs before it: the conditions and loops of its script
client c1,c2: http://svc:81
GET /
GOEXPERIMENT=jsonv2 gyre build -o bin/gyre/service ./cmd/api`},

		"a script that ends in a condition": {map[string]string{
			"main.go": mainWith("", listens), "Dockerfile": "FROM x\nCOPY . /\nCMD /start.sh",
			"start.sh": "/shop migrate\nif true; then\n/shop a\nelse\n/shop b\nfi\n",
		}, `host svc: bin/gyre/service
client c1,c2: http://svc:8080
GET /
gyre build -o bin/gyre/service .`},

		"a script that waits": {map[string]string{
			"main.go": mainWith("", listens), "Dockerfile": "FROM x\nCOPY . /\nCMD /wait.sh db /shop serve",
			"wait.sh": "host=$1\nshift\ncmd=\"$@\"\nexec $cmd\n",
		}, `host svc: bin/gyre/service serve
client c1,c2: http://svc:8080
GET /
gyre build -o bin/gyre/service .`},

		"a subcommand without a container, and a broken compose file": {map[string]string{
			"compose.yaml": "services: [",
			"main.go":      mainWith("", `switch os.Args[1] { case "version": case "serve": http.ListenAndServe(":81", nil) }`),
		}, `assume nothing in compose.yaml matters, which Gyre could not read
host svc: bin/gyre/service serve
client c1,c2: http://svc:81
GET /
gyre build -o bin/gyre/service .`},
	} {
		if got := describeService(t, writeProject(t, c.files)); got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, c.want)
		}
	}
}

func TestNoSecretIsCopied(t *testing.T) {
	t.Setenv("FROM_SHELL", "hush")
	p, err := Propose(writeProject(t, map[string]string{
		"main.go":    mainWith("", `http.ListenAndServe(":80", nil)`),
		"Dockerfile": "FROM x\nENV API_KEY=hush\nCMD /shop --password hush --token=hush --db user:hush@tcp/db",
		"prod.env":   "ANYTHING=hush\nWORKERS=4\nSTORE=postgres://a:hush@db/a\nADMIN_PIN=1234",
		"compose.yaml": `services:
  app:
    build: .
    env_file: prod.env
    environment:
      JWT_SECRET: hush
      TOKEN_TTL: 15m
      INHERITED: ${FROM_SHELL}
      DSN: host=db password='hush hush' dbname=a
      QUEUE: amqp://guest:hu@sh/hush@mq/
      REPORTS: https://hush@example.com/1?access_token=hush
      STRIPE: hush_4eC39HqLyjWDarjtT1
      LINES: "a\nhost hush runs b"`,
	}), io.Discard)
	check.Must(t, err)
	text := p.Files[0].Text + strings.Join(p.Notes, "\n")
	if strings.Contains(text, "hush") || strings.Contains(text, "1234") {
		t.Errorf("a secret is copied:\n%s", text)
	}
	for _, want := range []string{"WORKERS=4", "TOKEN_TTL=15m", "JWT_SECRET=" + placeholder, "STORE=postgres://a@db/a"} {
		if !strings.Contains(text, want) {
			t.Errorf("%s is missing:\n%s", want, text)
		}
	}
}

func TestBodiesAreGuessedFromHelpers(t *testing.T) {
	for _, register := range []string{
		`r.Post("/books", func(c *routing.Context) { var in book; c.Read(&in) })`,
		`r.Post("/books", func(w W, r R) { in, err := readJSON[*book](r) })`,
		`r.With(middleware.Validate[form.Book](v)).Post("/books", f)`,
		`r.Post("/books", logged(func(w W, r R) { var in book; decode(r, &in) }).ServeHTTP)`,
	} {
		p, err := Propose(writeProject(t, map[string]string{
			"main.go": `package main; import "example.com/shop/form"; type book struct { Title string }; func main() {` +
				register + `; r.Get("/books", f); http.ListenAndServe(":80", r) }`,
			"form/form.go": "package form; type Book struct { Title string }",
		}), io.Discard)
		check.Must(t, err)
		if text := p.Files[1].Text; !strings.Contains(text, `{"Title": "{{unique}}"}`) {
			t.Errorf("%s: the body is missing:\n%s", register, text)
		}
	}
}

func TestRequestsAreDraftedFromTheHandlers(t *testing.T) {
	p, err := Propose(writeProject(t, map[string]string{"main.go": mainWith("github.com/golang-jwt/jwt/v5", `
		r.Post("/login", func(w W, r R) { r.FormValue("email"); r.FormValue("password") })
		r.Post("/books", auth(h.create)); r.Get("/books/{id}", f); r.Put("/books/{id}", f)
		r.Post("/jobs/{id}", func(w W, r R) {}); r.Get("/jobs", f); r.Post("/mail", f)
		http.ListenAndServe(":80", r)`) + "type book struct { ID string; Title string `json:\"title\"`; Pages *int; a int }\n" +
		"func (h H) create(w W, r R) { in := new(book); json.NewDecoder(r.Body).Decode(in) }",
	}), io.Discard)
	check.Must(t, err)
	for _, want := range []string{
		"POST {{service}}/login\n[Form]\nemail: gyreuser@example.com\npassword: Placeholder-1\n",
		"POST {{service}}/books\nAuthorization: Bearer {{token}}\n" + `{"title": "{{unique}}", "Pages": 1}`,
		"# gyre: read books\n# TODO", "GET {{service}}/books/{{id}}\n", "# gyre: list jobs\n# TODO",
		"POST {{service}}/jobs/{{unique}}\nAuthorization: Bearer {{token}}\nHTTP *", "# gyre: route POST /mail\n",
	} {
		if text := p.Files[1].Text; !strings.Contains(text, want) {
			t.Fatalf("%q is missing:\n%s", want, text)
		}
	}
}
