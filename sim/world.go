package sim

// World runs hosts in virtual time. It is single-threaded; several worlds may run side by side.
type World[M Canonical] struct {
	cfg          Config
	now          Time
	limit        Time // no external event or timeout of a connection happens before this time
	queue        pending
	event        event // the present one
	shuffle      bool
	shuffleRNG   Stream
	events       uint64 // events taken from the queue
	seq          uint64
	payloads     []payload[M] // a slab, so that events stay small
	freePayloads []int32

	hosts         []*host[M]                        // by NodeID; index 0 is nobody
	linkStates    []*linkState                      // the first is shared by all unmodified links
	linkKeyRoot   uint64                            // root of the links' random streams
	loses         func(from, to NodeID, msg M) bool // see LoseDatagrams; nil loses none
	conns         []conn[M]
	connFree      []int32
	connTimeouts  func(node, peer NodeID) ConnTimeouts // see SetConnTimeouts; nil means none
	nextTimeout   Time                                 // no connection times out before this time
	hadHalfOpen   bool
	out           Outbox[M]
	stamp         Stamp    // of the present step
	expired       Input[M] // the input of a timer, which has no payload
	horizonEvents []event  // of Horizon
	observers     observers[M]
	history       []Op[M]
	answered      []bool // by operation, even with NoHistory

	step           uint64 // steps taken
	cause          uint64 // step being taken, 0 outside of steps
	root           uint32 // outside event from which the events now scheduled descend
	lastRoot       uint32
	draws          uint64
	digest         Canon
	nextCheckpoint uint64 // in events

	monotonic bool // see UseMonotonicClocks
}

// payload is what an event carries: the input to deliver, and the life of the process it is meant for.
type payload[M Canonical] struct {
	in       Input[M]
	life     uint32 // 0: whichever life there is
	dialedAt Time   // of a dial in flight
}

// A checkpoint folds the whole state of every node into the digest. There is one every checkpointEvery events or, in a
// large world, every checkpointHost events for each host, so that the cost per event stays the same.
const (
	checkpointEvery = 1 << 14
	checkpointHost  = 1 << 10
)

// dialTimeout is how long a dial into a cut network, or to a paused host, takes to fail.
const dialTimeout = 5 * Second

// New returns an empty world at time zero.
func New[M Canonical](cfg Config) *World[M] {
	// Host IDs count from 1, so entry 0 is nil.
	w := &World[M]{cfg: cfg, hosts: []*host[M]{nil}, shuffle: cfg.Shuffle, shuffleRNG: cfg.Seed.Stream("order")}
	if cfg.Events == 0 {
		w.cfg.Events = EventsMax
	}
	w.queue.shuffled = cfg.Shuffle
	if cfg.Heap {
		w.queue = fixedQueue(&heapQueue{})
	}
	// The outbox asks the world how much room a send queue has.
	w.out.rooms = w
	// The random streams of all links derive from this key.
	w.linkKeyRoot = mix(uint64(cfg.Seed), HashString("net"))
	w.linkStates = []*linkState{{Link: cfg.Link}}
	w.digest.sum = uint64(cfg.Seed)
	w.nextCheckpoint, w.nextTimeout = checkpointEvery, Never
	return w
}

// AddHost adds a host with the given worker pools (lanes). The host is down until Start. The function boot returns a
// fresh node each time the process starts, and its argument counts the starts from 1. That count may appear in names,
// but no decision may depend on it, because State does not include it.
func (w *World[M]) AddHost(name string, lanes []Lane, boot func(life uint32) Node[M]) NodeID {
	Assert(len(w.hosts) <= HostsMax, "more than %d hosts", HostsMax)
	Assert(len(lanes) <= LanesMax, "host %s: more than %d lanes", name, LanesMax)
	id := NodeID(len(w.hosts))
	h := &host[M]{id: id, name: name, hash: HashString(name), boot: boot, slowdown: 1}
	for _, l := range lanes {
		stream := w.cfg.Seed.Stream("lane/" + name + "/" + l.Name)
		h.lanes = append(h.lanes, lane[M]{Lane: l, stream: stream})
	}
	w.hosts = append(w.hosts, h)
	return id
}

