package dpor

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// A toy is a small program of goroutines. It is played as package overlay plays real ones: one goroutine runs at a time,
// and may be interrupted before it touches something. What its goroutines see, and what is left, is its outcome. So all
// outcomes can be compared, and not only what this package believes to be different.
type toy struct {
	bodies [][]op // the first is the test itself
}

type op struct {
	do   string
	what int // the object, or the body that a goroutine begins with
	n    int
}

const objects = 2 // of each kind

type toyState struct {
	t       toy
	listed  map[[2]uint32]Switch
	run     Run
	queue   []*toyRoutine
	born    uint32
	memory  [objects]int
	locked  [objects]bool
	counter [objects]int
	buffer  [objects][]int
	sends   [objects][]*toyRoutine
	takes   [objects][]*toyRoutine
	asleep  []*toyRoutine
	root    toyRoutine // lets time pass
	all     []*toyRoutine
}

type toyRoutine struct {
	id, operation uint32
	ops           []op
	saw           []string
	value         int
	until         int
	stands        bool // it was interrupted before its next operation, or waits until that is possible
}

func (t toy) run(switches []Switch) *toyState {
	s := &toyState{t: t, listed: map[[2]uint32]Switch{}}
	for _, w := range switches {
		s.listed[[2]uint32{w.Goroutine, w.Operation}] = w
	}
	s.start(0)
	for g := s.decide(Passes, &s.root); g != nil; {
		g = s.goOn(g)
	}
	return s
}

func (s *toyState) start(body int) *toyRoutine {
	s.born++
	g := &toyRoutine{id: s.born, ops: s.t.bodies[body]}
	s.queue, s.all = append(s.queue, g), append(s.all, g)
	return g
}

func (s *toyState) touch(how How, object, n int) {
	p := &s.run.Points[len(s.run.Points)-1]
	p.Touches = append(p.Touches, Touch{How: how, Object: uint64(object), N: int32(n)})
}

// can reports whether a goroutine that stands before an operation could do it now.
func (s *toyState) can(g *toyRoutine) bool {
	if !g.stands || len(g.ops) == 0 {
		return true
	}
	switch o := g.ops[0]; o.do {
	case "lock":
		return !s.locked[o.what]
	case "wait":
		return s.counter[o.what] == 0
	}
	return true
}

// decide adds a point, and returns who goes on. The first is who does by itself.
func (s *toyState) decide(kind Kind, g *toyRoutine, first ...*toyRoutine) *toyRoutine {
	who := first
	for _, o := range s.queue {
		if s.can(o) {
			who = append(who, o)
		}
	}
	g.operation++
	if len(who) == 0 {
		return s.later()
	}
	if kind == Interrupts && len(who) == 1 {
		return who[0]
	}
	p := Point{Kind: kind, Goroutine: g.id, Operation: g.operation}
	for _, o := range who {
		p.Choices = append(p.Choices, o.id)
	}
	if w, ok := s.listed[[2]uint32{g.id, g.operation}]; ok {
		p.Took = slices.Index(p.Choices, w.Next)
	}
	s.run.Points = append(s.run.Points, p)
	next := who[p.Took]
	s.queue = slices.DeleteFunc(s.queue, func(o *toyRoutine) bool { return o == next })
	return next
}

// later lets time pass.
func (s *toyState) later() *toyRoutine {
	if len(s.asleep) == 0 {
		return nil
	}
	now := slices.MinFunc(s.asleep, func(a, b *toyRoutine) int { return a.until - b.until }).until
	s.touch(Times, 0, 0)
	s.asleep = slices.DeleteFunc(s.asleep, func(g *toyRoutine) bool {
		if g.until == now {
			s.touch(Wakes, int(g.id), 1)
			s.queue = append(s.queue, g)
		}
		return g.until == now
	})
	return s.decide(Passes, &s.root)
}

func (s *toyState) wake(g *toyRoutine) {
	s.touch(Wakes, int(g.id), 0)
	s.queue = append(s.queue, g)
}

// goOn lets a goroutine do its next operation, and returns who runs then.
func (s *toyState) goOn(g *toyRoutine) *toyRoutine {
	if len(g.ops) == 0 {
		return s.decide(Passes, g)
	}
	o := g.ops[0]
	if !g.stands && o.do != "go" && o.do != "yield" && o.do != "sleep" && o.do != "plain" {
		g.stands = true
		if !s.can(g) {
			s.touch(map[string]How{"lock": Locks, "wait": Waits}[o.do], base[o.do]+o.what, 0)
			last := s.run.Points[len(s.run.Points)-1].Touches
			last[len(last)-1].Asks = true
			s.queue = append(s.queue, g)
			return s.decide(Passes, g)
		}
		if next := s.decide(Interrupts, g, g); next != g {
			s.queue = append(s.queue, g)
			return next
		}
	}
	g.ops, g.stands = g.ops[1:], false
	return s.do(g, o)
}

const (
	cells    = 0 // numbers of objects begin here
	mutexes  = 10
	counters = 20
	channels = 30
	plains   = 40
)

var base = map[string]int{"lock": mutexes, "wait": counters}

