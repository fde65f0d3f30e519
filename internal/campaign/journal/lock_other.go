//go:build !unix

package journal

import "os"

// lock does nothing on systems without flock(2).
func lock(*os.File) error { return nil }
