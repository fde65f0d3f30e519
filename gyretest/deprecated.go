package gyretest

import (
	"testing"

	"gyre/harness"
	"gyre/sim"
	"gyre/simtest"
)

// Directive is the old name of harness.Directive.
//
// Deprecated: Use harness.Directive.
type Directive = harness.Directive

// Bed is the test environment of one run.
//
// Deprecated: Use simtest.Bed.
type Bed[M sim.Canonical] = simtest.Bed[M]

// Cluster is a cluster of programs under test.
//
// Deprecated: Use simtest.Cluster.
type Cluster = simtest.Cluster

// Config configures a test.
//
// Deprecated: Use simtest.Config.
type Config = simtest.Config

// Finding is a plan that makes a check fail.
//
// Deprecated: Use simtest.Finding.
type Finding = simtest.Finding

// Plan lists the faults and operations of a run.
//
// Deprecated: Use simtest.Plan.
type Plan = simtest.Plan

// Report is the result of a search.
//
// Deprecated: Use simtest.Report.
type Report = simtest.Report

// Panic is the property violated by a run that panicked.
//
// Deprecated: Use simtest.Panic.
const Panic = simtest.Panic

// Determinism is the property violated by a run that could not be reproduced.
//
// Deprecated: Use simtest.Determinism.
const Determinism = simtest.Determinism

// Stuck is the property violated by a run that had a step that did not return.
//
// Deprecated: Use simtest.Stuck.
const Stuck = simtest.Stuck

// Incomplete is the property violated by a run that revealed an incomplete Canon method.
//
// Deprecated: Use simtest.Incomplete.
const Incomplete = simtest.Incomplete

// Limit is the property violated by a run that exceeded a limit.
//
// Deprecated: Use simtest.Limit.
const Limit = simtest.Limit

// Faults lists the kinds of faults.
//
// Deprecated: Use simtest.Faults.
func Faults() []string { return simtest.Faults() }

// ParsePlan parses a plan without a world to check it against.
//
// Deprecated: Use simtest.ParsePlan.
func ParsePlan(text string) (*Plan, error) { return simtest.ParsePlan(text) }

// Replay runs one plan.
//
// Deprecated: Use simtest.Replay.
func Replay[M sim.Canonical](c Config, plan string, build func(*Bed[M])) (*Finding, error) {
	return simtest.Replay(c, plan, build)
}

// Run runs generated plans until one fails.
//
// Deprecated: Use simtest.Run.
func Run[M sim.Canonical](c Config, build func(*Bed[M])) *Report { return simtest.Run(c, build) }

// Test runs generated plans and fails t if one fails.
//
// Deprecated: Use simtest.Test.
func Test[M sim.Canonical](t testing.TB, c Config, build func(*Bed[M])) {
	t.Helper()
	simtest.Test(t, c, build)
}

// TestPrograms tests a cluster of ordinary Go programs.
//
// Deprecated: Use simtest.TestPrograms.
func TestPrograms(t testing.TB, c Config, hosts string, body func(*Cluster)) {
	t.Helper()
	simtest.TestPrograms(t, c, hosts, body)
}
