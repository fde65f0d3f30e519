package campaign

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
)

// This file turns failures into findings. A search goes on after a failure, so most failures have a cause that has
// been seen before, and are only counted. The others are investigated on a worker: shrunk, compared with the base and
// explained; phases.go says when. Everything else here runs between jobs, one call at a time.

// A stage says how far a failure has come. One that needs no investigation is settled at once.
//
//	arrived -> awaitingReplay -> parked -> examining -> held -> settled
type stage int

const (
	arrived        stage = iota
	awaitingReplay       // a saved file may be about it, and has not been replayed yet
	parked               // another failure with its symptom is being examined
	examining            // it is in the backlog, or a worker shrinks it, compares it with the base and explains it
	held                 // see Campaign.DeferTiming
	settled              // the ledger has it, or it is ignored
)

// A triager holds what a campaign has learned about failures so far.
type triager[C any] struct {
	savedCauses []finding.Saved
	replaysDone bool
	stopped     bool // the results that have not been recorded are dropped
	failing     bool // some finding fails the run
	// endsAtFinding means that such a finding has ended the search, or is about to.
	endsAtFinding bool

	runs []*run // those that have not been committed, in order
	// repeatsRest means that a resumed campaign must repeat the first of runs and all later ones, so none is committed.
	repeatsRest bool
	commitsRuns bool // some result has had a Commit

	backlog       []*inquiry[C] // the failures that are to be examined, and that no worker has been given yet
	pending       []*Failure[C] // those, and the ones that are being examined
	investigating bool          // the second phase has begun, in which the backlog stays empty
	// investigatedFor is the part of Campaign.For that has gone into investigations, divided by the number of workers.
	investigatedFor time.Duration

	waiting       []*inquiry[C]    // the failures that are awaitingReplay, parked or held, in the order of their arrival
	busy          map[symptom]bool // those of the failures that are being examined
	investigated  map[topic]bool
	shown         map[string]bool // the IDs of the findings that have been passed to Found
	news          map[string]bool // the IDs of the new findings
	recorded      []*Failure[C]   // one for each cause in each test
	known         []*inquiry[C]   // the known failures that have been investigated
	isRecorded    map[topic]bool
	removedDrafts []string              // the ledger may still list them
	draftDirs     []string              // the directories that were created for drafts, each after its parent
	drafted       map[topic]*inquiry[C] // the latest failure that has got a draft, for each symptom in each test

	early []*inquiry[C] // see Campaign.SaveEarly

	seen *causes
}

func newTriager[C any]() triager[C] {
	return triager[C]{
		busy: map[symptom]bool{}, investigated: map[topic]bool{}, isRecorded: map[topic]bool{},
		drafted: map[topic]*inquiry[C]{},
		shown:   map[string]bool{}, news: map[string]bool{}, seen: &causes{bySymptom: map[symptom][]finding.Occurrence{}},
	}
}

// A symptom is what the failures of one package have in common before they are shrunk.
type symptom struct{ text, pkg string }

func symptomOf(o *finding.Occurrence) symptom { return symptom{o.Cause.Symptom(), o.Package} }

// A topic is a set of failures of which one is investigated for all.
type topic struct {
	cause, pkg, test string
	known, compared  bool
}

// causes lists the causes that have occurred, each with its first occurrence. Workers read it.
type causes struct {
	sync.Mutex
	bySymptom map[symptom][]finding.Occurrence
}

func (c *causes) of(o *finding.Occurrence) []finding.Occurrence {
	c.Lock()
	defer c.Unlock()
	return slices.Clone(c.bySymptom[symptomOf(o)])
}

// add adds the cause of o, unless it is there or is not known yet. Timing assumptions come last.
func (c *causes) add(o *finding.Occurrence) {
	c.Lock()
	defer c.Unlock()
	all := c.bySymptom[symptomOf(o)]
	isSame := func(old finding.Occurrence) bool { return old.Cause.Covers(o.Cause) }
	if !o.Cause.Unshrunk && !slices.ContainsFunc(all, isSame) {
		all = append(all, *o)
		slices.SortStableFunc(all, func(a, b finding.Occurrence) int { return cmp.Compare(a.Rank, b.Rank) })
		c.bySymptom[symptomOf(o)] = all
	}
}

