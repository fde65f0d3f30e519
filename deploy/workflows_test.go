package deploy_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// fakeGyre prints its arguments and the merge base, writes the reports, saves two failures and exits with 3.
const fakeGyre = `echo "gyre $(printf '<%s>' "$@") in ${PWD##*/}"
	env | grep the-token
	case $1 in version | build | corpus) exit 0 ;; esac
	while [ $# -gt 0 ]; do
		case $1 in
		--base) echo "merge base: $(git log -1 --format=%s "$(git merge-base HEAD "$2")")" ;;
		--junit | --sarif | --summary) echo "the report" >"$2" ;;
		esac
		shift
	done
	mkdir -p testdata/gyre/TestA
	touch -d tomorrow testdata/gyre/TestA/new kv-found.txt unrelated
	exit 3`

// fakeGo installs fakeGyre, and prints which version of the sources it was given.
const fakeGo = `case $1 in
	env) shift; for name; do echo "/$name"; done ;;
	install) mkdir -p "$GOBIN" && cp "$TOP/fake" "$GOBIN/gyre" && echo "installed $(cat "$3/version")" ;;
	esac`

// newRepositories returns a shell whose directory has two repositories. "gyre" has the action, in the versions v1 and
// v2. "origin" has a pull request; since its fork, both branches have more commits than the first fetch gets.
func newRepositories(t *testing.T) shell {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	s := newShell(t, fakeGyre)
	action, _ := filepath.Abs("../action.yml")
	if err := os.WriteFile(s.dir+"/bin/go", []byte("#!/bin/sh\n"+fakeGo), 0o777); err != nil {
		t.Fatal(err)
	}
	s.run(`mv bin/gyre fake; git init -q -b main gyre; cd gyre; cp '`+action+`' .
		(cd '`+checkout+`'; cp --parents .ci/earlier-nights deploy/night "$TOP/gyre"); ln -s /bin/true ../bin/gh
		for v in v1 v2; do
			echo $v >version; git add .; git -c user.name=a -c user.email=a@example.com commit -qm $v; git tag $v
		done`, 0)
	s.run(`git init -q -b main origin; cd origin
		commit() { printf 'commit %s\ncommitter a <a@example.com> 1 +0000\ndata <<.\n%s\n.\n%b\n' "$@"; }
		{
			commit refs/heads/main root ''; commit refs/heads/main fork ''; commit refs/tags/fork fork 'from refs/heads/main\n'
			commit refs/heads/main a 'from refs/tags/fork\n'; commit refs/pull/1/head b 'from refs/tags/fork\n'
			for i in $(seq 120); do commit refs/heads/main "a$i" ''; commit refs/pull/1/head "b$i" ''; done
			commit refs/pull/1/merge merge 'from refs/heads/main\nmerge refs/pull/1/head\n'
		} | git fast-import --quiet`, 0)
	return s
}

// checkOut makes a shallow clone of a ref of the repository "origin", and returns a job that runs in it.
func (s shell) checkOut(ref string) *job {
	s.run(`rm -rf clone; git init -q clone; cd clone; git remote add origin "file://$TOP/origin"
		git fetch -q --depth 1 origin refs/`+ref+`; git checkout -q FETCH_HEAD
		mkdir -p sub testdata/gyre/TestA; touch -d yesterday testdata/gyre/TestA/old`, 0)
	return newJob(s.t, s.dir+"/clone", map[string]string{"PATH": s.dir + "/bin:" + os.Getenv("PATH"), "HOME": s.dir, "TOP": s.dir})
}

func TestGitHubTemplateSearchesAsTheEventRequires(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the workflow for each event")
	s := newRepositories(t)
	for _, c := range []struct{ event, ref, base, want string }{
		{"pull_request", "pull/1/merge", "main", `<--base><\S+><-race><./...> in clone\nmerge base: a120$`},
		{"pull_request", "pull/1/head", "main", `<--base><\S+><-race><./...> in clone\nmerge base: fork$`},
		{"push", "heads/main", "", `^gyre <test>.*gyre.md><-race><./...> in clone$`},
		{"schedule", "heads/main", "", `gyre.md><--for><1h><--seeds><7000000..7999999><--partial-report><\S+><-race><./...> in clone$`},
	} {
		j := s.checkOut(c.ref)
		j.context["github.event_name"], j.context["github.base_ref"] = c.event, c.base
		j.runTemplate("file://" + s.dir + "/gyre")
		j.expect(3, "^installed v2$", c.want)
		if strings.Contains(j.output, "the-token") {
			t.Errorf("the tests can read the token:\n%s", j.output)
		}
	}
}

