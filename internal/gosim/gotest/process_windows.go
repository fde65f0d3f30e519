package gotest

import "syscall"

// ownProcessGroup returns the attributes of a process that Ctrl-C in the terminal does not reach.
func ownProcessGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}

// killProcessGroup does nothing, because Windows cannot kill a group. What a test leaves behind ends with Gyre.
func killProcessGroup(int) {}
