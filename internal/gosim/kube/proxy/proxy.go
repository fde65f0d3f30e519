// Package proxy stands between an operator and the Kubernetes API server. It reports the operator's requests, and
// injects faults into them.
//
// This package is compiled into the control plane. It imports nothing of Kubernetes, so that Gyre's own tests cover it.
package proxy

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/internal/gosim/kube/protocol"
)

// A Proxy passes requests on to an API server.
type Proxy struct {
	api    http.Handler
	report func(protocol.Record)

	mu          sync.Mutex
	armed       []*protocol.WriteFault
	watchFaults map[string]protocol.WatchFault // by resource
	watches     []*watch
	watched     map[string]bool      // the resources that the operator has ever watched
	expired     map[viewer]int       // how many watches are still to be refused with 410
	lastRead    map[viewer]time.Time // when the resource was last read from the server, and not from a cache
	leader      string
}

// A viewer is one replica of the operator, as far as one resource is concerned.
type viewer struct{ writer, resource string }

// New returns a proxy for api. That handler finds the sender of each request with OriginOf.
func New(api http.Handler, report func(protocol.Record)) *Proxy {
	return &Proxy{
		api: api, report: report, watchFaults: map[string]protocol.WatchFault{}, watched: map[string]bool{},
		expired: map[viewer]int{}, lastRead: map[viewer]time.Time{},
	}
}

// An Origin describes the sender of a request.
type Origin struct {
	Writer protocol.Writer
	Behind time.Duration // see protocol.Stored
}

type originKey struct{}

// OriginOf returns the sender of the request with the given context. It reports false if the request has not come
// through a proxy.
func OriginOf(ctx context.Context) (Origin, bool) {
	o, ok := ctx.Value(originKey{}).(Origin)
	return o, ok
}

func withOrigin(r *http.Request, o Origin) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), originKey{}, o))
}

// Serve passes a request on to the API server. writer is the client that sent it. Only the operator's requests for
// resources are subject to faults: its watches may be delayed or silenced, and its writes may fail.
func (p *Proxy) Serve(w http.ResponseWriter, r *http.Request, writer protocol.Writer) {
	request, isResource := parseRequest(r)
	request.Writer = writer.Name
	if !isResource || writer.Role != protocol.Operator {
		p.api.ServeHTTP(w, withOrigin(r, Origin{Writer: writer}))
		return
	}
	// The storage reports each write together with how stale the sender's view of the resource is.
	v := viewer{writer: writer.Name, resource: request.Resource}
	r = withOrigin(r, Origin{Writer: writer, Behind: p.behind(v)})
	switch {
	case request.Verb == "watch":
		p.serveWatch(w, r, request)
	case r.Method == http.MethodGet: // a direct read brings the sender's view up to date
		p.mu.Lock()
		p.lastRead[v] = time.Now()
		p.mu.Unlock()
		p.serveQuietly(w, r, request)
	case protocol.IsBookkeeping(request.Resource): // writes of events and leases are spared faults
		p.serveQuietly(w, r, request)
	default:
		p.serveWrite(w, r, request)
	}
}

// serveQuietly passes on a request of the operator that no fault applies to, such as a read. It reports the request
// only if RBAC denies it. A successful write of a lease by another replica than before is reported as a change of
// leader.
func (p *Proxy) serveQuietly(w http.ResponseWriter, r *http.Request, request protocol.Request) {
	reply := httptest.NewRecorder()
	p.api.ServeHTTP(reply, r)
	p.reportDenial(request, reply.Code, reply.Body.Bytes())
	if request.Resource == "leases" && r.Method != http.MethodGet && reply.Code < http.StatusMultipleChoices {
		p.mu.Lock()
		changed := p.leader != request.Writer
		p.leader = request.Writer
		p.mu.Unlock()
		if changed {
			p.report(protocol.Record{Leader: request.Writer})
		}
	}
	send(w, reply)
}

