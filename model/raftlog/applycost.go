package raftlog

import (
	"gyre/model"
	"gyre/sim"
)

// Hurry removes Params.ApplyCost from the apply timers among the effects of a member's step. An entry is still
// applied in a step of its own, and is still delayed by SetLag.
func Hurry(effects []sim.Effect[model.Msg], p *model.Params) {
	for i := range effects {
		if e := &effects[i]; e.Kind == sim.Arm && e.Timer == timerApply {
			e.After = max(0, e.After-p.ApplyCost)
		}
	}
}
