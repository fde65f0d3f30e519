package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestArgumentsMustNameKnownRepositories(t *testing.T) {
	t.Chdir(t.TempDir())
	for args, want := range map[string]string{
		"":          "name clones, as in ziti=../ziti (repositories: ziti, edge,",
		"ziti":      `"ziti": write NAME=DIR`,
		"other=dir": `unknown repository "other"`,
	} {
		if err := run(strings.Fields(args)); !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %s", args, err, want)
		}
	}
}
