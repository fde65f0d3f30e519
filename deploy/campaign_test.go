package deploy_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

func TestMergeOfShardsKeepsTheWorstExitCode(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the script for many shards")
	s := newShell(t, `case $1 in
		list | corpus) exit ;;
		fuzz) echo \"ended\" >"$GYRE_OUT/found/campaign.journal" ;;
		esac
		for name in junit.xml gyre.sarif summary.md; do echo "code $CODE" >"$GYRE_OUT/$name"; done
		exit $CODE`)
	err := errors.Join(os.CopyFS(s.dir+"/deploy", os.DirFS(".")), os.CopyFS(s.dir+"/.ci", os.DirFS("../.ci")))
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
				if code == 1 { // The merge reports findings.
					want = 0
				}
				s.run(env+fmt.Sprintf("CODE=%d GYRE_OUT=shard-%d deploy/campaign shard", code, i), want)
			}
			s.run(env+"GYRE_OUT=merged deploy/campaign merge shard-*", c.merged)
			if c.merged == 1 || c.merged == 3 {
				s.run(fmt.Sprintf("grep -x 'code %d' merged/junit.xml", c.merged), 0)
			}
			s.run("rm -r shard-* merged", 0)
		}
	}
}

// searchingGyre keeps a journal as gyre fuzz does, and logs its arguments. It exits with $CODE, and leaves the journal
// unfinished if that is the code of an interrupt.
const searchingGyre = `[ "$1" = fuzz ] || [ "$1" = test ] || exit 0
	echo "$@" >>"$TOP/commands"
	for word; do
		case $flag in
		--shard) journal=$GYRE_OUT/found/campaign-${word%/*}-of-${word#*/}.journal ;;
		--seed | --seeds) first=${word%..*} ;;
		esac
		flag=$word
	done
	if [ -f "$journal" ] && ! grep -q ended "$journal"; then
		case "$*" in *--resume*) grep -q ":$first," "$journal" || exit 2 ;; *) exit 2 ;; esac
	fi
	printf 'gyre campaign 3\n{"first":%s,"shard":1}\n' "$first" >"$journal"
	[ "$CODE" != 130 ] || exit 130
	echo '"ended"' >>"$journal"
	for name in junit.xml gyre.sarif summary.md; do echo "code ${CODE:-0}" >"$GYRE_OUT/$name"; done
	exit "${CODE:-0}"`

// newCluster returns a shell whose directory has the files for campaigns, and searchingGyre.
func newCluster(t *testing.T) shell {
	s := newShell(t, searchingGyre)
	if err := errors.Join(os.CopyFS(s.dir+"/deploy", os.DirFS(".")), os.CopyFS(s.dir+"/.ci", os.DirFS("../.ci"))); err != nil {
		t.Fatal(err)
	}
	return s
}

// clusterVariables are those of searchingGyre. The name of the subject follows.
const clusterVariables = "export GYRE=gyre GYRE_ALGORITHM=reference GYRE_TARGET=kv.txt GYRE_SUBJECT="

func TestMergeNeedsEveryShardOfOneCampaign(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the script for many shards")
	const shard = `shard() {
		SLURM_ARRAY_TASK_ID=$1 SLURM_ARRAY_TASK_COUNT=2 GYRE_OUT=shard-$1 SLURM_ARRAY_JOB_ID=$2 GYRE_SEED=$3 \
			deploy/campaign shard
	}
	merge() { GYRE_OUT=merged deploy/campaign merge "$@"; }
	`
	for _, subject := range []string{"tests", "programs", "model"} {
		s := newCluster(t)
		for _, step := range []struct {
			script  string
			code    int
			summary string // a part of that of the merge
		}{
			{"shard 0 7 100; merge shard-0 shard-0", 2, "shard 2 of 2 is missing"},
			{"shard 1 7 100; merge shard-*", 0, "2 shards found nothing new"},
			{"GYRE_SEED=10 merge shard-*", 2, "but GYRE_SEED is 10"}, // No shard of the next campaign has started.
			{"GYRE_RUN=8 merge shard-*", 2, "but GYRE_RUN is 8"},
			{"shard 0 8 100; merge shard-*", 2, "and not of"},
			{"shard 0 7 200; merge shard-*", 2, "and not of"},
			{"CODE=130 shard 1 7 150 || test ! -e shard-1/summary.md; merge shard-*", 2, "has not finished"},
			{"shard 1 7 200; GYRE_SEED=200 GYRE_RUN=7 merge shard-*", 0, "2 shards found nothing new"},
		} {
			s.run(clusterVariables+subject+"\n"+shard+step.script, step.code)
			if summary := s.run("cat merged/summary.md", 0); !strings.Contains(summary, step.summary) {
				t.Errorf("%s: after %q, the summary lacks %q:\n%s", subject, step.script, step.summary, summary)
			}
		}
		s.run("! grep -e --resume commands", 0) // Each shard has found a finished one, or one with other seeds.
		if subject != "tests" {
			s.run(clusterVariables+subject+"\n"+shard+"CODE=130 shard 0 9 300 || shard 0 9 300; grep -e --resume commands", 0)
		}
	}
}

