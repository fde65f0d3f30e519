package world

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/proctree"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// The runs compete for the CPUs, so their processes are scheduled differently each time.
func TestHostsWithChildrenReproduceExactly(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	dir := programtest.Toy(t)
	parts := []string{
		"family races", "parent", "become", "family talks", "family ends", "family late", "family shells", "family reaps",
	}
	for _, part := range parts {
		t.Run(part, func(t *testing.T) {
			p, err := scenario.Parse(filepath.Join(dir, "test.txt"), "host n1 runs ./toy "+part+"\nsettle 2h")
			if err != nil {
				t.Fatal(err)
			}
			log, out := new(RunLog), &outputLog{}
			first, err := Run(t.Context(), p, nil, log, out)
			if err != nil || first.Violation != nil || !slices.Contains(out.lines, "1 exit status 0") {
				t.Fatalf("%v, %+v\n%s", err, first, strings.Join(out.lines, "\n"))
			}
			var runs sync.WaitGroup
			for range 4 {
				runs.Go(func() {
					if where, err := log.Again(runner(t), p.Clone(), first); where != "" || err != nil {
						t.Errorf("%v\n%s", err, where)
					}
				})
			}
			runs.Wait()
		})
	}
}

// runScript runs a shell script five times on a host, with the toy as $0.
func runScript(t *testing.T, script, expectations string) (*expect.Outcome, []string) {
	t.Helper()
	text := fmt.Sprintf("client c runs ./toy family script '%s'\nsettle 1m\n%s", script, expectations)
	return runScenario(t, programtest.Toy(t), text)
}

func TestShellThatIsPreemptedWhileItReapsDoesNotCountAsBlocked(t *testing.T) {
	longtest.BeforeMerge(t, "it looks up thousands of names in /proc")
	o, lines := runScript(t, `for i in 1 2 3; do $0 family "is slow to reap"; done | wc -l`, "expect says done")
	if o.Violation != nil || o.Undecided != "" || !strings.HasPrefix(lines[4], `1 "3" <nil>`) {
		t.Errorf("violation %v, undecided %q, output %q", o.Violation, o.Undecided, lines)
	}
}

func TestProgramThatAShellExecsAtOnceKeepsItsPID(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	for range 4 {
		_, lines := runScript(t, `exec $0 family "names its pid"`, "")
		for _, line := range lines[:5] {
			var own, parents string
			if _, err := fmt.Sscanf(line, "1 %q <nil> %s", &own, &parents); err != nil || own != parents {
				t.Fatalf("the child and its parent should print the same PID: %s", line)
			}
		}
	}
}

func TestNativeChildThatSleepsInRealTimeIsNamedAndNoProgramIsBlamed(t *testing.T) {
	const why = "sleep on c sleeps in real time, since Gyre has not built it"
	o, _ := runScript(t, "/bin/sleep 1000", "expect says done")
	if o.Violation != nil || !strings.HasPrefix(o.Undecided, why) || !strings.Contains(o.Undecided, "expect says done") {
		t.Errorf("violation %v, undecided %q", o.Violation, o.Undecided)
	}
	o, _ = runScript(t, "/bin/sleep 1000 >&- &", "")
	if o.Undecided != "" || !slices.Contains(cli.NoteTexts(o.Unjudged), why+", so the run may not reproduce") {
		t.Errorf("in the background: undecided %q, notes %q", o.Undecided, o.Unjudged)
	}
	if o, _ = runScript(t, "sleep 1000", "expect says done"); o.Violation == nil {
		t.Errorf("a sleep in virtual time has hidden the violation: %q", o.Undecided)
	}
}

// The symptom of a violation has the line that was printed, which here differs in each run.
func TestViolationThatANativeChildCausesByChanceIsNoVerdict(t *testing.T) {
	o, _ := runScript(t, "echo drew $(tr -dc g-z </dev/urandom | head -c 20) >&2", "expect never drew")
	if o.Violation != nil || o.UndecidedKind != "unconfirmed" {
		t.Errorf("violation %v, undecided %q", o.Violation, o.Undecided)
	}
}

