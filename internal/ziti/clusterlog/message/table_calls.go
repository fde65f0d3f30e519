package message

// calls has messages about calls that failed although the service has a terminator.
var calls = []Message{
	{Text: "host for terminator address", Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why: "A terminator is left over: the program that made it is gone, or has no connection to that router any more. " +
			"The controller deletes it after the call that failed.",
		Until: "if no other program hosts the service, start it again. Otherwise the next call succeeds.",
	}}},
	{Text: "host for terminator '", Causes: closing},
	{Text: "tunnel terminator for destination", With: []string{"is being removed"}, Causes: closing},
	{Text: "tunnel terminator for destination", Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why: "A terminator is left over: its router does not host the service any more. The controller deletes it after " +
			"the call that failed.",
		Until: "if the router should still host the service, look at its service policy: ziti edge policy-advisor " +
			"identities ROUTER SERVICE.",
	}}},
	{Text: "edge router does not have dial access to service", Causes: []Cause{{
		Certain: true, Impact: OnCalls,
		Why: "A router's tunneler has called a service, and the controller finds no service policy of type Dial for it. " +
			"Terminators are not the cause.",
		Until: "ziti edge policy-advisor identities ROUTER SERVICE says what is missing.",
	}}},
	{Text: "not in allowed port ranges", Causes: []Cause{{
		Certain: true,
		Why: "The client called a port that the configuration of the service does not allow. Terminators are not the " +
			"cause.",
		Until:  "compare allowedPortRanges of the configuration host.v1 with the port: ziti edge list configs.",
		Impact: OnCalls,
	}}},
	{Text: "error creating route for", With: []string{"connection refused"}, Causes: refusing},
	{Text: "error creating route for", With: []string{"no such host", "server misbehaving"}, Causes: unresolved},
	{Text: "getaddrinfo(", With: []string{"on_hosted_client_connect"}, Quote: true,
		Causes: unresolved},
	{Text: "error creating route for", With: []string{"i/o timeout", "connection timed out", "no route to host",
		"network is unreachable"}, Causes: []Cause{{
		Certain: true,
		Why: "The service has a terminator, and the machine that hosts the service does not reach the application. " +
			"Terminators are not the cause.",
		Until: "check that a firewall lets the connection pass, and that the address in the service's configuration is " +
			"right: ziti edge list configs.",
		Impact: OnCalls,
	}}},
	{Text: "error creating route for", With: []string{"too many open files", "no buffer space " +
		"available"}, Causes: []Cause{{
		Impact: Unrelated,
		Why: "The machine that hosts the service has run out of sockets. Routers that host UDP services never " +
			"clean up short calls (ziti#4184).",
		Facts: []string{"ziti-4184"}, In: Router,
		Until: "restart the router, and update it.",
		If:    "the router hosts UDP services",
	}, {
		Impact: Unrelated,
		Why:    "More clients use the service than the limits of that machine allow.",
		Until:  "raise LimitNOFILE of its unit.",
		If:     "it does not",
	}}},
	{Text: "error creating route for", With: []string{"timeout waiting for message"}, Sure: "The service has a " +
		"terminator, and the program behind it has not answered the call within five seconds.", Causes: []Cause{{
		Impact: Unrelated,
		Why:    "The program hangs, or nothing passes between it and its router.",
		Until:  "restart the program.",
		If:     "its log does not show the call",
	}, {
		Impact: Unrelated,
		Why:    "The program waits for the application, which does not answer.",
		Until:  "check that the machine which hosts the service reaches the application.",
		If:     "it does",
	}}},
	{Text: "error creating route for", With: []string{"rejected by application"}, Causes: []Cause{{
		Certain: true,
		Why:     "The service has a terminator, and the program behind it refused the call. Terminators are not the cause.",
		Until:   "read the log of that program.",
		Impact:  OnCalls,
	}}},
	{Text: "error creating route for", Quote: true, Causes: []Cause{{
		Impact: Unrelated,
		Why: "The service has a terminator, and the call through it failed. Mostly the program or router that hosts the " +
			"service does not reach the application.",
		Until: "check that the application runs, and that the machine which hosts the service reaches the address in the " +
			"service's configuration: ziti edge list configs.",
		If: "the end of the message is an error of the network",
	}, {
		Impact: Unrelated,
		Why:    "The terminator is left over: nobody hosts the service through it any more.",
		Until:  "compare ziti edge list terminators with the programs that run.",
		If:     "the end of the message mentions a terminator",
	}}},
	{Text: "]: connect to ", By: Anybody, Quote: true, Causes: refusing},
	{Text: "has no terminators for instanceId", Causes: []Cause{{
		Certain: true, Impact: Unrelated,
		Why: "The service has terminators, but none of the instance that the client asked for.",
		Until: "dial an instance that ziti edge list terminators -j shows. If every terminator names an instance, the " +
			"client must name one.",
	}}},
	{Text: "invalid link destination", Sure: noPath, Causes: unlinked},
	{Text: "can't route", By: Anybody, Sure: noPath, Causes: unlinked},
	{Text: "not found in ziti network", Sure: "The program wants to host a service that it does not see, so it makes " +
		"no terminator.", Causes: []Cause{{
		Why:   "A service policy of type Bind is missing, or the name is wrong.",
		Until: "ziti edge policy-advisor identities IDENTITY SERVICE says what is missing.",
	}}},
	{Text: "is not intercepted by any ziti context", Causes: unnamed},
}

var (
	refusing = []Cause{{
		Certain: true,
		Why: "The service has a terminator, but the program or router that hosts it does not reach the application. " +
			"Terminators are not the cause.",
		Until: "check that the application runs, and that the machine which hosts the service reaches the address in the " +
			"service's configuration: ziti edge list configs.",
		Impact: OnCalls,
	}}
	unresolved = []Cause{{
		Certain: true,
		Why: "The service has a terminator, and the machine that hosts the service does not find the address of the " +
			"application by its name. Terminators are not the cause.",
		Until: "correct the name in the service's configuration, or the name server of that machine: ziti edge list " +
			"configs.",
		Impact: OnCalls,
	}}
	unlinked = []Cause{{
		Why: "A link between routers is missing. After a router has connected again, some do not come back (ziti#1471, " +
			"ziti#4198).",
		Until:  "ziti fabric list links shows the links. Restart the router that lacks some.",
		Impact: OnCalls,
	}}
	unnamed = []Cause{{
		Why:    "The program may not use the service, or calls it by a wrong name. Terminators are not the cause.",
		Until:  "ziti edge policy-advisor identities IDENTITY SERVICE says what is missing.",
		Impact: OnCalls,
	}}
)

var closing = []Cause{{
	Certain: true, Impact: Unrelated,
	Why: "A call has met a terminator whose host is gone, and which its router is about to delete. A controller that " +
		"knows this answer avoids the terminator for a minute.",
	Until: "if no other host has the service, start this one again. Otherwise the next call succeeds.",
}}
