// Package proxy stands between an operator and the Kubernetes API server. It reports the operator's requests, and
// injects faults into them.
//
// This package is compiled into the control plane. It imports nothing of Kubernetes, so that Gyre's own tests cover it.
package proxy

import (
	"context"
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
	// Execs selects the commands that succeed. It must be set before the first request.
	Execs protocol.Execs

	api    http.Handler
	report func(protocol.Record)

	mu          sync.Mutex
	armed       []*protocol.RequestFault
	watchFaults map[string]protocol.WatchFault // by resource
	watches     []*watch
	oldest      map[string]uint64           // by resource, the oldest version from which a watch can begin
	lastRead    map[protocol.View]time.Time // when the resource was last read from the server, and not from a cache
	holders     map[protocol.Object]string  // by lease, the replica that wrote it last
}

// New returns a proxy for api. That handler finds the sender of each request with OriginOf.
func New(api http.Handler, report func(protocol.Record)) *Proxy {
	return &Proxy{
		api: api, report: report, watchFaults: map[string]protocol.WatchFault{}, oldest: map[string]uint64{},
		lastRead: map[protocol.View]time.Time{}, holders: map[protocol.Object]string{},
	}
}

// An Origin describes the sender of a request, and what the server is to do to that request.
type Origin struct {
	Writer protocol.Writer
	Behind time.Duration // see protocol.Stored

	Rejected bool   // etcd fails
	Touches  bool   // the object that is read gets a new resource version
	Executes bool   // the kubelet answers an exec
	Expired  string // if not empty, the watch ends at once with an event that has this message and the code 410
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
// resources are subject to faults: its watches may be delayed or silenced, and its reads and writes may fail.
func (p *Proxy) Serve(w http.ResponseWriter, r *http.Request, writer protocol.Writer) {
	request, isResource := parseRequest(r)
	request.Writer = writer.Name
	if !isResource || writer.Role != protocol.Operator {
		p.api.ServeHTTP(w, withOrigin(r, Origin{Writer: writer}))
		return
	}
	// The storage reports each write together with how stale the sender's view of the resource is.
	v := protocol.View{Replica: writer.Name, Resource: request.Resource}
	r = withOrigin(r, Origin{Writer: writer, Behind: p.behind(v)})
	switch {
	case request.Verb == "watch":
		p.serveWatch(w, r, request)
	case request.NeedsContainer():
		p.serveContainerRequest(w, r, request)
	case protocol.IsBookkeeping(request.Resource), request.IsRead() && !needsEtcd(r.URL.Query()):
		p.serveQuietly(w, r, request)
	default:
		p.serveFallibly(w, r, request)
	}
}

// noteRead records that a request, if it is a read that the server has answered, has brought its sender's view of the
// resource up to date as of the given time.
func (p *Proxy) noteRead(request *protocol.Request, at time.Time) {
	if request.IsRead() && request.Code < http.StatusInternalServerError {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.lastRead[protocol.View{Replica: request.Writer, Resource: request.Resource}] = at
	}
}

// serveQuietly passes on a request of the operator that no fault applies to. It reports the request only if RBAC denies
// it. A successful write of a lease by another replica than before is reported as a change of leader.
func (p *Proxy) serveQuietly(w http.ResponseWriter, r *http.Request, request protocol.Request) {
	reply, began := httptest.NewRecorder(), time.Now()
	p.api.ServeHTTP(reply, r)
	setResult(&request, reply.Code, reply.Body.Bytes())
	p.noteRead(&request, began)
	if request.Denied {
		p.report(protocol.Record{Request: &request})
	}
	if request.Resource == "leases" && request.Name != "" && r.Method != http.MethodGet &&
		reply.Code < http.StatusMultipleChoices {
		p.mu.Lock()
		changed := p.holders[request.Object] != request.Writer
		p.holders[request.Object] = request.Writer
		p.mu.Unlock()
		if changed {
			p.report(protocol.Record{Leader: request.Writer})
		}
	}
	send(w, reply)
}

// serveFallibly passes on a request of the operator that needs etcd, and reports it to the simulator. If a pending
// fault selects the request, it makes it conflict or fail, loses its reply, or withholds the reply until the sender is
// killed.
func (p *Proxy) serveFallibly(w http.ResponseWriter, r *http.Request, request protocol.Request) {
	fault := p.takeFault(&request)
	kind := protocol.FaultKind("")
	if fault != nil {
		kind = fault.Kind
	}
	// Cause a real conflict by changing the object first. A made-up 409 would accuse operators that rightly wait for
	// the event that follows every real conflict.
	if kind == protocol.Conflict {
		p.Touch(strings.TrimSuffix(r.URL.Path, "/"+request.Subresource))
	}
	origin, _ := OriginOf(r.Context())
	origin.Rejected = kind == protocol.Reject || kind == protocol.FailRead
	reply, began := httptest.NewRecorder(), time.Now()
	p.api.ServeHTTP(reply, withOrigin(r, origin))
	setResult(&request, reply.Code, reply.Body.Bytes())
	p.noteRead(&request, began)

	switch {
	// The server has answered before the point at which the fault occurs, so that waits for the next request.
	case origin.Rejected && reply.Code != http.StatusInternalServerError,
		kind == protocol.LoseReply && request.Denied:
		fault.Times = 1
		p.Arm(*fault)
		fault = nil
	case kind == protocol.LoseReply:
		reply, request.Delay = timeoutReply(), writeTimeout(r)
		setResult(&request, reply.Code, reply.Body.Bytes())
	}
	request.Fault = fault
	p.report(protocol.Record{Request: &request})
	if kind == protocol.CrashWriter { // the simulator kills the sender when it reads the report
		<-r.Context().Done()
	} else if sleep(r.Context(), request.Delay) {
		send(w, reply)
	}
}

// writeTimeout returns how long the server waits for etcd before it gives a write up: requestTimeoutUpperBound of
// k8s.io/apiserver/pkg/endpoints/handlers, unless the client asks for less.
func writeTimeout(r *http.Request) time.Duration {
	const upperBound = 34 * time.Second
	if asked, err := time.ParseDuration(r.URL.Query().Get("timeout")); err == nil && asked > 0 {
		return min(asked, upperBound)
	}
	return upperBound
}

// timeoutReply returns what the server answers then (finisher.FinishRequest). It has no Retry-After, so client-go does
// not repeat the request by itself.
func timeoutReply() *httptest.ResponseRecorder {
	reply := httptest.NewRecorder()
	reply.Header().Set("Content-Type", "application/json")
	reply.WriteHeader(http.StatusGatewayTimeout)
	fmt.Fprintln(reply, `{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":"Timeout: request `+
		`did not complete within requested timeout - context deadline exceeded","reason":"Timeout","details":{},"code":504}`)
	return reply
}

// sleep waits for d, and reports false if ctx ends before that.
func sleep(ctx context.Context, d time.Duration) bool {
	if d <= 0 {
		return true
	}
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// Arm makes a fault wait for its requests.
func (p *Proxy) Arm(f protocol.RequestFault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.armed = append(p.armed, &f)
}

// Disarm drops all faults of requests.
func (p *Proxy) Disarm() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.armed = nil
}

// takeFault returns a copy of the injected fault that the request r must suffer, or nil. A pending fault lets Skip
// writes or reads of its resource pass, applies to the next Times, and is then removed. r counts towards the Skip of
// all such faults, but only the first that is due applies to it.
func (p *Proxy) takeFault(r *protocol.Request) (taken *protocol.RequestFault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	canConflict := r.Verb == "update" || r.Verb == "patch"
	for _, f := range p.armed {
		matchesResource := f.Resource == protocol.AllResources || f.Resource == r.Target()
		if !matchesResource || r.IsRead() != (f.Kind == protocol.FailRead) {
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
	p.armed = slices.DeleteFunc(p.armed, func(f *protocol.RequestFault) bool { return f.Times <= 0 })
	return taken
}

// Touch gives the object at a URL path a new resource version, if it exists. Its content stays the same, so there is
// nothing that an operator could copy.
func (p *Proxy) Touch(path string) {
	r := httptest.NewRequest(http.MethodGet, path, nil)
	if request, _ := parseRequest(r); p.read(r, Origin{Touches: true}).Code == http.StatusOK {
		p.report(protocol.Record{Touched: &request.Object})
	}
}

// read makes a request on behalf of Gyre itself.
func (p *Proxy) read(r *http.Request, o Origin) *httptest.ResponseRecorder {
	o.Writer = protocol.Writer{Name: "gyre", Role: protocol.Injector}
	reply := httptest.NewRecorder()
	p.api.ServeHTTP(reply, withOrigin(r, o))
	return reply
}

func send(w http.ResponseWriter, reply *httptest.ResponseRecorder) {
	maps.Copy(w.Header(), reply.Header())
	w.WriteHeader(reply.Code)
	_, _ = w.Write(reply.Body.Bytes()) // the client may be gone
}
