package core

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/model"
	"gyre/sim"
)

// rig is the router, the limiter and the registry around a run loop. It logs what the loop asks of them.
type rig struct {
	Env
	t      *testing.T
	loop   RunLoop[string]
	params model.Params
	log    []string

	now        sim.Time
	controller sim.NodeID
	sendResult model.Code
	fix        model.Suspect
	full       bool // the limiter and the queue of the pool
	hasNextJob bool

	requests uint64
	queued   model.Msg
	sent     model.Msg
	ended    *DeleteJob[string] // the last job that had a result
}

const firstJobTimer = 5

func newRig(t *testing.T) *rig {
	r := &rig{t: t, controller: 1, sendResult: model.OK, fix: fixWakeRemovesOnConnect}
	r.params.RequestTimeout, r.params.OperationGuard = sim.Second, 30*sim.Second
	results := map[model.Code]string{model.OK: "ok", model.Busy: "busy", model.TooBusy: "full", model.Failed: "failed"}
	r.loop = NewRunLoop(r, firstJobTimer, func(e LoopEvent[string]) { r.add("take %s", e.Term) },
		func() { r.add("evaluate") },
		func(j *DeleteJob[string], code model.Code) {
			r.ended = j
			r.add("%s %s", j.Terms[0], results[code])
		})
	return r
}

func (r *rig) add(format string, args ...any) { r.log = append(r.log, fmt.Sprintf(format, args...)) }

func (r *rig) Now() sim.Time                        { return r.now }
func (r *rig) Self() sim.NodeID                     { return 9 }
func (r *rig) Params() *model.Params                { return &r.params }
func (r *rig) Cured(s model.Suspect) bool           { return s == r.fix }
func (r *rig) AnyController() sim.NodeID            { return r.controller }
func (r *rig) NextReq() uint64                      { r.requests++; return r.requests }
func (r *rig) Arm(timer uint32, after sim.Duration) { r.add("arm %d %s", timer, after) }
func (r *rig) Disarm(timer uint32)                  { r.add("disarm %d", timer) }
func (r *rig) Queue(job model.Msg) bool             { r.queued = job; return !r.full }
func (r *rig) Done(model.Msg) bool                  { r.add("done"); return r.hasNextJob }
func (r *rig) Limiter() Limiter                     { return r }
func (r *rig) Full() bool                           { return r.full }
func (r *rig) Success(Slot)                         { r.add("success") }
func (r *rig) Backoff(Slot)                         { r.add("backoff") }
func (r *rig) Failed(Slot)                          { r.add("failure") }

func (r *rig) Acquire() Slot {
	if r.full {
		return 0
	}
	return 1
}

func (r *rig) Send(ctrl sim.NodeID, m model.Msg) model.Code {
	r.sent = m
	r.add("send %d", ctrl)
	return r.sendResult
}

// start queues and runs a job that deletes one terminator, and returns the job.
func (r *rig) start(term string) *DeleteJob[string] {
	r.loop.QueueDelete([]string{term}, []model.TermID{7}, 0)
	r.loop.Run(r.queued)
	return r.loop.job(r.queued)
}

// expect checks the calls since the last check.
func (r *rig) expect(want string) {
	r.t.Helper()
	if got := strings.Join(r.log, ", "); got != want {
		r.t.Errorf("got  %s\nwant %s", got, want)
	}
	r.log = nil
}

func TestReplyEndsTheRequestOfItsJob(t *testing.T) {
	for _, c := range []struct {
		code model.Code
		want string
	}{{model.OK, "success, a ok"}, {model.Busy, "backoff, a busy"}, {model.Failed, "failure, a failed"}} {
		r := newRig(t)
		r.start("a")
		r.expect("send 1, arm 5 1s")
		if r.loop.Reply(&model.Msg{Req: r.sent.Req + 1}) || !r.loop.Reply(&model.Msg{Req: r.sent.Req, Code: c.code}) {
			t.Error("the job does not wait for exactly its own reply")
		}
		r.expect("disarm 5, " + c.want)
	}
}

