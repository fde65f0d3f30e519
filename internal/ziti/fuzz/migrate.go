package fuzz

import (
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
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
				if record, ok := recordFromFile(f); ok && record.Seed == seed.Seed && record.Violation == v {
					j.addFinding(record)
					break
				}
			}
		}
	}
}

// recordFromFile returns what a file says of its finding. ok is false if no campaign has saved it.
func recordFromFile(f corpus.File) (r findingRecord, ok bool) {
	// A campaign notes in the file how it was found: "gyre fuzz, STRATEGY, seed N, state of shrinking".
	parts := strings.Split(f.Entry.Found, ", ")
	if len(parts) < 3 || parts[0] != foundBy {
		return r, false
	}
	seed, err := sim.ParseSeed(strings.TrimPrefix(parts[2], "seed "))
	return findingRecord{
		Violation: attribution.Violation{Bucket: f.Entry.Bucket()}, Seed: seed, File: filepath.Base(f.Path),
		Drawn: len(f.Entry.Plan.Steps), Shrunk: !strings.HasSuffix(f.Entry.Found, notShrunk),
	}, err == nil
}
