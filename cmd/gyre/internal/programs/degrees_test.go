package programs_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

// Each edit makes the bug of an example strike at every request, on every node and from the start.
func TestWorseBugsOfTheExamplesNeverHold(t *testing.T) {
	longtest.AtNight(t, "it builds several examples")
	cmdtest.NeedSandbox(t)
	checkout, err := filepath.Abs("../../../..")
	check.Must(t, err)
	for _, c := range []struct {
		example, program, file, old, worse string
		code                               int
		want                               string
	}{
		{"notes", "notes", "main.go", `save("note-"`, `save("lost-"`, command.ExitBadUsage, "gets 404"},
		{"notes", "notes", "main.go", "; isTaken {", "; isTaken && false {", command.ExitViolated, "at most one claim"},
		{"checkout", "checkout", "main.go", "charge(client, order)", "charge(client, order); charge(client, order)",
			command.ExitViolated, "never charged twice"},
		{"checkout", "checkout", "main.go", "for attempt := 1;", "client.Timeout = 1; for attempt := *attempts;",
			command.ExitViolated, "never unpaid"},
		{"checkout", "checkout", "main.go", "key := r.", "<-r.Context().Done(); key := r.",
			command.ExitInconclusive, "no progress at all"},
		{"raft", "kv", "server.go", "s.get(rest)", `s.get("")`, command.ExitViolated, "linearizable"},
		{"raft", "kv", "server.go", "s.values[key] = value", "_, _ = key, value", command.ExitViolated, "linearizable"},
		{"raft", "kv", "server.go", "r.State() != raft.Leader", "true", command.ExitViolated, "succeeds"},
		{"outbox", "outbox", "relay.go", "SELECT last_sent", "SELECT last_sent + 1000000", command.ExitViolated, "expect set"},
		{"tickets", "tickets", "main.go", "buyer IS NULL ORDER", "true ORDER", command.ExitViolated, "at most one claim"},
	} {
		t.Run(c.example, func(t *testing.T) {
			if c.example == "outbox" || c.example == "tickets" {
				programtest.NeedServer(t, "postgres")
			}
			p := userProject{t, t.TempDir()}
			check.Must(t, os.CopyFS(p.dir, os.DirFS(filepath.Join(checkout, "examples", c.example))))
			replace := func(file, old, replacement string) (found bool) {
				text, err := os.ReadFile(filepath.Join(p.dir, file))
				check.Must(t, err)
				p.write(file, strings.Replace(string(text), old, replacement, 1))
				return strings.Contains(string(text), old)
			}
			replace("go.mod", "=> ../..", "=> "+checkout)
			if !replace(c.file, c.old, c.worse) {
				t.Fatalf("%s no longer has %q", c.file, c.old)
			}
			if c.example == "tickets" { // The example has no scenario. In this one, three buyers want the only ticket.
				replace("schema.sql", "1000", "1")
				p.write("requests.hurl", "# gyre: claim 3\nPOST {{service}}/buy?buyer={{claimant}}\nHTTP 200\n")
				p.write("tickets.txt", "host db runs postgres\nschema schema.sql on db\n"+
					"host svc runs DATABASE_URL=postgres://postgres@db/postgres?sslmode=disable ./tickets\n"+
					"client c1 sends requests.hurl to http://svc:8080\nsettle 2s\n")
			}
			p.gyre("build -ldflags=-w -o "+c.program+" .", command.ExitOK, "")
			p.gyre("run --no-explain "+c.example+".txt", c.code, c.want)
		})
	}
}
