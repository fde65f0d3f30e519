package program

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestPrintedCommandsPassThePathAsOneArgument(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip(err)
	}
	for path, want := range map[string]string{
		"kv.txt": "kv.txt", "my kv's $HOME; `id` *.txt": "my kv's $HOME; `id` *.txt", "-kv.txt": "./-kv.txt", "~a": "~a",
	} {
		out, err := exec.Command("sh", "-c", `gyre() { printf '%s|' "$@"; }; `+RunCommand(path)).Output()
		if err != nil || string(out) != "run|"+want+"|" {
			t.Errorf("%s gives the arguments %s, %v", RunCommand(path), out, err)
		}
	}
}

// A program that writes a file again in place may find it empty. One that replaces the file does not.
func TestRecoverFindsBadCrashStates(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a program for each state of its disk")
	const older = "write:a:1 sync:a sync:. "
	for _, c := range []struct {
		does           string
		states, failed int
	}{
		{older + "again:a:2", 3, 1},
		{older + "write:b:2 sync:b move:b:a", 2, 0},
		{older + "write:b:2 move:b:a", 4, 0}, // ext4 writes the data before the new name
		{older + "fill:a:x", 4, 0},
	} {
		p, err := scenario.Parse(programtest.Toy(t)+"/test.txt", "client c runs ./toy disk {n} "+c.does+
			"\n1s unplug c for=1s\nsettle 1s\nexpect never a=( |$)")
		if err != nil {
			t.Fatal(err)
		}
		runs := 0
		all, err := Recover(t.Context(), p, 100, func() { runs++ })
		if err != nil || len(all) != 1 || all[0].Tried != c.states || !all[0].All || runs < c.states || len(all[0].Failed) != c.failed {
			t.Errorf("%s: want %d of %d states, have %+v, %v", c.does, c.failed, c.states, all, err)
		}
	}
}

func TestCrashStatesOfAStepAreThoseOfItsRichestHost(t *testing.T) {
	o := &expect.Outcome{Losses: []expect.Loss{{Step: 0, States: 5}, {Step: 0, States: 2, Late: true}, {Step: 1, States: 9, Late: true}}}
	for step, want := range []expect.Loss{{States: 5}, {States: 9, Late: true}, {Late: true}} {
		if states, late := crashStateCount(o, step); states != want.States || late != want.Late {
			t.Errorf("step %d: %d states, late: %t; want %+v", step, states, late, want)
		}
	}
}

// A reply is on its way for about a thousandth of the run. The counter that b reads shows whether a's request has taken
// effect, although a has got an error.
func TestSearchLosesRepliesOfARealServer(t *testing.T) {
	dir := programtest.NeedServer(t, "redis-server")
	const hosts = "host r runs redis-server\nclient a at 1s runs ./toy redis r:6379 'INCR n'\n" +
		"client b at 3s runs ./toy redis r:6379 'GET n'\n"
	for rules, want := range map[string]int{"": 2, "faults break on a until 2s\n": 1, "faults crash\n": 0} {
		base, err := scenario.Parse(filepath.Join(dir, "test.txt"), hosts+rules+"settle 5s")
		if err != nil {
			t.Fatal(err)
		}
		s := &Search{Base: base, First: 7}
		if baseline, _ := s.runBaseline(t.Context()); baseline.err != nil {
			t.Fatal(baseline.err)
		}
		lost := map[string]bool{} // the plans of the seeds that may lose a reply have the seed of the baseline run
		for seed := sim.Seed(6); seed < 200; seed += 4 {
			if p := s.generatePlan(seed); p.Seed == s.First {
				lost[p.Timeline()] = true
			}
		}
		if len(lost) != want {
			t.Errorf("%q: want %d faults that lose a reply, have %v", rules, want, lost)
		}
		if want != 1 {
			continue
		}
		_, lines := runScenario(t, dir, s.generatePlan(6).String())
		if all := strings.Join(lines, "\n"); !strings.Contains(all, "connection reset") || !strings.Contains(all, "3 0s: 1") {
			t.Errorf("want a reset connection and a counter of 1, have\n%s", all)
		}
	}
}

// A server that writes files has other times in the baseline, which keeps a journal of them, than in the aimed plans.
func TestSearchAimsAtTheMessagesOfARunWithoutAJournal(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs")
	programtest.NeedSandbox(t)
	base := programtest.MustParse(t, "host n1,n2 runs ./testdata/shelf\n"+
		"client a,b sends testdata/shelf/requests.hurl to http://n1,http://n2\nrounds 4\nsettle 1s")
	base.Bin = t.TempDir()
	if err := base.Build(); err != nil {
		t.Fatal(err)
	}
	s := &Search{Base: base, First: 7, Span: 3 * sim.Second}
	s.learnTraits(t.Context())
	sentIn := func(skipsJournal bool) map[scenario.Sent]bool {
		p, sent := s.generator().Baseline(), map[scenario.Sent]bool{}
		p.Baseline.SkipsJournal = skipsJournal
		if run := s.try(t.Context(), p); run.err != nil {
			t.Fatal(run.err)
		}
		for _, messages := range p.Baseline.Traffic.Sent {
			for _, m := range messages {
				sent[m] = true
			}
		}
		return sent
	}
	sent := sentIn(true)
	if maps.Equal(sent, sentIn(false)) {
		t.Fatal("the journal does not change the times, so this scenario tests nothing")
	}
	if _, err := s.runBaseline(t.Context()); err != nil {
		t.Fatal(err)
	}
	losses := 0
	for seed := s.First; seed < 500; seed++ {
		for _, p := range s.kind().(*programs).aimed(s.generator(), seed) {
			for _, d := range p.Steps {
				if d.Verb != scenario.LoseMessage {
					continue
				}
				losses++
				if !sent[scenario.Sent{From: d.Pairs[0].From, To: d.Pairs[0].To, After: d.At, N: max(d.Count, 1)}] {
					t.Errorf("%s %s aims at no message", d.At, scenario.FormatDirective(&d))
				}
			}
		}
	}
	if losses == 0 {
		t.Error("no plan loses a message")
	}
}

func TestMain(m *testing.M) {
	flag.Parse()
	if longtest.On() {
		// The sandbox has no network. If this fails, the test that needs the module reports it.
		_ = exec.Command("go", "-C", "testdata/asserts", "mod", "download").Run()
	}
	os.Exit(programtest.Main(m))
}

// outputLog collects the output of all programs.
type outputLog struct{ lines []string }

func (p *outputLog) Input(sim.Stamp, *sim.Input[world.Message]) {}

func (p *outputLog) Event(sim.Time, sim.Outside) {}

func (p *outputLog) Effect(s sim.Stamp, e *sim.Effect[world.Message]) {
	if e.Kind == sim.Note {
		p.lines = append(p.lines, fmt.Sprintf("%d %s", s.Node, e.Msg.Text))
	}
}

// runScenario parses and runs a scenario whose programs are in dir. It returns the outcome and every note of the
// programs, prefixed with the number of its host.
func runScenario(t *testing.T, dir, text string) (*expect.Outcome, []string) {
	t.Helper()
	p, err := scenario.Parse(filepath.Join(dir, "test.txt"), text)
	if err != nil {
		t.Fatal(err)
	}
	var out outputLog
	o, err := Run(p, &out)
	if err != nil {
		t.Fatal(err)
	}
	return o, out.lines
}
