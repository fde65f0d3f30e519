package sim

// link is one direction between two hosts. Most links differ only in their random stream, and share their trait.
type link struct {
	*trait
	stream Stream
}

// trait has the properties of a link.
type trait struct {
	Link
	cut  bool
	slow Duration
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
		h.links[to] = &link{w.traits[0], Stream{key: w.linkKey(h, peer)}}
	}
	return h.links[to]
}

// linkKey names the random stream of a link by its hosts.
func (w *World[M]) linkKey(from, to *host[M]) uint64 { return mix(mix(w.net, from.hash), to.hash) }

// trait returns the properties of a link.
func (w *World[M]) trait(from, to NodeID) *trait {
	if links := w.hosts[from].links; int(to) < len(links) && links[to] != nil {
		return links[to].trait
	}
	return w.traits[0]
}

// setTrait returns the properties of a link for changing; no other link shares them.
func (w *World[M]) setTrait(from, to NodeID) *trait {
	l := w.link(from, to)
	if l.trait == w.traits[0] {
		l.trait = new(*l.trait)
		w.traits = append(w.traits, l.trait)
	}
	return l.trait
}

// Slowest returns the longest that a message can take on any link, as the links are now.
func (w *World[M]) Slowest() (delay Duration) {
	for _, t := range w.traits {
		delay = max(delay, t.Latency+t.slow+t.Jitter)
	}
	return delay
}

// delay returns how long the next message of a link takes.
func (w *World[M]) delay(l *link) Duration {
	d := l.Latency + l.slow
	if l.Jitter > 0 {
		d += Duration(l.stream.below(uint64(l.Jitter) + 1))
		w.draws++
	}
	return d
}

// datagram sends a message that may be lost, doubled or overtaken.
func (w *World[M]) datagram(h *host[M], peer NodeID, msg M) {
	l := w.link(h.id, peer)
	if l.cut {
		return
	}
	copies := 1
	if l.Loss > 0 || l.Copies > 0 {
		luck := l.stream.below(1000)
		w.draws++
		if luck < l.Loss {
			return
		}
		if luck < l.Loss+l.Copies {
			copies = 2
		}
	}
	for range copies {
		i := w.load(Input[M]{Kind: Deliver, From: h.id, Msg: msg}, 0)
		w.schedule(w.now.Add(w.delay(l)), evInput, peer, i, sourceOuter|w.seq<<16)
	}
}
