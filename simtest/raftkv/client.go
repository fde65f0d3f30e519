package raftkv

import (
	"errors"

	"gyre/sim"
	"gyre/simtest"
)

// These are all the errors of a Client.
var (
	// ErrTimeout says that no answer came within Client.Timeout. A write may have taken effect, or may do so later.
	ErrTimeout = errors.New("no answer in time")
	// ErrNoLeader says that the replica knows no leader. The request has no effect.
	ErrNoLeader = errors.New("the replica knows no leader")
	// ErrConflict says that the key has another ModRevision than expected. The write has no effect, and the Response has
	// the key as it is.
	ErrConflict = errors.New("the key has changed")
)

// An Entry is a key with its value.
type Entry struct {
	Key, Value  string
	ModRevision int64 // the revision of the key's latest change; 0 if the key is missing
	Deleted     bool  // only in a watch: the change is a delete
}

// A Response is the answer of a replica. It is zero after ErrTimeout and ErrNoLeader.
type Response struct {
	Entry            // the key that was read, or that key after the write
	Entries  []Entry // the keys of a list in their order, or the changes of a watch in theirs
	Revision int64   // the number of changes, of any key, that the replica had applied
}

// A Client sends the requests of one process. Each method returns at once, and calls done in a later step, unless the
// process crashes first. Requests may overlap and overtake each other, and none is retried.
//
// A client begins with its first replica, and moves on to the next after ErrTimeout or ErrNoLeader.
type Client struct {
	// Timeout is how long a request waits for its answer. It is one second unless you change it.
	Timeout sim.Duration

	store    *Store
	p        *process
	replicas []sim.NodeID
	current  int

	history *simtest.History // nil unless it records
	name    string
}

// Client returns a client of all replicas. Call it in the function that starts the process p.
func (s *Store) Client(p *simtest.Process[Message]) *Client {
	return &Client{Timeout: sim.Second, store: s, p: p, replicas: s.hosts}
}

// At returns a copy of c that uses only the named replicas, in that order.
func (c *Client) At(replicas ...string) *Client {
	sim.Assert(len(replicas) > 0, "raftkv: Client.At needs the name of a replica")
	copied := *c
	copied.replicas, copied.current = nil, 0
	for _, name := range replicas {
		copied.replicas = append(copied.replicas, c.store.host(name))
	}
	return &copied
}

// Get reads a key. The read is linearizable, so it needs a leader with a majority. A missing key is no error.
func (c *Client) Get(key string, done func(Response, error)) {
	c.do(&request{verb: verbGet, key: key}, done)
}

// GetStale reads a key from whatever the replica has applied, however far it is behind.
func (c *Client) GetStale(key string, done func(Response, error)) {
	c.do(&request{verb: verbGet, key: key, isStale: true}, done)
}

// List is like Get for all keys that begin with prefix.
func (c *Client) List(prefix string, done func(Response, error)) {
	c.do(&request{verb: verbList, key: prefix}, done)
}

// ListStale is like GetStale for all keys that begin with prefix.
func (c *Client) ListStale(prefix string, done func(Response, error)) {
	c.do(&request{verb: verbList, key: prefix, isStale: true}, done)
}

// Put sets a key.
func (c *Client) Put(key, value string, done func(Response, error)) {
	c.do(&request{verb: verbPut, key: key, value: value}, done)
}

// Delete removes a key. A missing key is no error.
func (c *Client) Delete(key string, done func(Response, error)) {
	c.do(&request{verb: verbDelete, key: key}, done)
}

// CompareAndSwap sets a key if it has the given ModRevision, and otherwise fails with ErrConflict. With 0, it creates
// the key.
func (c *Client) CompareAndSwap(key string, modRevision int64, value string, done func(Response, error)) {
	c.do(&request{verb: verbPut, key: key, value: value, revision: modRevision, isConditional: true}, done)
}

// CompareAndDelete removes a key if it has the given ModRevision, and otherwise fails with ErrConflict.
func (c *Client) CompareAndDelete(key string, modRevision int64, done func(Response, error)) {
	c.do(&request{verb: verbDelete, key: key, revision: modRevision, isConditional: true}, done)
}

// Watch reports the changes of the keys that begin with prefix, from the revision after the given one, until stop is
// called. Pass the Revision of a list to continue from it, or 0 for all changes. Each change is reported once and in
// order, when the replica has applied it. So a replica that is cut off from its leader reports nothing, and no error
// either.
//
// A replica that does not answer is noticed within ten seconds and Timeout. The watch then reports ErrTimeout, and
// resumes at the client's next replica.
func (c *Client) Watch(prefix string, after int64, changed func(Response, error)) (stop func()) {
	sim.Assert(after >= 0, "raftkv: Client.Watch: the revision must not be negative, not %d", after)
	var isStopped bool
	var poll func()
	poll = func() {
		c.send(&request{verb: verbWatch, key: prefix, revision: after}, watchPeriod+c.Timeout, func(r Response, err error) {
			after = max(after, r.Revision)
			if !isStopped && (err != nil || len(r.Entries) > 0) {
				changed(r, err)
			}
			if !isStopped {
				poll()
			}
		})
	}
	poll()
	return func() { isStopped = true }
}

func (c *Client) do(q *request, done func(Response, error)) {
	sim.Assert(done != nil, "raftkv: %s: the function that takes the response is nil", q.verb)
	if c.history != nil {
		done = c.recordCall(q, done)
	}
	c.send(q, c.Timeout, done)
}

func (c *Client) send(q *request, timeout sim.Duration, done func(Response, error)) {
	asked := c.current
	c.p.Request(c.replicas[asked], Message{q}, timeout, func(m Message, ok bool) {
		err := ErrTimeout
		if ok {
			a := m.Body.(*answer)
			if !errors.Is(a.err, ErrNoLeader) {
				done(a.Response, a.err)
				return
			}
			err = a.err
		}
		if c.current == asked { // Overlapping requests that fail at one replica must not skip the next.
			c.current = (asked + 1) % len(c.replicas)
		}
		done(Response{}, err)
	})
}
