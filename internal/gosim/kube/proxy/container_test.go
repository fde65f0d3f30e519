package proxy

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"gyre/internal/gosim/kube/protocol"
)

// serveContainers stands for an API server in which only the pod db-1 is not running.
func serveContainers(w http.ResponseWriter, r *http.Request) {
	origin, _ := OriginOf(r.Context())
	switch {
	case origin.Writer.Role == protocol.Injector:
		if !strings.HasSuffix(r.URL.Path, "/db-1") {
			fmt.Fprint(w, `{"status":{"conditions":[{"type":"ContainersReady","status":"True"}]}}`)
		}
	case origin.Executes:
		if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
			fmt.Fprint(conn, "HTTP/1.1 101 Switching Protocols\r\n\r\n")
			_ = conn.Close()
		}
	case r.Header.Get("Upgrade") == "websocket": // The failure is in the stream.
	default:
		w.WriteHeader(http.StatusInternalServerError)
	}
}

func TestOnlyExecInASelectedRunningPodSucceeds(t *testing.T) {
	reports := make(chan *protocol.Request, 1)
	p := New(http.HandlerFunc(serveContainers), func(r protocol.Record) { reports <- r.Request })
	p.Execs = protocol.Execs{{Pods: "db-*"}, {Pods: "web", Words: "ls -l"}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { p.Serve(w, r, operator) }))
	defer server.Close()
	for path, want := range map[string]string{
		"/db-0/exec?command=ls&command=/": "101 true ls /",
		"/db-1/exec":                      "500 true ",
		"/web/exec?command=ls":            "500 false ",
		"/web/exec?command=ls&command=-l": "101 true ls -l",
		"/web/exec?command=ls%0A+-l":      "101 true ls\n -l",
		"/db-0/attach":                    "500 false ",
		"/db-0/portforward":               "500 false ",
		"/db-0/log":                       "500 false ",
	} {
		request, _ := http.NewRequest(http.MethodGet, server.URL+podsPath+path, nil)
		request.Header.Set("Upgrade", "websocket")
		response, err := server.Client().Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		select {
		case r := <-reports:
			if got := fmt.Sprint(r.Code, r.IsSimulated, " ", r.Message); got != want || response.StatusCode != r.Code {
				t.Errorf("%s: got %q and the status %d, want %q", path, got, response.StatusCode, want)
			}
		default:
			t.Errorf("%s is not reported", path)
		}
	}
}
