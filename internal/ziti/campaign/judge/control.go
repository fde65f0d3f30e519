package judge

import (
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/repeats"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file tells the failures of a registry from those of the release around it. The control is the same scenario with
// the release's own registry.

// controlSeeds is the number of seeds of the control. Another registry shifts the timing of a run, as a seed does.
const controlSeeds = 3

// A control compares a run with those of the release's own registry.
type control struct {
	*Evidence
	repeats *repeats.Counter
	watcher *repeats.Counter // see watched
	runs    []controlRun     // with the seed of the run and the following ones, as far as they were needed
}

type controlRun struct {
	Outcome *play.Outcome
	repeats *repeats.Counter
}

// hasSameRun reports whether the run is the same with the release's own registry. Only the newest release is an excuse.
// The bugs of an older one are what its registry is tested for.
func (c *control) hasSameRun() bool {
	o := c.Outcome
	if o.Fault != nil || !attribution.Covers(o.Algorithm) {
		return false
	}
	own := c.run(0).Outcome
	return own.Digest == o.Digest && own.Events == o.Events
}

// attribute is attribution.Violations for a registry. It names only documented bugs, and explains nothing.
func (c *control) attribute(properties []string) (all []attribution.Violation) {
	for _, property := range properties {
		var bugs []attribution.Violation
		if attribution.Covers(c.Outcome.Algorithm) && property != verdict.Fault {
			bugs = c.documentedBugs(property)
		}
		if bugs == nil {
			bugs = []attribution.Violation{{Bucket: verdict.Bucket{Algorithm: c.Outcome.Algorithm.Name, Property: property}}}
		}
		all = append(all, bugs...)
	}
	return all
}

// run returns the run with the release's own registry and the n-th seed after that of the case.
func (c *control) run(n int) controlRun {
	for len(c.runs) <= n {
		options, counter := c.c.Options, repeats.NewCounter()
		options.Registry, options.Checks, options.Seed = nil, nil, new(c.Outcome.Seed+sim.Seed(len(c.runs)))
		options.Observers, options.NoDigest = []sim.Observer[model.Msg]{counter}, false
		o, err := c.c.Run(c.Outcome.Plan, options)
		sim.Assert(err == nil, "a scenario that has just run: %v", err)
		c.runs = append(c.runs, controlRun{o, counter})
	}
	return c.runs[n]
}

// someControl reports whether one of the controls meets a condition.
func (c *control) someControl(meets func(controlRun) bool) bool {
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
func (c *control) documentedBugs(property string) []attribution.Violation {
	isShared := c.someControl(func(t controlRun) bool { return t.Outcome.Breaks(property) })
	if c.seesChangeOfIDs(property, isShared) {
		b := verdict.Bucket{Algorithm: c.Outcome.Algorithm.Name, Property: property}
		return []attribution.Violation{{Bucket: b, Bug: forgottenIDs}}
	}
	if isShared || c.isBeyondRegistry(property) {
		_, bugs := attribution.Violations(c.Outcome, []string{property}, c.trials, c.proofFor)
		if !slices.ContainsFunc(bugs, func(v attribution.Violation) bool { return !v.IsDocumented() }) {
			return bugs
		}
	} else if c.controlEscapesDelete(property) && attribution.CanBreak(untoldDelete, property) {
		// The fixes of other bugs may remove it too, and must not take its name.
		return c.ifFixesRemove(property, untoldDelete)
	}
	bugs := c.bugsBehindRetries(property)
	for _, bug := range bugs { // The others may harm only terminators for which nobody asks.
		if alone := c.ifFixesRemove(property, bug); alone != nil {
			return alone
		}
	}
	return c.ifFixesRemove(property, bugs...)
}

// ifFixesRemove returns a violation for each of some documented bugs if their fixes make a property hold, or else nil.
func (c *control) ifFixesRemove(property string, bugs ...string) []attribution.Violation {
	return attribution.OfBugs(c.Outcome, property, bugs, c.trials, c.proofFor(property))
}

// bugsBehindRetries returns the documented bugs that prevent a repair at the router of a late or unanswered request. A
// registry has to repeat such a request for ever. It is still an excess to do that without a pause.
func (c *control) bugsBehindRetries(property string) (bugs []string) {
	if property != "no-storm" && property != "no-stuck" {
		return nil
	}
	retried := c.Outcome.Report.Verdict(property).Subject
	for _, repair := range []string{"no-missing", "no-orphan"} {
		s := c.Outcome.Report.Verdict(repair).Subject
		if c.Outcome.Breaks(repair) && s.Router == retried.Router {
			for _, v := range c.documentedBugs(repair) {
				bugs = append(bugs, v.Bug)
			}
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
// or come just before a request that creates it again. It is also a matter of timing if the registry under
// test has had no event after the delete to which it could have reacted.
func (c *control) controlEscapesDelete(property string) bool {
	subject := c.Outcome.Report.Verdict(property).Subject
	own, _ := c.repeats.OperatorDeletes(subject)
	_, harmful := c.run(0).repeats.OperatorDeletes(subject)
	return harmful < own || own > 0 && c.watched().HasUnnoticedDelete(subject)
}

// seesChangeOfIDs reports whether the first wrong answer is that of a lookup while a restarted router's rows are being
// replaced. The fix of that bug needs the help of the registry, so a trial may not show it for a custom one.
//
// The lookup counts a row twice if the controllers are late with their delete, which no registry can hasten. It misses
// a row if the create is late. If the registry has not asked for it before the old row went, that is excused only if
// the control fails too.
func (c *control) seesChangeOfIDs(property string, isShared bool) bool {
	if property != "linearizable" || c.Outcome.Report.IllegalLifeCycle {
		return false
	}
	subject := c.Outcome.Report.Verdict(property).Subject
	return c.repeats.CameBesideOldRow(subject) || isShared && c.repeats.WentAsOldRow(subject)
}

// isBeyondRegistry reports whether a violation concerns only the controllers' duties: to answer correctly and to delete
// the rows of a router's earlier process, whose ids the registry does not know. The control may hold merely because it
// sends its requests at other times.
func (c *control) isBeyondRegistry(property string) bool {
	if property == "session-reads" {
		return true
	}
	if property == "linearizable" {
		return !c.Outcome.Report.IllegalLifeCycle
	}
	// A row of an earlier process is an orphan, and a duplicate too if the service is hosted again.
	for _, leftOver := range []string{"no-orphan", "no-duplicate"} {
		v := c.Outcome.Report.Verdict(leftOver)
		if property == leftOver || property == "converges" && c.Outcome.Report.Verdict(property).Problem == v.Problem {
			// The verdict names one row, and the fix for a controller may remove the registry's own orphans too.
			return c.repeats.HasRowOfEarlierProcess(v.Subject) &&
				!c.repeats.HasOrphanOfPresentProcess()
		}
	}
	return false
}

// watched returns a counter that also knows what the router has asked of the registry, such as the work of an edit. No
// message shows that, and the watcher hides the optional methods of a registry, so this takes a run of its own.
func (c *control) watched() *repeats.Counter {
	if c.watcher != nil {
		return c.watcher
	}
	counter, o := repeats.NewCounter(), c.c.Options
	o.Observers, o.Checks, o.NoDigest = []sim.Observer[model.Msg]{counter}, nil, false
	o.Registry = func(release model.Release, env hosting.Env) hosting.Registry {
		return counter.Watch(c.c.Options.Registry(release, env), env)
	}
	if out, err := c.c.Run(c.Outcome.Plan, o); err != nil || out.Digest != c.Outcome.Digest {
		counter = c.repeats
	}
	c.watcher = counter
	return counter
}

// excess describes a kind of needless work if the registry does far more of it than the control, or else returns "".
func (c *control) excess(kind repeats.Excess) string {
	e, usual := repeats.Excesses[kind], 0
	if c.repeats.Most(kind) <= e.Slack {
		return ""
	}
	count := c.watched().Most(kind)
	isAlike := count <= e.Slack || c.someControl(func(t controlRun) bool {
		usual = max(usual, t.repeats.Most(kind))
		return count <= 3*usual+e.Slack
	})
	if isAlike {
		return ""
	}
	return fmt.Sprintf(e.Text+"; with the registry of %s, at most %d", count, c.Outcome.Algorithm.Name, usual)
}

// ExcessOf returns the class of a bucket if that is the class of an excess, and otherwise "".
func ExcessOf(b verdict.Bucket) string {
	for _, e := range repeats.Excesses {
		if e.Class == b.Class {
			return e.Class
		}
	}
	return ""
}
