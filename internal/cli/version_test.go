package cli

import (
	"runtime/debug"
	"testing"
)

func TestVersionIsTheCommitAndSaysIfItWasModified(t *testing.T) {
	for _, c := range []struct{ commit, modified, want string }{
		{"", "true", "v1.2.3"},
		{"0123456789abcdef", "false", "0123456789ab"},
		{"0123456789abcdef", "true", "0123456789ab, modified"},
		{"0123", "false", "0123"},
	} {
		info := &debug.BuildInfo{Main: debug.Module{Version: "v1.2.3"}, Settings: []debug.BuildSetting{
			{Key: "vcs.revision", Value: c.commit}, {Key: "vcs.modified", Value: c.modified}, {Key: "-race", Value: "true"},
		}}
		if got := versionOf(info); got != c.want {
			t.Errorf("commit %q, modified %s: got %q, want %q", c.commit, c.modified, got, c.want)
		}
	}
}
