package realcode

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/golden"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
	"gyre/sim"
)

// listFiles returns the names and contents of all files under dir.
func listFiles(t *testing.T, dir string) string {
	t.Helper()
	var b strings.Builder
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, path))
		fmt.Fprintf(&b, "-- %s --\n%s\n", path, strings.TrimSpace(string(text)))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(text), 0o666))
		if err != nil {
			t.Fatal(err)
		}
	}
}

// unbuiltProgram returns a program whose files exist but cannot be run, and gives the test an empty cache.
func unbuiltProgram(t *testing.T) Program {
	dir := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", dir)
	t.Setenv("HOME", dir)
	writeFiles(t, dir, map[string]string{"ziti": "one", "operator": "two"})
	return Program{File: filepath.Join(dir, "ziti"), operator: filepath.Join(dir, "operator"), Version: "v1.0.0"}
}

func TestEveryOperatorDirectiveBecomesItsRequests(t *testing.T) {
	s, scenario := staged(plantest.Parse(t, `# all that an operator does
cluster controllers=2 routers=2 spares=1
service web on rtr1
seed 1
set latency=7ms ha=1 scan=1s
version rtr1 ziti-2.1.0
version ctl2 ziti-1.0.0
link ctl1->rtr1 latency=30ms

1s   host web on rtr2
2s   deny web on rtr1
3s   deny web on rtr1
4s   allow web on rtr1
5s   delete web on routers
6s   touch web
7s   touch-identity routers
8s   tunneler-off rtr1
9s   tunneler-on rtr1
10s  transfer ctl2
11s  disconnect rtr1->ctl1
12s  connect rtr1->ctl1
13s  join ctl3
14s  leave ctl2
15s  restart rtr1
16s  restart rtr2 down=9s
17s  cut controllers<->controllers for=1s
40s  retire web on rtr2
settle 2m
`))
	p := s.newProvisioner()
	golden.Check(t, "translation", fmt.Sprintf("%s\ncontrollers %s, spares %s, routers %s, ha %t\n\nsetup:\n%s\n"+
		"requests:\n%s\nskipped:\n%s\n", scenario, p.controllers, p.spares, p.routers, p.ha, encodeRequests(p.setup),
		encodeRequests(s.requests), strings.Join(s.skipped, "\n")))
}

// The steps write the hosts' files before they run any program, so those can be checked without one.
func TestProvisioningWritesTheFilesOfEachHost(t *testing.T) {
	ziti := unbuiltProgram(t)
	p := provisioner{
		ziti: ziti.File, operator: ziti.operator, dir: t.TempDir(), controllers: []string{"ctl1", "ctl2"},
		spares: []string{"ctl3"}, routers: []string{"rtr1"}, ha: true, setup: []Request{allowAll()},
	}
	wantConfigs := func(step string, want ...string) {
		t.Helper()
		for i, config := range want {
			got, err := os.ReadFile(filepath.Join(p.dir, fmt.Sprint("ctl", i+1), "controller.yml"))
			if string(got) != config {
				t.Errorf("after %s, ctl%d has (%v)\n%s", step, i+1, err, got)
			}
		}
	}
	first, second := controllerConfig("ctl1", true), controllerConfig("ctl2", false)
	if p.formCluster() == nil {
		t.Error("formCluster succeeded without a program")
	}
	wantConfigs("formCluster", first, second, controllerConfig("ctl3", false))
	if err := p.enrollRouters(); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without a token: %v", err)
	}
	wantConfigs("enrollRouters with a spare", first, second)
	p.spares = nil
	writeFiles(t, p.dir, map[string]string{"operator/rtr1": "jwt"})
	if p.enrollRouters() == nil {
		t.Error("enrollRouters succeeded without a program")
	}
	wantConfigs("enrollRouters", withLogCompaction(first), withLogCompaction(second))
	var log []byte
	for i, e := range []eventlog.Event{
		{Kind: eventlog.Created, ID: "s1", Name: "web"}, {Kind: eventlog.Updated, ID: "s2", Name: "edited"},
		{Kind: eventlog.Created, ID: "s3"},
	} {
		e.Entity, e.Time, e.Change = "services", startTime, fmt.Sprint(i)
		log = e.Append(log, true)
	}
	writeFiles(t, p.dir, map[string]string{"ctl1/events.log": string(log), "ctl2/events.log": "", "keys/ca": "key"})
	if err := errors.Join(p.finish(), os.RemoveAll(filepath.Join(p.dir, "ctl3"))); err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "provisioned", listFiles(t, p.dir))
	if err := p.finish(); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without event logs: %v", err)
	}
}

const smallStory = "# small: a test.\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 4\nset scan=1s\n\n" +
	"1s touch web\nsettle 1m\n"

