package harness

// Hunt plays one plan after the other and looks at what comes of them. It is the engine of every search, whatever is
// played. The subject says how the plan of a number is drawn and played, and what it makes of the result.
//
// Hunt takes the results in the order of the plans, however many are played at a time. So what a search finds depends
// on its seeds only. Hunt itself has no goroutines: Run does one job after the other, and package
// internal/parallel does several at a time.
type Hunt[R any] struct {
	Count uint64 // plans; 0 is no limit
	Taken uint64 // plans whose results were taken. A search that goes on with an earlier one starts with those of that

	// Play draws plan number n, the first being 0, and plays it. It may run several times at once. When it draws, the
	// results up to the epoch before the last were taken, so it may learn from those. See Epoch.
	Play func(n uint64) R
	// Take gets the result of plan n. Only one Take runs at a time. If it returns false the search ends, and later
	// results are ignored.
	Take func(n uint64, r R) (more bool)

	given   uint64       // plans that were given out
	early   map[uint64]R // results that wait for those before them
	after   []*after     // in the order of After
	running int
	stopped bool // no more plans are given out
	closed  bool // and no more results are taken
}

// Epoch is a number of plans. A plan of epoch e is drawn once all results of the epochs up to e-2 were taken.
const Epoch = 64

// Job is something to do. Jobs may run at the same time. When one is over, call what it returned: one such call at a
// time, and none during Next or Stop.
type Job func() (done func())

// after is work that a result has caused.
type after struct {
	do      func()
	report  func()
	started bool
	done    bool
}

// After adds work that takes long, such as making a plan smaller. Take calls it. do runs as a job of its own. Then
// report is called, which may be nil: in the order in which After was called.
func (h *Hunt[R]) After(do, report func()) {
	h.after = append(h.after, &after{do: do, report: report})
}

// Stop ends the search after the jobs that are running, and after the work that their results cause.
func (h *Hunt[R]) Stop() { h.stopped = true }

// Next returns the next job. If there is none, more reports whether there may be one when a running job is done.
func (h *Hunt[R]) Next() (job Job, more bool) {
	h.given = max(h.given, h.Taken)
	for _, a := range h.after {
		if !a.started {
			a.started = true
			return h.start(func() func() {
				a.do()
				return func() { a.done = true; h.report() }
			}), true
		}
	}
	n := h.given
	if h.stopped || h.Count > 0 && n >= h.Count || n/Epoch > h.Taken/Epoch+1 {
		return nil, h.running > 0
	}
	h.given++
	return h.start(func() func() {
		r := h.Play(n)
		return func() { h.take(n, r) }
	}), true
}

// start counts a job as running until it is done.
func (h *Hunt[R]) start(job Job) Job {
	h.running++
	return func() func() {
		done := job()
		return func() { h.running--; done() }
	}
}

// take takes a result, and those that have waited for it.
func (h *Hunt[R]) take(n uint64, r R) {
	if h.early == nil {
		h.early = map[uint64]R{}
	}
	h.early[n] = r
	for !h.closed {
		r, ok := h.early[h.Taken]
		if !ok {
			return
		}
		delete(h.early, h.Taken)
		h.closed = !h.Take(h.Taken, r)
		h.stopped = h.stopped || h.closed
		h.Taken++
	}
}

// report reports the work that is done, in order.
func (h *Hunt[R]) report() {
	for len(h.after) > 0 && h.after[0].done {
		if report := h.after[0].report; report != nil {
			report()
		}
		h.after = h.after[1:]
	}
}

// Run does all jobs, one after the other.
func (h *Hunt[R]) Run() {
	for job, _ := h.Next(); job != nil; job, _ = h.Next() {
		job()()
	}
}
