// Package export writes a simulated run in the formats of other programs. Each format is an observer of the run.
package export
