//go:build !linux

package sandbox

import "os/exec"

// StartConfined fails on systems other than Linux.
func StartConfined(*exec.Cmd) error { return Supported() }

// CanConfine returns why StartConfined cannot work.
func CanConfine() error { return Supported() }
