package binds

import (
	"gyre/model"
	"gyre/model/hosting/core"
)

// The bugs of model.Catalogue that can be switched on in this registry, named for their effect.
const (
	bugLeaksInflightCreates = model.B10
	bugRemovesTwice         = model.B11
	bugIgnoresListenerID    = model.B15
	bugCloseClearsID        = model.B16
	bugIgnoresSessionIssuer = model.B22
	bugFirstRefusalEndsBind = model.B30
	bugAssumesNoRaces       = model.B31 // several checks for lost, late and reordered messages are missing
	bugMissesOldAnswerType  = model.B38
	bugRefusalEndsSession   = model.B47
)

// The fixes of model.SuspectCures that can be switched on in this registry.
const (
	fixValidationOnlyAsks   model.Suspect = 4
	fixRefusedRemoveWaits   model.Suspect = 11
	fixRetryUnsentCreate    model.Suspect = 14
	fixResendLostCreates    model.Suspect = 15
	fixSignalCongestion     model.Suspect = 27
	fixWakeRemovesOnConnect model.Suspect = 30
	fixCreateTimesOut       model.Suspect = 34
	fixAcceptLateRemoval    model.Suspect = 37
	fixCloseSilentBind      model.Suspect = 51
	fixAvoidRefusals        model.Suspect = 52
	fixRemoveRefusedRow     model.Suspect = 53
	fixConfirmValidatedBind model.Suspect = 57
	fixReconcileCreate      model.Suspect = 61
	fixRemoveWaitsForCreate model.Suspect = 62
	fixUnusableTerminators  model.Suspect = 63
	fixBackOff              model.Suspect = 64
	fixRemoveWithoutTimeout model.Suspect = 66
	fixResendLostRemoves    model.Suspect = 67
	fixFollowerWritesUpdate model.Suspect = 32
	fixRecordUpdates        model.Suspect = 73
	fixTakeoverBringsValues model.Suspect = 74
	fixReportRowValues      model.Suspect = 78
	fixForgetLostCreate     model.Suspect = 79
	fixPassOverUnsent       model.Suspect = 83
)

func (r *registry) has(s model.Switch) bool { return core.On(r.env, s) }

// applies reports whether a fix is on, and records that it acts: see model.Config.Applies.
func (r *registry) applies(fix model.Suspect) bool { return core.Applies(r.env, fix) }
