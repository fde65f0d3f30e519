package sandbox

import (
	"fmt"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/install"
)

// unsupportedOSError returns the error for an operating system that cannot simulate real programs. It shows how to
// run the same command, with its arguments quoted for a shell, in a Linux container.
func unsupportedOSError(system string, args []string) error {
	quoted := make([]string, len(args))
	for i, arg := range args {
		quoted[i] = cli.Quote(arg)
	}
	const docker = `docker run --rm -it --cap-add SYS_ADMIN --cap-add NET_ADMIN --security-opt apparmor=unconfined` +
		` -v "$PWD:/src" -w /src -v CLONE:/gyre ` + install.GoImage +
		` sh -c 'go install -C /gyre -buildvcs=false ./cmd/gyre && gyre "$@"' sh`
	return fmt.Errorf(`Gyre simulates real programs only on Linux, and this is %s.
To use a container, run this in the directory of your go.mod, with the path of
a clone of Gyre for CLONE:
%s %s`,
		system, docker, strings.Join(quoted, " "))
}
