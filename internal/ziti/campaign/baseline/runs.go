package baseline

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"gyre/internal/safefile"
)

// FailedRuns has the numbers of the runs that have failed when a baseline was recorded, by their group. They tell which
// run of a regression used to pass, and never decide whether there is one.
type FailedRuns map[string][]int

// GeneratedRuns is the group of the generated scenarios.
const GeneratedRuns = "generated"

// VariedRuns returns the group of the variations of the scenario.
func (s *Scenario) VariedRuns() string { return s.Hash + "/variations" }

// Put records the variations of a scenario whose entry Meter.Record has just returned.
func (f FailedRuns) Put(s Scenario, e *Entry) {
	if e.Seeds.Runs > 0 && e.Variations.Runs > 0 {
		f[s.VariedRuns()] = append([]int{}, e.failedVariations...)
	}
}

// Take copies the groups whose names begin with prefix from other.
func (f FailedRuns) Take(other FailedRuns, prefix string) {
	for group, runs := range other {
		if strings.HasPrefix(group, prefix) {
			f[group] = runs
		}
	}
}

// RunsPath returns the path of the file with the baseline's FailedRuns.
func (b *Baseline) RunsPath() string { return b.Path + ".runs.gz" }

// runsFile is the JSON that the file has, compressed with gzip. Files of earlier releases have more fields, with the
// steps of some runs.
type runsFile struct {
	Schema string     `json:"schema"`
	Failed FailedRuns `json:"failed,omitempty"`
}

const (
	runsSchema  = "gyre.decisions/1"
	maxRunsSize = 256 << 20 // in bytes, after decompression
)

// ReadRuns reads which runs have failed. It returns nil if the baseline has no such file.
func (b *Baseline) ReadRuns() (FailedRuns, error) {
	f, err := os.Open(b.RunsPath())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", b.RunsPath(), safefile.Bare(err))
	}
	defer f.Close()
	var file runsFile
	r, err := gzip.NewReader(f)
	if err == nil {
		err = json.NewDecoder(io.LimitReader(r, maxRunsSize)).Decode(&file)
	}
	if err == nil && file.Schema != runsSchema {
		err = fmt.Errorf("its format is %q, want %q", file.Schema, runsSchema)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is damaged: %w (restore it, or record it with gyre corpus baseline)", b.RunsPath(), err)
	}
	return file.Failed, nil
}

// WriteRuns saves which runs have failed.
func (b *Baseline) WriteRuns(failed FailedRuns) error {
	var data bytes.Buffer
	w := gzip.NewWriter(&data)
	if err := errors.Join(json.NewEncoder(w).Encode(runsFile{runsSchema, failed}), w.Close()); err != nil {
		return err
	}
	return safefile.Replace(b.RunsPath(), data.String())
}
