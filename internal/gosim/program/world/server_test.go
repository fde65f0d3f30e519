package world

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/proctree"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// A serverCase is a scenario with one server, and all that its other hosts print, except how they exit.
type serverCase struct{ name, scenario, want string }

func runServerCases(t *testing.T, program string, cases []serverCase) {
	dir := programtest.NeedServer(t, program)
	before := len(proctree.List(os.Getpid()))
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			o, lines := runScenario(t, dir, c.scenario)
			answers := slices.DeleteFunc(slices.Clone(lines), func(line string) bool {
				return strings.HasPrefix(line, "1 ") || strings.Contains(line, "exit status")
			})
			if got := strings.Join(answers, "; "); o.Violation != nil || got != c.want {
				t.Errorf("%v\n got %s\nwant %s\n%s", o.Violation, got, c.want, strings.Join(lines, "\n"))
			}
		})
	}
	if after := proctree.List(os.Getpid()); len(after) > before {
		t.Errorf("%d processes before the runs, and after them: %+v", before, after)
	}
}

func TestRedisAsAHost(t *testing.T) {
	const redis, durable = "host r runs redis-server\n", "host r runs redis-server --appendonly yes\n"
	const setThenGet = "client a runs ./toy redis r:6379 'SET k v'\nclient b at 5s runs ./toy redis r:6379 'GET k'\n"
	const idleClient = "client a runs ./toy redis r:6379 PING 2s PING\n"
	runServerCases(t, "redis-server", []serverCase{
		{"keys expire in virtual time",
			redis + "client a runs ./toy redis r:6379 'SET k v EX 8' 7s 'GET k' 1s 'GET k'\nsettle 9s",
			"2 0s: +OK; 2 7s: v; 2 8s: $-1"},
		{"a wrong clock", redis + "client a runs ./toy redis r:6379 'SET k v EX 8' 2s 'GET k'\n1s skew r by=1h for=5s\nsettle 1s",
			"2 0s: +OK; 2 2s: $-1"},
		{"a blocking command times out", redis + "client a runs ./toy redis r:6379 'BLPOP q 3'\nsettle 5s", "2 3s: *-1"},
		{"a large value", redis + "client a runs ./toy redis r:6379 'SET k LARGE' 'GET k'\nsettle 1s",
			"2 0s: +OK; 2 0s: 1000000 bytes"},
		{"a crash loses what is in memory", redis + setThenGet + "1s crash r for=1s\nsettle 5s", "2 0s: +OK; 3 0s: $-1"},
		{"a shutdown saves it", redis + setThenGet + "1s stop r for=1s\nsettle 5s", "2 0s: +OK; 3 0s: v"},
		{"its log survives", durable + setThenGet + "1s unplug r after=2 for=1s\nsettle 5s", "2 0s: +OK; 3 0s: v"},
		{"but not a wipe", durable + setThenGet + "1s wipe r\nsettle 5s", "2 0s: +OK; 3 0s: $-1"},
		{"a pause", redis + idleClient + "1s pause r for=4500ms\nsettle 1s", "2 0s: +PONG; 2 5s: +PONG"},
		{"a partition", redis + idleClient + "1s cut a->r for=4s\nsettle 5s", "2 0s: +PONG; 2 5s: +PONG"},
		{"a crash ends connections", redis + idleClient + "1s crash r for=100ms\nsettle 2s", "2 0s: +PONG; 2 EOF"},
		{"another port", redis + "client a runs ./toy redis r:6380\nsettle 1s",
			"2 dial tcp 10.0.0.1:6380: connect: connection refused"},
		{"localhost", redis + "client a at 1s runs ./toy redis localhost:6379 PING\nsettle 2s", "2 0s: +PONG"},
	})
}

func TestPostgresAsAHost(t *testing.T) {
	const postgres, client = "host db runs postgres\n", " runs ./toy postgres db:5432 "
	runServerCases(t, "postgres", []serverCase{
		{"only what was committed survives a crash and a shutdown", postgres +
			"client a" + client + "'CREATE TABLE t AS SELECT 1 AS n' 'BEGIN; INSERT INTO t VALUES (2)' 1m\n" +
			"client b at 5s" + client + "'TABLE t'\n1s crash db for=1s\n3s stop db for=1s\nsettle 2s",
			"2 0s: ; 2 0s: ; 3 0s: [1]"},
		{"the next run has a new database, whose clock is virtual", postgres + "client a" + client +
			`'TABLE t' 'SELECT now()::date' 'SELECT pg_sleep(2)' "SELECT length('LARGE')" 'SET statement_timeout=3000' ` +
			"'SELECT pg_sleep(60)'\nsettle 7s",
			"2 0s: error 42P01; 2 0s: [2026-01-01]; 2 2s: []; 2 2s: [1000000]; 2 2s: ; 2 5s: error 57014"},
		{"a lock is released when its client crashes", postgres +
			"client a" + client + "'SELECT pg_advisory_lock(1)' 1m\nclient b at 1s" + client +
			"'SELECT pg_advisory_lock(1)'\n3500ms crash a\nsettle 1s", "2 0s: []; 3 2s: []"},
	})
}

