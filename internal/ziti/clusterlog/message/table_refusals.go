package message

// refusals has messages that say that a router does not host a service for a program. Each ends with the reason.
var refusals = []Message{
	{Text: "router reported hosting error", Quote: true, Causes: refused},
	{Text: "bind request resulted in disconnect", Quote: true, Causes: refused},
	{Text: "bind request rejected on router", Quote: true, Causes: refused},
	{Text: "received error from controller", Quote: true, Causes: refused},
	{Text: "failed to bind", With: []string{"sdk-golang", "ziti", "openziti"}, Quote: true, Causes: []Cause{{
		Impact: Consequence, Why: refused[0].Why, Until: refused[0].Until,
	}}},
	{Text: "bind request failed on router", Quote: true, Causes: lost},
	{Text: "binding failed: ", By: Anybody, Quote: true, Causes: lost},
	{Text: "creating listener failed after", Quote: true, Causes: refused},
	{Text: "failed to create bind session", Quote: true, Causes: noSession},
	{Text: "failed to create session to bind service", Quote: true, Causes: noSession},
	{Text: "failed to get session for service[", Quote: true, Causes: noSession},
	{Text: "unable to host service ", Quote: true, Causes: noSession},
	{Text: "controller rejected create terminator", Quote: true, Causes: rejected,
		Sure: "A controller has refused a terminator of the router, which asks again in two to three minutes."},
	{Text: "listeners to be established, only had", Causes: []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "The program got too few terminators in time, or none. The message does not say why.",
		Until: "give gyre check the whole log of the program, and those of its routers.",
	}}},
	{Text: "error establishing terminator", Quote: true, Causes: refused},
	{Text: "failure deleting terminators", Quote: true, Causes: undeleted},
}

var (
	// rejected omits a missing edge router policy, since the text of that reason has a row of its own.
	rejected = []Cause{{
		Impact: Consequence, Facts: []string{"S09"}, In: Router, Scenario: "scenarios/suspects/S09-hand-over.txt",
		Why:   "The write failed because the leader changed, and the router takes that for a lasting refusal.",
		If:    "the reason in the line is about leadership, or the leader changed at that time",
		Until: "wait for the next attempt.",
	}, {
		Impact: Consequence, Suspect: "S19", Scenario: "scenarios/suspects/S19-ahead-of-its-controller.txt",
		Why:   "The router asked a controller that did not know the service yet.",
		If:    "the service was created a moment before",
		Until: "wait for the next attempt.",
	}, {
		Impact: Consequence,
		Why:    "The reason lasts, as a missing policy does. No bug is known for that.",
		If:     "the message returns every two to three minutes",
		Until:  "fix the reason that the line gives, and wait.",
	}}
	refused = []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "A router or a controller does not take a terminator for a program. The end of the message is the reason.",
		Until: "give gyre check the logs of the routers and controllers, too.",
	}}
	lost = []Cause{{
		Impact: Consequence,
		Why:    "A program has lost its terminator with the connection to the router. It asks for another one.",
		Until:  "if the service stays unavailable, check that the machine of the program reaches the router.",
	}}
	noSession = []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "The program got no session to host the service. The end of the message is the reason.",
		Until: "ziti edge policy-advisor identities IDENTITY SERVICE says whether it may host it.",
	}}
)
