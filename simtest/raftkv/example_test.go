package raftkv_test

import (
	"fmt"

	"gyre/sim"
	"gyre/simtest"
	"gyre/simtest/raftkv"
)

// A user edits the store, and a worker follows with a watch.
func Example() {
	var seen []string
	finding, err := simtest.Replay(simtest.Config{}, "seed 1\n5s scale 2\n10s crash s3 for=10s\n12s scale 4",
		func(b *simtest.Bed[raftkv.Message]) {
			seen = nil
			store := raftkv.Add(b, "s1", "s2", "s3")
			store.Put("replicas", "1")
			b.Op("scale", 5, func(n int) { store.Put("replicas", fmt.Sprint(n)) })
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
	// Output: ["1" "2" "no answer in time" "4"] <nil> <nil>
}

// A job is a message of the test's own.
type job struct{ name string }

func (j job) Canon(c *sim.Canon) { c.Str("job", j.name) }

func ExampleMessage() {
	var stored string
	finding, err := simtest.Replay(simtest.Config{}, "seed 1", func(b *simtest.Bed[raftkv.Message]) {
		store := raftkv.Add(b, "s1", "s2", "s3")
		server := b.AddProcess("server", func(p *simtest.Process[raftkv.Message]) {
			kv := store.Client(p)
			p.Receive = func(_ sim.NodeID, m raftkv.Message) {
				kv.Put("job", m.Body.(job).name, func(raftkv.Response, error) { stored = store.Value("job") })
			}
		})
		b.AddProcess("sender", func(p *simtest.Process[raftkv.Message]) {
			p.After(sim.Second, func() { p.Datagram(server, raftkv.Message{Body: job{"backup"}}) })
		})
	})
	fmt.Println(stored, finding, err)
	// Output: backup <nil> <nil>
}
