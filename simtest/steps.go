package simtest

import (
	"slices"

	"gyre/sim"
)

// A stepKind is what identifies a step across runs: its host and its input, but not its time.
type stepKind struct {
	host, from sim.NodeID
	input      sim.InputKind
	content    uint64 // the hash of the message that it receives, or of those that a timer sends
}

// isSilentTimer reports whether a step is like every other tick of its host, as far as the network shows.
func (k stepKind) isSilentTimer() bool { return k.input == sim.Expire && k.content == 0 }

// A stepLog collects the evidence that tells an oscillation from a workload. A nil log has no fingerprints.
type stepLog struct {
	counts  map[stepKind]int
	last    stepKind
	senders map[sim.NodeID][]sim.NodeID // from which each host has received something
	nodes   []sim.Canonical             // by ID: the node that has taken the host's latest step
}

func newStepLog(hosts int) *stepLog {
	return &stepLog{
		counts: map[stepKind]int{}, senders: map[sim.NodeID][]sim.NodeID{}, nodes: make([]sim.Canonical, hosts+1),
	}
}

func logStep[M sim.Canonical](l *stepLog, n *hostedNode[M], in *sim.Input[M], effects []sim.Effect[M]) {
	content := sim.NewDigest()
	if in.Kind != sim.Boot && in.Kind != sim.Expire && in.Kind != sim.Down {
		in.Msg.Canon(content)
	}
	for i := range effects {
		if in.Kind == sim.Expire && isMessage(effects[i].Kind) {
			content.Flag("sends", true)
			effects[i].Msg.Canon(content)
		}
	}
	l.last, l.nodes[n.id] = stepKind{n.id, in.From, in.Kind, content.Sum()}, n.Node
	l.counts[l.last]++
	if in.From != 0 && !slices.Contains(l.senders[n.id], in.From) {
		l.senders[n.id] = append(l.senders[n.id], in.From)
	}
}

// fingerprints returns the hash of each host's state, by its ID. Counters have their absolute values, so that progress
// shows.
func (l *stepLog) fingerprints() (all []uint64) {
	if l == nil {
		return nil
	}
	for _, n := range l.nodes {
		state := sim.NewDigest()
		if n != nil {
			n.Canon(state)
		}
		all = append(all, state.Sum())
	}
	return all
}

// stateSince returns the fingerprint of the host that has taken the latest step, and of all that can have influenced
// it. It returns 0 if their fingerprints prove nothing: one has none, or they have not changed with the check.
func (l *stepLog) stateSince(before []uint64) uint64 {
	if l == nil {
		return 0
	}
	now, state, hasChanged := l.fingerprints(), sim.NewDigest(), false
	for hosts, i := []sim.NodeID{l.last.host}, 0; i < len(hosts); i++ {
		id := hosts[i]
		if embedsNoCanon(l.nodes[id]) {
			return 0
		}
		state.Int("host", int64(now[id]))
		hasChanged = hasChanged || now[id] != before[id]
		hosts = append(hosts, filter(l.senders[id], func(s sim.NodeID) bool { return !slices.Contains(hosts, s) })...)
	}
	if !hasChanged {
		return 0
	}
	return state.Sum()
}
