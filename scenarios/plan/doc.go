// Package plan is the scenario language. A Plan is a parsed scenario: Parse reads one, String prints it in its
// canonical form, and Directives lists the lines that it can have.
//
// A scenario consists of a description (Plan.Story), a header (cluster, services, seed, settings), a timeline of
// directives that inject faults and change policies, a fault-free settle phase in which the cluster must converge,
// and the expected verdicts of each release.
package plan
