package sim

// link is one direction between two hosts. Most links differ only in their random stream, and share one linkState.
type link struct {
	*linkState
	stream Stream
	// slots has the indexes in World.conns of the connections between the two hosts, ascending, and may have some that
	// they no longer use. Only the direction from the lower id to the higher has any.
	slots []int32
}

// linkState holds the configuration and current faults of a link.
type linkState struct {
	Link
	cut        bool
	extraDelay Duration
}

// queueDefault is the send queue of links that name none.
const queueDefault = 64

// link returns the direction from one host to another. Links come into being when they are first used: a table
// of all pairs would be most of the memory of a large world.
func (w *World[M]) link(from, to NodeID) *link {
	h, peer := w.host(from), w.host(to)
	if int(to) >= len(h.links) {
		h.links = append(h.links, make([]*link, int(to)+1-len(h.links))...)
	}
	if h.links[to] == nil {
		h.links[to] = &link{linkState: w.linkStates[0], stream: Stream{key: w.linkKey(h, peer)}}
	}
	return h.links[to]
}

// linkKey names the random stream of a link by its hosts.
func (w *World[M]) linkKey(from, to *host[M]) uint64 {
	return mix(mix(w.linkKeyRoot, from.hash), to.hash)
}

// linkStateOf returns the properties of a link.
func (w *World[M]) linkStateOf(from, to NodeID) *linkState {
	if links := w.hosts[from].links; int(to) < len(links) && links[to] != nil {
		return links[to].linkState
	}
	return w.linkStates[0]
}

// mutableLinkState returns the state of a link for modification, first copying it if it is the shared default.
func (w *World[M]) mutableLinkState(from, to NodeID) *linkState {
	l := w.link(from, to)
	if l.linkState == w.linkStates[0] {
		l.linkState = new(*l.linkState)
		w.linkStates = append(w.linkStates, l.linkState)
	}
	return l.linkState
}

// Slowest returns the longest that a message can take on any link, as the links are now.
func (w *World[M]) Slowest() (delay Duration) {
	for _, t := range w.linkStates {
		delay = max(delay, t.Latency+t.extraDelay+t.Jitter)
	}
	return delay
}

// delay returns how long the next message of a link takes.
func (w *World[M]) delay(l *link) Duration {
	d := l.Latency + l.extraDelay
	if l.Jitter > 0 {
		d += Duration(l.stream.below(uint64(l.Jitter) + 1))
		w.draws++
	}
	return d
}

// LoseDatagrams makes the world call loses for each datagram that is sent on a link that is not cut. If it returns
// true, the datagram is lost, which counts as an external event. Returning false has no effect on the run.
func (w *World[M]) LoseDatagrams(loses func(from, to NodeID, msg M) bool) { w.loses = loses }

// sendDatagram sends an unreliable message from h to peer. A partition drops it. Otherwise it may be lost or
// duplicated at the link's rates, and each copy gets its own delay, so datagrams can be reordered.
func (w *World[M]) sendDatagram(h *host[M], peer NodeID, msg M, tag OpID) {
	l := w.link(h.id, peer)
	if l.cut {
		return
	}
	// The caller may choose datagrams to lose; see LoseDatagrams.
	if w.loses != nil && w.loses(h.id, peer, msg) {
		w.recordLostDatagram(h.id, peer)
		return
	}
	copies := 1
	// Loss and Copies are rates per thousand.
	if l.Loss > 0 || l.Copies > 0 {
		roll := l.stream.below(1000)
		w.draws++ // counts the uses of randomness
		if roll < l.Loss {
			return
		}
		if roll < l.Loss+l.Copies {
			copies = 2
		}
	}
	for range copies {
		// The datagram is for whichever process runs on peer when it arrives (anyLife).
		slot := w.storePayload(Input[M]{Kind: Deliver, From: h.id, Op: tag, Msg: msg}, anyLife)
		// Simultaneous events keep their order only if they have the same source, and datagrams need not keep theirs.
		uniqueSource := sourceOuter | w.seq<<16 // The low 16 bits are for host IDs.
		w.schedule(w.now.Add(w.delay(l)), evInput, peer, slot, uniqueSource)
	}
}

// recordLostDatagram records the loss of a datagram as an injected fault. Unlike other faults, it does not become the
// root cause of what follows: the rest of the sender's step would have happened anyway.
func (w *World[M]) recordLostDatagram(from, to NodeID) {
	rootCause := w.root
	w.recordExternal(DatagramLost, from, to)
	w.root = rootCause
}