func TestRequestNamesTheTerminatorsOfTheJob(t *testing.T) {
	for _, ids := range [][]model.TermID{{7}, {7, 8}} {
		r := newRig(t)
		r.loop.QueueDelete(make([]string, len(ids)), ids, model.On)
		r.loop.Run(r.queued)
		m := r.sent
		if m.Kind != model.RemoveRequest || m.Router != 9 || m.Flags != model.On || (m.Body == nil) != (len(ids) == 1) ||
			!slices.Equal(TermsOf(&m), ids) || !slices.Equal(r.loop.JobTerms(r.queued), ids) {
			t.Errorf("%v: sent %+v", ids, m)
		}
	}
}

func TestFullLimiterAndFullQueueRefuseJobs(t *testing.T) {
	r := newRig(t)
	accepted := r.loop.QueueDelete([]string{"a"}, nil, 0)
	r.full = true
	r.loop.Run(r.queued)
	r.expect("a full")
	if !accepted || r.loop.QueueDelete([]string{"b"}, nil, 0) || len(r.loop.jobs) != 1 {
		t.Errorf("%d jobs, want only the first", len(r.loop.jobs))
	}
}

func TestSleepWithoutControllerDoublesUpToAMinute(t *testing.T) {
	r := newRig(t)
	r.controller = 0
	r.start("a")
	for sleep := 10 * sim.Millisecond; sleep < sim.Minute; sleep *= 2 {
		r.expect("arm 5 " + sleep.String())
		r.loop.JobExpired(firstJobTimer)
	}
	r.expect("arm 5 1m")
	r.controller = 2
	r.loop.WakeJobs()
	r.expect("disarm 5, send 2, arm 5 1s")
	r.loop.WakeJobs()
	r.expect("")
	r.loop.JobExpired(firstJobTimer)
	r.expect("failure, a failed")
}

func TestBlockedSendPollsUntilItsDeadline(t *testing.T) {
	r := newRig(t)
	r.sendResult = model.TooBusy
	r.start("a")
	r.expect("send 1, arm 5 10ms")
	r.now = sim.Time(997 * sim.Millisecond)
	r.loop.JobExpired(firstJobTimer)
	r.expect("send 1, arm 5 3ms")
	r.now = sim.Time(sim.Second)
	r.loop.JobExpired(firstJobTimer)
	r.expect("failure, a failed")
	r.sendResult = model.NoChannel
	r.start("b")
	r.expect("send 1, failure, b failed")
}

func TestFixForS27TakesSlownessForCongestion(t *testing.T) {
	for fix, want := range map[model.Suspect]string{
		0:                   "failure, a failed, failure, b failed, success, success",
		fixSignalCongestion: "backoff, a failed, failure, b failed, success, backoff, backoff",
	} {
		r := newRig(t)
		r.fix = fix
		r.start("a")
		b := r.start("b")
		r.log = nil
		r.loop.JobExpired(firstJobTimer)
		r.loop.failJob(b) // as when its channel closes
		r.now = sim.Time(30 * sim.Second)
		FreeCreateSlot(r, 1, 1)
		FreeCreateSlot(r, 1, 0)
		FreeEarlierSlot(r, 1)
		r.expect(want)
	}
}

func TestWorkerIsFreedOnce(t *testing.T) {
	r := newRig(t)
	r.loop.FreesWorkers, r.hasNextJob = true, true
	job := r.start("a")
	r.expect("send 1, done, arm 5 30s")
	if r.loop.End(job) {
		t.Error("a worker that was free already has taken another job")
	}
	r.start("b")
	r.expect("send 1, done, arm 5 30s") // The timer was given back.
}

func TestClosedChannelFailsOnlyItsOwnJobs(t *testing.T) {
	r := newRig(t)
	r.start("waiting")
	r.loop.Rest(r.start("resting"), sim.Minute)
	r.sendResult = model.TooBusy
	r.start("blocked")
	r.controller = 2
	r.start("other")
	r.log, r.now = nil, 40
	r.loop.ChannelClosed(1)
	r.expect("disarm 5, disarm 7, failure, waiting failed, failure, blocked failed")
	if r.ended.deadline != r.now {
		t.Errorf("the deadline is %s, want the present", r.ended.deadline)
	}
}

