package deploy_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/testkit/need"
)

// A scheduledWorkflow has the parts of a workflow that decide what its schedules start.
type scheduledWorkflow struct {
	On   struct{ Schedule []struct{ Cron string } }
	Jobs map[string]struct {
		If      string
		Needs   string
		Outputs map[string]string
		Steps   []step
	}
}

// starts reports whether the named job runs for the event of j, if no job fails.
func (w scheduledWorkflow) starts(j *job, name string) bool {
	needs := w.Jobs[name].Needs
	return j.runs(w.Jobs[name].If, needs != "" && !w.starts(j, needs))
}

// scheduledJobs returns "FILE JOB" for each job that a schedule of this repository starts, once for each schedule.
// allJobs is the value of the variable GYRE_ALL_JOBS.
func scheduledJobs(t *testing.T, allJobs string) (jobs []string) {
	files, err := filepath.Glob("../.github/workflows/*.yml")
	if err != nil {
		t.Fatal(err)
	}
	j := &job{context: map[string]string{"github.event_name": "schedule", "vars.GYRE_ALL_JOBS": allJobs}}
	for _, file := range files {
		var w scheduledWorkflow
		readYAML(t, file, &w)
		for _, schedule := range w.On.Schedule {
			j.context["github.event.schedule"] = schedule.Cron
			for name := range w.Jobs {
				if w.starts(j, name) {
					jobs = append(jobs, filepath.Base(file)+" "+name)
				}
			}
		}
	}
	slices.Sort(jobs)
	return jobs
}

// GitHub bills a private copy of the repository for each scheduled job. If this list changes, correct the costs in
// test.yml.
func TestOnlyTheCampaignAndThePropertiesAreScheduledByDefault(t *testing.T) {
	want := []string{"nightly.yml merge", "nightly.yml shard", "test.yml part", "test.yml parts"}
	if diff := cmp.Diff(want, scheduledJobs(t, "")); diff != "" {
		t.Errorf("scheduled jobs (-want +got):\n%s", diff)
	}

	var w scheduledWorkflow
	readYAML(t, "../.github/workflows/test.yml", &w)
	j := &job{context: map[string]string{"github.event_name": "schedule"}}
	for _, s := range w.Jobs["parts"].Steps {
		if s.ID != "" && j.runs(s.If, false) {
			t.Errorf("the step %q of the job parts runs without GYRE_ALL_JOBS", s.ID)
		}
	}
	if names := j.expand(w.Jobs["parts"].Outputs["names"]); names != `["properties"]` {
		t.Errorf("the scheduled parts are %s, want only properties", names)
	}
}

func TestOneVariableSchedulesTheOtherJobs(t *testing.T) {
	jobs := scheduledJobs(t, "true")
	for _, want := range []string{"clusterfuzzlite.yml fuzz", "prune.yml prune", "test.yml smoke"} {
		if !slices.Contains(jobs, want) {
			t.Errorf("GYRE_ALL_JOBS does not schedule %s, only %q", want, jobs)
		}
	}
}

// The cache of actions/setup-go has one key for all jobs, so only the first to finish would ever save one.
func TestNoJobSharesItsCacheOfGo(t *testing.T) {
	files, err := filepath.Glob("../.github/workflows/*.yml")
	if err != nil {
		t.Fatal(err)
	}
	cached := 0
	for _, file := range files {
		var w scheduledWorkflow
		readYAML(t, file, &w)
		for name, job := range w.Jobs {
			for _, s := range job.Steps {
				if strings.HasPrefix(s.Uses, "actions/setup-go@") && s.With["cache"] != "false" {
					t.Errorf("%s, job %s: use ./.github/actions/go, or set cache to false", file, name)
				}
				if s.Uses == goAction {
					cached++
				}
			}
		}
	}
	if cached == 0 {
		t.Error("no job has a cache")
	}

	need.Programs(t, "bash", "date")
	keys := map[string]bool{}
	for _, c := range [][3]string{{"test", "test", ""}, {"test", "part", "a"}, {"test", "part", "b"}, {"night", "test", ""}} {
		j := newJob(t, t.TempDir(), map[string]string{"PATH": os.Getenv("PATH"), "HOME": t.TempDir()})
		j.context["github.workflow"], j.context["github.job"] = c[0], c[1]
		j.runAction("../"+goAction, map[string]string{"part": c[2]})
		j.expect(0)
		keys[j.used["actions/cache"]["key"]] = true
	}
	if len(keys) != 4 {
		t.Errorf("four jobs have the keys %v", keys)
	}
}
