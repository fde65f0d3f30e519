package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"math/big"
	"net/http"
	_ "unsafe" // for go:linkname

	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/client-go/rest"
)

// Every run of a scenario starts a control plane of its own. This file saves work at that start which no client of the
// API can observe.

// newEtcdClient is the function with which the API server connects to etcd, once for each resource.
//
//go:linkname newEtcdClient k8s.io/apiserver/pkg/storage/storagebackend/factory.newETCD3Client
var newEtcdClient func(storagebackend.TransportConfig) (*kubernetes.Client, error)

// callEtcdDirectly makes the API server call etcd's request handlers within the process, instead of opening some
// seventy gRPC connections. Such a client has no endpoint that the watch cache could ask for etcd's version, so this
// suits only a server without that cache.
func callEtcdDirectly(etcd *etcdserver.EtcdServer) {
	newEtcdClient = func(storagebackend.TransportConfig) (*kubernetes.Client, error) {
		client := &kubernetes.Client{Client: v3client.New(etcd)}
		client.Kubernetes = client
		return client, nil
	}
}

// skipPrimeSearch makes the generation of 2048-bit RSA keys find its primes at the first attempt, until restore is
// called. The API server insists on generating two such keys for its connection to itself.
func skipPrimeSearch() (restore func()) {
	original := rand.Reader
	rand.Reader = &primeReader{Reader: original}
	return func() { rand.Reader = original }
}

// A primeReader answers each read of primeSize bytes with one of two primes, in turn. Other reads are random.
// rsa.GenerateKey uses it only because of the setting cryptocustomrand in main.go.
type primeReader struct {
	io.Reader
	served int
}

const primeSize = 128 // bytes

// Each prime is its first byte, followed by zeros, plus an offset.
var primes = []struct{ firstByte, offset int64 }{{0xc0, 2087}, {0xe0, 1487}}

func (r *primeReader) Read(b []byte) (int, error) {
	if len(b) != primeSize {
		return r.Reader.Read(b)
	}
	next := primes[r.served%len(primes)]
	r.served++
	n := new(big.Int).Lsh(big.NewInt(next.firstByte), 8*(primeSize-1))
	n.Add(n, big.NewInt(next.offset)).FillBytes(b)
	return len(b), nil
}

// shareOneConnection limits the clients with the given configuration to one HTTP/2 connection. They have a transport
// in common, but since they all start at once, each would otherwise make a TLS handshake of its own.
func shareOneConnection(config *rest.Config) error {
	transport, err := rest.TransportFor(config)
	if err != nil {
		return err
	}
	for {
		switch t := transport.(type) {
		case *http.Transport:
			t.MaxConnsPerHost = 1
			return nil
		case utilnet.RoundTripperWrapper:
			transport = t.WrappedRoundTripper()
		default:
			return fmt.Errorf("the loopback client has a transport of type %T", t)
		}
	}
}
