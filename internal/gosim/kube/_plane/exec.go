package main

import (
	"context"
	"io"
	"log"
	"net"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/remotecommand"
	"k8s.io/apiserver/pkg/server/egressselector"
	"k8s.io/kubernetes/cmd/kube-apiserver/app"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/kube/proxy"
)

// serveExecs starts the kubelet's endpoint for exec, and leads the API server to it for those requests that the proxy
// has selected. The server itself authorizes and validates them, and translates WebSockets to SPDY.
func serveExecs(c *app.Config, execs protocol.Execs) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/exec/{namespace}/{pod}/{container}", func(w http.ResponseWriter, r *http.Request) {
		if e := execs.Find(r.PathValue("namespace"), r.PathValue("pod"), r.URL.Query()[corev1.ExecCommandParam]); e != nil {
			execute(w, r, e.Output)
		} else {
			http.NotFound(w, r)
		}
	})
	server := &http.Server{Handler: mux, ErrorLog: log.New(io.Discard, "", 0)}
	go func() { log.Fatal("control plane: ", server.ServeTLS(listener, protocol.CertFile, protocol.KeyFile)) }()
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		if origin, _ := proxy.OriginOf(ctx); origin.Executes {
			address = listener.Addr().String()
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	c.KubeAPIs.KubeletClientConfig.Lookup = func(egressselector.NetworkContext) (utilnet.DialFunc, error) {
		return dial, nil
	}
	return nil
}

// execute acts as a command that reads all its input, prints output and exits with code 0.
func execute(w http.ResponseWriter, r *http.Request, output string) {
	versions := []string{remotecommand.StreamProtocolV4Name}
	if _, err := httpstream.Handshake(r, w, versions); err != nil { // It has replied.
		return
	}
	// The client opens a stream for the result, and one for each option that it sets. A terminal has one for its size.
	count := 1
	for _, option := range []string{
		corev1.ExecStdinParam, corev1.ExecStdoutParam, corev1.ExecStderrParam, corev1.ExecTTYParam,
	} {
		if r.URL.Query().Get(option) == "1" {
			count++
		}
	}
	if r.URL.Query().Get(corev1.ExecTTYParam) == "1" && r.URL.Query().Get(corev1.ExecStderrParam) == "1" {
		count-- // A terminal has no standard error.
	}
	opened := make(chan httpstream.Stream, count)
	conn := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(s httpstream.Stream, replied <-chan struct{}) error {
		go func() { <-replied; opened <- s }()
		return nil
	})
	if conn == nil { // It has replied.
		return
	}
	defer conn.Close()
	streams := map[string]httpstream.Stream{}
	for len(streams) < count {
		select {
		case s := <-opened:
			streams[s.Headers().Get(corev1.StreamType)] = s
		case <-conn.CloseChan():
			return
		}
	}
	if input := streams[corev1.StreamTypeStdin]; input != nil {
		_, _ = io.Copy(io.Discard, input) // the client may be gone
	}
	if out := streams[corev1.StreamTypeStdout]; out != nil && output != "" {
		_, _ = io.WriteString(out, output) // likewise
	}
	if result := streams[corev1.StreamTypeError]; result != nil {
		_, _ = io.WriteString(result, `{"metadata":{},"status":"Success"}`) // likewise
	}
}
