package campaign

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	finding "gyre/internal/finding/byline"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
	"gyre/sim"
)

// A KnownFinding is a cause that was known before the campaign, and that has occurred in it.
type KnownFinding struct {
	corpus.Match
	First   attribution.Violation     // the first one that had this cause
	Seed    sim.Seed                  // of First
	Count   uint64                    // runs in which it occurred
	Buckets map[verdict.Bucket]uint64 // the same for each kind of violation
}

// countViolations updates, for the violations of one seed, the number of runs in which each finding has occurred. A
// cause counts once for a run, however many properties it breaks there. It also notes which properties each algorithm
// has violated.
func (r *runner) countViolations(record *seedRecord) {
	counted := map[string]bool{}
	countOnce := func(cause string, runs *uint64) {
		if !counted[cause] {
			counted[cause] = true
			*runs++
		}
	}
	for _, v := range record.Violations {
		r.result.violated[[2]string{v.Algorithm, v.Property}] = true
		if f := r.findings[v.Cause()]; f != nil { // It is new in this campaign.
			countOnce(v.Cause(), &f.Count)
			continue
		}
		known := r.knownFinding(v, record.Seed)
		known.Buckets[v.Bucket]++ // One known cause can show as several kinds of violation.
		countOnce(known.Cause, &known.Count)
	}
}

// knownFinding returns the entry of Result.Known for a violation whose cause was known before the campaign. It inserts
// the entry, in order of cause, if this is the first such violation.
func (r *runner) knownFinding(v attribution.Violation, seed sim.Seed) *KnownFinding {
	match, ok := r.known.Lookup(v)
	if !ok { // The violation comes from the journal, and the file that had it is no longer there.
		match = corpus.Match{Cause: v.Cause(), Accepted: "a corpus had it before the campaign was resumed"}
	}
	all := &r.result.Known
	i, found := slices.BinarySearchFunc(*all, match.Cause, func(k *KnownFinding, cause string) int {
		return cmp.Compare(k.Cause, cause)
	})
	if !found {
		*all = slices.Insert(*all, i, &KnownFinding{Match: match, First: v, Seed: seed, Buckets: map[verdict.Bucket]uint64{}})
	}
	return (*all)[i]
}

// Violated reports whether some run of an algorithm has violated a property.
func (r *Result) Violated(algorithm, property string) bool {
	return r.violated[[2]string{algorithm, property}]
}

// settleStates enters all findings into the result's ledger when the campaign ends. The ledger derives the state of
// each, such as new, known or fixed, from what it is told: Register says that a finding was saved earlier, and Observe
// that it has occurred in this campaign.
//
// If Config.Accept gives a reason, settleStates then accepts the new findings with it, and also those in the campaign's
// own corpus that have no reason yet.
func (r *runner) settleStates() error {
	ledger := &r.result.Ledger
	for _, k := range r.result.Known { // the findings from before this campaign that have occurred again
		reason := k.Accepted
		// Being in a corpus is reason enough to be known, unless the user's reason is about to be written into the file.
		aboutToBeAccepted := r.config.Accept != "" && r.ownsFile(k.File)
		if reason == "" && !aboutToBeAccepted {
			reason = corpus.InCorpus
		}
		ledger.Register(finding.Saved{Path: k.File, Record: finding.Record{Cause: k.Cause, Accepted: reason}})
		ledger.Observe(finding.Occurrence{Cause: k.Cause, Summary: k.First.Title(k.Cause), Rank: k.First.Rank()})
	}
	for _, f := range r.result.Findings { // the findings of this campaign
		saved := finding.Saved{Path: f.File, Record: finding.Record{Cause: f.Cause(), Accepted: f.Accepted}}
		if f.Gone { // It was found before the campaign was resumed, and does not occur any more.
			const noSubject = "" // no test or scenario to name
			ledger.NotReproduced(saved, noSubject, f.replay)
			continue
		}
		if f.Accepted != "" { // It has become known since it was found, and must not count as new.
			ledger.Register(saved)
		}
		ledger.Observe(finding.Occurrence{
			Cause: f.Cause(), Summary: f.Title(f.Cause()), Rank: f.Rank(), File: f.File, Command: f.Command(),
		})
	}
	if r.config.Accept == "" {
		return nil
	}
	return ledger.Accept(r.config.Accept)
}

// ownsFile reports whether a file is in the corpus that the campaign writes to.
func (r *runner) ownsFile(path string) bool {
	relative, err := filepath.Rel(r.config.Corpus, path)
	return err == nil && filepath.IsLocal(relative)
}

// Command returns the command that reproduces a finding: a replay of its file if it was saved, and otherwise a
// campaign of its one seed.
func (f *Finding) Command() string {
	if f.File != "" {
		return "gyre replay " + cli.Quote(f.File)
	}
	return fmt.Sprintf("gyre fuzz --seeds %s..%s --algorithm %s", f.Seed, f.Seed, f.Algorithm)
}
