//go:build !linux

package gotest

import "syscall"

// ownProcessGroup is a stub: tests are simulated only on Linux.
func ownProcessGroup() *syscall.SysProcAttr { return nil }

func killProcessGroup(int) {}
