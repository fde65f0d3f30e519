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
	counted map[uint64]uint64 // a bit for each seed, in words of 64
}

// Survey implements workload.Generator. It makes an instance, and finds out which methods can be called.
func (t *Test) Survey(p workload.Process) (o diagnose.Outcome, obstacle string) {
	o = p.Run("", p.DefaultSchedule(), "-test.gyre.survey", "-test.v")
	said := facts(o.Reports.Facts)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.summary.Methods, t.summary.LeftOut = said.all("method"), said.all("left out")
	t.summary.Configuration = said.all("configuration")
	switch {
	case o.Failed && t.guessed:
		obstacle = cmp.Or(said.last("refusal"), o.Described().Message)
	case !o.Failed && len(t.summary.Methods) == 0:
		obstacle = "none of its methods can be called"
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
func (t *Test) Args(input string) []string {
	if input == "" {
		return nil
	}
	return []string{"-test.gyre.calls=" + input}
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
	o := p.Run(input, schedule, args...)
	if input == "" && !schedule.Replay && !o.OutOfTime {
		t.count(schedule.Seed, o.Reports)
	}
	hasRunOrders := false
	for _, s := range o.Symptoms {
		if _, isKnown := t.orders.Load(s.Input.Text); isKnown || s.Input.Text == "" {
			continue
		}
		sequential := p.Run(s.Input.Text, p.DefaultSchedule(), "-test.gyre.orders")
		if sequential.OutOfTime {
			return sequential
		}
		t.orders.Store(s.Input.Text, &orderCheck{facts(sequential.Reports.Facts).last("orders"), sequential.Symptoms})
		hasRunOrders = true
	}
	if o.Failed {
		t.dismissMisuse(&o)
	}
	if o.Failed && hasRunOrders { // Callers read the log of the last run.
		return t.Run(p, input, schedule, args...)
	}
	return o
}

// An orderCheck is the result of running only the sequential orders of a program.
type orderCheck struct {
	verdict  string // empty if the program misuses the type
	symptoms []diagnose.Symptom
}

func (t *Test) dismissMisuse(o *diagnose.Outcome) {
	o.Unfit = unfitInOrder
	o.Dismiss(func(s diagnose.Symptom) bool {
		known, ok := t.orders.Load(s.Input.Text)
		if !ok {
			return false
		}
		check := known.(*orderCheck)
		return check.verdict == "" || check.verdict == "leak" && s.Cause.Kind == diagnose.KindLeak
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
		failed := b.Failed
		if endsInRun := uint64(len(failed)) < size && !b.OutOfTime; endsInRun {
			failed = append(failed, true)
		}
		outputs := overlay.SplitAtFact(b.Output, "run")
		for i, hasFailed := range failed {
			output := ""
			if len(outputs) == len(failed) { // Otherwise some are lost, or the last run has not begun.
				output = outputs[i]
			} else if i == len(b.Failed) && i == len(outputs) && i > 0 {
				break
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
		o = t.Run(p, input, p.SeededSchedule(seed))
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
