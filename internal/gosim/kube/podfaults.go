package kube

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
	"gyre/sim"
)

// IsPodFault reports whether directives with this verb make pods fail.
func IsPodFault(verb string) bool {
	kind := protocol.PodFaultKind(verb)
	return kind == protocol.FailPod || kind == protocol.EvictPod || kind == protocol.FailJob
}

// DescribePodFailure formats a failure for the trace.
func DescribePodFailure(f *protocol.PodFailure) string {
	return fmt.Sprintf("%s fails (%s)", f.Object, f.Fault.Kind)
}

// PodFailed records that a fault has made a pod fail, and gives up the comparisons with runs without faults that a
// correct operator no longer has to pass. It returns a note for the user, or "".
//
// The operator may create a replacement before it deletes the pod, so the number of children has no limit from now on.
// And it need not repeat a task that has failed, so it may end in any state.
func (c *Checker) PodFailed(at sim.Time, f *protocol.PodFailure) (note string) {
	c.Disturb(at)
	switch {
	case c.reference == nil:
	case f.IsTask:
		c.reference = nil
		return "a run in which a Job or another task has failed is not compared with runs without faults"
	default:
		unlimited := *c.reference // other runs share it
		unlimited.peaks = nil
		c.reference = &unlimited
	}
	return ""
}

// podFaults lists the faults of pods for a stage: each kind for each pod and each Job that is created in it. Pods whose
// names were generated from one prefix count as one.
func (run *Summary) podFaults(s stage) (faults []harness.Directive) {
	kinds := map[protocol.Object][]protocol.PodFaultKind{
		{Resource: "pods"}: {protocol.FailPod, protocol.EvictPod}, {Group: "batch", Resource: "jobs"}: {protocol.FailJob},
	}
	patterns := map[string][]string{} // by resource
	for _, w := range run.writes {
		resource := w.Object.Resource
		pattern := strings.ReplaceAll(strings.TrimPrefix(w.family, resource+"/"), "<id>", "*")
		if len(s.workload) == 0 || !s.contains(w.At) || w.Effect != Creates ||
			len(patterns[resource]) == maxPerStage || slices.Contains(patterns[resource], pattern) {
			continue
		}
		for _, kind := range kinds[protocol.Object{Group: w.Object.Group, Resource: resource}] {
			begin, _ := s.aimAt(w.At, nil)
			faults = append(faults, harness.Directive{At: begin, Verb: string(kind), Word: pattern})
		}
		patterns[resource] = append(patterns[resource], pattern)
	}
	return faults
}
