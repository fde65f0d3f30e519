package drill

import "gyre/sim"

// A move is a fault, or a change by the operator or an application, with what it may cost ziti-2.1.0.
type move struct {
	// steps are directives and "wait SPAN", separated by semicolons. A placeholder, such as {ctl}, has the same value
	// throughout the move. {home} is the router that hosts the service web.
	steps string
	needs feature
	// recovery is how long after its last step the terminators may be wrong, beyond what any change takes.
	recovery sim.Duration
	deletes  scope // the terminators that it may delete
	again    int   // how many more times it may delete them
	// provokes names the documented bugs (docs/openziti/open-bugs.md) that it can set off.
	provokes string
	loses    string // a node that stays down for good
	last     bool   // it leaves the cluster in a state for which the other moves have no limits
	answers  bool   // the calls of its last step must succeed
	alone    bool   // no other move may overlap with it
	repeats  bool   // it is a change or situation that repeated drills make, and restores what it alters
}

// A feature is something that a cluster needs for a move.
type feature uint32

const (
	programs    feature = 1 << iota // that host with an SDK
	tunnelers                       // programs that listen again when they may
	oneBind                         // programs that host at one router
	ownRouters                      // programs that each use another router
	crowd                           // of programs
	shortQueue                      // channels that hold three messages
	smallWindow                     // routers that have four requests under way
	legacy                          // sessions that only one controller knows
	peers                           // three controllers
	ledByCtl3                       // the same, and the round begins with ctl3 as their leader
	oneController
	distant // nodes that are at least 50ms apart
	spare
	twoRouters
	services
	hundreds   // of services, which fill the windows of the limiters
	oldRelease // the nodes start as ziti-1.8.0
)

// A scope is a set of terminators.
type scope uint8

const (
	ofWeb     scope = 1 << iota // of the service web
	ofRouters                   // that routers host
	ofProgram                   // of one program
	ofPrograms

	ofAll = ofRouters | ofPrograms
)

// The times that the release's timers take. They are not read from model.Params, where a mistake would move the limit
// along with the behaviour.
const (
	election    = 20 * sim.Second  // a follower misses its leader after 9s, and a vote may be split
	reestablish = 12 * sim.Second  // a router waits before it creates its terminators again
	removal     = 5 * sim.Second   // a router waits for the answer to a remove, also while it reconnects
	validation  = 40 * sim.Second  // a controller asks about terminators that are 5s old, every 30s
	silence     = 45 * sim.Second  // heartbeats come every 10s, and a channel is closed 30s after the last
	churn       = 70 * sim.Second  // a controller refuses a second connection for up to a minute
	scan        = 65 * sim.Second  // a registry looks for unfinished work every minute
	guard       = 215 * sim.Second // a lost validation blocks the next one for 3m
	sdkProbe    = 100 * sim.Second // an SDK probes its channels, and closes one that does not answer
	sdkLogin    = 20 * sim.Second  // an SDK backs off before it asks another controller
	sdkRedial   = 10 * sim.Second  // the C SDK waits before it dials a router again
	sdkPoll     = 50 * sim.Second  // ziti-edge-tunnel asks for its services every 15s, and backs off for up to 32s
	renewal     = 30 * sim.Second  // a router renews its subscription late, and hears of no change meanwhile
	sdkRenewal  = 25 * sim.Minute  // a login lasts for 30m, and an SDK renews it shortly before
	sdkRetry    = 60 * sim.Second  // an SDK backs off, or refreshes its list of routers
)

// Groups of documented bugs.
const (
	lostCreates = "S01 S09 S14 S15 S19 S27 S30 S33 S34 S37 S38 S39 S67 S68 " // a request waits for the scan
	staleReads  = "S04 S12 S32 S35 S42 "
	leftOvers   = "S05 S06 S43 "
	rebinds     = "S40 S41 "
	lateAllow   = " S33"

	// onlyDelay are the bugs whose effect ends by itself.
	onlyDelay = "S01 S09 S14 S15 S19 S27 S30 S33 S34 S38 S39 S49 S67 S68"

	ofLeader = lostCreates + staleReads + rebinds
	ofLink   = lostCreates + rebinds
)

