package rawnode

import (
	"fmt"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

// packet is what the simulator carries: a message, or a record on a disk.
type packet struct {
	Message
	Record
}

func (p packet) Canon(c *sim.Canon) { c.Str("", p.String()) }

type env struct{ *simtest.Process[packet] }

func (e env) Send(to uint64, m Message) { e.Datagram(sim.NodeID(to), packet{Message: m}) }
func (e env) Append(r Record)           { e.Process.Append(packet{Record: r}) }

func TestStore(t *testing.T) {
	servers, clients := []uint64{1, 2, 3}, []string{"alice", "bob", "carol"}
	config := simtest.Config{Immune: clients, Span: 20 * sim.Second, Settle: 15 * sim.Second, Events: 50_000}
	simtest.Test(t, config, func(b *simtest.Bed[packet]) {
		history := b.Linearizable(simtest.Map())
		for _, id := range servers {
			b.AddProcess(fmt.Sprint("n", id), func(p *simtest.Process[packet]) {
				var wal []Record
				for _, saved := range p.Log() {
					wal = append(wal, saved.Record)
				}
				s := NewServer(env{p}, id, servers, wal)
				p.Receive = func(_ sim.NodeID, m packet) { s.Receive(m.Message) }
				p.Every(100*sim.Millisecond, s.Tick)
			})
		}
		for _, name := range clients {
			c, rng := &Client{Servers: servers}, b.Seed.Stream(name)
			c.ID = uint64(b.AddProcess(name, func(p *simtest.Process[packet]) {
				c.Env, p.Receive = env{p}, func(_ sim.NodeID, m packet) { c.Receive(m.Message) }
				p.Every(100*sim.Millisecond, func() {
					c.Tick()
					if c.Idle() && b.Now() < sim.Time(config.Span) && rng.Chance(1, 3) {
						op, key, value := "get", []string{"x", "list"}[rng.Below(2)], ""
						if rng.Chance(1, 2) {
							op, value = map[string]string{"x": "put", "list": "append"}[key], fmt.Sprint(name, c.request.Seq, ";")
						}
						call := history.Call(name, op, key, value)
						c.Do(op, key, value, func(result string) { call.Return(result) })
					}
				})
			}))
		}
		b.At(sim.Time(config.Span), "the clients stop", func() {})
		b.Eventually("every request is answered", history.Finished)
	})
}
