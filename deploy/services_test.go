package deploy_test

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/need"
)

// A service keeps what a CI system keeps between runs, in the files that testdata/gh describes.
type service struct {
	shell
	id  int    // of the current run
	api string // the address of its API for GitLab
}

func newService(t *testing.T, gyre string) *service {
	need.Programs(t, "jq", "curl", "unzip")
	s := &service{shell: newShell(t, gyre)}
	s.run("touch runs; cp '"+checkout+"/deploy/testdata/gh' bin", 0)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /projects/1/pipelines", s.listPipelines)
	mux.HandleFunc("GET /projects/1/pipelines/{run}/jobs", s.listJobs)
	mux.HandleFunc("GET /projects/1/jobs/{job}/artifacts", s.sendArtifacts)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		request := "run list"
		if strings.HasSuffix(r.URL.Path, "/artifacts") {
			request = "run download"
		}
		switch {
		case r.Header.Get("Authorization") != "Bearer the-token":
			w.WriteHeader(http.StatusUnauthorized)
		case s.read("broken") == request:
			w.WriteHeader(http.StatusBadGateway)
		default:
			mux.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	s.api = server.URL
	return s
}

// read returns the text of a file, or "" if there is none.
func (s shell) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(s.dir, name))
	return string(text)
}

func (s *service) listPipelines(w http.ResponseWriter, _ *http.Request) {
	list := []map[string]int{}
	for id := strings.Count(s.read("runs"), "\n"); id > 0; id-- {
		list = append(list, map[string]int{"id": id})
	}
	_ = json.NewEncoder(w).Encode(list)
}

// listJobs lists a job for each artifact. The last digit of its ID is its position in the run.
func (s *service) listJobs(w http.ResponseWriter, r *http.Request) {
	list := []map[string]any{{"id": 0, "name": "shard 9/9"}} // It has been lost, and has no artifacts.
	entries, _ := os.ReadDir(s.dir + "/artifacts/" + r.PathValue("run"))
	for i, e := range entries {
		id := json.Number(fmt.Sprint(r.PathValue("run"), i))
		list = append(list, map[string]any{"id": id, "name": e.Name(), "artifacts_file": struct{}{}})
	}
	_ = json.NewEncoder(w).Encode(list)
}

func (s *service) sendArtifacts(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("job")
	dirs, _ := filepath.Glob(s.dir + "/artifacts/" + id[:len(id)-1] + "/*")
	archive := zip.NewWriter(w)
	_ = archive.AddFS(os.DirFS(dirs[id[len(id)-1]-'0'])) // unzip notices an error.
	_ = archive.Close()
}

// begin completes the last run of a workflow, and begins another. broken is the request that fails meanwhile.
func (s *service) begin(workflow, broken string) {
	if s.id > 0 {
		s.run(fmt.Sprintf(`echo '{"databaseId": %d, "workflow": %q, "event": "schedule", "headBranch": "main", `+
			`"status": "completed"}' >>runs`, s.id, workflow), 0)
	}
	s.id++
	check.Must(s.t, os.WriteFile(s.dir+"/broken", []byte(broken), 0o666))
}

func (s *service) artifacts() string { return fmt.Sprint(s.dir, "/artifacts/", s.id) }

// newJob returns a job of the current run, on a machine of its own.
func (s *service) newJob() *job {
	id := fmt.Sprint(s.id)
	j := newJob(s.t, s.t.TempDir(), map[string]string{
		"PATH": s.dir + "/bin:" + os.Getenv("PATH"), "HOME": s.dir, "HUB": s.dir, "GYRE_BASE": "none", "GYRE_BLAME_TIME": "0",
		"GITHUB_RUN_ID": id, "GITHUB_REPOSITORY": "a/b",
	})
	j.env["GITHUB_RUN_NUMBER"], j.context["github.run_id"], j.context["github.event_name"] = id, id, "schedule"
	j.actions = map[string]func(map[string]string) string{
		"actions/upload-artifact": func(with map[string]string) string {
			return fmt.Sprintf(`mkdir -p %q; [ ! -d %[2]q ] || cp -R %[2]q %[1]q/%[3]q`, s.artifacts(), with["path"], with["name"])
		},
		"actions/download-artifact": func(with map[string]string) string { // A single match gets no directory of its own.
			return fmt.Sprintf(`[ "$(cat "$HUB/broken")" != download-artifact ]; set -- %q/%s; [ $# -gt 1 ] || set -- "$1/."
				mkdir -p %[3]q; cp -R "$@" %[3]q`, s.artifacts(), with["name"]+with["pattern"], with["path"])
		},
	}
	return j
}

// A gitlabJob is a job in a file for GitLab.
type gitlabJob struct {
	When      string
	Parallel  int
	Script    []string
	Cache     []gitlabFiles
	Artifacts gitlabFiles
}

type gitlabFiles struct {
	When  string
	Paths []string
}

// runInGitLab runs a job between restoring and saving its cache, and uploads its artifacts.
func (s *service) runInGitLab(j *job, name string, spec gitlabJob) {
	delete(j.env, "GITHUB_RUN_ID")
	script := fmt.Sprintf(`export CI_API_V4_URL=%s CI_PROJECT_ID=1 CI_PIPELINE_ID=%d CI_PIPELINE_IID=%[2]d CI_JOB_NAME=%s \
		CI_COMMIT_REF_NAME=main CI_PIPELINE_SOURCE=schedule CI_PROJECT_DIR=$PWD CI_JOB_URL=https://example.test/jobs/%[2]d
		`, s.api, s.id, name)
	if spec.Cache != nil {
		script += `mkdir -p "$HUB/cache"; cp -R "$HUB/cache/." .` + "\n"
	}
	j.runScript(step{Run: script + strings.Join(spec.Script, "\n")})
	save := func(files gitlabFiles, to string) {
		if files.When == "always" || j.code == 0 {
			s.run(fmt.Sprintf(`cd %q; mkdir -p %q; for f in %s; do rm -rf %[2]q/"$f"; [ ! -e "$f" ] || cp -R --parents "$f" %[2]q; done`,
				j.workspace, to, strings.Join(files.Paths, " ")), 0)
		}
	}
	for _, cache := range spec.Cache {
		save(cache, s.dir+"/cache")
	}
	save(spec.Artifacts, s.artifacts()+"/"+name)
}
