package fuzz

import (
	"maps"
	"path/filepath"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/campaign/journal"
	"gyre/internal/cli"
	"gyre/internal/harness"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/corpus"
)

// earlier is what the journal of a resumed campaign says of its earlier runs.
type earlier struct {
	seeds    []seedRecord
	findings []*Finding // those that still have their files
	// unsaved has the index of the first seed of each cause that was new and has no file, because that was removed or
	// because the base had the finding too. What the journal has seen counts, so these seeds run again.
	unsaved []uint64
	changed bool // a seed that has run again had another result than in the journal
}

func (e *earlier) hasFinding(cause string) bool {
	return slices.ContainsFunc(e.findings, func(f *Finding) bool { return f.Cause() == cause })
}

// Header implements campaign.Resumable.
func (s *subject) Header() (text, build string) {
	h := s.config.header()
	for _, f := range s.own {
		if f.Origin != nil {
			h.Had = append(h.Had, filepath.Base(f.Path))
		}
	}
	return h.encode(), h.Build
}

// ResumeCommand implements campaign.Resumable.
func (s *subject) ResumeCommand() string { return s.config.ResumeCommand() }

// ResumeCommand returns the shell command that continues the campaign.
func (c *Config) ResumeCommand() string {
	dir := c.Corpus
	if dir == corpus.Dir {
		dir = ""
	}
	return campaign.ResumeCommand("", dir, c.shard())
}

// EndRecord implements campaign.Resumable.
func (s *subject) EndRecord() any {
	if s.unsaved || s.err != nil {
		return nil
	}
	return endedRecord
}

// ReadJournal implements campaign.Resumable.
func (s *subject) ReadJournal(text []byte) (*campaign.Journal, error) {
	j, err := parseJournal(s.config.journalPath(), text)
	if err != nil {
		return nil, err
	}
	return &campaign.Journal{
		Flags: j.Flags, Seeds: j.Seeds, Unfinished: !j.Ended && j.Seeds > 0, Build: j.build.ID,
		Matches: s.config.header().equivalent(j.header),
		Restore: func(sameBuild bool) (int, string) { return s.restore(j, sameBuild) },
	}, nil
}

// restore implements campaign.Journal.Restore. A journal of an older format is rewritten.
func (s *subject) restore(j *Journal, sameBuild bool) (keep int, more string) {
	c := s.config
	c.extras = j.header.Extras
	if !sameBuild {
		j.build = buildRecord{ID: c.build, From: j.Seeds}
		more = journal.Lines(buildLine{&j.build})
	}
	if j.damagedLine > 0 {
		c.remark(cli.Advice, "%s:%d: damaged line: the seeds from there on will run again", j.Path, j.damagedLine)
	}
	j.recoverLegacyFindings(s.own)
	s.own = s.restoreFindings(j, s.own)
	s.restoreSeeds(j)

	if j.version < journalVersion {
		h := c.header()
		h.Build = ""
		return 0, h.encode() + j.encodeRecords() + more
	}
	return j.validBytes, more
}

// restoreFindings takes the findings that the campaign has saved itself from among the files in its corpus, and returns
// the other files. These findings are replayed, because Gyre may have changed, and still count as new.
func (s *subject) restoreFindings(j *Journal, files []corpus.File) (others []corpus.File) {
	for _, file := range files {
		e := file.Entry
		record, journaled := j.findings[corpus.Cause(e)]
		ok := journaled
		if !journaled {
			record, ok = s.unjournaledFinding(j, file)
		}
		if _, runs := s.config.algorithm(e.Algorithm); !ok || !runs || record.File != filepath.Base(file.Path) ||
			s.earlier.hasFinding(corpus.Cause(e)) {
			others = append(others, file)
			continue
		}
		// The shrunk scenario may not have reached the file, as when the disk was full.
		isShrunk := record.Shrunk && (file.Origin == nil || file.Origin.Shrunk)
		s.earlier.findings = append(s.earlier.findings, &Finding{
			Violation: record.Violation, Seed: record.Seed, Drawn: record.Drawn, Shrunk: isShrunk, Gone: record.Gone,
			File: file.Path, Entry: e, Plan: e.Plan, Text: e.Why, story: e.Plan.Story, journaled: record, restored: true,
			awaitsSeed: !journaled, effects: corpus.Effects(e),
			Derived: s.config.isDerived(record.Seed) || record.Violation.Extra != "",
		})
	}
	return others
}

// recordOf returns what a file with an origin says of its finding.
func recordOf(f corpus.File) findingRecord {
	return findingRecord{
		Violation: attribution.Violation{Bucket: f.Entry.Bucket()}, Seed: f.Origin.Seed, File: filepath.Base(f.Path),
		Drawn: len(f.Entry.Plan.Steps), Shrunk: f.Origin.Shrunk,
	}
}

// unjournaledFinding recognizes a file that the campaign has saved although its journal does not say so, because it was
// killed in between or the end of the journal is lost. It returns the record that the journal lacks.
func (s *subject) unjournaledFinding(j *Journal, file corpus.File) (findingRecord, bool) {
	if file.Origin == nil {
		return findingRecord{}, false
	}
	c, record := s.config, recordOf(file)
	next := c.seed(uint64(j.Seeds))
	isOwnSeed := record.Seed >= next && uint64(record.Seed-next)%uint64(c.Shards) == 0
	if j.header.Build == "" { // An earlier release has begun the campaign, and has not noted which files were there.
		isOwnSeed = record.Seed == next
	}
	if !isOwnSeed || j.Ended || slices.Contains(j.header.Had, record.File) {
		return record, false
	}
	hasCause := func(v attribution.Violation) bool { return v.Cause() == corpus.Cause(file.Entry) }
	violations := append([]attribution.Violation{record.Violation}, corpus.Attribute(file.Entry)...)
	i := slices.IndexFunc(violations, hasCause)
	record.Violation = violations[max(0, i)]
	return record, i >= 0
}

