// Ziti stands in for the program of OpenZiti in Gyre's own tests. It understands the commands that a scenario needs,
// and does what they are for in the simplest way: one controller keeps rows in memory, and routers ask it every second
// what they should host.
package main

import (
	"fmt"
	"os"
	"strings"

	"example.com/standin/common/version"
)

func main() {
	var err error
	switch command := strings.Join(os.Args[1:min(3, len(os.Args))], " "); command {
	case "pki create":
		err = os.MkdirAll("pki", 0o777)
	case "controller run":
		err = runController()
	case "router enroll", "agent controller", "agent cluster": // there are no certificates, and the cluster has one member
	case "router run":
		err = runRouter()
	default:
		err = fmt.Errorf("%s does not know %q", version.Version, command)
	}
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}
