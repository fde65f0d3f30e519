package scenarios

import (
	"strings"

	"gyre/internal/zitibase/facts"
	"gyre/sim"
)

// Report is something that a user of OpenZiti has reported.
type Report struct {
	Name     string // the name of its scenario, as in gyre run ziti-4011; empty if there is none
	Issues   string // the issues that describe it, as in "ziti#4011, zrok#1259"
	Said     string // the symptom, as the user reported it
	Fact     string // the ID of its cause in package facts, from which In and Mended follow
	In       string // a version that has the bug: of OpenZiti, or of the client that the scenario names
	Mended   string // a version with the fix; empty if there is none yet
	Also     string // the ID of a second cause, which the fixed version still has
	Played   string // the version of OpenZiti to simulate, if the scenario's text names the faulty version itself
	Property string // the property that the scenario violates
	Left     string // why there is no scenario, if there is none
}

// Client reports whether the text of the scenario names the version that has the fault: that of a client, or of an
// upgrade.
func (r *Report) Client() bool { return r.Played != "" }

// Reports parses the embedded reports.table and returns the user reports about hosting that Gyre knows. A row of
// six columns has a scenario, and those come first; a row of three says why there is none.
func Reports() []Report {
	text, err := files.ReadFile("reports.table")
	sim.Assert(err == nil, "embedded reports: %v", err)
	var list []Report
	for line := range strings.Lines(string(text)) {
		columns := strings.Split(strings.TrimSpace(line), " | ")
		switch {
		case line[0] == '#': // a comment
		case len(columns) == 6:
			scenario, issues, symptom, factIDs, playedVersion, property := columns[0], columns[1], columns[2], columns[3],
				columns[4], columns[5]
			r := Report{Name: scenario, Issues: issues, Said: symptom, Played: strings.Trim(playedVersion, "-"),
				Property: property}
			r.Fact, r.Also, _ = strings.Cut(factIDs, " ") // the cause of the bug, and perhaps a second one
			r.resolveVersions()
			list = append(list, r)
		case len(columns) == 3:
			issues, symptom, whyNoScenario := columns[0], columns[1], columns[2]
			list = append(list, Report{Issues: issues, Said: symptom, Left: whyNoScenario})
		}
	}
	return list
}

// resolveVersions fills in r.In, a version that has the reported bug, and r.Mended, one with the fix. It looks them up
// in package facts, which knows the versions of each bug. They are versions of OpenZiti if the bug is in OpenZiti, and
// otherwise of the scenario's SDK client.
func (r *Report) resolveVersions() {
	text, err := files.ReadFile("reports/" + r.Name + ".txt")
	sim.Assert(err == nil, "embedded report: %v", err)

	fact := facts.Of(r.Fact)
	if inClient := fact.In != "ziti"; inClient {
		r.In, r.Mended = clientVersions(&fact, string(text))
		return
	}
	buggy, fixed := fact.Pair()
	// The table of reports may name a version too, in r.Played. If the scenario pins nodes to the buggy version itself,
	// that is the version to run it with. Otherwise it is the buggy version to use, as the newest does not show the bug.
	scenarioNames := func(version string) bool { return strings.Contains(string(text), version[len("v"):]) }
	if tableOverrides := r.Played != "" && !scenarioNames(buggy); tableOverrides {
		buggy = r.Played
		fixed = fact.MendedFor("ziti", buggy)
		r.Played = ""
	}
	r.In, r.Mended = strings.TrimPrefix(buggy, "v"), strings.TrimPrefix(fixed, "v")
}

// clientVersions returns the client that a scenario names, as in sdk-golang-1.2.7, and the version of that client in
// which the bug is fixed, if any.
func clientVersions(bug *facts.Fact, scenario string) (buggy, fixed string) {
	_, rest, _ := strings.Cut(scenario, " client=")
	buggy = strings.Fields(rest)[0]
	dash := strings.LastIndexByte(buggy, '-')
	if version := buggy[dash+1:]; facts.Numbers(version) != nil {
		if fixedIn := bug.MendedFor(buggy[:dash], version); fixedIn != "" {
			fixed = buggy[:dash+1] + strings.TrimPrefix(fixedIn, "v")
		}
	}
	return buggy, fixed
}
