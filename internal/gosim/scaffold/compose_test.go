package scaffold

import (
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// proposal returns the scenario, the notes and the commands for a service on Postgres and Redis that has some files. If
// they include api/go.mod, that is its module.
func proposal(t *testing.T, files map[string]string) string {
	module := ""
	if files["api/go.mod"] != "" {
		module = "api/"
	}
	if files[module+"main.go"] == "" {
		files[module+"main.go"] = mainWith("github.com/lib/pq github.com/redis/go-redis/v9", `http.ListenAndServe(a, nil)`)
	}
	dir := filepath.Join(writeProject(t, files), module)
	p, err := Propose(dir, io.Discard)
	check.Must(t, err)
	return describeService(t, dir) + "\n" + strings.Join(append(p.Commands, p.Notes...), "\n")
}

type projectCase struct {
	files map[string]string
	want  []string // what the proposal has; or lacks, after a "!"
}

func checkProposals(t *testing.T, cases map[string]projectCase) {
	for name, c := range cases {
		got := proposal(t, c.files)
		for _, want := range c.want {
			if text, isUnwanted := strings.CutPrefix(want, "!"); strings.Contains(got, text) == isUnwanted {
				t.Errorf("%s: want %q in:\n%s", name, want, got)
			}
		}
	}
}

func TestComposeFilesAreReadAsComposeDoes(t *testing.T) {
	checkProposals(t, map[string]projectCase{
		"variables of .env, and nested defaults": {map[string]string{
			".env": "DB_USER=clerk\nDB_NAME='led${DB_USER}'\nNOTE=hush\nGREETING=hush2",
			"compose.yaml": `services:
  app: {build: ., command: "/shop --note=${NOTE}", environment: ["MODE=${A:-${B:-live}}", "TEXT=a ${NOTE}", GREETING]}
  db: {image: postgres, environment: {POSTGRES_USER: "${DB_USER}", POSTGRES_DB: "${DB_USER}s"}}`,
		}, []string{"host db runs POSTGRES_USER=clerk POSTGRES_DB=clerks postgres", "MODE=live", "!hush"}},

		"profiles": {map[string]string{"compose.yaml": `services:
  demo: {build: ., profiles: [demo], command: [--memory], ports: [80]}
  web: {build: ., command: [--disk], ports: [80]}`,
		}, []string{"service --disk"}},

		"a file above the module": {map[string]string{
			"api/go.mod": "module example.com/api", "api/conf.yml": "x", "init.sql": "CREATE TABLE a ();",
			"api/Dockerfile": "FROM x\nCOPY . /src\nWORKDIR /src/api\nCMD [\"/api\", \"--config=/src/api/conf.yml\"]",
			"compose.yaml": `services:
  other: {build: ., ports: [1]}
  web: {build: {context: ., dockerfile: api/Dockerfile}, ports: [81]}
  db: {image: postgres, volumes: ["./init.sql:/docker-entrypoint-initdb.d/a.sql"]}`,
		}, []string{"--config=./conf.yml", "files conf.yml on svc", "schema ../init.sql on db", "http://svc:81"}},

		"arguments of the build, and here-documents": {map[string]string{
			"compose.yaml": "services: {app: {build: {context: ., args: {KIND: disk}}}}",
			"Dockerfile": "# escape=`\nARG HIDDEN=x\nFROM golang\nARG KIND=memory\nRUN <<END\ngo build -tags $KIND -o /run .\n" +
				"ENV WRONG=1\nEND\nENV STORE=${KIND} `\n  SEEN=${HIDDEN:-no}\n" +
				"COPY <<'END' /start.sh\nexec /run --store $STORE\nEND\nENTRYPOINT [\"/start.sh\"]",
		}, []string{"STORE=disk SEEN=no ", "service --store disk", "-tags disk", "!WRONG"}},

		"UTF-16": {map[string]string{
			"compose.yaml": "\xff\xfe" + regexp.MustCompile(`(?s).`).ReplaceAllString(
				"services: {a: {build: ., ports: [81]}}\r\n", "${0}\x00"),
		}, []string{"http://svc:81"}},
	})
}

// checkRefusals takes rows of the name of a file, its text, and the reason why Gyre cannot read it.
func checkRefusals(t *testing.T, rows [][3]string) {
	for _, c := range rows {
		files := map[string]string{"compose.yaml": "services: {a: {build: .}}"}
		files[c[0]] = c[1]
		got := strings.ReplaceAll(proposal(t, files), " line 2 ", " ")
		isAssumed := c[0] == "Dockerfile" || strings.Contains(got, "assume nothing in compose.yaml matters")
		if !strings.Contains(got, c[2]) || !isAssumed || strings.Contains(got, "hush") {
			t.Errorf("%.60q: want %q in:\n%s", c[1], c[2], got)
		}
	}
}

func TestUnreadableFilesAreNamedWithTheCause(t *testing.T) {
	checkRefusals(t, [][3]string{
		{"compose.yaml", "services: [", "failed to parse compose.yaml"},
		{"compose.yaml", "services: {a: {image: '${A:?set it}'}}", "required variable A is missing"},
		{"compose.yaml", "include: [compose.yaml]", "include cycle"},
		{"compose.yaml", "include: [other.yaml]", "other.yaml"},
		{"compose.yaml", "include: [.git]", ".git is no file"},
		{"compose.yaml", "include: ['https://a:hush@example.com/a.git']", "https://example.com/a.git is not on this machine"},
		{"compose.yaml", "services: {a: {extends: b}, b: {extends: a}}", "Circular reference"},
		{"compose.yaml", "services: {a: {extends: {file: 1, service: b}}}", "Gyre cannot read compose.yaml"},
		{".env", "A=1\nB='hush", ".env is not NAME=VALUE"},
		{"Dockerfile", "FROM x\nENVY A=1", "unknown instruction: ENVY"},
	})
}

func TestFilesOverALimitAreRefused(t *testing.T) {
	longtest.BeforeMerge(t, "its files take seconds to read")
	var many strings.Builder
	for i := range maxServices + 1 {
		fmt.Fprintf(&many, "  s%d: {image: a}\n", i)
	}
	checkRefusals(t, [][3]string{
		{"compose.yaml", "services:\n" + many.String(), "it has 2001 services, and the limit is 2000"},
		{"compose.yaml", strings.Repeat("#", maxComposeSize+1), "over the limit of 1 MiB"},
		{".env", "A=xxxxxxxx\n" + strings.Repeat("A=$A$A\n", 40), "its variables expand to over 16 MiB"},
		{"Dockerfile", "FROM x\nENV A=xxxxxxxx\n" + strings.Repeat("ENV A=$A$A\n", 40), "its variables expand to over"},
	})
}

func TestDatabasesHaveTheirOptions(t *testing.T) {
	withDatabase := func(service string, more ...string) map[string]string {
		files := map[string]string{"compose.yaml": "services:\n  app: {build: .}\n  store: {" + service + "}"}
		for i := 0; i < len(more); i += 2 {
			files[more[i]] = more[i+1]
		}
		return files
	}
	checkProposals(t, map[string]projectCase{
		"no persistence": {withDatabase(`image: redis, command: 'redis-server --save "" --appendonly no'`),
			[]string{`host store runs redis-server --save "" --appendonly no` + "\nhost svc"}},
		"a password, in a shell": {
			withDatabase(`image: redis, command: [sh, -c, "exec redis-server --requirepass hush --save 60 1"]`),
			[]string{"redis-server --save 60 1\nassume store behaves as in compose.yaml without: --requirepass", "!hush"}},
		"a file": {
			withDatabase(`image: redis, command: [/r.conf], volumes: ["./my.conf:/r.conf"]`, "my.conf", "dir /data\nsave 1 1"),
			[]string{"redis-server my.conf --dir .\nfiles my.conf on store\nassume store"}},
		"another image, and a tmpfs": {
			withDatabase(`image: bitnami/redis, environment: [REDIS_AOF_ENABLED=no], tmpfs: /data`),
			[]string{"without: REDIS_AOF_ENABLED, the tmpfs /data, which a restart would empty, what its image bitnami/redis"}},
		"an image of the user's": {
			withDatabase(`build: ./pg, command: -c fsync=on`, "Dockerfile", "FROM x\nENV DB_HOST=store"),
			[]string{"host store runs postgres -c fsync=on\nassume store"}},
		"Postgres": {
			withDatabase(`image: postgres, command: "-c synchronous_commit=off -c config_file=/a -N 20",
    volumes: ["./db:/docker-entrypoint-initdb.d"]`, "db/1.sql", "SELECT 1", "db/2.sh", "x"),
			[]string{"runs postgres -c synchronous_commit=off -N 20\n", "without: config_file, db/2.sh", "schema db on store"}},
	})
}

func TestSettingsKeepTheirShape(t *testing.T) {
	reading := func(body string) map[string]string {
		return map[string]string{"main.go": mainWith("github.com/lib/pq github.com/redis/go-redis/v9", body)}
	}
	withExample := reading(`os.Getenv("DB_CONNECTION"); os.Getenv("DB_ADDR")`)
	withExample[".env.example"] = "DB_CONNECTION=pgx\nDB_ADDR=localhost"
	checkProposals(t, map[string]projectCase{
		"a URL from a helper": {reading(`conf.String("DB_ADDR", "postgres://a:hush@localhost/b?search_path=c")`),
			[]string{"DB_ADDR=postgres://a@db/b?sslmode=disable&search_path=c ", "!hush"}},
		"keywords": {reading(`getenv("DSN", "host=localhost user=a dbname=b TimeZone=UTC")`),
			[]string{`DSN="host=db user=a dbname=b sslmode=disable TimeZone=UTC"`}},
		"a driver": {reading(`sql.Open(os.Getenv("DB_CONNECTION"), os.Getenv("DB_URL"))`),
			[]string{"!DB_CONNECTION=", "DB_URL=postgres://"}},
		"examples": {withExample, []string{"!DB_CONNECTION=", "DB_ADDR=db "}},
		"Redis": {reading(`getenv("REDIS_ADDR", "redis://localhost:6379/2")`),
			[]string{"REDIS_ADDR=redis://redis:6379/2"}},
		"secrets": {map[string]string{
			"Dockerfile": "FROM x\nENV AUTH_URL=https://id.test/hush AUTH_MODE=basic PIN=4711 KEY=00112233445566778899",
		}, []string{"AUTH_URL=https://id.test/" + placeholder + " AUTH_MODE=basic PIN=1111 KEY=aaaaaaaaaaaaaaaaaaaa "}},
	})
}

func TestHostsOfSettingsExist(t *testing.T) {
	checkProposals(t, map[string]projectCase{
		"aliases, and a second server": {map[string]string{"compose.yaml": `services:
  app:
    build: .
    environment: {DB_HOST: shop_pg, DB_NAME: main_db, A: "cache:6380", B: "redis://jobs/1", SELF: "http://app:81/x",
      SMTP: "mail:25"}
  main_db: {image: postgres, container_name: shop_pg}
  cache: {image: redis}
  queue: {image: redis, networks: {default: {aliases: [jobs]}}}
  mail: {image: mailhog}`,
		}, []string{
			"A=cache:6379 B=redis://queue/1 DB_HOST=main-db DB_NAME=main_db SELF=http://svc:81/x", "host main-db runs",
			"host cache runs", "host queue runs",
			"assume the service works without these hosts, which its settings name: mail (SMTP)",
		}},
		"no compose file": {map[string]string{"Dockerfile": "FROM x\nENV DB_HOST=pg DB_USER=a DB_NAME=b REDIS_HOST=kv"},
			[]string{"host pg runs POSTGRES_USER=a POSTGRES_DB=b postgres", "host kv runs redis-server"}},
		"another name than in the compose file": {map[string]string{
			"Dockerfile":   "FROM x\nENV DB_URL=postgres://a@host.docker.internal:5433/a",
			"compose.yaml": "services: {pg: {image: postgres}}",
		}, []string{"DB_URL=postgres://a@pg:5432/a", "host pg runs"}},
	})
}

func TestStepsRunFirst(t *testing.T) {
	const builds = "FROM x\nCOPY . .\nRUN go build -o /shop . && go build -o /up ./cmd/migrate\n"
	migrate := mainWith("github.com/lib/pq github.com/pressly/goose/v3", "")
	checkProposals(t, map[string]projectCase{
		"jobs": {map[string]string{"cmd/migrate/main.go": migrate, "Dockerfile": builds, "compose.yaml": `services:
  a: {build: ., command: /up --all, environment: {MODE: x, ROLE: owner}}
  b: {build: ., command: /shop seed, depends_on: {a: {condition: service_completed_successfully}}}
  c: {image: busybox}
  web:
    build: .
    command: /shop serve
    environment: {MODE: x}
    depends_on: {b: {condition: service_completed_successfully}, c: {condition: service_completed_successfully}}`,
		}, []string{
			"service serve\nbefore svc once runs ROLE=owner bin/gyre/migrate --all\n" +
				"before svc once runs bin/gyre/service seed\n" +
				"assume the service works without what runs before it: the job c\n",
			"gyre build -o bin/gyre/migrate ./cmd/migrate", "!# host migrate", "!the database is empty",
		}},
		"a script": {map[string]string{
			"cmd/migrate/main.go": migrate, "Dockerfile": builds + "CMD /start.sh",
			"start.sh": "set -e\n/up && /shop init\nexec /shop",
		}, []string{"before svc runs bin/gyre/migrate\nbefore svc runs bin/gyre/service init\nclient"}},
		"a tool for migrations": {map[string]string{"m/1.up.sql": "SELECT 1", "compose.yaml": `services:
  db: {image: postgres}
  up: {image: migrate/migrate, volumes: ["./m:/migrations"]}
  web: {build: ., depends_on: {up: {condition: service_completed_successfully}}}`,
		}, []string{"schema m on db", "!what runs before it"}},
	})
}

func TestOnlyTheCommandCompilesTheReadersOfContainers(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the go command")
	out, err := exec.Command("go", "list", "-f", "{{.ImportPath}} {{.Deps}}", "gyre/...").Output()
	check.Must(t, err)
	var users []string
	for line := range strings.Lines(string(out)) {
		name, _, _ := strings.Cut(line, " ")
		if !strings.Contains(name, "/internal/") && regexp.MustCompile(`compose-go|buildkit|mvdan`).MatchString(line) {
			users = append(users, name)
		}
	}
	check.Equal(t, "packages", users, []string{"gyre/cmd/gyre"})
}
