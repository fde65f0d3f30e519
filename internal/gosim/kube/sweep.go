package kube

import (
	"cmp"
	"net/http"
	"slices"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
	"gyre/sim"
)

// Names that scenarios of a cluster have without declaring them.
const (
	Host   = "kube"   // runs the control plane
	Leader = "leader" // the replica that holds the lease or, without leader election, that wrote last
)

// The verbs of the directives that only scenarios of a cluster have, besides the values of protocol.FaultKind.
const (
	Apply       = "apply"
	Delete      = "delete"
	LateWatch   = "late-watch"
	ExpireWatch = "expire-watch"

	Kubectl   = "kubectl"
	Neighbor  = "neighbor"
	Admission = "admission"
)

// IsCommand reports whether directives with this verb have a kubectl command.
func IsCommand(verb string) bool { return verb == Kubectl || verb == Neighbor || verb == Admission }

// A Trial is a timeline to run: the workload up to some step, and faults.
//
// A later step of the workload often repairs or deletes what a fault has broken. So the trial of a single fault ends
// with the step during which the fault strikes.
type Trial struct {
	Workload, Faults []harness.Directive
	IsGenerated      bool // its workload is not the scenario's own
}

// Steps returns the directives of the trial in order. A fault comes before the workload of the same time.
func (t Trial) Steps() []harness.Directive {
	steps := slices.Concat(t.Faults, t.Workload)
	slices.SortStableFunc(steps, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
	return steps
}

// Parameters of the faults in a sweep.
const (
	maxPerStage = 8 // faults of one kind and resource; later ones repeat what the first few do
	burstLength = 5 // requests in a row; retry.DefaultRetry of client-go gives up after as many
	watchDelay  = 2 * sim.Second
	outage      = 5 * sim.Second
)

// A stage is the time from one step of the workload to the next.
type stage struct {
	begin, end sim.Time
	workload   []harness.Directive // up to and including those at begin
}

func (s stage) contains(at sim.Time) bool { return s.begin <= at && at < s.end }

// stagesOf returns the stages of a workload. The operator's start is one, too, unless the workload begins at once.
func stagesOf(workload []harness.Directive) []stage {
	stages := []stage{{end: sim.Never}}
	for i, d := range workload {
		if last := &stages[len(stages)-1]; d.At > last.begin {
			last.end = d.At
			stages = append(stages, stage{begin: d.At, end: sim.Never})
		}
		stages[len(stages)-1].workload = workload[:i+1]
	}
	return stages
}

// Sweep returns the trials with which to test a Kubernetes operator systematically. Each has the workload up to some
// step, and at most one fault. run summarizes the API traffic of a run without faults, which shows where a fault can
// hit. The trials without a fault come first, and then those whose kind of fault finds the most bugs.
func Sweep(workload []harness.Directive, run *Summary) (trials []Trial) {
	stages := stagesOf(workload)
	// A stage is the time from one step of the workload to the next. The whole workload has been run already.
	for _, s := range stages[:len(stages)-1] {
		if len(s.workload) > 0 {
			trials = append(trials, Trial{Workload: s.workload})
		}
	}
	// Each function lists the faults of one kind for a stage, with times relative to its beginning. The number given to
	// writeFaults is how many requests in a row the fault hits.
	for _, faultsOf := range []func(stage) []harness.Directive{
		run.watchFaults(harness.Directive{Verb: LateWatch, Span: watchDelay, For: 2 * outage}),
		run.writeFaults(protocol.CrashWriter, 1), run.writeFaults(protocol.Conflict, burstLength),
		run.writeFaults(protocol.Reject, 1), run.writeFaults(protocol.LoseReply, 1), hostFaults,
		run.watchFaults(harness.Directive{Verb: ExpireWatch, For: outage}), run.podFaults, run.readFaults,
	} {
		for _, s := range stages {
			for _, d := range faultsOf(s) {
				d.At += s.begin
				trials = append(trials, Trial{Workload: s.workload, Faults: []harness.Directive{d}})
			}
		}
	}
	return trials
}

// watchFaults returns a function that lists the faults of watches for a stage, the time from one step of the workload
// to the next. It makes a copy of fault for each resource that is watched and was written in that stage. The stage
// before the first step gets none.
func (run *Summary) watchFaults(fault harness.Directive) func(stage) []harness.Directive {
	return func(s stage) (faults []harness.Directive) {
		for _, resource := range run.watched {
			changes := func(w *Write) bool { return w.Object.Resource == resource && s.contains(w.At) }
			if len(s.workload) > 0 && slices.ContainsFunc(run.writes, changes) {
				fault.Word = resource // the operand of the directive
				faults = append(faults, fault)
			}
		}
		return faults
	}
}

// writeFaults returns a function that lists the faults of the given kind for a stage, the time from one step of the
// workload to the next. There is one for each write request that the operator made successfully in that stage. Each
// hits that request and, if times is more than 1, so many requests in a row.
func (run *Summary) writeFaults(kind protocol.FaultKind, times int) func(stage) []harness.Directive {
	return func(s stage) []harness.Directive {
		fault := harness.Directive{Verb: string(kind)}
		if times > 1 {
			fault.Times = times
		}
		return s.aimAtEach(fault, run.requests, func(r timedRequest) bool {
			suitsVerb := kind != protocol.Conflict || r.Verb == "update" || r.Verb == "patch"
			return r.Code < http.StatusBadRequest && suitsVerb
		})
	}
}

// readFaults lists a fault for each read that the operator made in a stage, whether or not it found the object.
func (run *Summary) readFaults(s stage) []harness.Directive {
	return s.aimAtEach(harness.Directive{Verb: string(protocol.FailRead)}, run.reads, func(r timedRequest) bool {
		return r.Code < http.StatusBadRequest || r.Code == http.StatusNotFound
	})
}

// aimAtEach returns a copy of fault for each of the requests that is in the stage and suits it. The times are relative
// to the beginning of the stage.
func (s stage) aimAtEach(fault harness.Directive, requests []timedRequest, suits func(timedRequest) bool,
) (faults []harness.Directive) {
	requestTimes := map[string][]sim.Time{} // of the stage so far, by target
	for _, r := range requests {
		if !s.contains(r.at) {
			continue
		}
		earlier := requestTimes[r.Target()]
		requestTimes[r.Target()] = append(earlier, r.at)
		if suits(r) && len(earlier) < maxPerStage {
			fault.Word = r.Target()
			fault.At, fault.Count = s.aimAt(r.at, earlier)
			faults = append(faults, fault)
		}
	}
	return faults
}

// aimAt returns how a fault hits the request made at the given time: when it must begin, relative to the stage, and how
// many requests it must then let pass. earlier has the times of the stage's previous requests to the same target.
func (s stage) aimAt(request sim.Time, earlier []sim.Time) (begin sim.Time, skip int) {
	// A run does not wait long for a fault to strike. So the fault of a late request, which a timer of the operator may
	// have caused, begins at the last whole second before it.
	if delay := request.Sub(s.begin); delay > QuietPeriod {
		begin = sim.Time((delay - sim.Millisecond) / sim.Second * sim.Second)
	}
	for _, at := range earlier {
		if at >= s.begin+begin {
			skip++
		}
	}
	return begin, skip
}

// hostFaults lists the faults of hosts in a stage, with times relative to its beginning. The leader is away when the
// user acts, so that its successor finds only the result. The API server restarts while the operator reacts.
func hostFaults(s stage) []harness.Directive {
	if len(s.workload) == 0 {
		return nil
	}
	return []harness.Directive{
		{Verb: "crash", Nodes: []string{Leader}, For: outage},
		{Verb: "crash", Nodes: []string{Host}, For: outage, At: sim.Time(10 * sim.Millisecond)},
	}
}

// Combine returns a timeline with a few random faults out of sweep, the list of single faults. They may last longer or
// strike more often than there. Half of the time it has the whole workload, and otherwise only the steps that its
// faults need.
func Combine(rng *sim.Stream, workload []harness.Directive, sweep []Trial) Trial {
	const minFaults, maxFaults = 2, 5
	var t Trial
	singles := slices.DeleteFunc(slices.Clone(sweep), func(t Trial) bool { return len(t.Faults) == 0 })
	if len(singles) == 0 || rng.Chance(1, 2) {
		t.Workload = workload
	}
	for range min(len(singles), minFaults+int(rng.Below(maxFaults-minFaults+1))) {
		single := singles[rng.Below(uint64(len(singles)))]
		if len(single.Workload) > len(t.Workload) {
			t.Workload = single.Workload
		}
		t.Faults = append(t.Faults, vary(rng, single.Faults[0]))
	}
	return t
}

// vary returns fault d with a random duration, delay or number of repetitions, as far as its kind has one. A long fault
// may reach into the next step of the workload. Shifting a limit right by a random amount makes short times likelier.
func vary(rng *sim.Stream, d harness.Directive) harness.Directive {
	between := func(low, high sim.Duration) sim.Duration { return harness.RoundDown(rng.Between(low, high)) }
	switch d.Verb {
	case LateWatch:
		maxDelay := 8 * sim.Second >> rng.Below(6) // from 8 s down to 250 ms
		d.Span = between(10*sim.Millisecond, maxDelay)
		d.For = between(sim.Second, 30*sim.Second)
	case ExpireWatch:
		d.For = between(sim.Second, 30*sim.Second)
	case "crash":
		maxPostponement := 4 * sim.Second >> rng.Below(10) // from 4 s down to 8 ms
		d.At = d.At.Add(between(0, maxPostponement))
		d.For = between(sim.Second, 20*sim.Second)
	case string(protocol.CrashWriter): // it has nothing to vary
	case string(protocol.FailPod), string(protocol.EvictPod), string(protocol.FailJob): // nor have these
	default: // another fault of requests
		repetitions := []int{0, 0, 2, burstLength, 2 * burstLength} // 0 is the default, once
		d.Times = repetitions[rng.Below(uint64(len(repetitions)))]
	}
	return d
}
