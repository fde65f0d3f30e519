package controller

import "gyre/model"

// The bugs of model.Catalogue that can be switched on in a controller, named for their effect.
const (
	bugAPISessionExpires     = model.B03
	bugFullStateLooksChanged = model.B05
	bugRenewalSendsFullState = model.B06
	bugNoReplayOfOldChanges  = model.B07
	bugRemovePanics          = model.B12
	bugDuplicateCreateFails  = model.B13
	bugNoValidation          = model.B18
	bugIgnoresMarker         = model.B19
	bugFollowerSendsNoCheck  = model.B20
	bugOnlyLeaderValidates   = model.B23
	bugSkipsUnappliedRemove  = model.B24
	bugFollowerConfirmsRow   = model.B26
	bugSerialForwards        = model.B29
	bugRefusalUnanswered     = model.B30
	bugLeaderlessFails       = model.B39
	bugNoOwnerCheck          = model.B41
	bugConfusesConnections   = model.B42
	bugKeepsSilentChannel    = model.B45
	bugStartDeletesSessions  = model.B47
	bugListsFirstTenRouters  = model.B53
	bugReturnsUnstoredToken  = model.B54
	bugOldTokenMalformed     = model.B55
	bugStampsLogEnd          = model.B57
)

// The proposed fixes of model.SuspectCures that can be switched on in a controller.
const (
	fixTellOfDeletes        model.Suspect = 3
	fixValidateOnElection   model.Suspect = 5
	fixSaveIDs              model.Suspect = 6
	fixRetryTransientErrors model.Suspect = 9
	fixFailedWriteFails     model.Suspect = 12
	fixRetryUnknownService  model.Suspect = 19
	fixKeepLiveConnection   model.Suspect = 24
	fixFollowerWritesUpdate model.Suspect = 32
	fixRetryDeniedCreate    model.Suspect = 33
	fixCreateTimesOut       model.Suspect = 34
	fixLeaderCatchesUp      model.Suspect = 35
	fixComputeIDs           model.Suspect = 36
	fixAcceptLateRemoval    model.Suspect = 37
	fixListOfflineRouters   model.Suspect = 40
	fixConfirmThroughLog    model.Suspect = 42
	fixFollowersValidate    model.Suspect = 43
	fixDropExpiredForwards  model.Suspect = 45
	fixRefuseWhenRemoved    model.Suspect = 47
	fixNoStaleRefusal       model.Suspect = 54
	fixWaitForSlowLeader    model.Suspect = 56
	fixBarrier              model.Suspect = 65
	fixRemoveWithoutTimeout model.Suspect = 66
	fixCreateIfGone         model.Suspect = 68
	fixConfirmWhileReadOnly model.Suspect = 69
	fixTakeoverBringsValues model.Suspect = 74
	fixCreateSetsValues     model.Suspect = 77
	fixReportRowValues      model.Suspect = 78
	fixAwaitDuplicate       model.Suspect = 81
	fixWaitForSlowLink      model.Suspect = 85
)

func (c *controller) has(s model.Switch) bool { return c.cfg.On(s) }

// applies reports whether a fix is on, and records that it acts: see model.Config.Applies.
func (c *controller) applies(fix model.Suspect) bool { return c.cfg.Applies(fix) }