func (p *Proxy) reportDenial(request protocol.Request, code int, body []byte) {
	setResult(&request, code, body)
	if request.Denied {
		p.report(protocol.Record{Request: &request})
	}
}

// serveWrite passes on a write request of the operator, and reports it to the simulator. If a pending fault selects the
// request, it makes it conflict, rejects it, loses its reply, or withholds the reply until the sender is killed.
func (p *Proxy) serveWrite(w http.ResponseWriter, r *http.Request, request protocol.Request) {
	request.Fault = p.takeFault(&request)
	kind := protocol.FaultKind("")
	if request.Fault != nil {
		kind = request.Fault.Kind
	}
	// Cause a real conflict by changing the object first. A made-up 409 would accuse operators that rightly wait for
	// the event that follows every real conflict.
	if kind == protocol.Conflict {
		p.Touch(strings.TrimSuffix(r.URL.Path, "/"+request.Subresource))
	}
	reply := httptest.NewRecorder()
	if kind == protocol.Reject {
		writeStatus(reply, http.StatusInternalServerError, "InternalError", "etcdserver: leader changed")
	} else {
		p.api.ServeHTTP(reply, r)
	}
	if kind == protocol.LoseReply {
		reply = httptest.NewRecorder()
		writeStatus(reply, http.StatusGatewayTimeout, "Timeout", "request did not complete within the allotted timeout")
	}
	setResult(&request, reply.Code, reply.Body.Bytes())
	p.report(protocol.Record{Request: &request})
	if kind == protocol.CrashWriter { // the simulator kills the sender when it reads the report
		<-r.Context().Done()
		return
	}
	send(w, reply)
}

// Arm makes a fault wait for its requests.
func (p *Proxy) Arm(f protocol.WriteFault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.armed = append(p.armed, &f)
}

// Disarm drops all write faults.
func (p *Proxy) Disarm() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.armed = nil
}

// takeFault returns a copy of the injected fault that the write request r must suffer, or nil. A pending fault lets
// Skip requests for its resource pass, applies to the next Times, and is then removed. r counts towards the Skip of all
// such faults, but only the first that is due applies to it.
func (p *Proxy) takeFault(r *protocol.Request) (taken *protocol.WriteFault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	canConflict := r.Verb == "update" || r.Verb == "patch"
	for _, f := range p.armed {
		matchesResource := f.Resource == protocol.AllResources || f.Resource == r.Target()
		if !matchesResource {
			continue
		}
		if f.Skip > 0 {
			f.Skip--
			continue
		}
		suitsVerb := f.Kind != protocol.Conflict || canConflict
		if taken == nil && suitsVerb {
			f.Times--
			fault := *f
			taken = &fault
		}
	}
	p.armed = slices.DeleteFunc(p.armed, func(f *protocol.WriteFault) bool { return f.Times <= 0 })
	return taken
}

// Touch changes an annotation of the object at a URL path, as any other client might. It does nothing if the server
// refuses that.
func (p *Proxy) Touch(path string) {
	patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:"%d"}}}`, protocol.TouchAnnotation, time.Now().UnixMicro())
	r := httptest.NewRequest(http.MethodPatch, path+"?fieldManager=gyre", strings.NewReader(patch))
	r.Header.Set("Content-Type", "application/merge-patch+json")
	origin := Origin{Writer: protocol.Writer{Name: "gyre", Role: protocol.Injector}}
	p.api.ServeHTTP(httptest.NewRecorder(), withOrigin(r, origin))
}

func send(w http.ResponseWriter, reply *httptest.ResponseRecorder) {
	maps.Copy(w.Header(), reply.Header())
	w.WriteHeader(reply.Code)
	_, _ = w.Write(reply.Body.Bytes()) // the client may be gone
}

// writeStatus replies with an error in the form in which the API server does.
func writeStatus(w http.ResponseWriter, code int, reason, message string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(map[string]any{
		"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": code, "reason": reason,
		"message": message + " (injected by Gyre)",
	})
}
