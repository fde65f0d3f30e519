package program

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/shard"
	"gyre/sim"
)

// A Subject is a scenario of real programs or of an operator, as package campaign tests it. It serves one campaign:
// NewCampaign or NewReplay returns that, the caller may adjust it, and Run runs it.
//
// A caller with files of another format sets the campaign's Files, and replaces its Subject by one that embeds this one
// and has its own Decode, Encode and Path.
type Subject struct {
	Search // NewReplay uses only Workers

	Scenario string // the scenario's file, as the user named it; if it is empty, no saved findings are looked for
	// Corpus is the directory for findings and for the journal. If it is empty, findings are saved beside the scenario,
	// and there is no journal.
	Corpus string
	Known  []string // files and directories whose findings count as known; they are only read
	// Waivers is the file that names the kinds of runs which may lack a verdict. By default it lies beside the scenario.
	Waivers   string
	Shard     shard.Shard
	Resume    bool
	Flags     []string // the command's flags, which the journal keeps for Resume
	NoExplain bool     // findings get no explanation, which saves its runs

	Progress   func(r *Result) // called after each seed; may be nil
	Explaining func(runs int)  // called after each run for an explanation, on the workers; may be nil

	campaign      *campaign.Campaign[*Case]
	savedEarlier  []string   // the findings that the campaign saved before it was resumed
	failedEarlier []sim.Seed // of the seeds that had finished by then, the first that showed each finding
	result        Result
	uncommitted   progress           // the seeds and the virtual time that result has, and the journal does not
	problems      []campaign.Problem // those that were found among the files
	unnamed       map[string]bool    // the files that a replay only reads

	began    bool              // the runs before the first seed have finished
	finished uint64            // the seeds that have run to their end since the campaign was started or resumed
	canceled bool              // one has not, so the journal must not count later ones
	gaps     []gap             // why runs had no verdict
	decided  bool              // some seed had one
	answered history.Share     // of the operations in the runs of the seeds
	seedsOf  map[string]uint64 // how many seeds have shown each finding, by its ID

	waits         confirmations
	draft         Draft
	withoutFaults trial
	longestOutage sim.Duration // of the long outages whose runs had a verdict
	outlasted     []expect.Outlasted
}

// A Case is a plan of a campaign, with its run if that has failed.
type Case struct {
	*Finding // Outcome is nil if the plan has not failed

	file     string          // the saved finding that it is or that it varies, or empty
	varied   bool            // it is a variant of that file
	misfit   string          // why a run proves nothing about the saved finding; empty if that fits the scenario
	obsolete bool            // it cannot run, since the scenario lacks its hosts or forbids its faults
	hasCause map[string]bool // the answers of HasCause that a worker has prepared, by the text of the cause

	provisional *provisional // as in trial
}

// SubjectName implements campaign.Named.
func (c *Case) SubjectName() string { return c.Plan.ScenarioName() }

// Result is what a campaign or a replay has learned.
type Result struct {
	campaign.Report[*Case]
	Reproducers map[string]*Reproducer // by the ID of the finding
	Seeds       uint64                 // finished seeds, including the resumed ones
	Resumed     uint64                 // seeds that had finished before the campaign was resumed
	Virtual     sim.Duration
	Requests    requests.Tally // what the seeds have exercised, if the scenario has files of requests
	Notes       []cli.Note
	Pending     int  // the failures that were waiting to be shrunk and explained when the last seed finished
	IsUntested  bool // the scenario as written does not get the operator far enough, so few seeds will
}

// A Reproducer is the scenario that shows a finding, or once showed it.
type Reproducer struct {
	*Finding               // Outcome is nil if the failure did not occur
	Identity finding.Cause // as the finding has it
	File     string        // empty if it is not saved
	Seeds    uint64        // how many generated plans showed it
}

// Limits of a campaign.
const (
	maxShrinkGrace = 20 * time.Second
	maxNewFindings = 100
)

// ShrinkGrace returns how long shrinking may go on after a search that is limited to the given time.
func ShrinkGrace(limit time.Duration) time.Duration { return min(limit/5, maxShrinkGrace) }

