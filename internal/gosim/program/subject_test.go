package program

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/harness"
	"gyre/internal/shard"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// A bug prints its message in the runs that trigger it.
type bug struct {
	message  string
	triggers func(p *scenario.Plan) bool
}

func needs(verbs ...string) func(*scenario.Plan) bool {
	return func(p *scenario.Plan) bool { return slices.ContainsFunc(verbs, p.HasDirective) }
}

var (
	restartBug = bug{"BAD lock file", needs("crash", "stop", "unplug")}
	pauseBug   = bug{"BAD lease", needs("pause")}
)

// project is a directory with the scenario kv.txt, whose programs are imagined.
type project struct {
	t        *testing.T
	dir      string
	scenario string
	bugs     []bug
	runs     atomic.Int64
}

const kvScenario = "host n1,n2,n3 runs ./kv\nsettle 1m\nexpect never BAD\n"

func newProject(t *testing.T, bugs ...bug) *project {
	p := &project{t: t, dir: t.TempDir(), scenario: "kv.txt", bugs: bugs}
	p.write("kv.txt", kvScenario)
	return p
}

func (p *project) path(name string) string { return filepath.Join(p.dir, name) }

func (p *project) write(name, text string) {
	p.t.Helper()
	_ = os.MkdirAll(filepath.Dir(p.path(name)), 0o777)
	if err := os.WriteFile(p.path(name), []byte(text), 0o666); err != nil {
		p.t.Fatal(err)
	}
}

func (p *project) read(name string) string {
	text, _ := os.ReadFile(p.path(name))
	return string(text)
}

// run reports the violations of the triggered bugs through a judge without hosts, as a real run does.
func (p *project) run(plan *scenario.Plan) (*expect.Outcome, error) {
	p.runs.Add(1)
	j := expect.New(plan, sim.New[world.Message](sim.Config{}))
	for _, b := range p.bugs {
		if b.triggers(plan) {
			j.Violate(&expect.Violation{Property: "expect never BAD", Host: "n1", Text: fmt.Sprintf("%s %s of n%d", b.message, plan.Seed, 1+plan.Seed%3)})
		}
	}
	return j.Finish(false), nil
}

// A testCampaign is a subject, with the settings of its campaign.
type testCampaign struct {
	Subject
	Accept string
	adjust func(c *campaign.Campaign[*Case])
}

func (c *testCampaign) Run(ctx context.Context) (*Result, error) {
	driver, err := c.NewCampaign()
	if err != nil {
		return nil, err
	}
	driver.Accept = c.Accept
	if c.adjust != nil {
		c.adjust(driver)
	}
	return c.Subject.Run(ctx)
}

// replay replays files, and checks the states and causes of their findings.
func (p *project) replay(want string, known []string, files ...string) *Result {
	p.t.Helper()
	s := &Subject{Search: Search{runPlan: p.run}, Known: known}
	if _, err := s.NewReplay(files); err != nil {
		p.t.Fatal(err)
	}
	r, err := s.Run(p.t.Context())
	if err != nil || describe(r) != want {
		p.t.Fatalf("replay: have %s, %v\nwant %s\n%+v", describe(r), err, want, r.Problems)
	}
	return r
}

func (p *project) campaign(options ...func(*testCampaign)) *testCampaign {
	p.t.Helper()
	plan, err := scenario.Parse(p.path(p.scenario), p.read(p.scenario))
	if err != nil {
		p.t.Fatal(err)
	}
	plan.Programs.Checked = true
	c := &testCampaign{Subject: Subject{
		Search: Search{Base: plan, First: 1, Count: 20, Workers: 2, Reseed: true, runPlan: p.run}, Scenario: p.path(p.scenario),
	}}
	for _, set := range options {
		set(c)
	}
	return c
}

// fuzz runs a campaign and checks the states and causes of its findings.
func (p *project) fuzz(want string, options ...func(*testCampaign)) *Result {
	p.t.Helper()
	r, err := p.campaign(options...).Run(p.t.Context())
	if err != nil {
		p.t.Fatal(err)
	}
	if have := describe(r); have != want {
		p.t.Fatalf("have %s\nwant %s\nnotes %q\n%+v", have, want, r.Notes, r.Problems)
	}
	return r
}

