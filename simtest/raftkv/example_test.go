package raftkv_test

import (
	"fmt"

	"gyre/sim"
	"gyre/simtest"
	"gyre/simtest/raftkv"
)

// scale is a message of the test's own.
type scale struct{ replicas int }

func (s scale) Canon(c *sim.Canon) { c.Int("scale", int64(s.replicas)) }

// A user edits the store through a process of its own, and a worker follows with a watch.
func Example() {
	var seen []string
	finding, err := simtest.Replay(simtest.Config{}, "seed 1\n5s scale 2\n10s crash s3 for=10s\n12s scale 4",
		func(b *simtest.Bed[raftkv.Message]) {
			seen = nil
			store := raftkv.Add(b, "s1", "s2", "s3")
			user := b.AddProcess("user", func(p *simtest.Process[raftkv.Message]) {
				kv, wanted := store.Client(p), ""
				var write func()
				write = func() {
					kv.Put("replicas", wanted, func(_ raftkv.Response, err error) {
						if err != nil {
							p.After(sim.Second, write)
						}
					})
				}
				p.Receive = func(_ sim.NodeID, m raftkv.Message) {
					wanted = fmt.Sprint(m.Body.(scale).replicas)
					write()
				}
			})
			b.Op("scale", 5, func(n int) { b.Command(user, raftkv.Message{Body: scale{n}}) })
			b.AddProcess("worker", func(p *simtest.Process[raftkv.Message]) {
				store.Client(p).At("s3", "s1").Watch("replicas", 0, func(r raftkv.Response, err error) {
					for _, e := range r.Entries {
						seen = append(seen, e.Value)
					}
					if err != nil {
						seen = append(seen, err.Error())
					}
				})
			})
		})
	fmt.Printf("%q %v %v\n", seen, finding, err)
	// Output: ["2" "no answer in time" "4"] <nil> <nil>
}
