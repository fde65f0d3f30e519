package campaign

import (
	"regexp"
	"strconv"
	"strings"

	"gyre/internal/ziti/corpus"
	"gyre/sim"
)

// identity is how journals before version 3 say what a campaign plays.
var identity = regexp.MustCompile(`^(.*) from (\S+) shard (\d+)/(\d+) (\S+) scenario (.*) limits \S+` +
	`(?: without (.*))? events (\d+)$`)

// read takes the head from such a sentence.
func (h *head) read(text string) bool {
	part := identity.FindStringSubmatch(text)
	if part == nil {
		return false
	}
	for _, name := range strings.Split(part[1], ",") {
		if holds, compared := strings.CutPrefix(name, "not "); compared {
			h.Holds = holds
		} else {
			h.Algorithms = append(h.Algorithms, name)
		}
	}
	var err error
	h.First, err = sim.ParseSeed(part[2])
	h.Shard, _ = strconv.Atoi(part[3])
	h.Shards, _ = strconv.Atoi(part[4])
	h.Strategy = part[5]
	h.Events, _ = strconv.ParseUint(part[8], 10, 64)
	if name, _, ok := strings.Cut(part[6], ":"); ok { // the hash of its text follows, which may have changed
		h.Scenario = name
	}
	without, set, ok := strings.Cut(part[7], " set ")
	if ok {
		h.Set = strings.Split(set, ",")
	}
	without, h.FaultFree = strings.CutSuffix(without, " fault-free")
	if without != "" {
		h.Without = strings.Split(without, ",")
	}
	return err == nil && h.Shard > 0 && h.Shards > 0
}

// adopt takes the findings of a journal before version 3 from the corpus files, which say by whom they were found.
func (j *Journal) adopt(files []corpus.File) {
	for _, f := range files {
		parts := strings.Split(f.Entry.Found, ", ")
		if j.version >= 3 || len(parts) < 3 || parts[0] != foundBy {
			continue
		}
		seed, err := sim.ParseSeed(strings.TrimPrefix(parts[2], "seed "))
		if _, known := j.findings[f.Entry.Bucket()]; err != nil || known {
			continue
		}
		s := savedAs(f, seed)
		s.Shrunk = !strings.HasSuffix(f.Entry.Found, notShrunk)
		j.findings[s.Bucket] = s
	}
}
