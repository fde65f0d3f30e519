package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"gyre/internal/testkit/longtest"
)

// clusterCommands returns the shell commands that the files for Kubernetes and Slurm run, with the container's
// directories replaced by the working directory: the first shard of two, the second, and the merge of each system.
func clusterCommands(t *testing.T) (shards, merges []string) {
	t.Helper()
	kubernetes, errK := os.ReadFile("../../deploy/kubernetes.yaml")
	slurm, errS := os.ReadFile("../../deploy/slurm.sbatch")
	commands := regexp.MustCompile(`command: \[bash, -c, "(.*)"\]`).FindAllSubmatch(kubernetes, -1)
	outs := regexp.MustCompile(`name: GYRE_OUT\s+value: (.*)`).FindAllSubmatch(kubernetes, -1)
	slurmMerge := regexp.MustCompile(`--wrap "(.*)"`).FindSubmatch(slurm)
	if errK != nil || errS != nil || len(commands) != 2 || len(outs) != 2 || slurmMerge == nil {
		t.Fatal("the commands were not found:", errK, errS)
	}
	job := func(i int) string {
		local := strings.NewReplacer("/gyre/", "./", "=/campaign", "=campaign", " /campaign", " campaign",
			"$(JOB_COMPLETION_INDEX)", "0")
		return local.Replace("export GYRE_OUT=" + string(outs[i][1]) + "; " + string(commands[i][1]))
	}
	return []string{
		"export JOB_COMPLETION_INDEX=0; " + job(0),
		"SLURM_ARRAY_TASK_ID=1 SLURM_ARRAY_TASK_COUNT=2 bash deploy/slurm.sbatch",
	}, []string{job(1), string(slurmMerge[1])}
}

func TestClusterFilesRunEachSubject(t *testing.T) {
	if !longtest.On() {
		t.Skip("it needs -gyre.long")
	}
	needSandbox(t)
	shards, merges := clusterCommands(t)
	for _, c := range []struct {
		subject, source, prepare, target, seeds, found string
		merged                                         int // the exit code of the merge
	}{
		{"model", "", "mkdir corpus", "", "", "", 0},
		{"programs", "programs", `"$GYRE" build -o store .`, "crash.txt", "2", "campaign/shard-*/found/crash-*.txt", exitViolated},
		{"tests", "gotest", "true", "-run Lost .", "40", "campaign/merged/found/testdata/gyre/*/*", exitViolated},
	} {
		t.Run(c.subject, func(t *testing.T) {
			dir := t.TempDir()
			err := errors.Join(os.CopyFS(dir+"/deploy", os.DirFS("../../deploy")), os.CopyFS(dir+"/.ci", os.DirFS("../../.ci")))
			if c.source != "" {
				err = errors.Join(err, os.CopyFS(dir, os.DirFS("testdata/transcripts/"+c.source)))
			}
			if err != nil {
				t.Fatal(err)
			}
			run := func(command string, want int) {
				t.Helper()
				cmd := exec.Command("bash", "-c", command)
				cmd.Dir, cmd.Env = dir, slices.Concat(os.Environ(), []string{
					"GYRE=" + binary, "GYRE_SUBJECT=" + c.subject, "GYRE_TARGET=" + c.target, "GYRE_SHARDS=2", "GYRE_SEED=1",
					"GYRE_FOR=1h", "GYRE_COUNT=" + c.seeds, "GYRE_ALGORITHM=reference", "GITHUB_STEP_SUMMARY=",
				})
				if c.subject == "model" {
					cmd.Env = append(cmd.Env, "GYRE_FOR=200ms")
				}
				if out, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != want {
					t.Fatalf("%s: exit code %d, want %d\n%s", command, cmd.ProcessState.ExitCode(), want, out)
				}
			}
			run(c.prepare, 0)
			run(shards[0], 0)
			run(merges[0], exitBadUsage) // the second shard has not run
			run(shards[1], 0)
			for _, merge := range merges {
				run(merge, c.merged)
			}
			if files, _ := filepath.Glob(filepath.Join(dir, c.found)); len(files) == 0 {
				t.Errorf("no file matches %s", c.found)
			}
			if c.subject == "programs" { // Started again, the shard resumes, and by now its finding is known.
				run("mkdir corpus; cp "+c.found+" corpus 2>/dev/null; "+shards[1]+" | grep resumed", 0)
				run("grep -x 0 campaign/shard-1/exit-code", 0)
			}
		})
	}
}

