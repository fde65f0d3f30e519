package router

import "gyre/model"

// The bugs of model.Catalogue that can be switched on in a router, named for their effect.
const (
	bugFullStateLooksChanged = model.B05
	bugPrefersDeadController = model.B21
	bugIgnoresSessionIssuer  = model.B22
	bugDeniesWhileStarting   = model.B25
	bugReaderSleeps          = model.B33
	bugAcceptsOldLease       = model.B34
	bugIgnoresNewIdentity    = model.B35
	bugMissesLostChanges     = model.B36
	bugModelSwapDeadlocks    = model.B37
	bugNeverRedials          = model.B43
	bugNoReconnectEvent      = model.B44
	bugKeepsSilentChannel    = model.B45
	bugExitsAtStartupCheck   = model.B46
	bugValidatesSessions     = model.B47
	bugIgnoresAccessList     = model.B48
	bugOneRefusalShrinks     = model.B49
	bugHearsDisconnectLate   = model.B56
)

// fixOrdersEvents is upstream's fix of B56, which came after ziti-2.1.0.
const fixOrdersEvents = model.OrderedEvents

// The proposed fixes of model.SuspectCures that can be switched on in a router.
const (
	fixAvoidUnreachableLeader  model.Suspect = 1
	fixSaveIDs                 model.Suspect = 6
	fixNotifyWhenConnected     model.Suspect = 16
	fixComputeIDs              model.Suspect = 36
	fixReopenWindow            model.Suspect = 38
	fixAvoidRefusingController model.Suspect = 52
	fixRevokeOnlyOwn           model.Suspect = 55
	fixCreateKeepsHealth       model.Suspect = 75
	fixReportRowValues         model.Suspect = 78
	fixWaitForSlowLink         model.Suspect = 85
)

func (r *Router) has(s model.Switch) bool { return r.cfg.On(s) }

// applies reports whether a fix is on, and records that it acts: see model.Config.Applies.
func (r *Router) applies(fix model.Suspect) bool { return r.cfg.Applies(fix) }
