package program

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/campaign/journal"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/redact"
	"gyre/internal/shard"
	"gyre/sim"
)

// journalSchema names the format of a campaign's journal. Each line is JSON: first a journalHeader, and then a progress
// for each seed and each saved finding.
const journalSchema = "gyre.programs.journal/1"

// A journalHeader identifies the plans that a campaign generates.
type journalHeader struct {
	Schema   string   `json:"schema"`
	Flags    []string `json:"flags"`
	First    sim.Seed `json:"first"`
	Scenario string   `json:"scenario"` // a hash of the scenario without its comments
	Programs string   `json:"programs"` // see Plan.fingerprint; earlier releases lack it
}

// progress is what a campaign has added to its totals.
type progress struct {
	Seeds    uint64                `json:"seeds,omitempty"`
	Virtual  sim.Duration          `json:"virtual,omitempty"`
	Outage   sim.Duration          `json:"outage,omitempty"` // the length of the seed's long outage
	Missing  []string              `json:"missing,omitempty"`
	Unjudged []string              `json:"unjudged,omitempty"`
	Asserts  []assertion.Assertion `json:"asserts,omitempty"`
	Requests *requests.Tally       `json:"requests,omitempty"`
	Gaps     []gap                 `json:"gaps,omitempty"`
	Decided  bool                  `json:"decided,omitempty"` // the seed has a verdict
	Failed   *sim.Seed             `json:"failed,omitempty"`  // the seed, if it is the first to show some finding
	Saved    string                `json:"saved,omitempty"`   // the name of a new finding's file
	Ended    bool                  `json:"ended,omitempty"`   // the campaign has used up its seeds or its time

	Outlasted []expect.Outlasted `json:"outlasted,omitempty"`
}

// masked returns p without the credentials in the texts that quote a run.
func (p progress) masked() progress {
	p.Missing, p.Unjudged, p.Gaps = redact.Value(p.Missing), redact.Value(p.Unjudged), redact.Value(p.Gaps)
	return p
}

// totals returns the sums of the search that do not depend on the number of seeds.
func (s *Search) totals() progress {
	asserts := slices.Clone(s.Asserts) // Its elements change.
	return progress{Missing: s.Missing, Unjudged: cli.NoteTexts(s.Unjudged), Asserts: asserts}
}

// since returns the difference between two totals.
func (p progress) since(before progress) progress {
	return progress{
		Missing: p.Missing[len(before.Missing):], Unjudged: p.Unjudged[len(before.Unjudged):],
		Asserts: slices.DeleteFunc(p.Asserts, func(a assertion.Assertion) bool { return slices.Contains(before.Asserts, a) }),
	}
}

// JournaledFlags returns the command-line flags with which an earlier campaign on scenario p was started, and the path
// of its journal in the directory corpus. If part is the zero Shard and the corpus has the journal of a single shard,
// that one is meant.
func JournaledFlags(corpus string, p *scenario.Plan, part shard.Shard) (flags []string, path string, err error) {
	path, text, err := journal.Read(corpus, p.Name, part)
	if err != nil {
		return nil, "", err
	}
	header, _, _, err := parseJournal(path, text)
	return header.Flags, path, err
}

// parseJournal parses the JSON lines of a campaign's journal: a header, followed by progress records. It stops at the
// first incomplete or damaged line, as a killed process leaves one. validBytes is the length of the lines before that.
func parseJournal(path string, text []byte) (header journalHeader, lines []progress, validBytes int, err error) {
	validBytes = journal.Scan(text, 0, func(line []byte) bool {
		if header.Schema == "" {
			return json.Unmarshal(line, &header) == nil && header.Schema != ""
		}
		var p progress
		valid := json.Unmarshal(line, &p) == nil
		if valid {
			lines = append(lines, p)
		}
		return valid
	})
	if header.Schema != journalSchema || validBytes == 0 {
		return header, nil, 0, fmt.Errorf("%s: %w (remove it to start over)", path, campaign.ErrJournalVersion)
	}
	return header, lines, validBytes, nil
}

func (s *Subject) journalPath() string {
	return filepath.Join(s.Corpus, s.Shard.JournalName(s.Base.Name))
}

// ReadJournal implements campaign.Resumable.
func (s *Subject) ReadJournal(text []byte) (*campaign.Journal, error) {
	have, lines, validBytes, err := parseJournal(s.journalPath(), text)
	if err != nil {
		return nil, err
	}
	ended := len(lines) > 0 && lines[len(lines)-1].Ended
	j := &campaign.Journal{
		Flags: have.Flags, Unfinished: len(lines) > 0 && !ended, Build: have.Programs,
		Matches: have.First == s.First && have.Scenario == s.scenarioID(),
	}
	for _, p := range lines {
		j.Seeds += int(p.Seeds)
	}
	j.Restore = func(sameBuild bool) (int, string) {
		switch {
		case have.Programs == "":
			return 0, s.startOver(lines, "the journal is from an earlier release, and does not say which programs it ran")
		case !sameBuild:
			return 0, s.startOver(lines, "the programs have changed since the campaign began")
		case ended && uint64(j.Seeds) >= s.Shard.Size(s.Count): // Programs may read more than the journal knows of.
			return 0, s.startOver(lines, "the campaign has finished")
		}
		s.restore(lines...)
		return validBytes, ""
	}
	return j, nil
}

// startOver restores only the saved findings of a journal, and returns a new journal that has these.
func (s *Subject) startOver(lines []progress, why string) string {
	s.notef(cli.Advice, "%s, so its seeds are run again", why)
	text, _ := s.Header()
	for _, p := range lines {
		if p.Saved != "" {
			s.restore(p)
			text += journal.Lines(p)
		}
	}
	return text
}

// Header implements campaign.Resumable.
func (s *Subject) Header() (text, build string) {
	build = s.Base.Fingerprint()
	return journal.Lines(journalHeader{journalSchema, s.Flags, s.First, s.scenarioID(), build}), build
}

// EndRecord implements campaign.Resumable.
func (*Subject) EndRecord() any { return progress{Ended: true} }

// scenarioID returns a hash of the scenario without its comments, so that editing them does not prevent resuming.
func (s *Subject) scenarioID() string {
	uncommented := s.Base.Clone()
	uncommented.Story = nil
	return finding.ID(uncommented.String())
}

// ResumeCommand implements campaign.Resumable.
func (s *Subject) ResumeCommand() string {
	return campaign.ResumeCommand(s.Scenario, s.Corpus, s.Shard)
}

// restore adds the progress that an interrupted campaign recorded in its journal to this one's totals.
func (s *Subject) restore(lines ...progress) {
	for _, p := range lines {
		s.result.Seeds += p.Seeds
		s.result.Virtual += p.Virtual
		s.result.Requests.Add(p.Requests)
		s.longestOutage = max(s.longestOutage, p.Outage)
		s.outlasted = expect.AddOutlasted(s.outlasted, p.Outlasted...)
		s.addUnjudged(cli.Remarks(cli.OneRun, p.Unjudged))
		s.gaps, s.decided = append(s.gaps, p.Gaps...), s.decided || p.Decided
		if p.Failed != nil {
			s.failedEarlier = append(s.failedEarlier, *p.Failed)
		}
		s.merge(p.Asserts, p.Missing)
		if p.Saved != "" {
			s.savedEarlier = append(s.savedEarlier, filepath.Join(s.Corpus, p.Saved))
		}
	}
	s.result.Resumed = s.result.Seeds
}
