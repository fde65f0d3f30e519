package scenarios

import (
	"strings"

	"gyre/model/facts"
	"gyre/sim"
)

// Report is something that a user of OpenZiti has reported.
type Report struct {
	Name     string // of its scenario, as in gyre run ziti-4011; empty if there is none
	Issues   string // ziti#4011, zrok#1259
	Said     string // what the user saw
	Fact     string // what causes it, in package facts, from which the versions follow
	In       string // a version that has it: of OpenZiti, or of the client that the scenario names
	Mended   string // Mended is a version with the fix; it is empty if there is none yet.
	Also     string // another cause that the version which fixes it still has
	Played   string // the version of OpenZiti that the scenario is run in, if its text names In
	Property string // that is violated
	Left     string // without a scenario: what Gyre leaves out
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
		f := strings.Split(strings.TrimSpace(line), " | ")
		switch {
		case line[0] == '#':
		// The columns are: scenario, issues, symptom, causes, version to run or "-", and violated property.
		case len(f) == 6:
			r := Report{Name: f[0], Issues: f[1], Said: f[2], Played: strings.Trim(f[4], "-"), Property: f[5]}
			r.Fact, r.Also, _ = strings.Cut(f[3], " ")
			r.resolveVersions()
			list = append(list, r)
		case len(f) == 3:
			list = append(list, Report{Issues: f[0], Said: f[1], Left: f[2]})
		}
	}
	return list
}

// resolveVersions fills in r.In, a version that has the reported bug, and r.Mended, a version with the fix. It takes
// them from the bug's entry in package facts. They are versions of OpenZiti if the bug is in OpenZiti, and otherwise of
// the SDK client that the scenario names.
func (r *Report) resolveVersions() {
	text, err := files.ReadFile("reports/" + r.Name + ".txt")
	sim.Assert(err == nil, "embedded report: %v", err)
	fact := facts.Of(r.Fact)
	if fact.In == "ziti" {
		has, mended := fact.Pair()
		// The scenario's text does not name the buggy version (has, less its "v"), so the table's version has the bug.
		if r.Played != "" && !strings.Contains(string(text), has[1:]) {
			has, mended, r.Played = r.Played, fact.MendedFor("ziti", r.Played), ""
		}
		r.In, r.Mended = strings.TrimPrefix(has, "v"), strings.TrimPrefix(mended, "v")
		return
	}
	_, client, _ := strings.Cut(string(text), " client=")
	r.In = strings.Fields(client)[0]
	// A client is written NAME-VERSION, as in sdk-golang-1.2.7.
	if at := strings.LastIndexByte(r.In, '-'); facts.Numbers(r.In[at+1:]) != nil {
		if mended := fact.MendedFor(r.In[:at], r.In[at+1:]); mended != "" {
			r.Mended = r.In[:at+1] + strings.TrimPrefix(mended, "v")
		}
	}
}