func describe(r *Result) string {
	var all []string
	for _, f := range r.Findings {
		all = append(all, fmt.Sprintf("%s: %s", f.State, strings.TrimPrefix(f.Cause, "expect never BAD: BAD ")))
	}
	for range r.SaveErrors {
		all = append(all, "not saved")
	}
	for _, p := range r.Problems {
		switch {
		case p.Waived != "":
			all = append(all, "waived "+p.Waiver.Kind)
		case p.Outcome == cli.BadUsage:
			all = append(all, "file error")
		default:
			all = append(all, "problem: "+cmp.Or(p.Waiver.Kind, p.Reason))
		}
	}
	return strings.Join(all, "; ")
}

func (p *project) corpus(name string) func(*testCampaign) {
	return func(c *testCampaign) { c.Corpus = p.path(name) }
}

const lockCause, leaseCause = "lock file N of N [faults: crash]", "lease N of N [faults: pause]"

func TestFindingGoesThroughItsLifeCycle(t *testing.T) {
	p := newProject(t, restartBug)
	p.fuzz("new: " + lockCause)
	saved := "# my note\n" + p.read("kv-found.txt")
	p.write("kv-found.txt", saved)
	if r := p.fuzz("still failing: " + lockCause); !finding.AnyFails(r.Findings) || p.read("kv-found.txt") != saved {
		t.Errorf("it does not fail the run, or its file has changed:\n%s", p.read("kv-found.txt"))
	}
	p.fuzz("known: "+lockCause, func(c *testCampaign) { c.Accept = "ticket 12" })
	if r := p.fuzz("known: " + lockCause); finding.AnyFails(r.Findings) {
		t.Error("an accepted finding fails the run")
	}
	p.bugs = []bug{restartBug, pauseBug}
	p.fuzz("new: " + leaseCause + "; known: " + lockCause)
	if !strings.Contains(p.read("kv-found.txt"), "# my note") || !strings.Contains(p.read("kv-found-2.txt"), leaseCause) {
		t.Errorf("the files are\n%s\n%s", p.read("kv-found.txt"), p.read("kv-found-2.txt"))
	}
	p.bugs = nil
	p.fuzz("fixed: " + leaseCause + "; fixed: " + lockCause)
}

func TestOneFindingDoesNotHideAnother(t *testing.T) {
	always := bug{"BAD start", func(*scenario.Plan) bool { return true }}
	for want, bugs := range map[string][]bug{
		"new: " + lockCause + "; new: start N of N [no faults]":         {always, restartBug},
		"new: " + lockCause + "; new: log N of N [faults: crash]":       {restartBug, {"BAD log", restartBug.triggers}},
		"new: " + lockCause + "; new: lock file N of N [faults: pause]": {restartBug, {"BAD lock file", needs("pause")}},
		"new: lock file N of N [faults: unplug]; new: log N of N [faults: cut]": {
			{"BAD lock file", needs("unplug")}, {"BAD log", needs("cut", "stall", "slow")},
		},
	} {
		newProject(t, bugs...).fuzz(want)
	}
}

func TestFindingsDoNotDependOnTheWorkers(t *testing.T) {
	var files []string
	for _, workers := range []int{1, 8} {
		p := newProject(t, restartBug, pauseBug)
		p.fuzz("new: "+leaseCause+"; new: "+lockCause, func(c *testCampaign) { c.Workers = workers })
		files = append(files, p.read("kv-found.txt")+p.read("kv-found-2.txt"))
	}
	if files[0] != files[1] {
		t.Errorf("one worker saved\n%s\nand eight\n%s", files[0], files[1])
	}
}

func TestKnownFindingCostsOneMoreRunPerSeed(t *testing.T) {
	p := newProject(t, restartBug)
	p.fuzz("new: " + lockCause)
	p.runs.Store(0)
	r := p.fuzz("still failing: " + lockCause)
	failing := r.Reproducers[r.Findings[0].ID].Seeds
	if limit := 2 + 20 + failing; failing < 10 || uint64(p.runs.Load()) > limit {
		t.Errorf("%d runs for 20 seeds, of which %d fail", p.runs.Load(), failing)
	}
}

