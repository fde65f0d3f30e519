package generated

import (
	"cmp"
	"os/exec"
	"slices"
	"strings"
	"sync"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/workload"
	"gyre/internal/gosim/overlay"
)

// This file implements workload.Generator. A program that crashes in a sequential order too is a misuse of the type,
// and no failure. The test binary cannot say so once it has crashed, so this file does.

// A history is what the runs of a test have shown.
type history struct {
	orders   sync.Map // the *orderCheck of each program
	returned sync.Map // the names of the symptoms that RunSeeds has returned

	mu      sync.Mutex
	summary workload.Summary
	recipes []string          // the calls of constructors that work
	counted map[uint64]uint64 // a bit for each seed, in words of 64
}

// Survey implements workload.Generator. It finds out which calls of the constructors work, and which methods can be
// called. If one of the former ends the process, it begins anew without that.
func (t *Test) Survey(p workload.Process) (o diagnose.Outcome, obstacle string) {
	const maxProcesses = 12
	var said facts
	for avoid := []string(nil); len(avoid) < maxProcesses; avoid = append(avoid, said.last("trying")) {
		o = p.Run("", p.DefaultSchedule(), "-test.gyre.survey", "-test.gyre.avoid="+strings.Join(avoid, "\n"), "-test.v")
		said = facts(o.Reports.Facts)
		if said.last("new") != "" { // Races among so many instances are left to the programs.
			o.Dismiss(func(s diagnose.Symptom) bool { return s.Cause.Kind == diagnose.KindRace })
		}
		if !o.Failed || o.Stopped() || said.last("trying") == "" || said.last("refusal") != "" {
			break
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.summary.Methods, t.summary.LeftOut = said.all("method"), said.all("left out")
	t.summary.Uncallable = said.all("uncallable")
	t.summary.Configuration, t.recipes = said.all("configuration"), said.all("new")
	t.summary.Instances = slices.Compact(slices.Sorted(slices.Values(said.all("type"))))
	if said.last("other type") != "" { // Nothing is lost.
		t.summary.Constructor = ""
	}
	switch {
	case o.Failed && t.guessed:
		obstacle = cmp.Or(said.last("refusal"), o.Described().Message)
	case !o.Failed && len(t.summary.Methods) == 0:
		obstacle = strings.Join(
			slices.Concat([]string{"none of its methods can be called"}, t.summary.Uncallable, t.summary.LeftOut), "; ")
	}
	return o, obstacle
}

// Summary implements workload.Generator.
func (t *Test) Summary() workload.Summary {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.summary
}

// Seeded implements workload.Generator. Programs are short, so they need many preemptions. They get no delays, since
// package calls would take a goroutine that is delayed for one that rests; a step of a program stalls calls instead.
func (t *Test) Seeded(schedule overlay.RunConfig) overlay.RunConfig {
	schedule.PreemptProb = [...]float64{0.2, 0.4, 0.6}[schedule.Seed%3]
	return schedule
}

// Args implements workload.Generator.
func (t *Test) Args(input string) (args []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.recipes != nil {
		args = append(args, "-test.gyre.new="+strings.Join(t.recipes, "\n"))
	}
	if input != "" {
		args = append(args, "-test.gyre.calls="+input)
	}
	return args
}

// Prepare implements workload.Generator. A process makes the same calls many times, and needs to hear of a race once.
func (t *Test) Prepare(c *exec.Cmd) {
	for i, variable := range c.Env {
		if strings.HasPrefix(variable, "GORACE=") {
			c.Env[i] += " suppress_equal_stacks=1"
		}
	}
}

// Run implements workload.Generator. A failure counts only if the sequential orders of its program do not show it.
func (t *Test) Run(p workload.Process, input string, schedule overlay.RunConfig, args ...string) diagnose.Outcome {
	o, hasRunOrders := t.runWithOrders(p, input, schedule, args...)
	if o.Failed && hasRunOrders { // Callers read the log of the last run.
		defer p.Confirming()()
		o, _ = t.runWithOrders(p, input, schedule, args...)
	}
	return o
}

func (t *Test) runWithOrders(
	p workload.Process, input string, schedule overlay.RunConfig, args ...string,
) (o diagnose.Outcome, hasRunOrders bool) {
	o = p.Run(input, schedule, args...)
	if input == "" && !schedule.Replay && !o.OutOfTime {
		t.count(schedule.Seed, o.Reports)
	}
	for _, s := range o.Symptoms {
		if _, isKnown := t.orders.Load(s.Input.Text); isKnown || s.Input.Text == "" {
			continue
		}
		if t.checkOrders(p, s.Input.Text) == nil {
			return diagnose.Outcome{OutOfTime: true}, true
		}
		hasRunOrders = true
	}
	if o.Failed {
		t.dismissMisuse(p.Target(), &o)
	}
	return o, hasRunOrders
}

// An orderCheck is the result of running only the sequential orders of a program.
type orderCheck struct {
	isValid, leaks, blocks bool
	races                  []string // the names of their symptoms
}

// checkOrders returns what the orders of a program do, or nil after an interrupt.
func (t *Test) checkOrders(p workload.Process, program string) *orderCheck {
	defer p.Confirming()()
	o := p.Run(program, p.DefaultSchedule(), "-test.gyre.orders")
	if o.OutOfTime {
		return nil
	}
	words := strings.Fields(facts(o.Reports.Facts).last("orders"))
	check := &orderCheck{
		isValid: len(words) > 0, leaks: slices.Contains(words, "leak"), blocks: slices.Contains(words, "block"),
	}
	for _, s := range o.Symptoms {
		check.races = append(check.races, s.Name)
	}
	t.orders.Store(program, check)
	return check
}

// dismissMisuse removes the symptoms for which concurrency is not to blame.
func (t *Test) dismissMisuse(target diagnose.Test, o *diagnose.Outcome) {
	o.Unfit = unfitInOrder
	o.Dismiss(func(s diagnose.Symptom) bool {
		known, ok := t.orders.Load(s.Input.Text)
		if !ok {
			return false
		}
		switch check := known.(*orderCheck); {
		case !check.isValid:
			return true
		case s.Cause.Kind == diagnose.KindRace:
			return slices.Contains(check.races, s.Name) && t.isOfLateSetup(target, s)
		case s.Cause.Kind == diagnose.KindDeadlock:
			return check.blocks && s.Cause.Class == ""
		default:
			return check.leaks && s.Cause.Kind == diagnose.KindLeak
		}
	})
	if o.Failed {
		o.Unfit = ""
	}
}

// RunSeeds implements workload.Generator. A data race ends no process, and a failure that has been returned before is
// not run again, so that a frequent bug leaves the budget to the others.
func (t *Test) RunSeeds(p workload.Process, input string, from, n uint64) (passed uint64, last diagnose.Outcome) {
	const batchSize = 64 // The seeds that follow a new failure in its batch are run again.
	var args []string
	if input != "" && strings.HasPrefix(p.Target().Focus, diagnose.KindRace) {
		args = append(args, "-test.failfast")
	}
	for passed < n {
		size := min(n-passed, batchSize)
		b := p.RunBatch(input, from+passed, size, args...)
		failed, outputs := b.Failed, overlay.SplitAtFact(b.Output, "run")
		// A process that earlier runs have crowded ends before it begins another.
		endsBetweenRuns := len(failed) > 0 && len(outputs) == len(failed)
		wasCutWhileFailing := b.OutOfTime && input == "" && len(outputs) > len(failed) &&
			len(p.Target().FailuresSoFar(outputs[len(failed)])) > 0
		if uint64(len(failed)) < size && (!b.OutOfTime && !endsBetweenRuns || wasCutWhileFailing) {
			failed = append(failed, true)
		}
		for i, hasFailed := range failed {
			output := ""
			if len(outputs) >= len(failed) { // Otherwise some are lost.
				output = outputs[i]
			}
			last = t.concludeSeed(p, input, from+passed, hasFailed, output, b.Err)
			if last.Failed || last.OutOfTime {
				return passed, last
			}
			passed++
		}
		last.Hash = cmp.Or(last.Hash, b.LastHash)
		if b.OutOfTime {
			return passed, diagnose.Outcome{OutOfTime: true}
		}
	}
	return passed, last
}

// concludeSeed returns the outcome of a seed that has printed output in a batch, which has ended with err. If that may
// be news, it runs the seed alone.
func (t *Test) concludeSeed(
	p workload.Process, input string, seed uint64, failed bool, output string, err error,
) (o diagnose.Outcome) {
	if failed && (output == "" || err == nil || !diagnose.ExitedByItself(err) || t.hasNews(p, input, output, err)) {
		unlock := p.LockDir()
		defer unlock()
		defer p.Confirming()()
		o, _ = t.runWithOrders(p, input, p.SeededSchedule(seed))
		for _, s := range o.Symptoms {
			if input == "" {
				t.returned.Store(s.Name, true)
			}
		}
	} else if input == "" {
		_, reports := overlay.CutReports(output)
		t.count(seed, reports)
	}
	return o
}

// hasNews reports whether a run has failed in a way of which the caller of RunSeeds wants to hear. With an input, that
// is the symptom under investigation.
func (t *Test) hasNews(p workload.Process, input, output string, err error) bool {
	target := p.Target()
	return slices.ContainsFunc(target.Outcome(output, err).Symptoms, func(s diagnose.Symptom) bool {
		if input != "" {
			return target.Focus == "" || s.Name == target.Focus
		}
		_, isKnown := t.returned.Load(s.Name)
		return !isKnown
	})
}

// count adds the programs of a seed, unless that is repeated.
func (t *Test) count(seed uint64, r overlay.Reports) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.counted[seed/64]>>(seed%64)&1 != 0 {
		return
	}
	if t.counted == nil {
		t.counted = map[uint64]uint64{}
	}
	t.counted[seed/64] |= 1 << (seed % 64)
	for _, program := range facts(r.Facts).byProgram()[1:] {
		switch {
		case program.isMisuse():
			t.summary.Discarded++
		case program.last("compared") != "":
			t.summary.Compared++
			fallthrough
		default:
			t.summary.Checked++
		}
	}
}
