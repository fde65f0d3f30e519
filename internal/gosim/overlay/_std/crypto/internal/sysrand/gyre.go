package sysrand

import _ "unsafe" // for go:linkname

// gyreEntropy fills b from the seed in a simulated process, and returns false in any other.
//
//go:linkname gyreEntropy runtime.gyreEntropy
func gyreEntropy(b []byte) bool
