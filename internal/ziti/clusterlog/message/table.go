package message

import "slices"

// table has the most telling messages first: a line may have several. The rows below them say in general words that
// something was refused.
var table = slices.Concat(processes, specific, controllers, routers, calls, unverifiedLogins, logins, programs, reasons,
	mishaps, refusals, failedLogins)

// processes has messages about programs that do not run.
var processes = []Message{
	{Text: "Killed process", By: System, Sure: outOfMemory, Causes: killed},
	{Text: "killed by the OOM killer", By: System, Sure: outOfMemory, Causes: killed},
	{Text: "result 'oom-kill'", By: System, Sure: outOfMemory, Causes: killed},
	{Text: "status=9/KILL", By: System, Sure: wasKilled, Causes: killedOrStopped},
	{Text: "exited with code 137", With: []string{"ziti", "zrok"}, Sure: wasKilled, Causes: killedOrStopped},
	{Text: "status=217/USER", By: System, Causes: nobody},
	{Text: "Failed to determine user credentials", By: System, Causes: nobody},
	{Text: "status=203/EXEC", By: System, Causes: []Cause{{
		Certain: true, Impact: OnRouter,
		Why:   "The program does not run: systemd cannot start its file. What it should host has no terminator.",
		Until: "check that the file after ExecStart= exists and may be executed: systemctl cat UNIT.",
	}}},
	{Text: "status=200/CHDIR", By: System, Causes: []Cause{{
		Certain: true, Impact: OnRouter,
		Why:   "The program does not run: systemd cannot enter its directory. What it should host has no terminator.",
		Until: "check that the directory in WorkingDirectory= exists and that its user may enter it: systemctl cat UNIT.",
	}}},
	{Text: "status=11/SEGV", By: System, Causes: crashed},
	{Text: "status=6/ABRT", By: System, Causes: crashed},
	{Text: "Main process exited, code=exited", By: System, Causes: []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "A program of OpenZiti has exited. Until it runs again, clients do not reach what it hosts.",
		Until: "read the end of its own log: journalctl -u UNIT. If it says nothing, start the program by hand.",
	}}},
	{Text: "address already in use", By: Anybody, Causes: []Cause{{
		Certain: true, Impact: OnRouter,
		Why:   "A program cannot listen on its port, because another process does.",
		Until: "stop the other process, or choose another port: ss -ltnup shows who has it.",
	}}},
	{Text: "no space left on device", By: Anybody, Causes: []Cause{{
		Why:   "A disk is full. If it is that of a controller's database, no terminator is created or deleted.",
		Until: "make room, and restart the program.",
	}}},
	{Text: "Start request repeated too quickly", By: System, Causes: []Cause{{
		Certain: true, Impact: Consequence,
		Why: "The program does not run: it has exited repeatedly, and systemd has given up on it. What it should host has " +
			"no terminator.",
		Until: "fix the errors in its own log, then systemctl reset-failed UNIT and systemctl start UNIT.",
	}}},
}

const (
	outOfMemory = "The system has killed a program of OpenZiti for lack of memory, so what it hosted is unreachable."
	wasKilled   = "A program of OpenZiti was killed, so what it hosted is unreachable."
)