func TestRestingJobIsRetriedWhenItsTimerFires(t *testing.T) {
	r := newRig(t)
	r.loop.Rest(r.start("a"), sim.Minute)
	r.expect("send 1, arm 5 1s, done, arm 5 1m")
	if r.loop.Reply(&r.sent) {
		t.Error("a resting job took a reply")
	}
	r.loop.JobExpired(firstJobTimer)
	r.expect("take a, evaluate")
	if job := r.start("b"); !slices.Equal(job.Terms, []string{"b"}) || job.workerReleased || len(job.ids) != 1 {
		t.Errorf("a reused job keeps its past: %+v", job)
	}
}

func TestJobsWithOneDeadlineAreRetriedTogether(t *testing.T) {
	for _, c := range []struct {
		hasNextJob bool
		want       string
	}{
		{false, "done, take a, evaluate, done, take b, evaluate"},
		{true, "done, done, take a, take b, evaluate"},
	} {
		r := newRig(t)
		a, b := r.start("a"), r.start("b")
		r.log, r.hasNextJob = nil, c.hasNextJob
		r.loop.Retry(a)
		r.loop.Retry(b)
		r.loop.Turn() // This must leave the timer for the jobs.
		r.expect("arm 0 0s, evaluate")
		r.loop.Flush()
		r.expect(c.want)
	}
}

func TestLoopTakesEventsInPairsOrAtTheEndOfTheInstant(t *testing.T) {
	r := newRig(t)
	r.loop.Hold()
	r.loop.Finish()
	r.expect("")
	r.loop.Post(QueueRemove, "a", model.None)
	r.loop.Hold()
	r.loop.Post(QueueRemove, "b", model.None)
	r.expect("arm 0 0s, take a, take b, disarm 0, evaluate")
	r.loop.Post(QueueRemove, "c", model.None)
	r.loop.Hold()
	r.loop.Flush()
	r.expect("arm 0 0s, take c, evaluate")
}

func TestIntakeDecidesWhenTheLoopHasEnough(t *testing.T) {
	rng := sim.Seed(1).Stream("test")
	for name, c := range map[string]struct {
		intake eventIntake
		want   [3]bool // after one, two and three events
	}{
		"one goroutine":            {crowdIntake(&rng, 1), [3]bool{false, true, false}},
		"crowd that never goes on": {eventIntake{&rng, 0, false}, [3]bool{true, true, true}},
		"crowd that goes on":       {eventIntake{&rng, 10, false}, [3]bool{}},
		"row of pairs":             {eventIntake{&rng, 0, true}, [3]bool{false, true, true}},
		"row without pairs":        {eventIntake{&rng, 10, true}, [3]bool{true, false, true}},
	} {
		if got := [3]bool{c.intake.Enough(1), c.intake.Enough(2), c.intake.Enough(3)}; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
	if crowdIntake(&rng, 2) == (eventIntake{}) {
		t.Error("two goroutines are no crowd")
	}
}

func TestFingerprintHasWhatSteersAJob(t *testing.T) {
	type job = DeleteJob[string]
	seen := map[uint64]int{}
	for i, j := range []job{
		{}, {phase: waiting}, {slot: 1}, {timerAt: 1}, {timerAt: sim.Never}, {deadline: 1}, {sleep: 1}, {ctrl: 1},
		{workerReleased: true}, {workerReleased: true, Fails: 1}, {Terms: []string{""}}, {Terms: []string{"a"}},
	} {
		c, loop := sim.NewState(0), RunLoop[string]{jobs: []*job{&j}}
		loop.CanonJobs(c, func(term string) { c.Int("", int64(len(term))) })
		sum := c.Sum()
		if earlier, ok := seen[sum]; ok {
			t.Errorf("jobs %d and %d have the same fingerprint", earlier, i)
		}
		seen[sum] = i
	}
}

func TestNextTickIsAfterNow(t *testing.T) {
	for _, c := range [][2]sim.Time{{3, 13}, {12, 13}, {13, 23}} {
		if got := NextTick(3, c[0], 10); got != c[1] {
			t.Errorf("at %d: got %d, want %d", c[0], got, c[1])
		}
	}
}
