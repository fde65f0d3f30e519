package fuzz

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"gyre/internal/campaign"
	"gyre/internal/campaign/journal"
	"gyre/internal/safefile"
	"gyre/internal/shard"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/small"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A journal begins with a line that has the version of its format. Then come the head, a line for each finished seed
// and for what happened to a finding or which build has resumed the campaign and, if the campaign has finished, the
// line ended. All are JSON.
const (
	journalMagic   = "gyre campaign "
	journalVersion = 3
	endedRecord    = "ended"
	endedLine      = `"` + endedRecord + `"` + "\n"
)

// A Journal is the parsed progress log of a campaign.
type Journal struct {
	Path  string
	Flags []string // of the command
	Seeds int      // finished
	Ended bool

	version     int
	header      header
	seeds       []seedRecord
	findings    map[string]findingRecord // the latest record of each finding, by cause
	build       buildRecord              // the latest
	validBytes  int                      // offset of the end of the last valid line
	damagedLine int                      // number of the first invalid line, or 0
}

// A header identifies what a campaign runs. Two campaigns with equal headers give the same result.
type header struct {
	Flags      []string `json:"flags"`
	Algorithms []string `json:"algorithms"`
	Versions   []string `json:"versions,omitempty"` // of OpenZiti, one for each algorithm, if any was named
	Holds      string   `json:"holds,omitempty"`
	First      sim.Seed `json:"first"`
	Shard      int      `json:"shard"`
	Shards     int      `json:"shards"`
	Strategy   string   `json:"strategy"`
	Busy       bool     `json:"busy,omitempty"`     // the portfolio includes that strategy
	Hosts      bool     `json:"hosts,omitempty"`    // and that one
	Extras     bool     `json:"extras,omitempty"`   // see Config.hasExtras
	Scenario   string   `json:"scenario,omitempty"` // its name
	Text       string   `json:"text,omitempty"`     // of the scenario; journals before version 3 have none
	Without    []string `json:"without,omitempty"`
	FaultFree  bool     `json:"fault_free,omitempty"`
	Set        []string `json:"set,omitempty"`
	Events     uint64   `json:"events,omitempty"`
	Build      string   `json:"build,omitempty"` // of the Gyre that began the campaign; earlier releases wrote none
	// Had names the files that other campaigns had saved in the corpus when this one began.
	Had []string `json:"had,omitempty"`
}

// A seedRecord is the journal line with the result of one seed.
type seedRecord struct {
	Seed    sim.Seed     `json:"seed"`
	Plays   int          `json:"plays"`
	Events  uint64       `json:"events"`
	Virtual sim.Duration `json:"virtual"`
	Twice   int          `json:"twice,omitempty"`
	Unknown int          `json:"unknown,omitempty"`
	Skipped int          `json:"skipped,omitempty"`
	Shared  int          `json:"shared,omitempty"`
	New     []int        `json:"new,omitempty"`    // transitions that no earlier seed had reached
	Limits  []string     `json:"limits,omitempty"` // the runs that a limit of the simulator has cut short
	// Uncompared says why it is not known whether some of its violations are new.
	Uncompared []string `json:"uncompared,omitempty"`
	// Porcupine counts the runs in which porcupine has confirmed that linearizable holds.
	Porcupine int `json:"porcupine,omitempty"`
	// Unresolved counts the runs that pass with harm whose excuse the experiments could not test.
	Unresolved int `json:"unresolved,omitempty"`
	// Extras and Drills count the runs of extras.go. The other counts leave those out.
	Extras       int            `json:"extras,omitempty"`
	Drills       int            `json:"drills,omitempty"`
	FailedDrills []failedDrill  `json:"failed_drills,omitempty"`
	Small        small.Coverage `json:"small,omitzero"`
	// Violations have no bug in the journals of earlier releases.
	Violations []attribution.Violation `json:"buckets,omitempty"`
}

// A buildRecord says which build of Gyre has run the seeds of the journal, from the From-th on. Until the first such
// line it is that of the header.
type buildRecord struct {
	ID   string `json:"id"`
	From int    `json:"from"`
}

// A buildLine is a journal line that holds a buildRecord.
type buildLine struct {
	Build *buildRecord `json:"build"`
}