func TestFailedProvisioningCachesNothing(t *testing.T) {
	ziti, p := unbuiltProgram(t), plantest.Parse(t, smallStory)
	_, err := RunBoth(p, play.Options{}, ziti, t.TempDir())
	if !strings.HasPrefix(fmt.Sprint(err), "provisioning the cluster: ") {
		t.Errorf("with a program that cannot run: %v", err)
	}
	root, _ := cacheDir("clusters")
	if left, err := os.ReadDir(root); err != nil || len(left) > 0 {
		t.Errorf("the cache has %v (%v)", left, err)
	}
	ziti.operator += "-missing"
	if _, err := RunBoth(p, play.Options{}, ziti, t.TempDir()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without an operator: %v", err)
	}
	p.Voters = 0
	_, err = RunBoth(p, play.Options{}, ziti, t.TempDir())
	if want := p.Name + " has controllers without a vote, which real code cannot run yet"; fmt.Sprint(err) != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// Play gets as far as starting the programs: it copies the cached cluster, writes the stage and runs the model.
func TestPlayStagesACachedClusterAndRunsTheModel(t *testing.T) {
	ziti, p, dir := unbuiltProgram(t), plantest.Parse(t, smallStory), t.TempDir()
	prep := translatePlan(p, ziti).newProvisioner()
	key := sha256.Sum256([]byte("onetwo" + fmt.Sprintln(prep.enrollCommand()) + fmt.Sprintln(prep.controllers,
		prep.spares, prep.routers, prep.setup, withLogCompaction(controllerConfig("", true)),
		routerConfig("", nil, prep.ha))))
	cached, err := cacheDir("clusters", fmt.Sprintf("%x", key[:8]))
	if err != nil {
		t.Fatal(err)
	}
	writeFiles(t, cached, map[string]string{"operator/orders": "of the setup", "rtr1/token": "cached"})
	seed := sim.Seed(9)
	o := play.Options{Algorithm: plantest.Algorithm(t, "ziti-1.0.0"), Seed: &seed, Set: []string{"latency=3ms"}}
	pair, err := RunBoth(p, o, ziti, dir)
	if err == nil || pair == nil {
		t.Fatalf("got %v and %v, want the model's result and an error", pair, err)
	}
	if err := os.Remove(filepath.Join(dir, "ctl1.log")); err != nil {
		t.Error(err)
	}
	got := fmt.Sprintf("seed %d\nmodel: %s\nskipped: %q\nin %s, keeps %s\nsetup:\n%s%s", pair.Seed, pair.Model.Summary(),
		pair.Stage.skipped, pair.Stage.Plan.Dir, pair.Stage.Plan.Keep, encodeRequests(prep.setup), listFiles(t, dir))
	golden.Check(t, "stage", strings.NewReplacer(dir, "DIR", filepath.Dir(ziti.File), "BIN").Replace(got))
}

func TestOutputTailKeepsTheLastNotesOfEachHost(t *testing.T) {
	tail := outputTail{
		plan: &scenario.Plan{Groups: []scenario.Group{{Names: []string{"a", "b"}}}}, lines: map[sim.NodeID][]string{},
	}
	var all []string
	for i := range tailLines + 3 {
		all = append(all, fmt.Sprint(i))
		tail.Effect(sim.Stamp{Node: 2}, &sim.Effect[world.Message]{Kind: sim.Note, Msg: world.Message{Text: all[i]}})
		tail.Effect(sim.Stamp{Node: 1}, &sim.Effect[world.Message]{Kind: sim.Send})
	}
	if a, b := tail.last("a"), tail.last("b"); a != nil || !slices.Equal(b, all[3:]) {
		t.Errorf("a: %q, b: %q", a, b)
	}
}

func TestBuildAllRejectsWhatIsNoCheckout(t *testing.T) {
	ziti, empty, broken := unbuiltProgram(t), t.TempDir(), t.TempDir()
	writeFiles(t, broken, map[string]string{"ziti/main.go": ""})
	// The real go command would leave a process behind that writes telemetry to the temporary home directory.
	if err := os.WriteFile(filepath.Join(empty, "go"), []byte("#!/bin/sh\necho too old >&2\nexit 1\n"),
		0o777); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", empty)
	for _, c := range []struct{ checkouts, want string }{
		{"", "no checkout for all other hosts"},
		{empty, empty + " is not a checkout of OpenZiti"},
		{"rtr1=" + empty, empty + " is not a checkout of OpenZiti"},
		{empty + "/missing", "stat " + empty + "/missing"},
		{ziti.File, "gyre build"},
		{broken, broken + ": go list ./common/version: too old"},
	} {
		if _, err := BuildAll(strings.Fields(c.checkouts)); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q: got %v, want %s", c.checkouts, err, c.want)
		}
	}
}

func TestVersionComesFromTheNewestTag(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("it needs git")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	dir := t.TempDir()
	for _, c := range [][2]string{
		{"init", unknownVersion}, {"commit --allow-empty -m one", unknownVersion}, {"tag v2.1.0-pre2", "v2.1.0"},
		{"commit --allow-empty -m two", "v2.1.0"},
	} {
		args := append([]string{"-C", dir, "-c", "user.name=a", "-c", "user.email=a@example.com"}, strings.Fields(c[0])...)
		if out, err := exec.Command("git", args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if p := (Program{Version: latestTag(dir)}); p.Version != c[1] || p.HasVersion() != (c[1] == "v2.1.0") {
			t.Errorf("after git %s: %s, dated %t", c[0], p.Version, p.HasVersion())
		}
	}
	self, _ := os.Executable()
	if version, err := versionOf(self); version != unknownVersion || err != nil {
		t.Errorf("a binary without a stamp: %q, %v", version, err)
	}
	if _, err := versionOf(dir); err == nil {
		t.Error("a directory has a version")
	}
}

func TestSumCountsChangesOrSpins(t *testing.T) {
	for words, want := range map[string]string{
		"created-router deleted-identity created-router":    "converged: 2 created, 1 deleted",
		strings.Repeat("created-router deleted-router ", 9): "1 spin, up to 8 times, every 200ms",
	} {
		if got := logged(t, words).Summary(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSimilarStoriesOfOneRouterAreMerged(t *testing.T) {
	var stories []Remark
	for _, row := range [][3]string{{"a", "r1", "x"}, {"b", "r1", "x"}, {"c", "r2", "x"}, {"d", "r1", "y"}} {
		s := Remark{Text: row[2]}
		s.Service, s.Router, s.Host = row[0], row[1], row[1]
		stories = addOrMerge(stories, func(other *Remark) bool { return other.Text == s.Text }, s)
	}
	var got []string
	for _, s := range stories {
		got = append(got, s.String())
	}
	if want := []string{"a and 1 more at r1: x", "c at r2: x", "d at r1: y"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