func TestFailingClusterSpendsItsSearchOnNewSeeds(t *testing.T) {
	const seeds = 160
	p := newProject(t, restartBug)
	var shrunkAfter uint64
	many := func(c *testCampaign) {
		c.Count, c.Workers = seeds, 1
		c.Smaller = func(*Finding) { shrunkAfter = cmp.Or(shrunkAfter, c.result.Seeds) }
		c.Progress = func(r *Result) {
			if r.Seeds == seeds && r.Pending > 0 && !strings.Contains(p.read("kv-found.txt"), "[not shrunk]") {
				t.Error("the failure waits without a file")
			}
		}
	}
	p.fuzz("new: "+lockCause, many)
	if shrunkAfter != seeds {
		t.Errorf("shrinking began after %d of %d seeds", shrunkAfter, seeds)
	}
	countRuns := func(want string) int64 {
		p.runs.Store(0)
		p.fuzz(want, many)
		return p.runs.Load()
	}
	if runs := countRuns("still failing: " + lockCause); runs > seeds*4/3 {
		t.Errorf("%d seeds took %d runs", seeds, runs)
	}
	// An accepted finding is never presumed, because it could hide another.
	p.fuzz("known: "+lockCause, func(c *testCampaign) { c.Accept = "later" })
	if runs := countRuns("known: " + lockCause); runs < seeds*3/2 {
		t.Errorf("beside an accepted finding, %d seeds took only %d runs", seeds, runs)
	}
}

func TestSeedsCountAlthoughTheirFailureIsNotShrunk(t *testing.T) {
	p := newProject(t, restartBug)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	r, err := p.campaign(func(c *testCampaign) { c.Smaller = func(*Finding) { interrupt() } }).Run(ctx)
	if err != nil || r.Seeds != 20 || describe(r) != "new: lock file N of N [not shrunk]" {
		t.Fatalf("got %s after %d seeds, %v", describe(r), r.Seeds, err)
	}
	if next := p.fuzz("still failing: " + lockCause); next.Findings[0].ID != r.Findings[0].ID {
		t.Error("shrinking has changed the ID of the finding")
	}
}

const savedLock = "cause: expect never BAD: BAD " + lockCause + "\n" +
	"host n1,n2,n3 runs ./kv\nclock moves\nseed 7\n10s crash n3 for=1s\nsettle 1m\nexpect never BAD\n"

func TestFixedNeedsEvidence(t *testing.T) {
	crashesAfter := func(at sim.Duration) func(*scenario.Plan) bool {
		return func(p *scenario.Plan) bool {
			return len(p.Steps) == 1 && slices.ContainsFunc(p.Steps, func(d harness.Directive) bool {
				return d.Verb == "crash" && d.At > sim.Time(at)
			})
		}
	}
	outcome := func(o expect.Outcome, err error) func(*testCampaign) {
		return func(c *testCampaign) {
			c.runPlan = func(p *scenario.Plan) (*expect.Outcome, error) {
				if p.Target.IsZero() {
					return &expect.Outcome{Ready: sim.Never}, nil
				}
				return &o, err
			}
		}
	}
	for name, c := range map[string]struct {
		state, scenario, problem string
		triggers                 func(*scenario.Plan) bool
		option                   func(*testCampaign)
	}{
		"gone":                 {state: "fixed"},
		"one more expectation": {state: "fixed", scenario: kvScenario + "expect never WORSE\n"},
		"timing moved":         {state: "still failing", triggers: crashesAfter(10200 * sim.Millisecond)},
		"another seed":         {state: "still failing", triggers: func(p *scenario.Plan) bool { return p.Seed > 8 && len(p.Steps) == 1 }},
		"host removed":         {state: "stale", scenario: strings.Replace(kvScenario, ",n3", "", 1)},
		"command changed":      {state: "stale", scenario: strings.Replace(kvScenario, "./kv", "./kv -safe", 1)},
		"expectation removed":  {state: "stale", scenario: strings.Replace(kvScenario, "BAD", "WORSE", 1)},
		"idle fault":           {state: "stale", option: outcome(expect.Outcome{Idle: []string{"n3 is down"}}, nil)},
		"no verdict":           {state: "stale", problem: "; problem: undecided", option: outcome(expect.Outcome{Undecided: "too long"}, nil)},
		"limit":                {state: "stale", problem: "; problem: limit", option: outcome(expect.Outcome{}, sim.Limit{})},
		"out of time":          {state: "stale", option: outcome(expect.Outcome{}, world.ErrCanceled)},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t)
			p.write("kv-found.txt", savedLock)
			if c.scenario != "" {
				p.write("kv.txt", c.scenario)
			}
			if c.triggers != nil {
				p.bugs = []bug{{restartBug.message, c.triggers}}
			}
			options := []func(*testCampaign){func(c *testCampaign) { c.Count = 1 }}
			if c.option != nil {
				options = append(options, c.option)
			}
			p.fuzz(c.state+": "+lockCause+c.problem, options...)
			if p.read("kv-found.txt") != savedLock || (p.read("kv-found-2.txt") != "") != (c.triggers != nil) {
				t.Errorf("the files are\n%s\n%s", p.read("kv-found.txt"), p.read("kv-found-2.txt"))
			}
		})
	}
}