// Candidates returns the causes about which Searcher.HasCause may be asked for o. A worker may call it, to prepare the
// answers in parallel.
func (c *Campaign[C]) Candidates(o finding.Occurrence) (all []finding.Cause) {
	for _, earlier := range c.seen.of(&o) {
		all = append(all, earlier.Cause)
	}
	return all
}

// A run is a result whose failures are being recorded.
type run struct {
	open   int  // the number of its failures that have not been recorded
	last   bool // one of them has ended the search
	repeat bool // one of them has no shrunk file, so a resumed campaign must repeat the run
	commit func() error
}

// An inquiry is a failure on its way to the ledger.
type inquiry[C any] struct {
	*Failure[C]
	run  *run          // nil once the failure counts as recorded
	file *savedCase[C] // the file whose replay it is, or nil
	key  symptom       // see queueOf

	draft, draftName string        // the file that holds it while it is shrunk, and the path that was proposed for that
	draftCause       finding.Cause // as that file records it
	unsavedCommand   string        // the command that reproduces it without that file
	investigated     bool
	shrunk           bool
	isSettled        bool
	uncompared       bool          // its comparison with the base was interrupted
	postponed        bool          // it has left the backlog to let a failure of a lower rank go first, and is parked
	queued           time.Time     // when it was put into the backlog
	waited, took     time.Duration // its time there, and that of its examination
}

// record records the failures of a result of the search.
func (c *Campaign[C]) record(_ uint64, r *Result[C]) {
	run := c.beginRun(r)
	for _, f := range r.Failures {
		c.triage(&inquiry[C]{Failure: f, run: run})
	}
	c.removeEarlyDrafts()
	c.commitRuns()
}

func (c *Campaign[C]) beginRun(r *Result[C]) *run {
	run := &run{open: len(r.Failures), commit: r.Commit}
	c.runs, c.commitsRuns = append(c.runs, run), c.commitsRuns || r.Commit != nil
	return run
}

// commitRuns commits the runs whose failures have been recorded, in order. It ends for good before a run that must be
// repeated, and after one that has ended the search.
func (c *Campaign[C]) commitRuns() {
	for !c.repeatsRest && len(c.runs) > 0 && c.runs[0].open == 0 && c.err == nil {
		run := c.runs[0]
		c.runs, c.repeatsRest = c.runs[1:], run.repeat || run.last
		if run.commit == nil || run.repeat {
			continue
		}
		if err := run.commit(); err != nil {
			c.stop(err)
		}
	}
}

// wait puts a failure aside until take asks for it.
func (c *Campaign[C]) wait(q *inquiry[C], s stage) {
	q.stage, c.waiting = s, append(c.waiting, q)
}

// take returns the failures that wait at a stage, which no longer do. Of those that are parked, it returns only the
// ones with the given key.
func (c *Campaign[C]) take(s stage, key symptom) (taken []*inquiry[C]) {
	c.waiting = slices.DeleteFunc(c.waiting, func(q *inquiry[C]) bool {
		if q.stage != s || s == parked && q.key != key {
			return false
		}
		q.stage, taken = arrived, append(taken, q)
		return true
	})
	return taken
}

// needsRepeat notes that a resumed campaign must repeat the run of the failure.
func (q *inquiry[C]) needsRepeat() {
	if q.run != nil {
		q.run.repeat = true
	}
}

// close counts the failure as recorded in its run.
func (q *inquiry[C]) close() {
	if q.run != nil {
		q.run.open--
		q.run = nil
	}
}

// triage records a failure at once if it adds little, and otherwise has it investigated.
func (c *Campaign[C]) triage(q *inquiry[C]) {
	q.key = c.queueOf(q)
	busy := c.busy[q.key]
	mayBeDropped := busy && c.StopsAt != nil // the failure that is being investigated may end the search
	if q.file == nil && !c.replaysDone && !mayBeDropped && c.awaitsReplay(q.Failure) {
		c.wait(q, awaitingReplay)
		return
	}
	if q.file == nil && q.Cause.Unshrunk && !busy && c.searcher != nil {
		c.withinGrace(func(ctx context.Context) { c.attribute(ctx, q.Failure) })
		if !q.Cause.Unshrunk { // The name and the record of a draft lack the cause.
			c.removeDraft(q)
		}
	}
	// The failure that is being investigated must be recorded first, and a draft already is.
	hasDraft := c.Drafts && c.isRecorded[topic{cause: q.Cause.String(), pkg: q.Package, test: q.Scope.Test}]
	switch {
	case mayBeDropped, busy && (!hasDraft || q.file != nil):
		c.park(q)
	case q.Cause.Unshrunk && q.file == nil && c.unshrunkDraftFor(q) != nil: // There is no more time for this one.
		q.needsRepeat()
		c.removeDraft(q)
		c.settle(q)
	case !c.needsInvestigation(q):
		c.removeDraft(q)
		c.settle(q)
	default:
		c.investigate(q)
	}
}

