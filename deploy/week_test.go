package deploy_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// briefGyre is the program $BUILD, except that a search runs four seeds of $SCENARIO, or of a scenario that passes.
const briefGyre = `[ "$1" = fuzz ] || exec "$BUILD" "$@"
	for word; do
		shift
		case $last in --seed) word=$word..$((word + 3)) ;; esac
		last=$word
		case $word in --seed) word=--seeds ;; esac
		set -- "$@" "$word"
	done
	exec "$BUILD" "$@" --no-shrink --strategy uniform --scenario "${SCENARIO:-early-remove}"`

// A night says what happens to one run of a workflow, and what it must report.
type night struct {
	name      string
	mistake   bool   // the source has it
	scenario  string // only no-goodbye meets the mistake, so other nights must remember it
	algorithm string
	corpus    string // the directory that is committed; by default it has only the baseline
	broken    string // the request that fails
	losesOne  bool   // the second shard uploads nothing
	cancelled bool   // between the shards and the merge

	code    int
	summary string // a regular expression
	issues  string // their states afterwards
}

var week = []night{
	{name: "the first night", summary: `✅.*2 shards found nothing new\n\n4 seeds ran .* 2 of 2 shards`},
	{name: "a planted mistake", mistake: true, scenario: "no-goodbye", code: 1, issues: "open",
		summary: `❌ gyre: \d new\n(?s:.*)\[the run\]\(https://example.test/\S*/2\)(?s:.*)an edit(?s:.*)gyre replay campaign/found/`},
	{name: "a failed download", mistake: true, broken: "run download", code: 3, issues: "open",
		summary: `no verdict(?s:.*)cannot be read: 2: .*502`},
	{name: "a lost shard", mistake: true, losesOne: true, code: 2, issues: "open",
		summary: `no verdict, \d open\n(?s:.*)shard 2 of 2 is missing(?s:.*)open since`},
	{name: "a cancelled run", mistake: true, cancelled: true, issues: "open"},
	{name: "the fix", summary: `nothing new, \d fixed\n`, issues: "closed"},
	{name: "the mistake's return", mistake: true, code: 1, summary: `gyre: \d back\n`, issues: "closed open"},
}

var oddNights = []night{
	{name: "a search of an old release", algorithm: "ziti-1.0.0", scenario: "leader-spin", code: 1, summary: `\d new\n`, issues: "open"},
	{name: "the next default night", summary: `✅(?s:.*)has not searched`, issues: "closed"},
	{name: "a cancelled run with a finding", mistake: true, scenario: "no-goodbye", cancelled: true, issues: "closed"},
	{name: "no list of runs", mistake: true, broken: "run list", code: 3, summary: "no verdict", issues: "closed open"},
	{name: "its recovery", mistake: true, code: 1, summary: `gyre: \d new\n`, issues: "closed open"},
}

// checkOut returns a job in a checkout that has the scripts.
func (n night) checkOut(s *service) *job {
	j := s.newJob()
	check.Must(s.t, os.CopyFS(j.workspace+"/.ci", os.DirFS("../.ci")))
	j.env["GYRE"], j.env["SCENARIO"], j.env["BUILD"] = "gyre", n.scenario, realGyre(s.t)
	files := fmt.Sprintf("%q/corpus/baseline*", checkout)
	if n.corpus != "" {
		files = fmt.Sprintf("%q/*", n.corpus)
	}
	s.run(fmt.Sprintf("cd %q; mkdir corpus; cp %s corpus", j.workspace, files), 0)
	j.env["GYRE_ALGORITHM"], j.context["inputs.algorithm"] = n.algorithm, n.algorithm
	if n.mistake {
		j.env["BUILD"] = mistakenGyre(s.t)
	}
	return j
}

func (n night) expect(j *job, summary string) {
	j.t.Helper()
	if j.code != n.code || !regexp.MustCompile(n.summary).MatchString(summary) {
		j.t.Fatalf("%s: exit code %d, want %d and a summary like %s\n%s\n%s", n.name, j.code, n.code, n.summary, j.output, summary)
	}
}