func TestSavedFindingsOpenAsPeopleLeaveThem(t *testing.T) {
	const header = "# kv: 10s n3: BAD lock file\n"
	for name, text := range map[string]string{
		"CRLF": strings.ReplaceAll(header+savedLock, "\n", "\r\n"), "BOM": "\uFEFF" + savedLock,
		"comment": "# issue 123\n\n" + header + savedLock, "title": "The lock bug:\n\n" + header + savedLock,
		"no cause": header + savedLock[strings.Index(savedLock, "host"):],
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t, restartBug)
			p.write("corpus/lock.txt", text)
			p.write("corpus/.DS_Store", "\x00\x00\x00\x01Bud1")
			p.write("corpus/notes.txt", "host names are in the wiki\n")
			p.write("other.txt", kvScenario)
			p.write("corpus/other-found.txt", strings.ReplaceAll(savedLock, "lock file", "other scenario"))
			p.fuzz("still failing: "+lockCause, p.corpus("corpus"))
		})
	}
	p := newProject(t)
	p.write("kv-found.txt", strings.Replace(savedLock, "crash n3", "crsh n3", 1))
	p.fuzz("file error")
}

func TestShardsTogetherRunEachSeedOnce(t *testing.T) {
	p := newProject(t)
	var seeds []sim.Seed
	for index := 1; index <= 3; index++ {
		p.fuzz("", p.corpus("found"), func(c *testCampaign) {
			c.Shard, c.Count, c.Workers = shard.Shard{Index: index, Count: 3}, 7, 1
			c.runPlan = func(plan *scenario.Plan) (*expect.Outcome, error) {
				if plan.Baseline == nil {
					seeds = append(seeds, plan.Seed)
				}
				return p.run(plan)
			}
		})
	}
	if want := []sim.Seed{1, 4, 7, 2, 5, 3, 6}; !slices.Equal(seeds, want) {
		t.Errorf("ran %v, want %v", seeds, want)
	}
}

func TestKnownCorpusIsOnlyRead(t *testing.T) {
	p := newProject(t, restartBug, pauseBug)
	p.write("known/kv-found.txt", savedLock)
	known := func(c *testCampaign) { c.Known = []string{p.path("known")} }
	p.fuzz("new: "+leaseCause+"; known: "+lockCause, known, p.corpus("found"))
	files, _ := FindSaved([]string{p.path("found")})
	if len(files) != 1 || p.read("known/kv-found.txt") != savedLock {
		t.Errorf("saved %q, and the known file is\n%s", files, p.read("known/kv-found.txt"))
	}
	p.write("found/kv-found.txt", savedLock)
	files, _ = FindSaved([]string{p.path("found")})
	for want, dirs := range map[string][]string{
		"new: " + leaseCause + "; known: " + lockCause:                   {p.path("known")},
		"still failing: " + leaseCause + "; still failing: " + lockCause: nil,
	} {
		p.replay(want, dirs, files...)
	}
}

