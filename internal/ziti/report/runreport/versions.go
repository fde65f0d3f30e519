// Package runreport prints the results of gyre run: in which versions of OpenZiti a scenario fails, and how.
package runreport

import (
	"slices"
	"strings"

	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Version is a range of released versions that behave alike.
type Version struct {
	model.Versions
	Off, On int // the runs without and with ha.enabled; the same run where the setting makes no difference
}

// Versions plans the runs that are needed to say which versions of OpenZiti are affected by scenario p. The parameter
// all has the runs that are planned already, set has the user's settings, and options builds the options of a run.
//
// It returns the ranges of versions that can run p, oldest first and the development version last, and the runs that
// the caller must append to all. Each range refers to two runs, without and with the setting ha.enabled, by their
// indexes in that longer list. Ranges that behave alike share a run.
func Versions(p *plan.Plan, all []play.Options, set []string, options func(model.Algorithm) play.Options) (
	versions []Version, more []play.Options,
) {
	// runIndex returns the index of the run for a version with the extra settings ha. It adds that run to more unless an
	// equivalent one is planned.
	runIndex := func(version string, ha ...string) int {
		a, _, _ := model.ForVersion(version, slices.Concat(set, ha)...)
		if len(p.SDKs) == 0 { // ignore bugs that need SDKs, so that more versions share a run
			a = withoutSDKBugs(a)
		}
		o := options(a)
		o.Set = slices.Concat(ha, o.Set)
		same := func(x play.Options) bool {
			return x.Algorithm.Name == a.Name && slices.Equal(x.Set, o.Set) && x.Algorithm.Fixes() == a.Fixes() &&
				slices.Equal(model.SurplusBugs(x.Algorithm.Version), model.SurplusBugs(a.Version)) &&
				slices.Equal(doubt.Exposure(p, x.Algorithm), doubt.Exposure(p, a))
		}
		if i := slices.IndexFunc(all, same); i >= 0 {
			return i
		}
		if i := slices.IndexFunc(more, same); i >= 0 {
			return len(all) + i
		}
		more = append(more, o)
		return len(all) + len(more) - 1
	}
	userSetHA := slices.ContainsFunc(set, func(s string) bool { return strings.HasPrefix(s, "ha=") })
	table := splitByExposure(p, model.AllVersions())
	for _, v := range table {
		// Skip ranges of pre-releases that a stable version has followed, and versions that cannot run the scenario.
		isOldPreRelease := !released(v.First) && !released(v.Last) && facts.Older(v.Last, facts.Read("ziti").Stable)
		if isOldPreRelease || p.Plays(v.Algorithm()) != nil {
			continue
		}
		off := runIndex(v.Last)
		on := off
		if v.HA && !userSetHA {
			on = runIndex(v.Last, haEnabled)
		}
		versions = append(versions, Version{v, off, on})
	}
	return versions, more
}

// splitByExposure divides each range of versions where they differ in the faults that the model does not simulate and
// that a run of p may meet. Major version 0 is not divided: in the words of a report it is part of "up to" anyway.
func splitByExposure(p *plan.Plan, ranges []model.Versions) (split []model.Versions) {
	tags := facts.HistoryOf("ziti").Tags
	for _, v := range ranges {
		first := slices.Index(tags, v.First)
		var before []string
		for i, tag := range tags[first : slices.Index(tags, v.Last)+1] {
			exposure := doubt.Exposure(p, model.Algorithm{Version: tag})
			if i == 0 || !slices.Equal(exposure, before) && facts.Numbers(tags[first+i-1])[0] > 0 {
				v.First = tag
				split = append(split, v)
			}
			split[len(split)-1].Last, before = tag, exposure
		}
	}
	return split
}

// withoutSDKBugs returns a without the bugs that only a scenario with SDKs can show, named after the remaining bugs.
func withoutSDKBugs(a model.Algorithm) model.Algorithm {
	renamed, _ := a.WithSwitches(a.Switches().Minus(model.OnlySDKs())) // Turning switches off cannot fail.
	return renamed
}

// released reports whether a version is no preliminary one.
func released(version string) bool { return !strings.Contains(version, "-") }

// Name is the newest version of the range.
func (v Version) Name() string { return v.last() }

// Span names the whole range.
func (v Version) Span() string {
	if v.first() == v.last() {
		return v.last()
	}
	return v.first() + " to " + v.last()
}

// first and last are the ends of the range as people write them. A preliminary version is named only where there is no
// other.
func (v Version) first() string {
	if core, _, early := strings.Cut(v.First, "-"); early && core == v.Last {
		return v.last()
	}
	return strings.TrimPrefix(v.First, "v")
}

func (v Version) last() string { return strings.TrimPrefix(v.Last, "v") }

// Where describes in words the versions whose runs satisfy the predicate, such as "up to 1.2.2 (in 1.1.8 and later
// only if ha.enabled is off)". Each version has a run without (Off) and with (On) the ha.enabled setting. A version in
// which only one of the two matches is included only if partly is set.
func Where(versions []Version, matches func(run int) bool, partly bool) string {
	included := func(v Version) bool {
		return matches(v.Off) && matches(v.On) || partly && (matches(v.Off) || matches(v.On))
	}
	return describeIncluded(versions, included, matches)
}

// describeIncluded is Where for the versions that the caller includes.
func describeIncluded(versions []Version, included func(Version) bool, matches func(run int) bool) string {
	var parts []string
	// Describe each stretch of consecutive included versions.
	for start := 0; start < len(versions); {
		end := start
		for end < len(versions) && included(versions[end]) {
			end++
		}
		if end > start {
			parts = append(parts, describeRange(versions, start, end)+describeHADependence(versions[start:end], matches))
		}
		start = end + 1 // versions[end] is not included
	}
	if slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(part, ", only") }) {
		return strings.Join(parts, "; ") // The condition is about one range only.
	}
	return strings.Join(parts, ", ")
}