var (
	memoryFull = []string{"Killed process", "killed by the OOM killer", "result 'oom-kill'"}
	killed     = []Cause{{
		Impact: OnRouter,
		Why:    "Routers that host UDP services never clean up short calls, until the memory is full (ziti#4184).",
		Facts:  []string{"ziti-4184"},
		Until:  "update the router.",
		If:     "it is a router that hosts UDP services, and its memory grows from the start",
		Shown:  memoryFull,
	}, {
		Impact: OnRouter,
		Why:    "The machine or the container has too little memory for what runs there.",
		Until:  "start the program again and give it more memory.",
		If:     "the memory of the program does not grow without end",
		Shown:  memoryFull,
	}}
	killedOrStopped = append(slices.Clone(killed), Cause{
		Impact: OnRouter,
		Why:    "Somebody has killed the program, or systemd or Docker has, because it did not end in time.",
		Until:  "start it again.",
		If:     "nothing in the log of the kernel is about memory: journalctl -k",
	})
	nobody = []Cause{{
		Impact: OnRouter,
		Why:    "The program does not run: its unit names a user who does not exist. What it should host has no terminator.",
		Until:  "create the user, or correct User= and Group=: systemctl cat UNIT.",
	}}
	crashed = []Cause{{
		Certain: true, Impact: Consequence,
		Why: "A program of OpenZiti has crashed. Until it runs again, clients do not reach what it hosts.",
		Until: "update it. To find reports of this crash, search OpenZiti's issues for the first function of " +
			"OpenZiti in its stack trace.",
	}}
)

// controllers has messages about controllers and their cluster.
var controllers = []Message{
	{Text: "timelineId initialization attempted after startup", Sure: "A controller has crashed.", Causes: []Cause{{
		Why:   twoDatabases + " (ziti#3613).",
		Facts: []string{"ziti-3613"}, In: Controller,
		Until: oneDatabase,
		If:    "it is the first start with a cluster",
	}, {
		Why:   "A cluster was restored through the setting db, and its dataDir has a database, too (ziti#2891).",
		Facts: []string{"ziti-2891"}, In: Controller,
		Until: "move the database out of the dataDir, or update the controller.",
		If:    "it is a restore",
	}}},
	{Text: "node did not bootstrap in time", Causes: []Cause{{
		Why:   twoDatabases + " (ziti#2682).",
		Facts: []string{"ziti-2682"}, In: Controller,
		Until: oneDatabase,
		If:    "the configuration has both",
	}, {
		Why:   "The controller did not become leader within ten seconds of its first start, so it exited.",
		Until: "start it again. If that does not help, the machine is too slow or the controller does not reach itself.",
		If:    "the configuration has no db",
	}}},
	{Text: "doesn't match peer cluster id", Causes: twoClusters},
	{Text: "mismatched cluster id", Causes: twoClusters},
	{Text: "refusing to bootstrap a new cluster", Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why:   "A controller was told to start a new cluster, and has refused because it is connected to other controllers.",
		Until: "do not initialize it. Make it a member: " + addMember,
	}}},
	{Text: "unable to validate peer connection", Quote: true, Sure: "A controller does not accept the certificate of " +
		"another.", Causes: []Cause{{
		Impact: Unrelated,
		Why:    "The certificate comes from an authority that the controller does not know.",
		Until:  "give all controllers certificates of one root authority, and put it into the ca file of each.",
	}}},
	{Text: "controller cert must have Subject Alternative Name URI", Causes: []Cause{{
		Certain: true,
		Why:     "The controller does not run: its certificate does not name it as a member of a cluster.",
		Until:   "make one with ziti pki create server --spiffe-id controller/NAME.",
	}}},
	{Text: "unable to reach peer at", Quote: true, Sure: "The leader could not connect to a controller that should " +
		"join.", Causes: []Cause{{
		Impact: Unrelated,
		Why:    "Its port is closed to the others.",
		Until:  "open it. The members must reach each other at the addresses that they advertise.",
	}}},
	{Text: "disconnecting non-member peer after grace period", Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why:   "A controller has connected to the cluster, and nobody has made it a member.",
		Until: "if it should be one: " + addMember,
	}}},
	{Text: "different versions detected in cluster", Causes: []Cause{{
		Certain: true,
		Why: "The controllers have different versions, so the cluster refuses every change. As long as that lasts, no " +
			"terminator is created or deleted.",
		Until: "update all controllers to the same version.",
	}}},
	{Text: "running without leader", Causes: leaderless},
	{Text: "Cluster has no leader", Causes: leaderless},
	{Text: "no leader, unable to forward request", Causes: leaderless},
}

