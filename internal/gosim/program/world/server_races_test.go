package world

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

// Each commit wakes all the other sessions, which then race for the row.
func TestContentionInPostgresReproduces(t *testing.T) {
	dir := programtest.NeedServer(t, "postgres")
	const add = " BEGIN 'INSERT INTO t VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET n = t.n + 1 RETURNING n' COMMIT"
	hosts := "host db runs postgres\nclient a runs ./toy postgres db:5432 'CREATE TABLE t (id int PRIMARY KEY, n int)'\n" +
		"client c1..c4 at 100ms runs ./toy postgres db:5432" + strings.Repeat(add, 5) + "\n"
	for seed := range longtest.OrAtNight(2, 100) {
		overlap := []string{"", "0s overlap db by=5ms for=1s\n"}[seed%2]
		lines := expectReproducible(t, dir, fmt.Sprintf("%sseed %d\n%ssettle 1s", hosts, seed+1, overlap))
		if !strings.Contains(strings.Join(lines, "\n"), "[20]") {
			t.Fatalf("the total does not reach 20: %q", lines)
		}
	}
}

func TestPostgresCrashesBetweenCommitAndAnswer(t *testing.T) {
	const postgres, client = "host db runs postgres\n", " runs ./toy postgres db:5432 "
	const create, read = "client a" + client + "'CREATE TABLE t (n int)' 2s ", "\nclient b at 5s" + client + "'TABLE t'\n"
	const crash = "1s crash-on-commit db for=3s\nsettle 2s"
	runServerCases(t, "postgres", []serverCase{
		{"reads are no commits", postgres + create + "'SELECT 7' 'INSERT INTO t VALUES (1)'" + read + crash,
			"2 0s: ; 2 2s: [7]; 2 EOF; 3 0s: [1]"},
		{"nor are rollbacks", postgres + create + "'BEGIN; INSERT INTO t VALUES (1)' ROLLBACK " +
			"'BEGIN; INSERT INTO t VALUES (2)' COMMIT" + read + crash, "2 0s: ; 2 2s: ; 2 2s: ; 2 2s: ; 2 EOF; 3 0s: [2]"},
		{"the fault ends", postgres + create + "2500ms 'INSERT INTO t VALUES (1)'" + read + crash, "2 0s: ; 2 4s: ; 3 0s: [1]"},
	})
}

func TestRedisCrashesBetweenCommandAndAnswer(t *testing.T) {
	runServerCases(t, "redis-server", []serverCase{{
		"the log has the command", "host r runs redis-server --appendonly yes\n" +
			"client a runs ./toy redis r:6379 'INCR n' 2s 'INCR n'\nclient b at 5s runs ./toy redis r:6379 'GET n'\n" +
			"1s crash-on-commit r for=3s\nsettle 2s", "2 0s: :1; 2 EOF; 3 0s: 2",
	}})
}

func TestDatabaseFaultsSayWhenTheyHaveNoEffect(t *testing.T) {
	o, _ := runScenario(t, programtest.NeedServer(t, "redis-server"), "host r runs redis-server\nhost a runs ./toy says\n"+
		"0s overlap r by=1ms\n0s crash-on-commit a,r for=1s\nsettle 1s")
	for _, want := range []string{"r does not run Postgres", "a runs neither", "it has committed nothing"} {
		if !strings.Contains(strings.Join(o.Idle, "\n"), want) {
			t.Errorf("no note says %q: %q", want, o.Idle)
		}
	}
}

// A raceCase is a workload of testdata/sql, in which no value may go to two clients.
type raceCase struct {
	name, ways string
	statements []string
	// want is what shows that statements have overlapped: "twice" for a value that goes to two clients, or the code of an
	// error. If it is empty, or without the fault, there must be neither.
	want string
}

const raceSchema = "CREATE TABLE IF NOT EXISTS jobs (id int PRIMARY KEY, done bool);" +
	"INSERT INTO jobs SELECT generate_series(1, 100) ON CONFLICT DO NOTHING;" +
	"CREATE TABLE IF NOT EXISTS plain (id int); CREATE TABLE IF NOT EXISTS keyed (id int PRIMARY KEY);" +
	"CREATE TABLE IF NOT EXISTS totals (id int PRIMARY KEY, n int);" +
	"INSERT INTO totals VALUES (0, 0), (1, 0) ON CONFLICT DO NOTHING;" +
	"CREATE OR REPLACE FUNCTION next() RETURNS int LANGUAGE plpgsql AS $$ DECLARE v int; BEGIN " +
	"SELECT n + 1 INTO v FROM totals WHERE id = 0; UPDATE totals SET n = v WHERE id = 0; RETURN v; END $$"