// NewCampaign returns the campaign that replays the scenario's saved findings, runs it without faults and as written,
// and then runs the generated plans of each seed. Unless time runs out, its result does not depend on the number of
// workers. If there is no error, the caller must call Run.
func (s *Subject) NewCampaign() (*campaign.Campaign[*Case], error) {
	if err := s.Base.CheckPrograms(); err != nil {
		return nil, err
	}
	if err := s.generator().CheckNames(); err != nil {
		return nil, err
	}
	s.Base = s.Base.WithTarget(finding.Cause{}).CollectingAll()
	files, err := s.listFiles()
	if err != nil {
		return nil, err
	}
	s.seedsOf = map[string]uint64{}
	s.campaign = &campaign.Campaign[*Case]{
		Subject: s, Files: files, Workers: s.Workers, MaxNew: maxNewFindings, Drafts: true,
		Saved: func(f *campaign.Failure[*Case]) error {
			return s.campaign.Log(progress{Saved: filepath.Base(f.File)})
		},
		AcceptCommand: acceptCommand,
	}
	if s.Corpus != "" {
		if err := s.campaign.OpenJournal(s.journalPath(), s.Resume, s); err != nil {
			return nil, err
		}
	}
	for i := range files { // The user has yet to see what the campaign saved before it was interrupted.
		files[i].Unreported = slices.Contains(s.savedEarlier, files[i].Path)
	}
	return s.campaign, nil
}

func acceptCommand(file *finding.Saved) string {
	return "gyre replay --accept " + cli.Quote(file.Accepted) + " " + cli.QuotePath(file.Path)
}

// Run runs the campaign. Canceling ctx ends it early. The result has what was learned until the end, even if there is
// an error.
func (s *Subject) Run(ctx context.Context) (*Result, error) {
	s.waits.ctx, s.mayConfirmLater = ctx, s.canConfirmLater
	s.confirming = func(search context.Context) (context.Context, func()) { return s.pastTimeLimit(ctx, search) }
	report, err := s.campaign.Run(ctx)
	s.result.Report, s.result.Reproducers = *report, map[string]*Reproducer{}
	// What a resumed campaign will repeat does not count, nor do the seeds after one that has ended the search.
	if report.Interrupted && s.Corpus != "" || s.campaign.StopsAt != nil {
		s.result.Seeds, s.result.Virtual = s.result.Seeds-s.uncommitted.Seeds, s.result.Virtual-s.uncommitted.Virtual
	}
	for i := range s.result.Findings {
		s.describe(&s.result.Findings[i])
	}
	if s.Base != nil {
		s.addNotes()
		s.addUnchecked()
	}
	return &s.result, err
}

// describe adds the reproducer of a finding to the result, and completes the finding with its command.
func (s *Subject) describe(f *finding.Finding) {
	if gone, ok := s.result.Gone[f.ID]; ok {
		s.result.Reproducers[f.ID] = &Reproducer{
			Finding: gone.Case.Finding, Identity: gone.File.Cause, File: gone.File.Path,
		}
		if f.State == finding.Stale {
			s.notef(cli.Stale, "%s: %s", gone.File.Path, gone.Why)
		}
		return
	}
	example := s.result.Examples[f.ID]
	r := &Reproducer{Finding: example.Case.Finding, Identity: example.Cause, File: example.File, Seeds: s.seedsOf[f.ID]}
	if r.Identity.String() != f.Cause { // The finding has the cause in a file of an earlier release.
		r.Identity.Class = ""
	}
	s.result.Reproducers[f.ID] = r
	switch c := example.Case; {
	case r.File != "":
		f.Command = RunCommand(r.File)
	case c.varied: // No command reproduces a variant that has no file.
		s.notef(cli.Advice, "%s passes, but fails with this timeline:\n%s", c.file,
			display.Scenario(c.Plan.Timeline()))
	case c.file != "" && s.campaign.ReplayOnly:
		f.Command = "gyre replay " + cli.QuotePath(c.file)
	}
}

