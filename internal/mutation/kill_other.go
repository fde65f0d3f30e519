//go:build !unix

package mutation

import "os/exec"

// cancelWithChildren does nothing on systems without process groups.
func cancelWithChildren(*exec.Cmd) {}