// park puts a failure aside until the one with the same key has been investigated. If q can wait for the end of the
// search, it is saved meanwhile.
func (c *Campaign[C]) park(q *inquiry[C]) {
	c.wait(q, parked)
	earlier := c.drafted[draftTopic(q.Failure)]
	if (earlier == nil || earlier.isSettled) && c.StopsAt == nil && c.needsInvestigation(q) {
		c.saveDraft(q)
	}
	if latest := c.drafted[draftTopic(q.Failure)]; latest != nil && latest.draft != "" {
		c.closeIfSaved(q)
	}
	if !c.mayWait(q) {
		c.startInvestigation(q.key)
	}
}

// closeIfSaved lets a journal count the run of q, whose symptom has a draft, if that draft says all that a resumed
// campaign needs to know.
func (c *Campaign[C]) closeIfSaved(q *inquiry[C]) {
	if !q.Cause.Unshrunk && c.StopsAt == nil && !(c.DeferTiming && q.Rank == finding.Timing) {
		q.close()
	}
}

// queueOf returns the key under which failures are parked while q is investigated. If a finding can end the search, all
// wait for their turn, or else the number of workers would decide which is the first.
func (c *Campaign[C]) queueOf(q *inquiry[C]) symptom {
	if c.StopsAt != nil {
		return symptom{}
	}
	if c.OneAtATime {
		return symptom{pkg: q.Package}
	}
	return symptomOf(&q.Occurrence)
}

// drops reports whether q comes after the end of the search. The run that has ended it counts with all its failures.
func (c *Campaign[C]) drops(q *inquiry[C]) bool { return c.stopped && (q.run == nil || !q.run.last) }

// awaitsReplay reports whether a saved file may be about f. Its replay must come first, and show whether it still fits.
func (c *Campaign[C]) awaitsReplay(f *Failure[C]) bool {
	return slices.ContainsFunc(c.saved, func(s *savedCase[C]) bool {
		return s.Package == f.Package && (s.Cause.IsZero() || s.Cause.IsKind(f.Cause.Kind))
	})
}

// triageWaiting takes up the failures that have waited for the replays.
func (c *Campaign[C]) triageWaiting() {
	waiting := c.take(awaitingReplay, symptom{})
	nothing := Round[C]{Count: 1, Run: func(uint64) Result[C] { return Result[C]{} }}
	c.runRound(nothing, func(uint64, *Result[C]) { // Investigations need the workers of a round.
		for _, q := range waiting {
			c.triage(q)
		}
		waiting = nil
		c.commitRuns()
	})
	for _, q := range waiting { // The search has ended, but what was seen counts.
		if q.Cause.Unshrunk {
			c.noteUnclear(q)
		} else {
			c.settle(q)
		}
	}
}

// attribute gives f, whose cause is Unshrunk, a cause that has been seen before, if the subject confirms one.
func (c *Campaign[C]) attribute(ctx context.Context, f *Failure[C]) {
	for _, earlier := range c.seen.of(&f.Occurrence) {
		if c.searcher.HasCause(ctx, f, earlier.Cause) {
			f.Cause.Needs, f.Cause.Unshrunk, f.Rank, f.Delay = earlier.Cause.Needs, false, earlier.Rank, earlier.Delay
			return
		}
	}
	if !c.ReplayOnly {
		return
	}
	// Nothing is shrunk, so the saved files are all that can tell.
	for _, s := range c.savedCauses {
		cause := f.Cause
		cause.Needs, cause.Unshrunk = s.Cause.Needs, false
		if s.Cause.Covers(cause) && c.searcher.HasCause(ctx, f, cause) {
			f.Cause = cause
			return
		}
	}
}

