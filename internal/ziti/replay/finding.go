package replay

import (
	"cmp"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	finding "gyre/internal/finding/byline"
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

// examine determines whether the failure that the file records still occurs. If so, it sets r.violation, which also
// names the known bug that causes it, where that can be found out. If the replay itself has passed, a failure with a
// neighbouring seed counts too.
func (r *File) examine(replayed *corpusfile.Replayed, o Options) {
	failing := r.findFailingRun(replayed)
	if failing == nil {
		return
	}
	r.violation = &attribution.Violation{Bucket: r.bucket()}
	// Finding out which bug causes the failure (attribution) takes several runs. If the file has switched a bug on itself,
	// that is worthwhile only for a comparison with the known files.
	hasBugSwitchedOn := failing.Algorithm.Bugs != 0
	needsAttribution := !hasBugSwitchedOn || o.Known != nil
	if attribution.Covers(failing.Algorithm) && needsAttribution {
		_, violations := attribution.Violations(failing, []string{r.Property}, play.Run)
		r.violation = &violations[0]
	}
}

// findFailingRun returns a run that still violates the file's property, or nil. If the violation is gone from the
// replay itself, it tries neighbouring seeds, and records in r what they show.
func (r *File) findFailingRun(replayed *corpusfile.Replayed) *play.Outcome {
	if violationGone := r.Status == Lost; violationGone {
		failing, result, doubt := corpus.SearchAround(r.entry, replayed.Outcome)
		r.searchResult = result
		if failing != nil {
			r.addText("it is not fixed: seed %s still violates %s", failing.Seed, r.Property)
		} else if doubt != "" {
			r.addText("its finding is stale, not fixed: %s", doubt)
		}
		return failing
	}
	if replayed.Violated {
		return replayed.Outcome
	}
	return nil
}

// Classify determines the state of the file's finding, such as new, known or fixed, and sets r.State, r.Cause and
// r.Reason. If o.Accept gives a reason, it accepts the finding, which writes the reason into the file. Calls must not
// be concurrent.
func (r *File) Classify(o Options) error {
	if unreadable := r.entry == nil; unreadable {
		return nil
	}
	r.saved = finding.Saved{Path: r.File, Record: corpus.Record(r.entry)}
	r.saved.Cause = corpus.Cause(r.entry)
	if r.violation != nil {
		r.findReason(o)
	}
	err := r.deriveState(o.Accept)
	// When files are compared with known ones, a file that still fails has the status New or Known.
	if stillViolated := r.Status == AsRecorded || r.Status == Drifted; o.Known != nil && stillViolated {
		r.Status = string(r.State)
	}
	return err
}

// deriveState sets r.State, r.Cause and r.Reason from this file alone, by entering it in a ledger of findings that has
// nothing else. Unless acceptReason is empty, it first accepts the finding with that reason.
func (r *File) deriveState(acceptReason string) error {
	var ledger finding.Ledger
	r.record(&ledger)
	var err error
	if acceptReason != "" {
		err = ledger.Accept(acceptReason)
	}
	r.finding, _ = ledger.Lookup(r.saved.Cause)
	r.State, r.Cause, r.Reason = r.finding.State, r.finding.Cause, r.finding.Reason
	r.saved.Accepted = r.Reason // The summary records the file again, in the ledger of all files.
	return err
}

// findReason decides whether the file's violation is known rather than new. A known one gets a reason in
// r.saved.Accepted, unless the file has its own. It also updates r.saved.Cause, by which findings are told apart.
func (r *File) findReason(o Options) {
	comparesWithFiles, userGivesReason := o.Known != nil, o.Accept != ""
	knownFiles := cmp.Or(o.Known, &corpus.Known{}) // Even an empty set recognizes the documented bugs.
	match, known := knownFiles.Lookup(*r.violation)
	switch {
	case known:
		r.saved.Cause = match.Cause
		r.saved.Accepted = cmp.Or(r.saved.Accepted, match.Accepted, corpus.InCorpus)
		if match.File != "" {
			r.addText("%s has it", match.File)
		}
	case comparesWithFiles: // None of them has it, so it gets no reason.
		r.saved.Cause = r.violation.Cause()
	case !userGivesReason: // In a plain replay, a violation is known just because it has been saved.
		r.saved.Accepted = cmp.Or(r.saved.Accepted, corpus.InCorpus)
	}
}

// record tells the ledger l, which derives the states of findings, whether the file's finding has occurred in the
// replay.
func (r *File) record(l *finding.Ledger) {
	switch v := r.violation; {
	case r.entry == nil: // The file is unreadable.
	case v == nil:
		const noSubject = "" // no test or scenario to name
		l.NotReproduced(r.saved, noSubject, r.searchResult)
	default:
		if r.saved.Accepted != "" {
			l.Register(r.saved) // This makes the finding known instead of new.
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
	const scenarioLine = 1 // FillCase corrects it if the file could be read.
	c := ci.Case{File: r.File, First: scenarioLine, More: r.Text, Repeat: r.Replay, Wall: r.wall}
	if r.entry != nil && r.entry.Plan != nil {
		fuzzreport.FillCase(&c, r.entry, r.diagram)
	}
	c.Bucket, c.Seed = r.bucket(), r.Seed
	if c.Text == "" {
		c.Text = strings.Join(r.Text, " ")
	}
	if classified := r.State != ""; classified {
		c.SetFinding(r.finding)
	}
	r.setCaseStatus(&c)
	return c
}

// setCaseStatus sets the status of c, the CI case for this file, and the detail that is shown with it. Like the exit
// code, they depend on how the replay compares with the recording.
func (r *File) setCaseStatus(c *ci.Case) {
	switch r.Status {
	case New, Known: // The case keeps the status of its finding.
	case AsRecorded, Updated:
		c.Status, c.Detail = ci.Recorded, r.Status
	case Faulty, Unreadable, Unwritten, Unknown:
		c.Status, c.Detail = ci.Bad, r.Status
	default:
		c.Status, c.Detail = ci.Changed, r.Status
	}
	if c.Detail == string(r.State) { // It would only repeat the state of the finding.
		c.Detail = ""
	}
}
