//go:build unix

package sandbox

import (
	"os"
	"os/exec"
	"syscall"
)

// TempEnv is the environment variable that names the directory for temporary files on this system.
const TempEnv = "TMPDIR"

// lifelines holds the write ends of pipes that stay open until this process ends.
var lifelines []*os.File

// makeScratchDir creates a temporary directory that is removed even if this process is killed. A detached shell
// does that when it reads EOF from a pipe that only this process holds open.
func makeScratchDir() (string, error) {
	readEnd, writeEnd, err := os.Pipe()
	if err != nil {
		return "", err
	}
	defer readEnd.Close()
	lifelines = append(lifelines, writeEnd) // keep the garbage collector from closing it
	dir, err := os.MkdirTemp("", "gyre")
	if err != nil {
		return "", err
	}
	// The script waits for EOF and then tries up to five times, since dying processes may still create files.
	const remove = `read -r end; for again in 1 2 3 4 5; do rm -rf "$0" && break; sleep 0.1; done`
	cmd := exec.Command("/bin/sh", "-c", remove, dir)
	cmd.Stdin, cmd.SysProcAttr = readEnd, &syscall.SysProcAttr{Setsid: true} // Ctrl-C does not reach it
	return dir, cmd.Start()
}

// endChildrenWithProcess does nothing. Linux has an attribute of each child for that, and macOS has no means.
func endChildrenWithProcess() {}
