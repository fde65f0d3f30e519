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
// file that is generated. The script expects the test with that bug in $TOP/count_test.go. The branch topic moves the
// submodule on, and the branch bug also adds a new bug.
const layout = `git init -q -b main lib; cd lib
	printf 'module lib\ngo 1.26\n' >go.mod; printf 'package lib\nconst One = 1\n' >lib.go
	git add -A; git commit -qm lib
	git init -q -b master ../origin; cd ../origin
	git submodule -q add "file://$TOP/lib" lib; mkdir api; printf 'go 1.26\nuse ./api\nuse ./lib\n' >go.work
	printf 'module api\ngo 1.26\n' >api/go.mod; cp ../count_test.go api; echo step.go >.gitignore
	printf 'package api\nimport "lib"\nconst step = lib.One\n' >api/step.in; cp api/step.in api/step.go
	printf 'package api\nimport "sync/atomic"\nfunc add(n *atomic.Int32) { n.Add(1) }\n' >api/add.go
	gyre init api; printf 'lint: {script: [make]}\n' >.gitlab-ci.yml; gyre init api
	git add -A; git commit -qm base; git checkout -qb topic; echo '// A remark.' >>api/count_test.go
	echo '// A remark.' >>../lib/lib.go; git -C ../lib commit -qam next; git -C lib pull -q; git commit -qam change
	git checkout -qb bug; sed -i 's/n.Add(1)/n.Store(n.Load() + 1)/' api/add.go; git commit -qam bug`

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

func TestAdd(t *testing.T) {
	var n atomic.Int32
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { add(&n) })
	}
	wg.Wait()
	if n.Load() != 2 {
		t.Error("the sum is wrong")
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
	goCache, err := exec.Command("go", "env", "GOCACHE").Output()
	check.Must(t, err)
	checkOut := func(branch string) *job {
		s.run(`rm -rf clone; git clone -q --depth 1 --recurse-submodules --shallow-submodules --branch `+branch+` "file://$TOP/origin" clone`, 0)
		env := map[string]string{}
		for _, entry := range os.Environ() { // The real Gyre needs the caches of Go.
			if name, value, _ := strings.Cut(entry, "="); !strings.HasPrefix(name, "GITHUB_") {
				env[name] = value
			}
		}
		env["PATH"], env["TOP"], env["GOFLAGS"] = s.dir+"/bin:"+env["PATH"], s.dir, " "
		env["GIT_ALLOW_PROTOCOL"], env["GYRE_BLAME_TIME"], env["GOCACHE"] = "file", "1h", strings.TrimSpace(string(goCache))
		return newJob(t, s.dir+"/clone", env)
	}

	const onlyOld, newBesideOld = "^Findings: 1 pre-existing", `(?s)^Findings: 1 new, 1 pre-existing.*add.go:3 in add \(1 of 2 hunks`
	for code, c := range []struct{ branch, want string }{{"topic", onlyOld}, {"bug", newBesideOld}} {
		j := checkOut(c.branch)
		j.context["github.event_name"], j.context["github.base_ref"] = "pull_request", "master"
		j.runWorkflow(j.workspace+"/.github/workflows/gyre-test.yml", "file://"+s.dir+"/gyre")
		j.expect(code, c.want)
	}

	var pipeline map[string]struct {
		Script    []string
		Variables map[string]string
	}
	readYAML(t, s.dir+"/origin/.gitlab/gyre-test.yml", &pipeline)
	const installing = 2 // the number of commands that install Gyre
	for _, c := range []struct {
		branch, target, want string
		code                 int
	}{{"topic", "master", onlyOld, 0}, {"bug", "master", newBesideOld, 1}, {"topic", "topic", "^Findings: 1 new$", 1}} {
		j := checkOut(c.branch)
		j.env["CI_PROJECT_DIR"], j.env["CI_COMMIT_BRANCH"], j.env["CI_DEFAULT_BRANCH"] = j.workspace, c.branch, c.target
		for name, value := range pipeline["gyre-test"].Variables {
			j.env[name] = strings.ReplaceAll(value, "$CI_PROJECT_DIR", j.workspace)
		}
		j.runScript(step{Run: `mkdir -p "$GOMODCACHE/lib"; touch "$GOMODCACHE/lib/go.work"`}) // as the installation does
		j.runScript(step{Run: strings.Join(pipeline["gyre-test"].Script[installing:], "\n")})
		j.expect(c.code, c.want)
		if _, err := os.Stat(filepath.Join(j.workspace, "gyre.xml")); err != nil {
			t.Error(err)
		}
	}
}
