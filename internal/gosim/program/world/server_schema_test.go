package world

import (
	"os"
	"path/filepath"
	"testing"

	"gyre/internal/testkit/check"
)

func TestPostgresStartsWithItsSchema(t *testing.T) {
	schema := filepath.Join(t.TempDir(), "schema.sql")
	// A blank line after a semicolon is special in single-user mode. The function returns four characters.
	const sql = "CREATE FUNCTION f() RETURNS text LANGUAGE plpgsql AS $$ BEGIN\nRETURN 'a\\\nb';\n\nEND $$;\n" +
		"CREATE TABLE t AS SELECT length(f()) AS n; -- a comment"
	check.Must(t, os.WriteFile(schema, []byte(sql), 0o666))
	const client = "\nclient a runs ./toy postgres db:5432 "
	runServerCases(t, "postgres", []serverCase{
		{"it is applied once", "host db runs postgres\nschema " + schema + " on db" + client + "'INSERT INTO t VALUES (5)'\n" +
			"client b at 3s runs ./toy postgres db:5432 'SELECT sum(n) FROM t'\n1s crash db for=1s\nsettle 2s", "2 0s: ; 3 0s: [9]"},
		{"another database gets it", "host db runs POSTGRES_USER=a-b postgres\nschema " + schema + " on db" + client +
			`'TABLE t' "SELECT count(*) FROM pg_database, pg_roles WHERE datname = 'a-b' AND rolname = datname"` + "\nsettle 1s",
			"2 0s: error 42P01; 2 0s: [1]"},
	})
}
