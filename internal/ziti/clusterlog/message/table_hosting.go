package message

// The rows of this file explain what the controller, the router and the Go SDK log when a terminator is refused or a
// bind fails. The update tool of package facts collects those texts from the sources, and fails if one has no row.

// aboutHosting has what shows that a line is about hosting: the field or the operation in a line of a controller, the
// function of a router, the messages with which the Go SDK passes a reason on, and the type of the session, which lines
// have in place of its token since 8415a7dbf. Many reasons refuse calls, too.
var aboutHosting = []string{
	"terminatorId", "create.terminator", "reateTerminator", "reateTunnelTerminator",
	"processBind", "hosting error: ", "bind request ", "creating listener ", "establish listener",
	"sessionType=[Bind]", "sessionType=Bind", `sessionType="Bind"`, `"sessionType":"Bind"`,
}

// specific has messages, mostly of processes that exit, whose lines also contain the text of a more general row.
var specific = []Message{
	{Text: "xgress_edge_tunnel unable to authenticate to controller", Quote: true, Sure: "The router has exited at its " +
		"start, because its tunneler got no login (ziti#2238).", Causes: []Cause{{
		Impact: OnRouter, Facts: []string{"ziti-2238"}, In: Router,
		Why:   "Its configuration has a tunnel listener, but its tunneler flag is off.",
		Until: "ziti edge update edge-router ROUTER --tunneler-enabled, and start the router.",
		If:    "the error says that tunneling is not enabled",
	}, {
		Impact: OnRouter, Facts: []string{"ziti-2238"}, In: Router,
		Why:   "No controller has answered within 30 seconds.",
		Until: "start the router again when the controllers run.",
		If:    "the error is a timeout",
	}}},
	{Text: "controller has moved from legacy mode", Sure: changesTunneler, Causes: dataModelChanged},
	{Text: "controller no longer supports the router data model", Sure: changesTunneler, Causes: dataModelChanged},
	{Text: "does not support JWT format legacy sessions", Causes: []Cause{{
		Certain: true, Impact: OnRouter,
		Why:   "The router refuses a controller of an earlier major version (ziti#3569). Without another it exits.",
		Until: "upgrade the controllers before the routers.",
	}}},
	{Text: "rejecting bind, invalid session type", Causes: wrongType},
	{Text: "failed to send remove terminators v2 request", Quote: true, Causes: undeleted},
	{Text: "could not get identity during run", Causes: []Cause{{
		Certain: true,
		Why:     "The program has crashed: it hosts under an instance name, and could not load its certificate to sign it.",
		Until:   "check the certificate and key of its identity, or host without an instance name.",
	}}},
}

