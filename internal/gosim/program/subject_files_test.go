package program

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/programtest"
)

func TestDirectoryYieldsOnlyFindingsButAFileAnyScenario(t *testing.T) {
	p := newProject(t)
	for name, text := range map[string]string{
		"kv-found.txt": kvScenario, "kv-found-2.txt": kvScenario,
		"sub/header.txt": "# kv: 1s n1: oops\nseed 1\n" + kvScenario,
		"kv-found.md":    kvScenario, "model-found.txt": "cluster ctl=1\n",
	} {
		p.write(name, text)
	}
	for _, c := range []struct {
		paths []string
		want  string
	}{
		{[]string{p.dir, p.path("kv-found.txt")}, "kv-found.txt; kv-found-2.txt; header.txt"},
		{[]string{p.path("kv.txt"), p.path("model-found.txt")}, "kv.txt"},
	} {
		files, err := FindSaved(c.paths)
		programtest.WantError(t, c.want, err, "")
		for i := range files {
			files[i] = filepath.Base(files[i])
		}
		programtest.WantList(t, "files", files, c.want)
	}
}

func TestWhichFindingsBelongToAScenario(t *testing.T) {
	p := newProject(t)
	p.write("other/kv.txt", kvScenario)
	p.write("queue.txt", kvScenario)
	c := p.campaign()
	for _, x := range []struct {
		name, text string
		want       owner
	}{
		{"kv.txt", kvScenario, anotherScenario},
		{"a.txt", "scenario kv.txt\nhost x runs ./x\nsettle 1s", thisScenario},
		{"a.txt", "scenario other/kv.txt\n" + kvScenario, anotherScenario},
		{"a.txt", "scenario gone/kv.txt\nhost x runs ./x\nsettle 1s", thisScenario},
		{"a.txt", "scenario gone/queue.txt\n" + kvScenario, anotherScenario},
		{"a.txt", "scenario gone/store.txt\n" + kvScenario, thisScenario},
		{"store-found.txt", kvScenario, thisScenario},
		{"store-found.txt", kvScenario + "expect never WORSE", noScenario},
		{"kv-found.txt", "host x runs ./x\nsettle 1s", thisScenario},
		{"queue-found.txt", kvScenario, anotherScenario},
		{"a.txt", kvScenario, thisScenario},
		{"a.txt", kvScenario + "expect never WORSE", anotherScenario},
		{"a.txt", kvScenario + "client c runs ./kv", anotherScenario},
	} {
		p.write(x.name, x.text)
		if owner := c.ownerOf(p.path(x.name)); owner != x.want {
			t.Errorf("%s with %q has the owner %d, want %d", x.name, x.text, owner, x.want)
		}
	}
}

func TestSavedFindingMustFitTheEditedScenario(t *testing.T) {
	const hosts, forbidden = "host a,b runs ./kv\n", "the scenario no longer allows its faults"
	for _, c := range []struct{ scenario, finding, misfit string }{
		{"faults crash\nsettle 1s", "1s crash a\nsettle 1s", ""},
		{"faults pause\nsettle 1s", "1s crash a\nsettle 1s", forbidden},
		{"faults pause\n5s crash b\nsettle 1s", "1s crash a\nsettle 1s", ""},
		{"faults pause\n5s unplug b\nsettle 1s", "1s crash a\nsettle 1s", ""},
		{"down 1 of a\nsettle 1s", "settle 1s without=a", ""},
		{"settle 1s", "settle 1s without=a", forbidden},
		{"settle 2s", "settle 1s", "the scenario has changed since it was saved"},
		{"settle 1s", "clock stands\n1s upgrade a ./kv2\nsettle 1s", ""},
	} {
		base, old := programtest.MustParse(t, hosts+c.scenario), programtest.MustParse(t, hosts+"seed 9\n"+c.finding)
		base.Programs.Checked, base.CollectAll = true, true
		s := refit(base, old)
		if s.misfit != c.misfit || s.obsolete != (c.misfit == forbidden) {
			t.Errorf("%q in %q: obsolete: %t, misfit %q, want %q", c.finding, c.scenario, s.obsolete, s.misfit, c.misfit)
		}
		if p := s.Plan; p.Seed != 9 || p.Clock != old.Clock || !p.CollectAll || p.Programs.Checked == old.HasDirective("upgrade") {
			t.Errorf("%q in %q has become %+v", c.finding, c.scenario, p)
		}
	}
}

func remove(t *testing.T, path string) {
	t.Helper()
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
}

// move gives the scenario another path and text.
func (p *project) move(to, text string) {
	remove(p.t, p.path(p.scenario))
	p.scenario = to
	p.write(to, text)
}

func TestFindingsFollowARenamedScenario(t *testing.T) {
	for corpus, orphan := range map[string]string{"": "kv-found.txt", "found": "kv-" + finding.ID(fullLockCause)[:8] + ".txt"} {
		p := newProject(t, restartBug)
		where := func(c *testCampaign) {
			if corpus != "" {
				c.Corpus = p.path(corpus)
			}
		}
		p.fuzz("new: "+lockCause, where)
		p.move("store.txt", kvScenario)
		p.fuzz("still failing: "+lockCause, where)
		p.bugs = nil
		p.move("shop.txt", strings.Replace(kvScenario, "./kv", "./shop", 1))
		p.fuzz("problem: "+oneWord("orphan "+orphan), where)
	}
}

const fullLockCause = "expect never BAD: BAD " + lockCause

func TestFindingsThatAMovedScenarioLeftBehindAreNamed(t *testing.T) {
	p := newProject(t)
	p.write("old/kv-found.txt", savedLock)
	p.write("other/kv-found.txt", savedLock)
	p.write("other/kv.txt", kvScenario)
	for _, args := range [][]string{{"init", "-q"}, {"add", "."}} {
		if out, err := exec.Command("git", append([]string{"-C", p.dir}, args...)...).CombinedOutput(); err != nil {
			t.Skipf("git: %v: %s", err, out)
		}
	}
	p.move("new/kv.txt", kvScenario)
	if r := p.fuzz("problem: orphan-kv-found.txt"); r.Problems[0].Name != p.path("old/kv-found.txt") {
		t.Errorf("%+v", r.Problems)
	}
	p.fuzz("fixed: "+lockCause, func(c *testCampaign) { c.Known = []string{p.path("old")} })
}
