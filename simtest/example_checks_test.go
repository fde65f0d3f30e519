package simtest_test

import (
	"fmt"
	"log"
	"net/http"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

// Test runs the system that shop builds (see the example of the package) with 100 seeds. It fails the test if a check
// fails, and saves the shrunk scenario in testdata/simtest.
func ExampleTest() {
	var t *testing.T // the argument of your test
	simtest.Test(t, simtest.Config{}, shop(true))
}

// The hosts run the program in the test's directory, as "serve". The test reaches them by name.
func ExampleTestPrograms() {
	var t *testing.T // the argument of your test
	simtest.TestPrograms(t, simtest.Config{}, "host n1,n2,n3 runs . serve", func(k *simtest.Cluster) {
		k.Eventually("n1 answers", func() error {
			response, err := http.Get("http://n1:8080/")
			if err != nil {
				return err
			}
			return response.Body.Close()
		})
	})
}

// Replay runs one scenario, such as that of a finding.
func ExampleReplay() {
	const slowLink = `
		0s slow till->bank by=1s for=10ms
		0s pay 0`
	finding, err := simtest.Replay(simtest.Config{}, slowLink, shop(false))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(finding.Property+":", finding.Text)
	// Output: nobody pays twice: paid 2 times, asked for 1
}

// amount is the only message of the examples below.
type amount int

func (a amount) Canon(c *sim.Canon) { c.Int("amount", int64(a)) }

// Two autoscalers that want different numbers of replicas undo each other's work for ever.
func ExampleBed_Stable() {
	report := simtest.Run(simtest.Config{Seeds: 1}, func(b *simtest.Bed[amount]) {
		var replicas amount
		api := b.AddProcess("api", func(p *simtest.Process[amount]) {
			p.Receive = func(_ sim.NodeID, wanted amount) { replicas = wanted }
		})
		autoscaler := func(wanted amount) func(*simtest.Process[amount]) {
			return func(p *simtest.Process[amount]) { p.Every(sim.Second, func() { p.Datagram(api, wanted) }) }
		}
		b.AddProcess("by-load", autoscaler(3))
		b.AddProcess("by-cost", autoscaler(2))
		b.Stable("the replicas", func() (value, wanted any) { return replicas, nil })
	})
	fmt.Println("failed:", report.Finding.Property)
	// Output: failed: the replicas
}

// A server that keeps its value only in memory loses an acknowledged write when it crashes.
func ExampleBed_Linearizable() {
	const get amount = 0 // Any other message is a value to put.
	report := simtest.Run(simtest.Config{Faults: []string{"crash"}}, func(b *simtest.Bed[amount]) {
		history := b.Linearizable(simtest.Register())
		server := b.AddProcess("server", func(p *simtest.Process[amount]) {
			var stored amount
			p.Serve = func(_ sim.NodeID, m amount, reply func(amount)) {
				if m != get {
					stored = m
				}
				reply(stored)
			}
		})
		b.AddProcess("client", func(p *simtest.Process[amount]) {
			request := func(m amount, call *simtest.Call) {
				p.Request(server, m, sim.Second, func(reply amount, ok bool) {
					if ok { // After a timeout, the call stays unfinished.
						call.Return(reply)
					}
				})
			}
			request(1, history.Call("alice", "put", 1))
			p.Every(5*sim.Second, func() { request(get, history.Call("alice", "get")) })
		})
	})
	fmt.Println("failed:", report.Finding.Property, "after a", report.Finding.Plan.Steps[0].Verb)
	// Output: failed: linearizable after a crash
}
