//go:build !unix

package gitbase

// haveSameOtherOwner leaves it to git's setting safe.directory whether another user's checkout is trusted.
func haveSameOtherOwner(_, _ string) bool { return false }
