package facts

import "cmp"

// This file says where the knowledge of old versions ends. A version that is older than what was read is run with the
// rules and the faults of the oldest that was, which it may not have.

// OldestRead returns the oldest version of a program whose way of hosting was read. Of a program that is built with an
// SDK, that is the first version whose SDK was read. The result is "" for an unknown program.
func OldestRead(program string) string {
	if oldest := Read(program).Oldest; oldest != "" {
		return oldest
	}
	for _, b := range Builds() {
		if b.Program == program && !Older(b.Version, Read(b.SDK).Oldest) {
			return b.Since
		}
	}
	return ""
}

// OldestRead returns the oldest version for which it was read whether it has the fault, or "" if none was read.
func (f *Fact) OldestRead() string {
	if f.Unknown {
		return ""
	}
	return cmp.Or(f.ReadSince, OldestRead(f.In))
}

// WasRead reports whether it was read in the sources whether a version has the fault. For any other version, Has is a
// guess.
func (f *Fact) WasRead(version string) bool {
	_, status := Known(f.In, version)
	return status == Released && f.OldestRead() != "" && !Older(version, f.OldestRead())
}
