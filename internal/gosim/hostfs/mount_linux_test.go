package hostfs

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"gyre/internal/gosim/sandbox"
)

// sandboxErr says why the tests cannot mount file systems, or is nil.
var sandboxErr = errors.New("-short is set")

func TestMain(m *testing.M) {
	flag.Parse()
	if !testing.Short() {
		sandboxErr = sandbox.Enter()
	}
	os.Exit(m.Run())
}

func needSandbox(t *testing.T) {
	t.Helper()
	if sandboxErr != nil {
		t.Skip("not mounting:", sandboxErr)
	}
}

// mountedRoot returns a new root whose version is the name of the test.
func mountedRoot(t *testing.T) *Root {
	t.Helper()
	needSandbox(t)
	r, err := Open(t.Name(), nil)
	must(t, err)
	t.Cleanup(r.destroy)
	return r
}

func TestRootThatCannotBeReusedIsRemoved(t *testing.T) {
	changed := mountedRoot(t)
	must(t, os.WriteFile(changed.Path+"/new", nil, 0o644))
	changed.Close()
	if exists(changed.dir) {
		t.Error("a changed root is left behind")
	}

	outdated := mountedRoot(t)
	outdated.Close()
	if !exists(outdated.Path + Home) {
		t.Error("an unchanged root does not stay mounted")
	}
	if takeIdle("another version") != nil || exists(outdated.dir) {
		t.Error("a root of another version is reused or left behind")
	}

	damaged := mountedRoot(t)
	must(t, syscall.Unmount(damaged.Path+OwnFiles, syscall.MNT_DETACH), os.RemoveAll(damaged.Own+Private))
	damaged.pristine = damaged.describe()
	damaged.Close()
	if exists(damaged.dir) {
		t.Error("a root whose working directory cannot be created again is left behind")
	}
}

func TestRevertKeepsOnlyTheWorkingDirectory(t *testing.T) {
	r := mountedRoot(t)
	must(t, os.WriteFile(r.Path+"/new", nil, 0o644), os.WriteFile(r.Path+Home+"/data", nil, 0o644))
	if exists("/new") || !exists(r.Own+"/new") || !exists(r.Path+OwnFiles+"/new") || !r.Changed() {
		t.Fatal("the new file is not among the host's own files, or not only there")
	}
	r.Shared = append(r.Shared, "/outdated")
	must(t, r.Revert())
	if exists(r.Path+"/new") || r.Changed() || slices.Contains(r.Shared, "/outdated") {
		t.Error("the root is not as a new one")
	}
	if !exists(r.Path+Home+"/data") || !exists(r.Path+"/dev/null") {
		t.Error("the working directory or the machine's files are gone")
	}
}

func TestHostHasOnlyHarmlessDevices(t *testing.T) {
	r := mountedRoot(t)
	want := []string{"fd", "ptmx", "pts", "shm", "stderr", "stdin", "stdout"}
	for _, name := range []string{"full", "null", "random", "tty", "urandom", "zero"} {
		if !exists("/dev/" + name) {
			continue
		}
		want = append(want, name)
		if info, err := os.Stat(r.Path + "/dev/" + name); err != nil || info.Mode()&os.ModeCharDevice == 0 {
			t.Errorf("/dev/%s is no device: %v", name, err)
		}
	}
	entries, err := os.ReadDir(r.Path + "/dev")
	must(t, err)
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("/dev has %q, want %q", got, want)
	}
}

func TestKernelSettingsAreReadOnly(t *testing.T) {
	const readOnly = 1 // ST_RDONLY, see statfs(2)
	r := mountedRoot(t)
	for path, want := range map[string]bool{"/proc": false, "/proc/sys": true, "/sys": true} {
		var status syscall.Statfs_t
		must(t, syscall.Statfs(r.Path+path, &status))
		if got := status.Flags&readOnly != 0; got != want {
			t.Errorf("%s is read-only: %t", path, got)
		}
	}
}

func TestNewRootHasFixedTimesAndNoOtherRoots(t *testing.T) {
	r := mountedRoot(t)
	for _, path := range []string{"/", "/dev"} {
		info, err := os.Stat(r.Path + path)
		must(t, err)
		if !info.ModTime().Equal(fixedTime) {
			t.Errorf("%s has the time %v", path, info.ModTime())
		}
	}
	if exists(r.Path + r.dir) {
		t.Errorf("the host sees the roots in %s", filepath.Dir(r.dir))
	}
}

func TestLargeFileIsMountedReadOnly(t *testing.T) {
	r, machine := mountedRoot(t), t.TempDir()
	file := machine + "/large"
	own := &Root{Path: r.Path + Home, Own: r.Own + Home}
	must(t, os.WriteFile(file, make([]byte, maxCopied+1), 0o666), os.MkdirAll(own.Own+machine, 0o777),
		(&mounter{Root: own}).mirrorFile(file))
	if data, err := os.ReadFile(own.Path + file); len(data) != maxCopied+1 {
		t.Errorf("the host reads %d bytes: %v", len(data), err)
	}
	if err := os.WriteFile(own.Path+file, nil, 0o666); !errors.Is(err, syscall.EROFS) {
		t.Errorf("writing to it: %v", err)
	}
}

func TestUnmountingFailsForAMissingButNotForAPlainDirectory(t *testing.T) {
	needSandbox(t)
	r := unmountedRoot(t)
	r.destroy()
	if !exists(r.dir) {
		t.Fatal("the root is removed although unmounting has failed")
	}
	must(t, os.Mkdir(r.Path, 0o755), r.unmount())
}
