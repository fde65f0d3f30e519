package cluster

import (
	"strings"
	"testing"

	"gyre/model"
	"gyre/sim"
)

func TestPolicyIsWrittenOnlyIfItChangesSomething(t *testing.T) {
	newRig(t).follow(`
		allow rtr1  => is allowed to host it
		deny rtr1   => ctl1 deny
		deny rtr1   => is not allowed to host it
		toggle rtr1 => ctl1 unbind
		retire rtr1 => does not host it
		toggle rtr1 => ctl1 allow, ctl1 bind 2
		bind rtr1   => ctl1 bind 1
		drain rtr1  => has precedences in ziti-gossip only`)
}

func TestBindsWaitForTheTunnelerFlag(t *testing.T) {
	newRig(t).follow(`
		tunneler-on rtr1  => has the tunneler flag
		tunneler-off rtr1 => ctl1 drop-identity, ctl1 unbind
		tunneler-off rtr1 => has no tunneler flag
		unbind rtr1
		host rtr1         => ctl1 allow
		tunneler-on rtr1  => ctl1 make-identity, ctl1 bind 1
		unbind rtr1       => ctl1 unbind`)
}

func TestMembershipAndLeadership(t *testing.T) {
	r := newRig(t)
	r.follow(`
		transfer ctl2
		start ctl3          => is a spare (write join)
		restart ctl3        => is a spare (write join)
		leave ctl3          => is no member
		elect ctl3          => is down
		lookup ctl3         => is down
		call ctl3           => is down
		snapshot ctl3       => is down
		lag ctl3
		read-only           => ctl1 read-only on, ctl2 read-only on
		join ctl2           => is a voting member
		join ctl3 non-voter => ctl1 member ctl3 on non-voter
		join ctl3 non-voter => is a member without a vote
		join ctl3           => ctl1 member ctl3 on
		leave ctl3          => ctl1 member ctl3`)
	expect(t, "skipped", r.skipped(), "1s transfer: nobody leads")
	r.lead(ctl2, 1)
	r.follow(`
		elect ctl2    => leads
		elect ctl1    => ctl1 elect
		transfer ctl2 => leads
		transfer ctl3 => is no member
		transfer ctl1 => ctl2 transfer ctl1
		transfer      => ctl2 transfer
		join ctl3     => ctl2 member ctl3 on`)
}

func TestProgramListensAgainOnlyIfItsListenerIsGone(t *testing.T) {
	r := newRig(t)
	open := model.Msg{Kind: model.NoteListener, Flags: model.On}
	for _, gone := range []model.Msg{{Kind: open.Kind}, {Kind: open.Kind, Flags: model.On, Code: model.NotFound}} {
		r.note(sdk1, gone)
		r.follow("listen sdk1 => sdk1 bind")
		r.note(sdk1, open)
		r.follow("listen sdk1 => listens")
	}
	r.follow(`
		rebind sdk1 => sdk1 unbind, sdk1 bind
		crash sdk1
		listen sdk1 => is down`)
}

func TestFailedCallIsReportedInOpenZitisWords(t *testing.T) {
	for code, want := range map[model.Code]string{
		model.OK: "", model.NoChannel: "1s call: service has no online terminators",
		model.NotFound: "1s call: service has no terminators", model.Failed: "1s call: invalid terminator",
	} {
		r := newRig(t)
		r.code = code
		r.do("call ctl1")
		expect(t, "skipped", r.skipped(), want)
	}
}

// At 1 s one terminator is bound instead of two, at 2 s none, and at 3 s the service is denied.
func TestRestoreRevertsThePoliciesThatChangedSinceTheBackup(t *testing.T) {
	deletes := "ctl1 " + model.DeleteTerms.String()
	for _, c := range []struct {
		backup sim.Duration
		copied bool
		want   string
	}{
		{sim.Second - 1, false, "ctl1 bind 2, " + deletes + ", ctl1 allow"},
		{sim.Second, true, "ctl1 bind 1 copied, " + deletes + ", ctl1 allow copied"},
		{2 * sim.Second, false, "ctl1 allow, " + deletes},
		{3 * sim.Second, false, deletes},
	} {
		r := newRig(t)
		for _, d := range []string{"bind rtr1", "unbind rtr1", "deny rtr1", "crash ctl2"} {
			r.do(d)
		}
		now := sim.Duration(r.Now())
		r.restore(now-c.backup, c.copied)
		expect(t, "writes", r.run(sim.Minute), c.want)
		expect(t, "starts of ctl1 and ctl2", [...]uint32{r.Life(ctl1), r.Life(ctl2)}, [...]uint32{2, 1})
	}
}

func TestSettleMovesAllControllersToTheNewestReleaseOfAMember(t *testing.T) {
	for _, c := range []struct {
		directives []string
		want       model.Release
	}{
		{[]string{"upgrade ctl2 ziti-2.1.0"}, model.Ziti210},
		{[]string{"upgrade ctl2 ziti-2.1.0", "leave ctl2"}, model.Ziti118},
		{[]string{"upgrade ctl1 ziti-1.0.0"}, model.Ziti118},
		{[]string{"upgrade ctl1 ziti-1.0.0", "upgrade ctl2 ziti-1.0.0"}, model.Ziti100},
	} {
		r := newRig(t)
		for _, d := range c.directives {
			r.do(d)
			r.Start(ctl1)
			r.Start(ctl2)
		}
		before, life := r.Running(ctl1).Release, r.Life(ctl1)
		r.Settle()
		r.run(sim.Second)
		for id := ctl1; id <= spare; id++ {
			expect(t, strings.Join(c.directives, ", "), r.Running(id).Release, c.want)
		}
		expect(t, "ctl1 is restarted", r.Life(ctl1) > life, before != c.want)
	}
}

func TestEveryLastingFaultStatesItsEffects(t *testing.T) {
	for _, r := range Directives() {
		if isFault := r.End != nil || r.Starts; isFault && r.Effects == 0 {
			t.Errorf("%s has no Effects, so generators and verdicts would overlook it", r.Usage.Verb())
		}
	}
}