// A campaign that is interrupted at any run and resumed ends with the findings and the seeds of one that is not.
func TestResumedCampaignLosesNothing(t *testing.T) {
	for _, stopAt := range []int64{3, 5, 9, 20, 30} {
		p := newProject(t, restartBug, pauseBug)
		ctx, cancel := context.WithCancel(t.Context())
		first := p.campaign(p.corpus("found"), func(c *testCampaign) {
			c.Workers = 1
			c.runPlan = func(plan *scenario.Plan) (*expect.Outcome, error) {
				if p.runs.Load() == stopAt {
					cancel()
				}
				return p.run(plan)
			}
		})
		before, err := first.Run(ctx)
		cancel()
		if err != nil || before.Seeds == 20 {
			t.Fatalf("run %d: %d seeds, %v", stopAt, before.Seeds, err)
		}
		if _, err := p.campaign(p.corpus("found")).Run(t.Context()); err == nil {
			t.Errorf("run %d: an unfinished campaign was overwritten", stopAt)
		}
		p.write("found/kv.journal", p.read("found/kv.journal")+`{"seeds":`)
		r := p.fuzz("new: "+leaseCause+"; new: "+lockCause, p.corpus("found"), func(c *testCampaign) { c.Resume = true })
		if files, _ := FindSaved([]string{p.path("found")}); r.Seeds != 20 || r.Resumed != before.Seeds || len(files) != 2 {
			t.Errorf("run %d: %d seeds, %d of them resumed, files %q", stopAt, r.Seeds, r.Resumed, files)
		}
		p.write("kv.txt", kvScenario+"expect never WORSE\n")
		if _, err := p.campaign(p.corpus("found"), func(c *testCampaign) { c.Resume = true }).Run(t.Context()); err == nil {
			t.Error("resumed a campaign on another scenario")
		}
	}
}

func TestReplayReportsEachRun(t *testing.T) {
	p := newProject(t)
	p.write("kv-found.txt", savedLock)
	var got []string
	s := &Subject{Search: Search{runPlan: p.run}}
	c, _ := s.NewReplay([]string{p.path("kv-found.txt")})
	c.Replayed = func(what string, done, total int) { got = append(got, fmt.Sprintf("%d/%d %.8s", done, total, what)) }
	if _, err := s.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if len(got) != 1+neighbors || got[0] != "1/1 saved fi" || got[neighbors] != "24/24 variants" {
		t.Errorf("got %q", got)
	}
}

func TestReplayDoesNotCallAPlainScenarioFixed(t *testing.T) {
	p := newProject(t)
	p.replay("file error", nil, p.path("kv.txt"))
}

func TestFindingThatCannotBeSavedIsStillReported(t *testing.T) {
	p := newProject(t, restartBug)
	var found []*failure
	p.fuzz("new: "+lockCause+"; not saved", func(c *testCampaign) {
		c.Scenario = p.path("kv.txt/kv.txt") // not even root can write below a file
		c.adjust = func(c *campaign.Campaign[*Case]) { c.Found = func(f *failure) { found = append(found, f) } }
	})
	if len(found) != 1 || found[0].File != "" || !strings.Contains(found[0].Case.Text(), " crash n") {
		t.Errorf("found %+v", found)
	}
}

func TestSymptomIgnoresData(t *testing.T) {
	p, err := scenario.Parse("kv.txt", "host red,blue runs ./kv\nsettle 1m\nexpect never BAD\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"2026/01/01 00:00:03 BAD term 3", "2026/01/01 00:01:10 BAD term 14", true},
		{"BAD id 9b2f4c1e-dead-4bad-8c1d-0a1b2c3d4e5f", "BAD id 11111111-2222-4333-8444-555555555555", true},
		{"BAD took 1.5s on 10.0.0.1:80", "BAD took 20ms on 10.0.0.12:8080", true},
		{"BAD missing [1 2 3], balance -4", "BAD missing [7], balance 2", true},
		{"BAD leader red", "BAD leader blue", true},
		{`BAD msg="lost write"`, `BAD msg="stale read"`, false},
		{"BAD panic, in kv.Put", "BAD panic, in kv.Get", false},
	} {
		a, b := expect.CauseOf(p, &expect.Violation{Property: scenario.Failed, Text: c.a}), expect.CauseOf(p, &expect.Violation{Property: scenario.Failed, Text: c.b})
		if a.SameSymptom(b) != c.same {
			t.Errorf("%q and %q: same should be %t", a, b, c.same)
		}
	}
}

