package proxy

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"gyre/internal/gosim/kube/protocol"
)

const podsPath = "/api/v1/namespaces/default/pods"

var operator = protocol.Writer{Name: "op1", Role: protocol.Operator}

// A fixture is a proxy in front of a server that accepts every write unless its storage fails, and streams events to
// one watch.
type fixture struct {
	*Proxy
	served   []string // the requests that have reached the storage
	behind   time.Duration
	events   chan string
	revision int
	refusal  string // the reply of the authorizer, if it refuses

	reportMu sync.Mutex
	leaders  []string
}

func newFixture() *fixture {
	f := &fixture{events: make(chan string)}
	f.Proxy = New(http.HandlerFunc(f.serve), func(r protocol.Record) {
		f.reportMu.Lock()
		defer f.reportMu.Unlock()
		if r.Leader != "" {
			f.leaders = append(f.leaders, r.Leader)
		}
	})
	return f
}

func (f *fixture) serve(w http.ResponseWriter, r *http.Request) {
	origin, _ := OriginOf(r.Context())
	switch {
	case f.refusal != "":
		http.Error(w, f.refusal, http.StatusForbidden)
	case origin.Rejected:
		w.WriteHeader(http.StatusInternalServerError)
	case origin.Expired != "":
		fmt.Fprint(w, origin.Expired)
	case r.URL.Query().Has("limit"):
		fmt.Fprintf(w, `{"metadata": {"resourceVersion": "%d"}}`, f.revision)
	case !r.URL.Query().Has("watch"):
		method := r.Method
		if origin.Touches {
			method = "touches"
		}
		f.served = append(f.served, origin.Writer.Name+" "+method+" "+strings.TrimPrefix(r.URL.Path, podsPath))
		f.behind = origin.Behind
	default:
		for {
			select {
			case e := <-f.events:
				fmt.Fprint(w, e)
				w.(http.Flusher).Flush()
			case <-r.Context().Done():
				return
			}
		}
	}
}

func (f *fixture) do(method, path string, writer protocol.Writer) int {
	reply := httptest.NewRecorder()
	f.Serve(reply, httptest.NewRequest(method, podsPath+path, nil), writer)
	return reply.Code
}

// A stream is the client's end of a watch.
type stream struct {
	*httptest.ResponseRecorder
	mu sync.Mutex
}

func (s *stream) Write(data []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ResponseRecorder.Write(data)
}

// watch opens a watch, and returns a function that tells what it has delivered so far.
func (f *fixture) watch(ctx context.Context, query string) func() string {
	s := &stream{ResponseRecorder: httptest.NewRecorder()}
	go f.Serve(s, httptest.NewRequestWithContext(ctx, http.MethodGet, podsPath+"?watch=true"+query, nil), operator)
	return func() string {
		synctest.Wait()
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.Body.String()
	}
}

func TestWriteFaultStrikesTheRequestsThatItCounts(t *testing.T) { synctest.Test(t, testWriteFaults) }

func testWriteFaults(t *testing.T) {
	for _, c := range []struct {
		kind   protocol.FaultKind
		codes  []int
		served int // of the four requests
	}{{protocol.Reject, []int{200, 500, 500, 200}, 2}, {protocol.LoseReply, []int{200, 504, 504, 200}, 4}} {
		f := newFixture()
		f.Arm(protocol.RequestFault{Kind: c.kind, Resource: "pods/status", Skip: 1, Times: 2})
		var codes []int
		for range c.codes {
			f.do(http.MethodPut, "/a", operator)
			f.do(http.MethodPut, "/a/status", protocol.Writer{Name: "kubelet", Role: protocol.Cluster})
			codes = append(codes, f.do(http.MethodPut, "/a/status", operator))
		}
		served := slices.DeleteFunc(f.served, func(s string) bool { return s != "op1 PUT /a/status" })
		if !slices.Equal(codes, c.codes) || len(served) != c.served {
			t.Errorf("%s: got %v and %d served, want %v and %d", c.kind, codes, len(served), c.codes, c.served)
		}
	}
}

