package program

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/sim"
)

func accept(c *testCampaign) { c.Accept = "ticket 12" }

// spoil returns an option that changes the outcomes of the plans that pick selects.
func (p *project) spoil(pick func(*scenario.Plan) bool, change func(*expect.Outcome)) func(*testCampaign) {
	return func(c *testCampaign) {
		run := c.runPlan
		c.runPlan = func(plan *scenario.Plan) (*expect.Outcome, error) {
			o, err := run(plan)
			if pick(plan) {
				change(o)
			}
			return o, err
		}
	}
}

func TestRunsWithoutAVerdictAreWaivedOnlyByTheirKind(t *testing.T) {
	p := newProject(t)
	seed := func(n sim.Seed) func(*scenario.Plan) bool { return func(p *scenario.Plan) bool { return p.Seed == n } }
	undecided := func(o *expect.Outcome) { o.UndecidedKind, o.Undecided = "undecided-set", "no read" }
	if r := p.fuzz("problem: undecided-set", p.spoil(seed(3), undecided)); r.Outcome() != cli.Inconclusive {
		t.Errorf("the outcome is %s", r.Outcome())
	}
	p.fuzz("waived undecided-set", p.spoil(seed(3), undecided), accept)
	if r := p.fuzz("waived undecided-set", p.spoil(seed(5), undecided)); r.Outcome() != cli.Holds {
		t.Errorf("the outcome is %s, with the waivers\n%s", r.Outcome(), p.read("kv.waivers"))
	}
	p.fuzz("problem: unsupported-raw-sockets; waived undecided-set", p.spoil(seed(3), undecided),
		p.spoil(seed(4), func(o *expect.Outcome) { o.Missing = []string{"n1: raw sockets"} }))
	p.fuzz("problem: no seed could be checked; waived undecided-set", p.spoil(needsNothing, undecided), accept)
}

func needsNothing(*scenario.Plan) bool { return true }

func TestScenarioAsWrittenNeedsAVerdict(t *testing.T) {
	for _, timeline := range []string{"", "1s pause n1 for=77ms\n"} {
		p := newProject(t)
		p.write("kv.txt", strings.Replace(kvScenario, "settle", timeline+"settle", 1))
		asWritten := func(plan *scenario.Plan) bool {
			return plan.Baseline != nil && timeline == "" || strings.Contains(plan.Timeline(), "for=77ms")
		}
		r := p.fuzz("problem: undecided", p.spoil(asWritten, func(o *expect.Outcome) { o.Undecided = "too long" }))
		if !strings.Contains(r.Problems[0].Name, "as written") {
			t.Errorf("%q: %+v", timeline, r.Problems)
		}
	}
}

func TestAcceptedFindingDoesNotExcuseWhatItsRunsLeftUnchecked(t *testing.T) {
	p := newProject(t, restartBug)
	p.fuzz("known: "+lockCause, accept)
	for kind, change := range map[string]func(*expect.Outcome){
		"cut-short":         func(o *expect.Outcome) { o.CutShort = true },
		"malformed-history": func(o *expect.Outcome) { o.Tangled = "no call" },
	} {
		onlySeeds := func(plan *scenario.Plan) bool { return plan.Target.IsZero() && restartBug.triggers(plan) }
		p.fuzz("known: "+lockCause+"; problem: "+kind, p.spoil(onlySeeds, change))
	}
}

func TestEveryViolationOfAReplayOrAVariantCounts(t *testing.T) {
	for name, bugs := range map[string][]bug{
		"replay":  {restartBug, {"BAD log", func(p *scenario.Plan) bool { return p.Seed == 77 && p.HasDirective("crash") }}},
		"variant": {{"BAD log", func(p *scenario.Plan) bool { return p.Seed == 79 && p.HasDirective("crash") }}},
	} {
		p, state := newProject(t, bugs...), map[string]string{"replay": "known", "variant": "fixed"}[name]
		p.write("kv-found.txt", "accepted: yes\n"+strings.Replace(savedLock, "seed 7", "seed 77", 1))
		p.replay("new: log N of N [not shrunk]; "+state+": "+lockCause, nil, p.path("kv-found.txt"))
		p.fuzz("new: log N of N [faults: crash]; " + state + ": " + lockCause)
	}
}

func TestReplayHonoursOnlyTheAcceptancesOfItsScenario(t *testing.T) {
	p := newProject(t, restartBug, bug{"BAD log", restartBug.triggers})
	const both = "known: " + lockCause + "; known: log N of N [faults: crash]"
	p.fuzz(both, accept)
	p.replay(both, nil, p.path("kv-found.txt"))

	p.bugs = p.bugs[:1]
	p.write("queue-found.txt", savedLock)
	p.replay("still failing: "+lockCause, nil, p.path("kv-found.txt"), p.path("queue-found.txt"))
}

