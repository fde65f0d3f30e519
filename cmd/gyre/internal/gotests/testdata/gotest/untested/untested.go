// Package untested has no test files.
package untested

// One returns 1.
func One() int { return 1 }
