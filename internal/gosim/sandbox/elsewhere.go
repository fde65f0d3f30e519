package sandbox

import (
	"fmt"
	"strings"
)

// elsewhere says how to run a command of Gyre on a system that cannot play real programs.
func elsewhere(system string, args []string) error {
	quoted := make([]string, len(args))
	for i, arg := range args {
		quoted[i] = arg
		if strings.ContainsAny(arg, " \t\n\"'$`\\&|;<>()*?[]#~!{}") {
			quoted[i] = "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
		}
	}
	const docker = `docker run --rm -it --cap-add SYS_ADMIN --security-opt apparmor=unconfined -v "$PWD:/src" -w /src`
	return fmt.Errorf(`Gyre plays real programs and tests on Linux only, and this is %s.
In the folder of your go.mod, this does it in a container:
%s golang:1.26 go tool gyre %s`,
		system, docker, strings.Join(quoted, " "))
}
