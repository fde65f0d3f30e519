package harness

// Hunt is the search loop behind every fuzzer in Gyre: it runs numbered, generated scenarios and collects their
// results. The caller supplies Play, which generates and runs one, and Take, which consumes its result.
//
// Results are consumed in the order of their numbers, however many scenarios run in parallel, so what a search
// finds depends only on its seeds. Hunt starts no goroutines: Run executes jobs sequentially, and package
// internal/parallel does so concurrently.
type Hunt[R any] struct {
	Count uint64 // plans; 0 is no limit
	Taken uint64 // results consumed so far; set it to resume an earlier search

	// Play generates and runs plan n, counting from 0. Calls may be concurrent. The results of all but the last two
	// epochs have been consumed by then, so it may learn from those. See Epoch.
	Play func(n uint64) R
	// Take consumes the result of plan n. Calls are sequential. If it returns false, the search ends and later results
	// are ignored.
	Take func(n uint64, r R) (more bool)

	issued    uint64       // plans handed out as jobs
	buffered  map[uint64]R // results that wait for lower-numbered ones
	followUps []*followUp  // in the order of After
	running   int
	stopped   bool // no more plans are given out
	closed    bool // and no more results are taken
}

// Epoch is the number of plans in a batch. A plan of epoch e is generated only after all results of the epochs up
// to e-2 have been consumed.
const Epoch = 64

// Job is a unit of work. Jobs may run concurrently. When one returns, call its done function: one such call at a
// time, and none during Next or Stop.
type Job func() (done func())

// followUp is slow work that a result has triggered.
type followUp struct {
	do      func()
	report  func()
	started bool
	done    bool
}

// After schedules slow follow-up work, such as shrinking. Call it from Take. do runs as a job of its own.
// Afterwards report, which may be nil, is called, in the order of the calls to After.
func (h *Hunt[R]) After(do, report func()) {
	h.followUps = append(h.followUps, &followUp{do: do, report: report})
}

// Stop ends the search after the jobs that are running, and after the work that their results cause.
func (h *Hunt[R]) Stop() { h.stopped = true }

// Next returns the next job of a search, preferring follow-up work on earlier results to running a new scenario. If
// there is no job, the second result reports whether one may become available when a running job finishes.
func (h *Hunt[R]) Next() (job Job, more bool) {
	h.issued = max(h.issued, h.Taken) // A resumed search begins after the results that it has already.
	for _, work := range h.followUps {
		if !work.started {
			work.started = true
			return h.start(h.followUpJob(work)), true
		}
	}

	n := h.issued
	exhausted := h.Count > 0 && n >= h.Count // a count of 0 means no limit
	tooFarAhead := n/Epoch > h.Taken/Epoch+1 // scenarios run at most one batch ahead of the consumed results
	if h.stopped || exhausted || tooFarAhead {
		return nil, h.running > 0
	}
	h.issued++
	return h.start(h.scenarioJob(n)), true
}

// followUpJob returns the job that does work. Its done function reports the work once all earlier work is reported.
func (h *Hunt[R]) followUpJob(work *followUp) Job {
	return func() (done func()) {
		work.do()
		return func() {
			work.done = true
			h.reportFinished()
		}
	}
}

// scenarioJob returns the job that runs scenario n. Its done function delivers the result.
func (h *Hunt[R]) scenarioJob(n uint64) Job {
	return func() (done func()) {
		r := h.Play(n)
		return func() { h.deliver(n, r) }
	}
}

// start counts a job as running until it is done.
func (h *Hunt[R]) start(job Job) Job {
	h.running++
	return func() func() {
		done := job()
		return func() { h.running--; done() }
	}
}

// deliver buffers the result of scenario n, which may have finished out of order. It then passes the buffered results
// that are next in order to the callback h.Take, until that returns false. h.Taken counts the results passed so far.
func (h *Hunt[R]) deliver(n uint64, r R) {
	if h.buffered == nil {
		h.buffered = map[uint64]R{}
	}
	h.buffered[n] = r
	for !h.closed {
		r, ok := h.buffered[h.Taken]
		if !ok {
			return
		}
		delete(h.buffered, h.Taken)
		if more := h.Take(h.Taken, r); !more {
			h.stopped = true // start no more scenarios
			h.closed = true  // and ignore the results of those that are running
		}
		h.Taken++
	}
}

// reportFinished reports the work that is done, in order.
func (h *Hunt[R]) reportFinished() {
	for len(h.followUps) > 0 && h.followUps[0].done {
		if report := h.followUps[0].report; report != nil {
			report()
		}
		h.followUps = h.followUps[1:]
	}
}

// Run does all jobs, one after the other.
func (h *Hunt[R]) Run() {
	for job, _ := h.Next(); job != nil; job, _ = h.Next() {
		job()()
	}
}