func TestShrinkingKeepsNotesAndAcceptance(t *testing.T) {
	p := newProject(t, restartBug)
	text := "# ticket 12\n# kv: 1s n1: BAD of last week\naccepted: by design\n" +
		strings.Replace(savedLock, "10s", "# n2 leads\n5s pause n2 for=1s # a long GC\n10s", 1)
	plan, err := scenario.Parse(p.path("kv-found.txt"), text)
	if err != nil {
		t.Fatal(err)
	}
	o, _ := p.run(plan)
	f := NewFinding(plan, o)
	(&Search{runPlan: p.run}).Reduce(t.Context(), f)
	const want = "# ticket 12\n# n2 leads\n# a long GC\n# kv-found: 0s n1: BAD lock file 7 of n2\n" +
		"cause: expect never BAD: BAD " + lockCause + "\naccepted: by design\n"
	if !strings.HasPrefix(f.Text(), want) || len(f.Plan.Steps) != 1 {
		t.Errorf("have\n%s\nwant it to begin with\n%s", f.Text(), want)
	}
}

func TestMovedFindingStillFindsItsPrograms(t *testing.T) {
	p := newProject(t, restartBug)
	r := p.fuzz("new: "+lockCause, p.corpus("campaign/shard-1"))
	text, _ := os.ReadFile(r.Findings[0].Files[0])
	for _, name := range []string{"campaign/shard-1/a.txt", "known/a.txt", "a.txt", "a/b/c/d.txt"} {
		if plan, err := scenario.Parse(p.path(name), string(text)); err != nil || plan.Dir != p.dir {
			t.Errorf("%s: the programs are in %s, %v", name, plan.Dir, err)
		}
	}
}

func TestOnlyAGeneratedHeaderSelectsTheOldClock(t *testing.T) {
	const body = "host n1 runs ./kv\nseed 7\nsettle 1m\nexpect says up\n"
	for text, old := range map[string]bool{
		"# kv: 5s n1: it ended\n" + body:                                        true,
		"# issue 123\n\n# kv: 5s n1/2: it ended\n" + body:                       true,
		"Issue 123\n# kv: 1m: no program said so after the last fault\n" + body: true,
		"# Timeouts: 5s: that is too short\n" + body:                            false,
		"# Timeouts: 5s each: that is too short\n" + body:                       false,
		body + "# kv: 5s n1: it ended\n":                                        false,
		"# kv: 5s n1: it is restarted\nhost n1 runs ./kv\nsettle 1m\n":          false,
	} {
		if p, err := scenario.Parse("kv.txt", text); err != nil || p.IsFromEarlierRelease() != old {
			t.Errorf("the old clock should be %t, %v:\n%s", old, err, text)
		}
	}
}

// The run of a campaign collects every symptom once, and that of a saved finding goes on until its own.
func TestRunContinuesPastOtherViolations(t *testing.T) {
	p, err := scenario.Parse(filepath.Join(programtest.Toy(t), "test.txt"),
		"host n1 runs ./toy says 'BAD lock 1' 'BAD lock 2'\nhost n2 at 1s runs ./toy says 'BAD \x1b[2J lease'\n"+
			"settle 5s\nexpect never BAD\nexpect succeeds ./toy no-such-part\n")
	if err != nil {
		t.Fatal(err)
	}
	p.CollectAll = true
	o, err := Run(p)
	if err != nil || len(o.Violations) != 3 || o.Violation.Text != "BAD lock 1" {
		t.Fatalf("%+v, %v", o, err)
	}
	o, err = Run(p.WithTarget(o.Violations[1].Cause))
	if err != nil || o.Violation.Text != `BAD \x1b[2J lease` || o.Virtual != sim.Second {
		t.Errorf("%+v, %v", o, err)
	}
}

