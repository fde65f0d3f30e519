package message

import "slices"

// programs has messages about the logins of programs, their sessions and their connections.
var programs = []Message{
	{Text: "has expired", With: []string{"x509: "}, By: Anybody, Causes: []Cause{{
		Certain: true, Impact: OnRouter,
		Why: "A certificate has expired or is not valid yet, or the clock of a machine is wrong. Who needs it does not " +
			"connect.",
		Until: "compare the clocks, and renew the certificate that the message mentions.",
	}}},
	{Text: "Certificate verification failed", By: Anybody, Causes: untrusted},
	{Text: "failed to verify certificate", By: Anybody, Quote: true, Causes: untrusted},
	{Text: "x509: certificate", By: Anybody, Quote: true, Causes: untrusted},
	{Text: "invalid client certificate for api session", Sure: "A router does not let a program in.", Causes: []Cause{{
		Why: "The program has renewed its certificate and keeps using its previous login, which routers then refuse " +
			"(ziti#2813).",
		Facts: []string{"ziti-2813"},
		Until: "restart the program.",
		If:    "the program has worked with this router before",
	}, {
		Why: "The program has logged in at a controller whose certificate authority the router does not know. That happens " +
			"when controllers with certificate authorities of their own change roles (ziti#3857).",
		Facts: []string{"ziti-3857"}, In: Router,
		Until: "update the routers.",
		If:    "there are several controllers, and it began when another one took the lead",
	}, {
		Why: "The program shows another certificate than that of its login, for example one of two that an authority of " +
			"your own has made for it (edge#1226).",
		Until: "give each program one certificate, and restart it.",
		If:    "the identities have certificates of your own authority",
	}}},
	{Text: "service access token invalid; treating as invalid session", Quote: true, Causes: []Cause{{
		Certain: true,
		Why: "A controller does not accept the token of a session: it has expired, was revoked, is damaged or belongs to " +
			"another login. The controller tells the program to get another session.",
		Until: "restart the program if the message recurs.",
	}}},
	{Text: "token is malformed", By: Anybody, Sure: "Something that should be a signed token is none.", Causes: []Cause{{
		Scenario: "ziti-4145",
		Why:      "The controllers were upgraded and refuse the earlier sessions (ziti#4145).",
		Facts:    []string{"B55"}, In: Controller,
		Until: "restart the programs.",
		If:    "it began with an upgrade of the controllers",
	}, {
		Impact: OnCalls,
		Why:    "The router does not pass the login of a client on to the controller (ziti#1916).",
		Facts:  []string{"ziti-1916"}, In: Router,
		Until: "update the router.",
		If:    "the controllers are a cluster, and every call fails",
	}, {
		Why:   "A token for an enrollment or from an identity provider is empty, cut off, or no JWT.",
		Until: "look at the token: a JWT has three parts with dots between them.",
		If:    "the program was enrolling or logging in",
	}}},
	{Text: "session does not belong to api session", Causes: []Cause{anotherLogin}},
	{Text: "invalid api session", By: Anybody, Sure: loginless, Causes: loggedOut},
	{Text: "invalid api-session", By: Anybody, Sure: loginless, Causes: loggedOut},
	{Text: "no api session found for token", Sure: loginless, Causes: loggedOut},
	{Text: "api session invalidated, while connecting", Sure: loginless, Causes: loggedOut},
	{Text: "invalid session", With: []string{"create.circuit"}, By: Anybody, Causes: []Cause{{
		Certain: true,
		Why:     "A client called with a session that the controller does not have. Terminators are not the cause.",
		Until:   "if the client never gets through, restart it.",
		Impact:  OnCalls,
	}}},
	{Text: "invalid session", By: Anybody, Sure: sessionless, Causes: endedSession},
	{Text: "service session removed", Sure: sessionless, Causes: endedSession},
	{Text: "[UNAUTHORIZED/", Quote: true, Causes: unauthorized},
	{Text: "/UNAUTHORIZED", By: Anybody, Quote: true, Causes: unauthorized},
	{Text: "no api session token set for", Causes: unauthorized},
	{Text: "api session is no longer valid", Causes: unauthorized},
	{Text: "listServicesUnauthorized", Causes: []Cause{{
		Scenario: "sdk-golang-394",
		Why: "The login of the program has ended, for example while the machine slept, and it keeps using it " +
			"(sdk-golang#394).",
		Facts: []string{"no-login"},
		Until: "restart the program, and update it.",
		If:    "the program uses such an old SDK",
	}, {
		Why:   "The login of the program has ended, and it logs in again by itself.",
		Until: "if its services do not come back, restart it.",
		If:    "it uses a newer one",
	}}},
	{Text: "INVALID_AUTH", Sure: "A controller refuses a login. It tells the program no reason, but writes one into its " +
		"own log.", Causes: []Cause{{
		Why:   "The identity was deleted or disabled, or was enrolled again and has another certificate now.",
		Until: "look it up: ziti edge list identities. Enroll the program again only if the controller's log confirms this.",
		If:    "the login has worked before",
	}, {
		Why: "The identity was enrolled a moment ago, and has not reached this controller yet. The C SDK does not try " +
			"again (ziti-sdk-c#1134).",
		Until: "restart the program. Nothing needs enrolling.",
		If:    "there are several controllers, and it is the first login",
	}, {
		Why: "The credentials are not accepted: a wrong password, an expired certificate, a token of an identity provider " +
			"that does not match, or a method that the identity's authentication policy forbids.",
		Until: "read the controller's log at the time of the login.",
		If:    "neither is the case",
	}}},
	{Text: "no controller available", By: Anybody, Causes: []Cause{{
		Impact: OnRouter,
		Why: "The router has no connection to a controller that it could ask, because the controllers or the network are " +
			"down, or because none leads.",
		Until: "check that the controllers run, that one of them leads (ziti agent cluster list) and that the router " +
			"reaches it.",
		If: "the log of the router says that it cannot connect",
		Shown: []string{
			"error connecting ctrl", "unable to connect controller", "running without leader", "Cluster has no leader",
		},
	}, {
		Impact: OnRouter,
		Why: "The controllers are back, and the router does not find them. Some versions forget their addresses " +
			"(ziti#2692) or do not connect again (ziti#4196, ziti#4247; the cause of ziti#3769 is unknown).",
		Until: "restart the router.",
		If:    "the controllers run and other routers are connected",
	}}},
	{Text: "error connecting ctrl", Quote: true, Causes: unconnected},
	{Text: "unable to connect controller", Quote: true, Causes: unconnected},
	{Text: "connectEdgeRouter", With: []string{"no such host", "server misbehaving"}, Quote: true, Causes: []Cause{{
		Certain: true,
		Why: "The machine of the program does not find the address that a router advertises by its name. As long as that " +
			"lasts, it hosts and calls nothing through that router.",
		Until: "correct the address that the router advertises, or the name server of the machine: ziti edge list " +
			"edge-routers.",
	}}},
	{Text: "connectEdgeRouter", With: []string{"dial tcp", "i/o timeout", "connection refused", "no route to host",
		"timeout"}, Quote: true, Causes: unanswered},
	{Text: "failed to connect to ER[", Quote: true, Causes: unanswered},
	{Text: "] failed to connect [-", Quote: true, Causes: unanswered},
	{Text: "since before latency probe was sent", Causes: unanswered},
	{Text: "disconnected from edge router[", Quote: true, Causes: unanswered},
	{Text: "timed out sending listener start-over event", Causes: []Cause{{
		Scenario: "dead-session",
		Certain:  true,
		Why: "The session of the program has ended, and its SDK has dropped the request for another. It may bind with the " +
			"old one for ever.",
		Facts: []string{"B52"},
		Until: "restart the program.",
	}}},
	{Text: "NO_EDGE_ROUTERS_AVAILABLE", Causes: routerless},
	{Text: "no suitable edge router", Causes: unreached},
	{Text: "no edge routers available", Causes: routerless},
	{Text: "no edge routers connected in time", Causes: unreached},
	{Text: "waiting for edge router connections", Causes: unreached},
	{Text: "] is not available for ztx[", Quote: true, Causes: unnamed},
	{Text: "] is not available", With: []string{"service["}, By: Anybody, Quote: true,
		Sure: "The program cannot host the service, because it does not see it.", Causes: []Cause{{
			Why:   "The service is gone, its name is wrong, or no service policy grants it to the identity of the program.",
			Until: advisor + " The C SDK does not try again, so restart the program afterwards if it does not host.",
		}}},
	{Text: "not authorized to Bind", Causes: unbound},
	{Text: "bind access lost on posture update", Causes: unfit},
	{Text: "bind access to service", With: []string{"lost"}, Causes: unboundOrUnfit},
	{Text: "bind access lost", Causes: unboundOrUnfit},
	{Text: "service access lost", Causes: unboundOrUnfit},
	{Text: "service access denied", Causes: unboundOrUnfit},
	{Text: "failed bind access check", Causes: unboundOrUnfit},
	{Text: "ZitiServerSocketChannel.accept", Causes: []Cause{{
		Why:   "The program has stopped listening and does not resume (ziti-sdk-jvm#564).",
		Until: "restart the program.",
	}}},
	{Text: "function process_bindings", Sure: "A program has crashed.", Causes: []Cause{{
		Scenario: "ziti-sdk-c-570",
		Why:      "Its router was away, and it kept to the lost connection (ziti-sdk-c#570).",
		Facts:    []string{"keeps-old-channel"},
		Until:    "restart the program.",
	}}},
	{Text: "unknow content type[60798]", Causes: []Cause{{
		Certain: true,
		Why: "The SDK of the program does not know the router's question whether it still listens, and breaks off the " +
			"connection (ziti-sdk-jvm#575). Later versions of the SDK know it.",
		Until: "update the SDK of the program.",
	}}},
	{Text: "software caused connection abort", By: Anybody, Sure: "A program has broken off its connection to a " +
		"controller.",
		Causes: []Cause{{
			Why: "The two did not agree on an encrypted connection: the program does not trust the certificate of the " +
				"controller (ziti-sdk-c#795), or cannot use its own key.",
			Until: "see what the log says of the handshake just before. Check that the certificate is valid and names the " +
				"address that the program uses: " + verify,
			If: "the program has just started",
		}, {
			Why:   "The login of the program has ended with its connection, and it may not log in again (ziti-sdk-c#572).",
			Facts: []string{"legacy-login-hangs", "login-hangs"}, Partial: true,
			Until:    "restart the program.",
			If:       "it has run for longer",
			Scenario: "ziti-sdk-c-572",
		}}},
	{Text: "CONTROLLER_UNAVAILABLE", By: Anybody, Causes: []Cause{unreachable}},
	{Text: Panic, By: Anybody, Quote: true, Causes: crashed},
}

