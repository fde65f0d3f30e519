package fuzz

import (
	"cmp"
	"slices"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/campaign/reach"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/campaign/small"
	"gyre/internal/zitibase/survey"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Result is the outcome of a campaign so far.
type Result struct {
	Seeds    uint64 // finished
	Total    uint64 // of this shard; 0 if there is no end
	Plays    uint64
	Events   uint64
	Virtual  sim.Duration
	Twice    uint64 // runs that were repeated to check determinism
	Unknown  uint64 // runs without a verdict for some property
	Skipped  uint64 // runs in which a directive could not be carried out
	Shared   uint64 // violations that were ignored because Config.Holds shares them
	Drawn    generate.Distribution
	Kinds    map[string]uint64 // scenarios of each kind; one may have several
	Coverage []int             // abstract transitions reached, by algorithm
	Curve    []int             // transitions reached by all algorithms together, after each epoch

	// These two count only the seeds' own scenarios, and not the extras.
	Excused uint64 // seeds that have violations, all of which are known with or without a name
	Spins   uint64 // seeds that violate no-spin, whether or not that was known

	Small     small.Coverage // of the exhaustive search, besides Plays
	Extras    uint64         // runs of short scenarios, besides Plays
	Drills    uint64         // fresh ones, besides Plays
	Porcupine uint64         // runs in which porcupine has confirmed that linearizable holds
	// Unresolved counts the runs that pass with harm whose excuse the experiments could not test.
	Unresolved uint64

	Findings []*Finding       // those that were not known, ordered by seed, once the campaign has ended
	Known    []*KnownFinding  // ordered by cause
	Verdict  campaign.Verdict // has the states of both, once the campaign has ended
	// Unaccepted has the files that earlier campaigns have saved in the corpus, that nobody has accepted, and that
	// still fail.
	Unaccepted []string

	// Tests are the regression tests in the corpora, which the campaign has replayed. Verdict has their findings.
	Tests []*replay.File

	Baseline    *Compared              // nil if the campaign was not compared with one
	Regressions []*baseline.Regression // once the campaign has ended; Verdict has their findings

	Reach *reach.Report // see MeasureReach; nil unless the change has statements that runs may execute

	Resumed uint64 // seeds that an earlier run of the campaign had finished
	Foreign uint64 // those of them that only another build of Gyre has run
	Rerun   uint64 // those of them that another build had run, and that this one has run again

	Wall     time.Duration // of this run
	Diverged string        // how a repeated run differed; empty if none did

	runs     map[string]uint64  // in which each cause that was not known has occurred
	violated map[[2]string]bool // by algorithm and property
}

// Compared says how much of a campaign was compared with a baseline.
type Compared struct {
	Path      string `json:"path"`
	Scenarios int    `json:"scenarios"` // the fixed scenarios that were checked
	Planned   int    `json:"-"`         // the fixed scenarios that are to be checked
	Runs      int    `json:"runs"`      // of these and their variations
	Searched  uint64 `json:"searched"`  // the seeds of the search for whose group the baseline has rates
	// Missing names the groups of runs that the baseline lacks, as if Gyre has gained or changed them since.
	Missing []string `json:"missing,omitempty"`
	// LeftOut describes the counts that cannot be compared any more.
	LeftOut []string `json:"left_out,omitempty"`
}

// A KnownFinding is a cause that was known before the campaign, and that has occurred in it.
type KnownFinding struct {
	corpus.Match
	First   attribution.Violation     // the first one that had this cause
	Seed    sim.Seed                  // of First
	Count   uint64                    // runs in which it occurred
	Buckets map[verdict.Bucket]uint64 // the same for each kind of violation

	Derived bool // as in Finding
}

// Lookup returns the finding with the given cause, once the campaign has ended. It is zero if there is none.
func (r *Result) Lookup(cause string) finding.Finding { return r.Verdict.Lookup(cause) }

// News returns the number of findings that fail the campaign.
func (r *Result) News() int {
	n := 0
	for _, f := range r.Verdict.Findings {
		if f.Fails {
			n++
		}
	}
	return n
}

// Found returns the number of causes in the finished seeds that were not known.
func (r *Result) Found() int { return len(r.runs) }

// Violated reports whether some run of an algorithm has violated a property.
func (r *Result) Violated(algorithm, property string) bool {
	return r.violated[[2]string{algorithm, property}]
}

// addSeed adds the statistics of the next seed, whose scenario p is of the given kinds. It has just run, or is from the
// journal.
func (r *Result) addSeed(record *seedRecord, p *plan.Plan, kinds []string) {
	for _, covered := range record.New {
		if algorithm := covered / survey.Transitions; covered >= 0 && algorithm < len(r.Coverage) {
			r.Coverage[algorithm]++
		}
	}
	if endsEpoch(r.Seeds) {
		total := 0
		for _, n := range r.Coverage {
			total += n
		}
		r.Curve = append(r.Curve, total)
	}
	r.Seeds++
	r.Extras += uint64(record.Extras)
	r.Small.Add(record.Small)
	r.Drills += uint64(record.Drills)
	r.Plays += uint64(record.Plays)
	r.Events += record.Events
	r.Virtual += record.Virtual
	r.Twice += uint64(record.Twice)
	r.Porcupine += uint64(record.Porcupine)
	r.Unresolved += uint64(record.Unresolved)
	r.Unknown += uint64(record.Unknown)
	r.Skipped += uint64(record.Skipped)
	r.Shared += uint64(record.Shared)
	r.Drawn.Add(p)
	for _, kind := range kinds {
		r.Kinds[kind]++
	}
}

// A listed is a violation with the cause under which it is listed.
type listed struct {
	attribution.Violation
	match corpus.Match
	known bool // it belongs to a documented bug or to a file that the campaign has not saved

	isEffect bool     // match and known are those of another violation of its run
	effects  []string // the properties of the violations for which it stands

	isFirst    bool     // no earlier run or file has its cause
	companions []string // see corpus.Companions
}

// isOwn reports whether the scenario of its seed has the violation, and not an extra.
func (l listed) isOwn() bool { return l.Extra == "" || l.Extra == longer || l.Extra == reduced }

// count adds the violations of one seed. A cause counts once for a run, however many properties it breaks there.
func (r *Result) count(seed sim.Seed, violations []listed) {
	if slices.ContainsFunc(violations, func(v listed) bool { return v.isOwn() && v.Property == "no-spin" }) {
		r.Spins++
	}
	type causeInRun struct {
		cause string
		run   int
	}
	counted := map[causeInRun]bool{}
	for _, v := range violations {
		r.violated[[2]string{v.Algorithm, v.Property}] = true
		if v.isEffect {
			continue
		}
		once, key := uint64(1), causeInRun{v.match.Cause, v.Run}
		if counted[key] {
			once = 0
		}
		counted[key] = true
		if !v.known {
			r.runs[v.match.Cause] += once
			continue
		}
		i, found := slices.BinarySearchFunc(r.Known, v.match.Cause, func(k *KnownFinding, cause string) int {
			return cmp.Compare(k.Cause, cause)
		})
		if !found {
			first := &KnownFinding{Match: v.match, First: v.Violation, Seed: seed, Buckets: map[verdict.Bucket]uint64{}}
			r.Known = slices.Insert(r.Known, i, first)
		}
		r.Known[i].Count += once
		r.Known[i].Buckets[v.Bucket]++ // One known cause can show as several kinds of violation.
	}
}

// countExcused counts a seed if its own scenario has violations, and they are all known.
func (r *Result) countExcused(violations []listed) {
	isNew := func(l listed) bool { return l.isOwn() && !l.IsKnown() }
	if slices.ContainsFunc(violations, listed.isOwn) && !slices.ContainsFunc(violations, isNew) {
		r.Excused++
	}
}
