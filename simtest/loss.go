package simtest

import (
	"flag"
	"fmt"
	"slices"

	"gyre/internal/harness"
	"gyre/sim"
)

// A partition loses datagrams too, but a random one rarely loses a reply and spares its request. So the plan of a seed
// is run a second time, with the loss of a few datagrams that the first run has sent. The first run stays what it is.

var loseFlag = flag.Bool("gyre.lose", false, "also lose datagrams if Config.Faults does not list that")

const loseVerb = "lose"

// loseKind returns the syntax of the directive that loses a datagram.
func loseKind() faultKind {
	return faultKind{
		Usage: "TIME " + loseVerb + " A->B [after=N] [for=SPAN]",
		Text:  "Loses one datagram on the link: the next one, or the one after the next N.",
	}
}

// isLoss tells the fault from an operation that is called lose.
func isLoss(d *harness.Directive) bool { return d.Verb == loseVerb && len(d.Pairs) > 0 }

// A link is one direction between two hosts.
type link struct{ from, to sim.NodeID }

// A datagramKind is what repeated datagrams, such as heartbeats, have in common.
type datagramKind struct {
	link
	content uint64 // a hash of the message
}

// A datagram is the record of one that was sent.
type datagram struct {
	datagramKind
	at sim.Time
}

// maxRecordedDatagrams bounds the memory of a run. Later datagrams are not chosen for loss.
const maxRecordedDatagrams = 100_000

// A pendingLoss is the state of one lose directive.
type pendingLoss struct {
	*harness.Directive
	links []link
	seen  int // datagrams sent on the links since the directive began
}

// lossyNetwork carries out the lose directives of a run, and can record the datagrams that are sent. It does not use
// the timeline, whose directives take effect only after all events of their instant.
type lossyNetwork[M sim.Canonical] struct {
	bed        *Bed[M]
	losses     []pendingLoss
	ended      bool // the faults are over
	recording  bool
	lastRecord sim.Time
	sent       []datagram
	lost       []datagramKind
}

// newLossyNetwork makes the world of b drop the datagrams that the lose directives of p select.
func newLossyNetwork[M sim.Canonical](b *Bed[M], p *Plan) *lossyNetwork[M] {
	n := &lossyNetwork[M]{bed: b}
	hosts := b.hostNames()
	id := func(name string) sim.NodeID { return sim.NodeID(slices.Index(hosts, name) + 1) }
	for i := range p.Steps {
		if !isLoss(&p.Steps[i]) {
			continue
		}
		loss := pendingLoss{Directive: &p.Steps[i]}
		for _, pair := range loss.Pairs {
			loss.links = append(loss.links, link{id(pair.From), id(pair.To)})
			if pair.Both {
				loss.links = append(loss.links, link{id(pair.To), id(pair.From)})
			}
		}
		n.losses = append(n.losses, loss)
	}
	if len(n.losses) > 0 {
		b.LoseDatagrams(n.loses)
	}
	return n
}

// recordUntil records the datagrams that are sent up to the given time.
func (n *lossyNetwork[M]) recordUntil(last sim.Time) {
	n.recording, n.lastRecord = true, last
	n.bed.LoseDatagrams(n.loses)
}

// endLosses cancels the directives that have not lost their datagram yet.
func (n *lossyNetwork[M]) endLosses() { n.ended = true }

// loses is called for each datagram, and reports whether a lose directive drops it. It also records the lost datagrams
// and, if recordUntil has asked for that, those that are sent.
func (n *lossyNetwork[M]) loses(from, to sim.NodeID, msg M) (lost bool) {
	now, path := n.bed.Now(), link{from, to}
	if n.recording && now <= n.lastRecord && len(n.sent) < maxRecordedDatagrams {
		n.sent = append(n.sent, datagram{kindOf(path, msg), now})
	}
	for i := range n.losses {
		loss := &n.losses[i]
		timedOut := loss.For > 0 && now >= loss.At.Add(loss.For)
		inForce := now >= loss.At && !timedOut && !n.ended
		if inForce && slices.Contains(loss.links, path) {
			if loss.seen == loss.Count { // a directive lets Count datagrams pass, and loses the next one
				lost = true
			}
			loss.seen++
		}
	}
	if lost {
		n.lost = append(n.lost, kindOf(path, msg))
	}
	return lost
}