var faults = []move{
	{steps: "restart {rtr} down={span}", recovery: validation + sdkRetry, deletes: ofAll, provokes: rebinds},
	{steps: "restart {ctl} down={span}", recovery: election + reestablish, provokes: ofLeader},
	{steps: "restart leader down={span}", needs: peers, recovery: election + reestablish, provokes: ofLeader},
	{steps: "restart {ctls} down={span}", recovery: election + reestablish, provokes: ofLeader},
	{steps: "crash {ctl} after={few} for={span}", recovery: election + reestablish, provokes: ofLeader},
	{steps: "crash ctl1", needs: peers, recovery: election + reestablish, provokes: ofLeader, loses: "ctl1"},
	{steps: "crash rtr1", needs: twoRouters | programs, provokes: rebinds, loses: "rtr1"},
	{steps: "wipe {rtr}", recovery: validation + sdkRetry, deletes: ofAll, provokes: rebinds},
	{steps: "pause {rtr} for={span}", recovery: reestablish + sdkRedial, deletes: ofPrograms, provokes: ofLink},
	{steps: "pause leader for={span}", recovery: election + reestablish, provokes: ofLeader},
	{steps: "crash ctl1", needs: ledByCtl3, provokes: ofLink, loses: "ctl1"},
	{
		steps: "cut routers<->ctl1",
		needs: ledByCtl3, recovery: silence + renewal, provokes: ofLink, loses: "ctl1", last: true,
	},
	{
		steps: "leave ctl1; wait 20s; crash ctl1",
		needs: peers, recovery: election, provokes: ofLeader, loses: "ctl1", last: true,
	},
	{steps: "transfer", needs: peers, provokes: "S09"},
	{steps: "lag {ctl} by={delay} for={span}", recovery: election, provokes: ofLeader},
	{steps: "read-only on for={span}", recovery: 3 * scan, deletes: ofPrograms, provokes: "S09 S11 S34 S41 S69"},
	{steps: "join {spare}; wait 20s; transfer {spare}", needs: peers | spare, recovery: election, provokes: ofLeader},

	{steps: "break {rtr}<->{ctl}", recovery: reestablish, provokes: ofLink},
	{steps: "break {rtr}<->controllers", recovery: reestablish, provokes: ofLink},
	{steps: "half-open {rtr}->{ctl}", recovery: churn + reestablish, provokes: ofLink},
	{steps: "half-open {ctl}->{rtr}", recovery: silence + reestablish, provokes: ofLink},
	{steps: "stall {rtr}<->controllers for={span}", recovery: reestablish, provokes: ofLink},
	{steps: "stall controllers->{rtr} for={span}", recovery: reestablish, provokes: ofLink},
	{steps: "cut {rtr}<->leader for={span}", recovery: reestablish, provokes: ofLink},
	{steps: "cut {rtr}<->controllers for={span}", recovery: reestablish, provokes: ofLink},
	{steps: "cut leader<->controllers for={span}", needs: peers, recovery: election, provokes: ofLeader},

	{steps: "restart {sdk} down={span}", needs: programs, recovery: sdkLogin, deletes: ofProgram},
	{steps: "break {sdk}<->{rtr}", needs: programs, recovery: sdkRedial, deletes: ofProgram},
	// A router never closes such a channel, so only a bind with the same listener replaces what is hosted over it.
	{steps: "half-open {sdk}->{rtr}", needs: programs, recovery: sdkRedial, alone: true},
	{steps: "half-open {rtr}->{sdk}", needs: programs, recovery: sdkProbe, deletes: ofProgram},
	{steps: "stall {sdk}<->{rtr} for={span}", needs: programs, deletes: ofProgram},
	{steps: "pause {sdk} for={span}", needs: programs, recovery: sdkRedial, deletes: ofProgram},
}

