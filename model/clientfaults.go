package model

import (
	"cmp"

	"gyre/internal/zitibase/facts"
)

// ClientFault is a known fault of some versions of a client. Each switches one rule of the client in package sdk.
type ClientFault uint8

// String returns the fault's name, as in binds-once.
func (f ClientFault) String() string { return rowOf(f).Name }

// Faults of clients.
const (
	BindsOnce ClientFault = iota
	NoLogin
	KeepsDeadSession
	LogsInAfterErrors
	LosesRouters
	WaitsADay
	BindsForEver
	IgnoresHints
	WaitsLong
	KeepsUnconfirmed
	LeavesLateBinds
	MissesServices
	GivesUpEarly
	AnswersOldWay
	AsksOnce
	KeepsOldChannel
	LoginHangs
	DropsUnlisted
	ForgetsRefused
	KeepsToken
	HostsTwice
	NeverReturns
	CountsChannels
	KeepsFirstLogin
	LegacyLoginHangs
	KeepsResetConnection
	HangsWithoutControllers
	ForgetsUpdates
	RenewsLate
)

// ClientVersions are versions of a client: from the first up to the one that fixes the fault, or "" if none does.
type ClientVersions struct{ Client, From, Fixed string }

// ClientFaultInfo describes a fault of a client.
type ClientFaultInfo struct {
	Fault     ClientFault
	ID        string // binds-for-ever
	Issue     string
	In        []ClientVersions
	Versions  string // that have it, and that fix it, in words
	What      string // what the client does, in one sentence
	Predicted bool   // read in the code; nobody has reported it
	Lacking   bool   // it is not simulated, or only supposed
}

// ClientCatalogue returns the known bugs of OpenZiti's SDKs and tunnelers, with each bug's issue and affected
// versions filled in from package facts.
func ClientCatalogue() []ClientFaultInfo {
	var rows []ClientFaultInfo
	all := facts.All()
	for _, s := range clientBugs() {
		row := ClientFaultInfo{Fault: s.Switch.(ClientFault), ID: s.Name, What: s.What, Lacking: s.lacking}
		for _, fact := range all {
			if fact.ID != row.ID {
				continue
			}
			// A bug without an issue was found by reading the code, and is only predicted.
			row.Issue, row.Predicted, row.Versions = fact.Issue, fact.Issue == "none", fact.Versions()
			// Pair each range of affected versions with the version that ends it, if there is one.
			for k, span := range fact.Ranges {
				versions := ClientVersions{Client: fact.In, From: cmp.Or(span.First, "v0.0.0")}
				if k < len(fact.Fixed) {
					versions.Fixed = fact.Fixed[k]
				}
				row.In = append(row.In, versions)
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// clientBugs returns the rows of the known bugs of clients. Package facts has their issues and versions, under their
// names.
func clientBugs() []SwitchInfo {
	return []SwitchInfo{
		{Switch: BindsOnce, Name: "binds-once", What: "binds when it starts, and never again after a router was lost"},
		{Switch: NoLogin, Name: "no-login",
			What: "does not log in again when the controller says that its API session has ended"},
		{Switch: KeepsDeadSession, Name: "keeps-dead-session", What: "does not ask about its session when a bind fails"},
		{Switch: LogsInAfterErrors, Name: "logs-in-after-errors",
			What: "gives its API session up after any error of a controller, and closes all its channels"},
		{Switch: LosesRouters, Name: "loses-routers",
			What: "finds no routers in the answer when it asks about a signed session again"},
		{Switch: WaitsADay, Name: "waits-a-day",
			What: "renews an API session that has ended for up to a day before it logs in again"},
		{Switch: BindsForEver, Name: "binds-for-ever", What: "goes on binding a service that is gone, without a pause"},
		{Switch: IgnoresHints, Name: "ignores-hints", What: "does not hear why a router ends a bind"},
		{Switch: WaitsLong, Name: "waits-long",
			What: "waits up to five minutes before it asks a controller again that did not answer"},
		{Switch: CountsChannels, Name: "counts-channels", lacking: true,
			What: "counts its channels and not its listeners, so it may miss the number of terminators that it wants"},
		{Switch: KeepsUnconfirmed, Name: "keeps-unconfirmed", What: "waits for ever for the confirmation of a bind"},
		{Switch: LeavesLateBinds, Name: "leaves-late-binds",
			What: "leaves a bind open that was not answered yet when the application closed its listener"},
		{Switch: MissesServices, Name: "misses-services",
			What: "does not see a service that it may host since it has started"},
		{Switch: GivesUpEarly, Name: "gives-up-early",
			What: "gives up for good if it gets no session within a minute of its start"},
		{Switch: AnswersOldWay, Name: "answers-old-way",
			What: "answers a router's question in a way that some routers do not take"},
		{Switch: AsksOnce, Name: "asks-once", What: "does not ask for a session again after a request has failed"},
		{Switch: KeepsOldChannel, Name: "keeps-old-channel",
			What: "keeps to the channel that is lost, and does not bind on the new one"},
		{Switch: LoginHangs, Name: "login-hangs",
			What: "waits for ever for the answer to a request that renews its login, if the network lost it"},
		{Switch: LegacyLoginHangs, Name: "legacy-login-hangs", lacking: true,
			What: "waits for ever for the lost answer to a request that renews its login, if the controller has no OIDC"},
		{Switch: DropsUnlisted, Name: "drops-unlisted",
			What: "closes its channel to a router that a controller lists without an address, as after its restart"},
		{Switch: ForgetsRefused, Name: "forgets-refused", What: "does nothing more after a bind was refused"},
		{Switch: KeepsToken, Name: "keeps-token",
			What: "binds again with the same session after a bind was refused, for ever"},
		{Switch: HostsTwice, Name: "hosts-twice",
			What: "hosts a changed service again without closing the listener that it has"},
		{Switch: NeverReturns, Name: "never-returns", What: "does not bind again after its channel was lost"},
		{Switch: KeepsFirstLogin, Name: "keeps-first-login",
			What: "shows routers the login of its start, which ends, and not the renewed one"},
		{Switch: KeepsResetConnection, Name: "keeps-reset-connection",
			What: "cannot renew its login or log in again once the network has reset its connection to the controller"},
		{Switch: HangsWithoutControllers, Name: "hangs-without-controllers",
			What: "waits for ever in a request that it makes while all of several controllers are down"},
		{Switch: ForgetsUpdates, Name: "forgets-updates",
			What: "binds again with the cost and precedence of its start, and not with those that it has set since"},
		{Switch: RenewsLate, Name: "renews-late",
			What: "renews its login ten seconds before it ends, which is too late if a controller does not answer"},
	}
}
