package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/explain"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/program/flow"
	"gyre/sim"
)

// replaceClusterTraffic replaces the messages to and from the control plane, and the lines that it prints, by what they
// mean: the writes to objects, and the requests that have failed. Those of the operator keep the stack of their
// request.
func (r *Run) replaceClusterTraffic() {
	var requests []*act
	r.acts = slices.DeleteFunc(r.acts, func(a *act) bool {
		switch {
		case a.Peer != kube.Host || a.Kind != flow.Message:
		case strings.HasPrefix(a.Text, "GET "):
			r.clusterReads = append(r.clusterReads, a)
		default:
			requests = append(requests, a)
		}
		return isOfControlPlane(a)
	})
	r.clusterWrites = requests
	maps.DeleteFunc(r.actOf, func(_ *flow.Event, a *act) bool { return isOfControlPlane(a) })
	add := func(requests []*act, at sim.Time, writer string, object protocol.Object, text string) *act {
		e := &flow.Event{At: at, Host: writer, Index: len(r.callers)}
		r.callers = append(r.callers, nil)
		if request := requestFor(requests, at, writer, object); request != nil {
			e.At, e.Stack = request.At, request.Stack[request.helpers:]
		}
		a := &act{Event: e, kind: explain.Write, text: text}
		r.acts = append(r.acts, a)
		return a
	}
	for i, w := range r.Writes {
		a := add(requests, w.At, w.Writer.Name, w.Object, strings.TrimPrefix(w.String(), w.Writer.Name+" "))
		a.wrote, a.object, a.note = w.At, w.Object, r.unseenBy(i)
	}
	reads := slices.DeleteFunc(slices.Clone(r.clusterReads), isWatch)
	for _, refusal := range r.Refusals {
		text := strings.TrimPrefix(kube.DescribeRequest(refusal.Request), refusal.Writer+": ")
		candidates := requests
		if refusal.IsRead() {
			candidates = reads
		}
		a := add(candidates, refusal.At, refusal.Writer, refusal.Object, text)
		a.kind, a.object = explain.Log, refusal.Object
		if refusal.Fault != nil {
			a.kind = explain.Fault
		}
	}
	slices.SortStableFunc(r.acts, func(a, b *act) int { return cmp.Compare(a.At, b.At) })
}

// RequestSources returns a function that gives the line of the operator which has made a write request, as in
// controller.go:12, or "" if that is not known. Its time is when the control plane reported the request. A line that
// also makes requests for other resources is in a helper, so its caller says more.
func (r *Run) RequestSources() func(sim.Time, *protocol.Request) string {
	helpers := map[string]map[flow.Frame]bool{} // by resource
	return func(at sim.Time, request *protocol.Request) string {
		a := requestFor(r.clusterWrites, at, request.Writer, request.Object)
		if a == nil || len(a.Stack) <= a.helpers {
			return ""
		}
		if helpers[request.Resource] == nil {
			helpers[request.Resource] = r.framesBeside(request.Resource)
		}
		own := slices.IndexFunc(a.Stack, func(f flow.Frame) bool { return !helpers[request.Resource][f] })
		frame := a.Stack[max(own, a.helpers)]
		return fmt.Sprintf("%s:%d", DisplayPath(frame.File), frame.Line)
	}
}

// framesBeside returns the frames of the write requests for all resources but one.
func (r *Run) framesBeside(resource string) map[flow.Frame]bool {
	frames := map[flow.Frame]bool{}
	for _, a := range r.clusterWrites {
		words := strings.FieldsFunc(a.Text, func(r rune) bool { return strings.ContainsRune("/ ?,", r) })
		if !slices.Contains(words, resource) {
			for _, f := range a.Stack {
				frames[f] = true
			}
		}
	}
	return frames
}

func isWatch(request *act) bool { return strings.Contains(request.Text, "watch=true") }

func isOfControlPlane(a *act) bool {
	return (a.Host == kube.Host || a.Peer == kube.Host) && a.Kind != flow.Fault && a.Kind != flow.Start
}

// pickWritesBehind offers the operator's latest writes and failed requests for the objects that a host has read before
// an act. If that host is a check, these have made the state that it rejects.
func (t *teller) pickWritesBehind(of *act) {
	const most = 6
	if slices.ContainsFunc(t.Writes, func(w *kube.Write) bool { return w.Writer.Name == of.Host }) {
		return // An operator reads everything.
	}
	isUnrelated := func(read *act) bool { return read.Host != of.Host || read.At > of.At }
	reads := slices.DeleteFunc(slices.Clone(t.clusterReads), isUnrelated)
	picked := 0
	for _, a := range slices.Backward(t.between(0, of.At)) {
		isRead := func(read *act) bool { return isFor(read.Text, a.object) }
		isOfProgram := t.Plan.GroupOf(a.Host).Names != nil
		if picked < most && a.object.Resource != "" && isOfProgram && slices.ContainsFunc(reads, isRead) {
			t.pick(a, direct)
			picked++
		}
	}
}

// requestFor returns the request of a host for an object that the control plane is serving at the given time. It
// returns nil unless there is exactly one.
func requestFor(requests []*act, at sim.Time, host string, object protocol.Object) (found *act) {
	end, _ := slices.BinarySearchFunc(requests, at+1, func(a *act, at sim.Time) int { return cmp.Compare(a.At, at) })
	const maxInFlight = 64
	for _, a := range requests[max(0, end-maxInFlight):end] {
		// A request whose sender was killed has no response, and must not be taken for all later ones.
		servedUntil := a.At.Add(sim.Second)
		if a.reply != nil {
			servedUntil = a.reply.At
		}
		if a.Host != host || at < a.ArrivedAt || at > servedUntil || !isFor(a.Text, object) {
			continue
		}
		if found != nil {
			return nil
		}
		found = a
	}
	return found
}

// isFor reports whether a request, such as "PUT /api/v1/namespaces/default/pods/a/status", is for an object or for its
// collection.
func isFor(request string, object protocol.Object) bool {
	words := strings.FieldsFunc(request, func(r rune) bool { return r == ' ' || r == '?' || r == ',' })
	if len(words) < 2 {
		return false
	}
	return strings.HasSuffix(words[1], "/"+object.Resource) ||
		strings.Contains(words[1]+"/", "/"+object.Resource+"/"+object.Name+"/")
}

// unseenBy says which earlier writes to the same resource a fault has kept from the watch of the operator when it made
// the i-th write. A watch delivers in order, so these are all that are no older than its lag.
func (r *Run) unseenBy(i int) string {
	const most = 2
	w := r.Writes[i]
	lag := r.WatchLags[w]
	var unseen []string
	for _, earlier := range slices.Backward(r.Writes[:i]) {
		// The extra millisecond is between the report of a write and the queuing of its event.
		if lag == 0 || w.At.Sub(earlier.At) > lag+sim.Millisecond || len(unseen) == most {
			break
		}
		text := earlier.Object.String()
		if earlier.Effect != kube.Creates {
			text = "the last change of " + text
		}
		if earlier.Object.Resource == w.Object.Resource && !slices.Contains(unseen, text) {
			unseen = slices.Insert(unseen, 0, text)
		}
	}
	if unseen == nil {
		return ""
	}
	return "its watch had not yet shown it " + strings.Join(unseen, " and ")
}
