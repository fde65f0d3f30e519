//go:build unix && !linux

package gotest

import "syscall"

// ownProcessGroup returns the attributes of a process that Ctrl-C in the terminal does not reach.
func ownProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// killProcessGroup kills the children that a test process has left behind. They may hold ports that the next run needs.
func killProcessGroup(pid int) { _ = syscall.Kill(-pid, syscall.SIGKILL) } // usually there are none