// A shell runs scripts in a directory of its own, where a script takes the place of gyre.
type shell struct {
	t   *testing.T
	dir string
}

func newShell(t *testing.T, gyre string) shell {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("the scripts are for Linux")
	}
	s := shell{t, t.TempDir()}
	err := errors.Join(os.Mkdir(s.dir+"/bin", 0o777), os.WriteFile(s.dir+"/bin/gyre", []byte("#!/bin/sh\n"+gyre), 0o777))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// run runs a script, which stops at the first error as the steps of a job do. It returns the output.
func (s shell) run(script string, wantCode int) string {
	s.t.Helper()
	cmd := exec.Command("bash", "-e", "-c", script)
	// The test may itself run in a job, whose variables the scripts must not see.
	cmd.Dir, cmd.Env = s.dir, []string{"PATH=" + s.dir + "/bin:" + os.Getenv("PATH"), "HOME=" + s.dir, "TOP=" + s.dir}
	out, _ := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code != wantCode {
		s.t.Fatalf("%s\nexit code %d, want %d\n%s", script, code, wantCode, out)
	}
	return string(out)
}

func TestMergeOfShardsKeepsTheWorstExitCode(t *testing.T) {
	s := newShell(t, `case $1 in
		list | corpus) exit ;;
		fuzz) echo >"$GYRE_OUT/found/campaign.journal" ;;
		esac
		for name in junit.xml gyre.sarif summary.md; do echo "code $CODE" >"$GYRE_OUT/$name"; done
		exit $CODE`)
	err := errors.Join(os.CopyFS(s.dir+"/deploy", os.DirFS("../../deploy")), os.CopyFS(s.dir+"/.ci", os.DirFS("../../.ci")))
	if err != nil {
		t.Fatal(err)
	}
	for _, subject := range []string{"tests", "programs", "model"} {
		for _, c := range []struct{ first, second, merged int }{{0, 0, 0}, {3, 0, 3}, {1, 3, 1}, {3, 1, 1}, {4, 0, 2}} {
			if subject == "model" && c.merged == 1 {
				continue // Its merge replays the files of the findings, and there are none here.
			}
			env := "export GYRE=gyre GYRE_ALGORITHM=reference GYRE_TARGET=x GYRE_SUBJECT=" + subject + "; "
			for i, code := range []int{c.first, c.second} {
				want := code
				if code == exitViolated { // The merge reports findings.
					want = exitOK
				}
				s.run(env+fmt.Sprintf("CODE=%d GYRE_OUT=shard-%d deploy/campaign shard", code, i), want)
			}
			s.run(env+"GYRE_OUT=merged deploy/campaign merge shard-*", c.merged)
			if c.merged == exitViolated || c.merged == exitInconclusive {
				s.run(fmt.Sprintf("grep -x 'code %d' merged/junit.xml", c.merged), 0)
			}
			s.run("rm -r shard-* merged", 0)
		}
	}
}

