package program

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"gyre/internal/campaign/journal"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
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
}

// totals returns the sums of the search that do not depend on the number of seeds.
func (s *Search) totals() progress {
	return progress{Missing: s.Missing, Unjudged: s.Unjudged, Asserts: slices.Clone(s.Asserts)} // its elements change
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
		return header, nil, 0, fmt.Errorf("%s is no journal of this version of Gyre (remove it to start over)", path)
	}
	return header, lines, validBytes, nil
}

func (s *Subject) journalPath() string {
	return filepath.Join(s.Corpus, s.Shard.JournalName(s.Base.Name))
}

// Restore implements campaign.Resumable. It fails if the journal belongs to another scenario or first seed.
func (s *Subject) Restore(text []byte) (keep int, more string, err error) {
	have, lines, validBytes, err := parseJournal(s.journalPath(), text)
	if err != nil {
		return 0, "", err
	}
	want := s.newJournalHeader()
	if have.First != want.First || have.Scenario != want.Scenario {
		return 0, "", fmt.Errorf("--resume: the scenario or the first seed has changed (remove %s to start over)",
			s.journalPath())
	}
	// Seeds that ran on other programs say nothing about these. Only the saved findings stay.
	var why string
	switch {
	case have.Programs == "":
		why = "the journal is from an earlier release, and does not say which programs it ran"
	case have.Programs != want.Programs:
		why = "the programs have changed since the campaign began"
	case seedsIn(lines) >= s.Shard.Size(s.Count) && len(lines) > 0 && lines[len(lines)-1].Ended:
		why = "the campaign has finished" // Programs may read more than the journal knows of.
	default:
		s.restore(lines)
		return validBytes, "", nil
	}
	s.notef("%s, so its seeds are run again", why)
	lines = slices.DeleteFunc(lines, func(p progress) bool { return p.Saved == "" })
	s.restore(lines)
	more = journal.Lines(want)
	for _, p := range lines {
		more += journal.Lines(p)
	}
	return 0, more, nil
}

// Begin implements campaign.Resumable. It keeps a file that has something other than a journal in it.
func (s *Subject) Begin(old []byte) (header, done string, err error) {
	_, lines, _, err := parseJournal(s.journalPath(), old)
	if err != nil && len(old) > 0 {
		return "", "", err
	}
	if len(lines) > 0 && !lines[len(lines)-1].Ended {
		done = "with " + cli.Plural(int(seedsIn(lines)), "seed") + " done"
	}
	return journal.Lines(s.newJournalHeader()), done, nil
}

// EndRecord implements campaign.Resumable.
func (*Subject) EndRecord() any { return progress{Ended: true} }

func seedsIn(lines []progress) (seeds uint64) {
	for _, p := range lines {
		seeds += p.Seeds
	}
	return seeds
}

// newJournalHeader returns the header that identifies the campaign. It leaves out the scenario's comments, so that
// editing them does not prevent resuming.
func (s *Subject) newJournalHeader() journalHeader {
	uncommented := s.Base.Clone()
	uncommented.Story = nil
	return journalHeader{journalSchema, s.Flags, s.First, finding.ID(uncommented.String()), s.Base.Fingerprint()}
}

// ResumeCommand returns the shell command that continues the campaign.
func (s *Subject) ResumeCommand() string {
	command := fmt.Sprintf("gyre fuzz %s --resume --corpus %s", QuotePath(s.Scenario), QuotePath(s.Corpus))
	if s.Shard.Count > 1 {
		command += fmt.Sprintf(" --shard %d/%d", s.Shard.Index, s.Shard.Count)
	}
	return command
}

// restore adds the progress that an interrupted campaign recorded in its journal to this one's totals.
func (s *Subject) restore(lines []progress) {
	for _, p := range lines {
		s.result.Seeds += p.Seeds
		s.result.Virtual += p.Virtual
		s.result.Requests.Add(p.Requests)
		s.longestOutage = max(s.longestOutage, p.Outage)
		s.addUnjudged(p.Unjudged)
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
