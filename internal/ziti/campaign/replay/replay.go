// Package replay runs corpus files again. A recording must show its violation, and a regression test must pass.
// The package is a subject of package campaign that has no search.
package replay

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/textfile"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// Results of a replay.
const (
	AsRecorded = "as recorded" // its seed or a nearby one shows the violation
	Updated    = "updated"
	Drifted    = "drifted"       // violated only with other evidence, or in another class
	Stale      = "stale"         // a directive of the scenario is no longer valid
	Unknown    = "unknown"       // no run shows the violation, or one has reached a limit
	Faulty     = "fault"         // an assertion in Gyre itself failed
	Unreadable = "not readable"  // not a corpus file, or incomplete
	Unwritten  = "not updatable" // the file cannot be written

	// The status of a regression test is the state of its finding. With Options.Known, so is that of a recording that is
	// violated.
	New          = string(finding.New)
	StillFailing = string(finding.StillFailing)
	Known        = string(finding.Known)
	Fixed        = string(finding.Fixed)
)

var statuses = []string{AsRecorded, Updated, Fixed, Known, New, StillFailing, Drifted, Stale, Unknown, Faulty,
	Unreadable, Unwritten}

// Schema is the version of the format of gyre replay --json. Fields may be added, but never change their meaning.
const Schema = "gyre.replay/1"

// File is the result of replaying one corpus file.
type File struct {
	Schema    string   `json:"schema"`
	File      string   `json:"file"`
	Status    string   `json:"status"`
	Algorithm string   `json:"algorithm"`
	Version   string   `json:"version,omitempty"` // of OpenZiti, if the file names one
	Property  string   `json:"property"`
	Rung      string   `json:"rung"`
	Class     string   `json:"class"`
	Seed      string   `json:"seed"`
	Digest    string   `json:"digest"` // of this run
	Events    uint64   `json:"events"`
	VirtualMS int64    `json:"virtual_ms"`
	Text      []string `json:"text"` // one difference a line
	Replay    string   `json:"replay"`

	// These are empty if the file cannot be read.
	State  finding.State `json:"state,omitempty"`
	Cause  string        `json:"cause,omitempty"`
	Reason string        `json:"reason,omitempty"` // why it is known

	Blame *finding.Blame `json:"blame,omitempty"` // of a regression test that fails

	Rulings []string `json:"rulings,omitempty"` // name the rule for each violation in the own run of a regression test

	Problem *campaign.Problem `json:"problem,omitempty"` // why the file fails the command, whatever its finding is
	// Others has the findings of the other violations in a run that has changed since the file was saved.
	Others []finding.Finding `json:"others,omitempty"`

	// These are for the reports.
	Entry   *corpusfile.Entry    `json:"-"` // nil if the file cannot be read
	Finding finding.Finding      `json:"-"`
	Diagram string               `json:"-"`
	Wall    time.Duration        `json:"-"`
	Failure *explanation.Failure `json:"-"` // of a regression test that does not pass, accepted or not

	Explanation *explain.Explanation `json:"explanation,omitempty"` // of the violation, if it occurs

	stale   *corpusfile.StaleError // nil if all of the scenario is valid
	changed bool                   // the run is not the recorded one
	others  []other
	failed  []finding.Occurrence // of a regression test
	risen   *baseline.Regression // if it is a file of regressions

	recording *explanation.Failure // nil until a report needs it

	doubt string // why a file that shows no violation is not fixed
}

// addText appends formatted lines to the explanation.
func (r *File) addText(format string, args ...any) {
	r.Text = append(r.Text, strings.Split(fmt.Sprintf(format, args...), "\n")...)
}

// JSON prints the replay in a line.
func (r *File) JSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(r)
}

// Options say what a replay does besides comparing files with their recordings.
type Options struct {
	Update bool // rewrite a recording whose run has changed, unless its evidence is now weaker
	// Known, unless it is empty, names corpora. The files then count as findings, which are new unless one has them.
	Known  []string
	Accept string // unless it is empty, the reason with which findings are accepted that have none yet
	// Regressions are the paths of files of regressions, which are checked against Baseline unless that is nil. So
	// are the regression tests of rises that Known lacks.
	Regressions []string
	Baseline    *baseline.Baseline
	Stop        campaign.StopRule // with StopAtFailure, a file that is not as recorded ends the replay too
	// Progress, if set, is called after each replay.
	Progress func(done, total int)
	Run      trial.RunFunc // runs regression tests; nil is play.Run
}

// NewFile returns the result for the file at path before its replay. e is its entry, or nil if it has not been read.
func NewFile(path string, e *corpusfile.Entry) *File {
	r := &File{Schema: Schema, File: path, Text: []string{}, Replay: "gyre replay " + cli.Quote(path)}
	if e != nil {
		r.copyHeader(e)
	}
	return r
}

