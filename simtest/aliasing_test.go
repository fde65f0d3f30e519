package simtest_test

import (
	"fmt"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/sim"
	"gyre/simtest"
)

type parcel struct {
	simtest.NoCanon
	rows []int
	data map[string]int
}

func TestChangeOfWhatWasSentOrSavedIsReportedAtItsCause(t *testing.T) {
	type process = simtest.Process[parcel]
	later := func(p *process, f func()) { p.After(sim.Second, f) }
	changes := func(_ *process, m parcel) { m.data["x"]++ }
	for name, c := range map[string]struct {
		send, receive func(*process, parcel)
		want          string
	}{
		"in the same step": {
			func(p *process, m parcel) { p.Datagram(2, m); m.rows[0]++ }, nil, "1s a changed a []int after a had sent it",
		},
		"after the delivery": {
			func(p *process, m parcel) { p.Datagram(2, m); later(p, func() { changes(p, m) }) }, nil,
			"2s a changed a map[string]int after a had sent it",
		},
		"on the disk": {
			func(p *process, m parcel) { p.Append(m); later(p, func() { changes(p, m) }) }, nil,
			"2s a changed a map[string]int after a had saved it",
		},
		"by one of two receivers": {
			func(p *process, m parcel) { p.Datagram(2, m); p.Datagram(3, m) }, changes, "1s5ms b changed",
		},
		"by the only receiver": {func(p *process, m parcel) { p.Datagram(2, m); later(p, func() {}) }, changes, ""},
		"after it has come back": {
			func(p *process, m parcel) { p.Datagram(2, m); later(p, func() { changes(p, m) }) },
			func(p *process, m parcel) { p.Datagram(1, m) }, "",
		},
		"beyond its length": {func(p *process, m parcel) { p.Datagram(2, parcel{rows: m.rows[:1]}); m.rows[1]++ }, nil, ""},
	} {
		f, err := simtest.Replay(simtest.Config{}, "", func(b *simtest.Bed[parcel]) {
			b.AddProcess("a", func(p *process) {
				later(p, func() { c.send(p, parcel{rows: []int{1, 2}, data: map[string]int{}}) })
			})
			for _, name := range []string{"b", "c"} {
				b.AddProcess(name, func(p *process) {
					if c.receive != nil {
						p.Receive = func(_ sim.NodeID, m parcel) { c.receive(p, m) }
					}
				})
			}
		})
		check.Must(t, err)
		got := ""
		if f != nil {
			got = fmt.Sprint(f.At, " ", f.Text)
		}
		expectFinding(t, name, got, c.want)
	}
}
