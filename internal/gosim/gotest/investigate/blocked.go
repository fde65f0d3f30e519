package investigate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// This file says what a hang consists of: which goroutines wait, who holds their locks, and where those wait in turn.

// recordWaits notes in f which goroutines the trace of its run leaves blocked. If the test has given up by itself, that
// is the moment before its timeout, since what follows may release them.
func (f *Failure) recordWaits(steps []overlay.Step) {
	f.waits = diagnose.Waits(steps)
	if f.hasTracebacksOfHang() {
		return
	}
	failure := f.StepOfFailure(steps)
	advance, timeout := diagnose.LastTimers(&f.Package.Tree, steps[:failure])
	resting, atFailure := diagnose.Waits(steps[:advance]), diagnose.Waits(steps[:failure])
	// A timing assumption ends with a timeout too, but what the test has waited for was only late.
	mayHang := timeout != nil && f.Delay() == 0 && f.Described().Cause.Kind != diagnose.KindRace
	for id, w := range resting {
		staysBlocked := atFailure[id].Since == w.Since
		if mayHang && (len(w.Holders) > 0 || staysBlocked && f.isWorthListing(w)) {
			f.waits, f.timedOut = resting, true
			return
		}
		// A test that polls or sleeps has no timer that tells. A lock that stays held may still be why it fails.
		if staysBlocked && len(w.Holders) > 0 {
			f.waits = atFailure
		}
	}
}

// late stands for all places of a run in which the clock has advanced while a goroutine was delayed.
const late = "late"

// BlockedPlaces repeats a failed run of t, and returns its outcome and the sorted, distinct places at which its
// goroutines are stuck. There are none unless it hangs, leaks, or fails after it has waited. The places can be compared
// within one build. A tab separates the line of each from its caller and reason.
func BlockedPlaces(w *runner.Worker, t runner.Test, config overlay.RunConfig) (o diagnose.Outcome, places []string) {
	config.Trace = true
	f := &Failure{Test: t, Outcome: w.Run(t, config)}
	switch {
	case !f.Failed:
	case f.hasTracebacksOfHang():
		for _, l := range diagnose.ParseLeaks(&t.Package.Tree, f.Ending) {
			places = append(places, fmt.Sprint(l.At, "\t", l.Caller, l.Reason))
		}
	default:
		places = f.placesBeforeFailure(w.Board.Trace())
	}
	slices.Sort(places)
	return f.Outcome, slices.Compact(places)
}

// blockedLines returns the lines of the BlockedPlaces of f.
func (f *Failure) blockedLines(w *runner.Worker) (lines []string) {
	_, places := BlockedPlaces(w, f.Test, f.RunConfig())
	for _, place := range places {
		if line, _, ok := strings.Cut(place, "\t"); ok {
			lines = append(lines, line)
		}
	}
	return lines
}

// placesBeforeFailure returns where the goroutines were blocked when the clock last advanced before the failure.
func (f *Failure) placesBeforeFailure(steps []overlay.Step) (places []string) {
	failure := f.StepOfFailure(steps)
	advance, timeout := diagnose.LastTimers(&f.Package.Tree, steps[:failure])
	atFailure := diagnose.Waits(steps[:failure])
	for id, w := range diagnose.Waits(steps[:advance]) {
		if w.Reason == diagnose.WaitDelay && timeout != nil {
			return []string{late}
		}
		if (timeout != nil || atFailure[id].Since == w.Since) && w.Reason != diagnose.WaitDelay && f.isWorthListing(w) {
			own := f.Package.OwnPositions(w.At)
			places = append(places, fmt.Sprint(own[0], "\t", own[1:min(len(own), 2)], w.Reason))
		}
	}
	return places
}

// isWorthListing reports whether a goroutine is blocked in the module under test, and not just until a subtest ends.
func (f *Failure) isWorthListing(w diagnose.Wait) bool {
	return w.Reason != diagnose.WaitExited && !w.ForChild && slices.ContainsFunc(w.At, f.Package.InModule)
}

func (f *Failure) hasTracebacksOfHang() bool {
	return f.Crash == diagnose.CrashHang || f.Crash == diagnose.CrashLeak
}

// TimedOut reports whether Blocked describes the moment at which a timer of the test fired, before it failed.
func (f *Failure) TimedOut() bool { return f.timedOut }

