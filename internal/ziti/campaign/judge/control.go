package judge

import (
	"fmt"
	"slices"
	"sync"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// This file tells the failures of a registry from those of the release around it. The control is the same scenario with
// the release's own registry.

// controlSeeds is the number of seeds of the control. Another registry shifts the timing of a run, as a seed does.
const controlSeeds = 3

// A control compares an evaluation with the runs of the release's own registry.
type control struct {
	*Evaluation
	runs []*Evaluation // with the seed of the run and the following ones, as far as they were needed
}

// hasSameRun reports whether a run that fails, or lacks a verdict, is the same with the release's own registry. Only
// the newest release is an excuse. The bugs of an older one are what its registry is tested for.
func (c *control) hasSameRun() bool {
	o := c.Outcome
	fails := slices.ContainsFunc(o.Violated(), func(property string) bool { return !c.judge.ignores(property) })
	if o.Fault != nil || !attribution.Covers(o.Algorithm) || !fails && trial.WhyUndecided(o) == "" {
		return false
	}
	own := c.run(0).Outcome
	return own.Digest == o.Digest && own.Events == o.Events
}

// attribute is attribution.Violations for a registry. It names only documented bugs, and explains nothing.
func (c *control) attribute(properties []string, run trial.RunFunc) (all []attribution.Violation) {
	for _, property := range properties {
		var bugs []attribution.Violation
		if attribution.Covers(c.Outcome.Algorithm) && property != verdict.Fault {
			bugs = c.documentedBugs(property, run)
		}
		if bugs == nil {
			bugs = []attribution.Violation{{Bucket: verdict.Bucket{Algorithm: c.Outcome.Algorithm.Name, Property: property}}}
		}
		all = append(all, bugs...)
	}
	return all
}

// run returns the run with the release's own registry and the n-th seed after that of the evaluation.
func (c *control) run(n int) *Evaluation {
	for len(c.runs) <= n {
		options := c.options
		options.Registry, options.Checks, options.Seed = nil, nil, new(c.Outcome.Seed+sim.Seed(len(c.runs)))
		e, err := c.judge.play(c.Outcome.Plan, options)
		sim.Assert(err == nil, "a scenario that has just run: %v", err)
		c.runs = append(c.runs, e)
	}
	return c.runs[n]
}

// someControl reports whether one of the controls meets a condition.
func (c *control) someControl(meets func(*Evaluation) bool) bool {
	for n := range controlSeeds {
		if meets(c.run(n)) {
			return true
		}
	}
	return false
}

// documentedBugs returns the documented bugs that explain the violation of a property, or nil. The fix of a bug may be
// broad enough to cover up a mistake of the registry too, so the control must also violate the property, unless
// it cannot be expected to.
func (c *control) documentedBugs(property string, run trial.RunFunc) []attribution.Violation {
	isShared := c.someControl(func(t *Evaluation) bool { return t.Outcome.Breaks(property) })
	if c.seesChangeOfIDs(property, isShared) {
		b := verdict.Bucket{Algorithm: c.Outcome.Algorithm.Name, Property: property}
		return []attribution.Violation{{Bucket: b, Bug: forgottenIDs}}
	}
	excusesAnyBug := isShared || c.isBeyondRegistry(property)
	if !excusesAnyBug && !c.controlEscapesDelete(property) {
		return nil
	}
	_, bugs := attribution.Violations(c.Outcome, []string{property}, run)
	for _, v := range bugs {
		if !v.IsDocumented() || !excusesAnyBug && v.Bug != untoldDelete {
			return nil
		}
	}
	return bugs
}

const (
	untoldDelete = "S03" // No controller tells a router of an operator's delete.
	forgottenIDs = "S36" // A router starts without the ids of its terminators.
)

// controlEscapesDelete reports whether an operator's delete of a violation's subject does no harm in the control,
// merely because of its timing. The release's registry waits before it creates a row, so the delete can miss that row,
// or come just before a request that creates it again.
func (c *control) controlEscapesDelete(property string) bool {
	subject := c.Outcome.Report.Verdict(property).Subject
	own, _ := c.repeats.operatorDeletes(subject)
	_, harmful := c.run(0).repeats.operatorDeletes(subject)
	return harmful < own
}

// seesChangeOfIDs reports whether the first wrong answer is that of a lookup while a restarted router's rows are being
// replaced. The fix of that bug needs the help of the registry, so a trial may not show it for a custom one.
//
// The lookup counts a row twice if the controllers are late with their delete, which no registry can hasten. It misses
// a row if the registry is late with its create, so that is excused only if the control fails too.
func (c *control) seesChangeOfIDs(property string, isShared bool) bool {
	if property != "linearizable" || c.Outcome.Report.IllegalLifeCycle {
		return false
	}
	id := c.Outcome.Report.Verdict(property).Subject.Term
	return c.repeats.cameBesideOldRow[id] || isShared && c.repeats.wentAsOldRow[id]
}

// isBeyondRegistry reports whether a violation concerns only the controllers' duties: to answer correctly and to delete
// the rows of a router's earlier process, whose ids the registry does not know. The control may hold merely because it
// sends its requests at other times.
func (c *control) isBeyondRegistry(property string) bool {
	if property == "linearizable" {
		return !c.Outcome.Report.IllegalLifeCycle
	}
	// A row of an earlier process is an orphan, and a duplicate too if the service is hosted again.
	for _, leftOver := range []string{"no-orphan", "no-duplicate"} {
		v := c.Outcome.Report.Verdict(leftOver)
		if property == leftOver || property == "converges" && c.Outcome.Report.Verdict(property).Problem == v.Problem {
			// The verdict names one row, and the fix for a controller may remove the registry's own orphans too.
			return c.repeats.hasRowOfEarlierProcess(hosted{v.Subject.Router, v.Subject.Service}) &&
				!c.repeats.hasOrphanOfPresentProcess()
		}
	}
	return false
}

// A closeWatcher tells a repeatCounter which terminators the router has closed.
type closeWatcher struct {
	hosting.Registry
	counter *repeatCounter
}

func (w closeWatcher) Close(key hosting.Key) {
	w.Entries(func(id model.TermID, k hosting.Key, _ model.State) {
		if k == key {
			w.counter.closed[id] = true
		}
	})
	w.Registry.Close(key)
}

// unasked counts the excesses without the work that the router has asked for, as it does after an edit. No message
// shows that, and the watcher hides the optional methods of a registry, so this takes a run of its own.
func (c *control) unasked() *repeatCounter {
	counter, o := newRepeatCounter(), c.options
	o.Observers, o.Checks, o.NoDigest = []sim.Observer[model.Msg]{counter}, nil, false
	o.Registry = func(release model.Release, env hosting.Env) hosting.Registry {
		return closeWatcher{c.options.Registry(release, env), counter}
	}
	if out, err := c.judge.Trial(c.Outcome.Plan, o); err != nil || out.Digest != c.Outcome.Digest {
		return c.repeats
	}
	return counter
}

// addExcesses adds the kinds of needless work that the registry does far more of than the control.
func (c *control) addExcesses() {
	unasked := sync.OnceValue(c.unasked)
	for kind, e := range excesses {
		if c.judge.tolerates(e.property) || c.judge.Only.Property != "" && c.judge.Only.Class != e.class {
			continue
		}
		count, usual := c.repeats.most[kind], 0
		if count > e.slack {
			count = unasked().most[kind]
		}
		if count <= e.slack {
			continue
		}
		isAlike := c.someControl(func(t *Evaluation) bool {
			usual = max(usual, t.repeats.most[kind])
			return count <= 3*usual+e.slack
		})
		if !isAlike {
			text := fmt.Sprintf(e.text+"; with the registry of %s, at most %d", count, c.Outcome.Algorithm.Name, usual)
			c.addOwn(&ownExcess, verdict.Bucket{Property: e.property, Class: e.class}, text)
		}
	}
}

// ExcessOf returns the class of a bucket if that is the class of an excess, and otherwise "".
func ExcessOf(b verdict.Bucket) string {
	for _, e := range excesses {
		if e.class == b.Class {
			return e.class
		}
	}
	return ""
}
