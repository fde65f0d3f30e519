package baseline

import (
	_ "embed"
	"slices"
	"strings"
)

// This file tells a baseline that is older than a scenario from one that has lost it.

// checksumPrefix begins the line with the checksum of a complete baseline. To earlier releases it is a comment.
const checksumPrefix = "# checksum "

//go:embed first.txt
var firstScenarios string

// Predates reports whether b lacks a built-in scenario only because Gyre has gained that since b was recorded.
func (b *Baseline) Predates(s Scenario) bool {
	if b.Edited || b.HasOtherFormOf(s) {
		return false
	}
	_, names, _ := strings.Cut(firstScenarios, "\n")
	return b.Complete || !slices.Contains(strings.Fields(names), s.Name)
}

// HasOtherFormOf reports whether b has an entry with the name of s, which it lacks.
func (b *Baseline) HasOtherFormOf(s Scenario) bool {
	return slices.ContainsFunc(b.Entries, func(e Entry) bool { return e.Name == s.Name })
}

// checksum covers what the baseline says, and not how its file is laid out.
func (b *Baseline) checksum() string { return shortHash(b.counts()) }