func kindOf[M sim.Canonical](on link, msg M) datagramKind {
	content := sim.NewDigest()
	msg.Canon(content)
	return datagramKind{on, content.Sum()}
}

// missed describes the directives that lost nothing.
func (n *lossyNetwork[M]) missed() (lines []string) {
	for _, l := range n.losses {
		if l.seen <= l.Count {
			lines = append(lines, fmt.Sprintf("%s %s: no such datagram was sent", l.At, loseKind().Usage.Print(l.Directive)))
		}
	}
	return lines
}

// withLosses returns a copy of p that loses one to three of the datagrams that its run has sent. It first picks a kind
// of datagram (same link and content) and then one of that kind, so that a rare reply is as likely to be lost as one of
// many heartbeats.
func withLosses(p *Plan, sent []datagram, hosts []string) *Plan {
	kinds, indexes := groupByKind(sent)
	rng := p.Seed.Stream("plan/lose")
	lossy := p.clone()
	for range 1 + rng.Below(3) {
		ofKind := indexes[kinds[rng.Below(uint64(len(kinds)))]]
		i := ofKind[rng.Below(uint64(len(ofKind)))]
		lossy.Steps = append(lossy.Steps, lossOf(sent[i], sent[:i], hosts))
	}
	lossy.sort()
	return lossy
}

// aimLosses replaces the lose directives of p by ones that each lose a random datagram of one of the given kinds. A
// loss changes what is sent after it, so each is chosen from a run with the earlier ones.
func (s *subject[M]) aimLosses(p *Plan, kinds []datagramKind, rng *sim.Stream) {
	p.Steps = slices.DeleteFunc(p.Steps, func(d harness.Directive) bool { return isLoss(&d) })
	b, _ := s.buildWorld(p.Seed)
	for _, kind := range kinds {
		sent := s.runOnce(p, runOptions[M]{recordDatagrams: true}).datagrams
		if _, indexes := groupByKind(sent); len(indexes[kind]) > 0 {
			i := indexes[kind][rng.Below(uint64(len(indexes[kind])))]
			p.Steps = append(p.Steps, lossOf(sent[i], sent[:i], b.hostNames()))
			p.sort()
		}
	}
}

// groupByKind returns the kinds of datagrams in the order of their first appearance, and where in sent each appears.
func groupByKind(sent []datagram) (kinds []datagramKind, indexes map[datagramKind][]int) {
	indexes = map[datagramKind][]int{}
	for i, d := range sent {
		if indexes[d.datagramKind] == nil {
			kinds = append(kinds, d.datagramKind)
		}
		indexes[d.datagramKind] = append(indexes[d.datagramKind], i)
	}
	return kinds, indexes
}

// lossWindow is how long a generated directive waits for its datagram. After an earlier loss the run takes another
// course, and the datagram may come later than it did.
const lossWindow = 5 * sim.Second

// lossOf returns the directive that loses victim, given the datagrams that were sent before it.
func lossOf(victim datagram, earlier []datagram, hosts []string) harness.Directive {
	d := harness.Directive{
		At: victim.at - victim.at%sim.Time(sim.Millisecond), Verb: loseVerb, For: lossWindow,
		Pairs: []harness.Pair{{From: hosts[victim.from-1], To: hosts[victim.to-1]}},
	}
	// The directive begins at a whole millisecond, and must let the datagrams between then and the victim pass.
	for _, other := range earlier {
		if other.link == victim.link && other.at >= d.At {
			d.Count = min(d.Count+1, harness.CountMax)
		}
	}
	return d
}