const (
	sessionless = "A program wants to host a service with a session that a controller does not accept, so it gets no " +
		"terminator."
	loginless = "A program keeps using a login that a router or a controller does not know, so it gets no terminator."
	noPath    = "A call found no path to the router of the terminator. Terminators are not the cause."
)

var verify = command("ziti ops verify network", "") + ", or " + command("ziti ops verify-network", "") + "."

var (
	unreachable = Cause{
		Certain: true,
		Why: "The program did not reach a controller. As long as that lasts, it neither hosts new services nor calls " +
			"them.",
		Until: "check that the controllers run and that the machine of the program reaches them.",
	}
	anotherLogin = Cause{
		Certain: true,
		Why:     "The program has logged in again and keeps using a session of its previous login.",
		Until:   "restart the program if its service has no terminator.",
	}
	endedSession = []Cause{{
		Why: "The session has ended: the service or its policy was deleted, or the login of the program has ended. " +
			"Some programs then ask for ever (sdk-golang#813).",
		Facts: []string{"binds-for-ever"}, Partial: true,
		Until: "restart the program if it should still host the service.",
		If:    "somebody has deleted the service, a policy or the identity",
	}, {
		Scenario: "ziti-4141",
		Why:      "A controller has lost the session or has given out a wrong one (ziti#4125, ziti#4141).",
		Facts:    []string{"B54", "B47"}, In: Controller,
		Until: "restart the program, and update the controllers.",
		If:    "nobody has, and it began when a controller started",
	}, {
		Why:   "There are several controllers, and the program has its session from another one than the router asks.",
		Until: "restart the program, and let it log in with OIDC, which every controller can check.",
		If:    "the program logs in without OIDC",
	}}
	loggedOut = []Cause{{
		Why:   "The login of the program has ended, for example because its machine slept or because it was deleted.",
		Until: "restart the program if it does not log in again by itself.",
		If:    "it concerns one program",
	}, {
		Scenario: "ziti-4018",
		Why:      "The router is old, and does not pass on the logins that newer controllers give out (ziti#4018).",
		Facts:    []string{"ziti-4018"}, In: Router,
		Until: "update the router.",
		If:    "it concerns all programs at one router",
	}, {
		Why:   "The program shows routers the login of its start, and not the renewed one (ziti-sdk-jvm#805).",
		Facts: []string{"keeps-first-login"},
		Until: "restart the program.",
		If:    "it is a Java program, and has connected again after half an hour or more",
	}, unverifiedLogin}
	unauthorized = []Cause{{
		Why:   unreachable.Why,
		Until: unreachable.Until,
		If:    "the log says that, too",
		Shown: []string{"CONTROLLER_UNAVAILABLE"},
	}, {
		Why:   "The login of the program has ended, and it logs in again by itself.",
		Until: "wait for a minute.",
		If:    "the message does not recur",
	}, {
		Scenario: "ziti-sdk-c-572",
		Why:      "The login of the program has ended, and it does not get another (ziti-sdk-c#572).",
		Facts:    []string{"legacy-login-hangs", "login-hangs"}, Partial: true,
		Until: "restart the program, and update it.",
		If:    "the message keeps recurring",
		Again: true,
	}}
	unbound = []Cause{{
		Certain: true,
		Why: "The program lacks the permission to host the service: a service policy of type Bind is missing, or " +
			"the service was deleted.",
		Until: "ziti edge policy-advisor identities IDENTITY SERVICE says what is missing.",
		If:    "the policy was changed or never there",
	}}
	unfit = []Cause{{
		Certain: true,
		Why: "The machine of the program does not pass a posture check of the service policy any more, so the router has " +
			"deleted the terminator.",
		Until: "ziti edge list posture-checks shows the checks. Let the machine pass them, or take them out of the policy.",
		If:    "the policy is there and has posture checks",
	}}
	unboundOrUnfit = slices.Concat(unbound, unfit)
	untrusted      = []Cause{{
		Certain: true, Impact: OnRouter,
		Why: "One side of a connection does not accept the certificate of the other. As long as that lasts, nothing is " +
			"hosted or called through it.",
		Until: "check that the certificate is valid, names the address that the program uses, and comes from an authority " +
			"that the program knows: " + verify,
	}}
	unanswered = []Cause{{
		Certain: true,
		Why: "The program did not reach one of its routers. As long as that lasts, it hosts and calls nothing " +
			"through it.",
		Until: "check that the router runs, and that the machine of the program reaches the address that it advertises: " +
			"ziti edge list edge-routers.",
	}}
	routerless = []Cause{{
		Why:   "No router is allowed both for the program and for the service. So the program neither hosts nor calls it.",
		Until: "ziti edge policy-advisor identities IDENTITY SERVICE says which policy is missing.",
		If:    "the advisor finds no common router",
	}, {
		Why:   "The routers that the program may use are offline. So it neither hosts nor calls the service.",
		Until: "start them: ziti edge list edge-routers.",
		If:    "it finds some",
	}}
	unconnected = []Cause{{
		Certain: true, Impact: OnRouter,
		Why:   "The router could not connect to a controller. As long as it has none, its terminators count as offline.",
		Until: "compare the address and the certificates of the controller with those in the configuration of the router.",
	}}
	unreached = []Cause{{
		Certain: true,
		Why: "The client reached too few of the edge routers that it may use. Terminators are not the cause. Some clients " +
			"do not see a new router until they are restarted (ziti-tunnel-sdk-c#638).",
		Until:   "ziti edge policy-advisor identities IDENTITY SERVICE says which routers it may use and which are online.",
		Follows: []string{"connectEdgeRouter", "failed to connect to ER[", "] failed to connect [-"},
		Impact:  OnCalls,
	}}
)
