package deploy_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// layout makes the repository "origin". Its module api has an old bug, and needs a workspace, a submodule and an ignored
// file that is generated. The script expects the test with that bug in $TOP/count_test.go.
const layout = `git init -q -b main lib; cd lib
	printf 'module lib\ngo 1.26\n' >go.mod; printf 'package lib\nconst One = 1\n' >lib.go
	git add -A; git commit -qm lib
	git init -q -b master ../origin; cd ../origin
	git submodule -q add "$TOP/lib" lib; mkdir api; printf 'go 1.26\nuse ./api\nuse ./lib\n' >go.work
	printf 'module api\ngo 1.26\n' >api/go.mod; cp ../count_test.go api; echo step.go >.gitignore
	printf 'package api\nimport "lib"\nconst step = lib.One\n' >api/step.in; cp api/step.in api/step.go
	gyre init api; printf 'lint: {script: [make]}\n' >.gitlab-ci.yml; gyre init api
	git add -A; git commit -qm base; git checkout -qb topic; echo '// A remark.' >>api/count_test.go; git commit -qam change`

const countTest = `package api

//go:generate cp step.in step.go

import (
	"sync"
	"sync/atomic"
	"testing"
)

func TestCount(t *testing.T) {
	var n atomic.Int32
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { n.Store(n.Load() + step) })
	}
	wg.Wait()
	if n.Load() != 2 {
		t.Error("an update is lost")
	}
}
`

func TestWorkflowsOfInitRunInAShallowCloneOfTheirRepository(t *testing.T) {
	longtest.AtNight(t, "it builds Gyre, and runs it on a change and on its base")
	s := newRepositories(t)
	goCommand, err := exec.LookPath("go")
	check.Must(t, err)
	s.run("rm -rf origin bin/go", 0)
	if out, err := exec.Command("go", "build", "-o", s.dir+"/bin/gyre", "gyre/cmd/gyre").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	installs := `#!/bin/sh
		[ "$1" = install ] || exec '` + goCommand + `' "$@"
		mkdir -p "$GOBIN" && cp "$TOP/bin/gyre" "$GOBIN"`
	check.Must(t, os.WriteFile(s.dir+"/bin/go", []byte(installs), 0o777))
	check.Must(t, os.WriteFile(s.dir+"/count_test.go", []byte(countTest), 0o666))
	s.run("git config --global user.name a; git config --global user.email a@example.com\n"+
		"git config --global protocol.file.allow always\n"+layout, 0)
	checkOut := func() *job {
		s.run(`rm -rf clone; git clone -q --depth 1 --recurse-submodules --branch topic "file://$TOP/origin" clone`, 0)
		env := map[string]string{}
		for _, entry := range os.Environ() { // The real Gyre needs the caches of Go.
			if name, value, _ := strings.Cut(entry, "="); !strings.HasPrefix(name, "GITHUB_") {
				env[name] = value
			}
		}
		env["PATH"], env["TOP"], env["GOFLAGS"] = s.dir+"/bin:"+env["PATH"], s.dir, " "
		return newJob(t, s.dir+"/clone", env)
	}

	j := checkOut()
	j.context["github.event_name"], j.context["github.base_ref"] = "pull_request", "master"
	j.runWorkflow(j.workspace+"/.github/workflows/gyre-test.yml", "file://"+s.dir+"/gyre")
	j.expect(0, "^Findings: 1 pre-existing")

	var pipeline map[string]struct{ Script []string }
	readYAML(t, s.dir+"/origin/.gitlab/gyre-test.yml", &pipeline)
	const installing = 2 // the number of commands that install Gyre
	for branch, code := range map[string]int{"master": 0, "topic": 1} {
		j = checkOut()
		j.env["CI_PROJECT_DIR"], j.env["CI_COMMIT_BRANCH"], j.env["CI_DEFAULT_BRANCH"] = j.workspace, "topic", branch
		j.runScript(step{Run: strings.Join(pipeline["gyre-test"].Script[installing:], "\n")})
		j.expect(code, "an update is lost")
		if _, err := os.Stat(filepath.Join(j.workspace, "gyre.xml")); err != nil {
			t.Error(err)
		}
	}
}