func TestCrashKillsAndReapsDaemons(t *testing.T) {
	dir := programtest.Toy(t)
	before := len(proctree.List(os.Getpid()))
	_, lines := runScenario(t, dir, "host n1 runs ./toy daemon\n1s crash n1 for=1s\nsettle 1s")
	if locked := `1 "locked\n" <nil>`; !slices.Equal(lines, []string{locked, locked}) {
		t.Errorf("the program should get the lock in both of its lives: %q", lines)
	}
	if after := proctree.List(os.Getpid()); len(after) > before {
		t.Errorf("%d processes before the run, and after it: %+v", before, after)
	}
}

func TestHostHasADefaultRoute(t *testing.T) {
	_, lines := runScenario(t, programtest.Toy(t), "client a,b runs ./toy route\nsettle 1s")
	if !slices.Contains(lines, "2 [10.0.0.2/8] <nil>") {
		t.Errorf("%q", lines)
	}
}

// Without the cancellation, these runs would not end within the test's time limit.
func TestCancellationEndsAStepThatIsStuck(t *testing.T) {
	longtest.BeforeMerge(t, "it lets programs spin")
	dir := programtest.Toy(t)
	defer func(d time.Duration) { stepTimeout = d }(stepTimeout)
	stepTimeout = time.Hour
	for _, part := range []string{"spin", "busy-child"} {
		p, err := scenario.Parse(filepath.Join(dir, "test.txt"), "host n1 runs ./toy "+part+"\nsettle 1m")
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		if _, err := Run(ctx, p, nil); !errors.Is(err, ErrCanceled) {
			t.Errorf("%s: %v", part, err)
		}
		cancel()
	}
}

func TestTellDoesNotWaitForAProgramThatNeverReads(t *testing.T) {
	tell := "1s tell n1 [" + strings.Repeat("1,", 10_000) + "1]\n"
	o, _ := runScenario(t, programtest.Toy(t), "host n1 runs ./toy serve\n"+strings.Repeat(tell, 100)+"settle 1s")
	if o.Violation != nil {
		t.Error(o.Violation)
	}
}

// A program that has started a child asks the simulator to connect it to its own machine. A native child is no node of
// the simulation, so there may be no other program to refuse the dial.
func TestDialToOwnMachineIsRefusedAfterANativeChild(t *testing.T) {
	for _, address := range []string{"c:7000", "localhost:7000"} {
		t.Run(address, func(t *testing.T) {
			o, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy knock "+address+"\nsettle 1s")
			if all := strings.Join(lines, "\n"); o.Violation != nil || !strings.Contains(all, "connection refused") {
				t.Errorf("violation %v, output:\n%s", o.Violation, all)
			}
		})
	}
}

func TestListenerIsSearchedOnTheOwnMachineFirst(t *testing.T) {
	const anywhere, a, b, c, childOfB = 0, 1, 2, 3, 4
	w := newStubWorld(t, programtest.TwoServers)
	w.addChild("b")
	for id, port := range map[sim.NodeID]uint64{a: 80, childOfB: 80, b: 81, c: 82} {
		w.hosts[id-1].proc.ports[port] = true
	}
	w.Crash(c)
	for _, x := range []struct {
		caller, machine sim.NodeID
		port            uint64
		found, fallback sim.NodeID
	}{
		{b, anywhere, 80, childOfB, childOfB},
		{b, a, 80, a, a},
		{a, anywhere, 80, childOfB, childOfB},
		{a, b, 99, 0, b},
		{a, c, 82, 0, c},
		{a, anywhere, 99, 0, b},
		{b, b, 81, 0, childOfB},
		{a, a, 80, 0, a},
	} {
		found, fallback := w.findListener(w.hosts[x.caller-1].proc, x.machine, x.port)
		if found != x.found || fallback != x.fallback {
			t.Errorf("%+v: found %d, fallback %d", x, found, fallback)
		}
	}
}

