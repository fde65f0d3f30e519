package runreport

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/model"
)

// Text for people names a version of OpenZiti as 1.2.2, and a release as ziti-1.1.8. Both are what -a takes.

// haEnabled is the setting that stands for ha.enabled in the configuration of routers.
const haEnabled = "ha=1"

// Name returns the version that an algorithm stands for, or else the name of its release.
func Name(a model.Algorithm) string { return PlainVersions(a.Label()) }

var versionTag = regexp.MustCompile(`(^|[ (])v(\d+\.\d+)`)

// PlainVersions rewrites the tags in one of Gyre's sentences, such as v1.2.2, as versions.
func PlainVersions(text string) string { return versionTag.ReplaceAllString(text, "$1$2") }

// newestVersion returns the newest range of versions that a run stands for.
func (r *Report) newestVersion(run int) (Version, bool) {
	for _, v := range slices.Backward(r.Versions) {
		if (v.Off == run || v.On == run) && !r.repeatsRelease(v) {
			return v, true
		}
	}
	return Version{}, false
}

// repeatsRelease reports whether v is a prerelease that shares its run with a stable version. That one then names the
// run, since it is what users have.
func (r *Report) repeatsRelease(v Version) bool {
	return !released(v.First) && !released(v.Last) &&
		slices.ContainsFunc(r.Versions, func(other Version) bool { return released(other.Last) && other.Off == v.Off })
}

// nameOf returns the newest version that a run stands for, or else its release.
func (r *Report) nameOf(run int) string {
	switch v, ok := r.newestVersion(run); {
	case r.label != "":
		return r.label
	case ok && v.Off != run:
		return v.Name() + " with ha.enabled"
	case ok:
		return v.Name()
	case r.planned != nil: // The runs may not have been made yet.
		return Name(r.planned[run].Algorithm)
	}
	return Name(r.all()[run].Algorithm)
}

// namesOf returns the versions that some runs stand for or, if there are none, their releases.
func (r *Report) namesOf(runs []int) string {
	where := Where(r.Versions, func(run int) bool { return slices.Contains(runs, run) }, true)
	if where != "" && r.label == "" {
		return where
	}
	var names []string
	for _, run := range runs {
		names = appendNew(names, r.nameOf(run))
	}
	return cli.Few(names)
}

// printNamesakes says, for each release that the report names, how it differs from the version of the same name.
func (r *Report) printNamesakes() {
	for _, o := range r.Runs {
		if text := describeNamesake(o.Algorithm); text != "" && (r.Versions == nil || r.Verbose) {
			r.printRemark("release", text)
		}
	}
}

// describeNamesake says how the version after which a release is named differs from that release. It returns "" if
// there is no such version, or no difference.
func describeNamesake(a model.Algorithm) string {
	version := strings.TrimPrefix(a.Name, "ziti-")
	if a.Version != "" || !slices.Contains(Released(), version) {
		return ""
	}
	namesake, _, _ := model.ForVersion(version)
	flags := append([]string{namesake.Name}, model.SettingsOf(namesake.Version)...)
	if len(flags) == 1 && namesake.Name == a.Name {
		return ""
	}
	return fmt.Sprintf("%s is a release that several versions share. The version itself is -a %s, which runs %s",
		a.Name, version, strings.Join(flags, " --set "))
}