func TestFailedReadStrikesOnlyReadsThatNeedEtcd(t *testing.T) {
	f := newFixture()
	f.Arm(protocol.RequestFault{Kind: protocol.Reject, Resource: "pods", Skip: 1, Times: 1})
	f.Arm(protocol.RequestFault{Kind: protocol.FailRead, Resource: "pods", Skip: 1, Times: 2})
	for i, c := range []struct {
		method, path string
		want         int
	}{
		{http.MethodGet, "/a", 200}, {http.MethodPut, "/a", 200}, // each fault lets one request of its own kind pass
		{http.MethodGet, "?resourceVersion=0", 200}, {http.MethodGet, "/a?resourceVersion=7", 200},
		{http.MethodGet, "?continue=abc", 200}, {http.MethodGet, "/a/log", 200},
		{http.MethodGet, "/a", 500}, {http.MethodGet, "?labelSelector=a", 500}, {http.MethodGet, "/a", 200},
		{http.MethodPut, "/a", 500},
	} {
		if got := f.do(c.method, c.path, operator); got != c.want {
			t.Errorf("request %d, %s %s: got status %d, want %d", i, c.method, c.path, got, c.want)
		}
	}
}

func TestFailedReadLeavesTheViewStale(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture()
		delivered := f.watch(t.Context(), "")
		f.SetWatchFault(protocol.WatchFault{Resource: "pods", Delay: time.Minute})
		f.events <- "a"
		delivered()
		time.Sleep(time.Second)
		f.Arm(protocol.RequestFault{Kind: protocol.FailRead, Resource: "pods", Times: 1})
		for _, want := range []time.Duration{time.Second, 0} {
			code := f.do(http.MethodGet, "/a", operator)
			if f.do(http.MethodPut, "/a", operator); f.behind != want {
				t.Errorf("after a read with status %d, the operator is %s behind, want %s", code, f.behind, want)
			}
		}
	})
}

func TestConflictIsARealChangeBeforeAnUpdate(t *testing.T) {
	f := newFixture()
	f.Arm(protocol.RequestFault{Kind: protocol.Conflict, Resource: protocol.AllResources, Times: 1})
	f.do(http.MethodDelete, "/b", operator)
	f.do(http.MethodPut, "/a/status", operator)
	if want := []string{"op1 DELETE /b", "gyre touches /a", "op1 PUT /a/status"}; !slices.Equal(f.served, want) {
		t.Errorf("got %q, want %q", f.served, want)
	}
}

func TestLateWatchKeepsTheOrderAndMarksWritesAsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture()
		delivered := f.watch(t.Context(), "")
		f.SetWatchFault(protocol.WatchFault{Resource: "pods", Delay: 2 * time.Second})
		f.events <- "a"
		time.Sleep(time.Second)
		f.SetWatchFault(protocol.WatchFault{Resource: "pods"})
		f.events <- "b"
		f.do(http.MethodPut, "/a", operator)
		if got := delivered(); got != "" || f.behind != time.Second {
			t.Errorf("after 1s, %q is delivered and the writer is %s behind", got, f.behind)
		}
		f.do(http.MethodGet, "/a", operator)
		f.do(http.MethodPut, "/a", operator)
		if f.behind != 0 {
			t.Errorf("after a read from the server, the writer is %s behind", f.behind)
		}
		time.Sleep(time.Second)
		if got := delivered(); got != "ab" {
			t.Errorf("after 2s, %q is delivered", got)
		}
	})
}

func TestSilentWatchLosesEventsAndCannotBeResumed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture()
		delivered := f.watch(t.Context(), "")
		f.events <- "a"
		synctest.Wait()
		f.SetWatchFault(protocol.WatchFault{Resource: protocol.AllResources, Silent: true})
		f.events <- "b"
		synctest.Wait()
		f.revision = 9
		f.SetWatchFault(protocol.WatchFault{Resource: protocol.AllResources})
		if got := delivered(); got != "a" || len(f.watches) > 0 {
			t.Errorf("%q is delivered, and %d watches are open", got, len(f.watches))
		}
		for range 3 {
			if got := f.watch(t.Context(), "&resourceVersion=7")(); got != "too old resource version: 7 (9)" {
				t.Errorf("resuming gets %q", got)
			}
		}
		for _, query := range []string{
			"", "&resourceVersion=0", "&resourceVersion=9", "&resourceVersion=7&sendInitialEvents=true",
		} {
			if got := f.watch(t.Context(), query)(); got != "" {
				t.Errorf("a watch with %q gets %q", query, got)
			}
		}
		f.revision = 12
		f.ExpireAll()
		if got := f.watch(t.Context(), "&resourceVersion=9")(); got != "too old resource version: 9 (12)" {
			t.Errorf("after a restart, resuming gets %q", got)
		}
	})
}