// topicOf returns the topic of a failure. One failure stands for its cause in a whole test, and so each test has a file
// that is replayed whenever it runs. Each subtest is compared with the base by itself.
func (c *Campaign[C]) topicOf(f *Failure[C]) topic {
	state := c.ledger.Judge(f.Occurrence).State
	t := topic{cause: f.Cause.String(), pkg: f.Package, known: state == finding.Known}
	t.test, _, _ = strings.Cut(f.Scope.Test, "/")
	if c.baseCanExcuse(f.Occurrence) {
		t.test, t.compared = f.Scope.Test, true
	}
	if c.Accept != "" && c.ledger.NeedsAcceptance(f.Occurrence) {
		t.known = false
	}
	return t
}

// baseCanExcuse reports whether a failure would be pre-existing if the base had it too.
func (c *Campaign[C]) baseCanExcuse(o finding.Occurrence) bool {
	o.OnBase = true
	return c.Base != nil && c.ledger.Judge(o).State == finding.Preexisting
}

func (c *Campaign[C]) needsInvestigation(q *inquiry[C]) bool {
	switch {
	case q.file != nil, q.IsRate():
		return true
	case q.Cause.Unshrunk:
		return !c.ReplayOnly
	case q.File != q.draft || c.ledger.Ignores(&q.Occurrence):
		return false
	}
	t := c.topicOf(q.Failure)
	return !c.investigated[t] && (!t.known || c.ExplainKnown || c.Refresh)
}

// investigate saves a failure, and puts it into the backlog. Until a worker has examined it, failures with the same key
// are parked.
func (c *Campaign[C]) investigate(q *inquiry[C]) {
	c.busy[q.key], q.investigated = true, true
	if !q.Cause.Unshrunk {
		c.investigated[c.topicOf(q.Failure)] = true
	}
	c.saveDraft(q)
	isHeldBack := c.DeferTiming && q.Rank == finding.Timing
	if q.draft != "" && !q.Cause.Unshrunk && !isHeldBack && c.Base == nil { // No investigation can change its state.
		c.observe(q)
		q.close()
	}
	if q.draft != "" {
		c.closeIfSaved(q)
	}
	c.pending = append(c.pending, q.Failure)
	c.enqueue(q)
}

// enqueue puts a failure into the backlog, and has it examined at once unless it can wait.
func (c *Campaign[C]) enqueue(q *inquiry[C]) {
	q.stage, q.queued = examining, time.Now()
	c.backlog = append(c.backlog, q)
	blocksJournal := q.draft == "" && q.run != nil && q.run.commit != nil
	if !c.mayWait(q) || blocksJournal || c.leavesTime() {
		c.startInvestigation(q.key)
	}
}

// examine is the part of an investigation that runs on a worker.
func (c *Campaign[C]) examine(q *inquiry[C]) {
	began := time.Now()
	defer func() { q.took = time.Since(began) }()
	if c.baseCanExcuse(q.Occurrence) { // An old bug must not use up the time in which the search would find a new one.
		defer c.clock.hold()()
	}
	needsShrinking := q.file == nil || q.Cause.Unshrunk || q.Outdated || q.Replaces || q.Renamed
	if needsShrinking && !c.ReplayOnly {
		c.withinGrace(func(ctx context.Context) { c.searcher.Shrink(ctx, q.Failure, func() { c.checkpoint(q) }) })
		q.shrunk = true
	}
	if q.Retracted != nil || c.ledger.Ignores(&q.Occurrence) {
		return
	}
	f := c.ledger.Judge(q.Occurrence)
	isComparable := !q.IsRate() && (!c.keepsFile(q) || q.file.Untracked || q.file.Unreported)
	if isComparable && f.State != finding.Preexisting && c.baseCanExcuse(q.Occurrence) {
		shrunk := time.Now()
		q.Base, q.OnBase = compareWithBase(c.ctx, c.Base, q.Failure)
		q.uncompared = !q.OnBase && !q.UnderGoTest && c.ctx.Err() != nil
		if q.OnBase {
			c.clock.extend(began, shrunk, c.maxExtension())
		}
		c.clock.refund(shrunk)
	}
	switch {
	case c.searcher == nil, f.State == finding.Known && !c.ExplainKnown:
	case q.OnBase:
		c.withinGrace(func(ctx context.Context) { c.explainPreexisting(ctx, q.Failure) })
	default:
		c.withinGrace(func(ctx context.Context) { c.searcher.Explain(ctx, q.Failure) })
	}
}

