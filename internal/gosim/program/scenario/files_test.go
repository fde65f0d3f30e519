package scenario_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/programtest"
)

func TestFilesAndSchemasOfHosts(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) { check.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666)) }
	parse := func(lines string) (*scenario.Plan, error) {
		return scenario.Parse(filepath.Join(dir, "s.txt"), "host db runs postgres\nhost a,b runs ./svc\n"+lines+"settle 1s\n")
	}
	write("a.yml", "a")
	write("a.sql", "a")
	const lines = "files a.yml on a\nschema a.sql on db\n"
	fingerprints := map[string]bool{}
	for _, changed := range []string{"other", "a.yml", "a.sql"} {
		write(changed, "changed")
		p, err := parse(lines)
		check.Must(t, err)
		if !strings.Contains(p.String(), lines) || len(p.FilesOf("a")) != 1 || len(p.FilesOf("b")) != 0 {
			t.Fatalf("the plan is\n%s", p)
		}
		fingerprints[p.Fingerprint()] = true
	}
	if len(fingerprints) != 3 {
		t.Error("the fingerprint does not change with each file")
	}
	for line, want := range map[string]string{
		"files gone on a":       "s.txt:3: files: gone: ",
		"files ../x on a":       "is not below the scenario's directory",
		"files a.yml on c":      `"c"`,
		"files a.yml,, on a":    "write files PATH,PATH on NODES",
		"schema a.sql":          "write schema PATH,PATH on NODES",
		"schema a.sql on a":     "a does not run Postgres",
		"schema gone.sql on db": "s.txt:3: schema: gone.sql: ",
	} {
		_, err := parse(line + "\n")
		programtest.WantError(t, line, err, want)
	}
}