func (s *toyState) do(g *toyRoutine, o op) *toyRoutine {
	see := func(v any) { g.saw = append(g.saw, fmt.Sprint(v)) }
	switch o.do {
	case "read":
		s.touch(Reads, cells+o.what, 0)
		see(s.memory[o.what])
	case "check":
		s.touch(Reads, cells+o.what, 0)
		if s.memory[o.what] == o.n {
			s.run.Failed = true
			return nil
		}
	case "write":
		s.touch(Writes, cells+o.what, 0)
		s.memory[o.what] = o.n
	case "append":
		s.touch(Writes, cells+o.what, 0)
		s.memory[o.what] = s.memory[o.what]*10 + o.n
	case "plain":
		s.touch(WritesPlain, plains+o.what, 1)
	case "lock":
		s.touch(Locks, mutexes+o.what, 0)
		s.locked[o.what] = true
	case "try":
		s.touch(Writes, mutexes+o.what, 0)
		see(s.locked[o.what])
	case "unlock":
		s.touch(Unlocks, mutexes+o.what, 0)
		s.locked[o.what] = false
	case "add":
		s.touch(Adds, counters+o.what, o.n)
		s.counter[o.what] += o.n
	case "done":
		s.touch(Dones, counters+o.what, s.counter[o.what])
		s.counter[o.what]--
		if s.counter[o.what] < 0 {
			s.run.Failed = true
			return nil
		}
	case "wait":
		s.touch(Waits, counters+o.what, 0)
	case "go":
		s.touch(Starts, int(s.start(o.what).id), 0)
	case "yield":
		s.queue = append(s.queue, g)
		return s.decide(Passes, g)
	case "sleep":
		g.until = o.n
		s.asleep = append(s.asleep, g)
		return s.decide(Passes, g)
	case "send", "take":
		return s.channel(g, o, see)
	}
	return g
}

func (s *toyState) channel(g *toyRoutine, o op, see func(any)) *toyRoutine {
	const room = 1 // of the second channel; the others have none
	c := o.what
	s.touch(Writes, channels+c, 0)
	switch {
	case o.do == "send" && len(s.takes[c]) > 0:
		other := s.takes[c][0]
		s.takes[c] = s.takes[c][1:]
		other.saw = append(other.saw, fmt.Sprint("got", o.n))
		s.wake(other)
	case o.do == "send" && c == 1 && len(s.buffer[c]) < room:
		s.buffer[c] = append(s.buffer[c], o.n)
	case o.do == "send":
		g.value = o.n
		s.sends[c] = append(s.sends[c], g)
		return s.decide(Passes, g)
	case len(s.buffer[c]) > 0:
		see(fmt.Sprint("got", s.buffer[c][0]))
		s.buffer[c] = s.buffer[c][1:]
		if len(s.sends[c]) > 0 {
			s.buffer[c] = append(s.buffer[c], s.sends[c][0].value)
			s.wake(s.sends[c][0])
			s.sends[c] = s.sends[c][1:]
		}
	case len(s.sends[c]) > 0:
		see(fmt.Sprint("got", s.sends[c][0].value))
		s.wake(s.sends[c][0])
		s.sends[c] = s.sends[c][1:]
	default:
		s.takes[c] = append(s.takes[c], g)
		return s.decide(Passes, g)
	}
	return g
}

// outcome says what every goroutine has seen, and what is left. Goroutines are told apart by their bodies.
func (s *toyState) outcome() string {
	var all []string
	for _, g := range s.all {
		all = append(all, fmt.Sprintf("%s left %d", strings.Join(g.saw, " "), len(g.ops)))
	}
	slices.Sort(all)
	return fmt.Sprint(s.memory, s.run.Failed, all)
}

// random returns a program with a few goroutines that often use the same objects.
func random(r *rand.Rand) toy {
	workers := 2 + r.IntN(5)/4
	t := toy{bodies: make([][]op, workers+1)}
	waits := r.IntN(3) > 0
	if waits {
		t.bodies[0] = append(t.bodies[0], op{"add", 0, workers})
	}
	for w := 1; w <= workers; w++ {
		t.bodies[0] = append(t.bodies[0], op{"go", w, 0})
		for range 1 + r.IntN(5-workers) {
			t.bodies[w] = append(t.bodies[w], some(r, w)...)
		}
		if waits {
			t.bodies[w] = append(t.bodies[w], op{"done", 0, 0})
		}
	}
	if waits {
		t.bodies[0] = append(t.bodies[0], op{"wait", 0, 0})
	} else {
		t.bodies[0] = append(t.bodies[0], some(r, 7)...)
	}
	return t
}

func some(r *rand.Rand, w int) []op {
	x := r.IntN(4) / 3 // often the first one
	switch r.IntN(16) {
	case 0, 1:
		return []op{{"read", x, 0}}
	case 2:
		return []op{{"write", x, w}}
	case 3, 4, 5:
		return []op{{"append", x, w}}
	case 6, 7:
		return []op{{"lock", x, 0}, {"append", x, w}, {"unlock", x, 0}}
	case 8:
		return []op{{"lock", x, 0}, {"lock", 1 - x, 0}, {"unlock", 1 - x, 0}, {"unlock", x, 0}}
	case 9:
		return []op{{"try", x, 0}}
	case 10, 11:
		return []op{{"send", x, w}}
	case 12, 13:
		return []op{{"take", x, 0}}
	case 14:
		return []op{{"sleep", 0, 1 + r.IntN(2)}, {"read", x, 0}}
	}
	return []op{{"add", 1, 1}, {"yield", 0, 0}, {"done", 1, 0}, {"wait", 1, 0}}
}
