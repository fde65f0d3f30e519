package server

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/install"
)

func TestKindIsKnownByTheNameOfItsProgram(t *testing.T) {
	for program, want := range map[string]*Kind{
		"postgres": &postgres, "/opt/bin/redis-server": &redis, "valkey-server": &redis, "postgres/psql": nil,
	} {
		if got := KindOf(program); got != want {
			t.Errorf("%s is of kind %+v", program, got)
		}
	}
}

func TestArgumentsMayNotChangeThePort(t *testing.T) {
	for _, c := range []struct {
		kind       *Kind
		args, want string
	}{
		{&postgres, "-c work_mem=1MB", ""},
		{&postgres, "-p 1", "Postgres listens on port 5432 of its own host: leave out -p"},
		{&postgres, "-c port=1", "Postgres listens on port 5432 of its own host: leave out port=1"},
		{&redis, "--save 1 --port 1", "Redis listens on port 6379 of its own host: leave out --port"},
		{&redis, "-p", ""},
	} {
		err := c.kind.CheckArguments(strings.Fields(c.args))
		if (err == nil) != (c.want == "") || err != nil && err.Error() != c.want {
			t.Errorf("%s: got %v, want %q", c.args, err, c.want)
		}
	}
}

// Of two settings the later one counts, and a configuration file of Redis must come first.
func TestUserOverridesDefaultsButNotTheSocket(t *testing.T) {
	args := postgres.arguments([]string{"-c", "fsync=on"})
	off, on := slices.Index(args, "fsync=off"), slices.Index(args, "fsync=on")
	if off < 1 || args[off-1] != "-c" || on < off || slices.Index(args, "-k") < on {
		t.Errorf("Postgres gets %q", args)
	}
	if args := redis.arguments([]string{"redis.conf"}); args[0] != "redis.conf" || !slices.Contains(args, "--unixsocket") {
		t.Errorf("Redis gets %q", args)
	}
}

func TestLocatePrefersThePathAndThenTheNewestVersion(t *testing.T) {
	if os.PathSeparator != '/' {
		t.Skip("executables need an extension")
	}
	dir := t.TempDir()
	t.Chdir(dir)
	for _, version := range []string{"9.6", "12", "16"} {
		if err := errors.Join(os.MkdirAll("v/"+version, 0o777), os.WriteFile("v/"+version+"/db", nil, 0o777)); err != nil {
			t.Fatal(err)
		}
	}
	k := Kind{Name: "DB", programs: []string{"db", "fork"}, elsewhere: []string{"none/*", "v/*"}}
	k.packages = map[string]install.Package{"db": {Debian: "deb", Fedora: "rpm"}, "fork": {Conda: "fork"}}
	for path, want := range map[string]string{dir: "v/16/db", dir + "/v/12": dir + "/v/12/db"} {
		t.Setenv("PATH", path)
		if got, err := k.Locate("db"); got != want || err != nil {
			t.Errorf("PATH=%s: got %s, %v, want %s", path, got, err, want)
		}
	}
	t.Setenv("PATH", dir)
	k.elsewhere = nil
	for program, want := range map[string]string{
		"db":   "apt-get install deb\non Fedora: sudo dnf install rpm\n",
		"fork": "it:\nwithout root: conda install -c conda-forge fork\n",
	} {
		if _, err := k.Locate(program); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", program, err, want)
		}
	}
}

func TestPostgresIsNotReadyBecauseOfAnOldLockFile(t *testing.T) {
	s := &Server{home: t.TempDir()}
	data, lock := filepath.Join(s.home, postgresData), filepath.Join(s.home, postgresLock)
	if err := errors.Join(os.Mkdir(data, 0o755), os.WriteFile(lock, []byte("42\nready   \n"), 0o666)); err != nil {
		t.Fatal(err)
	}
	if !postgres.isReady(s) {
		t.Error("the status in the lock file is not read")
	}
	if err := preparePostgres(t.Context(), exec.Command("postgres"), s.home, nil); err != nil || postgres.isReady(s) {
		t.Errorf("the lock file is left: %v", err)
	}
	if info, err := os.Stat(data); err != nil || os.PathSeparator == '/' && info.Mode().Perm() != 0o700 {
		t.Errorf("Postgres would refuse the data directory: %v, %v", info, err)
	}
}