// Reseed changes the seed of the simulator's future random choices: the delays of messages and tasks, and the shuffled
// order. This forks a run, which from here on differs only by chance. Nodes keep the streams that they derived from the
// original seed.
func (w *World[M]) Reseed(seed Seed) {
	// A random stream is determined by its key. Derive each key from the new seed in the same way as from the first: for
	// links yet to be made, for the order of simultaneous events, and for each host's links and worker pools.
	w.linkKeyRoot = mix(uint64(seed), HashString("net"))
	w.shuffleRNG.key = seed.Stream("order").key
	for _, h := range w.hosts[1:] { // host IDs count from 1
		for to, l := range h.links {
			if l != nil {
				l.stream.key = w.linkKey(h, w.hosts[to])
			}
		}
		for i := range h.lanes {
			l := &h.lanes[i]
			l.stream.key = seed.Stream("lane/" + h.name + "/" + l.Name).key
		}
	}
	w.digest.fold(uint64(seed)) // so that different forks have different hashes
}

// Now returns the virtual time.
func (w *World[M]) Now() Time { return w.now }

// Events returns how many events have happened.
func (w *World[M]) Events() uint64 { return w.events }

// Pending returns how many events are scheduled.
func (w *World[M]) Pending() int { return w.queue.len() }

// Draws returns how many random numbers the kernel has drawn. Together with an equal State it tells whether
// chance had a part in a loop; nodes that draw must count their draws in their Canon.
func (w *World[M]) Draws() uint64 { return w.draws }

// Digest returns the running digest: equal digests mean equal runs. It is 0 with Config.NoDigest.
func (w *World[M]) Digest() uint64 {
	if w.cfg.NoDigest {
		return 0
	}
	return w.digest.sum
}

// Up reports whether the host's process runs (paused counts as running).
func (w *World[M]) Up(id NodeID) bool { return w.host(id).up }

// Life returns how often the host's process has been started.
func (w *World[M]) Life(id NodeID) uint32 { return w.host(id).life }

// Disk returns what the host has saved.
func (w *World[M]) Disk(id NodeID) *Disk[M] { return &w.host(id).disk }

// Hosts returns how many hosts there are; their ids are 1 to Hosts.
func (w *World[M]) Hosts() int { return len(w.hosts) - 1 }

func (w *World[M]) host(id NodeID) *host[M] {
	if id <= 0 || int(id) >= len(w.hosts) {
		Fail("no host %d", id)
	}
	return w.hosts[id]
}

// RunUntil lets everything up to and including limit happen. The error is a Limit or nil.
func (w *World[M]) RunUntil(limit Time) error {
	for {
		if more, err := w.Step(limit); !more || err != nil {
			return err
		}
	}
}

// Step executes the next event at or before limit and reports true. If there is none, it advances the clock to
// limit and reports false. The error is a Limit or nil.
func (w *World[M]) Step(limit Time) (bool, error) {
	w.limit = min(limit, w.nextTimeout)
	e := &w.event
	for !w.queue.pop(w.limit, e) {
		w.now = max(w.now, w.limit)
		if w.nextTimeout > limit || w.nextTimeout == Never {
			return false, nil
		}
		w.timeOutConns()
		w.limit = min(limit, w.nextTimeout)
	}
	if w.events >= w.cfg.Events {
		return false, Limit{Name: "events", Max: int64(w.cfg.Events)}
	}
	if w.queue.len() > FlightMax {
		return false, Limit{Name: "events in flight", Max: FlightMax}
	}
	if e.at < w.now {
		Fail("time runs backwards: %v after %v", e.at, w.now)
	}
	w.now = e.at
	w.events++
	// Whatever is scheduled during the event inherits its cause.
	w.cause, w.root = e.cause, e.root
	h := w.hosts[e.host]
	w.dispatch(h, e)
	w.cause, w.root = 0, 0
	if len(h.backlog) > BacklogMax {
		return false, Limit{Name: "inputs of a paused host", Max: BacklogMax}
	}
	// From time to time, add the state of the nodes to the run's hash. That costs more with more hosts, so the number of
	// events between two such checkpoints grows with them.
	if w.events >= w.nextCheckpoint && !w.cfg.NoDigest {
		w.nextCheckpoint = w.events + max(checkpointEvery, checkpointHost*uint64(len(w.hosts)))
		w.checkpoint()
	}
	return true, nil
}

