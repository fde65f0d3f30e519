package cluster

import (
	"slices"
	"strings"

	"gyre/model"
	"gyre/sim"
)

// Running returns what the next process of a node is built from.
func (c *Cluster) Running(id sim.NodeID) *model.Config {
	config := c.nextConfig[id]
	tunneler := config.Params.Tunneler(config.Release)
	if c.isController(id) || tunneler == config.Release || hasOnlyNewTunneler(config) {
		return config
	}
	old := *config
	old.Release = tunneler
	return &old
}

// hasOnlyNewTunneler reports whether the scenario has given a node a version that ignores ha.enabled.
func hasOnlyNewTunneler(config *model.Config) bool {
	return config.Version != 0 && slices.ContainsFunc(model.AllVersions(), func(v model.Versions) bool {
		return v.Release == model.Ziti118 && !v.HA && config.Runs(v.First, v.Last)
	})
}

// Run sets the release or OpenZiti version that a node runs from its next start on.
func (c *Cluster) Run(id sim.NodeID, release string) {
	config := c.configForRelease(release)
	// The process may find the data of the previous release on its disk, so it must know which one that was.
	previous := c.nextConfig[id]
	config.From, config.FromSigned = previous.Release, previous.SignsSessions()
	c.nextConfig[id] = config
}

// configForRelease returns a copy of the scenario's configuration with the settings and bugs of another release or
// OpenZiti version.
func (c *Cluster) configForRelease(release string) *model.Config {
	algorithm, version, ok := model.RunAs(release)
	sim.Assert(ok, "there is no release %s", release)
	config := *c.config
	for _, setting := range model.SettingsOf(algorithm.Version, c.Chosen...) {
		name, value, _ := strings.Cut(setting, "=")
		err := config.Params.Set(name, value)
		sim.Assert(err == nil, "%s: %v", release, err)
	}

	config.Release, config.Version = algorithm.Release, version
	on := algorithm.Switches()
	if c.getsFixesUnderTest(algorithm) {
		on = on.Union(c.config.Switches().OfKind(model.SuspectFix, model.ProposedFix))
	}
	config.SetAlgorithm(algorithm, on)
	// A run may assume that certain bugs strike. Switch on those of them that this version has.
	config.Suppose(algorithm.Version)
	return &config
}

// getsFixesUnderTest reports whether a node with the algorithm gets Gyre's fixes that the run has switched on. The
// release under test does, and so does a later one.
func (c *Cluster) getsFixesUnderTest(a model.Algorithm) bool {
	return a.Version == "" && (a.Release == c.config.Release || a.Release.HasFixSwitches() && a.Release > c.config.Release)
}

// finishUpgrade completes a partial upgrade of the controllers, because the cluster refuses writes while they run
// different releases. Every controller is switched to the newest release that a member runs.
func (c *Cluster) finishUpgrade() {
	newest := c.newestMemberConfig()
	for id := sim.NodeID(1); c.isController(id); id++ {
		if sameVersion(c.nextConfig[id], newest) {
			continue
		}
		c.nextConfig[id] = newest
		if c.Up(id) {
			c.Crash(id) // The caller starts it again.
		}
	}
}

// newestMemberConfig returns a configuration with the newest release that a member of the raft cluster runs. It prefers
// the cluster's initial configuration if that has this release, or if there are no members.
func (c *Cluster) newestMemberConfig() *model.Config {
	newest := c.config
	for id := sim.NodeID(1); c.isController(id); id++ {
		if !c.isMember(id) {
			continue
		}
		// After a downgrade of all members, the initial release is the newest but no longer counts.
		outOfUse := !c.anyMemberRuns(newest)
		if running := c.nextConfig[id]; outOfUse || newerVersion(running, newest) {
			newest = running
		}
	}
	return newest
}

func sameVersion(a, b *model.Config) bool { return a.Release == b.Release && a.Version == b.Version }

func newerVersion(a, b *model.Config) bool {
	return a.Release > b.Release || a.Release == b.Release && a.Version > b.Version
}

// anyMemberRuns reports whether a member runs the same as a configuration.
func (c *Cluster) anyMemberRuns(as *model.Config) bool {
	for id := sim.NodeID(1); c.isController(id); id++ {
		if c.isMember(id) && sameVersion(c.nextConfig[id], as) {
			return true
		}
	}
	return false
}