const twoDatabases = "The controller crashes because its configuration has both a cluster and db, the database from " +
	"before the cluster"

const addMember = "ziti agent cluster add tls:HOST:PORT, with exactly the address that the other controller advertises."

var (
	oneDatabase = "take db out, start the controller and load the old database: " +
		command("ziti agent cluster restore-from-db", " FILE") + ", or " +
		command("ziti agent controller init-from-db", " FILE") + "."
	twoClusters = []Cause{{
		Certain: true, Impact: Unrelated,
		Why: "A controller cannot join: it belongs to another cluster, mostly because it was started as a cluster of its " +
			"own before.",
		Until: "find out which of the two has your services and identities. Stop the other, move the dataDir of its " +
			"configuration away, and start it empty. Then: " + addMember,
	}}
	leaderless = []Cause{{
		Scenario: "ziti-4160",
		Certain:  true,
		Why: "A controller knew of no leader: the cluster had none, or that controller was cut off. As long as that lasts, " +
			"it creates and deletes no terminator. What was asked for meanwhile may come three minutes late, with B39 " +
			"(ziti#4160: " + versionSpan("B39") + ").",
		Until: "check that more than half of the controllers run and reach each other: ziti agent cluster list.",
	}}
)

// routers has messages about routers and the terminators that they have.
var routers = []Message{
	{Text: "unable to connect to any controllers before timeout", Sure: "The router exited soon after its start, so " +
		"it hosts nothing.", Causes: []Cause{{
		Impact: OnRouter,
		Why:    "It reached no controller, or none let it in.",
		Until:  "compare the address and the certificates of the controller with those in the configuration of the router.",
		If:     "the log has errors about connecting before",
		Shown:  []string{"unable to connect controller", "error connecting ctrl"},
	}, {
		Scenario: "unlucky-instant",
		Impact:   OnRouter,
		Why:      "It was connected, but not at the one moment at which it checks that (ziti#4248).",
		Facts:    []string{"ziti-4248"}, In: Router, Bug: "B46",
		Until: "start it again. A longer timeout does not help.",
		If:    "it has none",
	}}},
	{Text: "no controller endpoints found in", Sure: "The router does not start, because its endpoints file is " +
		"empty.", Causes: []Cause{{
		Scenario: "ziti-2692", Impact: OnRouter,
		Why:   "Controllers that were upgraded sent the routers an empty list (ziti#2692).",
		Facts: []string{"ziti-2692"},
		Until: "update the controllers. Then delete the file that the message names, or update the router.",
	}}},
	{Text: "heartbeat not received in time, closing control channel", Sure: silent, Causes: silence},
	{Text: "no heartbeat response from controller in time", Sure: silent, Causes: silence},
	{Text: "no heartbeat response from controller since reconnecting", Sure: silent, Causes: silence[:1]},
	{Text: "gap detected in data model events", Causes: []Cause{{
		Why:   "The router has missed a change of services or policies, and asks for it again.",
		Until: "wait.",
		If:    "it ends",
	}, {
		Why:   "The controller skips the change that the router asks for. Meanwhile the router hosts nothing new.",
		Facts: []string{"skipped-change"}, In: Router,
		Until: "none was tested. scenarios/openziti-code/skipped-change.txt has a fix.",
		If:    "it comes many times in a second",
	}}},
	{Text: "out of order event detected", Sure: "A copy of services and policies has refused a change, because it has " +
		"that index already.", Causes: []Cause{{
		Scenario: "restart-behind",
		Why: "A controller has restarted before it had applied its whole log. It gives routers outdated services and " +
			"policies from then on (ziti#4439).",
		Facts: []string{"B57"}, In: Controller,
		Until: "restart that controller when nothing is being changed, and then edit any service, so that routers " +
			"get everything anew.",
		If: "a controller of a cluster logs it, soon after its start",
	}, {
		Impact: Unrelated,
		Why:    "A router has got the same change twice, as from two controllers.",
		Until:  "nothing has to be done.",
		If:     "a router logs it",
	}}},
	{Text: "post-create inspect: timed out", Causes: inspection},
	{Text: "post-create inspect timed out", Causes: inspection},
	{Text: "sdk reported terminator invalid", Causes: forgotten},
	{Text: "terminator sdk state invalid", Causes: forgotten},
	{Text: "query to sdk indicated terminator is invalid", Causes: forgotten},
	{Text: "post-create inspect: channel closed", Causes: gone},
	{Text: "edge channel closed while setting up terminator", Causes: gone},
	{Text: "terminator sdk channel closed, not trying to establish", Causes: gone},
	{Text: "terminator was replaced after being put into deleting state", Sure: "A service was hosted again while the " +
		"router still deleted its old terminator.", Causes: []Cause{{
		Scenario: "ziti-3609",
		Why:      "A program bound it again, and its new terminator may be lost (ziti#2508, ziti#3609).",
		Facts:    []string{"B31"}, In: Router,
		Until: "restart the program if clients do not reach the service.",
	}}},
	{Text: "router already connected and churn threshold not met", Causes: []Cause{{
		Impact: OnRouter,
		Why: "The controller refuses a router that counts as connected already. It has lost its connection, and the " +
			"controller has not noticed yet. That ends by itself within a minute.",
		Until: "wait.",
		If:    "it ends",
	}, {
		Impact: OnRouter,
		Why:    "Two routers run with one identity and displace each other.",
		Until:  "stop one of the two.",
		If:     "it persists, or the router connects from two addresses",
		Again:  true,
	}}},
	{Text: "churn threshold met. replacing connection", Causes: []Cause{{
		Impact: OnRouter,
		Why: "A router has connected while the controller still counted it as connected. It has restarted or lost its " +
			"connection, and the controller had not noticed.",
		Until: "wait.",
		If:    "it does not recur",
	}, {
		Impact: OnRouter,
		Why:    "Two routers run with one identity. They displace each other, and each loses its terminators then (S24).",
		Facts:  []string{"S24"}, In: Controller,
		Until: "stop one of the two.",
		If:    "it recurs about once a minute, or the router connects from two addresses",
		Again: true,
	}}},
	{Text: "unknown/unenrolled router", Sure: lockedOut, Causes: unknownRouter},
	{Text: "incorrect fingerprint/unenrolled router", Sure: lockedOut, Causes: otherCertificate},
	{Text: "router fingerprint mismatch", Sure: lockedOut, Causes: otherCertificate},
	{Text: "could not find router closing channel", Sure: lockedOut, Causes: unknownRouter},
	{Text: "invalid edge router for session", Sure: notAtThisRouter, Causes: unallowed},
	{Text: "may not be used for service", Sure: notAtThisRouter, Causes: unallowed},
	{Text: "tunneling not enabled", Sure: "A controller has no identity for a router's tunneler.", Causes: []Cause{{
		Why:   "The router should host or call a service itself, but its tunneler is off.",
		Until: "ziti edge update edge-router ROUTER --tunneler-enabled.",
	}}},
	{Text: "unfixable hosting error", Causes: []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "The router permanently refuses to host the service for this program. The log of the router says why.",
		Until: "give gyre check the log of the router.",
	}}},
	{Text: "controller too busy", Sure: "A controller has put off a terminator, and the router tries " +
		"again.", Causes: []Cause{{
		Scenario: "ziti-3524",
		Why:      "Too many terminators are created at once (ziti#3524).",
		Until:    "start a few programs at a time.",
		If:       "many programs or routers have just started",
	}, {
		Why:   "The cluster has no leader. Controllers that have the fix of ziti#4160 call that busy.",
		Until: leaderless[0].Until,
		If:    "a controller has just stopped, or logs that there is no leader",
		Shown: []string{"running without leader", "Cluster has no leader"},
	}}},
	{Text: "HostedServiceRegistry).Inspect(0x0", Sure: "A router has crashed.", Causes: []Cause{{
		Impact: OnRouter,
		Why: "Somebody asked a router without a tunnel listener for its terminators, as ziti fabric validate " +
			"router-ert-terminators does (ziti#4114).",
		Facts: []string{"ziti-4114"}, In: Router,
		Until: "start the router again, and do not run that command until all routers are updated.",
	}}},
}

