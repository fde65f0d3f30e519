//go:build !unix

package safefile

import "os"

// TryLock does nothing on systems without flock(2).
func TryLock(*os.File) error { return nil }

// Lock does nothing on systems without flock(2).
func Lock(*os.File) error { return nil }
