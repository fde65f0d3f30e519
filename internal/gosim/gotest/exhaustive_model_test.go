package gotest

import (
	"cmp"
	"encoding/json"
	"flag"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/longtest"
)

var (
	programs     = flag.Int("gyre.programs", 0, "number of random programs (default 200, or 10000 with -gyre.long)")
	firstProgram = flag.Uint64("gyre.program", 0, "seed of the first random program")
)

// compareWithModel searches random programs in the interpreter of testdata/every. The outcomes of the runs must be
// exactly those that the model allows. Unlike dpor.CrossCheck, this trusts neither the log nor the dependence relation.
func compareWithModel(t *testing.T, w runner.Worker, interpreter runner.Test) {
	const maxStates, minOutcomes, maxOutcomes, maxRuns = 3000, 3, 100, 1000
	first, want := *firstProgram, cmp.Or(*programs, longtest.OrAtNight(200, 10_000))
	if night, ok := longtest.NightNumber(); ok { // Each night has other programs.
		first, want = uint64(night)<<20, 2000
	}
	var compared, tooLarge, outcomes, runs, interleavings int
	for seed := first; compared < want && !t.Failed(); seed++ {
		program := randomProgram(rand.New(rand.NewPCG(seed, 0)))
		allowed := modelOutcomes(program, maxStates)
		if len(allowed) < minOutcomes || len(allowed) > maxOutcomes {
			continue
		}
		text, _ := json.Marshal(program)
		w.Args = []string{"-program=" + string(text)}
		r, reached := w.NewSession(interpreter, 0), map[int32]bool{}
		r.Config.Modes &^= overlay.CheckLeaks // a deadlock is an outcome like any other
		found, err := dpor.Search(func(schedule []dpor.Switch) (*dpor.Run, error) {
			run, err := r.Run(schedule)
			reached[outcomeOf(run)] = true
			return run, err
		}, runLimit(&w, maxRuns))
		r.Stop()
		switch {
		case err != nil || found.Failed || found.Gaps != (dpor.Gaps{}):
			t.Errorf("program %d: %v, %+v\n%s", seed, err, found, text)
		case !found.Complete:
			tooLarge++
		case !maps.Equal(reached, allowed):
			t.Errorf("program %d: %d runs reach %d outcomes, and the model has %d\n%s",
				seed, found.Runs, len(reached), len(allowed), text)
		default:
			compared, outcomes = compared+1, outcomes+len(allowed)
			runs, interleavings = runs+found.Runs, interleavings+found.Distinct
		}
	}
	t.Logf("%d programs with %d outcomes: %d runs for %d interleavings; %d more programs were too large",
		compared, outcomes, runs, interleavings, tooLarge)
	if tooLarge > compared/5 || runs > interleavings*5/4 {
		t.Error("the search needs too many runs")
	}
}

// outcomeOf returns the outcome of a run of the interpreter, which reports it as the delta of its last WaitGroup.Add.
func outcomeOf(run *dpor.Run) (outcome int32) {
	for i := 0; run != nil && i < len(run.Steps); i++ {
		for _, a := range run.Steps[i].Accesses {
			if a.Op == dpor.Adds {
				outcome = a.N
			}
		}
	}
	return outcome
}

// A programGenerator generates instructions from a few families, so that they often conflict.
type programGenerator struct {
	*rand.Rand
	families []string
}

func pickOne[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// randomProgram generates two to four goroutines with one to three statements each. The last goroutine is sometimes
// started by another one.
func randomProgram(r *rand.Rand) (program [][]instruction) {
	g := programGenerator{Rand: r}
	for range 1 + r.IntN(3) {
		g.families = append(g.families, pickOne(r, "atomic", "atomic", "mutex", "mutex", "mutex", "rwmutex", "rwmutex",
			"channel", "channel", "channel", "channel", "close", "context", "once", "map", "cond", "group", "time"))
	}
	for _, statements := range pickOne(r, []int{3, 3}, []int{2, 2, 2}, []int{2, 2, 1}, []int{1, 2, 3}, []int{2, 1, 1, 1}) {
		var code []instruction
		for i := range statements {
			statement := g.statement(true)
			if i > 0 && r.IntN(4) == 0 {
				code = append(code, instruction{Op: "if", Skip: len(statement)})
			}
			code = append(code, statement...)
		}
		program = append(program, code)
	}
	if last := len(program) - 1; r.IntN(4) == 0 {
		parent := r.IntN(last)
		program[parent] = slices.Insert(program[parent], pickOne(r, 0, len(program[parent])), instruction{Op: "go", X: last})
	}
	return program
}

// statement generates one instruction, or a critical section. With nest set, that may contain another statement.
func (g programGenerator) statement(nest bool) []instruction {
	in := instruction{X: g.IntN(2), V: 1 + g.IntN(3)}
	section := func(acquire, release string, body ...instruction) []instruction {
		if nest && g.IntN(5) < 2 {
			body = append(body, g.statement(false)...)
		}
		in.Op, in.Skip = acquire, len(body)+1
		return slices.Concat([]instruction{in}, body, []instruction{{Op: release, X: in.X}})
	}
	switch family := pickOne(g.Rand, g.families...); family {
	case "mutex":
		return section(pickOne(g.Rand, "lock", "trylock"), "unlock")
	case "rwmutex":
		if g.IntN(2) == 0 {
			return section(pickOne(g.Rand, "wlock", "wlock", "trywlock"), "wunlock")
		}
		return section(pickOne(g.Rand, "rlock", "rlock", "tryrlock"), "runlock")
	case "cond":
		in.Op, in.X = pickOne(g.Rand, "signal", "signal", "broadcast", "await", "await"), 0
		if in.Op == "await" {
			return section("lock", "unlock", in)
		}
	case "channel":
		if g.IntN(8) > 0 {
			return []instruction{g.selection(in)}
		}
		in.Op, in.X = "len", 1+in.X
	case "close":
		in.Op, in.X = pickOne(g.Rand, "close", "select", "poll"), pickOne(g.Rand, 0, 1, 3, 3)
		in.Receives = []int{in.X}
	default:
		in.Op = pickOne(g.Rand, map[string][]string{
			"atomic": {"load", "load", "swap", "cas"}, "context": {"cancel", "err"}, "once": {"once"},
			"map": {"get", "get", "put", "getorput", "take", "clear"}, "group": {"done", "done", "wait"},
			"time": {"sleep", "stop"},
		}[family]...)
	}
	return []instruction{in}
}

// selection turns in into a select on one or two channels, of which one may be the context's.
func (g programGenerator) selection(in instruction) instruction {
	in.Op = pickOne(g.Rand, "select", "select", "poll", "timed")
	channels := g.Perm(3)[:1+g.IntN(2)]
	for _, c := range channels {
		if g.IntN(2) == 0 {
			in.Sends = append(in.Sends, c)
		} else {
			in.Receives = append(in.Receives, c)
		}
	}
	if len(in.Receives) < 2 && slices.Contains(g.families, "context") && g.IntN(2) == 0 {
		in.Receives = append(in.Receives, contextChannel)
	} else if len(in.Receives) < 2 && slices.Contains(g.families, "close") && g.IntN(2) == 0 {
		in.Receives = append(in.Receives, 3)
	}
	return in
}
