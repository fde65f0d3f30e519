//go:build !unix

package mutantrun

import "os/exec"

// cancelWithChildren does nothing on systems without process groups.
func cancelWithChildren(*exec.Cmd) {}
