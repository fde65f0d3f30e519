package program

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// A program may start others on its host. Those that were built by Gyre are played, too: the kernel has a host for
// each, but to everybody else they are where the first one is. The rest runs as everywhere, while time stands still.

// near is how long messages take between programs of one host.
const near = 20 * sim.Microsecond

// childrenMost limits the programs that others start, in a run.
const childrenMost = 5000

// family returns the programs of the host on which h is.
func (w *world) family(h *host) []sim.NodeID {
	if h.home.born == 0 {
		return []sim.NodeID{h.home.id}
	}
	var all []sim.NodeID
	for _, other := range w.hosts {
		if other.home == h.home {
			all = append(all, other.id)
		}
	}
	return all
}

// started takes a process into the world that p has started, and returns its number on the host.
func (p *process) started(pid int) int {
	w, home := p.world, p.host.home
	home.born++
	if home.born > childrenMost {
		fail("starting programs", fmt.Errorf("%s has started more than %d", home.name, childrenMost))
	}
	p.wire.Family(p.number(), p.host.parent)
	if self, _ := os.Readlink("/proc/self"); self != fmt.Sprint(os.Getpid()) {
		fail("starting a program", errors.New("/proc shows other processes, so Gyre cannot see what this one does"))
	}
	for began := time.Now(); w.plays(pid) && time.Since(began) < patience; time.Sleep(50 * time.Microsecond) {
		if slices.Contains(w.door.Knocks(), pid) {
			w.bear(p, pid)
			return home.born
		}
	}
	p.others, p.seen = append(p.others, pid), ""
	return home.born
}

// number returns the number of the program on its host. The first one is 0.
func (p *process) number() int {
	if p.host.pid == 0 {
		return 0
	}
	return p.host.born
}

// plays reports whether a process was built to be played, and has not ended.
func (w *world) plays(pid int) bool {
	exe := fmt.Sprintf("/proc/%d/exe", pid)
	name, err := os.Readlink(exe)
	if err != nil {
		return false
	}
	if _, known := w.built[name]; !known {
		w.built[name] = overlay.Built(exe) == nil
	}
	return w.built[name]
}

// bear lets a process play that has knocked.
func (w *world) bear(p *process, pid int) {
	w.door.Take(pid)
	home := p.host.home
	name := fmt.Sprint(home.name, "/", home.born)
	exe, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
	h := &host{name: home.name, home: home, born: home.born, group: Group{Command: filepath.Base(exe), Client: true}}
	h.parent, h.pid = 1+p.number(), pid
	w.hosts = append(w.hosts, h)
	luck := w.plan.Seed.Stream("program/" + name)
	h.id = w.AddHost(name, nil, func(life uint32) sim.Node[Message] {
		order := w.plan.order(luck.At(uint64(life)))
		if !h.inherit(order) {
			itself, _ := os.FindProcess(pid)
			h.life = w.life(h, &exec.Cmd{Path: exe, Args: []string{exe}, Process: itself}, order)
			h.life.joins = true
		}
		return h.life
	})
	for _, other := range w.hosts {
		if other == h {
			break
		}
		link, both := linkUsual, []sim.NodeID{h.id, other.id}
		if other.home == home {
			link.Latency, link.Jitter = near, 0
		}
		if known, ok := w.links[[2]sim.NodeID{home.id, other.home.id}]; ok {
			link = known
		}
		w.SetLink(both[0], both[1], link)
		w.SetLink(both[1], both[0], link)
		if w.apart(home.id, other.home.id) {
			w.Cut(both[0], both[1])
			w.Cut(both[1], both[0])
		}
	}
	w.happens("starts "+h.group.Command, home.id)
	w.line.Add(w.Now(), func() { w.Start(h.id) })
}

// stir lets the other programs of the host look whether something has happened that they wait for.
func (w *world) stir(h *host) {
	if h.home.born == 0 {
		return
	}
	w.line.Add(w.Now(), func() {
		for _, id := range w.family(h) {
			if id != h.id && w.Up(id) {
				w.Command(id, Message{Kind: Records})
			}
		}
	})
}

