package server

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"gyre/internal/gosim/hostfs"
)

// The files of Postgres, relative to its host's working directory.
const (
	postgresData = "data"
	postgresLock = postgresData + "/postmaster.pid"
)

var postgres = Kind{
	Name: "Postgres", Port: 5432,
	programs: []string{"postgres"}, elsewhere: []string{"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin"},
	apt: "postgresql", conda: "postgresql",
	socket: ".s.PGSQL.5432", portFlags: []string{"-p", "--port", "port"},
	keepAlive: keepAlive{2 * time.Hour, 75 * time.Second, 9}, // the defaults of Linux
	// SIGTERM would wait for all clients to leave. Service managers ask for a fast shutdown, too.
	stopSignal: syscall.SIGINT,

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
	prepare: preparePostgres,
	isReady: func(s *Server) bool { // as pg_ctl finds out
		status, _ := os.ReadFile(filepath.Join(s.home, postgresLock))
		return bytes.Contains(status, []byte("\nready"))
	},
	// The handler of SIGALRM compares the clock with each timeout of its process, and ends a pg_sleep that is over.
	// Processes without timeouts ignore the signal.
	checkTimeouts: func(s *Server) {
		for _, p := range s.processes {
			if p.PID != s.pid {
				p.Signal(syscall.SIGALRM)
			}
		}
	},
}

// preparePostgres readies the data directory in home for a start of Postgres. A host that has no database cluster gets
// an empty one.
func preparePostgres(ctx context.Context, executable, home string) error {
	data := filepath.Join(home, postgresData)
	if exists(data) {
		// After a crash, the lock file still says that the server is ready. Files from the scenario have the wrong mode.
		return errors.Join(os.RemoveAll(filepath.Join(home, postgresLock)), os.Chmod(data, 0o700))
	}
	empty, err := emptyCluster(ctx, executable)
	if err != nil {
		return err
	}
	if err := os.Mkdir(data, 0o700); err != nil {
		return err
	}
	return os.CopyFS(data, empty)
}

// emptyClusters has, for each executable of Postgres, the directory that its initdb has created. Copying that is ten
// times as fast as running initdb again.
var emptyClusters = struct {
	sync.Mutex
	dirs map[string]fs.FS
}{dirs: map[string]fs.FS{}}

// emptyCluster returns the files of a new cluster, which has the user and the database postgres and asks for no
// password.
func emptyCluster(ctx context.Context, executable string) (fs.FS, error) {
	emptyClusters.Lock()
	defer emptyClusters.Unlock()
	if dir := emptyClusters.dirs[executable]; dir != nil {
		return dir, nil
	}
	installed, err := filepath.EvalSymlinks(executable)
	if err != nil {
		return nil, err
	}
	storage, err := hostfs.Storage()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(storage, "postgres")
	if err != nil {
		return nil, err
	}
	initdb := exec.CommandContext(ctx, filepath.Join(filepath.Dir(installed), "initdb"), "--pgdata", dir, "--no-sync",
		"--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--wal-segsize=1")
	initdb.Dir, initdb.Env, initdb.SysProcAttr = "/", []string{"PATH=/usr/bin:/bin", "TZ=UTC"}, isolate(nil)
	if out, err := initdb.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("initdb: %w\n%s", errors.Join(err, os.RemoveAll(dir)), bytes.TrimSpace(out))
	}
	emptyClusters.dirs[executable] = os.DirFS(dir)
	return emptyClusters.dirs[executable], nil
}
