package program

import (
	"path/filepath"
	"testing"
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
		wantError(t, c.want, err, "")
		for i := range files {
			files[i] = filepath.Base(files[i])
		}
		wantList(t, "files", files, c.want)
	}
}

func TestWhichFindingsBelongToAScenario(t *testing.T) {
	p := newProject(t)
	p.write("other/kv.txt", kvScenario)
	c := p.campaign()
	for _, x := range []struct {
		name, text string
		want       bool
	}{
		{"kv.txt", kvScenario, false},
		{"a.txt", "scenario kv.txt\nhost x runs ./x\nsettle 1s", true},
		{"a.txt", "scenario other/kv.txt\n" + kvScenario, false},
		{"a.txt", "scenario gone/kv.txt\nhost x runs ./x\nsettle 1s", true},
		{"a.txt", "scenario gone/queue.txt\n" + kvScenario, false},
		{"kv-found.txt", "host x runs ./x\nsettle 1s", true},
		{"queue-found.txt", kvScenario, false},
		{"a.txt", kvScenario, true},
		{"a.txt", kvScenario + "expect never WORSE", false},
		{"a.txt", kvScenario + "client c runs ./kv", false},
	} {
		plan, err := Parse(p.path(x.name), x.text)
		if err != nil || c.isOwnFinding(plan) != x.want {
			t.Errorf("%s with %q: %v; want %t", x.name, x.text, err, x.want)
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
		base, old := mustParse(t, hosts+c.scenario), mustParse(t, hosts+"seed 9\n"+c.finding)
		base.checked, base.collectAll = true, true
		s := &savedFinding{plan: old, runnable: true}
		(&Campaign{Search: Search{Base: base}}).adaptToScenario(s)
		if s.misfit != c.misfit || s.runnable != (c.misfit != forbidden) {
			t.Errorf("%q in %q: runnable: %t, misfit %q, want %q", c.finding, c.scenario, s.runnable, s.misfit, c.misfit)
		}
		if p := s.plan; p.Seed != 9 || p.Clock != old.Clock || p.collectAll || p.checked == old.hasDirective("upgrade") {
			t.Errorf("%q in %q has become %+v", c.finding, c.scenario, p)
		}
	}
}