// A findingRecord is the journal's record of a finding.
type findingRecord struct {
	Violation attribution.Violation `json:"bucket"`
	Seed      sim.Seed              `json:"seed"`
	File      string                `json:"file"`             // relative to the journal's directory
	Drawn     int                   `json:"drawn"`            // directives before it was shrunk
	Shrunk    bool                  `json:"shrunk,omitempty"` // shrinking is complete
	Gone      bool                  `json:"gone,omitempty"`   // the model was corrected, and does not violate it any more
}

// A findingLine is a journal line that holds a findingRecord.
type findingLine struct {
	Finding *findingRecord `json:"finding"`
}

// header returns the journal header for this configuration. It includes the scenario's text, so that a resumed
// campaign does not depend on a file that may have changed.
func (c *Config) header() header {
	h := header{
		Flags: c.Flags, Holds: c.Holds.Name, First: c.First, Shard: c.Shard, Shards: c.Shards, Strategy: c.Strategy,
		Without: c.Generate.Without, FaultFree: c.Generate.FaultFree, Set: c.Set, Events: c.Events, Build: c.build,
		Busy: c.isOpenSearch(), Hosts: c.isOpenSearch(), Extras: c.hasExtras(),
	}
	for _, a := range c.Algorithms {
		h.Algorithms, h.Versions = append(h.Algorithms, a.Name), append(h.Versions, a.Version)
	}
	if strings.Join(h.Versions, "") == "" {
		h.Versions = nil
	}
	if c.Scenario != nil {
		h.Scenario, h.Text = c.Scenario.Name, c.Scenario.String()
	}
	return h
}

// equivalent reports whether two headers describe the same campaign. It ignores the command-line flags, the build,
// the files, and the scenario's text if either header lacks it.
func (h header) equivalent(other header) bool {
	if h.Text == "" || other.Text == "" {
		h.Text, other.Text = "", ""
	}
	h.Text, other.Text = canonical(h.Text), canonical(other.Text)
	h.Flags, h.Build, h.Had = nil, "", nil
	other.Flags, other.Build, other.Had = nil, "", nil
	// Algorithms and Set say what the versions stand for, and older journals have only those.
	h.Versions = other.Versions
	// A resumed campaign continues with the present portfolio, and takes from the journal whether it has extras.
	h.Busy, h.Hosts, h.Extras = other.Busy, other.Hosts, other.Extras
	a, errA := json.Marshal(h)
	b, errB := json.Marshal(other)
	return errA == nil && errB == nil && bytes.Equal(a, b)
}

// canonical returns a scenario as this release prints it. Earlier ones have printed lines that have no effect now.
func canonical(scenario string) string {
	if p, err := plan.Parse("journal", scenario); err == nil {
		return p.String()
	}
	return scenario
}

// ownBuild identifies the running executable by its size and checksum. It is empty if that cannot be read. The commit
// would not do, since the tree may have been modified.
var ownBuild = sync.OnceValue(func() string {
	path, err := os.Executable()
	if err != nil {
		return ""
	}
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	sum := crc32.NewIEEE()
	size, err := io.Copy(sum, f)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%x-%08x", size, sum.Sum32())
})

// Algorithms returns the algorithms recorded in the journal. The default set may have changed since it was
// written.
func (j *Journal) Algorithms() ([]model.Algorithm, error) {
	var all []model.Algorithm
	for i, name := range j.header.Algorithms {
		a, err := plan.Algorithm(name)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", j.Path, err)
		}
		if i < len(j.header.Versions) {
			a.Version = j.header.Versions[i]
		}
		all = append(all, a)
	}
	return all, nil
}

// Settings returns the settings of the campaign, in the order in which they apply.
func (j *Journal) Settings() []string { return slices.Clone(j.header.Set) }

// FindJournal reads the journal in a corpus directory. Each shard has its own journal, which part selects. It may be
// the zero Shard if there is only one.
func FindJournal(dir string, part shard.Shard) (*Journal, error) {
	path, text, err := journal.Read(dir, "campaign", part)
	if err != nil {
		return nil, err
	}
	return parseJournal(path, text)
}

// ReadJournal reads the journal at path.
func ReadJournal(path string) (*Journal, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, safefile.Reason(err))
	}
	return parseJournal(path, text)
}

// Search returns the first seed of the campaign, and the names of its algorithms.
func (j *Journal) Search() (first sim.Seed, algorithms []string) {
	return j.header.First, j.header.Algorithms
}

