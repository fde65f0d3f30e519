package rafttiming

import (
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
)

// A network connects the processes of a cluster with one latency.
type network struct {
	latency time.Duration
	silent  atomic.Bool // It loses all data, and closes nothing.

	mu        sync.Mutex
	listeners map[raft.ServerAddress]*listener
}

// A listener is the raft.StreamLayer of one process.
type listener struct {
	network  *network
	address  raft.ServerAddress
	accepted chan net.Conn
	conns    []net.Conn
}

func (n *network) listen(address raft.ServerAddress) *listener {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners[address] = &listener{network: n, address: address, accepted: make(chan net.Conn, 64)}
	return n.listeners[address]
}

func (l *listener) Addr() net.Addr { return &net.UnixAddr{Name: string(l.address)} }

func (l *listener) Accept() (net.Conn, error) {
	if c, ok := <-l.accepted; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

// Close also closes the connections, as the end of a process does.
func (l *listener) Close() error {
	l.network.mu.Lock()
	defer l.network.mu.Unlock()
	if l.network.listeners[l.address] == l {
		delete(l.network.listeners, l.address)
		close(l.accepted)
		for _, c := range l.conns {
			_ = c.Close() // Closing a pipe cannot fail.
		}
	}
	return nil
}

func (l *listener) Dial(address raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	n := l.network
	n.mu.Lock()
	defer n.mu.Unlock()
	peer := n.listeners[address]
	if peer == nil || n.listeners[l.address] != l {
		return nil, syscall.ECONNREFUSED
	}
	a, b := net.Pipe()
	client, server := n.delay(a), n.delay(b)
	l.conns, peer.conns = append(l.conns, client), append(peer.conns, server)
	peer.accepted <- server
	return client, nil
}

// A delayedConn is one end of a pipe. Writes and Close return at once, and take effect in order after the network's
// latency.
type delayedConn struct {
	net.Conn
	network *network
	broken  atomic.Bool

	mu   sync.Mutex
	last chan struct{} // closed when the last call has taken effect
}

func (n *network) delay(c net.Conn) net.Conn { return &delayedConn{Conn: c, network: n} }

func (c *delayedConn) later(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	previous, done := c.last, make(chan struct{})
	c.last = done
	time.AfterFunc(c.network.latency, func() {
		defer close(done)
		if previous != nil {
			<-previous
		}
		f()
	})
}

func (c *delayedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err != nil {
		c.broken.Store(true)
	}
	return n, err
}

func (c *delayedConn) Write(p []byte) (int, error) {
	if c.broken.Load() {
		return 0, syscall.EPIPE
	}
	data := slices.Clone(p)
	c.later(func() {
		if !c.network.silent.Load() {
			_, _ = c.Conn.Write(data) // The sender learns of a closed pipe when it reads.
		}
	})
	return len(p), nil
}

func (c *delayedConn) Close() error {
	c.broken.Store(true)
	// The timer does not wait for earlier writes, which block if the peer has stopped reading.
	time.AfterFunc(c.network.latency+time.Nanosecond, func() { _ = c.Conn.Close() })
	return nil
}