// addUnchecked adds to a passing verdict what the scenario exempts, and what its faults were too short to check.
func (s *Subject) addUnchecked() {
	if s.result.Outcome() != cli.Holds {
		return
	}
	checks := expect.Unchecked(s.Base, s.outlasted)
	if s.Base.MaxOutage > 0 {
		checks = append(checks, "outages longer than "+display.Time(s.Base.MaxOutage))
	}
	s.result.Requests.Add(&requests.Tally{Unchecked: checks})
}

// dropGapsOfShortRun drops the gaps that the scenario as written was too short for what a long outage has checked.
func (s *Subject) dropGapsOfShortRun() {
	for _, e := range s.Base.Expect {
		if rule, err := s.Base.ParseProgress(e.Text); err == nil && rule.Within <= s.longestOutage {
			s.gaps = slices.DeleteFunc(s.gaps, func(g gap) bool { return g.Why == expect.TooShortFor(e) })
		}
	}
}

// addNotes tells the user what could not be checked, how many operations of clients were answered, and how to continue
// after an interruption.
func (s *Subject) addNotes() {
	const maxUnjudged = 5
	r := &s.result
	r.Notes = slices.Concat(r.Notes, cli.Remarks(cli.Advice, slices.Concat(s.draft.Todos, s.Missing)),
		s.Unjudged[:min(len(s.Unjudged), maxUnjudged)])
	if len(s.Unjudged) > maxUnjudged {
		s.notef(cli.Advice, "and %d more", len(s.Unjudged)-maxUnjudged)
	}
	if s.answered.Calls > 0 {
		s.notef(cli.Limit, "%s", s.answered)
	}
	if s.longestOutage > 0 {
		s.notef(cli.Limit, "the longest outage lasted %s", display.Time(s.longestOutage))
	}
	if s.learned != nil {
		r.Notes = append(r.Notes, s.learned.Notes(r.Seeds, s.First == 1 && s.Shard.Count <= 1)...)
	}
	if r.Resumed > 0 {
		s.notef(cli.Advice, "resumed after %s", cli.Plural(int(r.Resumed), "run"))
	}
	if r.Interrupted && s.Corpus != "" {
		s.notef(cli.Advice, "to continue, run: %s", s.ResumeCommand())
	}
}

func (s *Subject) notef(kind cli.NoteKind, format string, args ...any) {
	s.result.Notes = append(s.result.Notes, cli.Remark(kind, format, args...))
}

// Path implements campaign.Searcher. In a corpus the name has a hash of the cause, so that the files of different
// shards can be copied into one directory.
func (s *Subject) Path(f *campaign.Failure[*Case]) string {
	if s.Corpus != "" {
		return filepath.Join(s.Corpus, s.Base.Name+"-"+f.Cause.ID()[:8]+".txt")
	}
	return strings.TrimSuffix(s.Scenario, ".txt") + scenario.FoundSuffix
}

// Encode implements campaign.Searcher. The case has the notes of the file that it came from.
func (s *Subject) Encode(f *campaign.Failure[*Case], file campaign.File) (string, error) {
	return file.Record.Insert(f.Case.bodyAt(file.Path)), nil
}

// A gap is a reason for which a run has no verdict, or only part of one. Gaps are waived by their kind.
type gap struct {
	Kind string `json:"kind"` // one word
	Run  string `json:"run"`  // such as "seed 7"
	Why  string `json:"why"`
}

// gaps returns why the run, which has the given name, has not checked all that its scenario expects.
func (t trial) gaps(run string) (all []gap) {
	switch {
	case t.hitLimit():
		return []gap{{"limit", run, t.err.Error()}}
	case t.err != nil:
		return nil
	case t.CutShort:
		all = append(all, gap{"cut-short", run, "it was ended after a violation, so later ones would be missed"})
	case hasExited(t.Outcome): // That the clients then get no answers is a part of that failure.
	case t.Tangled != "":
		all = append(all, gap{"malformed-history", run, t.Tangled})
	case t.Undecided != "":
		all = append(all, gap{cmp.Or(t.UndecidedKind, "undecided"), run, t.Undecided})
	}
	return append(all, t.unsupported(run)...)
}

