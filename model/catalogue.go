package model

// knownBugs returns the rows of the known bugs in OpenZiti's handling of terminators. Each gives the wrong assumption
// behind the bug, and the releases in which it can be switched on or is always present (inherent). BugInfo explains the
// other fields. Package facts has each bug's issue and commits, under its name.
func knownBugs() []SwitchInfo {
	// Groups of releases that many items share.
	var (
		today    = currentReleases()
		sessions = []Release{Ziti100, Ziti110, Ziti118}
		loop     = []Release{Ziti140Pre, Ziti140, Ziti180}
	)
	return []SwitchInfo{
		{
			Switch:   B01,
			What:     "if one controller does not know a session, the session has ended everywhere",
			inherent: []Release{Ziti100},
			scenario: "leader-spin", property: "no-spin", rung: "closure", contrast: "ziti-1.4.0-pre",
		},
		{
			Switch:   B02,
			What:     "a terminator that is created again has no listener on its session yet",
			inherent: []Release{Ziti100, Ziti110},
			scenario: "two-listeners", property: "no-missing", rung: "deadline", contrast: "ziti-1.4.0-pre",
		},
		{
			Switch:   B03,
			What:     "the API session of a router never expires",
			Releases: []Release{Ziti100, Ziti110},
			scenario: "idle-session", property: "stays-converged", rung: "closure",
		},
		{
			Switch:   B04,
			What:     "a service that one controller does not list no longer exists",
			inherent: []Release{Ziti100, Ziti110},
			scenario: "two-lists", property: "no-orphan", rung: "deadline", contrast: "ziti-1.4.0-pre",
		},
		{
			Switch:   B05,
			What:     "a service with a newer index has changed",
			Releases: today, inherent: []Release{Ziti118}, with: []Switch{B06},
			scenario: "renewals", property: "stays-converged", rung: "closure", contrast: "ziti-2.1.0+B06",
		},
		{
			Switch:   B06,
			What:     "a router that renews its subscription knows nothing",
			Releases: today, with: []Switch{B05},
			scenario: "renewals", property: "stays-converged", rung: "closure", contrast: "ziti-2.1.0+B05",
		},
		{
			Switch:   B07,
			What:     "a router that was sent the latest changes is up to date, even if there were none to send",
			Releases: today,
			scenario: "no-replay", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B08,
			What:     "a create that has failed for 15 minutes will always fail",
			inherent: []Release{Ziti118, Ziti100, Ziti110},
			scenario: "late-policy", property: "never-gives-up", rung: "witness", contrast: "ziti-2.1.0",
		},
		{
			Switch:   B09,
			What:     "if a remove finds no terminator, there is nothing left to remove",
			inherent: []Release{Ziti118, Ziti100, Ziti110},
			scenario: "toggle-every-second", property: "no-orphan", rung: "deadline", contrast: "ziti-2.1.0",
		},
		{
			Switch:   B10,
			What:     "if the channel to an SDK is open when a create is sent, it is still open when the answer comes",
			Releases: today, with: []Switch{B18},
			scenario: "hung-up", property: "no-orphan", rung: "deadline", contrast: "ziti-2.1.0+B18",
		},
		{
			Switch:   B11,
			What:     "nobody else removes the terminators of a channel that has closed",
			Releases: today,
			scenario: "said-twice", property: "no-ops", rung: "score",
		},
		{
			Switch:   B12,
			What:     "whoever has a session has an API session",
			Releases: today,
			scenario: "last-words", property: "converges", rung: "deadline",
		},
		{
			Switch:   B13,
			What:     "to create a terminator that exists is a failure",
			Releases: today,
			scenario: "asked-twice", property: "no-stuck", rung: "deadline",
		},
		{
			Switch:   B14,
			What:     "all creates can be sent at once",
			Releases: []Release{Ziti100},
			scenario: "all-at-once", property: "no-storm", rung: "score",
		},
		{
			Switch:   B15,
			What:     "every bind is a new listener, and the channel of the old listener closes by itself",
			Releases: append(today, Ziti100),
			scenario: "sdk-half-open", property: "no-duplicate", rung: "deadline",
		},
		{
			Switch:   B16,
			What:     "a queued create is still wanted, and its terminator still has an id",
			Releases: today, with: []Switch{B18},
			scenario: "blank-id", property: "no-orphan", rung: "deadline", contrast: "ziti-2.1.0+B18",
		},
		{
			Switch:   B17,
			What:     "a goroutine that only waits may occupy a worker",
			inherent: []Release{Ziti118, Ziti100, Ziti110},
			scenario: "blocked-pool", property: "never-gives-up", rung: "witness", contrast: "ziti-2.1.0",
		},
		{
			Switch:   B18,
			What:     "a terminator that was created is hosted by its router",
			Releases: today,
			scenario: "left-behind", property: "no-orphan", rung: "deadline",
		},
		{
			Switch:   B19,
			What:     "a terminator that a router once denied may be deleted at any later time",
			Releases: today, inherent: sessions, with: []Switch{B25, B27},
			scenario: "late-denial", property: "valid-delete", rung: "witness", contrast: "ziti-2.1.0+B25+B27",
		},
		{
			Switch:   B20,
			What:     "the leader validates, and the leader does not change",
			Releases: today, inherent: sessions,
			scenario: "left-behind", property: "no-orphan", rung: "deadline",
		},
		{
			Switch:   B21,
			What:     "a controller that answered fast the last time is still fast",
			Releases: []Release{Ziti118, Ziti100, Ziti110},
			scenario: "dead-and-near", property: "never-gives-up", rung: "witness",
		},
		{
			Switch:   B22,
			What:     "every controller knows every session",
			Releases: append(today, Ziti118),
			scenario: "sdk-legacy", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B23,
			What:     "the leader has seen every terminator that has to be validated",
			Releases: today, inherent: sessions,
			scenario: "left-behind", property: "no-orphan", rung: "deadline",
		},
		{
			Switch:   B24,
			What:     "a terminator that the leader has not applied yet does not exist",
			Releases: today, inherent: loop,
			scenario: "early-remove", property: "no-orphan", rung: "deadline",
		},
		{
			Switch:   B25,
			What:     "if a router cannot say yet whether it has a terminator, it has none",
			Releases: today, inherent: []Release{Ziti140Pre}, with: []Switch{B27},
			scenario: "denied-early", property: "valid-delete", rung: "witness", contrast: "ziti-2.1.0+B27",
		},
		{
			Switch:   B26,
			What:     "if one controller has a terminator, the terminator exists",
			Releases: today, inherent: []Release{Ziti140Pre, Ziti140},
			scenario: "stale-yes", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B27,
			What:     "a service has one terminator on a router",
			Releases: today, inherent: []Release{Ziti140},
			scenario: "three-of-one", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B28,
			What:     "a key of service and index is a service id",
			inherent: append(today, Ziti180),
			scenario: "new-ids", property: "no-duplicate", rung: "deadline", contrast: "ziti-2.1.0+B27",
		},
		{
			Switch:   B29,
			What:     "one worker keeps up with all followers",
			Releases: append(today, Ziti180), inherent: []Release{Ziti100, Ziti110, Ziti118, Ziti140Pre, Ziti140},
			scenario: "one-by-one", property: "converges", rung: "score",
		},
		{
			Switch:   B30,
			What:     "a create that is refused once will always be refused, and needs no answer",
			Releases: today, inherent: loop, with: []Switch{B29},
			scenario: "closed-at-once", property: "no-spin", rung: "closure", contrast: "ziti-2.1.0+B29",
			reason: "the scenario does not show that a create which policies forbid gets no answer; the corpus file " +
				"unanswered does",
		},
		{
			Switch:   B31,
			What:     "every message arrives, in order and in time",
			Releases: today,
			scenario: "unheard", property: "no-missing", rung: "deadline",
			reason: "the scenario shows one part; others are in the corpus files half-gone and closed-in-line, and B24 is " +
				"one. Two parts show only in tests of the registry, because in the model binds arrive in order, and none " +
				"takes over a terminator that is being deleted",
		},
		{
			Switch:   B32,
			What:     "when the leader is back, nothing has changed",
			Releases: today,
			scenario: "lost-in-between", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B33,
			What:     "whoever is told of an event may take any time to handle it",
			Releases: today, inherent: loop,
			scenario: "asleep", property: "converges", rung: "score",
		},
		{
			Switch:   B34,
			What:     "an event of an old subscription is as good as one of the new subscription",
			Releases: today, inherent: loop, with: []Switch{B36},
			scenario: "old-subscription", property: "no-missing", rung: "deadline", contrast: "ziti-2.1.0+B36",
		},
		{
			Switch:   B35,
			What:     "an identity that comes back was never gone",
			Releases: today,
			scenario: "flag-toggled", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B36,
			What:     "no change was lost before the one that arrives next",
			Releases: today, inherent: append(loop, Ziti118), with: []Switch{B34},
			scenario: "old-subscription", property: "no-missing", rung: "deadline", contrast: "ziti-2.1.0+B34",
		},
		{
			Switch:   B37,
			What:     "two locks are always taken in the same order",
			Releases: today,
			scenario: "locked", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B38,
			What:     "an SDK that answers with another message type does not listen",
			Releases: today,
			scenario: "sdk-inspect", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B39,
			What:     "to have no leader is an error like any other",
			Releases: today, inherent: loop,
			scenario: "cold-start", property: "converges", rung: "score",
		},
		{
			Switch:   B40,
			What:     "when the first policy has arrived, all have arrived",
			Releases: today, inherent: loop,
			scenario: "policy-by-policy", property: "converges", rung: "score",
		},
		{
			Switch:   B41,
			What:     "a router asks only for its own terminators to be removed",
			Releases: today, inherent: []Release{Ziti100, Ziti110, Ziti118, Ziti140Pre, Ziti140, Ziti180}, with: []Switch{B27},
			scenario: "cloned-disk", property: "own-delete", rung: "witness", contrast: "ziti-2.1.0+B27",
		},
		{
			Switch:   B42,
			What:     "if a connection ends, it is the one in use",
			race:     "a controller handles two connections of one router at the same instant",
			Releases: today,
			scenario: "two-dials", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B43,
			What:     "a router that has refused its own second channel to a controller need not dial again",
			race:     "two dials of a router reach one controller, and the channel that it keeps is lost",
			Releases: today,
			scenario: "never-again", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B44,
			What:     "a channel that is back was never gone",
			Releases: today,
			scenario: "lost-in-between", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B45,
			What:     "a connection that nobody has closed still works",
			Releases: today, inherent: append(loop, sessions...),
			scenario: "no-goodbye", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B46,
			What:     "a router that has no channel at this moment never had one",
			Releases: today,
			scenario: "unlucky-instant", property: "no-spin", rung: "score",
		},
		{
			Switch:   B47,
			What:     "a session for which no policy is found has no policy",
			Releases: today,
			scenario: "fresh-start", property: "valid-delete", rung: "score",
			reason: "no terminator stays away, because a host that has lost its session gets another after five seconds. " +
				"Until then it repeats its bind",
		},
		{
			Switch:   B48,
			What:     "whoever has a session may host",
			Releases: today,
			scenario: "sdk-denied", property: "converges", rung: "deadline",
		},
		{
			Switch:   B49,
			What:     "a single refusal shows a trend",
			Releases: today, inherent: loop,
			scenario: "narrow", property: "converges", rung: "score",
		},
		{
			Switch:   B50,
			What:     "to forget a listener takes one from the uses of its session",
			inherent: []Release{Ziti100, Ziti110},
			scenario: "kept-session", property: "no-spin", rung: "closure", contrast: "ziti-1.4.0-pre",
		},
		{
			Switch: B51,
			What:   "whoever dials last is connected",
			reason: "upstream, the end of the first connection removed the second from the table until the next dial, and " +
				"either end could close the one hashicorp/raft stream that both directions shared; the mesh of the model " +
				"has no such streams",
		},
		{
			Switch:   B52,
			What:     "a message to the goroutine that hosts will find a place in its queue of three within a second",
			race:     "the SDK is so busy with refused binds that it drops the order to get another session",
			Releases: today, with: []Switch{B47},
			scenario: "dead-session", property: "no-missing", rung: "deadline", contrast: "ziti-2.1.0+B47",
		},
		{
			Switch:   B53,
			What:     "the first ten routers of a program are online",
			Releases: []Release{Ziti100, Ziti110},
			scenario: "first-ten", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B54,
			What:     "a program that asks for a session has none yet",
			Releases: append(today, loop[1:]...),
			scenario: "second-session", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B55,
			What:     "a session that cannot be read today can be read later",
			Releases: append(today, loop[1:]...),
			reason:   "it takes an upgrade to a version that has it: gyre run ziti-4145",
		},
		{
			Switch:   B56,
			What:     "whoever is told that a connection was lost hears it before the connection is back",
			race:     "a router handles the loss of its leader only when it is connected again, and so creates nothing again",
			Releases: today,
			scenario: "overtaken", property: "no-missing", rung: "deadline",
		},
		{
			Switch:   B57,
			What:     "a controller that starts has applied all that its log holds",
			Releases: []Release{Ziti180}, inherent: []Release{Ziti118, Ziti140Pre, Ziti140},
			scenario: "restart-behind", property: "no-missing", rung: "deadline",
		},
		{
			Switch: RemoveStorm, Name: "remove-storm", fact: "S11",
			What:     "a remove that was refused will be accepted if it is sent again at once",
			inherent: today,
			scenario: "mass-loss", property: "no-storm", rung: "score", contrast: "ziti-2.1.0+asyncremove+backoff+skipabsent",
		},
	}
}

