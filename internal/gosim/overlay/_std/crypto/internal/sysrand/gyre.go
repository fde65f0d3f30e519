package sysrand

import _ "unsafe" // for go:linkname

// gyreEntropy fills b from the seed of a played process, and reports false in any other.
//
//go:linkname gyreEntropy runtime.gyreEntropy
func gyreEntropy(b []byte) bool
