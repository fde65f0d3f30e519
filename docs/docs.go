// Package docs once embedded the scenarios that the manual refers to. The manual is the Markdown files in this
// directory.
//
// Deprecated: Use package [scenarios].
package docs

import "gyre/scenarios"

// Scenario returns the text of the scenario at a path below docs, where earlier releases had it.
//
// Deprecated: Use [scenarios.AtPath].
func Scenario(name string) (text string, ok bool) { return scenarios.AtPath(name) }

// ScenariosIn returns the sorted paths of the scenarios in a directory such as docs/suspects.
//
// Deprecated: Use [scenarios.PathsIn].
func ScenariosIn(dir string) []string { return scenarios.PathsIn(dir) }
