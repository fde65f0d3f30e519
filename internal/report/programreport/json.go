package programreport

import (
	"encoding/json"
	"io"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/redact"
)

// Schema is the version of the format that gyre fuzz --json and gyre replay --json print for real programs.
const Schema = "gyre.programs/1"

type findingJSON struct {
	Schema string `json:"schema"`
	Kind   string `json:"kind"` // always "finding"
	finding.Finding
	Property   string   `json:"property"`
	Text       string   `json:"text,omitempty"`
	Because    []string `json:"because,omitempty"`
	Seed       string   `json:"seed"`
	Directives int      `json:"directives"`
	Runs       uint64   `json:"runs"`           // generated plans that showed it
	Plan       string   `json:"plan,omitempty"` // only if the finding has no file

	Explanation *explain.Explanation `json:"explanation,omitempty"`
}

type campaignJSON struct {
	Schema    string                `json:"schema"`
	Kind      string                `json:"kind"` // always "campaign"
	Outcome   cli.Outcome           `json:"outcome"`
	Seeds     uint64                `json:"seeds"`
	VirtualMS int64                 `json:"virtual_ms"`
	WallMS    int64                 `json:"wall_ms"`
	States    map[finding.State]int `json:"states"` // the number of findings in each state
	Notes     []string              `json:"notes,omitempty"`
	Unchecked []string              `json:"unchecked,omitempty"`
	Requests  *requests.Tally       `json:"requests,omitempty"`
	Problems  []campaign.Problem    `json:"problems,omitempty"` // what was owed and not done
}

// JSON prints one line for each finding, and a last one with the totals.
func JSON(w io.Writer, r *program.Result, outcome cli.Outcome, wall time.Duration) error {
	encoder := json.NewEncoder(w)
	totals := campaignJSON{
		Schema: Schema, Kind: "campaign", Outcome: outcome, Seeds: r.Seeds, VirtualMS: r.Virtual.Milliseconds(),
		WallMS: wall.Milliseconds(), States: map[finding.State]int{}, Notes: cli.NoteTexts(r.Notes),
		Problems: r.Problems, Unchecked: r.Requests.Unchecked,
	}
	if len(r.Requests.Statuses) > 0 {
		totals.Requests = &r.Requests
	}
	for _, f := range r.Findings {
		totals.States[f.State]++
		c := caseOf(f, r.Reproducers[f.ID])
		line := findingJSON{
			Schema: Schema, Kind: "finding", Finding: f, Property: c.Bucket.Property, Text: c.Text, Because: c.More,
			Seed: c.Seed, Directives: c.Size, Runs: c.Runs, Explanation: c.Explanation,
		}
		if c.File == "" { // The scenario was not saved, so include its text.
			line.Plan = c.Plan
		}
		if err := encoder.Encode(redact.Value(line)); err != nil {
			return err
		}
	}
	return encoder.Encode(redact.Value(totals))
}