// reasons has the reasons for which a terminator is refused or a bind fails.
var reasons = []Message{
	// Sessions of the Go SDK.
	{Text: noBindSession, With: notFound, Quote: true, Sure: "The program cannot host the service: the controller " +
		"does not find the id by which it asks for it.", Causes: []Cause{{
		Why: "The service was deleted and created again, and the program keeps the id of the old one " +
			"(sdk-golang#238).",
		Facts: []string{"keeps-service-id"},
		Until: "restart the program, and update its SDK.",
		If:    "ziti edge list services shows the service with another id",
	}, {
		Why: "The service was deleted, or no service policy lets the program host it any more. If it comes back under its " +
			"name in time, a newer SDK takes the new id.",
		Until: advisor + " Restart the program if it does not host again.",
		If:    "the service or its policy has just been changed",
	}}},
	{Text: noBindSession, With: []string{"INVALID_POSTURE", "InvalidPosture"}, Quote: true, Causes: postureFailed},
	{Text: noBindSession, With: []string{"UNAUTHORIZED", "Unauthorized"}, Quote: true, Causes: []Cause{{
		Why:   "The login of the program has ended, so it gets no session to host the service. It logs in again.",
		Until: "if the message recurs, look the identity up: ziti edge list identities.",
	}}},
	{Text: noBindSession, With: []string{"dial tcp", "context deadline exceeded", "Client.Timeout"}, Quote: true,
		Causes: []Cause{unreachable}},
	{Text: noBindSession, Quote: true, Causes: noSession},
	{Text: "identity does not have permission to bind service", Quote: true, Causes: unbound},
	{Text: "failure refreshing bind session even after", Quote: true, Causes: loginFailed},
	{Text: "unable to establish API session", Quote: true, Causes: loginFailed},
	{Text: "no apiSession, authentication attempt failed", Quote: true, Causes: loginFailed},
	{Text: "failed to authenticate", With: []string{"listenerStartOverEvent"}, Quote: true, Causes: loginFailed},
	{Text: "failed to to refresh session", Quote: true, Causes: []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "The program could not renew the session with which it hosts a service, and asks for another one.",
		Until: "if that fails, too, its log says why.",
	}}},

	// Checks of the controller.
	{Text: "selected terminator address conflicts with", Quote: true, Sure: idTaken, Causes: conflicting},
	{Text: "selected id conflicts with terminator for", Quote: true, Sure: idTaken, Causes: conflicting},
	{Text: "belongs to different identity", With: []string{"shared identity"}, Quote: true, Causes: []Cause{{
		Certain: true,
		Why: "Another identity already hosts the service under the same instance name, so the controller refuses the " +
			"terminator.",
		Until: "give each host its own name in its listen options. ziti edge list terminators shows who has this one.",
	}}},
	{Text: "cost must be between 0 and", With: []string{"invalid cost"}, Quote: true, Causes: []Cause{{
		Certain: true,
		Why:     "The terminator is refused because its cost is above 65535.",
		Until:   "lower the cost in the listen options of the service, or in the hosting costs of the identity.",
	}}},
	{Text: "wrong session type", With: aboutHosting, Quote: true, Causes: wrongType},
	{Text: "incorrect session type", With: aboutHosting, Quote: true, Causes: wrongType},
	{Text: "access and service tokens do not match", With: aboutHosting, Quote: true, Causes: []Cause{{
		Certain: true,
		Why:     "The program wants to host with a session that belongs to another identity than its login.",
		Until:   "let each identity use its own context, and restart the program.",
	}}},
	{Text: "session token is not durable", With: aboutHosting, Quote: true, Causes: []Cause{{
		Certain: true,
		Why:     "The program has a login without OIDC, and wants to host with a session that was made for one with OIDC.",
		Until:   "restart the program.",
	}}},
	{Text: "unable to verify edge router access", With: aboutHosting, Quote: true, Causes: []Cause{{
		Certain: true,
		Why:     "The controller could not read the policies from its database, and so has refused the terminator.",
		Until:   "wait for the next attempt. If the error stays, look at the disk of that controller.",
	}}},
	{Text: "edge router does not have bind access to service", Sure: "A controller refuses a terminator of a router, " +
		"because it finds no policy that lets the router host the service.", Causes: []Cause{{
		Why:   "The router's service policy of type Bind was taken away, and the router had not heard of that yet.",
		Until: advisor,
		If:    "the advisor finds something missing",
	}, {
		Why:   "The policy is new, and this controller is behind the others.",
		Until: "wait: the router asks again in two to three minutes.",
		If:    "there are several controllers, and the policy was edited a moment before",
	}}},
	{Text: "edge router identity is disabled", Causes: disabledRouter},
	{Text: " is disabled", With: aboutHosting, Quote: true, Causes: disabledRouter},
	{Text: "provided terminator id is blank", Causes: []Cause{{
		Scenario: "blank-id", Facts: []string{"B16"}, In: Router,
		Why:   "The router has asked for a terminator that it had closed meanwhile (ziti#1685).",
		Until: "update the router.",
	}}},
	{Text: "not allowed to operate on terminators on other routers", Sure: notItsOwn, Causes: conflicting[:1]},
	{Text: "incorrect binding", With: aboutHosting, Quote: true, Sure: notItsOwn, Causes: conflicting[:1]},
	{Text: "terminator not found", With: aboutHosting, Quote: true, Causes: alreadyGone},
	{Text: "invalid terminator: not found", Causes: alreadyGone},

	// Checks of the router.
	{Text: "failed due to error(s)", With: aboutHosting, Quote: true, Causes: postureFailed},
	{Text: "no policies provide access", With: aboutHosting, Quote: true, Sure: routerRefuses, Causes: unknownToRouter},
	{Text: "identity not found by id", With: aboutHosting, Quote: true, Sure: routerRefuses, Causes: unknownToRouter},
	{Text: "service not found by id", With: aboutHosting, Quote: true, Sure: routerRefuses, Causes: unknownToRouter},
	{Text: "public key not found", With: aboutHosting, Quote: true, Sure: unverified, Causes: unknownSigner},
	{Text: "token is expired", With: aboutHosting, Quote: true, Sure: unverified, Causes: []Cause{{
		Why:   "The session or the login of the program has expired, or the clock of a machine is wrong.",
		Until: "compare the clocks. Restart the program if it does not get another session by itself.",
	}}},
	{Text: "invalid service session token type", With: aboutHosting, Quote: true, Sure: unverified, Causes: badToken},
	{Text: "service session token that is not valid", With: aboutHosting, Quote: true, Sure: unverified, Causes: badToken},
	{Text: "kid header ", With: aboutHosting, Quote: true, Sure: unverified, Causes: badToken},
	{Text: "unable to verify service session token", Quote: true, Sure: unverified, Causes: badToken},
	{Text: "could not find api session for channel", Sure: loginless, Causes: loggedOut[:1]},
	{Text: "channel too busy", With: []string{"terminator"}, Quote: true, Causes: []Cause{{
		Certain: true,
		Why:     "The router's queue to the controller is full, so its request for a terminator waits for another attempt.",
		Until:   "wait. If it recurs, the controller is overloaded or the connection to it is stalled.",
	}}},

	// These texts are part of some above.
	{Text: "invalid service", With: aboutHosting, Quote: true, Sure: noSuchService, Causes: unknownService},
	{Text: "service not found", With: aboutHosting, Quote: true, Sure: noSuchService, Causes: unknownService},

	// Tunnelers.
	{Text: "no compatible host config found", Causes: []Cause{{
		Certain: true,
		Why: "A tunneler may host a service, but the service has no configuration host.v1 or host.v2 that says where the " +
			"application is. So the tunneler makes no terminator.",
		Until: "give the service such a configuration: ziti edge list configs. If only programs should host it, take the " +
			"tunneler out of its Bind policy.",
	}}},
	{Text: "unable to decode server config of type", Quote: true, Causes: misconfigured},
	{Text: "configuration specifies 'Forward", Quote: true, Causes: misconfigured},
	{Text: "' address translation '", Quote: true, Causes: misconfigured},
	{Text: "] specifies 'forward", Quote: true, Causes: misconfigured},
	{Text: "as `allowed_source_address`", Quote: true, Causes: misconfigured},
	{Text: "could not parse host.v1 proxy address", Quote: true, Causes: misconfigured},
	{Text: "failed adding routes for allowed source addresses", Quote: true, Causes: misconfigured},
	{Text: "failed to setup options", By: Anybody, Quote: true, Causes: misconfigured},
	{Text: "error setting up health checks", By: Anybody, Quote: true, Causes: []Cause{{
		Certain: true,
		Why: "A tunneler cannot use a health check in the host configuration of a service. It does not go on to the " +
			"further terminators of that service.",
		Until: misconfigured[0].Until,
	}}},
	{Text: "failed to add local route for allowed source address", Quote: true, Causes: []Cause{{
		Certain: true,
		Why:     "A tunneler cannot add an address of allowedSourceAddresses locally, so it does not host the service.",
		Until:   "give it the capability CAP_NET_ADMIN, or take allowedSourceAddresses out of the configuration.",
	}}},
	{Text: "error getting current identity information", Quote: true, Causes: []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "A tunneler could not read its own identity, so it does not host the service, and does not try again.",
		Until: "restart it, or edit the service.",
	}}},
}