const (
	silent = "A router and a controller have closed their connection. Until it is back, that controller takes the " +
		"router's terminators for offline."
	lockedOut       = "A controller does not let a router in, so clients do not reach what that router hosts."
	notAtThisRouter = "A controller does not allow a router or a program to host or call a service at this router."
)

var (
	silence = []Cause{{
		Impact: OnRouter,
		Why:    "Nothing has passed between the two, or one of them hung.",
		Until:  "if the router does not connect again, restart it.",
		If:     "the network or a machine was down or overloaded",
	}, {
		Impact: OnRouter,
		Why:    "The clock of the machine was set forward.",
		Facts:  []string{"clock-step"},
		Until:  "wait: the router connects again.",
		If:     "the times in the log jump",
	}}
	inspection = []Cause{{
		Why: "The router asks the program whether it still listens and does not understand the answer of its SDK: " +
			`"post-create inspect: timed out waiting for response, closing terminator" (ziti#4011).`,
		Facts: []string{"B38", "answers-old-way"}, In: Router,
		Until:    "update the SDK of the program, or the routers.",
		Scenario: "sdk-inspect",
		If:       "both have these versions",
	}, {
		Why: "With the same routers it was reported of tunnelers, whose SDK answers correctly. The cause of that is " +
			"unknown (openziti.discourse.group/t/5711).",
		Facts: []string{"B38"}, In: Router,
		Until: "update the routers; whether that helps is not known.",
		If:    "the program is built on the C SDK",
	}, {
		Why: "The program was asked three times in ten minutes whether it still listens, and has not answered. It hangs, " +
			"or nothing passes between the two.",
		Until: "restart the program.",
		If:    "the router has another version",
	}}
	forgotten = []Cause{{
		Certain: true,
		Why: "The router has asked the program whether it still hosts the service. The program said no, so the router has " +
			"deleted the terminator.",
		Until: "if clients still want the service, restart the program.",
	}}
	gone = []Cause{{
		Certain: true,
		Why: "The connection between the program and its router has ended, so the router does not keep the terminator. " +
			"When the program connects again, it creates another one.",
		Until: "check that the program runs and reaches the router.",
	}}
	unknownRouter = []Cause{{
		Impact: OnRouter,
		Why:    "The router was deleted, or the controller has another database than before.",
		Until:  "if ziti edge list edge-routers does not show it, restore the database, or create and enroll the router.",
		If:     "every controller refuses it",
	}, {
		Impact: OnRouter,
		Why:    "The router is new, and this controller is behind the others.",
		Until:  "wait: the router connects again.",
		If:     "there are several controllers, and the router was created a moment ago",
	}}
	otherCertificate = []Cause{{
		Impact: OnRouter,
		Why: "The router has another certificate than the controller expects: it was enrolled again, or one of the two " +
			"was restored from a copy.",
		Until: "if every controller keeps refusing it: ziti edge re-enroll edge-router ROUTER, then enroll it on its " +
			"machine.",
	}}
	unallowed = []Cause{{
		Why: "An edge router policy or a service edge router policy is missing, or has not reached that controller yet. " +
			"Once it is there, a terminator can take three more minutes, with B40 (ziti#4193: " + versionSpan("B40") +
			") or, in the newest version, S33.",
		Until: "ziti edge policy-advisor identities IDENTITY SERVICE says which policy is missing.",
	}}
)