func TestEditedFaultsDoNotInheritAnAcceptance(t *testing.T) {
	p := newProject(t, bug{restartBug.message, needs("pause")})
	p.write("kv-found.txt", "accepted: yes\n"+strings.Replace(savedLock, "10s crash", "10s pause", 1))
	p.fuzz("new: lock file N of N [faults: pause]; stale: " + lockCause)
}

func TestDamagedFilesAreBadInput(t *testing.T) {
	for name, text := range map[string]string{
		"emptied": "", "only comments": "# kv: 10s n3: BAD\n", "truncated": savedLock[:strings.Index(savedLock, "host")],
		"garbage":  "\x00\x01\x02",
		"conflict": "<<<<<<< HEAD\n=======\naccepted: yes\n>>>>>>> topic\n" + savedLock,
		"cause":    strings.Replace(savedLock, "[faults", "[flts", 1),
	} {
		for file, corpus := range map[string]string{"kv-found.txt": "", "found/kv-0123abcd.txt": "found"} {
			t.Run(name+" "+corpus, func(t *testing.T) {
				p := newProject(t)
				p.write(file, text)
				r := p.fuzz("file error", func(c *testCampaign) {
					if corpus != "" {
						c.Corpus = p.path(corpus)
					}
				})
				files, _ := FindSaved([]string{p.dir})
				if r.Outcome() != cli.BadUsage || p.replay("file error", nil, files...).Outcome() != cli.BadUsage {
					t.Errorf("the outcome is %s", r.Outcome())
				}
			})
		}
	}
}

// interrupt makes the journal of a finished campaign that of one which was killed after its last seed.
func (p *project) interrupt() {
	p.write("found/kv.journal", strings.TrimSuffix(p.read("found/kv.journal"), `{"ended":true}`+"\n"))
}

func TestResumeRunsTheSeedsAgainOnOtherPrograms(t *testing.T) {
	resume := func(c *testCampaign) { c.Resume = true }
	edit := func(name string) func(*project) {
		return func(p *project) { p.write(name, "another"); p.interrupt() }
	}
	for name, change := range map[string]func(p *project){
		"rebuilt":                 edit("kv"),
		"a file in the command":   edit("n2.conf"),
		"a file in a variable":    edit("etc/limits"),
		"an absolute path":        edit("elsewhere"),
		"finished, and no change": func(*project) {},
		"earlier release": func(p *project) {
			header, rest, _ := strings.Cut(p.read("found/kv.journal"), "\n")
			p.write("found/kv.journal", header[:strings.Index(header, `,"programs"`)]+"}\n"+rest)
			p.interrupt()
		},
	} {
		if name == "an absolute path" && runtime.GOOS == "windows" {
			continue // Programs run only on Linux.
		}
		p := newProject(t)
		command := "ETC={dir}/etc ./kv --conf={dir}/{host}.conf {dir}/ " + filepath.ToSlash(p.path("elsewhere"))
		p.write("kv.txt", strings.Replace(kvScenario, "./kv", command, 1))
		for _, file := range []string{"kv", "n2.conf", "etc/limits", "elsewhere"} {
			p.write(file, "the first")
		}
		p.fuzz("", p.corpus("found"))
		p.interrupt()
		p.write("kv", "the first")
		if r := p.fuzz("", p.corpus("found"), resume); r.Resumed != 20 {
			t.Errorf("%s: the same programs resumed after %d seeds", name, r.Resumed)
		}
		change(p)
		p.bugs = []bug{restartBug}
		if r := p.fuzz("new: "+lockCause, p.corpus("found"), resume); r.Resumed != 0 || r.Seeds != 20 {
			t.Errorf("%s: %d seeds, %d of them resumed", name, r.Seeds, r.Resumed)
		}
	}
}

func TestResumeRemembersWhatItsSeedsHaveShown(t *testing.T) {
	p, resume := newProject(t, restartBug), func(c *testCampaign) { c.Resume = true }
	undecided := p.spoil(func(p *scenario.Plan) bool { return p.Seed == 20 && p.Target.IsZero() }, func(o *expect.Outcome) { o.Undecided = "?" })
	r := p.fuzz("new: "+lockCause+"; problem: undecided", p.corpus("found"), undecided)
	remove(t, r.Findings[0].Files[0])
	p.interrupt()
	p.fuzz("new: "+lockCause+"; problem: undecided", p.corpus("found"), resume)
}