// describeRange names versions[i:end], as an open range if it includes the oldest or newest version.
func describeRange(versions []Version, i, end int) string {
	first, last := versions[i].first(), versions[end-1].last()
	switch {
	case i == 0 && end == len(versions):
		return "every version"
	case i == 0:
		return "up to " + last
	case end == len(versions) && i < end-1:
		return "from " + first + " on"
	case first == last:
		return first
	}
	return first + " to " + last
}

// describeHADependence returns a suffix such as " (in 1.1.8 and later only if ha.enabled is on)". It names the
// versions in which that setting decides whether a run satisfies matches. It is empty if there are none.
func describeHADependence(versions []Version, matches func(run int) bool) string {
	var parts []string
	for start, end := 0, 0; start < len(versions); start = end {
		// Find the stretch versions[start:end] in which the setting has the same effect.
		condition := haCondition(versions[start], matches)
		end = start + 1
		for end < len(versions) && haCondition(versions[end], matches) == condition {
			end++
		}
		switch {
		case condition == "": // The setting makes no difference here.
		case start == 0 && end == len(versions): // It holds for all versions, so none needs to be named.
			return ", " + condition
		case end == len(versions):
			parts = append(parts, "in "+versions[start].first()+" and later "+condition)
		case versions[start].first() == versions[end-1].last():
			parts = append(parts, versions[start].first()+" "+condition)
		default:
			parts = append(parts, versions[start].first()+" to "+versions[end-1].last()+" "+condition)
		}
	}
	if parts == nil {
		return ""
	}
	return " (" + strings.Join(parts, ", ") + ")"
}

// haCondition says which of a version's two runs, with and without the setting ha.enabled, satisfies matches. It
// returns "" if both do or neither does.
func haCondition(v Version, matches func(run int) bool) string {
	without, with := matches(v.Off), matches(v.On)
	switch {
	case with == without:
		return ""
	case with:
		return "only if ha.enabled is on"
	default:
		return "only if ha.enabled is off"
	}
}