// Blocked lists the goroutines that were blocked when the test failed. One that waits for a lock is followed by the
// lock's holders, and then by what those wait for, up to the end of the chain. After a deadlock, a leak or a timeout of
// the test, the list has all blocked goroutines. After any other failure it has only such chains.
func (f *Failure) Blocked() []source.Row {
	l := &waitList{tree: &f.Package.Tree, waits: f.waits, known: map[string]source.Row{}, listed: map[string]bool{}}
	var ids []string
	if f.hasTracebacksOfHang() {
		ids = l.readTracebacks(f)
	} else {
		for _, id := range slices.SortedFunc(maps.Keys(f.waits), compareIDs) {
			w := f.waits[id]
			if len(w.Holders) > 0 || f.timedOut && f.isWorthListing(w) {
				ids = append(ids, id)
			}
		}
	}
	// A chain begins with a goroutine for which nobody waits. A cycle has none, and begins anywhere. The goroutines
	// that are in no chain come last.
	holds := map[string]bool{}
	for _, id := range ids {
		for _, holder := range f.waits[id].Holders {
			holds[holder.Goroutine] = true
		}
	}
	waiters := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return len(f.waits[id].Holders) == 0 })
	l.add(slices.DeleteFunc(slices.Clone(waiters), func(id string) bool { return holds[id] }))
	l.add(waiters)
	l.add(ids)
	return l.rows
}

// compareIDs orders the IDs of goroutines as numbers.
func compareIDs(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }

// A waitList builds the rows of Failure.Blocked.
type waitList struct {
	tree   *source.Tree
	waits  map[string]diagnose.Wait
	known  map[string]source.Row // what the tracebacks say about each goroutine
	listed map[string]bool
	rows   []source.Row
}

// readTracebacks returns the goroutines that the output of f shows as blocked, and notes where.
func (l *waitList) readTracebacks(f *Failure) (ids []string) {
	_, stacks := diagnose.SplitStacks(f.Output)
	for _, s := range stacks {
		if s.Reason == diagnose.WaitOther {
			continue
		}
		at, _ := s.BlockedAt(l.tree)
		for _, id := range s.Ids {
			row := source.Row{Location: at, Note: s.Reason.String()}
			if slices.Contains(f.Reports.Ticking, id) {
				row.Note = "keeps running"
			}
			ids, l.known[id] = append(ids, id), row
		}
	}
	return ids
}

// add lists the goroutines that have not been listed, each with its chain. Those that wait alike share their rows.
func (l *waitList) add(ids []string) {
	var groups [][]string
	index := map[string]int{}
	for _, id := range ids {
		key := fmt.Sprint(l.describe(id), l.waits[id].Holders)
		if _, ok := index[key]; !ok {
			index[key], groups = len(groups), append(groups, nil)
		}
		groups[index[key]] = append(groups[index[key]], id)
	}
	for _, group := range groups {
		group = slices.DeleteFunc(group, func(id string) bool { return l.listed[id] })
		if len(group) == 0 {
			continue
		}
		for _, id := range group {
			l.listed[id] = true
		}
		row := l.describe(group[0])
		row.Who, row.Note = source.GoroutineName(group[0]), row.Note+likeMore(len(group)-1)
		l.rows = append(l.rows, row)
		l.addHolders(l.waits[group[0]].Holders)
	}
}

// addHolders lists where the holders of a lock have taken it, and then the holders themselves.
func (l *waitList) addHolders(holders []diagnose.LockRequest) {
	var blocked []string
	count := map[string]int{} // by position
	for _, h := range holders {
		count[h.At]++
		if _, ok := l.waits[h.Goroutine]; ok {
			blocked = append(blocked, h.Goroutine)
		}
	}
	for _, h := range holders {
		if n := count[h.At]; n > 0 {
			note := "held by " + source.GoroutineName(h.Goroutine) + likeMore(n-1)
			l.rows, count[h.At] = append(l.rows, source.Row{Location: l.tree.Locate(h.At), Note: note}), 0
		}
	}
	slices.SortFunc(blocked, compareIDs)
	l.add(slices.Compact(blocked)) // A reader may hold the lock twice.
}

// describe returns the row that says where a goroutine waits and for what, without its name.
func (l *waitList) describe(id string) source.Row {
	w := l.waits[id]
	row, ok := l.known[id]
	if !ok {
		row.Note = w.Reason.String()
		at := cmp.Or(diagnose.Innermost(l.tree.OwnPositions(w.At)), diagnose.Innermost(w.At))
		if at != "" && w.Reason != diagnose.WaitExited {
			row.Location = l.tree.Locate(at)
		}
	}
	if w.IsBehindWriter() {
		row.Note += ", behind a writer"
	}
	return row
}

func likeMore(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(", like %d more", n)
}