func TestGitLabTemplateSearchesAsTheEventRequires(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the workflow for each event")
	s := newRepositories(t)
	var pipeline map[string]struct{ Script []string }
	readYAML(t, "gyre-test-gitlab.yml", &pipeline)
	const installing = 2 // the number of commands that install Gyre
	script := "export CI_PIPELINE_IID=7 CI_PROJECT_DIR=$PWD CI_DEFAULT_BRANCH=main\n" + strings.Join(pipeline["gyre-test"].Script[installing:], "\n")
	script = strings.ReplaceAll(script, "/tmp/gyre", "$TOP/gyre")
	s.run("mv fake bin/gyre", 0)
	const forked = "CI_MERGE_REQUEST_DIFF_BASE_SHA=$(git -C ../origin rev-parse fork) "
	for _, c := range []struct{ ref, variables, want string }{
		{"pull/1/head", forked, `<--base><\S+><./...> in clone\nmerge base: fork\n`},
		{"pull/1/merge", forked + "CI_MERGE_REQUEST_TARGET_BRANCH_SHA=$(git -C ../origin rev-parse main)",
			`<--base><\S+><./...> in clone\nmerge base: a120\n`},
		{"pull/1/head", "CI_COMMIT_BRANCH=topic", `<--base><\S+><./...> in clone\nmerge base: fork\n`},
		{"heads/main", "CI_COMMIT_BRANCH=main", `/clone/gyre.xml><./...> in clone\n`},
		{"heads/main", "CI_PIPELINE_SOURCE=schedule CI_COMMIT_BRANCH=topic", `/clone/gyre.xml><--for><1h><--seeds><7000000..7999999><./...> in clone\n` +
			`gyre <corpus>.*\n.*<--simtest><--for><10m><--seeds><7000000..7999999><./...> in clone\ngyre <corpus>.*\n`},
	} {
		s.checkOut(c.ref)
		if out := s.run("cd clone\n"+c.variables+"\n"+script, 3); !regexp.MustCompile(c.want + "$").MatchString(out) {
			t.Errorf("%s with %q: the output does not end in %q:\n%s", c.ref, c.variables, c.want, out)
		}
	}
}

func TestTemplatesHideNoFailure(t *testing.T) {
	for _, name := range []string{"gyre-test-github.yml", "gyre-test-gitlab.yml", "../action.yml"} {
		text := readYAML(t, name, new(any))
		if waiver := regexp.MustCompile(`--accept|allow_failure|continue-on-error`).FindString(text); waiver != "" {
			t.Errorf("%s has %s", name, waiver)
		}
	}
}

func TestActionKeepsInputsOutOfScriptsAndPinsOtherActions(t *testing.T) {
	var a action
	readYAML(t, "../action.yml", &a)
	for _, s := range a.Runs.Steps {
		if expression.MatchString(s.Run) {
			t.Errorf("%s: the script has an expression; pass it in env", s.Name)
		}
		if s.Run == "" && !regexp.MustCompile(`@[0-9a-f]{40}$`).MatchString(s.Uses) {
			t.Errorf("%s: %s is not pinned to a commit", s.Name, s.Uses)
		}
	}
}

func TestActionInstallsFromTheAddress(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the workflow for each event")
	s := newRepositories(t)
	address, first := "file://"+s.dir+"/gyre", strings.TrimSpace(s.run("git -C gyre rev-parse v1", 0))
	for _, c := range []struct {
		address, ref string
		code         int
		want         string
	}{
		{address, "main", 3, "installed v2"},
		{address, "v1", 3, "installed v1"},
		{address, first, 3, "installed v1"},
		{address, "v3", 128, "v3"},
		{"", "v1", 2, "ref needs the input address"},
	} {
		j := s.checkOut("heads/main")
		j.runAction(s.dir+"/gyre", map[string]string{"address": c.address, "ref": c.ref})
		j.expect(c.code, c.want)
	}
}

