package night

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/report/reportfile"
)

// Besides found/, the directory of a shard has some of these files.
const (
	reportFile    = "report.json" // see reportfile.Files.Part
	labelFile     = "shard"       // see labelPattern
	exitFile      = "exit-code"   // a shard with a label writes it when it has finished
	noVerdictFile = "no-verdict"
)

// A campaign has at most 9,999 shards.
var (
	labelPattern   = regexp.MustCompile(`^(\d{1,4})/(\d{1,4}) (of .* with seeds (\w+)\.\.\S+ ?(.*))$`)
	journalPattern = regexp.MustCompile(`^campaign(?:-(\d{1,4})-of-(\d{1,4}))?\.journal$`)
)

// A Journal is the progress of a shard.
type Journal struct {
	First    string // the first seed of its campaign
	Seeds    uint64
	Ended    bool
	Versions []string // what it has searched; see File.Version
}

type shard struct {
	Journal
	dir          string
	journal      string // its path, if it can be read
	index, count int
	label, run   string     // the same for all shards of a campaign; may be empty
	exit         int        // from exitFile
	report       *ci.Report // may be nil
}

func (m *merge) missing(format string, args ...any) {
	m.lacksShard = true
	m.problem(campaign.Problem{
		Outcome: cli.BadUsage, Detail: fmt.Sprintf(format, args...),
		Reason: "the campaign is incomplete", Remedy: "Run these shards again.",
	})
}

func (m *merge) readShards() {
	for _, root := range m.Shards {
		paths, err := filesBelow(root)
		if err != nil {
			m.missing("%v", err)
		}
		shards := m.shardsAmong(paths)
		if len(shards) == 0 {
			m.missing("no campaign ran in %s", root)
		}
		for _, s := range shards {
			m.readResult(&s)
			if !slices.ContainsFunc(m.shards, func(o shard) bool { return o.dir == s.dir && o.journal == s.journal }) {
				m.shards = append(m.shards, s)
			}
		}
	}
	m.checkLabels()
	m.checkComplete()
}

// shardsAmong returns a shard for each journal, and for each other directory with a report or a label.
func (m *merge) shardsAmong(paths []string) (shards []shard) {
	for _, path := range paths {
		match := journalPattern.FindStringSubmatch(filepath.Base(path))
		if match == nil {
			continue
		}
		s := shard{dir: filepath.Dir(path), index: number(match[1]), count: number(match[2])}
		if filepath.Base(s.dir) == foundDir {
			s.dir = filepath.Dir(s.dir)
		}
		if j, err := m.subjects.ReadJournal(path); err == nil { // Otherwise the shard counts as unfinished.
			s.Journal, s.journal = j, path
		}
		shards = append(shards, s)
	}
	for _, path := range paths {
		dir := filepath.Dir(path)
		if slices.Contains([]string{reportFile, labelFile, exitFile, noVerdictFile}, filepath.Base(path)) &&
			!slices.ContainsFunc(shards, func(s shard) bool { return s.dir == dir }) {
			ended := exists(filepath.Join(dir, reportFile))
			shards = append(shards, shard{Journal: Journal{Ended: ended}, dir: dir, index: 1, count: 1})
		}
	}
	return shards
}

// journals returns the paths of the journals that can be read. Only the shards of the model have one.
func (m *merge) journals() (paths []string) {
	for _, s := range m.shards {
		if s.journal != "" {
			paths = append(paths, s.journal)
		}
	}
	return paths
}

// number parses the digits that a pattern has matched. Without any, it returns 1.
func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return max(n, 1)
}

// readResult adds what the files beside found/ say.
func (m *merge) readResult(s *shard) {
	report, err := reportfile.ReadPart(filepath.Join(s.dir, reportFile))
	if err == nil {
		s.report, s.Seeds = report, cmp.Or(s.Seeds, report.Seeds)
	} else if !errors.Is(err, os.ErrNotExist) {
		m.missing("the report of the shard in %s cannot be read: %v", s.dir, err)
	}
	label, err := readText(filepath.Join(s.dir, labelFile))
	if match := labelPattern.FindStringSubmatch(strings.TrimSpace(label)); match != nil {
		s.index, s.count, s.First, s.run = number(match[1]), number(match[2]), match[4], match[5]
		s.label = match[2] + " shards " + match[3]
	} else if err == nil {
		m.missing("%s is damaged", filepath.Join(s.dir, labelFile))
	}
	if code, err := readText(filepath.Join(s.dir, exitFile)); err == nil || s.label != "" {
		s.exit, err = strconv.Atoi(strings.TrimSpace(code))
		s.Ended = err == nil
	}
}

