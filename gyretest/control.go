package gyretest

import (
	"fmt"
	"slices"
	"sync"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file tells the failures of a registry from those of the release around it. The control is the same scenario with
// the release's own registry.

// controlSeeds is the number of seeds of the control. Another registry shifts the timing of a run, as a seed does.
const controlSeeds = 3

// judgeByControl blames the registry for the violations that the release's own registry does not explain.
func (r *review) judgeByControl() {
	violated := r.selected(r.Violated())
	isUndecided := func(v verdict.Verdict) bool { return v.Status == verdict.Unknown }
	needsControl := len(violated) > 0 || r.Limit != nil || slices.ContainsFunc(r.Report.Verdicts, isUndecided)
	// Only the newest release has documented bugs. Those of an older one are what its registry is tested for.
	canExcuse := attribution.Covers(r.Algorithm)
	if canExcuse && needsControl {
		own := r.control(0)
		r.isLikeRelease = own.Digest == r.Digest && own.Events == r.Events
	}
	for _, property := range violated {
		var bugs []attribution.Violation
		if canExcuse {
			bugs = r.documentedBugs(property)
		}
		r.known = append(r.known, bugs...)
		if bugs == nil && !r.isLikeRelease {
			r.own = append(r.own, ownFailure{property: property})
		}
	}
}

// control returns the run with the release's own registry and the n-th seed after that of the review.
func (r *review) control(n int) trial {
	for len(r.controls) <= n {
		options := r.search.options
		options.Registry, options.Checks, options.Seed = nil, nil, new(r.Seed+sim.Seed(len(r.controls)))
		t, err := r.search.runTrial(r.Plan, options)
		sim.Assert(err == nil, "a scenario that has just run: %v", err)
		r.controls = append(r.controls, t)
	}
	return r.controls[n]
}

// someControl reports whether one of the controls meets a condition.
func (r *review) someControl(meets func(trial) bool) bool {
	for n := range controlSeeds {
		if meets(r.control(n)) {
			return true
		}
	}
	return false
}

// documentedBugs returns the documented bugs that explain the violation of a property, or nil. The fix of a bug may be
// broad enough to cover up a mistake of the registry too, so the control must also violate the property, unless
// it cannot be expected to.
func (r *review) documentedBugs(property string) []attribution.Violation {
	isShared := r.someControl(func(t trial) bool { return t.Breaks(property) })
	if r.seesChangeOfIDs(property, isShared) {
		b := verdict.Bucket{Algorithm: r.Algorithm.Name, Property: property}
		return []attribution.Violation{{Bucket: b, Bug: forgottenIDs}}
	}
	excusesAnyBug := isShared || r.isBeyondRegistry(property)
	if !excusesAnyBug && !r.controlEscapesDelete(property) {
		return nil
	}
	_, bugs := attribution.Violations(r.Outcome, []string{property}, r.search.Run)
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
func (r *review) controlEscapesDelete(property string) bool {
	subject := r.Report.Verdict(property).Subject
	own, _ := r.repeats.operatorDeletes(subject)
	_, harmful := r.control(0).repeats.operatorDeletes(subject)
	return harmful < own
}

// seesChangeOfIDs reports whether the first wrong answer is that of a lookup while a restarted router's rows are being
// replaced. The fix of that bug needs the help of the registry, so a trial may not show it for a custom one.
//
// The lookup counts a row twice if the controllers are late with their delete, which no registry can hasten. It misses
// a row if the registry is late with its create, so that is excused only if the control fails too.
func (r *review) seesChangeOfIDs(property string, isShared bool) bool {
	if property != "linearizable" || r.Report.IllegalLifeCycle {
		return false
	}
	id := r.Report.Verdict(property).Subject.Term
	return r.repeats.cameBesideOldRow[id] || isShared && r.repeats.wentAsOldRow[id]
}

// isBeyondRegistry reports whether a violation concerns only the controllers' duties: to answer correctly and to delete
// the rows of a router's earlier process, whose ids the registry does not know. The control may hold merely because it
// sends its requests at other times.
func (r *review) isBeyondRegistry(property string) bool {
	if property == "linearizable" {
		return !r.Report.IllegalLifeCycle
	}
	// A row of an earlier process is an orphan, and a duplicate too if the service is hosted again.
	for _, leftOver := range []string{"no-orphan", "no-duplicate"} {
		v := r.Report.Verdict(leftOver)
		if property == leftOver || property == "converges" && r.Report.Verdict(property).Problem == v.Problem {
			// The verdict names one row, and the fix for a controller may remove the registry's own orphans too.
			return r.repeats.hasRowOfEarlierProcess(hosted{v.Subject.Router, v.Subject.Service}) &&
				!r.repeats.hasOrphanOfPresentProcess()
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
func (r *review) unasked() *repeatCounter {
	counter, o := newRepeatCounter(), r.search.options
	o.Observers, o.Checks = []sim.Observer[model.Msg]{counter}, nil
	o.Registry = func(release model.Release, env hosting.Env) hosting.Registry {
		return closeWatcher{r.search.options.Registry(release, env), counter}
	}
	if out, err := r.search.count(play.Run(r.Plan, o)); err != nil || out.Digest != r.Digest {
		return r.repeats
	}
	return counter
}

// addExcesses adds the kinds of needless work that the registry does far more of than the control.
func (r *review) addExcesses() {
	unasked := sync.OnceValue(r.unasked)
	for kind, e := range excesses {
		if r.search.tolerates(e.property) || r.only.Property != "" && r.only.Class != e.class {
			continue
		}
		count, usual := r.repeats.most[kind], 0
		if count > e.slack {
			count = unasked().most[kind]
		}
		if count <= e.slack {
			continue
		}
		isAlike := r.someControl(func(t trial) bool {
			usual = max(usual, t.repeats.most[kind])
			return count <= 3*usual+e.slack
		})
		if !isAlike {
			text := fmt.Sprintf(e.text+"; with the registry of %s, at most %d", count, r.Algorithm.Name, usual)
			r.own = append(r.own, ownFailure{e.property, e.class, text})
		}
	}
}
