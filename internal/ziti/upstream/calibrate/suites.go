package calibrate

import "gyre/model"

// suite is code that was recorded.
type suite struct {
	name    string
	release model.Release
	// legacy marks a release up to ziti-1.1.8, where a terminator has a created flag instead of a state machine.
	legacy         bool
	sdk            bool     // the registry of SDKs was recorded
	alwaysRecorded []string // kinds of which every event was recorded, whether there is one in the file or not
}

// suites lists the recorded versions of OpenZiti's code for which the model has a counterpart.
func suites() []suite {
	// These are the kinds of events that recordings always include, for current and for legacy code.
	current := []string{
		createSent, removeSent, state, "limiter-expired", "create-not-sent", "remove-failed", "ctrl-event", "give-up",
	}
	legacy := []string{createSent, removeSent, state, "give-up"}
	return []suite{
		{name: "tunnel-HEAD", release: model.Ziti210, alwaysRecorded: append(current, "reestablish-begin")},
		{name: "sdk-hosted-HEAD", release: model.Ziti210, sdk: true, alwaysRecorded: append(current, "to-sdk")},
		{name: "tunnel-V2-094542732", release: model.Ziti118, legacy: true, alwaysRecorded: legacy},
		{name: "tunnel-1.0.0", release: model.Ziti100, legacy: true, alwaysRecorded: legacy},
	}
}

func suiteOf(name string) (suite, bool) {
	for _, s := range suites() {
		if s.name == name {
			return s, true
		}
	}
	return suite{}, false
}

// reasons are what OpenZiti says of a change of state, and what the model does. The first of a code is what we say.
var reasons = []struct {
	words string
	code  model.Code
}{
	{"host called", model.WhyHost},
	{"create notification received", model.WhyCreated},
	{"validation message received", model.WhyValidated},
	{"reconnecting", model.WhyReestablish},
	{"reconnecting", model.WhyReconnect},
	{"close called", model.WhyClose},
	{"controller delete success", model.WhyRemoved},

	{"bind", model.WhyBind},
	{"unbind successful", model.WhyUnbind},
	{"channel closed", model.WhyChannel},
	{"sdk connection is closed", model.WhyChannel},
	{"post-create inspect: channel closed", model.WhyChannel},
	{"duplicate terminator", model.WhyDuplicate},
	{"replacing existing terminator", model.WhyReplacing},
	{"newer terminator found for listener id", model.WhyNewer},
	{"stale bind, existing bind is newer", model.WhyStaleBind},
	{"re-establishing after delete/create race", model.WhyRace},
	{"post-create inspect timed out", model.WhyNoAnswer},
	{"post-create inspect: terminator sdk state invalid", model.WhyNotListening},
	{"query to sdk indicated terminator is invalid", model.WhyNotListening},
}

// canonicalReason returns the standard wording for why a terminator changed its state, so that recordings and the model
// can be compared. The reason is given by OpenZiti's words or, if those are not in the table reasons, by the model's
// code. Several wordings may share a code, and the first in the table is the standard one. The result is empty if the
// reason is unknown.
func canonicalReason(words string, code model.Code) string {
	for _, r := range reasons {
		if r.words == words {
			code = r.code
		}
	}
	for _, r := range reasons {
		if r.code == code {
			return r.words
		}
	}
	return ""
}

var stateNames = map[model.State]string{
	model.Absent: "new", model.Establishing: "establishing", model.Established: "established", model.Deleting: "deleting",
}

// succeededRequest returns the kind of the request that must have succeeded for a state to change so.
func (e *Event) succeededRequest() string {
	switch {
	case e.Event != state:
	case e.What == "created", e.Why == "create notification received":
		return toCreate
	case e.Why == "controller delete success":
		return toRemove
	}
	return ""
}