// catchUp journals the findings that unjournaledFinding has recognized, when their seed has run again. It must be
// called before the other findings of that seed are recorded, since the killed campaign had saved these first.
func (s *subject) catchUp(record *seedRecord) error {
	for _, v := range record.Violations {
		i := slices.IndexFunc(s.earlier.findings, func(f *Finding) bool { return f.awaitsSeed && f.Cause() == v.Cause() })
		if i < 0 {
			continue
		}
		f := s.earlier.findings[i]
		f.awaitsSeed, f.journaled = false, findingRecord{}
		f.Extra, f.Derived = v.Extra, f.Derived || v.Extra != "" // Its file does not say that.
		if err := s.recordFinding(f); err != nil {
			return err
		}
	}
	return nil
}

// restoreSeeds brings the campaign back to where it stopped, by applying the records of its journal as if their seeds
// had just run.
func (s *subject) restoreSeeds(j *Journal) {
	r := s.result
	s.earlier.seeds = j.seeds
	r.Resumed, r.Foreign = uint64(j.Seeds), uint64(j.build.From)
	s.feedback.keepBefore = r.Resumed/harness.Epoch + 1
	for n := range r.Resumed {
		record := &j.seeds[n]
		// The journal does not hold the scenario, so generate it again, from the same pool of scenarios to mutate.
		p := s.config.planFor(record.Seed, s.feedback.poolFor(n))
		s.feedback.restoreCoverage(record.New)
		s.feedback.learn(n, record, p)
		r.addSeed(record, p, s.config.kindsOf(p))
		for _, f := range s.earlier.findings {
			if f.Seed == record.Seed {
				f.story = p.Story
			}
		}
		if n >= r.Foreign {
			s.noteVerdict(record)
			s.observe(record, p)
		}
	}
}

// restoreViolations counts the violations in the journal. The regression tests must have been replayed, since those
// that fail stand for their causes.
func (s *subject) restoreViolations() {
	seen := maps.Clone(s.causes)
	for n, record := range s.earlier.seeds {
		violations := s.listAll(record.Violations)
		isUnsaved := slices.ContainsFunc(violations, func(l listed) bool {
			return !l.known && !l.isEffect && !seen[l.Cause()] && !s.earlier.hasFinding(l.Cause())
		})
		maps.Copy(seen, s.causes)
		s.result.count(record.Seed, violations)
		s.result.countExcused(violations)
		if isUnsaved {
			s.earlier.unsaved = append(s.earlier.unsaved, uint64(n))
		}
	}
}

// resumedRounds returns the rounds that a resumed campaign runs before its next seed.
func (s *subject) resumedRounds() (rounds []round) {
	var known runResult
	for _, k := range s.result.Known {
		l := listed{Violation: k.First, match: k.Match, known: true}
		known.Failures = append(known.Failures, s.failureOf(l, &Finding{Violation: k.First}))
	}
	unsaved := s.earlier.unsaved
	rounds = []round{
		{First: true, Count: uint64(min(1, len(known.Failures))), Run: func(uint64) runResult { return known }},
		{First: true, Count: uint64(len(unsaved)), Run: func(i uint64) runResult { return s.rerunSeed(unsaved[i], nil) }},
	}
	// A campaign with a last seed owes each of its seeds. One that is limited by time only goes on.
	if s.config.Count > 0 {
		foreign := round{Count: s.result.Foreign, Run: func(n uint64) runResult { return s.rerunSeed(n, s.countRerun) }}
		rounds = append(rounds, foreign)
	}
	return rounds
}

// rerunSeed runs the n-th seed, which the journal has, again. then is nil if this build has run the seed before, and
// is otherwise called once the seed's failures are recorded.
func (s *subject) rerunSeed(n uint64, then func() error) runResult {
	before := &s.earlier.seeds[n]
	runs, err := s.config.runSeed(before.Seed, s.feedback.poolFor(n))
	return runResult{Err: err, Merge: func(r *runResult) error {
		record := runs.record()
		violations := slices.DeleteFunc(s.addFailures(r, &runs), func(l listed) bool {
			return slices.Contains(before.Violations, l.Violation) // These have been counted.
		})
		s.earlier.changed = s.earlier.changed || len(violations) > 0 || !slices.Equal(record.Limits, before.Limits) ||
			record.hasVerdict() != before.hasVerdict() || !slices.Equal(record.Uncompared, before.Uncompared)
		for _, l := range violations {
			before.Violations = append(before.Violations, l.Violation)
		}
		r.Commit = func() error {
			s.result.count(record.Seed, violations)
			s.noteVerdict(&record)
			if then == nil {
				return nil
			}
			s.observe(&record, runs.plan)
			return then()
		}
		return nil
	}}
}

// countRerun counts a seed of another build that this one has run again. After the last, the journal can vouch for them
// all, unless it lacks something that they have shown.
func (s *subject) countRerun() error {
	s.result.Foreign--
	s.result.Rerun++
	s.progress()
	if s.result.Foreign > 0 || s.earlier.changed {
		return nil
	}
	return s.campaign.Log(buildLine{&buildRecord{ID: s.config.build}})
}