func TestTimeLimitEndsARunThatIsUnderWay(t *testing.T) {
	p, err := scenario.Parse(filepath.Join(programtest.Toy(t), "test.txt"), "client c1..c9 every 1ms runs ./toy no-such-part\nsettle 8000h\n")
	if err != nil {
		t.Fatal(err)
	}
	c := testCampaign{Subject: Subject{Search: Search{Base: p}}}
	c.adjust = func(c *campaign.Campaign[*Case]) { c.For = 50 * time.Millisecond }
	if r, err := c.Run(t.Context()); err != nil || describe(r) != "problem: no run ended in time" {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestNotesAreFewAndSayHowToContinueOnlyIfThatIsPossible(t *testing.T) {
	for _, c := range []struct {
		corpus                 string
		interrupted, resumable bool
	}{{"found", true, true}, {"found", false, false}, {"", true, false}} {
		s := &Subject{Corpus: c.corpus, Search: Search{Missing: []string{"m"}, Unjudged: cli.Remarks(cli.Limit, strings.Fields("a b c d e f g"))}}
		s.result.Resumed, s.result.Interrupted = 1, c.interrupted
		s.addNotes()
		want := "m; a; b; c; d; e; and 2 more; resumed after 1 run"
		if c.resumable {
			want += "; to continue, run: " + s.ResumeCommand()
		}
		programtest.WantList(t, "notes", cli.NoteTexts(s.result.Notes), want)
	}
}

func TestShrinkingStaysWithinTheAllowedFaults(t *testing.T) {
	p := newProject(t, restartBug)
	p.write("kv.txt", kvScenario+"faults unplug from 20s\n")
	r := p.fuzz("new: lock file N of N [faults: unplug]")
	if at := r.Reproducers[r.Findings[0].ID].Plan.Steps[0].At; at < sim.Time(20*sim.Second) {
		t.Errorf("the fault was moved to %s", at)
	}
	p.write("kv.txt", kvScenario+"faults network\n")
	p.fuzz("stale: lock file N of N [faults: unplug]")
}

func TestHostThatStaysDownIsAKindOfFault(t *testing.T) {
	p := newProject(t, bug{"BAD quorum", func(p *scenario.Plan) bool { return slices.Contains(p.Without, "n3") }})
	p.fuzz("")
	p.write("kv.txt", kvScenario+"down 2 of n1..n3\n")
	p.fuzz("new: quorum N of N [faults: stay-down]")
	if text := p.read("kv-found.txt"); !strings.Contains(text, "\n\nsettle 1m without=n3\n") {
		t.Errorf("it is not shrunk:\n%s", text)
	}
	p.fuzz("still failing: quorum N of N [faults: stay-down]")
}

func TestWrittenFaultDoesNotNarrowTheSearch(t *testing.T) {
	late := func(p *scenario.Plan) bool {
		return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool {
			return d.Verb == "crash" && d.At > sim.Time(30*sim.Second)
		})
	}
	p := newProject(t, bug{restartBug.message, late})
	p.write("kv.txt", strings.Replace(kvScenario, "settle", "1s crash n1 for=1s\nsettle", 1))
	p.fuzz("new: " + lockCause)
}

func TestSearchKeepsWhatTheScenarioTellsItsPrograms(t *testing.T) {
	p := newProject(t)
	p.write("kv.txt", "host n1,n2 runs ./kv\n2s tell n1 {\"op\": 1}\nsettle 1m\nexpect each n1 says done\n")
	p.fuzz("new: expect each n1 says done [faults: pause]", func(c *testCampaign) {
		c.runPlan = func(plan *scenario.Plan) (*expect.Outcome, error) {
			j := expect.New(plan, sim.New[world.Message](sim.Config{}))
			if !plan.HasDirective("tell") || plan.HasDirective("pause") {
				j.Violate(&expect.Violation{Property: "expect each n1 says done", Host: "n1", Text: "never printed a matching line"})
			}
			return j.Finish(false), nil
		}
	})
}
