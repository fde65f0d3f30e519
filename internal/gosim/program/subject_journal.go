package program

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"gyre/internal/campaign/journal"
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
	for line := range bytes.Lines(text) {
		var p progress
		var target any = &p
		isHeader := validBytes == 0
		if isHeader {
			target = &header
		}
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, target) != nil {
			break
		}
		if !isHeader {
			lines = append(lines, p)
		}
		validBytes += len(line)
	}
	if header.Schema != journalSchema {
		return header, nil, 0, fmt.Errorf("%s is no journal of this version of Gyre (remove it to start over)", path)
	}
	return header, lines, validBytes, nil
}

// openJournal opens and locks the file in which the campaign records its progress. With s.Resume it restores that
// progress, and otherwise it starts the file afresh. An unfinished campaign is never overwritten.
func (s *Subject) openJournal() error {
	if s.Corpus == "" {
		return nil
	}
	path := filepath.Join(s.Corpus, s.Shard.JournalName(s.Base.Name))
	file, text, err := journal.Open(path, s.Resume)
	if err != nil {
		return err
	}
	s.journal = file
	if s.Resume {
		return s.resumeJournal(path, text)
	}
	return s.restartJournal(path, text)
}

// resumeJournal restores the progress in text, the content of the open journal at path. It fails if the journal belongs
// to another scenario or first seed.
func (s *Subject) resumeJournal(path string, text []byte) error {
	have, lines, validBytes, err := parseJournal(path, text)
	if err != nil {
		return err
	}
	want := s.newJournalHeader()
	if have.First != want.First || have.Scenario != want.Scenario {
		return fmt.Errorf("--resume: the scenario or the first seed has changed (remove %s to start over)", path)
	}
	var seeds uint64
	for _, p := range lines {
		seeds += p.Seeds
	}
	// Seeds that ran on other programs say nothing about these. Only the saved findings stay.
	var why string
	switch {
	case have.Programs == "":
		why = "the journal is from an earlier release, and does not say which programs it ran"
	case have.Programs != want.Programs:
		why = "the programs have changed since the campaign began"
	case seeds >= s.Shard.Size(s.Count) && len(lines) > 0 && lines[len(lines)-1].Ended:
		why = "the campaign has finished" // Programs may read more than the journal knows of.
	default:
		s.restore(lines)
		return s.journal.Truncate(validBytes, "") // drop a damaged last line
	}
	s.notef("%s, so its seeds are run again", why)
	lines = slices.DeleteFunc(lines, func(p progress) bool { return p.Saved == "" })
	s.restore(lines)
	err = errors.Join(s.journal.Truncate(0, ""), s.journal.Append(want))
	for _, p := range lines {
		err = errors.Join(err, s.journal.Append(p))
	}
	return err
}

// restartJournal replaces text, the content of the open journal at path, by a new header. It refuses to overwrite an
// unfinished campaign, or a file that has something other than a journal in it.
func (s *Subject) restartJournal(path string, text []byte) error {
	_, lines, _, err := parseJournal(path, text)
	if err != nil && len(text) > 0 {
		return err
	}
	if unfinished := len(lines) > 0 && !lines[len(lines)-1].Ended; unfinished {
		return fmt.Errorf("corpus %s: an unfinished campaign is here\nto resume it, run: %s\nto start over, remove %s",
			s.Corpus, s.ResumeCommand(), path)
	}
	return errors.Join(s.journal.Truncate(0, ""), s.journal.Append(s.newJournalHeader()))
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
