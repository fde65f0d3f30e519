package gyretest_test

import (
	"regexp"
	"strings"
	"testing"

	"gyre/gyretest"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/router"
	"gyre/scenarios/generate"
	"gyre/sim"
)

// oneRouter returns the configuration of a short test. Unlike a release, own never stops asking, and so is a storm.
func oneRouter(t *testing.T) gyretest.Hosting {
	return gyretest.Hosting{
		Dir: t.TempDir(), First: 3, Budget: 10, Tolerate: []string{"no-storm"},
		Plans: generate.Config{Routers: 1, Cards: 1},
	}
}

// silent is an Env through which a registry notes nothing.
type silent struct{ hosting.Env }

func (silent) Note(model.Msg) {}

func TestRegistryNeedNotNoteItsStates(t *testing.T) {
	r := runSeeds(t, oneRouter(t), func(release model.Release, env hosting.Env) hosting.Registry {
		return maker(true)(release, silent{env})
	}, "")
	if r.failed {
		t.Errorf("the registry is correct, but: %s", r.text)
	}
}

// credulous is a registry that takes every answer to a create for a confirmation, and never asks again.
type credulous struct{ own }

func (c *credulous) CreateReply(from sim.NodeID, m *model.Msg) {
	c.own.CreateReply(from, &model.Msg{Term: m.Term, Code: model.OK})
}

func TestOneMistakeIsDescribedOnce(t *testing.T) {
	h := oneRouter(t)
	h.Budget = 30
	for _, state := range []string{"new", "still failing"} {
		r := runSeeds(t, h, func(_ model.Release, env hosting.Env) hosting.Registry {
			return &credulous{own{env: silent{env}}}
		}, "")
		for _, part := range []string{
			state + ": A service stays without", "Scenario (", "is too busy for the create", "concludes that rtr1#1 exists",
			"The same cause is likely for", "reproduce ",
		} {
			if n := strings.Count(r.text, part); n != 1 || !r.failed {
				t.Fatalf("failed is %t, and the report has %q %d times:\n%s", r.failed, part, n, r.raw)
			}
		}
		if lines := strings.Count(r.raw, "\n"); lines > 45 {
			t.Errorf("the report has %d lines:\n%s", lines, r.raw)
		}
		for line := range strings.Lines(r.raw) {
			if len(line) > 73 && !strings.Contains(line, h.Dir) {
				t.Errorf("go test would print this line beyond column 80: %s", line)
			}
		}
	}
}

// flawed is the registry of the release, and calls a function before it hosts a terminator.
type flawed struct {
	hosting.Registry
	hosts func() bool // reports whether to go on
}

func (f flawed) Host(key hosting.Key) {
	if f.hosts() {
		f.Registry.Host(key)
	}
}

// timerless is a registry that sets a timer, and leaves Expire to hosting.Base.
type timerless struct{ credulous }

func (t *timerless) Expire(timer uint32) { t.Base.Expire(timer) }

func TestReportNamesMistakesOfProgramming(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several searches")
	with := func(hosts func(hosting.Env) bool) router.Maker {
		return func(release model.Release, env hosting.Env) hosting.Registry {
			return flawed{hosting.New(release, env), func() bool { return hosts(env) }}
		}
	}
	var calls sim.Duration
	for want, maker := range map[string]router.Maker{
		`The registry panics.* negative Repeat count, at report_test.go:\d+\.`: with(func(hosting.Env) bool {
			return strings.Repeat("x", -1) == ""
		}),
		`a global variable.* the registry is not deterministic`: with(func(env hosting.Env) bool {
			calls++
			env.Note(model.Msg{Kind: model.NoteWhy, Aux: uint64(calls)})
			return false
		}),
		`calls Env.Arm, but has no method Expire`: func(_ model.Release, env hosting.Env) hosting.Registry {
			return &timerless{credulous{own{env: env}}}
		},
	} {
		if r := runSeeds(t, oneRouter(t), maker, ""); !r.failed || !regexp.MustCompile(want).MatchString(r.text) {
			t.Errorf("failed is %t, and the report must match %q:\n%s", r.failed, want, r.raw)
		}
	}
}
