package simtest_test

import (
	"errors"
	"fmt"

	"gyre/sim"
	"gyre/simtest"
)

// note is a message between a till and a bank: pay this, or paid.
type note struct {
	id   uint64
	paid bool
}

func (n note) Canon(c *sim.Canon) {
	c.Int("payment", int64(n.id))
	c.Flag("paid", n.paid)
}

// till makes one payment for each command, one after the other. If it gets no answer within a second, it asks again.
type till struct {
	bank       sim.NodeID
	done, want uint64 // numbers of payments
}

func (t *till) Step(_ sim.Time, in *sim.Input[note], out *sim.Outbox[note]) {
	switch {
	case in.Kind == sim.Command:
		t.want++
		if t.want > t.done+1 {
			return // a payment is under way
		}
	case in.Kind == sim.Deliver && in.Msg.id == t.done+1:
		t.done++
	case in.Kind != sim.Expire:
		return
	}
	out.Disarm(1)
	if t.done < t.want {
		out.Datagram(t.bank, note{id: t.done + 1})
		out.Arm(1, sim.Second)
	}
}

func (t *till) Canon(c *sim.Canon) {
	c.Int("done", int64(t.done))
	c.Int("want", int64(t.want))
}

// bank makes the payments that it is asked for. If it is idempotent, it makes each only once.
type bank struct {
	idempotent bool
	last, sum  uint64
}

func (k *bank) Step(_ sim.Time, in *sim.Input[note], out *sim.Outbox[note]) {
	if in.Kind != sim.Deliver {
		return
	}
	if !k.idempotent || in.Msg.id > k.last {
		k.sum, k.last = k.sum+1, in.Msg.id
	}
	out.Datagram(in.From, note{id: in.Msg.id, paid: true})
}

func (k *bank) Canon(c *sim.Canon) {
	c.Int("sum", int64(k.sum))
	c.Int("last", int64(k.last))
}

// shop builds a world with a till, a bank and customers, and its checks.
func shop(idempotent bool) func(b *simtest.Bed[note]) {
	return func(b *simtest.Bed[note]) {
		asked := uint64(0)
		k := &bank{idempotent: idempotent}
		server := b.AddHost("bank", nil, func(uint32) sim.Node[note] { return k })
		client := b.AddHost("till", nil, func(uint32) sim.Node[note] { return &till{bank: server} })
		b.Op("pay", 1, func(int) {
			asked++
			b.Command(client, note{})
		})
		b.Always("nobody pays twice", func() error {
			if k.sum > asked {
				return fmt.Errorf("paid %d times, asked for %d", k.sum, asked)
			}
			return nil
		})
		b.Eventually("everything is paid", func() error {
			if k.sum != asked {
				return errors.New("not everything is paid")
			}
			return nil
		})
	}
}

// A till asks again when it hears nothing, and a bank that does not know a payment from its repetition pays twice. The
// finding is the shortest story of it: one payment on a slow link.
func Example() {
	c := simtest.Config{Faults: []string{"slow", "cut"}, Tail: 8}
	r := simtest.Run(c, shop(false))
	fmt.Print(r.Finding)

	r = simtest.Run(c, shop(true))
	fmt.Println("with the remedy:", r.Finding == nil)
	// Output:
	// seed 3, nobody pays twice (single event): paid 2 times, asked for 1
	// at 1.005s, event 6; 4 directives shrunk to 2 in 43 runs
	//
	//     seed 3
	//     0s       slow till->bank by=1s for=10ms
	//     0s       pay 0
	//
	// Each of these steps causes the next, and the failure shows after the last:
	//   0s  till         payment=0
	//   1s  till         timer at example_test.go:43
	//   1s  till > bank  payment=1
	//
	// # < received  > sent  ~ changed  = saved  x refused  ! from outside  . timers and tasks
	//     0.000s  till  > payment=1                                         to bank
	//     0.010s  till  ! slow off                                          to bank
	//     1.000s  till  . timer at example_test.go:43
	//     1.000s  till  > payment=1                                         to bank
	//     1.005s  bank  < payment=1                                         from till
	//     1.005s  bank  > payment=1 paid                                    to till
	//     1.005s  bank  < payment=1                                         from till
	//     1.005s  bank  > payment=1 paid                                    to till
	// with the remedy: true
}
