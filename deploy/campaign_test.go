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
		list) exit ;;
		corpus) exec '`+realGyre(t)+`' "$@" ;;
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
				s.run("grep '<error .*' merged/junit.xml && grep 'the shard in shard' merged/summary.md", 0)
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

// newCluster returns a shell whose directory has the files for campaigns, and searchingGyre with the real merge.
func newCluster(t *testing.T) shell {
	s := newShell(t, `[ "$1" != corpus ] || exec '`+realGyre(t)+`' "$@"; `+searchingGyre)
	if err := errors.Join(os.CopyFS(s.dir+"/deploy", os.DirFS(".")), os.CopyFS(s.dir+"/.ci", os.DirFS("../.ci"))); err != nil {
		t.Fatal(err)
	}
	return s
}

// clusterVariables are those of searchingGyre. The name of the subject follows.
const clusterVariables = "mkdir -p corpus; export GYRE=gyre GYRE_ALGORITHM=reference GYRE_TARGET=kv.txt GYRE_SUBJECT="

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
			{"GYRE_SEED=10 merge shard-*", 2, "but the first seed is 10"}, // No shard of the next campaign has started.
			{"GYRE_RUN=8 merge shard-*", 2, "but the run is 8"},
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
	s.run("grep 'no verdict' merged/summary.md", 0)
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
		s.run("grep 'without a verdict' campaign/merged/summary.md", 0)
	}
}
