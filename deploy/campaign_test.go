package deploy_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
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

func TestMergeNeedsEveryShardOfOneCampaign(t *testing.T) {
	s := newShell(t, `echo "$@" >>"$TOP/commands"; echo >"$GYRE_OUT/found/kv.journal"`)
	script, _ := filepath.Abs("campaign")
	for _, subject := range []string{"tests", "programs"} {
		run := func(variables, args string, want int) string {
			t.Helper()
			return s.run(fmt.Sprintf("GYRE_TARGET=kv.txt GYRE_SUBJECT=%s %s bash %s %s", subject, variables, script, args), want)
		}
		shard := func(index int, job string) {
			t.Helper()
			run(fmt.Sprintf("SLURM_ARRAY_TASK_ID=%d SLURM_ARRAY_TASK_COUNT=2 SLURM_ARRAY_JOB_ID=%s GYRE_OUT=%s-%[1]d",
				index, job, subject), "shard", 0)
		}
		merge := func(dirs string, code int, want string) {
			t.Helper()
			if out := run("GYRE_OUT=merged", "merge "+strings.ReplaceAll(dirs, "@", subject), code); !strings.Contains(out, want) {
				t.Errorf("the merge of %s does not say %q:\n%s", dirs, want, out)
			}
		}
		shard(0, "7")
		merge("@-0 @-0", 2, "shard 2 of 2 is missing")
		shard(1, "7")
		merge("@-*", 0, "0 of 2 shards")
		shard(0, "8")
		merge("@-*", 2, "and not of")
	}
	s.run("! grep -e --resume commands", 0) // The second campaign has found a finished one in its directory.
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
