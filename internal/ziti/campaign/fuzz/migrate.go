package fuzz

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/sim"
)

// legacyHeader matches the one-line header of journals before version 3.
var legacyHeader = regexp.MustCompile(`^(.*) from (\S+) shard (\d+)/(\d+) (\S+) scenario (.*) limits \S+` +
	`(?: without (.*))? events (\d+)$`)

// parseLegacy fills h from the one-line header of a journal before version 3 and reports whether the line is
// valid.
func (h *header) parseLegacy(text string) bool {
	match := legacyHeader.FindStringSubmatch(text)
	if match == nil {
		return false
	}
	algorithms, firstSeed, shard, shards := match[1], match[2], match[3], match[4]
	strategy, scenario, options, events := match[5], match[6], match[7], match[8]

	for _, name := range strings.Split(algorithms, ",") {
		if baseline, isBaseline := strings.CutPrefix(name, "not "); isBaseline {
			h.Holds = baseline
		} else {
			h.Algorithms = append(h.Algorithms, name)
		}
	}
	var err error
	h.First, err = sim.ParseSeed(firstSeed)
	h.Shard, _ = strconv.Atoi(shard)
	h.Shards, _ = strconv.Atoi(shards)
	h.Strategy = strategy
	h.Events, _ = strconv.ParseUint(events, 10, 64)
	if name, _, ok := strings.Cut(scenario, ":"); ok { // the hash of its text follows, which may have changed
		h.Scenario = name
	}

	// The options have the form "DIRECTIVE,... fault-free set NAME=VALUE,...", and each part may be missing.
	without, set, ok := strings.Cut(options, " set ")
	if ok {
		h.Set = strings.Split(set, ",")
	}
	without, h.FaultFree = strings.CutSuffix(without, " fault-free")
	if without != "" {
		h.Without = strings.Split(without, ",")
	}
	return err == nil && h.Shard > 0 && h.Shards > 0
}

// recoverLegacyFindings rebuilds the records of findings, which journals before version 3 lack, from the files in which
// the findings were saved. It does nothing for a newer journal.
func (j *Journal) recoverLegacyFindings(files []corpus.File) {
	if j.version >= 3 {
		return
	}
	for _, seed := range j.seeds {
		for _, v := range seed.Violations {
			if _, ok := j.findings[v.Cause()]; ok {
				continue
			}
			for _, f := range files {
				if f.Origin != nil && f.Origin.Seed == seed.Seed && recordOf(f).Violation == v {
					j.addFinding(recordOf(f))
					break
				}
			}
		}
	}
}

// removeRisenFiles removes the files in which an earlier release has saved the regressions of this shard. Regression
// tests take their place.
func (c *Config) removeRisenFiles() (err error) {
	paths, _ := finding.Files(c.Corpus, baseline.Extension) // Without a corpus there are none.
	paths = baseline.FindRegressions(paths)
	for _, path := range paths {
		if strings.HasPrefix(filepath.Base(path), strings.TrimSuffix(c.shard().JournalName("campaign"), "journal")) {
			err = errors.Join(err, os.Remove(path))
		}
	}
	return err
}