func raceCases() []raceCase {
	const claim = "UPDATE jobs SET done = true WHERE id = (SELECT id FROM jobs WHERE done IS NULL ORDER BY id LIMIT 1%s) " +
		"RETURNING id::text"
	const insert = "INSERT INTO %s SELECT $1::int WHERE NOT EXISTS (SELECT FROM %[1]s WHERE id = $1::int) %s RETURNING id::text"
	const lock, serializable = "SELECT pg_advisory_xact_lock(1)::text", "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE"
	const add, parity = "UPDATE totals SET n = n + 1 WHERE id = ", "right($${host}$$, 1)::int % 2"
	insertPlain := fmt.Sprintf(insert, "plain", "")
	return []raceCase{
		{"a queue", "pgx pgx-simple pgx-batch pq", []string{fmt.Sprintf(claim, "")}, "twice"},
		{"SKIP LOCKED", "pgx pq pq-tx", []string{fmt.Sprintf(claim, " FOR UPDATE SKIP LOCKED")}, ""},
		{"WHERE NOT EXISTS", "pgx pgx-simple pq", []string{insertPlain}, "twice"},
		{"a unique index", "pq", []string{fmt.Sprintf(insert, "keyed", "")}, "23505"},
		{"ON CONFLICT", "pgx pgx-tx", []string{fmt.Sprintf(insert, "keyed", "ON CONFLICT DO NOTHING")}, ""},
		{"SERIALIZABLE with retries", "pgx-batch", []string{serializable, insertPlain}, "40001"},
		{"a lock before the snapshot", "pgx-batch pq-tx", []string{lock, insertPlain}, ""},
		{"a lock after the snapshot", "pgx", []string{fmt.Sprintf(insert, "plain", "AND ("+lock+") IS NOT NULL")}, "twice"},
		{"a lost update in a function", "pq", []string{"SELECT next()::text"}, "twice"},
		{"an atomic update", "pgx", []string{add + "0 RETURNING n::text"}, ""},
		{"a deadlock", "pgx-batch", []string{add + parity, add + "1 - " + parity}, "40P01"},
		{"locks in one order", "pgx-batch", []string{add + "0", add + "1"}, ""},
	}
}

func TestStatementsRaceInPostgres(t *testing.T) {
	longtest.AtNight(t, "it builds a program with two drivers, and starts Postgres 40 times")
	dir := programtest.NeedServer(t, "postgres")
	if err := scenario.Go("testdata/sql", "build", "-o", filepath.Join(dir, "sql"), "."); err != nil {
		t.Fatal(err)
	}
	for _, c := range raceCases() {
		for _, way := range strings.Fields(c.ways) {
			t.Run(c.name+"/"+way, func(t *testing.T) {
				hosts := fmt.Sprintf("host db runs postgres -c deadlock_timeout=50\nclient c1..c3 runs ./sql %s '%s' '%s'\n",
					way, raceSchema, strings.Join(c.statements, "' '"))
				if got := anomalies(t, dir, hosts+"0s overlap db by=10ms for=2s\n"); got != c.want {
					t.Errorf("with overlap: got %q, want %q", got, c.want)
				}
				if c.want == "" {
					return
				}
				if got := anomalies(t, dir, hosts); got != "" {
					t.Errorf("without overlap: got %q", got)
				}
			})
		}
	}
}

// anomalies runs three clients of testdata/sql, and returns what has gone wrong in the form of raceCase.want.
func anomalies(t *testing.T, dir, hosts string) string {
	o, lines := runScenario(t, dir, hosts+"settle 3s\nexpect each c1..c3 says ^done")
	if o.Violation != nil || o.Unknown() != "" {
		t.Fatalf("%v %s\n%s", o.Violation, o.Unknown(), strings.Join(lines, "\n"))
	}
	var found []string
	given := map[string]bool{}
	for _, line := range lines {
		switch words := strings.Fields(line); { // The first is the number of the host.
		case len(words) == 3 && words[1] == "error":
			found = append(found, words[2])
		case strings.Contains(line, " went to "):
			if given[words[1]] {
				found = append(found, "twice")
			}
			given[words[1]] = true
		}
	}
	slices.Sort(found)
	return strings.Join(slices.Compact(found), " ")
}