// mishaps has messages about a bind that failed on its way, and about what follows a failure. Their lines may end with
// one of the reasons.
var mishaps = []Message{
	{Text: "listener was not established in time", Sure: "A router took a bind of the program, and has not confirmed a " +
		"terminator within a minute. The program binds again.", Causes: []Cause{{
		Impact: Consequence,
		Why:    "The controllers are busy or have no leader, or the router does not reach them.",
		Until:  "give gyre check the log of that router.",
	}}},
	{Text: "failed to establish listener", By: Anybody, Quote: true, Causes: bindFailed},
	{Text: "] details, scheduling re-try", Quote: true, Causes: unasked},
	{Text: "failed to list routers: ", By: Anybody, Quote: true, Causes: unasked},
	{Text: "unable to unbind session for conn", With: stalledWrite, Quote: true, Causes: stalled},
	{Text: "failed to close listener", With: stalledWrite, Quote: true, Causes: stalled},
	{Text: "error listening for service", Quote: true, Causes: bindFailed},
	{Text: "responded with error", With: aboutHosting, Quote: true, Causes: refused},
	{Text: "failed to send error response", With: aboutHosting, Quote: true, Causes: unsent},
	{Text: "failed to send CreateTunnelTerminatorResponse", Quote: true, Causes: unsent},
	{Text: "failed to send bind success", Quote: true, Causes: []Cause{{
		Certain: true,
		Why: "The router could not tell a program that its bind has succeeded: their connection is closed or stalled. The " +
			"program may give the bind up.",
		Until: lost[0].Until,
	}}},
	{Text: "post-create inspect: error sending inspect request", Quote: true, Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why:   "The router could not ask a program whether it still listens, and keeps the terminator without an answer.",
		Until: "if calls to the service fail, restart the program.",
	}}},
	{Text: "no terminator found for id", Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why: "A controller has answered a create after the router had closed that terminator. If it was created, it may be " +
			"left over for a while.",
		Until: "if it recurs often, find out what closes the terminators: give gyre check the whole log.",
	}}},
	{Text: "remove terminator failed", Quote: true, Causes: undeleted},
	{Text: "failure removing terminators", Quote: true, Causes: undeleted},
	{Text: "failed to send RemoveTerminatorsRequest", Quote: true, Causes: undeleted},
	{Text: "unable to queue remove terminators operation", Quote: true, Causes: undeleted},
	{Text: "terminator update failed, re-creating terminator", Quote: true, Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why: "A router could not write a new cost or precedence of a program's terminator. It sends them again, in a " +
			"create with the same id.",
		Until: "wait. If it recurs, check that the controllers have a leader: ziti agent cluster list.",
	}}},
	{Text: "terminator update failed", Quote: true, Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why: "A router could not write a new cost or precedence of a terminator, so the controllers may still choose it by " +
			"the old ones.",
		Until: "compare them with what the host has set: ziti edge list terminators. If they differ, restart the host.",
	}}},
	{Text: "could not renew the API Session Certificate", Quote: true, Causes: []Cause{{
		Certain: true, Impact: Consequence,
		Why: "The program could not renew the certificate that it shows to routers, and tries again. Once the old one has " +
			"expired, routers do not let it in.",
		Until: "if the message recurs, check that the program reaches a controller and is logged in.",
	}}},
	{Text: "hosted service registry has been shutdown", Causes: stopping},
	{Text: "error, cancelling processing", With: aboutHosting, Quote: true, Causes: stopping},
	{Text: "timed out sending listener ", Quote: true, Causes: []Cause{{
		Certain: true,
		Why: "The SDK of the program is too busy to take note of an answer to its bind. It may wait for a terminator that " +
			"it has, or repeat a bind that cannot succeed.",
		Until: "restart the program if its service has no terminator.",
	}}},
	{Text: "failed to sign identity", Quote: true, Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why:   "The program cannot sign its instance name with its private key, and binds without that signature.",
		Until: "check that the key in its identity file can be used.",
	}}},

	{Text: "could not unmarshal CreateT", Quote: true, Causes: garbled},
	{Text: "failed to unmarshal create terminator message", Quote: true, Causes: garbled},
	{Text: "error unmarshalling create terminator v2 response", Quote: true, Causes: garbled},
	{Text: "error unmarshalling remove terminators v2 response", Quote: true, Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why:   "A router could not read a controller's answer to its request to delete terminators. It asks again later.",
		Until: garbled[0].Until,
	}}},
	{Text: "failed to marshal CreateTunnelTerminatorResponse", Quote: true, Causes: garbled},
	{Text: "connId not set. unable to process bind message", Causes: garbled},
	{Text: "unexpected response to connect attempt", With: []string{".listen", "establish listener", "creating listener "},
		Quote: true, Causes: garbled},
	{Text: "] for bound conn[", Quote: true, Causes: garbled},
	{Text: "failed to initialize e2ee for mode", Quote: true, Causes: internal},
	{Text: "session was not found after load", With: aboutHosting, Quote: true, Causes: internal},
	{Text: "failed to create listener, ", By: Anybody, Quote: true, Causes: internal},
	{Text: "multi-listener expects only listeners", Causes: internal},
	{Text: "unable to create end-to-end encrytpion key-pair", Quote: true, Causes: internal},
	{Text: "error adding message sink", With: []string{"NewListenConn"}, Quote: true, Causes: internal},

	{Text: "failed to send state response", Quote: true, Causes: afterTheEnd},
	{Text: "sdk context closed", Causes: afterTheEnd},
	{Text: "failed to close listener", With: []string{"listenerNotRetriableEvent"}, Quote: true, Causes: afterTheEnd},
	{Text: "error closing listener added after", Quote: true, Causes: afterTheEnd},
	{Text: "failure closing edge listener", Quote: true, Causes: afterTheEnd},
	{Text: "failed to cleanup listener for service", Quote: true, Causes: afterTheEnd},
}

