//go:build !linux

package gotest

import "syscall"

// apart is only needed where real programs can be played.
func apart() *syscall.SysProcAttr { return nil }

func sweep(int) {}
