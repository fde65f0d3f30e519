package server

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/install"
)

// The files of Postgres, relative to its host's working directory.
const (
	postgresData = "data"
	postgresLock = postgresData + "/postmaster.pid"
)

var postgres = Kind{
	Name: "Postgres", Port: 5432,
	programs: []string{"postgres"}, elsewhere: []string{"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin"},
	packages: map[string]install.Package{
		"postgres": {Debian: "postgresql", Fedora: "postgresql-server", Conda: "postgresql"},
	},
	socket: ".s.PGSQL.5432", portFlags: []string{"-p", "--port", "port"},
	// SIGTERM would wait for all clients to leave. Service managers ask for a fast shutdown, too.
	stopSignal:  syscall.SIGINT,
	HasSessions: true,

	arguments: func(user []string) []string {
		// Of two settings, the later one counts. No default here changes what a query returns.
		var defaults []string
		for _, setting := range []string{
			"fsync=off", "shared_buffers=16MB", "dynamic_shared_memory_type=mmap", "jit=off", "autovacuum=off",
			"log_line_prefix=", "log_checkpoints=off",
		} {
			defaults = append(defaults, "-c", setting)
		}
		return slices.Concat(defaults, user, []string{"-D", postgresData, "-h", "", "-k", runDir, "-p", "5432"})
	},
	keepAlive: func([]string) keepAlive { // the defaults of Linux
		return keepAlive{enabled: 1, idle: 7200, interval: 75, probes: 9}
	},
	prepare: preparePostgres,
	isReady: func(s *Server) bool { // as pg_ctl finds out
		status, _ := os.ReadFile(filepath.Join(s.home, postgresLock))
		return bytes.Contains(status, []byte("\nready"))
	},
}

// preparePostgres readies the data directory in home for a start of Postgres by cmd. A host that has no database
// cluster gets a new one.
func preparePostgres(ctx context.Context, cmd *exec.Cmd, home string, schema []Script) error {
	data := filepath.Join(home, postgresData)
	if exists(data) {
		// After a crash, the lock file still says that the server is ready. Files from the scenario have the wrong mode.
		return errors.Join(os.RemoveAll(filepath.Join(home, postgresLock)), os.Chmod(data, 0o700))
	}
	c := cluster{executable: cmd.Path, user: "postgres", schema: schema}
	for _, variable := range cmd.Env { // These are the variables of the container image of Postgres.
		if name, value, _ := strings.Cut(variable, "="); name == "POSTGRES_USER" && value != "" {
			c.user = value
		} else if name == "POSTGRES_DB" {
			c.database = value
		}
	}
	c.database = cmp.Or(c.database, c.user)
	files, err := c.files(ctx)
	if err != nil {
		return err
	}
	if err := os.Mkdir(data, 0o700); err != nil {
		return err
	}
	return os.CopyFS(data, files)
}

// A cluster describes a new database cluster. It asks for no password, and has the superuser and the database postgres
// besides those that are named here.
type cluster struct {
	executable     string
	user, database string
	schema         []Script // is applied to the database
}

// createdClusters has the directory of each cluster that has been created. Copying that is ten times as fast as running
// initdb again.
var createdClusters = struct {
	sync.Mutex
	dirs map[string]fs.FS
}{dirs: map[string]fs.FS{}}

// files returns the data directory of the cluster.
func (c cluster) files(ctx context.Context) (fs.FS, error) {
	createdClusters.Lock()
	defer createdClusters.Unlock()
	key := fmt.Sprintf("%q", c)
	if dir := createdClusters.dirs[key]; dir != nil {
		return dir, nil
	}
	storage, err := hostfs.Storage()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(storage, "postgres")
	if err != nil {
		return nil, err
	}
	if err := c.create(ctx, dir); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	createdClusters.dirs[key] = os.DirFS(filepath.Join(dir, postgresData))
	return createdClusters.dirs[key], nil
}

// create creates the cluster in the subdirectory postgresData of dir.
func (c cluster) create(ctx context.Context, dir string) error {
	installed, err := filepath.EvalSymlinks(c.executable)
	if err != nil {
		return err
	}
	data := filepath.Join(dir, postgresData)
	initdb := exec.CommandContext(ctx, filepath.Join(filepath.Dir(installed), "initdb"), "--pgdata", data, "--no-sync",
		"--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--wal-segsize=1")
	if out, err := runWithFixedClock(initdb, dir, 0); err != nil {
		return fmt.Errorf("initdb: %w\n%s", err, bytes.TrimSpace(out))
	}
	var scripts []Script
	quote := func(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
	if c.user != "postgres" {
		scripts = append(scripts, Script{"POSTGRES_USER", "CREATE ROLE " + quote(c.user) + " SUPERUSER LOGIN"})
	}
	if c.database != "postgres" {
		scripts = append(scripts, Script{"POSTGRES_DB", "CREATE DATABASE " + quote(c.database)})
	}
	for i, script := range slices.Concat(scripts, c.schema) {
		database := c.database
		if i < len(scripts) {
			database = "postgres"
		}
		single := exec.CommandContext(ctx, installed, "--single", "-j", "-F", "-D", data, "-c", "exit_on_error=on",
			"-c", "log_line_prefix=", "-c", "log_min_error_statement=panic", "-c", "shared_buffers=16MB",
			"-c", "dynamic_shared_memory_type=mmap", "--", database)
		// In single-user mode, a semicolon and a blank line end the command, even in the body of a function.
		script.SQL = strings.ReplaceAll(script.SQL, ";\n\n", "; \n\n")
		single.Stdin = strings.NewReader(script.SQL)
		if out, err := runWithFixedClock(single, dir, uint64(i)+1); err != nil {
			return script.failure(out, err)
		}
	}
	return nil
}

var fatalError = regexp.MustCompile(`FATAL:  (.*?)(?: at character (\d+))?\n`)

// failure returns the error for a script that Postgres has refused with the given output.
func (s Script) failure(output []byte, err error) error {
	found := fatalError.FindSubmatch(output)
	if found == nil {
		return fmt.Errorf("%s: %w\n%s", s.Name, err, bytes.TrimSpace(output))
	}
	position, err := strconv.Atoi(string(found[2]))
	if characters := []rune(s.SQL); err == nil && position > 0 && position <= len(characters) {
		return fmt.Errorf("%s:%d: %s", s.Name, 1+strings.Count(string(characters[:position-1]), "\n"), found[1])
	}
	return fmt.Errorf("%s: %s", s.Name, found[1])
}

// runWithFixedClock runs a program of Postgres, which may write to dir, and returns its output. The clock is fixed
// because the cluster's identifier and the first lines of the server's log depend on the time of its creation. seed
// decides the program's random numbers.
func runWithFixedClock(cmd *exec.Cmd, dir string, seed uint64) ([]byte, error) {
	cmd.Dir, cmd.Env, cmd.SysProcAttr = "/", []string{"PATH=/usr/bin:/bin", "TZ=UTC"}, isolate(nil)
	shared, err := preload(cmd, dir, dir)
	if err != nil {
		return nil, err
	}
	defer unmapShared(shared)
	shared.runsFreely, shared.seed, shared.wall = 1, seed, time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC).UnixNano()
	out, err := cmd.CombinedOutput()
	return out, explainRefusal(err)
}