// All replays the corpus files at paths in parallel. An error means that Options.Known cannot be read.
func All(ctx context.Context, paths []string, o Options) (*Summary, error) {
	known, err := corpus.ReadAll(o.Known)
	if err != nil {
		return nil, cli.Usage("--known: %w", err)
	}
	s := &subject{
		options: o, files: map[string]*File{}, decoded: map[string]bool{}, known: map[string]corpus.File{},
		algorithms: map[string]bool{},
	}
	s.tester = Tester[*File]{Run: o.Run, Index: &s.index, baselineOf: s.baselineOf, isAccepting: o.Accept != ""}
	if o.Run == nil {
		s.tester.Run = play.Run
	}
	c := campaign.Campaign[*File]{Subject: s, Workers: runtime.GOMAXPROCS(0), ReplayOnly: true, Accept: o.Accept}
	c.StopsAt, c.AcceptsOnlyReplayed = o.Stop.Func(), true
	summary := &Summary{}
	for _, path := range paths {
		s.files[path] = NewFile(path, nil)
		summary.Files = append(summary.Files, s.files[path])
		c.Files = append(c.Files, finding.Source{Path: path})
	}
	if summary.Regressions, err = s.readRegressions(known); err != nil {
		return nil, err
	}
	for _, r := range summary.Regressions {
		c.Files = append(c.Files, finding.Source{Path: r.File, Unreported: true})
	}
	for _, f := range known { // These come last, when it is clear which algorithms matter.
		isReplayed := func(path string) bool { return finding.SameFile(path, f.Path) }
		if f.Entry.IsTest() && slices.ContainsFunc(paths, isReplayed) {
			s.known[paths[slices.IndexFunc(paths, isReplayed)]] = f
			continue
		}
		s.known[f.Path] = f
		c.Files = append(c.Files, finding.Source{Path: f.Path, Known: corpus.KnownBecause(f.Entry), ReadOnly: true})
	}
	c.Replayed = func(_ string, done, total int) {
		if o.Progress != nil {
			o.Progress(done, total)
		}
	}
	report, err := c.Run(ctx)
	summary.Verdict = report.Verdict
	Conclude(summary.Files, &summary.Verdict)
	for _, r := range summary.Files {
		if !r.isTest() {
			summary.setState(r, len(o.Known) > 0)
		}
	}
	return summary, err
}

// Conclude tells files of the verdict of their campaign: which were not replayed, and the states of regression tests.
func Conclude(files []*File, v *campaign.Verdict) {
	byPath := map[string]*File{}
	for _, r := range files {
		byPath[r.File] = r
	}
	for i, p := range v.Problems {
		if r := byPath[p.Name]; r != nil && r.Problem == nil {
			r.notReplayed(&v.Problems[i])
		}
	}
	for _, r := range files {
		if r.isTest() {
			r.setTestState(v)
		}
	}
}

// Run replays one corpus file.
func Run(path string, o Options) File {
	s, err := All(context.Background(), []string{path}, o)
	if err != nil {
		return File{Schema: Schema, File: path, Status: Unreadable, Text: []string{err.Error()}}
	}
	return *s.Files[0]
}

// notReplayed records the problem of a file that the campaign has not replayed.
func (r *File) notReplayed(p *campaign.Problem) {
	r.Status, r.Problem = Unknown, p
	if p.Outcome == cli.BadUsage {
		r.Status, p.Outranks = Unreadable, true
		if r.File != textfile.StandardInput {
			if _, err := corpus.Read(r.File); err != nil { // This knows more about what a corpus file looks like.
				p.Detail = err.Error()
			}
		}
	}
	r.addText("%s", cmp.Or(p.Detail, p.Reason))
}

// problem returns what the status of the file leaves undone, or nil.
func (r *File) problem() *campaign.Problem {
	p := campaign.Problem{Outcome: cli.Violated, Name: r.File}
	if len(r.Text) > 0 {
		p.Detail = r.Text[len(r.Text)-1]
	}
	switch r.Status {
	case Drifted:
		p.Outcome, p.Reason, p.Detail = cli.Inconclusive, "they violate their properties in another way", ""
		p.Remedy = "Review them, and run gyre replay --update, or delete them."
	case Stale:
		p.Reason, p.Remedy, p.Detail = "their scenarios are no longer valid", "Correct them, or delete them.", r.Text[0]
	case Unknown:
		if r.doubt == judge.NotReproduced {
			return new(judge.UnreproducedRecording(r.File))
		}
		p.Outcome, p.Reason = cli.Inconclusive, "they have reached a limit of the simulator"
		p.Remedy = "Make these scenarios smaller or shorter."
	case Faulty:
		p.Outcome, p.Reason = cli.InternalError, "an assertion of the simulation has failed"
		p.Remedy = "If you have edited the model, check that edit. Otherwise report this bug in Gyre, with the files."
	case Unreadable:
		p = campaign.BadFile(r.File, errors.New(p.Detail))
		p.Outranks = true
	case Unwritten:
		p.Outcome, p.Outranks, p.Reason, p.Remedy = cli.BadUsage, true, "they cannot be updated", "Make these files writable."
	default:
		return nil
	}
	return &p
}

// Bucket returns the kind of violation that the file is about.
func (r *File) Bucket() verdict.Bucket {
	return verdict.Bucket{Property: r.Property, Rung: r.Rung, Class: r.Class, Algorithm: r.Algorithm}
}

// copyHeader copies the identifying fields of a corpus entry into the result.
func (r *File) copyHeader(e *corpusfile.Entry) {
	r.Entry, r.Cause, r.Version = e, corpus.Cause(e), e.OpenZiti
	r.Algorithm, r.Property, r.Rung, r.Class, r.Seed = e.Algorithm, e.Property, e.Rung, e.Class, e.Seed
	r.Digest = fmt.Sprintf("%016x", e.Digest)
}

func (r *File) label() string {
	return model.Algorithm{Name: r.Algorithm, Version: r.Version}.FullName()
}
