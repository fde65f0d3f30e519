package campaign

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/safefile"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A journal begins with a line that has the version of its format. Then come the head, a line for each finished seed
// and for what happened to a finding and, if the campaign has finished, the line ended. All are JSON.
const (
	journalMagic   = "gyre campaign "
	journalVersion = 3
	ended          = `"ended"` + "\n"
)

var errVersion = errors.New("it is of another version")

// Journal is what a journal tells.
type Journal struct {
	Path  string
	Flags []string // of the command
	Seeds int      // finished
	Ended bool

	version  int
	head     head
	seeds    []entry
	findings map[verdict.Bucket]saved // that the campaign has made, as they were last
	whole    int                      // bytes up to the end of the last line that can be read
	damaged  int                      // number of the first line that cannot; 0 if there is none
}

// head says what a campaign plays. Two campaigns with equal heads give the same result.
type head struct {
	Flags      []string `json:"flags"`
	Algorithms []string `json:"algorithms"`
	Holds      string   `json:"holds,omitempty"`
	First      sim.Seed `json:"first"`
	Shard      int      `json:"shard"`
	Shards     int      `json:"shards"`
	Strategy   string   `json:"strategy"`
	Scenario   string   `json:"scenario,omitempty"` // its name
	Text       string   `json:"text,omitempty"`     // of the scenario; journals before version 3 have none
	Without    []string `json:"without,omitempty"`
	FaultFree  bool     `json:"fault_free,omitempty"`
	Set        []string `json:"set,omitempty"`
	Events     uint64   `json:"events,omitempty"`
}

// saved is what a journal knows of a finding.
type saved struct {
	Bucket verdict.Bucket `json:"bucket"`
	Seed   sim.Seed       `json:"seed"`
	File   string         `json:"file"`             // in the folder of the journal
	Drawn  int            `json:"drawn"`            // directives before it was shrunk
	Shrunk bool           `json:"shrunk,omitempty"` // as far as it goes
	Gone   bool           `json:"gone,omitempty"`   // the model was corrected, and does not violate it any more
}

// savedLine is a line about a finding.
type savedLine struct {
	Finding *saved `json:"finding"`
}

// head returns the head of the campaign's journal.
func (c *Config) head() head {
	h := head{
		Flags: c.Flags, Holds: c.Holds.Name, First: c.First, Shard: c.Shard, Shards: c.Shards, Strategy: c.Strategy,
		Without: c.Generate.Without, FaultFree: c.Generate.FaultFree, Set: c.Set, Events: c.Events,
	}
	for _, a := range c.Algorithms {
		h.Algorithms = append(h.Algorithms, a.Name)
	}
	if c.Scenario != nil {
		h.Scenario, h.Text = c.Scenario.Name, c.Scenario.String()
	}
	return h
}

// same reports whether two campaigns play the same, apart from the text of a scenario that one of them does not know.
func (h head) same(other head) bool {
	if h.Text == "" || other.Text == "" {
		h.Text, other.Text = "", ""
	}
	h.Flags, other.Flags = nil, nil
	a, errA := json.Marshal(h)
	b, errB := json.Marshal(other)
	return errA == nil && errB == nil && bytes.Equal(a, b)
}

// Algorithms returns the algorithms that the campaign plays. Which ones it plays by default may have changed since.
func (j *Journal) Algorithms() ([]model.Algorithm, error) {
	var all []model.Algorithm
	for _, name := range j.head.Algorithms {
		a, err := plan.Algorithm(name)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", j.Path, err)
		}
		all = append(all, a)
	}
	return all, nil
}

// Scenario returns the scenario that the campaign varies, as it was when the campaign began. It is nil if the journal
// has none.
func (j *Journal) Scenario() (*plan.Plan, error) {
	if j.head.Text == "" {
		return nil, nil
	}
	return plan.Parse(j.head.Scenario, j.head.Text)
}

// FindJournal reads the journal in a corpus folder. Each shard has its own journal; shard selects one, as in 2/8. It
// may be empty if there is only one journal.
func FindJournal(dir, shard string) (*Journal, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "campaign*.journal"))
	if part, of, ok := strings.Cut(shard, "/"); ok && of != "1" {
		paths = []string{filepath.Join(dir, "campaign-"+part+"-of-"+of+".journal")}
	}
	switch {
	case err != nil || len(paths) == 0:
		return nil, fmt.Errorf("corpus %s: there is no campaign to go on with (leave out --resume)", dir)
	case len(paths) > 1:
		return nil, fmt.Errorf("corpus %s: it has the journals of %d campaigns (say which one with --shard, as in 2/8)", dir,
			len(paths))
	}
	text, err := os.ReadFile(paths[0])
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s is missing: there is no campaign to go on with (leave out --resume)", paths[0])
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", paths[0], safefile.Reason(err))
	}
	return parseJournal(paths[0], text)
}