var changes = []move{
	{steps: "host {new} on {rtr}"},
	{steps: "retire web on {home}", deletes: ofWeb},
	{steps: "retire web on {home}; wait {gap}; host web on {home}", deletes: ofWeb, repeats: true},
	{steps: "host {new} on {home}; wait {gap}; retire {new} on {home}", deletes: ofWeb},
	{steps: "bind {new} on {home}; wait 1s; allow {new} on {home}"},
	{steps: "bind {new} on {home}; wait {span}; allow {new} on {home}", recovery: 10 * sim.Second, provokes: "S33"},
	{steps: "retire services on routers", needs: services, deletes: ofRouters},
	{
		steps: "retire services on routers; wait {gap}; host services on routers", needs: services,
		recovery: 10 * sim.Second, deletes: ofRouters, provokes: "S38 S39",
	},
	{
		steps:    "deny web on {home}; wait 1s; touch web; wait {span}; allow web on {home}",
		recovery: 10 * sim.Second, deletes: ofWeb, provokes: "S33", repeats: true,
	},
	{steps: "host web on {home} terminators={few}", deletes: ofWeb},
	{steps: "touch web", deletes: ofWeb},
	{steps: "touch-identity {home}", deletes: ofRouters, repeats: true},
	{steps: "tunneler-off {home}; wait {gap}; tunneler-on {home}", deletes: ofRouters, repeats: true},
	{steps: "call web at controllers"},

	{steps: "unlisten {sdk}", needs: programs, deletes: ofProgram},
	{steps: "unlisten sdks; wait {gap}; listen sdks", needs: programs, deletes: ofPrograms, repeats: true},
	{steps: "rebind {sdk}", needs: programs, deletes: ofProgram},
	{steps: "restart {sdk}", needs: programs, recovery: sdkLogin, deletes: ofProgram},
	{steps: "call app at controllers", needs: programs},
	{steps: "touch app", needs: programs | tunnelers, deletes: ofPrograms, recovery: sdkPoll, repeats: true},
	{steps: "unbind app on {sdk}", needs: programs, deletes: ofProgram, provokes: "S41 S55"},
	{
		steps: "unbind app on {sdk}; wait {gap}; bind app on {sdk}", needs: programs | tunnelers,
		recovery: sdkPoll, deletes: ofProgram, provokes: "S41 S53 S55", repeats: true,
	},
}