// afterExamining records a failure that a worker has examined, and takes up those that were parked behind it.
func (c *Campaign[C]) afterExamining(q *inquiry[C]) {
	q.stage = arrived
	c.pending = slices.DeleteFunc(c.pending, func(f *Failure[C]) bool { return f == q.Failure })
	if !q.OnBase && !c.Deadline().IsZero() {
		c.investigatedFor += q.took / time.Duration(max(c.Workers, 1))
	}
	if q.Retracted != nil {
		c.retract(q)
	} else if !c.drops(q) || q.draft != "" || q.file != nil {
		c.conclude(q)
	}
	c.triageParked(q.key)
	c.commitRuns()
}

// triageParked takes up the failures that are parked under a key, for which no other is being examined any more.
func (c *Campaign[C]) triageParked(key symptom) {
	delete(c.busy, key)
	all := c.take(parked, key)
	if c.ordersByRank() {
		slices.SortStableFunc(all, func(a, b *inquiry[C]) int { return cmp.Compare(a.Rank, b.Rank) })
	}
	for _, next := range all {
		switch {
		case next.postponed && c.busy[key]:
			c.wait(next, parked)
		case next.postponed:
			c.busy[key], next.postponed = true, false
			c.enqueue(next)
		case !c.drops(next):
			c.triage(next)
		case next.file != nil:
			next.file.replayed = false
		}
	}
}

// retract forgets a failure that its subject has taken back, and records the result that replaces it.
func (c *Campaign[C]) retract(q *inquiry[C]) {
	defer q.close()
	q.stage, q.isSettled = settled, true
	c.removeDraft(q)
	if c.ctx.Err() != nil { // The real run may have been interrupted.
		q.needsRepeat()
	}
	if c.drops(q) {
		return
	}
	r := q.Retracted
	if r.Err == nil && r.Merge != nil {
		r.Err = r.Merge(r)
	}
	if r.Err != nil {
		c.stop(r.Err)
		return
	}
	q.run.open += len(r.Failures)
	for _, f := range r.Failures {
		c.triage(&inquiry[C]{Failure: f, run: q.run})
	}
}

// conclude records a failure that has been examined.
func (c *Campaign[C]) conclude(q *inquiry[C]) {
	if q.shrunk && c.Shrunk != nil && !c.ledger.Ignores(&q.Occurrence) {
		c.Shrunk(q.Failure)
	}
	if q.Cause.Unshrunk && !c.ReplayOnly {
		q.needsRepeat()
		isOld := c.ledger.Judge(q.Occurrence).State == finding.Preexisting
		if q.file == nil && q.draft == "" && !isOld && c.knowsSymptom(q.Failure) {
			c.noteUnclear(q)
			return
		}
	}
	c.settle(q)
}

// noteUnclear notes a failure that looks like another finding, and could not be shrunk.
func (c *Campaign[C]) noteUnclear(q *inquiry[C]) {
	p := Problem{
		Outcome: cli.Inconclusive, Name: q.Subject, Detail: q.Cause.Symptom(), Remedy: "Give the search more time.",
		Reason: "they fail as another finding does, but time ran out before it was clear whether the cause is the same",
	}
	if !slices.Contains(c.report.Problems, p) {
		c.report.Problems = append(c.report.Problems, p)
	}
}

// knowsSymptom reports whether a finding with the symptom of f was saved before or has occurred.
func (c *Campaign[C]) knowsSymptom(f *Failure[C]) bool {
	return len(c.seen.of(&f.Occurrence)) > 0 || slices.ContainsFunc(c.savedCauses, func(s finding.Saved) bool {
		return s.Package == f.Package && s.Cause.SameSymptom(f.Cause)
	})
}

