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
		{"raft", "kv", "server.go", "r.State() != raft.Leader", "true", command.ExitViolated, "succeeds"},
		{"outbox", "outbox", "relay.go", "SELECT last_sent", "SELECT last_sent + 1000000", command.ExitViolated, "expect set"},
	} {
		t.Run(c.example, func(t *testing.T) {
			if c.example == "outbox" {
				programtest.NeedServer(t, "postgres")
			}
			p := userProject{t, t.TempDir()}
			check.Must(t, os.CopyFS(p.dir, os.DirFS(filepath.Join(checkout, "examples", c.example))))
			replace := func(file, old, replacement string) {
				text, err := os.ReadFile(filepath.Join(p.dir, file))
				check.Must(t, err)
				p.write(file, strings.Replace(string(text), old, replacement, 1))
			}
			replace("go.mod", "=> ../..", "=> "+checkout)
			replace(c.file, c.old, c.worse)
			p.gyre("build -ldflags=-w -o "+c.program+" .", command.ExitOK, "")
			p.gyre("run --no-explain "+c.example+".txt", c.code, c.want)
		})
	}
}