func TestChildrenShareTheFateOfTheirMachine(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	first, second, other := w.addChild("a"), w.addChild("a"), w.addChild("b")
	got := []int{w.host("a").proc.number(), first.proc.number(), second.proc.number()}
	if !slices.Equal(got, []int{0, 1, 2}) {
		t.Errorf("the programs of a have the numbers %v", got)
	}
	for _, cut := range []bool{true, false} {
		if cut {
			w.Cut(1, 2)
		} else {
			w.Mend(1, 2)
		}
		w.advance("0s")
		for _, pair := range [][2]sim.NodeID{{first.id, 2}, {second.id, other.id}, {1, other.id}} {
			if w.network.IsCut(pair[0], pair[1]) != cut || w.network.IsCut(pair[1], pair[0]) || w.network.Separated(pair[0], 3) {
				t.Errorf("link %v, cut: %t", pair, cut)
			}
		}
	}
	programtest.WantList(t, "trace", w.trace, "0s a cut; 0s a mend")

	w.Crash(first.id)
	w.advance("1s")
	programtest.WantList(t, "the end of a child wakes its parent and sibling", w.received, "0s a wakes up; 0s a wakes up")
	w.Crash(1)
	if w.advance("2s"); w.Up(second.id) || !w.Up(other.id) {
		t.Errorf("after a crash of a, its child is up: %t, and that of b: %t", w.Up(second.id), w.Up(other.id))
	}
}

func TestObserversSeeMachinesInPlaceOfChildren(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	child := w.addChild("b").id
	log := new(RunLog)
	m := machineObserver{w.world, log}
	for _, id := range []sim.NodeID{1, child} {
		at := sim.Stamp{Node: id}
		m.Input(at, &sim.Input[Message]{Kind: sim.Deliver, From: child})
		m.Input(at, &sim.Input[Message]{Kind: sim.Command})
		m.Input(at, &sim.Input[Message]{Kind: sim.Command, Msg: Message{Kind: Signal, Text: "15"}})
		m.Effect(at, &sim.Effect[Message]{Kind: sim.Arm, After: sim.Second})
		m.Effect(at, &sim.Effect[Message]{Kind: sim.Note, Msg: Message{Kind: Output, Text: "hi"}})
		m.Effect(at, &sim.Effect[Message]{Kind: sim.Note, Msg: Message{Kind: Exit, Text: "ended"}})
	}
	var seen []string
	for i := range log.events {
		seen = append(seen, log.events[i].format(w.plan.Cast()))
	}
	programtest.WantList(t, "events", seen, "0s a receives (b); 0s a is told signal 15; 0s a sets a timer for 1s; "+
		"0s a reports | hi; 0s a reports ended; 0s b reports | hi")
}

func TestSignalsThatCannotBeCaughtActOnTheHost(t *testing.T) {
	const sigTerm = 15
	for _, c := range []struct {
		signals     []int
		told, trace string
	}{
		{[]int{0}, "", ""},
		{[]int{sigTerm}, "0s a signal 15", ""},
		{[]int{sigKill, sigKill}, "", "0s a crash"},
		{[]int{sigCont}, "0s a signal 18", ""},
		{[]int{sigStop, sigTerm}, "", "0s a pause"},
		{[]int{sigStop, sigCont}, "0s a signal 18", "0s a pause; 0s a resume"},
	} {
		w := newStubWorld(t, programtest.TwoServers)
		for _, signal := range c.signals {
			w.deliverSignal(1, signal)
		}
		w.advance("1s")
		programtest.WantList(t, "input", w.received, c.told)
		programtest.WantList(t, "trace", w.trace, c.trace)
	}
}
