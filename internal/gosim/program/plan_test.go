package program

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

const example = `# kv: a story.

host n1,n2 runs ./kv serve --name {host}
client c1..c4 at 1s every 100ms runs KEY=x ./kv put "a b" {n}
files testdata/files
role leader says (now|again) leading
link n1<->n2 latency=5ms jitter=1ms
date 2027-01-31
seed 7

10s     crash n1 for=4s
14s     stop n2
15s     start n2
20s     cut n2->n1,c1<->n1 for=5s
30s     cut leader->n1
settle 1m

expect never data race
expect says ready
expect rests created|deleted
expect succeeds ./kv status
expect linearizable
`

func TestPlanReadsBack(t *testing.T) {
	p, err := scenario.Parse("kv.txt", example)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(example, p.String()); diff != "" {
		t.Error(diff)
	}
	s := Search{Base: p, ops: []Op{{"c1", "put", 9}}}
	for seed := range sim.Seed(200) {
		text := s.generatePlan(seed).String()
		again, err := scenario.Parse("kv.txt", text)
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		if diff := cmp.Diff(text, again.String()); diff != "" {
			t.Fatalf("seed %d: %s", seed, diff)
		}
	}
}

// What programs print after the last fault, a line or a state each second.
func TestLivelockNeedsRecurringStateAndWork(t *testing.T) {
	for _, c := range []struct{ name, printed, loop string }{
		{"a loop", "created,state 1,deleted,state 0,created,state 1,deleted,state 0,created,state 1,deleted,state 0," +
			"created,state 1", "recurred 3 times, most recently after 4s with: deleted; created"},
		{"too short a loop", "created,state 1,deleted,state 0,created,state 1,deleted,state 0,created,state 1", ""},
		{"progress", "created,state 1,created,state 2,created,state 3,created,state 4,created,state 5", ""},
		{"told again without any work", "created,state 1,state 1,state 1,state 1,state 1", ""},
		{"no state is told", "created,deleted,created,deleted,created,deleted,created,deleted", ""},
	} {
		r := quiescenceCheck{}
		at := sim.Time(0)
		for line := range strings.SplitSeq(c.printed, ",") {
			at = at.Add(sim.Second)
			if strings.HasPrefix(line, "state ") {
				r.addState(at, line)
			} else {
				r.addLine(at, "n1", line)
			}
		}
		if (r.loop != nil) != (c.loop != "") || r.loop != nil && !strings.Contains(r.loop.String(), c.loop) {
			t.Errorf("%s: %v", c.name, r.loop)
		}
	}
}

// A program that was not built for it would run for real, so it is not started.
func TestOrdinaryProgramIsRefused(t *testing.T) {
	ordinary, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	p, err := scenario.Parse("a.txt", "host n1 runs "+ordinary+"\nsettle 1s")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Run(p); err == nil || !strings.Contains(err.Error(), "would run for real") {
		t.Errorf("want an error, have %v", err)
	}
}
