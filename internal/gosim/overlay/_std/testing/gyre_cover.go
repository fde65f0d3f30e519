package testing

import _ "unsafe" // for go:linkname

//go:linkname gyreAtSearchEnd runtime.gyreAtSearchEnd
var gyreAtSearchEnd func()

// The process of an exhaustive search never returns from M.Run, which would write the coverage profile.
func init() {
	gyreAtSearchEnd = func() {
		if *coverProfile != "" {
			coverReport()
		}
	}
}
