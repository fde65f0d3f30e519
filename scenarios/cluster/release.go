package cluster

import (
	"strings"

	"gyre/model"
	"gyre/sim"
)

// Running returns what the next process of a node is built from.
func (c *Cluster) Running(id sim.NodeID) *model.Config {
	config := c.nextConfig[id]
	tunneler := config.Params.Tunneler(config.Release)
	if c.isController(id) || tunneler == config.Release {
		return config
	}
	old := *config
	old.Release = tunneler
	return &old
}

// Run sets the release or OpenZiti version that a node runs from its next start on. The new configuration
// remembers what the node ran before, because the process may find that release's data on its disk.
func (c *Cluster) Run(id sim.NodeID, release string) {
	algorithm, version, ok := model.RunAs(release)
	sim.Assert(ok, "there is no release %s", release)
	// Start from the scenario's configuration, with the settings in which this version differs from its release.
	config := *c.config
	for _, setting := range model.SettingsOf(algorithm.Version) {
		name, value, _ := strings.Cut(setting, "=")
		err := config.Params.Set(name, value)
		sim.Assert(err == nil, "%s: %v", release, err)
	}

	// Take over the bugs of the release, its disabled safeguards (Without) and its optional fixes (Cured).
	config.Version, config.From = version, c.nextConfig[id].Release
	config.Release, config.Bugs = algorithm.Release, algorithm.Bugs
	config.Without, config.Cured = algorithm.Without, algorithm.Cured
	// The fixes under test belong to the release, so an upgrade to that release keeps them.
	if algorithm.Release == c.config.Release && algorithm.Version == "" {
		config.Cured |= c.config.Cured
	}
	config.FromSigned = c.nextConfig[id].SignsSessions() // whether the previous release issued signed sessions
	// A run may assume that certain bugs strike. Switch on those of them that this version has.
	config.Suppose(algorithm.Version)
	c.nextConfig[id] = &config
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

// newestMemberConfig returns a configuration with the newest release that a member runs. That is the cluster's initial
// one if no member runs a newer release and some member still runs it, or if there are no members.
func (c *Cluster) newestMemberConfig() *model.Config {
	newest := c.config
	for id := sim.NodeID(1); c.isController(id); id++ {
		if !c.isMember(id) {
			continue
		}
		if running := c.nextConfig[id]; newerVersion(running, newest) || !c.anyMemberRuns(newest) {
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
