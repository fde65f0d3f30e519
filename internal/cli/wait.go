package cli

import (
	"os/exec"
	"time"
)

// WaitForOutput limits how long a command with a context waits for the end of its output, which a child such as a
// compiler may hold open. If the command has ended by itself, the limit is generous, because on a busy machine the
// reading alone can take seconds. If the context ends, kill is called and the limit is a second, so Ctrl-C is prompt.
func WaitForOutput(c *exec.Cmd, kill func() error) {
	c.WaitDelay = time.Minute
	c.Cancel = func() error {
		c.WaitDelay = time.Second // Package exec reads it after Cancel has returned.
		return kill()
	}
}
