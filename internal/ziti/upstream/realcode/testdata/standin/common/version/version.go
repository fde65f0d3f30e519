// Package version has the version that the program was built with.
package version

// Version is set by the linker.
var Version = "v0.0.0"
