//go:build unix && !linux

package build

import "syscall"

// OwnProcessGroup returns the attributes of a process that Ctrl-C in the terminal does not reach.
func OwnProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// KillProcessGroup kills the children that a test process has left behind. They may hold ports that the next run needs.
func KillProcessGroup(pid int) { _ = syscall.Kill(-pid, syscall.SIGKILL) } // usually there are none
