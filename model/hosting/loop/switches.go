package loop

import (
	"gyre/model"
	"gyre/model/hosting/core"
)

// The bugs of model.Catalogue that can be switched on in this registry, named for their effect.
const (
	bugOneIDPerService = model.B27
	bugNoReestablish   = model.B32
	bugNoSettleDelay   = model.B40
)

// The fixes of model.SuspectCures that can be switched on in this registry.
const (
	fixValidationOnlyAsks    model.Suspect = 4
	fixSaveIDs               model.Suspect = 6
	fixRefusedRemoveWaits    model.Suspect = 11
	fixRetryUnsentCreate     model.Suspect = 14
	fixResendLostCreates     model.Suspect = 15
	fixWakeRemovesOnConnect  model.Suspect = 30
	fixDelayRemoveAfterClose model.Suspect = 31
	fixCreateTimesOut        model.Suspect = 34
	fixComputeIDs            model.Suspect = 36
	fixAcceptLateRemoval     model.Suspect = 37
	fixRemoveWaitsForCreate  model.Suspect = 62
)

func (r *registry) has(s model.Switch) bool { return core.On(r.env, s) }

// applies reports whether a fix is on, and records that it acts: see model.Config.Applies.
func (r *registry) applies(fix model.Suspect) bool { return core.Applies(r.env, fix) }