func (n night) runInGitHub(s *service) {
	var workflow struct {
		Jobs map[string]struct {
			If    string
			Steps []step
		}
	}
	readYAML(s.t, "../.github/workflows/nightly.yml", &workflow)
	s.begin("nightly.yml", n.broken)
	search := slices.DeleteFunc(workflow.Jobs["shard"].Steps, func(s step) bool { return s.Name == "Canary" }) // .ci/run has it.
	for shard := 1; shard == 1 || shard == 2 && !n.losesOne; shard++ {
		j := n.checkOut(s)
		j.context["matrix.shard"], j.context["strategy.job-total"] = fmt.Sprint(shard), "2"
		j.runSteps(search)
		j.expect(0)
	}
	if n.cancelled {
		return
	}
	merge := n.checkOut(s)
	if merge.runs(workflow.Jobs["merge"].If, n.losesOne) {
		merge.runSteps(workflow.Jobs["merge"].Steps)
	}
	n.expect(merge, merge.take("GITHUB_STEP_SUMMARY"))

	check.Must(s.t, os.WriteFile(s.dir+"/broken", nil, 0o666))
	issue := s.newJob()
	issue.context["vars.GYRE_ISSUES"] = "true"
	issue.context["needs.merge.result"] = map[bool]string{true: "success", false: "failure"}[n.code == 0]
	if issue.runs(workflow.Jobs["issue"].If, n.code != 0) {
		issue.runSteps(workflow.Jobs["issue"].Steps)
	}
	issue.expect(0)
	states := strings.Fields(s.run(`find issues -name open -o -name closed | sort | sed 's|.*/||'`, 0))
	check.Equal(s.t, "the issues after "+n.name, strings.Join(states, " "), n.issues)
	if n.code != 0 {
		n.expect(merge, s.read(fmt.Sprint("issues/", len(states), "/body")))
	}
}

func TestWeekOfNightsInGitHub(t *testing.T) {
	longtest.BeforeMerge(t, "it builds gyre with and without a mistake")
	t.Parallel()
	s := newService(t, briefGyre)
	for _, n := range week {
		n.runInGitHub(s)
	}
	if comments := s.read("issues/1/comments"); strings.Count(comments, "## ") != 1 || !strings.Contains(comments, "**fixed**") {
		t.Errorf("the first issue should have only the fix as news:\n%s", comments)
	}
	commands := regexp.MustCompile(`(?m)^(gh |gyre replay campaign).*`).FindAllString(s.read("issues/2/body"), -1)
	for code, mistake := range []bool{false, true} {
		reader := night{mistake: mistake}.checkOut(s)
		reader.runScript(step{Run: strings.Join(commands, "\n"), Env: map[string]string{"GH_TOKEN": "own"}})
		reader.expect(code, "^1 file: ")
	}

	// The advice closes the carried findings, although they still fail. One scenario is enough to record.
	next := night{name: "the advice", mistake: true, summary: `nothing new, \d known`, issues: "closed closed"}
	advice := regexp.MustCompile(`(?m)^(gh |gyre .*corpus).*`).FindAllString(s.read("issues/2/body"), -1)
	script := strings.Replace(strings.Join(advice, "\n"), "corpus baseline", "corpus baseline no-goodbye", 1)
	reader := next.checkOut(s)
	reader.runScript(step{Run: script, Env: map[string]string{"GH_TOKEN": "own"}})
	reader.expect(0)
	next.corpus = reader.workspace + "/corpus"
	next.runInGitHub(s)
}

func (n night) runInGitLab(s *service, token string) {
	var pipeline struct{ Shard, Merge gitlabJob }
	readYAML(s.t, "gitlab-ci.yml", &pipeline)
	s.begin("", n.broken)
	for shard := 1; shard == 1 || shard <= pipeline.Shard.Parallel && !n.losesOne; shard++ {
		j := n.checkOut(s)
		j.env["CI_NODE_INDEX"], j.env["CI_NODE_TOTAL"] = fmt.Sprint(shard), fmt.Sprint(pipeline.Shard.Parallel)
		s.runInGitLab(j, fmt.Sprint("shard", shard), pipeline.Shard)
		j.expect(0)
	}
	if n.cancelled {
		return
	}
	j := n.checkOut(s)
	j.env["GYRE_TOKEN"] = token
	j.runScript(step{Run: fmt.Sprintf("cp -R %q/*/. .", s.artifacts())})
	if pipeline.Merge.When == "always" || !n.losesOne {
		s.runInGitLab(j, "merge", pipeline.Merge)
	}
	n.expect(j, s.read(fmt.Sprint("artifacts/", s.id, "/merge/campaign/summary.md")))
}

func TestWeekOfNightsInGitLab(t *testing.T) {
	longtest.BeforeMerge(t, "it builds gyre with and without a mistake")
	t.Parallel()
	s := newService(t, briefGyre)
	for _, n := range week {
		n.runInGitLab(s, "the-token")
	}
}

