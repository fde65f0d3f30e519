package runreport

import (
	"io"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/releases"
	"gyre/scenarios/play"
)

func TestRunThatPassesIsMadeOnce(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=3 routers=1\nservices 3 on rtr1\n10m crash leader for=1m\nsettle 45m")
	runs := 0 // The router starts once in each.
	options := play.Options{Algorithm: plantest.Algorithm(t, "ziti-2.1.0"), Seed: &p.Seed}
	options.Registry = func(release model.Release, env hosting.Env) hosting.Registry {
		runs++
		return releases.New(release, env)
	}
	var text strings.Builder
	r := &Report{Plan: p, W: &text, Live: cli.NewLive(io.Discard, false), Command: func(Command) string { return "" }}
	check.Must(t, r.Execute([]play.Options{options}, 1, func([]play.Options) func() { return func() {} }))
	check.Must(t, r.Print(nil))
	check.Must(t, r.Exit())
	check.Equal(t, "runs", runs, 1)
}
