//go:build !go1.28

package simtest

// knowsMapLayout says that maplayout.go has been compared with this release of Go.
const knowsMapLayout = true