func TestActionBuildsProgramsAndPassesWordsUnexpanded(t *testing.T) {
	s := newRepositories(t)
	j := s.checkOut("pull/1/merge")
	j.runAction(s.dir+"/gyre", map[string]string{
		"args": `fuzz 'a b.txt' $HOME *`, "build": "-o kv .\n\n-o 'c d' ./c\n", "directory": "sub", "base": "main",
	})
	j.expect(3, `^gyre <build><-o><kv><\.> in sub\ngyre <build><-o><c d><\./c> in sub\ngyre <fuzz>`,
		regexp.QuoteMeta(`<--build><gyre build -o kv . && gyre build -o c\ d ./c><a b.txt><$HOME><*> in sub`))

	j = s.checkOut("heads/main")
	j.runAction(s.dir+"/gyre", map[string]string{"args": "test 'unfinished"})
	j.expect(1, "quote")
}

func TestActionUploadsReportsAndSavesBuildsAfterAFailure(t *testing.T) {
	s := newRepositories(t)
	j := s.checkOut("heads/main")
	j.runAction(s.dir+"/gyre", nil)
	j.expect(3)
	j.expectUploaded("gyre.xml", "gyre.sarif", "gyre.md", "testdata/gyre/TestA/new", "kv-found.txt")
	if summary := j.take("GITHUB_STEP_SUMMARY"); summary != "the report\n" {
		t.Errorf("the summary of the job is %q", summary)
	}
	for _, name := range []string{"actions/cache/restore", "actions/cache/save"} {
		if have, want := j.used[name]["path"], "/GOCACHE\n/GOMODCACHE\n"+s.dir+"/.cache/gyre"; have != want {
			t.Errorf("%s has the paths %q, want %q", name, have, want)
		}
	}
}

func TestActionUploadsTheFailuresOfASearchThatWasKilled(t *testing.T) {
	s := newRepositories(t)
	s.run(`printf '#!/bin/sh\n[ $1 = version ] && exit\ntouch -d tomorrow kv-found.txt; kill -9 $$\n' >fake`, 0)
	j := s.checkOut("heads/main")
	j.runAction(s.dir+"/gyre", nil)
	j.expectUploaded("kv-found.txt")
}

func TestTemplateRunsTwiceInOneCheckoutAndInAContainer(t *testing.T) {
	s := newRepositories(t)
	s.run(`printf '#!/bin/sh\nexit 127\n' >bin/sudo; chmod +x bin/sudo`, 0)
	j := s.checkOut("heads/main")
	j.context["runner.environment"], j.context["job.container.id"] = "github-hosted", "abc"
	for range 2 {
		j.code = 0
		j.runTemplate("file://" + s.dir + "/gyre")
		j.expect(3)
	}
}

// useCache runs the action with GitHub's cache, whose keys are the lines of the file "caches". The job prints the keys
// that it restores and saves.
func (s shell) useCache(j *job, inputs map[string]string) {
	j.actions = map[string]func(map[string]string) string{
		"actions/cache/restore": func(with map[string]string) string {
			script := fmt.Sprintf(`touch "$TOP/caches"
				! grep -qxF %q "$TOP/caches" || echo cache-hit=true >>"$GITHUB_OUTPUT"`, with["key"])
			if with["lookup-only"] != "true" {
				script += fmt.Sprintf(`; echo "restores $(grep ^%q "$TOP/caches" | tail -1)"`, with["restore-keys"])
			}
			return script
		},
		"actions/cache/save": func(with map[string]string) string {
			return fmt.Sprintf(`echo %q | tee -a "$TOP/caches" | sed 's/^/saves /'`, with["key"])
		},
	}
	j.runAction(s.dir+"/gyre", inputs)
}

