//go:build go1.28

package simtest

// knowsMapLayout is false, so a value with a map is hashed at each read. That is slower, and has the same results.
const knowsMapLayout = false
