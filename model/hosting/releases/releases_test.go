package releases_test

import (
	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/hosting/releases"
	"gyre/sim"
)

// newRouter returns a scripted router with the registry of a release.
func newRouter(release model.Release, seed sim.Seed, params model.Params) *hostingtest.Router {
	return hostingtest.New(func(env core.Env) core.Registry { return releases.New(release, env) }, seed, params)
}
