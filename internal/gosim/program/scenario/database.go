package scenario

import (
	"gyre/internal/harness"
	"gyre/sim"
)

// The verbs of the faults that act inside a real Postgres or Redis.
const (
	Overlap       = "overlap"
	CrashOnCommit = "crash-on-commit"
)

// CommitCrashEvent is the event in a trace at which CrashOnCommit strikes.
const CommitCrashEvent = "dies after a commit, before it answers"

// databaseDirectives defines those faults. Package world supplies their actions.
func databaseDirectives[W harness.World]() []harness.Row[W] {
	return []harness.Row[W]{
		{
			Usage: "TIME " + Overlap + " NODES by=SPAN [for=SPAN]",
			Text:  "Postgres takes up to this long for each request, so that the statements of its sessions overlap.",
			Level: true,
		},
		{
			Usage: "TIME " + CrashOnCommit + " NODES for=SPAN",
			Text:  "Kills Postgres or Redis after its next commit within this time, before it answers. It restarts at once.",
		},
	}
}

// OrdinaryOverlap is the longest overlap that a scenario allows whatever its faults lines say. A healthy database takes
// this long for a commit, so no system can ask to be spared that.
const OrdinaryOverlap = 10 * sim.Millisecond

func isOrdinaryOverlap(d harness.Directive) bool {
	return d.Verb == Overlap && d.Span <= OrdinaryOverlap
}
