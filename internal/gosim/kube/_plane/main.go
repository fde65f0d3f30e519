// Command control-plane is a Kubernetes cluster in one process: etcd, the API server, the garbage collector, the
// controllers of workloads, and a kubelet that runs nothing. It applies the user's manifests, reports each write, and
// injects faults on command. The checks are in the simulator; package protocol defines how the two talk.
//
// Gyre carries these sources and builds them on first use, as a module of their own. See build.go in the directory
// above.
//
//go:debug cryptocustomrand=1
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/kube/proxy"
)

// internalAddress is where the clients within this process reach the proxy.
const internalAddress = "127.0.0.1:8080"

// installedFile exists once Setup.Install has been applied. It survives a crash, as the data of etcd does.
const installedFile = "installed"

func main() {
	silenceKubernetes()
	log.SetFlags(0)
	log.Fatal("control plane: ", run(context.Background()))
}

// silenceKubernetes drops all that Kubernetes logs, except the message with which it exits. Even a healthy API server
// logs errors while it starts.
func silenceKubernetes() {
	flags := flag.NewFlagSet("klog", flag.ExitOnError)
	klog.InitFlags(flags)
	_ = flags.Parse([]string{"-logtostderr=false", "-stderrthreshold=FATAL"}) // it exits on an error
	klog.SetOutput(io.Discard)
}

// run starts the cluster and obeys the simulator's commands. It returns only if something fails.
func run(ctx context.Context) error {
	setup, err := readSetup()
	if err != nil {
		return err
	}
	_, err = os.Stat(installedFile)
	isFirstStart := err != nil // as opposed to a restart after a crash

	// At the first start the API's port opens at once, so that early clients wait in its backlog. After a crash it opens
	// last, so that they are refused until the server is back.
	listen := sync.OnceValues(func() (net.Listener, error) { return net.Listen("tcp", ":"+protocol.APIPort) })
	if isFirstStart {
		_, _ = listen() // the second call, below, returns the same listener or error
	}

	if err := startEtcd(setup); err != nil {
		return fmt.Errorf("etcd: %w", err)
	}
	api, err := startAPIServer(ctx, setup)
	if err != nil {
		return fmt.Errorf("API server: %w", err)
	}
	p := proxy.New(withoutGracePeriods(api), report)
	p.Execs = setup.Execs
	if !isFirstStart && !setup.Full { // With setup.Full, the real watch cache does that.
		p.ExpireAll()
	}
	if err := serveInternalClients(p, setup); err != nil {
		return err
	}
	u, err := newUser(userAgent)
	if err != nil {
		return err
	}
	if isFirstStart {
		if err := installManifests(ctx, u, setup); err != nil {
			return err
		}
	}
	k, err := startControllers(ctx)
	if err != nil {
		return fmt.Errorf("controllers: %w", err)
	}
	listener, err := listen()
	if err != nil {
		return err
	}
	go serveHosts(listener, p, setup)
	report(protocol.Record{Ready: true})
	return obey(ctx, p, u, k, setup)
}

// readSetup reads the simulator's description of the cluster.
func readSetup() (*protocol.Setup, error) {
	text, err := os.ReadFile(protocol.SetupFile)
	if err != nil {
		return nil, err
	}
	var setup protocol.Setup
	if err := json.Unmarshal(text, &setup); err != nil {
		return nil, err
	}
	return &setup, nil
}

// installManifests applies the manifests with which the cluster starts, and then creates installedFile. If the server
// refuses one, it never returns: the failure has been reported, and the simulator ends the run when it reads that.
func installManifests(ctx context.Context, u *user, setup *protocol.Setup) error {
	if !u.install(ctx, setup.Install) {
		select {}
	}
	return os.WriteFile(installedFile, nil, 0o666)
}

// report prints a record. It does so with a single write, so that concurrent records do not mix.
func report(r protocol.Record) {
	if err := json.NewEncoder(os.Stdout).Encode(r); err != nil {
		log.Fatal("control plane: ", err)
	}
}

// serveHosts serves the API to the other hosts, which it tells apart by their addresses.
func serveHosts(listener net.Listener, p *proxy.Proxy, setup *protocol.Setup) {
	server := &http.Server{ErrorLog: log.New(io.Discard, "", 0)} // killed clients leave handshakes unfinished
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		address, _, _ := net.SplitHostPort(r.RemoteAddr)
		p.Serve(w, r, setup.Clients[address])
	})
	log.Fatal("control plane: ", server.ServeTLS(listener, protocol.CertFile, protocol.KeyFile))
}

// userAgent is the name of the client that applies the user's manifests.
const userAgent = protocol.UserName

// serveInternalClients serves the API to the controllers and the user, which it tells apart by their user agents.
func serveInternalClients(p *proxy.Proxy, setup *protocol.Setup) error {
	listener, err := net.Listen("tcp", internalAddress)
	if err != nil {
		return err
	}
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		writer := protocol.Writer{Name: r.UserAgent(), Role: protocol.Cluster}
		if writer.Name == userAgent {
			writer.Role = protocol.User
		}
		if writer.Name == collectorName && r.Method != http.MethodGet && hasDeletedInForeground.Load() {
			time.Sleep(setup.CollectorDelay)
		}
		p.Serve(w, r, writer)
	})
	go func() { log.Fatal("control plane: ", http.Serve(listener, handler)) }()
	return nil
}

// clientConfig returns the configuration of a client within this process, whose writes are reported under name.
func clientConfig(name string) *rest.Config {
	const unlimited = -1
	return &rest.Config{
		Host: "http://" + internalAddress, UserAgent: name, QPS: unlimited, DisableCompression: true,
		WarningHandler: rest.NoWarnings{},
	}
}

// obey carries out the simulator's commands, one line of JSON each, from standard input. They apply or delete
// manifests, or inject faults. It returns only with an error.
func obey(ctx context.Context, p *proxy.Proxy, u *user, k *kubelet, setup *protocol.Setup) error {
	neighbor, err := newUser(protocol.Neighbor)
	if err != nil {
		return err
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var c protocol.Command
		if err := json.Unmarshal(lines.Bytes(), &c); err != nil {
			return err
		}
		switch {
		case c.Apply != "":
			go u.perform(ctx, setup.Sources[c.Apply], u.apply)
		case c.Delete != "":
			go u.perform(ctx, setup.Sources[c.Delete], u.delete)
		case c.Call != nil:
			go u.performCall(ctx, c.Call)
		case c.Neighbor != nil:
			go func() { _ = neighbor.call(ctx, c.Neighbor) }() // it is sent again after the operator's next write
		case c.Admit != nil:
			addAdmission(*c.Admit)
		case c.Touch != "":
			go p.Touch(c.Touch)
		case c.Watch != nil:
			p.SetWatchFault(*c.Watch)
		case c.Arm != nil:
			p.Arm(*c.Arm)
		case c.PodFault != nil:
			k.arm(*c.PodFault)
		case c.Disarm:
			p.Disarm()
			k.faults.disarm()
		}
	}
	return fmt.Errorf("standard input has ended: %v", lines.Err())
}