func TestRunsWithPostgresReproduce(t *testing.T) {
	dir := programtest.NeedServer(t, "postgres")
	lines := expectReproducible(t, dir,
		"host db runs postgres\nclient a,b runs ./toy postgres db:5432 'SELECT gen_random_uuid()'\nsettle 1s")
	if !slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, "shut down at 2020-01-01") }) {
		t.Errorf("the log has the real time at which the cluster was created: %q", lines)
	}
	uuids := slices.DeleteFunc(lines, func(line string) bool { return !strings.Contains(line, " 0s: [") })
	if len(uuids) != 2 || uuids[0][1:] == uuids[1][1:] {
		t.Errorf("want two different UUIDs: %q", uuids)
	}
}

func TestRunsWithRedisReproduce(t *testing.T) {
	dir := programtest.NeedServer(t, "redis-server")
	expectReproducible(t, dir, "host r runs redis-server\nclient a runs ./toy redis r:6379 "+
		"'SADD s a b c d e f g h i j k l m n' 'SPOP s' 'SPOP s' 'SPOP s' 'SPOP s'\nsettle 1s")
}

// expectReproducible runs a scenario twice, and returns its output.
func expectReproducible(t *testing.T, dir, text string) []string {
	t.Helper()
	p, err := scenario.Parse(filepath.Join(dir, "test.txt"), text)
	if err != nil {
		t.Fatal(err)
	}
	log, out := new(RunLog), &outputLog{}
	first, err := Run(t.Context(), p, nil, log, out)
	if err != nil {
		t.Fatal(err)
	}
	if where, err := log.Again(runner(t), p, first); where != "" || err != nil {
		t.Errorf("seed %v: %v\n%s", p.Seed, err, where)
	}
	return out.lines
}

// Redis reports the real CPU time that it has used, so what depends on that does not recur. The symptom of a violation
// ignores words with digits, and the script therefore turns the report into letters.
func TestViolationWithARealServerMustRecur(t *testing.T) {
	dir := programtest.NeedServer(t, "redis-server")
	const hosts = "host r runs redis-server\nsettle 1s\nexpect never 0s:\nclient a runs ./toy redis r:6379 "
	const usage = `"EVAL return(redis.sha1hex(redis.call('info')):gsub('%d','x')) 0"`
	if o, _ := runScenario(t, dir, hosts+"PING"); o.Violation == nil {
		t.Errorf("a violation that recurs is lost: %+v", o)
	}
	o, lines := runScenario(t, dir, hosts+usage)
	if o.Violation != nil || !strings.Contains(o.Unknown(), "but a second run did not") {
		t.Errorf("%v, %q\n%s", o.Violation, o.Unknown(), strings.Join(lines, "\n"))
	}
}

func TestServerThatDoesNotStartSaysWhy(t *testing.T) {
	o, _ := runScenario(t, programtest.NeedServer(t, "postgres"), "host db runs postgres -c no_such=1\nsettle 1s")
	if o.Violation == nil || !strings.Contains(o.Violation.Text, `parameter "no_such"`) {
		t.Errorf("%+v", o)
	}
}

func TestServersAreCheckedBeforeTheRun(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for command, want := range map[string]string{
		"redis-server":          "apt-get install redis-server\n",
		"valkey-server":         "apt-get install valkey-server",
		"redis-server --port 1": "Redis listens on port 6379 of its own host: leave out --port",
		"postgres -c port=5433": "Postgres listens on port 5432 of its own host: leave out port=5433",
		"./redis-server":        "no such file",
	} {
		p, err := scenario.Parse(filepath.Join(t.TempDir(), "test.txt"), "host h runs "+command+"\nsettle 1s")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Run(t.Context(), p, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", command, err)
		}
	}
}

func TestGoProgramWithTheNameOfAServerIsSimulated(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink(filepath.Join(programtest.Toy(t), "toy"), filepath.Join(dir, "postgres")); err != nil {
		t.Fatal(err)
	}
	if _, lines := runScenario(t, dir, "host db runs postgres says fake\nsettle 1s"); !slices.Contains(lines, "1 fake") {
		t.Errorf("%q", lines)
	}
}

func TestTrafficDoesNotPostponeTheTickOfAServer(t *testing.T) {
	n := serverNode{process: newStubWorld(t, programtest.TwoServers).host("a").proc}
	out := sim.NewOutbox[Message](nil)
	for _, delay := range []time.Duration{2 * time.Second, 3 * time.Second, time.Second} {
		n.scheduleTick(delay, out)
	}
	if e := out.Effects(); len(e) != 2 || e[0].After != 2*sim.Second || e[1].After != sim.Second {
		t.Errorf("%+v, want the timer armed for 2s and then for 1s", e)
	}
}
