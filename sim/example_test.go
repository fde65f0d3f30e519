package sim_test

import (
	"fmt"

	"gyre/sim"
)

// A ball is what the players of the example throw.
type ball int

func (b ball) Canon(c *sim.Canon) { c.Int("ball", int64(b)) }

// player throws a ball to its peer over a datagram link every second and prints what it catches.
type player struct {
	name   string
	peer   sim.NodeID
	thrown ball
}

func (p *player) Step(now sim.Time, in *sim.Input[ball], out *sim.Outbox[ball]) {
	switch in.Kind {
	case sim.Boot:
		out.Arm(1, sim.Second)
	case sim.Expire:
		p.thrown++
		out.Datagram(p.peer, p.thrown)
		out.Arm(1, sim.Second)
	case sim.Deliver:
		fmt.Printf("%-8v %s caught ball %d\n", now, p.name, in.Msg)
	}
}

func (p *player) Canon(c *sim.Canon) { c.Int("thrown", int64(p.thrown)) }

// Two nodes throw balls at each other. While the network is cut from ping to pong, pong catches nothing; ping
// still does.
func Example() {
	w := sim.New[ball](sim.Config{Seed: 7, Link: sim.Link{Latency: 10 * sim.Millisecond}})
	ping := w.AddHost("ping", nil, func(uint32) sim.Node[ball] { return &player{name: "ping", peer: 2} })
	pong := w.AddHost("pong", nil, func(uint32) sim.Node[ball] { return &player{name: "pong", peer: 1} })
	w.Start(ping)
	w.Start(pong)

	_ = w.RunUntil(sim.Time(1500 * sim.Millisecond))
	w.Cut(ping, pong)
	_ = w.RunUntil(sim.Time(2500 * sim.Millisecond))
	w.Mend(ping, pong)
	_ = w.RunUntil(sim.Time(3500 * sim.Millisecond))
	fmt.Println(w.Events(), "events")
	// Output:
	// 1s10ms   pong caught ball 1
	// 1s10ms   ping caught ball 1
	// 2s10ms   ping caught ball 2
	// 3s10ms   pong caught ball 3
	// 3s10ms   ping caught ball 3
	// 13 events
}

// scorer counts its starts on its disk.
type scorer struct{ starts ball }

func (s *scorer) Step(_ sim.Time, in *sim.Input[ball], out *sim.Outbox[ball]) {
	const file, slot = 1, 0
	if in.Kind == sim.Boot {
		saved, _ := in.Disk.Get(file, slot)
		s.starts = saved + 1
		out.Save(file, slot, s.starts)
		fmt.Println("start", s.starts)
	}
}

func (s *scorer) Canon(c *sim.Canon) { c.Int("starts", int64(s.starts)) }

// After a crash, the host gets a new node. Only what the old one has saved is left.
func ExampleWorld_Crash() {
	w := sim.New[ball](sim.Config{Seed: 7})
	host := w.AddHost("scorer", nil, func(uint32) sim.Node[ball] { return &scorer{} })
	w.Start(host)
	_ = w.RunUntil(sim.Time(sim.Second))

	w.Crash(host)
	w.Start(host)
	_ = w.RunUntil(sim.Time(2 * sim.Second))

	w.Crash(host)
	w.Wipe(host)
	w.Start(host)
	_ = w.RunUntil(sim.Time(3 * sim.Second))
	// Output:
	// start 1
	// start 2
	// start 1
}

// referee counts the balls that are thrown and caught.
type referee struct{ thrown, caught int }

func (r *referee) Event(sim.Time, sim.Outside) {}

func (r *referee) Effect(_ sim.Stamp, e *sim.Effect[ball]) {
	if e.Kind == sim.Datagram {
		r.thrown++
	}
}

func (r *referee) Input(_ sim.Stamp, in *sim.Input[ball]) {
	if in.Kind == sim.Deliver {
		r.caught++
	}
}

// An observer checks a run without a change to its nodes. This one notices that a cut link loses balls.
func ExampleObserver() {
	w := sim.New[ball](sim.Config{Seed: 7, Link: sim.Link{Latency: 10 * sim.Millisecond}})
	ping := w.AddHost("ping", nil, func(uint32) sim.Node[ball] { return &player{name: "ping", peer: 2} })
	pong := w.AddHost("pong", nil, func(uint32) sim.Node[ball] { return &player{name: "pong", peer: 1} })
	var r referee
	w.Observe(&r)
	w.Start(ping)
	w.Start(pong)

	w.Cut(ping, pong)
	_ = w.RunUntil(sim.Time(1500 * sim.Millisecond))
	fmt.Println(r.thrown, "thrown,", r.caught, "caught")
	// Output:
	// 1s10ms   ping caught ball 1
	// 2 thrown, 1 caught
}

// A node takes its random numbers from a named stream of the seed. The same seed and name give the same numbers,
// whatever is drawn from other streams.
func ExampleSeed_Stream() {
	seed := sim.Seed(7)
	backoff, other, again := seed.Stream("backoff"), seed.Stream("election"), seed.Stream("backoff")
	first := backoff.Next()
	fmt.Println(first == other.Next(), first == again.Next())
	// Output: false true
}
