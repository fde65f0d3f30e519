package blame

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"time"

	"gyre/internal/campaign/rerun"
	"gyre/internal/finding"
)

// This file keeps the progress of an unfinished experiment in the user's cache directory. A search depends only on the
// answers of its subject, so the next one takes the same way, and gets those that are recorded without any work.

// answers has what the runs of one subset have shown.
type answers struct {
	Unusable string         `json:"unusable,omitempty"` // why none of its runs counts
	Exact    *rerun.Outcome `json:"exact,omitempty"`    // the result of Replay; nil until it is needed
	Around   *rerun.Outcome `json:"around,omitempty"`   // the same for Around
	Seeds    int            `json:"seeds,omitempty"`    // the number of fresh seeds that have been run
	Sum      rerun.Tally    `json:"sum"`                // of those
	Samples  []rerun.Tally  `json:"samples,omitempty"`  // what Sum was at each look so far
}

// A record has the answers for one case on one base.
type record struct {
	path    string              // empty if there is no cache directory
	subsets map[string]*answers // by the digest of the subset
	isSaved bool
}

// recordLifetime is how long a record is kept if no experiment finishes it.
const recordLifetime = 7 * 24 * time.Hour

// openRecord returns the record of a case, with what earlier commands have left of it. It ignores a damaged file.
func (e *Experiment) openRecord(commit string, c Case) *record {
	r := &record{}
	if cache, err := os.UserCacheDir(); err == nil {
		dir := filepath.Join(cache, "gyre", "blame-2")
		removeOldRecords(dir)
		r.path = filepath.Join(dir, finding.ID(commit+" "+c.Key())+".json")
	}
	text, _ := os.ReadFile(r.path) // Without a file there is no text.
	r.isSaved = json.Unmarshal(text, &r.subsets) == nil && r.subsets != nil
	if !r.isSaved {
		r.subsets = map[string]*answers{}
	}
	e.records = append(e.records, r)
	return r
}

func removeOldRecords(dir string) {
	entries, _ := os.ReadDir(dir) // It may not exist yet.
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > recordLifetime {
			_ = os.Remove(filepath.Join(dir, entry.Name()))
		}
	}
}

// of returns the answers for the subset with the given digest.
func (r *record) of(digest string) *answers {
	if r.subsets[digest] == nil {
		r.subsets[digest] = &answers{}
	}
	return r.subsets[digest]
}

// save writes the record. If that fails, the experiment merely cannot be continued.
func (r *record) save() {
	text, err := json.Marshal(r.subsets)
	r.isSaved = r.path != "" && err == nil && os.MkdirAll(filepath.Dir(r.path), 0o777) == nil &&
		os.WriteFile(r.path, text, 0o666) == nil
}

// discardRecordsIfDone removes the records of an experiment that was not cut short. Runs depend on more than a record
// knows of, such as the environment, so it is no cache for later experiments.
func (e *Experiment) discardRecordsIfDone(ctx context.Context) {
	for _, r := range e.records {
		if r.isSaved && ctx.Err() == nil {
			_ = os.Remove(r.path)
		}
	}
}

// howToGoOn returns a clause, after a semicolon, that says how to continue the experiment, or "" if nothing is kept.
func (e *Experiment) howToGoOn() string {
	switch {
	case !slices.ContainsFunc(e.records, func(r *record) bool { return r.isSaved }):
		return ""
	case e.Resume != "":
		return "; to go on from there, run: " + e.Resume
	}
	return "; to go on from there, run the same command again"
}
