package fuzz

import (
	"slices"

	"gyre/model"
	"gyre/scenarios/plan"
)

// The kinds of scenarios. Each reaches code that the others do not, so a default campaign has to run all of them.
const (
	kindRouters = "routers" // routers host services
	kindSDK     = "sdk"     // programs host with an SDK
	kindUpgrade = "upgrade" // nodes are upgraded from an older release
	kindMixed   = "mixed"   // some nodes keep an older release
)

// Kinds returns the names of the kinds of scenarios.
func Kinds() []string { return []string{kindRouters, kindSDK, kindUpgrade, kindMixed} }

// kindsOf returns the kinds of a scenario.
func (c *Config) kindsOf(p *plan.Plan) (kinds []string) {
	if len(p.Services) > 0 || hasDirective(p, "host") {
		kinds = append(kinds, kindRouters)
	}
	if len(p.SDKs) > 0 {
		kinds = append(kinds, kindSDK)
	}
	// An upgrade counts only if it changes the release.
	if len(p.OtherReleases(c.release().Release, &model.Params{})) == 0 {
		return kinds
	}
	if hasDirective(p, "upgrade") {
		return append(kinds, kindUpgrade)
	}
	return append(kinds, kindMixed)
}

func hasDirective(p *plan.Plan, verb string) bool {
	return slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return d.Verb == verb })
}