// jobScripts returns the commands with which the templates fetch the base and run the tests. GitHub fetches only if
// $GITHUB_BASE_REF is set, as it is for a pull request.
func jobScripts(t *testing.T) (github, gitlab string) {
	t.Helper()
	read := func(name string, into any) {
		text, err := os.ReadFile("../../deploy/" + name)
		if err := errors.Join(err, yaml.Unmarshal(text, into)); err != nil {
			t.Fatal(err)
		}
		if waiver := regexp.MustCompile(`--accept|allow_failure|continue-on-error`).Find(text); waiver != nil {
			t.Errorf("%s has %s", name, waiver)
		}
	}
	var workflow struct {
		Jobs map[string]struct {
			Steps []struct{ Name, If, Run string }
		}
	}
	read("gyre-test-github.yml", &workflow)
	github = `go() { echo "$TOP"; }; export GITHUB_RUN_NUMBER=7 GITHUB_ENV=$TOP/env; : >"$GITHUB_ENV"` + "\n"
	for _, step := range workflow.Jobs["test"].Steps {
		switch {
		case step.Name == "Fetch the base" && step.If == "github.event_name == 'pull_request'":
			github += "if [ -n \"$GITHUB_BASE_REF\" ]; then (\n" + step.Run + ") fi; . \"$GITHUB_ENV\"\n"
		case step.Name == "Run the tests":
			github += step.Run
		}
	}
	var pipeline map[string]struct{ Script []string }
	read("gyre-test-gitlab.yml", &pipeline)
	const installing = 2 // the number of commands that install Gyre
	return github, "CI_PIPELINE_IID=7\n" + strings.Join(pipeline["gyre-test"].Script[installing:], "\n")
}

func TestTemplatesFindTheBaseFromAShallowClone(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	s := newShell(t, `echo "$*"
		while [ $# -gt 0 ]; do
			if [ "$1" = --base ]; then echo "merge base: $(git log -1 --format=%s "$(git merge-base HEAD "$2")")"; fi
			shift
		done
		exit 3`)
	// Since the fork, both branches have more commits than the first fetch gets.
	s.run(`git init -q -b main origin; cd origin
		commit() { printf 'commit %s\ncommitter a <a@example.com> 1 +0000\ndata <<.\n%s\n.\n%b\n' "$@"; }
		{
			commit refs/heads/main root ''; commit refs/heads/main fork ''; commit refs/tags/fork fork 'from refs/heads/main\n'
			commit refs/heads/main a 'from refs/tags/fork\n'; commit refs/pull/1/head b 'from refs/tags/fork\n'
			for i in $(seq 120); do commit refs/heads/main "a$i" ''; commit refs/pull/1/head "b$i" ''; done
			commit refs/pull/1/merge merge 'from refs/heads/main\nmerge refs/pull/1/head\n'
		} | git fast-import --quiet`, 0)
	github, gitlab := jobScripts(t)
	const forked = "CI_MERGE_REQUEST_DIFF_BASE_SHA=$(git -C ../origin rev-parse fork) "
	for _, c := range []struct{ job, ref, variables, want string }{
		{github, "pull/1/merge", "GITHUB_BASE_REF=main", ` --base \S+ ./...\nmerge base: a120\n`},
		{github, "pull/1/head", "GITHUB_BASE_REF=main", ` --base \S+ ./...\nmerge base: fork\n`},
		{github, "heads/main", "", `gyre.md ./...\n`},
		{github, "heads/main", "GYRE_FOR=1h", `gyre.md --for 1h --seeds 7000000..7999999 ./...\n`},
		{gitlab, "pull/1/head", forked, ` --base \S+ ./...\nmerge base: fork\n`},
		{gitlab, "pull/1/merge", forked + "CI_MERGE_REQUEST_TARGET_BRANCH_SHA=$(git -C ../origin rev-parse main)",
			` --base \S+ ./...\nmerge base: a120\n`},
		{gitlab, "heads/main", "", `gyre.xml ./...\n`},
		{gitlab, "heads/main", "GYRE_FOR=1h", `gyre.xml --for 1h --seeds 7000000..7999999 ./...\n`},
	} {
		clone := `rm -rf clone; git init -q clone; cd clone; git remote add origin "file://$TOP/origin"
			git fetch -q --depth 1 origin refs/` + c.ref + "; git checkout -q FETCH_HEAD\n"
		if out := s.run(clone+c.variables+"\n"+c.job, exitInconclusive); !regexp.MustCompile(c.want + "$").MatchString(out) {
			t.Errorf("%s with %q: the output does not end in %q:\n%s", c.ref, c.variables, c.want, out)
		}
	}
}