// situations are sequences of faults and changes that chance would seldom put together, and after which the release
// does recover. Each is a round of its own.
var situations = []move{
	{ // A router finds a terminator gone when its leader is back.
		steps:    "cut {home}<->controllers for=3s; break {home}<->controllers; wait 100ms; delete web on {home}",
		recovery: reestablish, deletes: ofWeb, repeats: true,
	},
	{ // The same, through a follower that has not seen the delete.
		steps: "disconnect {home}->ctl1,{home}->ctl3; wait 30s; lag ctl2 by=30s for=40s; delete web on {home}; " +
			"wait 1s; break {home}<->ctl2; wait 60s; connect {home}->ctl1,{home}->ctl3",
		needs: ledByCtl3, recovery: reestablish, deletes: ofWeb, provokes: "S09",
	},
	{ // A controller refuses a router whose earlier connection is young.
		steps: "break {rtr}<->{ctl}; wait 10s; half-open {rtr}->{ctl}", recovery: 2*churn + reestablish, provokes: ofLink,
	},
	{ // A router has missed changes that the controllers no longer have one by one.
		steps: "pause {home} for=90s; wait 50s; host {new} on {home}; wait 1s; retire web on {home}; wait 5s; " +
			"restart {ctls}",
		recovery: election + reestablish, deletes: ofWeb | ofPrograms, provokes: ofLink,
	},
	{ // The same, if the only change has taken a service away.
		steps: "cut {home}<->controllers for=40s; break {home}<->controllers; wait 1s; retire web on {home}; wait 5s; " +
			"restart {ctls}",
		recovery: election + reestablish, deletes: ofWeb, provokes: lostCreates,
	},
	{ // A router starts from its saved data model, which is out of date.
		steps:    "crash {home} for=20s; wait 1s; {edit}; wait 10s; restart {ctls} down=20s",
		recovery: election + validation + sdkRetry, deletes: ofAll, provokes: ofLeader + leftOvers,
	},
	{ // The database goes back in time, so that a router is ahead of it.
		steps:    "{edit}; wait 50s; restore {ctl} by=55s",
		recovery: election + validation + sdkRetry, deletes: ofAll, again: 1, provokes: ofLeader, last: true,
	},
	{ // More changes come than a channel has room for.
		steps: "retire services on routers; wait 40s; stall controllers->{home} for=15s; wait 1s; " +
			"host services on routers; wait 25s; host {new} on {home}",
		needs: services, deletes: ofRouters,
	},
	{ // A router does without a follower that has just died.
		steps: "crash ctl1; wait 2s; {edit}", needs: ledByCtl3, deletes: ofRouters, loses: "ctl1",
	},
	{ // A controller restarts right after a create.
		steps: "host {new} on {home}; wait 4s; restart {ctls}", recovery: election + reestablish,
	},
	{ // A leader that is cut off has a create in its log.
		steps: "host {new} on {home}; wait 1500ms; cut leader<->controllers for={span}",
		needs: peers, recovery: election, provokes: ofLeader,
	},
	{ // The router hears of changes from a follower, so that its remove reaches a leader that has not applied the create.
		steps: "disconnect {home}->ctl1,{home}->ctl3; wait 5s; connect {home}->ctl1,{home}->ctl3; " +
			"slow {home}->ctl1,{home}->ctl2 by=20ms; wait 25s; host {new} on {home}; wait 1s; lag ctl3 by=4s for=3s; " +
			"wait 1100ms; retire {new} on {home}",
		needs: ledByCtl3, deletes: ofWeb, last: true,
	},
	{ // The answer to a create comes when the terminator is no longer wanted, and its remove is lost.
		steps: "host {new} on {home}; wait 1500ms; slow ctl3->{home} by=1s for=10s; wait 600ms; " +
			"retire {new} on {home}; wait 500ms; read-only on for=3s",
		needs: ledByCtl3, recovery: 3 * scan, deletes: ofWeb, provokes: "S11",
	},
	{ // A router without the leader leaves terminators behind that a follower has created.
		steps: "disconnect {home}->ctl1,{home}->ctl3; wait 30s; touch-identity {home}; restart sdks; wait 60s; " +
			"restart {home}",
		needs: ledByCtl3 | programs, recovery: validation + sdkRetry, deletes: ofAll, again: 1, provokes: rebinds,
		last: true,
	},
	{ // The deletes of a validation are refused at first.
		steps:    "read-only on for=50s; wait 1s; restart {home}",
		recovery: 3 * scan, deletes: ofAll, again: 3, provokes: ofLink, repeats: true,
	},
	{ // Writes outlast their slots in the limiters.
		steps: "touch-identity {home}; wait 1s; lag {ctls} by=35s for=70s", needs: services,
		recovery: 3 * scan, deletes: ofRouters, again: 1, provokes: ofLeader + "S11 S45",
	},
	{ // A controller is too far behind for the log.
		steps: "crash ctl2 for=30s; wait 15s; {edit}; wait 10s; snapshot ctl1,ctl3; wait 40s; transfer ctl2",
		needs: ledByCtl3, recovery: election + reestablish, deletes: ofRouters, provokes: ofLeader,
	},
	{ // The limiters turn creates away.
		steps: "touch-identity routers", needs: hundreds | twoRouters, deletes: ofRouters, provokes: "S38",
	},
	{ // Many creates go through followers.
		steps: "disconnect routers->ctl3; wait 30s; touch-identity routers",
		needs: hundreds | ledByCtl3 | distant, deletes: ofRouters, provokes: "S38", last: true,
	},
	{ // Clients reach what is hosted, also beside a terminator that is dead.
		steps: "host web on routers; wait 60s; restart rtr1 down=2s; wait 3s; call web at {ctls}; wait 120s; " +
			"call web at {ctls}",
		needs: twoRouters, deletes: ofAll, provokes: rebinds, answers: true,
	},
	{ // Clients reach what programs host.
		steps: "bind app on sdks; wait 60s; restart sdks; wait 100s; call app at {ctls}",
		needs: programs, deletes: ofPrograms, answers: true,
	},

	{ // A program has to ask another controller.
		steps: "crash ctl1; wait 40s; restart sdks", needs: peers | programs, loses: "ctl1",
		recovery: sdkLogin, deletes: ofPrograms,
	},
	{ // A program starts while one of its routers is down.
		steps: "crash rtr1; wait 5s; restart sdks", needs: twoRouters | programs, loses: "rtr1",
		recovery: sdkLogin, deletes: ofPrograms,
	},
	{ // A program that hosts at one router only has to move to another.
		steps: "crash rtr1", needs: twoRouters | programs | oneBind, loses: "rtr1", recovery: sdkRetry, last: true,
	},
	{ // A program cannot be told at once that its bind has ended.
		steps: "stall {home}->sdk1 for=15s; wait 1s; rebind sdk1; wait 4s; unbind app on sdk1; wait 5s; bind app on sdk1",
		needs: programs | shortQueue, recovery: sdkPoll + scan, deletes: ofProgram, again: 2, provokes: "S41 S44 S55",
	},
	{ // A program does not answer while its terminators are validated.
		steps: "pause sdk1 for=25s; wait 1s; break {home}<->controllers", needs: programs,
		recovery: reestablish, deletes: ofProgram, provokes: ofLink,
	},
	{ // A program ends while its create waits for a controller.
		steps: "cut {home}<->controllers for=50s; wait 45s; rebind sdks; wait 2s; restart sdk1 down=10s", needs: programs,
		recovery: validation + sdkRetry, deletes: ofPrograms, again: 2, provokes: ofLink + "S11",
	},
	{ // The login of a program expires.
		steps: "pause sdk1 for=31m", needs: programs | oneController, recovery: sdkRetry, deletes: ofProgram,
		provokes: rebinds, last: true,
	},
	{ // More programs leave and come than a batch or a channel has room for.
		steps: "restart sdks down={span}", needs: crowd, recovery: sdkLogin, deletes: ofPrograms, last: true,
	},
	{ // Only the controller that has issued a session knows it.
		steps: "restart ctl2; wait 40s; rebind sdks", needs: programs | legacy | ledByCtl3, deletes: ofPrograms,
	},
	{ // A program binds with a session that has not survived the upgrade, and is too young to be refreshed.
		steps: "restart sdks; wait 10s; upgrade controllers,routers {newest}", needs: oldRelease | programs | legacy,
		recovery: election + sdkRetry, deletes: ofAll, again: 2, provokes: rebinds,
	},
	{ // The same, through a router of the old release.
		steps: "upgrade controllers {newest}; wait 30s; rebind sdks; wait 60s; upgrade routers {newest}",
		needs: oldRelease | programs | legacy, recovery: validation + sdkRetry, deletes: ofAll, again: 2, provokes: ofLeader,
	},
	{ // Controllers of two versions refuse writes until the last one is upgraded.
		steps: "upgrade ctl1 {newest}; wait 20s; upgrade controllers {newest}; wait 30s; upgrade routers {newest}",
		needs: oldRelease | peers, recovery: validation + sdkRetry, deletes: ofAll, again: 1, provokes: ofLeader,
	},
}
