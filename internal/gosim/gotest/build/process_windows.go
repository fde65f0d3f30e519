package build

import "syscall"

// OwnProcessGroup returns the attributes of a process that Ctrl-C in the terminal does not reach.
func OwnProcessGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}

// KillProcessGroup does nothing, because Windows cannot kill a group. What a test leaves behind ends with Gyre.
func KillProcessGroup(int) {}
