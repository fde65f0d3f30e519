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

// A fixture is a proxy in front of a server that accepts every write, and streams events to one watch.
type fixture struct {
	*Proxy
	served []string // the requests that have reached the server
	behind time.Duration
	events chan string
}

func newFixture() *fixture {
	f := &fixture{events: make(chan string)}
	f.Proxy = New(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		origin, _ := OriginOf(r.Context())
		if r.URL.Query().Get("watch") == "" {
			f.served = append(f.served, origin.Writer.Name+" "+r.Method+" "+strings.TrimPrefix(r.URL.Path, podsPath))
			f.behind = origin.Behind
			return
		}
		for {
			select {
			case e := <-f.events:
				fmt.Fprint(w, e)
				w.(http.Flusher).Flush()
			case <-r.Context().Done():
				return
			}
		}
	}), func(protocol.Record) {})
	return f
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
func (f *fixture) watch(ctx context.Context) func() string {
	s := &stream{ResponseRecorder: httptest.NewRecorder()}
	go f.Serve(s, httptest.NewRequestWithContext(ctx, http.MethodGet, podsPath+"?watch=true", nil), operator)
	return func() string {
		synctest.Wait()
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.Body.String()
	}
}

func TestWriteFaultStrikesTheRequestsThatItCounts(t *testing.T) {
	for _, c := range []struct {
		kind   protocol.FaultKind
		codes  []int
		served int // of the four requests
	}{{protocol.Reject, []int{200, 500, 500, 200}, 2}, {protocol.LoseReply, []int{200, 504, 504, 200}, 4}} {
		f := newFixture()
		f.Arm(protocol.WriteFault{Kind: c.kind, Resource: "pods/status", Skip: 1, Times: 2})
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

func TestConflictIsARealChangeBeforeAnUpdate(t *testing.T) {
	f := newFixture()
	f.Arm(protocol.WriteFault{Kind: protocol.Conflict, Resource: protocol.AllResources, Times: 1})
	f.do(http.MethodDelete, "/b", operator)
	f.do(http.MethodPut, "/a/status", operator)
	if want := []string{"op1 DELETE /b", "gyre PATCH /a", "op1 PUT /a/status"}; !slices.Equal(f.served, want) {
		t.Errorf("got %q, want %q", f.served, want)
	}
}

func TestLateWatchKeepsTheOrderAndMarksWritesAsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture()
		delivered := f.watch(t.Context())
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
		delivered := f.watch(t.Context())
		f.events <- "a"
		synctest.Wait()
		f.SetWatchFault(protocol.WatchFault{Resource: protocol.AllResources, Silent: true})
		f.events <- "b"
		synctest.Wait()
		f.SetWatchFault(protocol.WatchFault{Resource: protocol.AllResources})
		if got := delivered(); got != "a" || len(f.watches) > 0 {
			t.Errorf("%q is delivered, and %d watches are open", got, len(f.watches))
		}
		if code := f.do(http.MethodGet, "?watch=true&resourceVersion=7", operator); code != http.StatusGone {
			t.Errorf("resuming gets %d", code)
		}
	})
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
