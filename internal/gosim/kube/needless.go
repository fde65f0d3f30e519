package kube

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// An operator that has nothing to do should make no write requests. One that changes nothing does no harm to the
// objects, but loads the API server and its webhooks in every pass. This file finds such requests during the probe.

// minNoOps is how often a request must change nothing to count. A stale cache explains a single one.
const minNoOps = 3

// noOpLog has the requests that have changed nothing since the first call of BeginPass.
type noOpLog struct {
	requests []timedRequest
	passes   []sim.Time               // when each counted pass began, and when the last one ended
	stored   map[protocol.Object]bool // the objects that the operator has changed with a request that is not reported yet
}

// BeginPass records that each object of the workload is touched once, which makes the operator reconcile it once. A
// last call ends the last such pass. Requests are followed from the first call until EndPasses.
func (c *Checker) BeginPass(at sim.Time) {
	if c.noOps.stored == nil {
		c.noOps.stored = map[protocol.Object]bool{}
	}
	c.noOps.passes = append(c.noOps.passes, at)
}

// EndPasses stops following requests.
func (c *Checker) EndPasses() { c.noOps.stored = nil }

// noteStored must be called for each write. The control plane reports it before the request that has made it.
func (l *noOpLog) noteStored(s *protocol.Stored) {
	if l.stored != nil && s.Writer.Role == protocol.Operator {
		l.stored[s.Object] = true
	}
}

func (l *noOpLog) noteRequest(at sim.Time, r *protocol.Request) {
	if l.stored == nil {
		return
	}
	isNoOp := r.Code < http.StatusBadRequest && !l.stored[r.Object]
	switch r.Verb {
	case "create": // One that succeeds without a write asks a question, as a TokenReview does.
		isNoOp = r.Code == http.StatusConflict
	case "delete":
		isNoOp = isNoOp || r.Code == http.StatusNotFound
	}
	delete(l.stored, r.Object)
	if isNoOp {
		l.requests = append(l.requests, timedRequest{at, r})
	}
}

// perPass returns how many of some requests each pass makes. It is 1 if the touches have not caused them, as with an
// operator that polls, or that filters out such events.
func (l *noOpLog) perPass(times []sim.Time) int {
	var counts []int
	for i := 1; i < len(l.passes); i++ {
		first, _ := slices.BinarySearch(times, l.passes[i-1])
		end, _ := slices.BinarySearch(times, l.passes[i])
		counts = append(counts, end-first)
	}
	if counts == nil {
		return 1
	}
	return max(1, slices.Min(counts))
}

// NeedlessWork returns a warning for each kind of request that has changed nothing in pass after pass. sourceOf returns
// the line of the operator that has made a request, or "" if that is not known.
func (c *Checker) NeedlessWork(sourceOf func(sim.Time, *protocol.Request) string) (warnings Warnings) {
	type call struct{ source, verb, target string }
	times := map[call]map[protocol.Object][]sim.Time{}
	for _, r := range c.noOps.requests {
		key := call{sourceOf(r.at, r.Request), r.Verb, r.Target()}
		if times[key] == nil {
			times[key] = map[protocol.Object][]sim.Time{}
		}
		times[key][r.Object] = append(times[key][r.Object], r.at)
	}
	pass := "each pass"
	if n := len(c.managed()); n > 1 {
		pass = fmt.Sprintf("each pass over %d objects", n)
	}
	for _, key := range slices.SortedFunc(maps.Keys(times), func(a, b call) int {
		return cmp.Or(cmp.Compare(a.source, b.source), cmp.Compare(a.target, b.target), cmp.Compare(a.verb, b.verb))
	}) {
		count := 0
		for id, list := range times[key] {
			if len(list) >= minNoOps && !c.isIgnored(id, "") {
				count += c.noOps.perPass(list)
			}
		}
		if count == 0 {
			continue
		}
		what := "1 request in " + pass + " changes"
		if count > 1 {
			what = fmt.Sprintf("%d requests in %s change", count, pass)
		}
		request := key.verb + " " + key.target
		if key.source != "" {
			request += " at " + key.source
		}
		warnings.Add(Warning{Text: what + " nothing: " + request, key: request})
	}
	return warnings
}

// PassPaths returns the URL paths of the objects of the workload that the operator reconciles.
func (c *Checker) PassPaths() (paths []string) {
	for _, o := range c.managed() {
		paths = append(paths, c.objects[o.id].urlPath())
	}
	return paths
}