// parseJournal reads a journal of this version or an earlier one. It stops at the first line that cannot be read. The
// last line may be incomplete.
func parseJournal(path string, text []byte) (*Journal, error) {
	j := &Journal{Path: path, findings: map[verdict.Bucket]saved{}}
	number := 0
	next := func() (line []byte, ok bool) {
		line, _, ok = bytes.Cut(text[j.whole:], []byte("\n"))
		number++
		return line, ok
	}
	first, ok := next()
	if !ok {
		return nil, fmt.Errorf("%s:1: it is cut short: no seed of that campaign was done (leave out --resume)", path)
	}
	version, identity, _ := strings.Cut(strings.TrimPrefix(string(first), journalMagic), " | ")
	var err error
	if j.version, err = strconv.Atoi(version); err != nil || j.version < 1 || j.version > journalVersion {
		return nil, fmt.Errorf("%s:1: %w, and this gyre reads journals up to %d (use the gyre that wrote it, or another "+
			"--corpus)", path, errVersion, journalVersion)
	}
	j.whole = len(first) + 1
	if j.version < 3 && !j.head.read(identity) {
		return nil, fmt.Errorf("%s:1: it does not say what the campaign plays (leave out --resume)", path)
	}
	if j.version > 1 {
		line, ok := next()
		into := map[bool]any{true: &j.head.Flags, false: &j.head}[j.version == 2]
		if !ok || json.Unmarshal(line, into) != nil {
			return nil, fmt.Errorf("%s:2: it is cut short: no seed of that campaign was done (leave out --resume)", path)
		}
		j.whole += len(line) + 1
	}
	j.Flags = j.head.Flags
	for {
		line, ok := next()
		if !ok {
			return j, nil
		}
		j.Ended = string(line)+"\n" == ended
		if j.Ended {
			return j, nil
		}
		if !j.add(line) {
			j.damaged = number
			return j, nil
		}
		j.whole += len(line) + 1
	}
}

// add reads a line about a seed or a finding.
func (j *Journal) add(line []byte) bool {
	var read struct {
		entry
		savedLine
	}
	if err := json.Unmarshal(line, &read); err != nil {
		return false
	}
	if f := read.Finding; f != nil {
		j.findings[f.Bucket] = *f
		return true
	}
	if read.Seed != j.head.First+sim.Seed(j.Seeds*j.head.Shards+j.head.Shard-1) {
		return false
	}
	j.seeds = append(j.seeds, read.entry)
	j.Seeds++
	return true
}

// text writes the beginning of a journal.
func (h head) text() (string, error) {
	line, err := json.Marshal(h)
	return fmt.Sprintf("%s%d\n%s\n", journalMagic, journalVersion, line), err
}

// lines returns the seeds and the findings as lines.
func (j *Journal) lines() string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	for i := range j.seeds {
		_ = e.Encode(&j.seeds[i]) // what was read from JSON can be written
		for _, bucket := range j.seeds[i].Buckets {
			if f := j.findings[bucket]; f.File != "" && f.Seed == j.seeds[i].Seed {
				_ = e.Encode(savedLine{&f})
			}
		}
	}
	return b.String()
}

// unfinished returns an error if the journal belongs to an unfinished campaign. Such a journal must not be overwritten.
func unfinished(path string, text []byte) error {
	j, err := parseJournal(path, text)
	if errors.Is(err, errVersion) && bytes.HasPrefix(text, []byte(journalMagic)) {
		return err
	}
	if err != nil || j.Ended || j.Seeds == 0 {
		return nil
	}
	return fmt.Errorf("corpus %s: an unfinished campaign is here, with %d seeds done: gyre fuzz %s\n"+
		"to go on with it, type: gyre fuzz --resume --corpus %s\nto drop it and begin anew, remove %s", filepath.Dir(j.Path),
		j.Seeds, strings.Join(j.Flags, " "), filepath.Dir(j.Path), j.Path)
}

// journalPath names the journal of a shard.
func (c *Config) journalPath() string {
	name := "campaign.journal"
	if c.Shards > 1 {
		name = fmt.Sprintf("campaign-%d-of-%d.journal", c.Shard, c.Shards)
	}
	return filepath.Join(c.Corpus, name)
}