// checkLabels rejects shards that an earlier campaign has left in the same directories.
func (m *merge) checkLabels() {
	first := ""
	for _, s := range m.shards {
		first = cmp.Or(first, s.label)
		switch {
		case s.label == "":
		case !s.Ended:
			m.missing("the shard in %s has not finished", s.dir)
		case s.label != first:
			m.missing("%s is one of %s, and not of %s", s.dir, s.label, first)
		case m.Seed != "" && s.First != m.Seed:
			m.missing("%s is one of %s, but the first seed is %s", s.dir, s.label, m.Seed)
		case m.Run != "" && s.run != m.Run:
			m.missing("%s is one of %s, but the run is %s", s.dir, s.label, m.Run)
		}
	}
}

// checkComplete reports the shards that are missing from the campaign of any other.
func (m *merge) checkComplete() {
	for i, s := range m.shards {
		// A shard that was killed at once has not noted its first seed.
		isSibling := func(o shard) bool { return o.count == s.count && (o.First == s.First || o.First == "") }
		if s.First == "" || slices.IndexFunc(m.shards, func(o shard) bool { return isSibling(o) && o.First != "" }) < i {
			continue
		}
		for index := 1; index <= s.count; index++ {
			if !slices.ContainsFunc(m.shards, func(o shard) bool { return o.index == index && isSibling(o) }) {
				m.missing("shard %d of %d is missing from the campaign whose first seed is %s", index, s.count, s.First)
			}
		}
	}
	if len(m.shards) < m.Count && !m.lacksShard {
		m.missing("only %d of %d shards have run", len(m.shards), m.Count)
	}
}

// addShardResults adds what the shards have reported and the replay has not.
func (m *merge) addShardResults() {
	for _, s := range m.shards {
		hasProblem, exit := false, s.exit
		if s.report != nil {
			part := *s.report
			hasProblem = slices.ContainsFunc(part.Cases, func(c ci.Case) bool { return c.Status == ci.Bad })
			part.Cases, part.Causes = slices.DeleteFunc(slices.Clone(part.Cases), m.isCovered), nil
			m.report.Merge(&part)
			exit = max(exit, part.Exit)
		}
		p := campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "a shard has not done all its work", Remedy: "Read the output of these shards.",
		}
		switch {
		case !s.Ended && s.label == "":
			p.Detail = fmt.Sprintf("the shard in %s has not finished", s.dir)
		case s.exit == 1 && !slices.ContainsFunc(m.report.Cases, fails):
			p.Outcome, p.Detail = cli.Violated, fmt.Sprintf("the shard in %s has failed, and no file shows why", s.dir)
		case !hasProblem && (exit > 1 || exists(filepath.Join(s.dir, noVerdictFile))):
			p.Detail = fmt.Sprintf("the shard in %s has left something without a verdict", s.dir)
		default:
			continue
		}
		m.problem(p)
	}
	// What holds in one shard may fail in another.
	failed := slices.DeleteFunc(slices.Clone(m.report.Cases), func(c ci.Case) bool { return !c.Status.Failed() })
	m.report.Cases = slices.DeleteFunc(m.report.Cases, func(c ci.Case) bool {
		return c.Status == ci.Holds && c.Finding == nil && slices.ContainsFunc(failed, func(f ci.Case) bool {
			a, b := c.Bucket, f.Bucket
			return a.Algorithm == b.Algorithm && a.Property == b.Property && (a.Class == "" || a.Class == b.Class)
		})
	})
}

// isCovered reports whether a case of a shard adds nothing to the report.
func (m *merge) isCovered(c ci.Case) bool {
	hasName := func(path string) bool { return filepath.Base(path) == filepath.Base(c.File) }
	isReplayed := func(f *File) bool { return f.replayed && slices.ContainsFunc(f.copies, hasName) }
	if c.Problem == nil && c.File != "" && slices.ContainsFunc(m.files, isReplayed) {
		return true
	}
	return slices.ContainsFunc(m.report.Cases, func(o ci.Case) bool {
		switch {
		case c.Problem != nil:
			return o.Problem != nil && *o.Problem == *c.Problem
		case c.Finding != nil:
			isSame := o.Finding != nil && o.Finding.ID == c.Finding.ID && (o.Bucket == c.Bucket || !m.report.Tests)
			return (isSame || c.File != "" && o.File == c.File) && (fails(o) || !fails(c))
		}
		return o.Bucket == c.Bucket && o.Status == c.Status
	})
}
