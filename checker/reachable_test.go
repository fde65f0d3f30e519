package checker_test

import (
	"testing"

	"gyre/checker"
	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// servedTale has rtr1#1 reachable through both controllers at 1 s, with the given value of reachable-within.
func servedTale(within sim.Duration) *tale {
	cfg := taleConfig()
	cfg.Params.ReachableWithin = within
	b := begin(&tale{c: checker.New(cfg)}).until(sim.Second)
	b.channel(rtr1, ctl2, true)
	b.bind(rtr2, db, 1)
	b.create(b.host(b.step, id(rtr2, 1), db, 0), id(rtr2, 1), db, 0)
	b.up()
	return b
}

// link adds a step at the given time in which rtr1's channel to a controller opens or closes.
func (b *tale) link(at sim.Duration, ctl sim.NodeID, on bool) {
	b.until(at).work(rtr1, b.step)
	b.channel(rtr1, ctl, on)
}

func TestOutageMayLastForExactlyTheLimit(t *testing.T) {
	for within, want := range map[sim.Duration]string{
		0:              "clients could not reach web for 1m0s, from 20.000s to the end, although no fault prevented it",
		5 * sim.Second: "clients could not reach web for 5s, from 20.000s to the end",
		2 * sim.Hour:   "clients could not reach web for 2h0m0s, from 20.000s to the end",
	} {
		b, limit := servedTale(within), within
		if within == 0 {
			limit = sim.Minute
		}
		b.until(20*sim.Second).remove(b.step, id(rtr1, 1), model.ByRouter)
		b.pass(limit)
		b.says(t, "reachable", Unknown, "settle too short: the run ends during an outage")
		b.pass(1)
		v := b.says(t, "reachable", Violated, want)
		equal(t, "verdict", []any{v.At, v.Length, v.Going, v.Subject},
			[]any{b.at - 1, limit + 1, true, Subject{Router: rtr1, Service: web}})
	}
}

func TestOutageOfAllClientsIsReportedWithItsShortestLength(t *testing.T) {
	for ctl2From, want := range map[sim.Duration]string{
		30 * sim.Second: "clients could not reach web for 10s, from 30.000s",
		35 * sim.Second: "clients that ask ctl1 could not reach web for 20s, from 20.000s",
	} {
		b := servedTale(5 * sim.Second)
		b.link(20*sim.Second, ctl1, false)
		b.link(ctl2From, ctl2, false)
		b.link(40*sim.Second, ctl1, true)
		b.channel(rtr1, ctl2, true)
		equal(t, "text", b.until(sim.Minute).says(t, "reachable", Violated, "").Text, want)
	}
}

func TestControllerMustReconnectWithinTheBound(t *testing.T) {
	const excused = ", but faults and the first start of the cluster do not count " +
		"(set reachable-within=1m judges that, too)"
	for _, within := range []sim.Duration{0, 2 * sim.Hour} {
		b := servedTale(within)
		b.link(20*sim.Second, ctl2, false)
		want, status := "settle too short: the run ends during an outage; the longest outage of a service took 2m0s", Unknown
		if within == 0 {
			want, status = want+" from 20.000s"+excused, Violated
		}
		equal(t, "text", b.until(140*sim.Second).says(t, "reachable", Unknown, "").Text, want)
		b.until(4*sim.Minute).says(t, "reachable", Unknown, "")
		b.until(5*sim.Minute).says(t, "reachable", status, "")
	}
}

// A router drops a controller that leaves the cluster, and only another controller can tell it of its return.
func TestRouterThatCannotLearnOfARejoinedControllerIsExcused(t *testing.T) {
	for knowsOther, want := range map[bool]Status{true: Violated, false: Holds} {
		b := servedTale(0)
		if !knowsOther {
			b.input(rtr1, 0, sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpDisconnect, Peer: ctl1}})
			b.channel(rtr1, ctl1, false)
		}
		b.note(ctl1, model.Msg{Kind: model.NoteLeader, Flags: model.On, Index: 1})
		b.member(ctl2, 0)
		b.link(20*sim.Second, ctl2, false)
		b.member(ctl2, model.On)
		b.until(2*sim.Hour).says(t, "reachable", want, "")
	}
}
