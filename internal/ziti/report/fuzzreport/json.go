package fuzzreport

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/campaign/reach"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/small"
	"gyre/internal/ziti/study/advice"
)

// Schema is the version of the format of gyre fuzz --json.
const Schema = "gyre.fuzz/1"

type findingJSON struct {
	Schema     string `json:"schema"`
	Kind       string `json:"kind"` // new, pre-existing or known
	Cause      string `json:"cause"`
	Bug        string `json:"bug,omitempty"`     // to which it belongs, as S11
	Unnamed    bool   `json:"unnamed,omitempty"` // it is known, but no bug was found for it
	Algorithm  string `json:"algorithm"`
	Property   string `json:"property"`
	Rung       string `json:"rung,omitempty"`
	Class      string `json:"class,omitempty"`
	Runs       uint64 `json:"runs,omitempty"`
	Seed       string `json:"seed,omitempty"`
	Derived    bool   `json:"derived,omitempty"` // the seed shows it only after the earlier ones
	Directives int    `json:"directives,omitempty"`
	Drawn      int    `json:"drawn,omitempty"`
	File       string `json:"file,omitempty"`
	Text       string `json:"text,omitempty"`
	Gone       bool   `json:"gone,omitempty"` // an earlier run found it, and the model does not violate it any more
	Plan       string `json:"plan,omitempty"` // only if the finding could not be saved

	// Refutation says why the steps that were left out of the scenario excuse nothing.
	Refutation string `json:"refutation,omitempty"`

	Version     string               `json:"version,omitempty"` // of OpenZiti, if the user has named one
	Bugs        []advice.Diagnosis   `json:"bugs,omitempty"`    // of an old version, as in gyre run
	Explanation *explain.Explanation `json:"explanation,omitempty"`
}

// Campaign is the last line of gyre fuzz --json.
type Campaign struct {
	Schema      string            `json:"schema"`
	Kind        string            `json:"kind"` // always campaign
	Seeds       uint64            `json:"seeds"`
	Plays       uint64            `json:"plays"`
	Events      uint64            `json:"events"`
	VirtualMS   int64             `json:"virtual_ms"`
	Twice       uint64            `json:"twice"`
	Unknown     uint64            `json:"unknown"`
	Skipped     uint64            `json:"skipped"`
	Shared      uint64            `json:"shared,omitempty"`
	Spins       uint64            `json:"spins,omitempty"` // seeds that violate no-spin
	Drills      uint64            `json:"fresh_drills,omitempty"`
	Extras      uint64            `json:"extra_scenarios,omitempty"` // short ones
	Small       small.Coverage    `json:"small,omitzero"`            // of the exhaustive search
	Coverage    []int             `json:"coverage"`
	Curve       []int             `json:"curve"`
	New         int               `json:"new"`
	Known       []findingJSON     `json:"known"`
	Findings    []finding.Finding `json:"findings"` // with their states, as in the closing list
	Interrupted bool              `json:"interrupted"`
	Diverged    string            `json:"diverged,omitempty"`
	WallMS      int64             `json:"wall_ms"`

	Kinds      map[string]uint64 `json:"kinds"`                     // scenarios of each kind
	Baseline   *fuzz.Compared    `json:"baseline,omitempty"`        // what was compared with one
	Uncompared []string          `json:"not_in_baseline,omitempty"` // the algorithms that have had no drills or rates
	Risen      []baseline.Rise   `json:"risen,omitempty"`           // what is more frequent; findings has the causes

	Unresolved uint64 `json:"unresolved_excuses,omitempty"` // runs with harm whose excuse could not be tested

	Reach *reach.Report `json:"reach,omitempty"` // with --base, which changed statements the runs have executed

	Problems   []campaign.Problem `json:"problems,omitempty"`   // what the campaign owed and has not done
	Unaccepted []string           `json:"unaccepted,omitempty"` // files of earlier campaigns that nobody has accepted
	Foreign    uint64             `json:"foreign,omitempty"`    // seeds that only another build of Gyre has run
}

// findingOf converts a new finding to its JSON form. The scenario is included only if it was not saved to a file.
func findingOf(f *fuzz.Finding) findingJSON {
	b := f.Bucket
	j := findingJSON{
		Schema: Schema, Kind: "new", Algorithm: b.Algorithm, Property: b.Property, Rung: b.Rung, Class: b.Class,
		Seed: f.Seed.String(), Directives: len(f.Plan.Steps), Drawn: f.Drawn, File: f.File, Text: f.Text,
		Derived: f.Derived, Version: f.Version, Bugs: f.Advice.Bugs, Refutation: f.Refutation,
		Gone: f.Gone, Cause: f.Cause(), Bug: f.Bug, Explanation: f.Explanation,
	}
	if f.State == finding.Preexisting {
		j.Kind = string(f.State)
	}
	if f.File == "" {
		j.Plan = f.Plan.String()
	}
	return j
}

// Encode prints the totals and known findings of a campaign as one line of JSON.
func (p *Printer) Encode(r *fuzz.Result) error {
	j := Campaign{
		Schema: Schema, Kind: "campaign", Seeds: r.Seeds, Plays: r.Plays, Events: r.Events,
		VirtualMS: r.Virtual.Milliseconds(), Twice: r.Twice, Unknown: r.Unknown, Skipped: r.Skipped, Shared: r.Shared,
		Coverage: r.Coverage, Curve: append([]int{}, r.Curve...), New: r.News(), Known: []findingJSON{},
		Interrupted: r.Verdict.Interrupted, Diverged: r.Diverged, WallMS: r.Wall.Milliseconds(), Findings: r.Verdict.Findings,
		Problems: r.Verdict.Problems, Unaccepted: r.Unaccepted, Foreign: r.Foreign, Spins: r.Spins,
		Drills: r.Drills, Extras: r.Extras, Small: r.Small, Unresolved: r.Unresolved,
		Kinds: map[string]uint64{}, Baseline: r.Baseline, Reach: r.Reach, Uncompared: p.Config.Uncompared(),
	}
	for _, kind := range fuzz.Kinds() {
		j.Kinds[kind] = r.Kinds[kind]
	}
	for _, regression := range r.Regressions {
		j.Risen = append(j.Risen, regression.Rises...)
	}
	byText := func(a, b verdict.Bucket) int { return strings.Compare(a.String(), b.String()) }
	for _, k := range r.Known {
		if r.Lookup(k.Cause).Fails { // It has a regression test.
			continue
		}
		for _, b := range slices.SortedFunc(maps.Keys(k.Buckets), byText) {
			j.Known = append(j.Known, findingJSON{
				Schema: Schema, Kind: "known", Cause: k.Cause, Bug: k.First.Bug, Algorithm: b.Algorithm,
				Property: b.Property, Rung: b.Rung, Class: b.Class, Runs: k.Buckets[b], Unnamed: k.First.IsUnnamed, File: k.File,
			})
		}
	}
	return json.NewEncoder(p.Out).Encode(j)
}
