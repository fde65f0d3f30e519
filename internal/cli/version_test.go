package cli

import (
	"runtime/debug"
	"testing"
)

func TestVersionNamesTheReleaseAndTheCommit(t *testing.T) {
	const commit, checkout = "0123456789abcdef", "$Format"
	for _, c := range []struct{ name, version, commit, modified, stamp, want string }{
		{"a downloaded module", "v1.2.3", "", "", checkout, "v1.2.3"},
		{"a release", "v1.2.3", commit, "false", checkout, "v1.2.3 (0123456789ab)"},
		{"a prerelease", "v1.2.3-rc.1", commit, "false", checkout, "v1.2.3-rc.1 (0123456789ab)"},
		{"a modified release", "v1.2.3+dirty", commit, "true", checkout, "0123456789ab, modified"},
		{"after a release", "v1.2.4-0.20260102030405-0123456789ab", commit, "false", checkout, "0123456789ab"},
		{"before any release", "v0.0.0-20260102030405-0123456789ab", commit, "false", checkout, "0123456789ab"},
		{"a short revision", "(devel)", "0123", "false", checkout, "0123"},
		{"the archive of a release", "(devel)", "", "", commit + " v1.2.3", "v1.2.3 (0123456789ab)"},
		{"an archive after a release", "(devel)", "", "", commit + " v1.2.3-4-g0123456", "0123456789ab"},
		{"an archive before any release", "(devel)", "", "", commit + " ", "0123456789ab"},
		{"an archive by an old git", "(devel)", "", "", commit + " %(describe:tags=true)", "0123456789ab"},
		{"an archive in another repository", "v7.0.0", "fedcba", "true", commit + " ", "0123456789ab"},
	} {
		info := &debug.BuildInfo{Main: debug.Module{Version: c.version}, Settings: []debug.BuildSetting{
			{Key: "vcs.revision", Value: c.commit}, {Key: "vcs.modified", Value: c.modified}, {Key: "-race", Value: "true"},
		}}
		if got := versionOf(info, c.stamp); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestVersionOfAToolIsThatOfItsReplacement(t *testing.T) {
	info := &debug.BuildInfo{Main: debug.Module{Version: "v0.0.0", Replace: &debug.Module{Version: "v1.2.3"}}}
	if got := versionOf(info, "$Format"); got != "v1.2.3" {
		t.Errorf("got %q, want v1.2.3", got)
	}
}
