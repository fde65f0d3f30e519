package mutation

import (
	"context"
	"os/exec"
)

// Command is like exec.CommandContext, for a program that may loop or allocate without end. The program gets 8 GB of
// data, and when ctx ends, the processes that it has started are killed with it. It does not look for the
// guilty hunks of its findings, since a mutant is in no change.
func Command(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-c", `ulimit -d 8000000; export GYRE_BLAME_TIME=0; exec "$0" "$@"`, program)
	cmd.Args = append(cmd.Args, args...)
	cancelWithChildren(cmd)
	return cmd
}
