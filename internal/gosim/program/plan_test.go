package program

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/gosim/program/expect"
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
	s := Search{Base: p, ops: []expect.Op{{"c1", "put", 9}}}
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