func TestLostReplyTakesAsLongAsTheServerWaitsForEtcd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for query, want := range map[string]time.Duration{
			"": 34 * time.Second, "?timeout=5s": 5 * time.Second, "?timeout=1m": 34 * time.Second,
		} {
			f, began := newFixture(), time.Now()
			f.Arm(protocol.RequestFault{Kind: protocol.LoseReply, Resource: "pods", Times: 1})
			if code := f.do(http.MethodPut, "/a"+query, operator); code != 504 || time.Since(began) != want {
				t.Errorf("%q: got %d after %s", query, code, time.Since(began))
			}
		}
	})
}

func TestFaultOfTheStorageSparesARequestThatIsDenied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for kind, want := range map[protocol.FaultKind]int{protocol.Reject: 500, protocol.LoseReply: 504} {
			f := newFixture()
			f.Arm(protocol.RequestFault{Kind: kind, Resource: "pods", Times: 1})
			f.refusal = `{"message": "pods is forbidden: User \"op\" cannot update resource \"pods\""}`
			codes := []int{f.do(http.MethodPut, "/a", operator)}
			f.refusal = ""
			codes = append(codes, f.do(http.MethodPut, "/a", operator), f.do(http.MethodPut, "/a", operator))
			if !slices.Equal(codes, []int{403, want, 200}) {
				t.Errorf("%s: got %v", kind, codes)
			}
		}
	})
}

func TestEachLeaseHasALeaderOfItsOwn(t *testing.T) {
	f := newFixture()
	for _, write := range []string{"op1 a", "hook b", "op1 a", "hook b", "op2 a"} {
		name, lease, _ := strings.Cut(write, " ")
		r := httptest.NewRequest(http.MethodPut, "/apis/coordination.k8s.io/v1/namespaces/n/leases/"+lease, nil)
		f.Serve(httptest.NewRecorder(), r, protocol.Writer{Name: name, Role: protocol.Operator})
	}
	if want := []string{"op1", "hook", "op2"}; !slices.Equal(f.leaders, want) {
		t.Errorf("got %q, want %q", f.leaders, want)
	}
}

func TestRefusalIsReadFromJSONAndProtobuf(t *testing.T) {
	const status = "\x0a\x00\x12\x07Failure\x1a\x02no\x22\x07Invalid\x2a\x03\x0a\x01a\x30\xa6\x03"
	encoded := "k8s\x00\x0a\x0c\x0a\x02v1\x12\x06Status\x12" + string(rune(len(status))) + status
	for body, want := range map[string]string{
		`{"message": "no", "details": {"name": "a"}}`: "a no", encoded: "a no", encoded[:len(encoded)-1]: " ", "k8s\x00\xff": " ",
	} {
		r := protocol.Request{Verb: "create"}
		setResult(&r, http.StatusUnprocessableEntity, []byte(body))
		if got := r.Name + " " + r.Message; got != want {
			t.Errorf("%q: got %q, want %q", body, got, want)
		}
	}
}

func TestRequestsAreParsedAsTheAuthorizerDoes(t *testing.T) {
	for line, want := range map[string]string{
		"GET /apis/apps/v1/namespaces/n/deployments?watch=1": "watch apps deployments/n deployments",
		"PUT /apis/x.io/v1/widgets/a/status":                 "update x.io widgets/a widgets/status",
		"PUT /api/v1/namespaces/n/finalize":                  "update  namespaces/n namespaces/finalize",
		"DELETE /api/v1/namespaces/default/pods":             "deletecollection  pods pods",
		"GET /api/v1/namespaces":                             "list  namespaces namespaces",
		"GET /apis/apps/v1":                                  "",
	} {
		method, target, _ := strings.Cut(line, " ")
		got := ""
		if r, ok := parseRequest(httptest.NewRequest(method, target, nil)); ok {
			got = fmt.Sprint(r.Verb, " ", r.Group, " ", r.Object, " ", r.Target())
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
