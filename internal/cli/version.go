package cli

import (
	"regexp"
	"runtime/debug"
	"strings"
)

// archiveStamp is replaced by git archive with the commit and what git describe says of it, as .gitattributes asks.
const archiveStamp = "$Format:%H %(describe:tags=true,match=v[0-9]*)$"

var (
	releaseTag = regexp.MustCompile(`^v\d+\.\d+\.\d+(-[\w.-]+)?$`)
	// untagged matches the end of a name that the go command or git describe gives to a commit without a tag.
	untagged = regexp.MustCompile(`(\d{14}-|-\d+-g)[0-9a-f]+$`)
)

// Version returns the abbreviated commit that the binary was built from, marked if the tree was modified. The tag of a
// release comes first, as in "v1.2.3 (0123456789ab)". If the commit is unknown, it returns the module's version.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{Main: debug.Module{Version: "of unknown origin"}}
	}
	return versionOf(info, archiveStamp)
}

func versionOf(info *debug.BuildInfo, stamp string) string {
	version := info.Main.Version
	if info.Main.Replace != nil { // the version that go.mod requires is then only a placeholder
		version = info.Main.Replace.Version
	}
	commit, dirty := "", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = ", modified"
		}
	}
	// If an archive was unpacked inside a repository, the go command has recorded the commit of that repository.
	if !strings.HasPrefix(stamp, "$") {
		commit, version, _ = strings.Cut(stamp, " ")
		dirty = ""
	}
	if commit == "" {
		return version
	}
	revision := commit[:min(len(commit), 12)] + dirty
	if dirty == "" && releaseTag.MatchString(version) && !untagged.MatchString(version) {
		return version + " (" + revision + ")"
	}
	return revision
}
