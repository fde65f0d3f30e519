package program

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/gosim/hostfs"
)

// joinSocket is the path through which child processes join the run, as their host sees it. The shell tools are in a
// directory of the same name with ".tools" appended.
const joinSocket = hostfs.Private + "/join"

// joinPath returns the real path of the socket through which child processes join the run.
func (w *world) joinPath() string { return filepath.Join(w.dir, "join") }

// openFileSystem gives a machine its own file system. It adds the socket through which child processes join the
// simulation, and the commands that replace the system's in a shell.
func (w *world) openFileSystem(h *host) {
	var err error
	if h.fs, err = hostfs.Open(w.plan.Programs.Version, []string{w.plan.Dir}); err != nil {
		abortRun("preparing the files of "+h.name, err)
	}
	if err := errors.Join(os.Link(w.joinPath(), h.fs.Own+joinSocket), w.installShellTools(h)); err != nil {
		abortRun("preparing the files of "+h.name, err)
	}
	const noOverlays = "this system has no overlay mounts, so hosts can write only to their working directories"
	// h.fs.Shared lists the system's directories that could not be overlaid, and so are read-only.
	if slices.Contains(h.fs.Shared, "/usr") {
		w.judge.AddCaveat(noOverlays)
	}
}

// installShellTools creates a directory of commands that shells use in place of the system's. Its only entry,
// sleep, links to a simulated program, any of which can sleep in virtual time.
func (w *world) installShellTools(h *host) error {
	names := w.plan.ProgramNames()
	simulated := slices.IndexFunc(names, func(name string) bool { return w.plan.ServerKind(name) == nil })
	if simulated < 0 {
		return nil
	}
	program, err := filepath.Abs(w.plan.Executable(names[simulated]))
	dir := h.fs.Own + joinSocket + ".tools"
	return errors.Join(err, os.Mkdir(dir, 0o777), os.Symlink(program, filepath.Join(dir, "sleep")))
}

// home returns the real path of the host's working directory.
func (h *host) home() string { return h.machine.fs.Own + hostfs.Home }

// openProgramDir opens the directory of an executable as the host sees it. A descriptor of the machine's directory
// would let the program write there.
func (h *host) openProgramDir(executable string) (*os.File, error) {
	dir, err := filepath.Abs(filepath.Dir(executable))
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir) // an absolute link below the host's root would lead out of it
	}
	if err != nil {
		return nil, err
	}
	return os.Open(h.machine.fs.Path + dir)
}