func TestSecondUseInAJobKeepsTheBuildsOfTheFirst(t *testing.T) {
	s := newRepositories(t)
	j := s.checkOut("heads/main")
	s.useCache(j, map[string]string{"args": "version"})
	s.useCache(j, map[string]string{"name": "second"})
	j.expect(3, "^saves .*-gyre-test-", "^saves .*-second-")
	check.Equal(t, "restored caches", strings.Count(j.output, "restores "), 1)

	j = s.checkOut("heads/main")
	s.useCache(j, nil)
	j.expect(3, "^restores .*-second-")
}

func TestActionSavesACacheOnlyWhenItsBuildsAreOutOfDate(t *testing.T) {
	s := newRepositories(t)
	s.run(`printf '#!/bin/sh\ncat "$TOP/week"\n' >bin/date; chmod +x bin/date; echo 1 >week
		sed -i '1a [ "$*" != "env GOMOD" ] || exec echo "$TOP/go.mod"' bin/go`, 0)
	for i, c := range []struct {
		change string
		caches int
	}{
		{"", 1}, {"", 1}, {"echo 2 >week", 2}, {"echo new >go.sum", 3}, {"sed -i '1a echo v3' fake", 4}, {"", 4},
	} {
		s.run(c.change, 0)
		j := s.checkOut("heads/main")
		j.context["github.run_id"], j.env["GITHUB_RUN_ID"] = fmt.Sprint(i), fmt.Sprint(i)
		s.useCache(j, nil)
		j.expect(3)
		check.Equal(t, fmt.Sprintf("caches after use %d (%s)", i+1, c.change), strings.Count(s.read("caches"), "\n"), c.caches)
	}
}

func TestNoWorkflowSavesACacheForEachRun(t *testing.T) {
	perRun := regexp.MustCompile(`(?m)^ *key:.*github\.(run_|sha).*`)
	for _, pattern := range []string{"*.yml", "../action.yml", "../.github/workflows/*.yml", "../.github/actions/*/*.yml"} {
		files, err := filepath.Glob(pattern)
		check.Must(t, err)
		for _, name := range files {
			if key := perRun.FindString(readYAML(t, name, new(any))); key != "" {
				t.Errorf("%s has %s", name, key)
			}
		}
	}
}

func TestActionFindsBugsWithTheRealGyre(t *testing.T) {
	longtest.Weekly(t, "it installs Gyre from a clone of this repository")
	root, _ := filepath.Abs("..")
	address := "file://" + root
	// newRealJob returns a job in a clone of a repository that has a copy of the directory.
	newRealJob := func(source string) *job {
		s := newShell(t, "")
		if err := os.CopyFS(s.dir+"/origin", os.DirFS(filepath.Join(root, source))); err != nil {
			t.Fatal(err)
		}
		s.run(`cd origin; rm -rf testdata; git init -q -b main; git add .
			git -c user.name=a -c user.email=a@example.com commit -qm first; git clone -q --depth 1 "file://$PWD" ../clone`, 0)
		env := map[string]string{}
		for _, entry := range os.Environ() {
			if name, value, _ := strings.Cut(entry, "="); !strings.HasPrefix(name, "GITHUB_") {
				env[name] = value
			}
		}
		return newJob(t, s.dir+"/clone", env)
	}

	j := newRealJob("examples/cache")
	j.runTemplate(address)
	j.expect(1, `^gyre .*[0-9a-f]{12}`, "FAIL: TestOnce")
	j.expectUploaded("gyre.xml", "gyre.sarif", "gyre.md", "testdata/gyre/TestOnce/*")

	inputs := map[string]string{
		"address": address, "build": "-o store .", "args": "fuzz crash.txt --seeds 1..5 --stop-at-first",
	}
	j = newRealJob("cmd/gyre/testdata/transcripts/programs")
	j.runAction(root, inputs)
	j.expect(1, `^gyre .*[0-9a-f]{12}`)
	j.expectUploaded("gyre.xml", "gyre.sarif", "gyre.md", "crash-found.txt")

	j = newRealJob("cmd/gyre/testdata/transcripts/programs")
	j.context["github.base_ref"] = "main"
	j.runAction(root, inputs)
	j.expect(0, "pre-existing")
}