// dispatch passes an event to the handler for its kind. A paused host's events go to its backlog instead, except
// dials and restarts, which do not involve its process.
func (w *World[M]) dispatch(h *host[M], e *event) {
	if h.paused && e.kind != evSyn && e.kind != evRestart {
		h.backlog = append(h.backlog, *e)
		return
	}
	switch e.kind {
	case evInput:
		w.handleInput(h, e)
	case evArrive:
		w.arrive(h, e)
	case evSyn:
		w.handleSyn(h, e)
	case evWake:
		w.handleWakeup(h, e)
	case evWork:
		w.finishTask(h, e)
	case evRestart:
		// Restart only if nobody has started the host since it exited; life counts its starts.
		if !h.up && w.payloads[e.payload].life == h.life {
			w.boot(h, Restarted)
		}
		w.freePayload(e.payload)
	default:
		Fail("event of kind %d", e.kind)
	}
}

// handleInput delivers the event's input, unless the process that it was meant for has ended. An input that has
// overtaken the Boot of its process waits for it.
func (w *World[M]) handleInput(h *host[M], e *event) {
	switch p := &w.payloads[e.payload]; {
	case !h.up || p.life != anyLife && p.life != h.life:
		w.freePayload(e.payload)
	case h.booted:
		w.deliver(h, e.payload)
	case p.in.Kind == Boot:
		w.releaseEarly(h)
		w.deliver(h, e.payload)
	default:
		h.early = append(h.early, *e)
	}
}

// schedule puts an event into the queue, caused by the present step.
func (w *World[M]) schedule(at Time, kind eventKind, host NodeID, slot int32, source uint64) {
	w.enqueue(&event{at: at, cause: w.cause, root: w.root, host: host, payload: slot, kind: kind}, source)
}

// enqueue assigns the event its sequence number and pushes it. In shuffled runs, events of one instant are ordered
// by a random rank. source identifies the FIFO that the event belongs to; events of one source and instant share a
// rank, and so keep their order.
func (w *World[M]) enqueue(e *event, source uint64) {
	if e.at < w.now {
		Fail("event scheduled in the past: %v before %v", e.at, w.now)
	}
	w.seq++
	e.seq = w.seq
	if w.shuffle {
		// The rank takes the top 24 bits of seq, so it outweighs the order of insertion.
		rank := w.shuffleRNG.At(mix(uint64(e.at), source)) >> 40
		e.seq |= rank << 40
	}
	w.queue.push(e)
}

// storePayload stores an input for the given life of a process and returns its index in w.payloads.
func (w *World[M]) storePayload(in Input[M], life uint32) int32 {
	i, c := w.allocPayload()
	c.in, c.life = in, life
	return i
}

const (
	noPayload int32  = -1 // the payload index of an event without one
	anyLife   uint32 = 0  // the life of a payload that is for whichever process runs
)

// allocPayload returns the index and address of an empty slot in w.payloads.
func (w *World[M]) allocPayload() (int32, *payload[M]) {
	n := len(w.freePayloads)
	if n == 0 {
		w.payloads = append(w.payloads, payload[M]{})
		return int32(len(w.payloads) - 1), &w.payloads[len(w.payloads)-1]
	}
	i := w.freePayloads[n-1]
	w.freePayloads = w.freePayloads[:n-1]
	return i, &w.payloads[i]
}

// deliver steps the host's node with the input in payload slot i, frees the slot, and applies the effects.
func (w *World[M]) deliver(h *host[M], i int32) {
	w.stepNode(h, &w.payloads[i].in)
	w.freePayload(i)
	w.applyEffects(h)
}

// freePayload clears slot i of w.payloads for reuse.
func (w *World[M]) freePayload(i int32) {
	w.payloads[i] = payload[M]{}
	w.freePayloads = append(w.freePayloads, i)
}
