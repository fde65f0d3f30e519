package testreport

import (
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
)

func TestCommandsHaveOnlyTheFlagsThatMatter(t *testing.T) {
	together, shuffle := runner.Test{Together: []string{"TestA", "TestB"}}, new(int64(7))
	for _, c := range []struct {
		command          Command
		failure          investigate.Failure
		reproduce, debug string
	}{
		{Command{Skip: "TestB"}, investigate.Failure{SavedTo: "f"}, "-run '^TestA$'", "f"},
		{Command{Dir: "sub", Network: true}, investigate.Failure{SavedTo: "f"},
			"-C sub --network -run '^TestA$'", "-C sub --network f"},
		{Command{Shuffle: shuffle}, investigate.Failure{SavedTo: "f"}, "-shuffle=7 -run '^TestA$'", "f"},
		{Command{}, investigate.Failure{SavedTo: "f", Test: together}, "-run '^TestA$'", "f"},
		{Command{}, investigate.Failure{ByDefault: true, Test: together}, "-run '^(TestA|TestB)$'", ""},
		{Command{}, investigate.Failure{ByDefault: true, Finding: finding.Finding{State: finding.Known}},
			"-v -run '^TestA$'", ""},
	} {
		c.failure.Name, c.failure.Package = "TestA", &build.Package{}
		if got := c.command.reproduceCommand(&c.failure); got != "gyre test "+c.reproduce {
			t.Errorf("got %s, want gyre test %s", got, c.reproduce)
		}
		var debug strings.Builder
		c.command.printDebugCommand(&debug, &c.failure)
		if got := strings.TrimSpace(strings.TrimPrefix(debug.String(), "    Debug: gyre debug")); got != c.debug {
			t.Errorf("got %q, want gyre debug %s", &debug, c.debug)
		}
	}
}

func TestAcceptCommandNamesOneFile(t *testing.T) {
	file := &finding.Saved{Source: finding.Source{Path: "f"}, Record: finding.Record{Accepted: "not now"}}
	c := Command{Dir: "sub", Leaks: true, Args: []string{"-own"}}
	want := "gyre replay -tags=x --leaks --accept 'not now' " + cli.Quote(filepath.Join("sub", "f")) + " -- -own"
	if got := c.AcceptCommand(file, []string{"-tags=x", "-cover"}); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
