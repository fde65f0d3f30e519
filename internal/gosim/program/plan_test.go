package program

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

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
	p, err := Parse("kv.txt", example)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(example, p.String()); diff != "" {
		t.Error(diff)
	}
	s := Search{Base: p, ops: []Op{{"c1", "put", 9}}}
	for seed := range sim.Seed(200) {
		text := s.generatePlan(seed).String()
		again, err := Parse("kv.txt", text)
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		if diff := cmp.Diff(text, again.String()); diff != "" {
			t.Fatalf("seed %d: %s", seed, diff)
		}
	}
}

func TestRealRecognizesProgramScenarios(t *testing.T) {
	for text, want := range map[string]bool{
		"# a story\n\nhost n1 runs ./kv":           true,
		"date 2027-01-31\nhost n1 runs ./kv":       true,
		"seed 3\nlink a<->b latency=1s\nclient c":  true,
		"role leader says x":                       true,
		"files testdata":                           true,
		"seed 3\ncluster controllers=3\nhost r1 s": false,
		"service s\nhost r1 s":                     false,
		"settle 1m":                                false,
		"":                                         false,
	} {
		if Real(text) != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}

func TestParseErrorsNameLineAndCause(t *testing.T) {
	const head = "host n1,n2 runs ./kv\n"
	for _, c := range []struct{ text, want string }{
		{"settle 1m", "no host"},
		{head, "no settle"},
		{"host n1 ./kv\nsettle 1m", "a.txt:1: host: write host NODES [at TIME] [every SPAN] runs COMMAND"},
		{head + "host n1 runs ./kv", `a.txt:2: the name "n1" is empty or taken`},
		{head + "client c every runs ./kv", "a.txt:2: client: write"},
		{head + `client c runs ./kv "x`, "unterminated quote"},
		{head + "link n1->n3 latency=1s", `a.txt:2: there is no host "n3" (have n1, n2)`},
		{head + "10s crash n9", `a.txt:2: crash: there is no host "n9"`},
		{head + "10s overload n1 x=3", `a.txt:2: unknown directive "overload" (have crash, `},
		{head + "10s crash n1\n5s crash n2", "a.txt:3: 5s is earlier than the previous directive (10s)"},
		{head + "crash n1", `a.txt:2: "crash" is neither a time (write 5s crash n1) nor`},
		{head + "client c runs A=b", "a.txt:2: no program in: A=b"},
		{head + "role n1 says x", `a.txt:2: role: the name "n1" is empty or taken`},
		{head + "date today", "a.txt:2: date: write date 2026-12-31"},
		{head + "expect never (", "missing closing )"},
		{head + "expect something", "a.txt:2: expect: write one of: never REGEXP, says REGEXP,"},
	} {
		if _, err := Parse("a.txt", c.text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: want %q, have %v", c.text, c.want, err)
		}
	}
}

// A history is a line for each thing that a client prints: the time in ms, the client, the words.
func TestLinearizabilityOfHistories(t *testing.T) {
	for _, c := range []struct{ name, history, wrong string }{
		{"one after the other", "1 a call put x 5, 2 a return, 3 b call get x, 4 b return 5", ""},
		{"nothing is there yet", "1 a call get x, 2 a return", ""},
		{"a stale answer", "1 a call put x 5, 2 a return, 3 b call get x, 4 b return", "returned \"\""},
		{"at the same time, either is right", "1 a call put x 5, 2 b call get x, 3 b return, 4 a return", ""},
		{"at one moment, either is right", "1 a call put x 5, 3 a return, 3 b call get x, 4 b return", ""},
		{"a lost write may take effect later", "1 a call put x 5, 2 b call get x, 3 b return, " +
			"9 b call get x, 10 b return 5", ""},
		{"but only once", "1 a call put x 5, 2 b call get x, 3 b return 5, 4 c call put x 6, 5 c return, " +
			"6 b call get x, 7 b return 5", "returned \"5\""},
		{"keys are apart", "1 a call put x 5, 2 a return, 3 b call get y, 4 b return", ""},
	} {
		h := parseHistory(t, c.history)
		wrong, decided := h.firstViolation()
		if !decided || (wrong != nil) != (c.wrong != "") || wrong != nil && !strings.Contains(wrong.String(), c.wrong) {
			t.Errorf("%s: %v, decided: %v", c.name, wrong, decided)
		}
	}
}

// parseHistory builds a history from comma-separated entries of the form "MILLISECONDS CLIENT LINE".
func parseHistory(t *testing.T, text string) *history {
	clients := map[string]*process{}
	h := &history{open: map[*process]int{}}
	for line := range strings.SplitSeq(text, ", ") {
		words := strings.SplitN(line, " ", 3)
		if clients[words[1]] == nil {
			clients[words[1]] = &process{}
		}
		at, err := sim.ParseDuration(words[0] + "ms")
		if err != nil {
			t.Fatal(err)
		}
		h.parseLine(words[1], clients[words[1]], sim.Time(at), words[2])
	}
	return h
}

// Of many operations, those are named that contradict each other, and no others.
func TestCounterexampleIsMinimal(t *testing.T) {
	var text strings.Builder
	for i := range 20 {
		fmt.Fprintf(&text, "%d a call put x old%d, %d a return, %d c call get x, %d c return old%d, ", 10*i, i, 10*i+1, 10*i+2,
			10*i+3, i)
	}
	text.WriteString("300 b call put x new, 310 b return, 311 c call get x, 312 c return new, 313 d call get y, 314 d return, ")
	text.WriteString("320 a call get x, 330 a return old19, 340 c call get x, 341 c return new")
	h := parseHistory(t, text.String())
	wrong, _ := h.firstViolation()
	if wrong == nil {
		t.Fatal("nothing is wrong")
	}
	have := strings.Join(formatOperations(minimalCounterexample(h.operations, wrong)), "\n")
	if want := `190ms to 191ms  a  put x "old19"
300ms to 310ms  b  put x "new"
320ms to 330ms  a  get x returned "old19"`; have != want {
		t.Errorf("have\n%s\nwant\n%s", have, want)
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
	p, err := Parse("a.txt", "host n1 runs "+ordinary+"\nsettle 1s")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Run(p); err == nil || !strings.Contains(err.Error(), "would run for real") {
		t.Errorf("want an error, have %v", err)
	}
}
