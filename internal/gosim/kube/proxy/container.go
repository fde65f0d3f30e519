package proxy

import (
	"bufio"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"gyre/internal/gosim/kube/protocol"
)

// serveContainerRequest passes on a request that the API server hands to a kubelet or to a container, and reports it.
// No fault applies to it. It fails, unless it executes a command that p.Execs selects in a running pod.
func (p *Proxy) serveContainerRequest(w http.ResponseWriter, r *http.Request, request protocol.Request) {
	command := r.URL.Query()["command"]
	request.IsSimulated = request.Target() == "pods/exec" && p.Execs.Find(request.Namespace, request.Name, command) != nil
	reply := &upgradableReply{ResponseRecorder: httptest.NewRecorder(), client: w}
	if request.IsSimulated && p.isRunning(request.Object) {
		origin, _ := OriginOf(r.Context())
		origin.Executes = true
		reply.onUpgrade = func() {
			request.Code, request.Message = http.StatusSwitchingProtocols, strings.Join(command, " ")
			p.report(protocol.Record{Request: &request})
		}
		p.api.ServeHTTP(reply, withOrigin(r, origin))
	} else {
		// The server accepts a WebSocket before it calls the kubelet, so the failure would be hidden in the stream.
		if strings.EqualFold(r.Header.Get("Upgrade"), "websocket") {
			r = r.Clone(r.Context())
			r.Header.Set("Upgrade", "SPDY/3.1")
		}
		p.api.ServeHTTP(reply.ResponseRecorder, r)
	}
	if reply.isUpgraded {
		return
	}
	setResult(&request, reply.Code, reply.Body.Bytes())
	if reply.Code >= http.StatusBadRequest {
		p.report(protocol.Record{Request: &request})
	}
	send(w, reply.ResponseRecorder)
}

// isRunning reports whether the containers of a pod run.
func (p *Proxy) isRunning(id protocol.Object) bool {
	type condition struct{ Type, Status string }
	var pod struct {
		Status struct{ Conditions []condition }
	}
	r := httptest.NewRequest(http.MethodGet, "/", nil)
	r.URL.Path = "/api/v1/namespaces/" + id.Namespace + "/pods/" + id.Name
	_ = json.Unmarshal(p.read(r, Origin{}).Body.Bytes(), &pod) // an error has no conditions
	return slices.Contains(pod.Status.Conditions, condition{"ContainersReady", "True"})
}

// An upgradableReply records the reply of the server, unless that takes the client's connection over for a stream.
type upgradableReply struct {
	*httptest.ResponseRecorder
	client     http.ResponseWriter
	onUpgrade  func()
	isUpgraded bool
}

// Hijack implements http.Hijacker.
func (u *upgradableReply) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffers, err := http.NewResponseController(u.client).Hijack()
	if err == nil {
		u.isUpgraded = true
		u.onUpgrade()
	}
	return conn, buffers, err
}

// CloseNotify never signals. The filters of the API server pass Hijack on only if this method is there, too.
func (*upgradableReply) CloseNotify() <-chan bool { return nil }