// The workflows call .ci/campaign directly, which tells campaigns apart by their journals.
func TestWorkflowsMergeNeedsEveryShardOfOneCampaign(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the script for many shards")
	s := newCluster(t)
	const functions = clusterVariables + `model
		shard() { GYRE_OUT=shard-$1 GYRE_SEED=$2 .ci/campaign shard "$1/2"; }
		merge() { GYRE_OUT=merged .ci/campaign merge shard-*; }
		`
	s.run(functions+"shard 1 100; shard 2 100; merge; test -f merged/summary.md", 0)
	if out := s.run(functions+"shard 1 200; merge", 2); !strings.Contains(out, "is missing from the campaign whose first") {
		t.Errorf("the merge says:\n%s", out)
	}
	s.run("test ! -e merged/summary.md", 0)
	s.run(functions+"shard 2 200; merge", 0)
}

// schedulers stand in for Kubernetes and Slurm, with two shards. As in Kubernetes, a Job that exists does not run again.
const schedulers = `
	field() { sed -n "s/^ *$1: \"\{0,1\}\([^\" ]*\).*/\1/p" deploy/kubernetes.yaml | head -1; }
	pod() { # the number of the Job in the file
		sed -n 's/^ *command: .bash, -c, "\(.*\)".$/\1/p' deploy/kubernetes.yaml | sed -n "$1{s|/gyre/||;s| /campaign| campaign|;p}" |
			GYRE_SHARDS=2 GYRE_SEED=$(field GYRE_SEED) bash
	}
	kubectl() {
		case $* in
		delete\ jobs\ *) rm -f gyre-campaign gyre-merge ;;
		*part=campaign) [ -f gyre-campaign ] || for i in 0 1; do
				JOB_COMPLETION_INDEX=$i GYRE_RUN=$$ GYRE_OUT=campaign/shard-$i pod 1 && echo Complete || echo Failed
			done >gyre-campaign ;;
		*part=merge) [ -f gyre-merge ] || { GYRE_OUT=campaign/merged pod 2 && echo Complete || echo Failed; } >gyre-merge ;;
		get* | logs*) cat "${2#job/}" ;;
		wait*) grep -q Complete "${2#job/}" ;;
		*) return 2 ;;
		esac
	}
	sbatch() {
		[ "$1" = --parsable ] || { GYRE=gyre GYRE_SHARDS=2 bash -c "$3"; return; }
		for i in 0 1; do
			GYRE=gyre SLURM_ARRAY_JOB_ID=$$ SLURM_ARRAY_TASK_ID=$i SLURM_ARRAY_TASK_COUNT=2 bash "$2" >&2 || true
		done
		echo $$
	}
	go() { :; }
	sleep() { exit 9; }
	instructions() { awk '/^#   /{print substr($0, 5); seen = 1; next} seen{exit}' "$1"; }
`

func TestInstructionsForClustersCanBeFollowedAgain(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the script for many shards")
	for _, file := range []string{"kubernetes.yaml", "slurm.sbatch"} {
		s := newCluster(t)
		follow := clusterVariables + "model" + schedulers + `eval "$(instructions deploy/` + file + `)"`
		s.run(follow, 0)
		s.run("grep '2 shards found nothing new' campaign/merged/summary.md", 0)
		s.run(`sed -i 's/GYRE_SEED: "/&5/' deploy/kubernetes.yaml`, 0)
		s.run("export CODE=3\n"+follow+" || exit 1", 1)
		s.run("grep -x 'code 3' campaign/merged/summary.md", 0)
	}
}

// fakeGH has the artifacts of each night in a directory below "artifacts", and their list in the file "runs".
const fakeGH = `#!/bin/sh
	case $2 in
	list) cat "$TOP/runs" ;;
	download) test -d "$TOP/artifacts/$3" && mkdir -p "$5" && cp -R "$TOP/artifacts/$3/." "$5" ;;
	esac`

func TestCancelledNightsForgetNoFinding(t *testing.T) {
	// Every file still fails, and a merge copies the files that it is given.
	s := newShell(t, `case $1:$2 in
		replay:--json) echo '{"replay":"as recorded","state":"new"}' ;;
		replay:*) echo >campaign/summary.md; exit 1 ;;
		corpus:merge) [ ! -f "$5" ] || cp "$5" "$4" ;;
		esac`)
	if err := errors.Join(os.CopyFS(s.dir+"/.ci", os.DirFS("../.ci")), os.WriteFile(s.dir+"/bin/gh", []byte(fakeGH), 0o777)); err != nil {
		t.Fatal(err)
	}
	s.run(`save() { mkdir -p "${1%/*}"; echo "$2" >"$1"; }
		printf '%s\n' '6 cancelled' '5 cancelled' '4 cancelled' '3 failure' '2 failure' '1 failure' >runs
		save artifacts/5/shard-1/found/unmerged.trace
		save artifacts/4/nightly/found/half-merged.trace
		save artifacts/3/shard-1/found/merge-never-ran.trace
		save artifacts/2/nightly/found/merged.trace
		save artifacts/1/nightly/found/fixed-since.trace
		save shards/shard-1/found/campaign.journal '"ended"'`, 0)

	var workflow struct {
		Jobs map[string]struct{ Steps []step }
	}
	readYAML(t, "../.github/workflows/nightly.yml", &workflow)
	j := newJob(t, s.dir, map[string]string{"PATH": s.dir + "/bin:" + os.Getenv("PATH"), "TOP": s.dir, "GYRE": "gyre"})
	j.runSteps(workflow.Jobs["merge"].Steps)
	j.expect(1, "the night 6 has nothing to download")
	const want = "half-merged.trace merge-never-ran.trace merged.trace unmerged.trace\n"
	if got := s.run("cd campaign/found; echo *", 0); got != want {
		t.Errorf("the night passes on %q, want %q", got, want)
	}
}
