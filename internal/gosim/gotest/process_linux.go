package gotest

import "syscall"

// apart starts a process that Ctrl-C in the terminal does not reach, and that ends when Gyre ends.
func apart() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// sweep ends the processes that one which was started apart has left behind. They may hold ports that the next run
// needs.
func sweep(pid int) { _ = syscall.Kill(-pid, syscall.SIGKILL) } // mostly there are none
