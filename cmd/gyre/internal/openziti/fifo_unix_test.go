//go:build unix

package openziti_test

import "syscall"

func mkfifo(path string) error { return syscall.Mkfifo(path, 0o600) }
