//go:build !linux

package gocmd

import "syscall"

// dieWithParent returns no attributes, because only Linux has such a one.
func dieWithParent() *syscall.SysProcAttr { return nil }
