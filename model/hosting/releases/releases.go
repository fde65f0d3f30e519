// Package releases makes the hosting registry of a release.
package releases

import (
	"gyre/model"
	"gyre/model/hosting/binds"
	"gyre/model/hosting/core"
	"gyre/model/hosting/ideal"
	"gyre/model/hosting/loop"
	"gyre/model/hosting/reference"
	"gyre/model/hosting/sessions"
)

// New returns the hosting registry of the generation that a release belongs to. Boot must be the first call to it.
func New(release model.Release, env core.Env) core.Registry {
	switch {
	case release == model.Ideal:
		return ideal.New(env)
	case release == model.Reference:
		return reference.New(env)
	case release < model.Ziti140Pre:
		return sessions.New(release, env)
	default:
		return loop.New(release, env)
	}
}

// NewSDK returns the registry of SDKs' terminators. Boot must be the first call to it.
func NewSDK(release model.Release, env core.SDKEnv) core.SDK { return binds.New(release, env) }