func TestFindingIsStaleIfItsProgramsAreUnchangedOrHaveOtherTags(t *testing.T) {
	p := newProject(t, restartBug)
	p.write("kv.txt", strings.Replace(kvScenario, "./kv", "./kv {dir}/config", 1))
	p.write("config", "old")
	self, err := os.Executable() // Any program of Go says how it was built.
	if err != nil || os.Symlink(self, p.path("kv")) != nil {
		t.Skip("there are no symbolic links")
	}
	p.fuzz("new: " + lockCause)
	p.bugs = nil
	if f := p.fuzz("stale: " + lockCause).Findings[0]; !strings.Contains(strings.Join(f.Notes, ""), "has not changed") {
		t.Errorf("the notes are %q", f.Notes)
	}
	p.write("config", "new")
	p.fuzz("fixed: " + lockCause)
	p.write("kv-found.txt", strings.Replace(p.read("kv-found.txt"), `surroundings: {`, `surroundings: {"tags":"ci",`, 1))
	if f := p.fuzz("stale: " + lockCause).Findings[0]; !strings.Contains(strings.Join(f.Notes, ""), "tags: ci then") {
		t.Errorf("the notes are %q", f.Notes)
	}
}

func TestFindingBesideTheScenarioCountsWithACorpusToo(t *testing.T) {
	p := newProject(t, restartBug)
	p.fuzz("new: " + lockCause)
	p.fuzz("still failing: "+lockCause, p.corpus("found"))
	p.fuzz("still failing: "+lockCause, p.corpus("."))
	p.fuzz("known: "+lockCause, p.corpus("found"), accept)
	p.fuzz("known: " + lockCause)
	if files, _ := FindSaved([]string{p.dir}); len(files) != 1 {
		t.Errorf("the finding has the files %q", files)
	}
}

func TestAcceptingTheFirstFindingDoesNotPassASearchThatNeverBegan(t *testing.T) {
	p := newProject(t, bug{"BAD start", needsNothing})
	p.fuzz("known: start N of N [no faults]; problem: the search ended before its first seed", accept,
		func(c *testCampaign) {
			c.adjust = func(c *campaign.Campaign[*Case]) { c.StopsAt = func(finding.Finding) bool { return true } }
		})
}

func TestAcceptanceCoversOneAnomaly(t *testing.T) {
	const wide, stale, lost = "expect linearizable [faults: crash]", "expect linearizable (stale read) [faults: crash]",
		"expect linearizable (lost write) [faults: crash]"
	anomalies := func(names ...string) func(*testCampaign) {
		return func(c *testCampaign) {
			c.runPlan = func(plan *scenario.Plan) (*expect.Outcome, error) {
				j := expect.New(plan, sim.New[world.Message](sim.Config{}))
				for _, name := range names {
					if plan.HasDirective("crash") {
						j.Violate(&expect.Violation{Property: "expect linearizable", Host: "n1", Anomaly: name})
					}
				}
				return j.Finish(false), nil
			}
		}
	}
	scenario := strings.Replace(kvScenario, "never BAD", "linearizable", 1)
	p := newProject(t)
	p.write("kv.txt", scenario)
	p.fuzz("known: "+stale, anomalies("stale read"), accept)
	p.fuzz("new: "+lost+"; known: "+stale, anomalies("stale read", "lost write"))

	// The file of an earlier release keeps its scope and its ID until --accept narrows it.
	p = newProject(t)
	p.write("kv.txt", scenario)
	p.write("kv-found.txt", "cause: "+wide+"\naccepted: old\nclock moves\nseed 7\n"+
		strings.Replace(scenario, "settle", "10s crash n3 for=1s\nsettle", 1))
	f := p.fuzz("known: "+wide, anomalies("stale read", "lost write")).Findings[0]
	narrows := func(note string) bool {
		return strings.HasSuffix(note, "gyre replay --accept old "+cli.QuotePath(p.path("kv-found.txt")))
	}
	if f.ID != finding.ID(wide) || !slices.ContainsFunc(f.Notes, narrows) {
		t.Errorf("%+v", f)
	}
	legacy := p.read("kv-found.txt")
	s := &Subject{Search: Search{runPlan: p.campaign(anomalies("stale read")).runPlan}}
	replay, _ := s.NewReplay([]string{p.path("kv-found.txt")})
	replay.Accept = "old"
	if r, err := s.Run(t.Context()); err != nil || r.Outcome() != cli.Holds || describe(r) != "known: "+stale {
		t.Errorf("following the advice: %s, %v", describe(r), err)
	}
	p.write("kv-found.txt", legacy)
	p.fuzz("known: "+stale, anomalies("stale read"), accept)
	p.fuzz("new: "+lost+"; known: "+stale, anomalies("stale read", "lost write"))
}

func TestFaultsWithoutATargetHaveNoVerdict(t *testing.T) {
	p := newProject(t)
	p.write("kv.txt", strings.Replace(kvScenario, "settle", "faults cut\nfaults crash on n1\nsettle", 1))
	sparing := func(hosts ...string) func(*testCampaign) { return func(c *testCampaign) { c.Immune = hosts } }
	p.fuzz("", sparing("n2"))
	p.fuzz("problem: no-target", sparing("n1"))
	p.fuzz("waived no-target", sparing("n1"), accept)
	p.write("kv.txt", "host n1 runs ./kv\nfaults network\nsettle 1m\nexpect never BAD\n")
	p.fuzz("waived no-target")
}