func TestOddNightsForgetNoFinding(t *testing.T) {
	longtest.AtNight(t, "it runs two more weeks of nights")
	t.Parallel()
	github, gitlab, onlyCache := newService(t, briefGyre), newService(t, briefGyre), newService(t, briefGyre)
	for _, n := range oddNights {
		n.runInGitHub(github)
		n.runInGitLab(gitlab, "the-token")
	}
	night{
		name: "no shard arrives", mistake: true, broken: "download-artifact", code: 1, summary: `no verdict, \d open`, issues: "closed open",
	}.runInGitHub(github)
	for _, n := range []night{week[0], week[1], week[3]} {
		n.runInGitLab(onlyCache, "")
	}
}

// rareTest fails if MISTAKE is replaced by true, but only with the seeds of the second night.
const rareTest = `package rare

import (
	"errors"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

type msg struct{}

func (msg) Canon(*sim.Canon) {}

type node struct{ msg }

func (node) Step(sim.Time, *sim.Input[msg], *sim.Outbox[msg]) {}

func TestRare(t *testing.T) {
	simtest.Test(t, simtest.Config{}, func(b *simtest.Bed[msg]) {
		b.AddHost("a", nil, func(uint32) sim.Node[msg] { return node{} })
		b.Always("rare", func() error {
			if b.Seed/1_000_000 == 2 && MISTAKE {
				return errors.New("a new seed")
			}
			return nil
		})
	})
}
`

// simtestGyre runs three seeds of a search. In place of gyre test, which takes long to build, it searches nothing.
const simtestGyre = `for word; do
		shift
		case $word in
		test) word=fuzz nothing=./empty ;;
		-race) word=--simtest ;;
		./...) word=${nothing:-$word} ;;
		*0..*9) word=${word%..*}..$((${word%..*} + 2)) ;;
		esac
		set -- "$@" "$word"
	done
	exec "$BUILD" "$@"`

// checkOutModule returns a job in a module with rareTest, on a machine on which Gyre is installed.
func (n night) checkOutModule(s *service) *job {
	j := s.newJob()
	for _, entry := range os.Environ() {
		if name, value, _ := strings.Cut(entry, "="); strings.HasPrefix(name, "GO") || name == "HOME" || name == "XDG_CACHE_HOME" {
			j.env[name] = value
		}
	}
	j.env["BUILD"], j.env["GOPROXY"] = realGyre(s.t), "off"
	source := strings.Replace(rareTest, "MISTAKE", fmt.Sprint(n.mistake), 1)
	j.runScript(step{Env: map[string]string{"FROM": checkout, "TEST": source}, Run: `mkdir .git empty rare
		ln -s "$FROM" .git/gyre; cp "$FROM/go.sum" .; echo "$TEST" >rare/a_test.go; echo package empty >empty/a_test.go
		module=$(sed -n 's/^module //p' "$FROM/go.mod")
		{ sed 's/^module .*/module example.com/; /^tool /d' "$FROM/go.mod"; echo "require $module v0.0.0"; echo "replace $module => $FROM"; } >go.mod`})
	return j
}

func TestTemplatesGiveSimtestNewSeedsAndKeepItsFindings(t *testing.T) {
	longtest.AtNight(t, "it runs go test for each night")
	t.Parallel()
	var pipeline map[string]gitlabJob
	readYAML(t, "gyre-test-gitlab.yml", &pipeline)
	spec := pipeline["gyre-test"]
	const installing = 2 // the number of commands that install Gyre
	spec.Script = []string{strings.ReplaceAll(strings.Join(spec.Script[installing:], "\n"), "/tmp/gyre", ".git/gyre")}

	github, gitlab := newService(t, simtestGyre), newService(t, simtestGyre)
	for _, n := range []night{
		{name: "the first night", mistake: true, summary: "nothing new\n\n3 seeds ran"},
		{name: "new seeds", mistake: true, code: 1, summary: "gyre: 1 new\n"},
		{name: "a failed download", mistake: true, broken: "run download", code: 3, summary: "gyre: no verdict\n"},
		{name: "its recovery", mistake: true, code: 1, summary: "gyre: 1 open\n"},
		{name: "the fix", summary: "nothing new, 1 fixed\n"},
	} {
		github.begin("gyre-test.yml", n.broken)
		j := n.checkOutModule(github)
		j.done = []string{"Get Gyre and its action", "Install Gyre"}
		j.runTemplate("")
		n.expect(j, j.take("GITHUB_STEP_SUMMARY"))

		gitlab.begin("", n.broken)
		j = n.checkOutModule(gitlab)
		if n.mistake { // The last night has only the cache.
			j.env["GYRE_TOKEN"] = "the-token"
		}
		gitlab.runInGitLab(j, "gyre-test", spec)
		n.expect(j, gitlab.read(fmt.Sprint("artifacts/", gitlab.id, "/gyre-test/.gyre-night/simtest/summary.md")))
	}
}
