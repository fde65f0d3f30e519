package model

// Cure is one of the four safeguards of the reference algorithm that prevent the create/delete spin. Each can be
// switched off.
type Cure uint8

// The four cures.
const (
	Sync Cure = iota
	Order
	Reliability
	Idempotency
)

// referenceCures returns the rows of the cures. A cure's switch is on if the reference lacks it.
func referenceCures() []SwitchInfo {
	return []SwitchInfo{
		{Switch: Sync, Name: "sync", What: "a router may act on outdated state"},
		{Switch: Order, Name: "order", What: "operations on a terminator may take effect out of order"},
		{Switch: Reliability, Name: "reliability", What: "a request is not repeated until it is answered"},
		{Switch: Idempotency, Name: "idempotency", What: "repeating a request may change something"},
	}
}

// String returns the cure's name.
func (c Cure) String() string { return rowOf(c).Name }

// Suspect is the number of a documented bug of ziti-2.1.0 or a later release: 11 is S11. Each has a small fix (its
// "cure"). That is Gyre's until OpenZiti fixes the bug, and from then on OpenZiti's: see [Algorithm.Fixes].
type Suspect uint8

// String renders a suspect as S11, and a proposal as P1.
func (s Suspect) String() string { return rowOf(s).Name }

// SuspectCure describes the cure of a suspect.
type SuspectCure struct {
	Suspect Suspect
	Cure    string // what the cure changes, in one line
}

// SuspectCures returns the suspected weaknesses for which the model has a fix, in order of their numbers.
func SuspectCures() []SuspectCure {
	var list []SuspectCure
	for _, row := range SwitchTable(SuspectFix) {
		list = append(list, SuspectCure{row.Switch.(Suspect), row.What})
	}
	return list
}

// suspectFixes returns the rows of the fixes for the suspects.
func suspectFixes() []SwitchInfo {
	fix := func(s Suspect, what string) SwitchInfo { return SwitchInfo{Switch: s, What: what} }
	return []SwitchInfo{
		fix(1, "a router stops preferring a leader that is disconnected or does not answer"),
		fix(2, "of two controllers that say they lead, a router believes the one with the higher raft term"),
		fix(3, "a router is told when an operator deletes its terminator, and creates it again"),
		fix(4, "a router considers a terminator created only when its create is confirmed"),
		fix(5, "a new leader validates the rows of every router that is connected"),
		fix(6, "a router saves the ids of its terminators on its disk, with its copy of the services and policies"),
		fix(9, "a router retries a create at once if a change of leader made it fail, and soon after other failed writes"),
		fix(11, "a router waits five seconds before it repeats a refused delete"),
		fix(12, "a create whose write has failed is not confirmed from the controller's own row"),
		fix(14, "a create that finds no controller, or a full queue, is tried again within seconds"),
		fix(15, "a create that was on its way when a channel was lost is sent again"),
		fix(16, "a router waits until a new connection is fully set up before it looks for the leader"),
		fix(19, "a create is repeated soon if its controller does not know the service"),
		fix(24, "a controller refuses a second process with a router's identity while the first still answers"),
		fix(27, "a create that is repeated, or answered only after 30 seconds, frees its slot and counts as congestion"),
		fix(30, "a router sends its waiting deletes as soon as a controller is back"),
		fix(31, "a router delays a delete as long as a create, and cancels it if it hosts the service again by then"),
		fix(32, "a follower writes an update before it confirms a program's terminator that its own copy has"),
		fix(33, "a create that the edge-router policies forbid is repeated every ten seconds"),
		fix(34, "a create that gets no answer is repeated after fifteen seconds"),
		fix(35, "a leader that is behind a router does not reset it to an older data model"),
		fix(36, "the id of a terminator is computed, and a router denies no id before it has its data model"),
		fix(37, "the answer to a removal counts even after the timeout, and a follower that lags passes it on"),
		fix(38, "a router raises its limit on concurrent requests again after twenty seconds of successes"),
		fix(39, "a change of the data model waits for room in the send queue, however long that takes"),
		fix(40, "a controller offers a program every router that it may use, whether connected to that controller or not"),
		fix(41, "a program with sdk-golang waits a second before it repeats a bind that has ended"),
		fix(42, "a create of a terminator that exists goes through the log, also at the leader"),
		fix(43, "a follower validates all terminators of its routers, and not only those that it has created"),
		fix(44, "a program that has lost its permission keeps asking the controller, and hosts again once it may"),
		fix(45, "controllers drop a forwarded write for which the follower or the router no longer waits"),
		fix(46, "only a leader's list of members sets the index that a router compares with"),
		fix(47, "a controller that has been removed, or has neither a leader nor a router, sends programs to the members"),
		fix(48, "a router ends the legacy sessions of a removed controller, and their programs log in at another"),
		fix(49, "a program waits at most twenty seconds before it dials a router or a controller again"),
		fix(50, "the leader drops a forwarded write that has spent half of its timeout in the queue"),
		fix(51, "a router that gives up on a silent program tells it that its bind has ended"),
		fix(52, "a router turns to another controller if one has refused all its writes for ten seconds"),
		fix(53, "a router removes a program's existing terminator if a controller refuses to confirm it"),
		fix(54, "a controller that lags or has no leader says that it is busy, and not that a permission is missing"),
		fix(55, "a router closes only the terminators of the program that has lost its permission"),
		fix(56, "a follower waits for the answer to a router's write for as long as the leader stays the same"),
		fix(57, "a router tells a program that it hosts if a validation comes before the answer to the create"),
		fix(58, "a follower's list of members only adds controllers to a router's list"),
		fix(59, "a router dials a silent controller again, also one that is in no list of members"),
		fix(60, "a controller that starts from a snapshot adopts the committed list of members"),
		fix(61, "a bind that takes over a terminator queues its create at once, if that is still owed"),
		fix(62, "a removal stays queued, and waits up to 30 seconds for the answer to the create"),
		fix(63, "a router says that a closing terminator is unusable, and the controller avoids it for a minute"),
		fix(64, "a router waits from 1 to 30 seconds before it repeats a program's refused request"),
		fix(65, "a new leader decides from its own copy only after a barrier"),
		fix(66, "the removal of a program's terminator goes to the leader, and has no timeout"),
		fix(67, "the removal of a program's terminator is sent again when its channel is lost"),
		fix(68, "a controller creates a program's terminator again if its update finds the row gone"),
		fix(69, "a follower of a read-only cluster does not refuse a program's terminator that exists"),
		fix(73, "a router records a program's update, and creates the terminator again if the update fails"),
		fix(74, "a bind that takes over a terminator brings its own cost, precedence and key into the row"),
		fix(75, "a router creates its terminator with the cost and precedence that the health check has set"),
		fix(77, "the create of a router's own terminator gives a row that exists its cost and precedence"),
		fix(78, "a router is told the cost, precedence and key of its rows, and repeats its own if they differ"),
		fix(79, "new values of an established terminator do not wait for the lost answer to its create"),
		fix(80, "a router saves the index of its list of members, and lets a follower's newer list drop a controller"),
		fix(81, "a follower whose create is a duplicate applies the log that far before it looks for the row"),
		fix(82, "a program with ziti-sdk-jvm closes a channel whose latency probe has no answer within ten seconds"),
		fix(83, "a program's create that cannot be sent holds up only those that need the same controller"),
		fix(84, "a program with sdk-golang repeats a bind that has timed out without ending it, and so keeps its terminator"),
		fix(85, "routers, controllers and programs wait a round trip longer before they take a slow channel for silent"),
	}
}