// unsupported returns a gap for each feature that the programs have used and that is not simulated.
func (t trial) unsupported(run string) (all []gap) {
	for _, missing := range t.Missing {
		_, feature, _ := strings.Cut(missing, ": ") // after the host; see Judge.Missing
		kind := oneWord("unsupported " + expect.MaskData(t.plan, strings.TrimPrefix(feature, world.NotSimulated)))
		if strings.HasPrefix(feature, expect.EarlyCertificate) {
			kind = "unsupported-its-certificate-is-not-valid-yet-write-date-N" // Users have stored it.
		}
		all = append(all, gap{kind, run, missing})
	}
	return all
}

// hasExited reports whether a server has crashed or exited by itself.
func hasExited(o *expect.Outcome) bool {
	return slices.ContainsFunc(o.Violations, func(v *expect.Violation) bool { return v.Property == scenario.Failed })
}

var nonWord = regexp.MustCompile(`[^\pL\d_.]+`)

// oneWord turns a text into a word for a file of waivers.
func oneWord(text string) string {
	return cmp.Or(strings.Trim(nonWord.ReplaceAllString(text, "-"), "-"), "-")
}

// waiver returns the waiver for one kind of problem of the scenario to which p belongs.
func (s *Subject) waiver(p *scenario.Plan, kind string) campaign.Waiver {
	scenario := cmp.Or(s.Scenario, p.ScenarioFile())
	file := cmp.Or(s.Waivers, strings.TrimSuffix(scenario, ".txt")+".waivers")
	return campaign.Waiver{File: file, Name: oneWord(p.ScenarioName()), Kind: kind}
}

// problemsOf returns one problem for each kind of gap in the runs of the scenario to which p belongs.
func (s *Subject) problemsOf(p *scenario.Plan, gaps []gap) (problems []campaign.Problem) {
	var firsts []gap
	runs, listed := map[string][]string{}, map[gap]bool{}
	for _, g := range gaps {
		if runs[g.Kind] == nil {
			firsts = append(firsts, g)
		}
		if key := (gap{Kind: g.Kind, Run: g.Run}); !listed[key] {
			runs[g.Kind], listed[key] = append(runs[g.Kind], g.Run), true
		}
	}
	for _, g := range firsts {
		name := fmt.Sprintf("%s (%s)", cli.Few(runs[g.Kind]), g.Kind)
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: name, Detail: name + ": " + g.Why, Waiver: s.waiver(p, g.Kind),
			Reason: "their runs could not be checked in full",
			Remedy: "Change the scenario or the programs, or waive these kinds of runs.",
		})
	}
	return problems
}

// Unfinished implements campaign.Subject.
func (s *Subject) Unfinished() []campaign.Problem {
	if s.campaign.ReplayOnly {
		return s.problems
	}
	s.dropGapsOfShortRun()
	problems := slices.Concat(s.problems, s.problemsOf(s.Base, s.gaps), s.emptyVerdict())
	hasSeeds := s.finished+s.result.Resumed > 0
	// A search that has ended before its time has done so for a finding or an error, which says more. But a finding that
	// is then accepted does not.
	switch {
	case hasSeeds && !s.decided && !s.waits.hasVerdict.Load(): // No waiver covers this, because nothing has been checked.
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "no seed could be checked", Remedy: "Change the scenario or the programs.",
		})
	case s.began && (hasSeeds || s.Shard.Size(s.Count) == 0):
	case s.campaign.TimeIsUp():
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "no run ended in time",
			Remedy: "Give more time with --for, or shorten the scenario.",
		})
	case s.campaign.Accept != "":
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "the search ended before its first seed", Remedy: "Run it again.",
		})
	}
	return problems
}

// BaseAt returns the subject as it is in a checkout, for Campaign.Base. Call it after NewCampaign, and before Run.
func (s *Subject) BaseAt(checkout Checkout) campaign.Base[*Case] {
	// Both sides get searches of their own, because a replay can need them before the subject's has begun.
	return &baseOfChange{checkout: checkout, search: s.Search}
}