// wait waits for the programs that p has started and that are not played. It reports whether they have done something
// that p may wait for. Time stands still meanwhile.
func (p *process) wait() (something bool) {
	look := func() (text string, busy bool) {
		for _, pid := range p.others {
			doing, works := overlay.Tree(pid)
			text, busy = text+doing+"\n", busy || works
		}
		return text, busy
	}
	for began := time.Now(); len(p.others) > 0 && time.Since(began) < patience; {
		before, busy := look()
		time.Sleep(time.Millisecond)
		now, _ := look()
		if busy || now != before {
			continue
		}
		for _, pid := range p.world.door.Knocks() { // a shell has started it, for instance
			p.host.home.born++
			p.world.bear(p, pid)
		}
		something, p.seen = now != p.seen, now
		p.others = slices.DeleteFunc(p.others, func(pid int) bool {
			text, _ := overlay.Tree(pid)
			if text == "" {
				overlay.AwaitEnd(pid, patience)
			}
			return text == ""
		})
		return something
	}
	return false
}

// orphan ends all that the first program of a host has started: it ends with it, as in a container.
func (w *world) orphan(h *host) {
	if h.home != h || h.born == 0 {
		return
	}
	for _, id := range w.family(h) {
		if id != h.id && w.Up(id) {
			w.line.Add(w.Now(), func() { w.Crash(id) })
		}
	}
}

// endOthers kills the programs that are not played.
func (p *process) endOthers() {
	for _, first := range p.others {
		for _, pid := range overlay.Family(first) {
			if other, err := os.FindProcess(pid); err == nil {
				_ = other.Kill()
			}
		}
	}
	p.others = nil
}

// listener returns the program that listens on a port of a host, but not the one that asks. If there is none, the other
// result is any other program. Without a host, it looks on the own one first, and then everywhere.
func (w *world) listener(asks *process, at sim.NodeID, port uint64) (found, other sim.NodeID) {
	other = at
	for _, home := range []*host{asks.host.home, nil} {
		for _, h := range w.hosts {
			switch {
			case h.life == asks || home != nil && h.home != home || at != 0 && h.home.id != at:
			case w.Up(h.id) && h.life.ports[port]:
				return h.id, h.id
			case other == 0 || other == asks.host.id:
				other = h.id
			}
		}
	}
	return 0, other
}

// cutToo cuts or mends the links of the programs that others have started, as those between their hosts.
func (w *world) cutToo(from, to sim.NodeID, cut bool) {
	a, b := w.hosts[from-1], w.hosts[to-1]
	if a.home != a || b.home != b || a.born+b.born == 0 {
		return
	}
	do := w.Mend
	if cut {
		do = w.Cut
	}
	w.line.Add(w.Now(), func() {
		for _, x := range w.family(a) {
			for _, y := range w.family(b) {
				if x != from || y != to {
					do(x, y)
				}
			}
		}
	})
}

// A mask shows the programs that others have started as if they were those others: only what they print. It counts
// hosts as Plan.Cast does.
type mask struct {
	w  *world
	to sim.Observer[Message]
}

func (m mask) shown(id sim.NodeID) (number sim.NodeID, itself bool) {
	if id == 0 {
		return 0, true
	}
	h := m.w.hosts[id-1]
	return h.home.number, h.home == h
}

// Input implements sim.Observer.
func (m mask) Input(s sim.Stamp, in *sim.Input[Message]) {
	node, itself := m.shown(s.Node)
	if !itself || in.Kind == sim.Command && in.Msg == (Message{}) {
		return
	}
	s.Node = node
	if from, _ := m.shown(in.From); from != in.From {
		other := *in
		other.From = from
		in = &other
	}
	m.to.Input(s, in)
}

// Effect implements sim.Observer.
func (m mask) Effect(s sim.Stamp, e *sim.Effect[Message]) {
	node, itself := m.shown(s.Node)
	if !itself && (e.Kind != sim.Note || e.Msg.Kind == Exit) {
		return
	}
	s.Node = node
	if peer, _ := m.shown(e.Peer); peer != e.Peer {
		other := *e
		other.Peer = peer
		e = &other
	}
	m.to.Effect(s, e)
}

// Event implements sim.Observer.
func (m mask) Event(at sim.Time, e sim.Outside) {
	var a, b bool
	e.Node, a = m.shown(e.Node)
	e.Peer, b = m.shown(e.Peer)
	if a && b {
		m.to.Event(at, e)
	}
}
