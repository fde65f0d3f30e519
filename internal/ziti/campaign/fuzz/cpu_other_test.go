//go:build !unix

package fuzz

import "time"

var begun = time.Now()

// cpuTime returns the wall time, because there is no portable way to measure CPU time.
func cpuTime() time.Duration { return time.Since(begun) }
