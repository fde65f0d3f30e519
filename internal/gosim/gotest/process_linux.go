package gotest

import "syscall"

// ownProcessGroup returns the attributes of a process that Ctrl-C in the terminal does not reach, and that
// dies with Gyre.
func ownProcessGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// killProcessGroup kills the children that a test process has left behind. They may hold ports that the next run needs.
func killProcessGroup(pid int) { _ = syscall.Kill(-pid, syscall.SIGKILL) } // usually there are none
