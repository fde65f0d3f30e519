package cluster

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

var hostedWeb = subject{web, rtr1}

func TestRefusedWriteIsRepeatedAtTheLeaderAndTheOthersInTurn(t *testing.T) {
	r := newRig(t)
	r.do("join ctl3")
	r.lead(spare, 1)
	r.code = model.Leaderless
	r.retire(hostedWeb)
	expect(t, "first attempts", r.run(3*retryEvery), "ctl3 unbind, ctl2 unbind, ctl3 unbind, ctl1 unbind")
	r.Pause(spare)
	r.Crash(ctl1)
	expect(t, "with one paused and one down", r.run(2*retryEvery), "ctl2 unbind, ctl2 unbind")
	r.code = model.WaitIndexTimeout
	expect(t, "once it is written", r.run(sim.Hour), "ctl2 unbind")
	expect(t, "skipped", r.skipped(), "")
}

func TestWriteThatIsGivenUpLeavesThePolicyUncertain(t *testing.T) {
	for code, want := range map[model.Code]string{
		model.AccessDenied: "1s unbind: " + model.AccessDenied.String(),
		model.Busy:         "1m1s500ms unbind: given up after 1m (" + model.Busy.String() + ")",
		model.None:         "1m7s unbind: given up after 1m",
	} {
		r := newRig(t)
		r.code = code
		r.retire(hostedWeb)
		r.run(sim.Hour)
		expect(t, "skipped", r.skipped(), want)
		r.code = model.OK
		r.follow(`
			retire rtr1 => ctl1 unbind
			allow rtr1  => ctl1 allow`)
	}
}

func TestUnansweredWriteIsRepeatedWhenItCountsAsLost(t *testing.T) {
	for name, c := range map[string]struct {
		fault func(r *rig)
		after sim.Duration
	}{
		"silence": {func(*rig) {}, ReplyPatience},
		"crash":   {func(r *rig) { r.Crash(ctl1) }, retryEvery},
		"restart": {func(r *rig) { r.Crash(ctl1); r.Start(ctl1) }, retryEvery},
	} {
		r := newRig(t)
		r.code = model.None
		r.host(hostedWeb, 1)
		expect(t, name+", first attempt", r.run(1), "ctl1 allow")
		c.fault(r)
		expect(t, name+", too early", r.run(c.after-2), "")
		expect(t, name, r.run(1), "ctl2 allow")
	}
}

func TestWriteWaitsForAController(t *testing.T) {
	r := newRig(t)
	r.follow(`
		crash ctl1
		crash ctl2
		retire rtr1
		start ctl2 => ctl2 unbind`)
}