const (
	noBindSession   = "failure creating Bind session to service"
	advisor         = "ziti edge policy-advisor identities IDENTITY SERVICE says what is missing."
	changesTunneler = "The router has exited, to start again with its other tunneler."
	idTaken         = "A controller refuses a terminator whose id belongs to another one."
	notItsOwn       = "A controller does not let a router change or delete a terminator that is not its own."
	routerRefuses   = "A router does not let a program host a service."
	unverified      = "The session of a program could not be verified, so it gets no terminator."
	noSuchService   = "A controller refuses a terminator, because it finds no such service that the host may bind."
)

var (
	// notFound has the ways in which versions of the Go SDK print that answer of a controller.
	notFound = []string{"NOT_FOUND", "status code: 404", "SessionNotFound", "service not found"}

	// stalledWrite has the errors of a message that could not be sent on a connection that is still open.
	stalledWrite = []string{"timeout waiting for message to be written to wire", "timeout waiting to put message"}

	stalled = []Cause{{
		Why: "The connection of the program to its router has stalled, and the program has closed its listener there. The " +
			"router may keep the terminator until it notices.",
		Until: "check the network between the two. Restart the program if it does not host again.",
	}}
	dataModelChanged = []Cause{{
		Impact: OnRouter, Facts: []string{"ziti-2694"}, In: Router, Again: true,
		Why:   "Its controllers disagree about the router data model, so it restarts in a loop (ziti#2694).",
		Until: "upgrade all controllers, or the router.",
		If:    "the message recurs",
	}, {
		Impact: OnRouter,
		Why:    "Its controller was upgraded, or the setting routerDataModel of the controller was changed.",
		Until:  "start the router again, unless a supervisor does.",
		If:     "it comes once",
	}}
	wrongType = []Cause{{
		Certain: true,
		Why:     "The program wants to host a service with a session for calling it, so it gets no terminator.",
		Until:   "correct the program: it must ask for a session of type Bind.",
	}}
	postureFailed = []Cause{{
		Certain: true,
		Why:     "The machine of the program does not pass a posture check of the policy that lets it host the service.",
		Until:   unfit[0].Until,
	}}
	loginFailed = []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "The program got no login that the controller accepts, so it cannot host. The message ends with why.",
		Until: "check that it reaches a controller, and look its identity up: ziti edge list identities.",
	}}
	conflicting = []Cause{{
		Why:   "The router was started with a copy of another router's files, which hold the ids of terminators.",
		Until: "stop the router, delete its saved router data model, and start it.",
		If:    "the other terminator is on a different router, and this one saves its ids: " + versionSpan("B27"),
	}, {
		Why:   "The router has used an id for a second service, binding or identity. No bug is known for that.",
		Until: "restart the router or the program, so that it gets another id.",
		If:    "it is on the same router",
	}}
	alreadyGone = []Cause{{
		Impact: Unrelated,
		Why: "A router wanted to change or delete a terminator that this controller does not have: it is deleted already, " +
			"or the controller is behind the others.",
		Until: "if its host still wants it, check that it exists: ziti edge list terminators.",
	}}
	unknownToRouter = []Cause{{
		Why:   "The service, the identity or the service policy of type Bind is gone, or was never there.",
		Until: advisor,
		If:    "the advisor finds something missing",
	}, {
		Why:   "One of them is new, and has not reached the router yet.",
		Until: "wait. If the advisor finds nothing and the message stays, restart the router.",
		If:    "it was created a moment before",
	}}
	unknownService = []Cause{{
		Why:   "The service was deleted, or the router that hosts it has no service policy of type Bind for it.",
		Until: advisor + " A program closes its listener for good, so restart it afterwards.",
		If:    "the advisor finds something missing",
	}, {
		Suspect: "S19", Scenario: "scenarios/suspects/S19-ahead-of-its-controller.txt",
		Why:   "The service is new, and this controller is behind the others.",
		Until: "a router asks again in two to three minutes. Restart a program.",
		If:    "there are several controllers, and the service was created a moment before",
	}}
	disabledRouter = []Cause{{
		Certain: true,
		Why:     "The identity of a router is disabled, so the controllers let its tunneler neither host nor call a service.",
		Until:   "enable the identity that has the router's id, through the management API.",
	}}
	badToken = []Cause{{
		Why:   "What the program sent is no session that a controller of this network has signed.",
		Until: "restart the program, so that it gets another session.",
	}}
	misconfigured = []Cause{{
		Certain: true,
		Why:     "A tunneler cannot use the host configuration of a service, so it does not host it.",
		Until:   "correct what the message names: ziti edge list configs.",
	}}
	bindFailed = []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "A program or a tunneler could not bind a service. The end of the message is the reason.",
		Until: "give gyre check the logs of its routers, too.",
	}}
	unsent = []Cause{{
		Certain: true, Impact: Consequence,
		Why: "A controller could not answer a router's request for a terminator, because their connection has ended. The " +
			"router may take minutes to ask again.",
		Until: "check that the router is connected again: ziti edge list edge-routers.",
	}}
	undeleted = []Cause{{
		Certain: true, Impact: Unrelated,
		Why: "A router could not delete terminators that it does not need any more. It tries again, and until then some " +
			"are left over.",
		Until: "check that the controllers have a leader: ziti agent cluster list.",
	}}
	stopping = []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "The router is shutting down, and takes no more binds.",
		Until: "start it again. Programs then bind again by themselves.",
	}}
	garbled = []Cause{{
		Why: "A message about a terminator could not be read or written, so the terminator may not be created. The two " +
			"sides may have versions that do not fit.",
		Until: "compare the versions of the program, the router and the controller.",
	}}
	internal = []Cause{{
		Why:   "A bind has failed in a way that OpenZiti's code does not expect. No bug is known for that.",
		Until: "restart the program, and report the message to OpenZiti if it recurs.",
	}}
	afterTheEnd = []Cause{{
		Certain: true, Impact: OnCalls,
		Why:   "A message about a call, or about a listener that had ended, was not delivered. Hosting is not affected.",
		Until: "none is needed.",
	}}
)
