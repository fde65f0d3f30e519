package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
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
	longtest.AtNight(t, "it runs the shards of each subject for each kind of cluster")
	cmdtest.NeedSandbox(t)
	shards, merges := clusterCommands(t)
	for _, c := range []struct {
		subject, source, prepare, target, seeds, found string
		merged                                         int // the exit code of the merge
	}{
		{"model", "", "mkdir known", "", "", "", 0},
		{"programs", "programs", `"$GYRE" build -o store .`, "crash.txt", "2", "campaign/shard-*/found/crash-*.txt", command.ExitViolated},
		{"tests", "gotest", "true", "-run Lost .", "40", "campaign/merged/found/testdata/gyre/*/*", command.ExitViolated},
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
			run := func(line string, want int) {
				t.Helper()
				cmd := exec.Command("bash", "-c", line)
				cmd.Dir, cmd.Env = dir, slices.Concat(os.Environ(), []string{
					"GYRE=" + cmdtest.Binary, "GYRE_SUBJECT=" + c.subject, "GYRE_TARGET=" + c.target, "GYRE_SHARDS=2", "GYRE_SEED=1",
					"GYRE_FOR=1h", "GYRE_COUNT=" + c.seeds, "GYRE_ALGORITHM=reference", "GITHUB_STEP_SUMMARY=",
				})
				if c.subject == "model" {
					cmd.Env = append(cmd.Env, "GYRE_FOR=200ms", "GYRE_CORPUS=known") // corpus would need its baseline
				}
				if out, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != want {
					t.Fatalf("%s: exit code %d, want %d\n%s", line, cmd.ProcessState.ExitCode(), want, out)
				}
			}
			run(c.prepare, 0)
			run(shards[0], 0)
			run(merges[0], command.ExitBadUsage) // the second shard has not run
			run(shards[1], 0)
			for _, merge := range merges {
				run(merge, c.merged)
			}
			if files, _ := filepath.Glob(filepath.Join(dir, c.found)); len(files) == 0 {
				t.Errorf("no file matches %s", c.found)
			}
			if c.subject == "programs" { // Started again after a kill, the shard resumes, and by now its finding is known.
				run("cd campaign/shard-1; rm exit-code; sed -i /ended/d found/*.journal", 0)
				run("mkdir corpus; cp "+c.found+" corpus 2>/dev/null; "+shards[1]+" | grep resumed", 0)
				run("grep -x 0 campaign/shard-1/exit-code", 0)
			}
		})
	}
}
