package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes"

	"gyre/internal/gosim/kube/protocol"
)

// A serviceResolver leads the API server from the Service of an admission webhook, a conversion webhook or an
// APIService to the replicas behind it. The objects stay as they are, so the server verifies certificates for the name
// of the Service, and with the caBundle that it finds.
type serviceResolver struct {
	replicas []protocol.Replica
	client   func() *kubernetes.Clientset

	mu         sync.Mutex
	forwarders map[string]string // the local address that stands in for a list of backends
}

func newServiceResolver(replicas []protocol.Replica) *serviceResolver {
	client := sync.OnceValue(func() *kubernetes.Clientset { return newClient("service-resolver") })
	return &serviceResolver{replicas: replicas, client: client, forwarders: map[string]string{}}
}

// ResolveEndpoint implements webhook.ServiceResolver.
func (s *serviceResolver) ResolveEndpoint(namespace, name string, port int32) (*url.URL, error) {
	backends, err := s.selected(namespace, name, port)
	// A replica that is no pod has no labels, so it stands behind every Service that has no pod.
	for _, r := range s.replicas {
		if err != nil && !r.IsPod {
			backends = append(backends, net.JoinHostPort(r.Address, protocol.WebhookPort))
		}
	}
	if len(backends) == 0 {
		return nil, err
	}
	address, err := s.forwarder(backends)
	return &url.URL{Scheme: "https", Host: address}, err
}

// selected returns the addresses behind a port of a Service, at the replicas that this selects. It is an error if there
// are none.
func (s *serviceResolver) selected(namespace, name string, port int32) (backends []string, err error) {
	errNone := fmt.Errorf("no program of the scenario is behind the Service %s/%s "+
		"(for its Deployment, add: operator NAME as DEPLOYMENT runs COMMAND)", namespace, name)
	if !slices.ContainsFunc(s.replicas, func(r protocol.Replica) bool { return r.IsPod }) {
		return nil, errNone
	}
	service, err := s.client().CoreV1().Services(namespace).Get(context.Background(), name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == port })
	if i < 0 {
		return nil, fmt.Errorf("the Service %s/%s has no port %d", namespace, name, port)
	}
	target, selector := service.Spec.Ports[i].TargetPort, labels.SelectorFromSet(service.Spec.Selector)
	for _, r := range s.replicas {
		if r.Namespace != namespace || selector.Empty() || !selector.Matches(labels.Set(r.Labels)) {
			continue
		}
		number := cmp.Or(int(target.IntVal), r.Ports[target.StrVal])
		if number == 0 {
			return nil, fmt.Errorf("the Service %s/%s leads to the port %s, which %s lacks", namespace, name, &target, r.Name)
		}
		backends = append(backends, net.JoinHostPort(r.Address, strconv.Itoa(number)))
	}
	if backends == nil {
		return nil, errNone
	}
	return backends, nil
}

// forwarder returns a local address whose connections lead to the first of the backends that accepts them.
func (s *serviceResolver) forwarder(backends []string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := strings.Join(backends, " ")
	if address, ok := s.forwarders[key]; ok {
		return address, nil
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(conn, backends)
		}
	}()
	s.forwarders[key] = listener.Addr().String()
	return s.forwarders[key], nil
}

// closedPort is the port of the last connection to a webhook if no replica has accepted that, and otherwise "".
var closedPort atomic.Value

// forward copies data in both directions between a connection from the API server and the first backend that can be
// reached. If none can, it just closes the connection.
func forward(server net.Conn, backends []string) {
	defer server.Close()
	for _, address := range backends {
		replica, err := net.DialTimeout("tcp", address, time.Second)
		if err != nil {
			_, port, _ := net.SplitHostPort(address)
			closedPort.Store(port)
			continue
		}
		closedPort.Store("")
		go func() {
			_, _ = io.Copy(replica, server)
			replica.Close()
		}()
		_, _ = io.Copy(server, replica)
		return
	}
}
