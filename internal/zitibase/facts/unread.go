package facts

// Unread is a version of OpenZiti that upstream has announced, and whose tag was in no clone that was read. What it
// contains is known only from the pull requests for its branch, so no run of it is a pass.
type Unread struct {
	Version   string
	Changelog string // the pull request that has added it to the changelog
	Without   string // the ids of the facts that its branch has lost, with a blank between them
	Note      string // what is known of that
}

// UnreadVersions returns the unread versions, oldest first. It is written by hand, and a test says when an update has
// read one of them.
//
// ziti#4265 brings the commits that fix B42 to B46 to the branch of v2.0. Its diff was read at bbd3aef6c. The text of
// ziti#4372, of 8 September 2026, says that the branch has it, and the changelog of v2.0.5 is of 14 September. v2.0.4
// is run without those bugs, too, because a violation that needs one would have no evidence.
func UnreadVersions() []Unread {
	const ziti4265 = "B42 B43 B44 B45 B46"
	return []Unread{
		{"v2.0.4", "ziti#4313", ziti4265, "it may or may not have the fixes of B42 to B46 (ziti#4265)"},
		{"v2.0.5", "ziti#4400", ziti4265, "its branch had the fixes of B42 to B46 (ziti#4265)"},
	}
}

// UnreadAt returns the newest unread version that is not after the given one, and of the same release line. ok is false
// if there is none, or if the given version was read.
func UnreadAt(version string) (found Unread, ok bool) {
	if _, status := Known("ziti", version); status != Newer || Numbers(version) == nil {
		return found, false
	}
	wanted := Numbers(version)
	for _, u := range UnreadVersions() {
		if n := Numbers(u.Version); n[0] == wanted[0] && n[1] == wanted[1] && !Older(version, u.Version) {
			found, ok = u, true
		}
	}
	return found, ok
}