// upstreamFixes returns the rows of fixes that OpenZiti has made or proposed since ziti-2.1.0.
func upstreamFixes() []SwitchInfo {
	return []SwitchInfo{
		{
			Switch: OrderedEvents, Name: "orderedevents", fact: "B56",
			What: "the events of control channels reach a listener one at a time, in their order",
			reason: "it is the fix of B56 in ziti#4370 and ziti#4372. The listener still asks whether the leader is " +
				"connected now, so one that is late misses the loss in any order: gyre run overtaken --bug B56,orderedevents",
		},
		{
			Switch: AsyncRemove, Name: "asyncremove", fact: "S11",
			What:   "nobody has to wait for the answer to a remove",
			reason: "see remove-storm",
		},
		{
			Switch: Backoff, Name: "backoff", fact: "S11",
			What:   "a remove that was refused waits before it is sent again, longer each time",
			reason: "see remove-storm",
		},
		{
			Switch: SkipAbsent, Name: "skipabsent", fact: "S11",
			What:   "a terminator that was created and is gone needs no remove",
			reason: "see remove-storm",
		},
	}
}

// The numbers of bugs. A number without a row is unused. 59 to 63 are taken by the rows below, so the next bug is B64.
const (
	B01, B02, B03, B04, B05, B06, B07, B08, B09, B10 Bug = 1, 2, 3, 4, 5, 6, 7, 8, 9, 10
	B11, B12, B13, B14, B15, B16, B17, B18, B19, B20 Bug = 11, 12, 13, 14, 15, 16, 17, 18, 19, 20
	B21, B22, B23, B24, B25, B26, B27, B28, B29, B30 Bug = 21, 22, 23, 24, 25, 26, 27, 28, 29, 30
	B31, B32, B33, B34, B35, B36, B37, B38, B39, B40 Bug = 31, 32, 33, 34, 35, 36, 37, 38, 39, 40
	B41, B42, B43, B44, B45, B46, B47, B48, B49, B50 Bug = 41, 42, 43, 44, 45, 46, 47, 48, 49, 50
	B51, B52, B53, B54, B55, B56, B57, B58, B59      Bug = 51, 52, 53, 54, 55, 56, 57, 58, 59
)

// Rows of the catalogue without a number: the storm of ziti#4156, which ziti-2.1.0 has, and the three parts of its
// fix.
const (
	RemoveStorm Bug = 60 + iota // the storm itself
	AsyncRemove                 // a remove is answered when it is accepted, and not when it is applied
	Backoff                     // a router waits before it repeats a failed remove
	SkipAbsent                  // a remove of an unknown terminator costs the leader nothing
)

// OrderedEvents is the row of the catalogue for upstream's fix of B56, which ziti-2.1.0 does not have yet.
const OrderedEvents = B59