// parseJournal parses a campaign's journal (its progress log), of the current or an earlier version. It ignores an
// incomplete last line, which a killed campaign may leave, and stops at the first invalid line, whose number it
// records.
func parseJournal(path string, text []byte) (*Journal, error) {
	j := &Journal{Path: path, findings: map[string]findingRecord{}}
	if err := j.parseHeader(text); err != nil {
		return nil, err
	}
	j.Flags, j.build.ID = j.header.Flags, j.header.Build

	j.validBytes = journal.Scan(text, j.validBytes, j.addLine)
	next, _, complete := bytes.Cut(text[j.validBytes:], []byte("\n"))
	j.Ended = complete && string(next)+"\n" == endedLine
	if complete && !j.Ended {
		j.damagedLine = 1 + bytes.Count(text[:j.validBytes], []byte("\n"))
	}
	return j, nil
}

// parseHeader parses the beginning of a journal into j.version and j.header, and advances j.validBytes past it. The
// first line gives the version, and the rest depends on it:
//   - In version 1, the header follows on the same line.
//   - Version 2 adds a second line, with the flags as JSON.
//   - From version 3 on, the second line has the whole header as JSON.
func (j *Journal) parseHeader(text []byte) error {
	first, rest, complete := bytes.Cut(text, []byte("\n"))
	if !complete {
		return fmt.Errorf("%s:1: truncated journal: no seed had finished (omit --resume)", j.Path)
	}
	if !bytes.HasPrefix(first, []byte(journalMagic)) {
		return fmt.Errorf("%s:1: invalid journal header (omit --resume)", j.Path)
	}
	version, legacyHeaderText, _ := strings.Cut(strings.TrimPrefix(string(first), journalMagic), " | ")
	var err error
	if j.version, err = strconv.Atoi(version); err != nil || j.version < 1 || j.version > journalVersion {
		return fmt.Errorf("%s:1: %w: this gyre reads versions up to %d (use the gyre that wrote it, or another "+
			"--corpus)", j.Path, campaign.ErrJournalVersion, journalVersion)
	}
	j.validBytes = len(first) + 1
	if j.version < 3 && !j.header.parseLegacy(legacyHeaderText) {
		return fmt.Errorf("%s:1: invalid journal header (omit --resume)", j.Path)
	}
	if j.version == 1 {
		return nil
	}

	second, _, complete := bytes.Cut(rest, []byte("\n"))
	var target any = &j.header
	if j.version == 2 {
		target = &j.header.Flags
	}
	if !complete || json.Unmarshal(second, target) != nil {
		return fmt.Errorf("%s:2: truncated journal: no seed had finished (omit --resume)", j.Path)
	}
	j.validBytes += len(second) + 1
	return nil
}

// addLine parses a line of the journal, which is the record of a finished seed, a finding or a build, and adds it to
// j. It returns false if the line is malformed, or if its seed is not the next one of this shard.
func (j *Journal) addLine(line []byte) bool {
	var read struct {
		seedRecord
		findingLine
		buildLine
	}
	if err := json.Unmarshal(line, &read); err != nil {
		return false
	}
	if f := read.Finding; f != nil {
		j.addFinding(*f)
		return true
	}
	if b := read.Build; b != nil {
		if b.From < 0 || b.From > j.Seeds {
			return false
		}
		j.build = *b
		return true
	}
	// Seeds are dealt to the shards round-robin, and shards count from 1.
	if read.Seed != j.header.First+sim.Seed(j.Seeds*j.header.Shards+j.header.Shard-1) {
		return false
	}
	j.seeds = append(j.seeds, read.seedRecord)
	j.Seeds++
	return true
}

func (j *Journal) addFinding(f findingRecord) { j.findings[f.Violation.Cause()] = f }

// encode returns the first two lines of a journal: the version and the header.
func (h header) encode() string {
	return fmt.Sprintf("%s%d\n%s", journalMagic, journalVersion, journal.Lines(h))
}

// encodeRecords returns the seed records as JSON lines, each followed by the findings that the seed made.
func (j *Journal) encodeRecords() string {
	var b strings.Builder
	for i := range j.seeds {
		b.WriteString(journal.Lines(&j.seeds[i]))
		for _, v := range j.seeds[i].Violations {
			if f := j.findings[v.Cause()]; f.File != "" && f.Seed == j.seeds[i].Seed {
				b.WriteString(journal.Lines(findingLine{&f}))
			}
		}
	}
	return b.String()
}

// journalPath names the journal of a shard.
func (c *Config) journalPath() string {
	return filepath.Join(c.Corpus, c.shard().JournalName("campaign"))
}
