package model

// Names of the constants in traces, in the order of the constants.

var kindWords = [...]string{ //tidy:ok constant table
	CtrlAddresses:     "ctrl-addresses",
	LeaderIs:          "leader-is",
	Heartbeat:         "heartbeat",
	HeartbeatReply:    "heartbeat-reply",
	CreateRequest:     "create-request",
	CreateReply:       "create-reply",
	RemoveRequest:     "remove-request",
	RemoveReply:       "remove-reply",
	ValidateRequest:   "validate-request",
	ValidateReply:     "validate-reply",
	ValidateSessions:  "validate-sessions",
	SessionRemoved:    "session-removed",
	ListServices:      "list-services",
	ServiceList:       "service-list",
	Authenticate:      "authenticate",
	AuthenticateReply: "authenticate-reply",
	Subscribe:         "subscribe",
	DataState:         "data-state",
	ChangeSet:         "change-set",
	RaftPacket:        "raft-packet",
	Forward:           "forward",
	ForwardReply:      "forward-reply",
	PeerHello:         "peer-hello",
	OpEntry:           "op-entry",
	OpLookup:          "op-lookup",
	OpConnect:         "op-connect",
	OpDisconnect:      "op-disconnect",
	OpTransfer:        "op-transfer",
	OpElect:           "op-elect",
	OpLag:             "op-lag",
	OpReadOnly:        "op-read-only",
	OpMember:          "op-member",
	OpSnapshot:        "op-snapshot",
	OpDone:            "op-done",
	NoteApplied:       "applied",
	NoteState:         "state",
	NoteDesired:       "desired",
	NoteLeader:        "leader",
	NoteFollows:       "follows",
	NoteChannel:       "channel",
	NoteResponsive:    "responsive",
	NoteWindow:        "window",
	NoteGaveUp:        "gave-up",
	NoteSession:       "session",
	NoteReestablish:   "reestablish",
	NoteValidation:    "validation",
	NoteRestore:       "restore",
	NoteAppended:      "appended",
	NoteWhy:           "why",
	Record:            "record",
	Task:              "task",
	Audit:             "audit",
	AuditReply:        "audit-reply",
	OpCall:            "op-call",
	Route:             "route",
	RouteReply:        "route-reply",
	NoteRefused:       "refused",
	GossipChange:      "gossip-change",
	GossipRepair:      "gossip-repair",
	GossipRound:       "gossip-round",
	GossipStored:      "gossip-stored",
	Digest:            "digest",
	DigestRequest:     "digest-request",
	Canary:            "canary",
	CanaryReport:      "canary-report",
	GossipDrain:       "gossip-drain",
	NoteDrained:       "drained",
	TermDeleted:       "deleted",
	ListMembers:       "list-members",
	UpdateRequest:     "update-request",
	UpdateReply:       "update-reply",
	RowValues:         "row-values",
	OpUpdate:          "op-update",
	NoteValues:        "values",
	NoteShown:         "shown",
	NoteHidden:        "hidden",
	NoteStore:         "store",
}

func (v Kind) String() string {
	if v >= sdkKinds {
		return nameAt(sdkKindWords[:], int(v-sdkKinds))
	}
	return nameAt(kindWords[:], int(v))
}

var codeWords = [...]string{ //tidy:ok constant table
	OK:                 "ok",
	RateLimited:        "rate-limited",
	Leaderless:         "leaderless",
	Other:              "other",
	NotFound:           "not-found",
	Duplicate:          "duplicate",
	Mismatch:           "mismatch",
	InvalidService:     "invalid-service",
	AccessDenied:       "access-denied",
	Busy:               "busy",
	Failed:             "failed",
	Timeout:            "timeout",
	TooBusy:            "too-busy",
	NoChannel:          "no-channel",
	ReadOnly:           "read-only",
	LeadershipLost:     "leadership-lost",
	TransferInProgress: "transfer-in-progress",
	WaitIndexTimeout:   "wait-index-timeout",
	WhyHost:            "host",
	WhyClose:           "close",
	WhyCreated:         "created",
	WhyValidated:       "validated",
	WhyReestablish:     "reestablish",
	WhyReconnect:       "reconnect",
	WhySession:         "session",
	WhyRemoved:         "removed",
	WhyReplaced:        "replaced",
	WhyGaveUp:          "gave-up",
	Stale:              "stale",
	Unusable:           "unusable",
}

func (v Code) String() string {
	if v >= sdkCodes {
		return nameAt(sdkCodeWords[:], int(v-sdkCodes))
	}
	return nameAt(codeWords[:], int(v))
}

var stateWords = [...]string{ //tidy:ok constant table
	Absent:       "absent",
	Establishing: "establishing",
	Established:  "established",
	Deleting:     "deleting",
}

func (v State) String() string { return nameAt(stateWords[:], int(v)) }

var verbWords = [...]string{ //tidy:ok constant table
	CreateTerm:    "create",
	DeleteTerms:   "delete",
	DeleteTerm:    "delete-one",
	Bind:          "bind",
	Unbind:        "unbind",
	Allow:         "allow",
	Deny:          "deny",
	Touch:         "touch",
	TouchIdentity: "touch-identity",
	Nothing:       "nothing",
	DropIdentity:  "drop-identity",
	MakeIdentity:  "make-identity",
	Drain:         "drain",
	UpdateTerm:    "update",
}

func (v Verb) String() string { return nameAt(verbWords[:], int(v)) }

var originWords = [...]string{ //tidy:ok constant table
	ByRouter:     "by-router",
	ByValidation: "by-validation",
	ByOperator:   "by-operator",
	ByAudit:      "by-audit",
	ByCopy:       "by-copy",
}

func (v Origin) String() string { return nameAt(originWords[:], int(v)) }

// sessionLabel marks an index that is the serial number of a session. It is printed as the session's token.
const sessionLabel = "session"

// Names of fields in traces, for kinds in which a field has a special meaning.
var (
	nLabels = [...]string{ //tidy:ok constant table
		NoteWindow: "window", NoteReestablish: "entries", NoteRefused: "times", CreateReply: "waited-ms",
		ForwardReply: "waited-ms",
	}

	peerLabels = [...]string{ //tidy:ok constant table
		NoteChannel: "to", NoteFollows: "leader", NoteResponsive: "of", NoteSession: "by", LeaderIs: "leader",
		AuditReply: "leader",
	}
	indexLabels = [...]string{ //tidy:ok constant table
		CreateReply: sessionLabel, NoteLeader: "term", NoteStore: "tombstones", CanaryReport: "number",
	}

	auxLabels = [...]string{ //tidy:ok constant table
		NoteApplied: "term", NoteAppended: "term", NoteChannel: "epoch", NoteWindow: "taken", NoteValidation: "marker",
		ChangeSet: "previous", DataState: "identity", NoteStore: "taken", DigestRequest: "hash", CtrlAddresses: "gossips",
		LeaderIs: "term",
	}
)

// flagWords names the flags, beginning with the lowest bit.
var flagWords = [...]string{ //tidy:ok constant table
	"leader", "on", "non-voter", "full", "identity", "post-create", "inspectable", "start-over",
}

func nameAt(words []string, n int) string {
	if n < len(words) && words[n] != "" {
		return words[n]
	}
	return "?"
}
