//go:build !unix

package campaign

import "os"

// lock does nothing on systems without such locks.
func lock(*os.File) error { return nil }
