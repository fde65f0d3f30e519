//go:build !unix

package simtest_test

import "time"

// cpuTime has to make do with the real time.
func cpuTime() time.Duration { return time.Duration(time.Now().UnixNano()) }
