package gocmd

import "syscall"

// dieWithParent returns the attributes with which Linux kills a process when the thread that started it ends.
func dieWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
