package linear

import (
	"testing"

	"gyre/internal/testkit/check"
	"gyre/model"
	"gyre/sim"
)

func TestLifeCycleSpecification(t *testing.T) {
	ops := map[rune]Op{'!': {Act: Cause}, '+': {Act: Create}, 'u': {Act: Create, wasUnderWay: true}, '-': {Act: Remove}}
	// Only the last delete of each history is illegal.
	for _, history := range []string{"+-", "!+-+-", "+!-+-+-", "++!--+-+-", "!u-+-+-", "!!!!+-+-", "+!-!+-+-"} {
		var s state
		for i, letter := range history {
			var isLegal bool
			isLegal, s = lifeCycleStep(s, new(ops[letter]), Ordered)
			check.Equal(t, history[:i+1], isLegal, i < len(history)-1)
		}
	}
}

func TestOnlyALongWaitDuringAFaultIsACause(t *testing.T) {
	for name, c := range map[string]struct {
		waited                         sim.Duration
		hasFault, isConfirmed, isCause bool
	}{
		"timeout":   {waited: 61 * sim.Second, hasFault: true, isCause: true},
		"impatient": {waited: 59 * sim.Second, hasFault: true},
		"no fault":  {waited: 61 * sim.Second},
		"confirmed": {waited: 61 * sim.Second, hasFault: true, isConfirmed: true},
	} {
		j := &Judge{timeouts: timeouts{unconfirmed: map[bind]*wait{}, givenUp: map[bind]model.ServiceID{}}}
		j.WatchFaults(func() bool { return c.hasFault })
		j.timeouts.sent(0, 0, &model.Msg{Kind: model.SDKBind, Service: 1})
		j.bindMessageArrived(2, &sim.Input[model.Msg]{Msg: model.Msg{Kind: model.SDKBind}})
		if c.isConfirmed {
			j.bindMessageArrived(1, &sim.Input[model.Msg]{Msg: model.Msg{Kind: model.SDKBindSuccess}})
		}
		unbind := model.Msg{Kind: model.SDKUnbind}
		j.timeouts.sent(sim.Time(c.waited), 0, &unbind)
		j.bindMessageArrived(2, &sim.Input[model.Msg]{Msg: unbind})
		check.Equal(t, name, j.causes.latest(1).At > 0, c.isCause)
	}
}
