package hostfs

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"gyre/internal/gosim/sandbox"
)

// Storage returns the directory, on a file system in memory, that holds all roots. Files there can be linked into them.
func Storage() (string, error) { return storage() }

var storage = sync.OnceValues(func() (string, error) {
	if !sandbox.Inside() {
		return "", errors.New("real programs run only in the sandbox")
	}
	dir, err := os.MkdirTemp("", "hosts")
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return "", err
	}
	return dir, os.NewSyscallError("mount", syscall.Mount("gyre", dir, "tmpfs", 0, "mode=700"))
})

// Confine returns the attributes of a process whose root directory is r.
func (r *Root) Confine() *syscall.SysProcAttr { return &syscall.SysProcAttr{Chroot: r.Path} }

// machineMounts maps the mount points of the machine to the types of their file systems. It is read before any root is
// mounted.
var machineMounts = sync.OnceValues(func() (map[string]string, error) {
	text, err := os.ReadFile("/proc/thread-self/mounts")
	own, _ := Storage()
	mounts := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Fields(line); len(fields) > 2 {
			// White space and backslashes in a path are octal escapes.
			path := strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`).Replace(fields[1])
			if path != own && !strings.HasPrefix(path, own+"/") {
				mounts[path] = fields[2]
			}
		}
	}
	return mounts, err
})

// serverDirs are where servers keep their files by default. They belong to root, but a host may write there as any
// user.
var serverDirs = []string{"/var/lib", "/var/log", "/var/tmp", "/var/cache", "/var/spool", "/usr/local", "/run/lock"}

// prepareWritable lets the simulated host write in serverDirs and moreDirs, which on the real machine may belong to
// root. It creates empty directories of the same names in an overlayfs layer between the machine's files and the host's
// own. A merged directory has the owner of its topmost layer, so these belong to the user. That also spares the kernel
// copying them up, which it refuses if their real owner is not mapped into the sandbox's user namespace.
func (r *Root) prepareWritable(moreDirs []string) (err error) {
	for _, dir := range slices.Concat(serverDirs, moreDirs) {
		dir, lookupErr := filepath.Abs(dir)
		if lookupErr == nil {
			dir, lookupErr = filepath.EvalSymlinks(dir)
		}
		if lookupErr != nil { // the machine does not have it
			continue
		}
		err = errors.Join(err, os.MkdirAll(r.writableLayer()+dir, 0o755))
		// Give the directory and its parents the machine's permissions, and a time that is the same in each run.
		for ; dir != "/"; dir = filepath.Dir(dir) {
			layer := r.writableLayer() + dir
			err = errors.Join(err, copyMode(layer, dir), os.Chtimes(layer, fixedTime, fixedTime))
		}
	}
	return err
}

// copyMode gives a directory that stands in for one of the machine's the permissions of that one, and full access for
// its owner.
func copyMode(standIn, original string) error {
	info, err := os.Stat(original)
	if err != nil {
		return nil // it cannot be read, and neither can anything in it
	}
	return os.Chmod(standIn, info.Mode()&(fs.ModePerm|fs.ModeSticky)|0o700)
}

func (r *Root) writableLayer() string { return filepath.Join(r.dir, "writable") }

// A mounter builds the tree of one root.
type mounter struct {
	*Root
	mounts   map[string]string
	overlays int
}

// mount builds the host's directory tree at r.Path. Its root directory is a bind mount of r.Own, which receives all
// that the host writes. The machine's files and directories are mirrored on top of that.
func (r *Root) mount() error {
	mounts, err := machineMounts()
	if err != nil {
		return err
	}
	r.Shared = nil
	m := mounter{Root: r, mounts: mounts}
	if err := errors.Join(os.MkdirAll(r.Own+OwnFiles, 0o755), bind(r.Own, r.Path, 0)); err != nil {
		return err
	}
	// Let the host see r.Own under the path OwnFiles as well, and then mirror the machine's root.
	if err := errors.Join(bind(r.Own, r.Path+OwnFiles, 0), m.mirrorEntries("/")); err != nil {
		return err
	}
	return r.recordPristine()
}

// recordPristine gives the files in r.Own a fixed time and remembers their state, so that any change by the host shows.
func (r *Root) recordPristine() error {
	err := filepath.WalkDir(r.Own, func(path string, e fs.DirEntry, err error) error {
		if path == r.Own+Private { // the simulator's own files never count as a change
			return fs.SkipDir
		}
		if err != nil || e.Type() == fs.ModeSymlink {
			return err
		}
		return os.Chtimes(path, fixedTime, fixedTime)
	})
	r.pristine = r.describe()
	return err
}

func (r *Root) unmount() error {
	err := syscall.Unmount(r.Path, syscall.MNT_DETACH)
	if errors.Is(err, syscall.EINVAL) { // nothing is mounted there
		return nil
	}
	return os.NewSyscallError("umount", err)
}

// mirrorEntries gives the host each entry of one of the machine's directories. Entries that cannot be read, or that
// have just been removed, are left out.
func (m *mounter) mirrorEntries(dir string) error {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		err := m.mirror(path, e.Type())
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.EACCES) {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	return nil
}

// mirror makes one of the machine's files or directories appear in the host's tree, m.Path. Links and small files are
// copied to m.Own, the tree's root directory, and directories are mounted, if possible as copy-on-write overlays.
// Sockets, pipes and devices lead out of the host, so it does not get these.
func (m *mounter) mirror(path string, kind fs.FileMode) error {
	switch {
	case path == Private: // reserved for the simulator's files
		return nil
	case m.mounts[path] == "autofs": // looking into it would trigger a mount
		return nil
	case kind == fs.ModeSymlink:
		target, err := os.Readlink(path)
		if err != nil {
			return err
		}
		return os.Symlink(target, m.Own+path)
	case kind.IsRegular():
		return m.mirrorFile(path)
	case !kind.IsDir():
		return nil
	}

	// It is a directory. Create the mount point, and fill it.
	if err := errors.Join(os.Mkdir(m.Own+path, 0o755), copyMode(m.Own+path, path)); err != nil {
		return err
	}
	switch {
	case path == "/proc":
		return errors.Join(bind(path, m.Path+path, syscall.MS_REC), sandbox.BindReadOnly("/proc/sys", m.Path+"/proc/sys"))
	case path == "/sys":
		return sandbox.BindReadOnly(path, m.Path+path)
	case path == "/dev":
		return m.mirrorDevices()
	// An overlay does not show the mounts below its lower layer, and in a user namespace it may not even hide them.
	case m.hasMountBelow(path):
		return m.mirrorEntries(path)
	case isEmpty(path):
		return nil
	}
	if err := m.overlay(path); err == nil {
		return nil
	}

	// The directory cannot be overlaid, so the host may only read it.
	m.Shared = append(m.Shared, path)
	_ = sandbox.BindReadOnly(path, m.Path+path) // if that fails too, the host has an empty directory
	return nil
}

func isEmpty(dir string) bool {
	f, err := os.Open(dir)
	if err != nil {
		return false
	}
	defer f.Close()
	_, err = f.Readdirnames(1)
	return errors.Is(err, io.EOF)
}

func (m *mounter) hasMountBelow(dir string) bool {
	for path := range m.mounts {
		if strings.HasPrefix(path, dir+"/") {
			return true
		}
	}
	return false
}

// overlay mounts a copy-on-write view of one of the machine's directories in the host's tree. The host's changes go to
// the same path below m.Own.
func (m *mounter) overlay(dir string) error {
	m.overlays++
	work := filepath.Join(m.overlayScratchDir(), strconv.Itoa(m.overlays))
	if err := os.MkdirAll(work, 0o700); err != nil {
		return err
	}
	escape := strings.NewReplacer(`\`, `\\`, `,`, `\,`, `:`, `\:`).Replace
	lower := escape(dir)
	// A layer of empty directories on top of the machine's lets the host write where only root could.
	if _, err := os.Stat(m.writableLayer() + dir); err == nil {
		lower = escape(m.writableLayer()+dir) + ":" + lower
	}
	// With metacopy, which some systems enable by default, a changed file would not be complete in Own.
	options := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s,metacopy=off", lower, escape(m.Own+dir), escape(work))
	return sandbox.MountOverlay(m.Path+dir, options)
}

// maxCopied is the size of the largest file that is copied because its directory cannot be overlaid. A larger one is
// read-only.
const maxCopied = 64 << 10

// mirrorFile makes one of the machine's regular files appear in the host's tree. A small file is copied, so that the
// host can change it, or left out if it cannot be read. A large one is mounted read-only, on an empty file.
func (m *mounter) mirrorFile(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if info.Size() <= maxCopied {
		if data, err := os.ReadFile(path); err == nil {
			return os.WriteFile(m.Own+path, data, info.Mode().Perm())
		}
		return nil
	}
	return errors.Join(os.WriteFile(m.Own+path, nil, 0o444), sandbox.BindReadOnly(path, m.Path+path))
}

// mirrorDevices fills the simulated host's /dev with the harmless devices that a container has, and none of the
// machine's disks. Files are created in m.Own, the directory that backs the host's root, and mounted on in m.Path, the
// tree that the host sees.
func (m *mounter) mirrorDevices() (err error) {
	for _, name := range []string{"null", "zero", "full", "random", "urandom", "tty"} {
		if _, statErr := os.Stat("/dev/" + name); statErr == nil {
			// Create an empty file, and mount the real device on it.
			err = errors.Join(err, os.WriteFile(m.Own+"/dev/"+name, nil, 0o666), bind("/dev/"+name, m.Path+"/dev/"+name, 0))
		}
	}
	for name, target := range map[string]string{
		"fd": "/proc/self/fd", "stdin": "/proc/self/fd/0", "stdout": "/proc/self/fd/1", "stderr": "/proc/self/fd/2",
		"ptmx": "pts/ptmx",
	} {
		err = errors.Join(err, os.Symlink(target, m.Own+"/dev/"+name))
	}
	err = errors.Join(err, os.Mkdir(m.Own+"/dev/pts", 0o755), m.mirror("/dev/shm", fs.ModeDir))
	// Ignore a failure, since few programs need terminals.
	_ = syscall.Mount("gyre", m.Path+"/dev/pts", "devpts", 0, "newinstance,ptmxmode=0666")
	return err
}

func bind(from, to string, flags uintptr) error {
	return os.NewSyscallError("mount", syscall.Mount(from, to, "", syscall.MS_BIND|flags, ""))
}