// settle records a failure whose cause is as clear as it will get, or holds it back.
func (c *Campaign[C]) settle(q *inquiry[C]) {
	defer q.close()
	q.stage, q.isSettled = settled, true
	c.seen.add(&q.Occurrence)
	if q.investigated {
		c.investigated[c.topicOf(q.Failure)] = true
	}
	switch {
	case c.ledger.Ignores(&q.Occurrence):
		c.removeDraft(q) // If it stays, its replay is ignored too.
	case c.DeferTiming && q.Rank == finding.Timing && !q.Cause.Unshrunk:
		c.wait(q, held)
		if q.investigated { // The ledger does not yet know what the base has shown about the others.
			c.react(q, c.ledger.Judge(q.Occurrence))
		}
	default:
		c.publish(q)
		if q.SaveErr != nil && q.File == "" {
			q.needsRepeat()
		}
	}
}

// releaseHeld records the timing assumptions that were held back, beginning with the shortest delay.
func (c *Campaign[C]) releaseHeld() {
	all := c.take(held, symptom{})
	slices.SortStableFunc(all, func(a, b *inquiry[C]) int { return cmp.Compare(a.Delay, b.Delay) })
	for _, q := range all {
		q.stage = settled
		isOtherBug := func(o finding.Occurrence) bool { return o.Cause.Variant != q.Cause.Variant }
		easiest := slices.DeleteFunc(c.seen.of(&q.Occurrence), isOtherBug)[0]
		if easiest.Rank != finding.Timing && q.file == nil {
			q.Cause, q.Rank, q.Delay, q.investigated = easiest.Cause, easiest.Rank, 0, false
			c.removeDraft(q)
		}
		c.publish(q)
	}
}

// publish saves a failure, enters it into the ledger, and shows it if it is the first of its finding.
func (c *Campaign[C]) publish(q *inquiry[C]) {
	if q.investigated {
		c.joinGroup(q)
		c.store(q)
	}
	c.observe(q)
	if q.investigated && q.Finding.State == finding.Known {
		c.known = append(c.known, q)
	}
	c.show(q)
}

// show passes a failure to Found if it is the first of its finding.
func (c *Campaign[C]) show(q *inquiry[C]) {
	f := q.Finding
	id := fmt.Sprint(f.ID, f.Fails)
	if q.UnderGoTest { // As under go test, each test that fails there shows its output.
		id += q.Package + " " + q.Subject
	}
	if q.investigated && !c.shown[id] && (f.State != finding.Known || c.ExplainKnown) {
		c.shown[id] = true
		if c.Found != nil {
			c.Found(q.Failure)
		}
	}
}

// observe enters a failure into the ledger.
func (c *Campaign[C]) observe(q *inquiry[C]) {
	c.ledger.Observe(q.Occurrence)
	q.Finding = c.ledger.Judge(q.Occurrence)
	if t := (topic{cause: q.Cause.String(), pkg: q.Package, test: q.Scope.Test}); q.investigated || !c.isRecorded[t] {
		c.isRecorded[t] = true
		if !slices.Contains(c.recorded, q.Failure) {
			c.recorded = append(c.recorded, q.Failure)
		}
	}
	c.react(q, q.Finding)
}

// react ends the search, at once or soon, if the finding f of a failure gives a reason to.
func (c *Campaign[C]) react(q *inquiry[C], f finding.Finding) {
	if f.State == finding.New {
		c.news[f.ID] = true
	}
	if c.stopped || c.ReplayOnly && c.StopsAt == nil {
		return
	}
	tooMany := c.MaxNew > 0 && len(c.news) >= c.MaxNew
	if tooMany {
		c.report.Problems = append(c.report.Problems, Problem{
			Outcome: cli.Inconclusive, Reason: fmt.Sprintf("the search ended early, after %d new findings", c.MaxNew),
			Remedy: "Run it again to see more. If they are one bug, make its message less variable.",
		})
	}
	if tooMany || f.Fails && c.StopsAt != nil && c.StopsAt(f) {
		c.stop(nil)
		c.endsAtFinding = !tooMany
		if q.run != nil {
			q.run.last = true
		}
	}
	if f.Fails && !c.failing && c.Aftermath > 0 && c.Accept == "" {
		c.aftermath = time.AfterFunc(c.Aftermath-q.waited, c.runOutOfTime)
		c.endsAtFinding = true
		if q.waited >= c.Aftermath { // The next run would race with the timer.
			c.runOutOfTime()
		}
	}
	c.failing = c.failing || f.Fails
}
