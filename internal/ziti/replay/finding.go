package replay

import (
	"cmp"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/report/fuzzreport"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// Options say what a replay does besides comparing files with their recordings.
type Options struct {
	Update bool // rewrite a file whose digest or trace has changed, or whose evidence is now stronger
	// Known, unless it is nil, makes the files count as findings, which are new unless it has them.
	Known  *corpus.Known
	Accept string // unless it is empty, the reason with which findings are accepted that have none yet
}

// LoadKnown reads the saved failures in dirs, the directories given with --known. It returns nil if there are no
// directories.
func LoadKnown(dirs []string) (*corpus.Known, error) {
	paths, err := corpus.Find(dirs)
	if err != nil {
		return nil, cli.Usage("--known: %w", err)
	}
	if len(dirs) == 0 {
		return nil, nil
	}
	known := &corpus.Known{}
	for _, path := range paths {
		e, err := corpus.Read(path)
		if err != nil {
			return nil, cli.Usage("--known: %w", err)
		}
		known.Add(corpus.File{Path: path, Entry: e})
	}
	return known, nil
}

// examine determines whether the file's finding still occurs, and why. If the replay has lost its violation, it first
// searches similar runs for one. It stores the violation, with the known bug that causes it, in r.violation.
func (r *File) examine(replayed *corpusfile.Replayed, o Options) {
	failing := replayed.Outcome
	if r.Status == Lost {
		var doubt string
		failing, r.searchResult, doubt = corpus.SearchAround(r.entry, replayed.Outcome)
		if failing != nil {
			r.addText("it is not fixed: seed %s still violates %s", failing.Seed, r.Property)
		} else if doubt != "" {
			r.addText("its finding is stale, not fixed: %s", doubt)
		}
	} else if !replayed.Violated {
		failing = nil
	}
	if failing == nil {
		return
	}
	r.violation = &attribution.Violation{Bucket: r.bucket()}
	// Attribution takes several runs. A file of a switched-on bug needs it only to be compared with other files.
	needsAttribution := o.Known != nil || failing.Algorithm.Bugs == 0
	if attribution.Covers(failing.Algorithm) && needsAttribution {
		_, violations := attribution.Violations(failing, []string{r.Property}, play.Run)
		r.violation = &violations[0]
	}
}

// Classify gives the file's finding its state, and accepts it if o asks for that. With o.Known, a file that still
// violates its property gets the status New or Known. Calls must not be concurrent.
func (r *File) Classify(o Options) error {
	if unreadable := r.entry == nil; unreadable {
		return nil
	}
	r.saved = finding.Saved{Path: r.File, Record: corpus.Record(r.entry)}
	r.saved.Cause = corpus.Cause(r.entry)
	if r.violation != nil {
		r.findReason(o)
	}
	var ledger finding.Ledger
	r.record(&ledger)
	var err error
	if o.Accept != "" {
		err = ledger.Accept(o.Accept)
	}
	r.finding, _ = ledger.Lookup(r.saved.Cause)
	r.State, r.Cause, r.Reason = r.finding.State, r.finding.Cause, r.finding.Reason
	r.saved.Accepted = r.Reason
	if stillViolated := r.Status == AsRecorded || r.Status == Drifted; o.Known != nil && stillViolated {
		r.Status = string(r.State)
	}
	return err
}

// findReason looks for a reason for which the file's violation is known, and takes over the cause that goes with it.
func (r *File) findReason(o Options) {
	match, known := cmp.Or(o.Known, &corpus.Known{}).Lookup(*r.violation)
	switch {
	case known:
		r.saved.Cause, r.saved.Accepted = match.Cause, cmp.Or(r.saved.Accepted, match.Accepted, corpus.InCorpus)
		if match.File != "" {
			r.addText("%s has it", match.File)
		}
	case o.Known != nil:
		r.saved.Cause = r.violation.Cause()
	case o.Accept == "": // Without Known, the files are themselves the corpus.
		r.saved.Accepted = cmp.Or(r.saved.Accepted, corpus.InCorpus)
	}
}

// record tells a ledger of the file's replay.
func (r *File) record(l *finding.Ledger) {
	switch v := r.violation; {
	case r.entry == nil:
	case v == nil:
		l.NotReproduced(r.saved, "", r.searchResult)
	default:
		if r.saved.Accepted != "" {
			l.Register(r.saved)
		}
		cause := r.saved.Cause
		l.Observe(finding.Occurrence{Cause: cause, Summary: v.Title(cause), Rank: v.Rank(), File: r.File, Command: r.Replay})
	}
}

func (r *File) bucket() verdict.Bucket {
	return verdict.Bucket{Property: r.Property, Rung: r.Rung, Class: r.Class, Algorithm: r.Algorithm}
}

// Case converts the result to a case for the CI reports.
func (r *File) Case() ci.Case {
	c := ci.Case{File: r.File, First: 1, More: r.Text, Repeat: r.Replay, Wall: r.wall}
	if r.entry != nil && r.entry.Plan != nil {
		fuzzreport.FillCase(&c, r.entry, r.diagram)
	}
	c.Bucket, c.Seed = r.bucket(), r.Seed
	if c.Text == "" {
		c.Text = strings.Join(r.Text, " ")
	}
	if r.State != "" {
		c.SetFinding(r.finding)
	}
	// Whether the case fails depends on the comparison with the recording, as the exit code does.
	switch r.Status {
	case New, Known:
	case AsRecorded, Updated:
		c.Status, c.Detail = ci.Recorded, r.Status
	case Faulty, Unreadable, Unwritten, Unknown:
		c.Status, c.Detail = ci.Bad, r.Status
	default:
		c.Status, c.Detail = ci.Changed, r.Status
	}
	if c.Detail == string(r.State) {
		c.Detail = ""
	}
	return c
}
