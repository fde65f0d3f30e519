// Package night joins the shards of a campaign and the findings of earlier nights into one report with one verdict.
//
// Its input is whatever a CI system has managed to deliver. So nothing that is missing or damaged ends a merge: it
// becomes a problem in the report, beside all findings that could be read. The output is the history of the next night:
//
//	found/          the files of tonight's findings, and of those that are still open
//	fixed/          files that pass now; later nights replay them, in case their bug returns
//	other/          files about versions that this night has not searched
//	night.json      since when each finding has been open
//	night.complete  exists if the directory stands for all earlier nights, so that the next needs none of them
//	issue.md        the overview, unless the night is green
//	news.md         the overview, if a finding has come or gone
package night

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/campaign/reach"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/redact"
	"gyre/internal/report/ci"
	"gyre/internal/report/reportfile"
	"gyre/internal/safefile"
)

const (
	foundDir     = "found"
	fixedDir     = "fixed"
	otherDir     = "other"
	recordFile   = "night.json"
	completeFile = "night.complete"
	issueFile    = "issue.md"
	newsFile     = "news.md"
)

// A Config says what to merge.
type Config struct {
	Shards  []string // directories with the results of shards, at any depth
	Earlier string   // likewise for earlier nights; it need not exist
	Out     string
	Corpus  string // the directory of known findings; may be empty
	// Replayed means that the shards have replayed the earlier findings themselves, and pass their files on.
	Replayed bool

	// The shards must match these, unless they are zero.
	Count     int
	Seed, Run string

	Now                     time.Time
	Commit                  string
	RunURL, FilesURL, Fetch string // see ci.Night
}

// Subjects is what a merge needs to know about the things that were tested.
type Subjects interface {
	// ReadJournal returns what the journal of a shard says.
	ReadJournal(path string) (Journal, error)
	// Covered says in a sentence what the shards with these journals have searched exhaustively. It may return "".
	Covered(journals []string) string
	// Load reads a file that is to be copied to the directory to. It returns nil unless that is a saved failure.
	Load(path, to string) (*File, error)
	// Conclude saves the failures in dir that only the sum of the journals shows.
	Conclude(journals []string, dir string) error
	// Replay replays the files, and the regression tests that are known.
	Replay(paths []string, blames Blames) (*ci.Report, cli.Outcome)
	// Reach returns which statements that have changed since a commit the shards with these journals have reached, or
	// nil if there are none. found has their findings. An error is a clause.
	Reach(journals []string, found, since string) (*reach.Report, error)
}

// Blames is what a replay needs to find the edits that cause its failures.
type Blames struct {
	ByPath    map[string]*finding.Blame // the results of the shards, which it need not look for again
	LastGreen string                    // the commit of the last green night, if that is known
}

type merge struct {
	Config
	subjects Subjects
	report   *ci.Report

	shards     []shard
	files      []*File
	past, next record
	nights     int      // the earlier ones that were read
	incomplete bool     // Out lacks something of the earlier nights
	lacksShard bool     // this decides the outcome, even beside findings
	notes      []string // for the overview, besides the problems
	changes    []change
}

// Outputs returns the reports that Merge replaces or removes in the directory out.
func Outputs(out string) []reportfile.Output {
	return []reportfile.Output{
		{Flag: "--out", Path: filepath.Join(out, issueFile), Kind: reportfile.Summary},
		{Flag: "--out", Path: filepath.Join(out, newsFile), Kind: reportfile.Summary},
	}
}

// Merge writes the directory c.Out, which must exist, adds the results to report, and returns the outcome.
func Merge(c Config, subjects Subjects, report *ci.Report) (cli.Outcome, error) {
	m := &merge{Config: c, subjects: subjects, report: report, next: record{Schema: schema, Time: c.Now}}
	for _, name := range []string{completeFile, issueFile, newsFile} {
		if err := os.Remove(filepath.Join(c.Out, name)); !errors.Is(err, os.ErrNotExist) {
			m.checkWrite(err)
		}
	}
	m.readShards()
	m.readHistory()
	m.gather()
	m.replay()
	m.addShardResults()
	m.follow()
	m.groupChanges()
	m.sortFiles()
	report.Night = m.overview()
	m.next.LastGreen = m.past.LastGreen
	if report.Night.Outcome == cli.Holds {
		m.next.LastGreen = m.Commit
		report.Night.Reach, report.Night.Unreached = m.reach()
	}
	return report.Night.Outcome, m.write()
}

func (m *merge) problem(p campaign.Problem) { m.report.AddProblems([]campaign.Problem{p}) }

func (m *merge) checkWrite(err error) {
	if err != nil {
		m.incomplete = true
		m.problem(campaign.Problem{
			Outcome: cli.BadUsage, Detail: err.Error(),
			Reason: "the results cannot be written", Remedy: "Make room, or name another directory.",
		})
	}
}

// outcome weighs all cases of the report as a single campaign would.
func (m *merge) outcome() cli.Outcome {
	var v campaign.Verdict
	for _, c := range m.report.Cases {
		if c.Problem != nil {
			v.Problems = append(v.Problems, *c.Problem)
		}
	}
	if m.lacksShard {
		return cli.BadUsage
	}
	if slices.ContainsFunc(m.report.Cases, fails) {
		return cli.Worse(v.Outcome(), cli.Violated)
	}
	return v.Outcome()
}

// fails reports whether a case is a failure, as opposed to a pass or the lack of a verdict.
func fails(c ci.Case) bool {
	return c.Status.Failed() && (c.Problem == nil || c.Finding != nil && c.Finding.Fails)
}

func (m *merge) write() error {
	save := func(name, text string) error { return safefile.Replace(filepath.Join(m.Out, name), text) }
	m.next.Findings = redact.Value(&m.next).Findings
	text, err := json.MarshalIndent(m.next, "", "\t")
	err = errors.Join(err, save(recordFile, string(text)+"\n"))
	overview := redact.Value(m.report.Night).Markdown()
	if m.report.Night.Outcome != cli.Holds {
		err = errors.Join(err, save(issueFile, overview))
	}
	if slices.ContainsFunc(m.changes, func(c change) bool { return c.kind != stillOpen }) {
		err = errors.Join(err, save(newsFile, overview))
	}
	if err != nil || m.incomplete {
		return err
	}
	return save(completeFile, "This directory has the findings of all earlier nights.\n")
}
