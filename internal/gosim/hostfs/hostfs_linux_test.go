package hostfs

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// unmountedRoot returns a root that has the file /etc/conf, and no mounts.
func unmountedRoot(t *testing.T) *Root {
	t.Helper()
	dir := t.TempDir()
	r := &Root{Path: dir + "/root", Own: dir + "/own", dir: dir, version: "v1"}
	must(t, os.MkdirAll(r.Own+Home, 0o777), os.Mkdir(r.Own+OwnFiles, 0o777), os.Mkdir(r.Own+"/etc", 0o777),
		os.WriteFile(r.Own+"/etc/conf", []byte("old"), 0o644), os.Chtimes(r.Own+"/etc/conf", fixedTime, fixedTime))
	r.pristine = r.describe()
	return r
}

func TestAnyWriteOutsidePrivateIsAChange(t *testing.T) {
	for _, c := range []struct {
		name  string
		write func(own string) error
		want  bool
	}{
		{"home", func(own string) error { return os.WriteFile(own+Home+"/new", nil, 0o644) }, false},
		{"create", func(own string) error { return os.WriteFile(own+"/new", nil, 0o644) }, true},
		{"overwrite", func(own string) error { return os.WriteFile(own+"/etc/conf", []byte("new"), 0o644) }, true},
		{"chmod", func(own string) error { return os.Chmod(own+"/etc/conf", 0o400) }, true},
		{"remove", func(own string) error { return os.Remove(own + "/etc/conf") }, true},
	} {
		r := unmountedRoot(t)
		must(t, c.write(r.Own))
		if got := r.Changed(); got != c.want {
			t.Errorf("%s: Changed() = %v", c.name, got)
		}
	}
}

func TestUnchangedRootIsReusedWithAnEmptyHome(t *testing.T) {
	r := unmountedRoot(t)
	must(t, os.WriteFile(r.Own+Home+"/data", nil, 0o644), os.WriteFile(r.Own+Private+"/log", nil, 0o644), r.Revert())
	if !exists(r.Own + Home + "/data") {
		t.Error("Revert has emptied the working directory")
	}
	r.Close()
	if again, err := Open("v1", nil); again != r || err != nil {
		t.Fatalf("got %+v, %v, want the closed root", again, err)
	}
	if !isEmpty(r.Own+Home) || exists(r.Own+Private+"/log") || !exists(r.Own+OwnFiles) {
		t.Error("the private directory is not as in a new root")
	}
	if takeIdle("v1") != nil {
		t.Error("the root is handed out twice")
	}
}

func TestRootIsNotReusedAfterAChangeOrForAnotherVersion(t *testing.T) {
	changed := unmountedRoot(t)
	must(t, os.Remove(changed.Own+"/etc/conf"))
	changed.Close()
	if takeIdle("v1") != nil {
		t.Error("a changed root is reused")
	}
	unmountedRoot(t).Close()
	if takeIdle("v2") != nil || takeIdle("v1") != nil {
		t.Error("a root of another version is reused or kept")
	}
}

func TestRemoveAllRemovesReadOnlyDirectories(t *testing.T) {
	dir := t.TempDir() + "/a"
	must(t, os.MkdirAll(dir+"/b/c", 0o777), os.Chmod(dir+"/b", 0o500), os.Chmod(dir, 0), RemoveAll(dir))
	if exists(dir) {
		t.Error("the directory is left")
	}
}

func TestWritableLayerHasTheModesOfTheMachine(t *testing.T) {
	r := unmountedRoot(t)
	machine, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err, os.MkdirAll(machine+"/a/b", 0o777), os.Chmod(machine+"/a/b", 0o550),
		os.Chmod(machine+"/a", 0o777|fs.ModeSticky), os.Symlink("a/b", machine+"/link"))
	t.Chdir(machine)
	must(t, r.prepareWritable([]string{"missing", "link"}))
	for dir, want := range map[string]fs.FileMode{"/a": 0o777 | fs.ModeSticky, "/a/b": 0o750} {
		info, err := os.Stat(r.writableLayer() + machine + dir)
		must(t, err)
		if info.Mode() != fs.ModeDir|want || !info.ModTime().Equal(fixedTime) {
			t.Errorf("%s has mode %v and time %v", dir, info.Mode(), info.ModTime())
		}
	}
	if exists(r.writableLayer() + machine + "/missing") {
		t.Error("the layer has a directory that the machine lacks")
	}
}

// A directory with a mount below it is mirrored entry by entry. None of these entries needs a mount.
func TestMirrorCopiesLinksAndSmallFiles(t *testing.T) {
	r, machine := unmountedRoot(t), t.TempDir()
	dir := machine + "/dir"
	must(t, os.MkdirAll(r.Own+machine, 0o777), os.MkdirAll(dir+"/empty", 0o777), os.Chmod(dir+"/empty", 0o510),
		os.Mkdir(dir+"/auto", 0o777), os.WriteFile(dir+"/file", make([]byte, maxCopied), 0o500),
		os.Symlink("target", dir+"/link"), syscall.Mkfifo(dir+"/pipe", 0o666))
	m := mounter{Root: r, mounts: map[string]string{dir + "/auto": "autofs", dir + "/empty2": "tmpfs"}}
	must(t, m.mirrorEntries(machine))

	own := r.Own + dir
	if got, _ := fs.Glob(os.DirFS(own), "*"); !slices.Equal(got, []string{"empty", "file", "link"}) {
		t.Fatalf("the host has %q", got)
	}
	file, _ := os.Stat(own + "/file")
	empty, _ := os.Stat(own + "/empty")
	target, _ := os.Readlink(own + "/link")
	if file.Size() != maxCopied || file.Mode() != 0o500 || empty.Mode().Perm() != 0o710 || target != "target" {
		t.Errorf("file %v of %d bytes, directory %v, link to %q", file.Mode(), file.Size(), empty.Mode(), target)
	}
	if m.overlays != 0 || len(m.Shared) > 0 || m.hasMountBelow(dir+"/empty") {
		t.Errorf("%d overlays, shared %q", m.overlays, m.Shared)
	}
}
