package message

import (
	"slices"

	"gyre/internal/zitibase/facts"
)

// The rows of this file explain what routers and SDKs log when a hosting program cannot log in or connect. Like those
// about hosting, they are checked against the sources by the update tool of package facts.

// aboutLogin has what shows that a router wrote a line about the signed login of a program that connects.
var aboutLogin = []string{"JWT validation failed", "failed to create api session from JWT", "GetApiSession"}

// unverifiedLogins has the reasons for which a router does not accept a signed login. The router then logs that it has
// found no API session, which alone would suggest that the login has ended.
var unverifiedLogins = []Message{
	{Text: "token with invalid audience", With: ownAudiences, Quote: true, Sure: loginRefused, Causes: []Cause{{
		Facts: []string{"ziti-2374"}, In: Router,
		Why: "The router does not accept an audience that the controllers put into logins (ziti#2374, ziti#2584). " +
			"Restarting the program helps at most until it renews its login.",
		Until: "update the router to " + facts.Of("ziti-2374").Fixed[0] + " or later.",
	}}},
	{Text: "token with invalid audience", Quote: true, Sure: loginRefused, Causes: noLoginToken},
	{Text: "public key not found", With: aboutLogin, Quote: true, Sure: loginRefused, Causes: unknownSigner},
	{Text: "token is expired", With: aboutLogin, Quote: true, Sure: loginRefused, Causes: []Cause{{
		Why:   "The program has not renewed its login in time, for example because it reached no controller.",
		Until: "see what its log says of the renewal, and restart it if it does not log in again.",
		If:    "it concerns one program",
	}, wrongClock}},
	{Text: "token is not valid yet", With: aboutLogin, Quote: true, Sure: loginRefused, Causes: []Cause{wrongClock}},
	{Text: "token used before issued", With: aboutLogin, Quote: true, Sure: loginRefused, Causes: []Cause{wrongClock}},
	{Text: "token signature is invalid", With: aboutLogin, Quote: true, Sure: loginRefused, Causes: noLoginToken},
	{Text: "kid header ", With: aboutLogin, Quote: true, Sure: loginRefused, Causes: noLoginToken},
	{Text: "token with invalid type", With: []string{"provided a"}, Quote: true, Sure: loginRefused, Causes: noLoginToken},
	{Text: "invalid access token type", Quote: true, Sure: loginRefused, Causes: noLoginToken},
	{Text: "api session token that is not valid", Sure: loginRefused, Causes: noLoginToken},
	{Text: "api session identity from the JWT subject", Quote: true, Sure: loginRefused, Causes: noLoginToken},
}

// logins has the other messages that give a reason why a program is not let in.
var logins = []Message{
	// Routers and controllers.
	{Text: "audience, expected an instance of", With: []string{"got [native]"}, Quote: true, Sure: "A controller does " +
		"not accept the login of a program.", Causes: []Cause{{
		Facts: []string{"ziti-2272"}, In: Controller,
		Why:   "The controller gives a renewed login an audience that it does not accept itself (ziti#2272).",
		Until: "update the controllers and the routers.",
	}}},
	{Text: "no token attribute provided", Sure: notLetIn, Causes: noProgram},
	{Text: "no client certificates provided", Sure: notLetIn, Causes: noProgram},
	{Text: "auth policy does not allow expired certs", Causes: []Cause{{
		Certain: true,
		Why: "A router does not let a program in: by the router's clock the certificate of its identity has expired or " +
			"is not valid yet.",
		Until: "compare the clocks. If they are right, give the identity a new certificate.",
	}}},
	{Text: "API session certificate is expired", Causes: []Cause{{
		Certain: true,
		Why: "A router does not let a program in: by the router's clock the certificate that it got for its login has " +
			"expired or is not valid yet.",
		Until: "compare the clocks. If they are right, restart the program.",
	}}},
	{Text: "isn't authenticated via JWT", Sure: renewalRefused, Causes: otherLogin},
	{Text: "invalid token, API session id does not match", Sure: renewalRefused, Causes: otherLogin},
	{Text: "invalid token, could not be parsed", Sure: renewalRefused, Causes: unverifiedRenewal},
	{Text: "invalid token, invalid signature", Sure: renewalRefused, Causes: unverifiedRenewal},

	// The C SDK, and the tunnelers that are built on it.
	{Text: "OIDC_AUTH capability without OIDC API version", Sure: "A controller announces logins with OIDC, and has " +
		"no such API.", Causes: []Cause{{
		Facts: []string{"switches-login"}, Again: true,
		Why:   "The C SDK changes between the two ways to log in, again and again, and may never finish (ziti-sdk-c#1106).",
		Until: "update the program, or the controller.",
		If:    "the log also says that it is switching to the OIDC method",
	}, {
		Impact: Unrelated,
		Why:    "The program uses the legacy login instead, which works.",
		Until:  "none is needed.",
		If:     "it does not",
	}}},
	{Text: "no primary x509 or JWT credentials available", Causes: []Cause{{
		Certain: true,
		Why:     "The program cannot log in: it has neither a certificate nor a token of an identity provider.",
		Until:   "check its identity file, or log it in at the identity provider.",
	}}},
	{Text: "cannot continue auth: signer with id", Quote: true, Causes: secondFactor},
	{Text: "invalid TLS config: ", By: Anybody, Quote: true, Causes: badIdentity},
	{Text: "failed to create channel TLS context", Quote: true, Causes: badIdentity},
	{Text: "no valid controllers found", Causes: badIdentity},
	{Text: "UTC (as reported by controller)", Quote: true, Causes: clocksDiffer},
	{Text: "expired according to local clock", Sure: "By its own clock, the login of the program has expired.",
		Causes: []Cause{{
			Why:   "The machine has slept, or has reached no controller for that long. The program logs in again.",
			Until: "wait.",
			If:    "the clock is right",
		}, wrongClock}},
	{Text: "invalid OIDC config: ", Quote: true, Causes: noOIDC},
	{Text: "unexpected response code[", With: []string{"internal_config_cb", "oidc"}, Quote: true, Causes: noOIDC},

	// The Go SDK.
	{Text: "no MFA TOTP code providers have been added", Causes: secondFactor},
	{Text: "unsupported MFA provider", Quote: true, Causes: secondFactor},
	{Text: "authentication query has no provider specified", Causes: secondFactor},
	{Text: "failed to parse url[", With: []string{"connectEdgeRouter"}, Quote: true, Causes: []Cause{{
		Certain: true,
		Why:     "The program cannot read the address that a router advertises, so it does not connect to that router.",
		Until:   "correct the address in the configuration of the router: ziti edge list edge-routers.",
	}}},
}

// failedLogins has messages that say in general words that a login or a connection failed. Their lines may end with a
// reason that has a row of its own.
var failedLogins = []Message{
	// The C SDK.
	{Text: "auth provider is not available", Quote: true, Causes: []Cause{unreachable}},
	{Text: "failed to get controller version", Quote: true, Causes: unasked},
	{Text: "failed to configure OIDC[", Quote: true, Causes: loginFailed},
	{Text: "OIDC authorization failed", Quote: true, Causes: loginFailed},
	{Text: "auth error: ", With: []string{"ztx[", "ztx_set_"}, Quote: true, Causes: loginFailed},
	{Text: "] to acquire response: ", Quote: true, Causes: loginFailed},
	{Text: "failed to login to ctrl[", Quote: true, Causes: loginFailed},
	{Text: "cannot authenticate with ctrl[", Quote: true, Causes: loginFailed},
	{Text: "failed to parse api session from response", Causes: loginFailed},
	{Text: "failed to get api session", By: Anybody, Quote: true, Causes: loginFailed},
	{Text: "ziti_ctx controller connections failed", Quote: true, Causes: loginFailed},
	{Text: "OIDC token refresh failed", Quote: true, Causes: unrenewed},
	{Text: "] to refresh session: ", Quote: true, Causes: unrenewed},
	{Text: "failed to refresh API session", Quote: true, Causes: unrenewed},
	{Text: "forced session refresh did not start", Quote: true, Causes: unrenewed},
	{Text: "refresh token is missing, restarting auth flow", Causes: unrenewed},
	{Text: "failed to get identity_data", Quote: true, Causes: unasked},
	{Text: "failed to get service updates", Quote: true, Causes: unasked},
	{Text: "failed to get current edge routers", Quote: true, Causes: unasked},
	{Text: "failed to receive Hello response", Quote: true, Sure: noHello, Causes: unwelcome},
	{Text: "unexpected Hello response", Quote: true, Sure: noHello, Causes: unwelcome},
	{Text: "connect rejected: ", By: Anybody, Quote: true, Sure: noHello, Causes: unwelcome},
	{Text: "connect timeout", With: []string{"ch_connect_timeout"}, Causes: unanswered},
	{Text: "unexpected ContentType[", With: []string{"token_update_cb"}, Quote: true, Causes: notPassedOn},
	{Text: "failed to update token", By: Anybody, Quote: true, Causes: notPassedOn},

	// The Go SDK.
	{Text: "unable to re-authenticate during", Quote: true, Causes: loginFailed},
	{Text: "failed to authenticate", With: []string{"runRefreshes"}, Quote: true, Causes: loginFailed},
	{Text: "not authenticated to controller", Causes: loginFailed},
	{Text: "could not refresh api session", Quote: true, Causes: unrenewed},
	{Text: "could not refresh apiSession", Quote: true, Causes: unrenewed},
	{Text: "controller unavailable checking for service updates", Causes: []Cause{unreachable}},
	{Text: "failed to check if service list update is available", Quote: true, Causes: unasked},
	{Text: "failed to load service updates", Quote: true, Causes: unasked},
	{Text: "failed to refresh services", By: Anybody, Quote: true, Causes: unasked},
	{Text: "api session token on edge routers", Quote: true, Causes: notPassedOn},
	{Text: "errors during api session token update", Quote: true, Causes: notPassedOn},
	{Text: "error updating apiSession token to connected ER", Quote: true, Causes: notPassedOn},
	{Text: "unable to initialize posture on edge router", Quote: true, Causes: []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "The program could not tell a router the state of its machine, which posture checks need.",
		Until: "if the policy that lets it host has posture checks, restart the program.",
	}}},

	// The Java SDK.
	{Text: "failed to login: ", With: []string{"ZitiContextImpl", "ziti"}, Quote: true, Causes: loginFailed},
	{Text: "failed to refresh access token", By: Anybody, Quote: true, Causes: unrenewed},
	{Text: "token update failure", By: Anybody, Quote: true, Causes: notPassedOn},
}

const (
	loginRefused   = "A router does not accept the signed login of a program, so the program gets no terminator there."
	renewalRefused = "A router does not accept the renewed login of a program that is connected."
	notLetIn       = "A router does not let a connection in."
	noHello        = "The program has reached a router, and the router has not accepted the connection."
)

var (
	// ownAudiences has the audiences that controllers put into logins, as a router prints them.
	ownAudiences = []string{"'[native]'", "'[openziti]'"}

	// unverifiedLogin stands for the reasons in unverifiedLogins among the causes of the message that follows them.
	unverifiedLogin = Cause{
		Why:   "The router could not verify the signed login of the program.",
		Until: "read the router's error about that token.",
		If:    "the router has logged one a few seconds before",
		Shown: unverifiedTexts, Follows: unverifiedTexts,
	}
	unverifiedTexts = func() (texts []string) {
		for _, m := range unverifiedLogins {
			texts = append(texts, m.Text)
		}
		return slices.Compact(texts)
	}()

	unknownSigner = []Cause{{
		Facts: []string{"ziti-4116"}, In: Controller, Partial: true, Again: true,
		Why: "The certificate of a controller was renewed while it ran, and the routers do not know the key with which it " +
			"signs (ziti#4116). The packages for Linux renew it once a month.",
		Until: "restart the controller whose certificate is new. Restarting programs does not help.",
		If:    "it concerns many programs, and the certificate is newer than the controller's process",
	}, {
		Why:   "The router does not have the key of the controller that has signed the token yet.",
		Until: "wait. If it lasts, check that the router is connected: ziti edge list edge-routers.",
		If:    "the router or that controller has just started or joined",
	}, {
		Again: true,
		Why:   "The token comes from another network than the router, or from a key that no controller has any more.",
		Until: "check that the identity belongs to this network, and let the program log in again.",
		If:    "it concerns one program, and others host through this router",
	}}
	wrongClock = Cause{
		Why:   "The clocks of the machines differ.",
		Until: "compare the clocks of the program, the router and the controllers.",
		If:    "a clock is wrong",
	}
	clocksDiffer = []Cause{{
		Certain: true,
		Why:     "The clocks of the program and the controller differ, so the program may renew its login too late.",
		Until:   wrongClock.Until,
	}}
	noLoginToken = []Cause{{
		Why:   "What the program showed is no access token that a controller of this network has signed for it.",
		Until: "check that the program logs in at a controller of this network, and shows routers that token.",
	}}
	noProgram = []Cause{{
		Impact: Unrelated,
		Why:    "What connected showed no login or no certificate: it is no SDK, or a proxy before the router ends TLS.",
		Until:  "let a proxy before the router pass TLS through. Probes of the port need nothing.",
	}}
	otherLogin = []Cause{{
		Why:   "The program has logged in anew, and the connection belongs to its previous login.",
		Until: "restart the program if it does not connect again by itself.",
	}}
	unverifiedRenewal = []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "The router could not verify the token. The program learns no more than that.",
		Until: "give gyre check the log of the router, which has the reason when the program connects again.",
	}}
	secondFactor = []Cause{{
		Certain: true,
		Why:     "The login of the program needs a second factor that the program cannot supply, so it hosts nothing.",
		Until:   "give the identity an authentication policy without that factor, or let the program supply it.",
	}}
	badIdentity = []Cause{{
		Certain: true,
		Why:     "The program does not log in: it cannot use the key, the certificates or the controllers in its identity.",
		Until:   "check that its identity file is complete, and that the files which it names can be read.",
	}}
	noOIDC = []Cause{{
		Why:   "The program cannot log in with OIDC: the address that a controller gives for it does not offer that API.",
		Until: "check that the controller has the binding edge-oidc, and that a proxy passes /oidc on.",
	}}
	unrenewed = []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "The program could not renew its login. If the login ends, so do the terminators of the program.",
		Until: "check that it reaches a controller. If the message recurs, give gyre check the logs of the controllers.",
	}}
	unasked = []Cause{{
		Certain: true, Impact: Consequence,
		Why: "A request of the program to a controller has failed, so it may not learn of new services or routers. The " +
			"end of the message is the reason.",
		Until: unreachable.Until,
	}}
	notPassedOn = []Cause{{
		Certain: true, Impact: Consequence,
		Why:   "A router did not take the renewed login of the program, which may lose that connection and its terminators.",
		Until: "give gyre check the log of that router.",
	}}
	unwelcome = []Cause{{
		Impact: Consequence,
		Why:    "The router has refused its login or its certificate, or the connection ended. The router's log says which.",
		Until:  "give gyre check the log of that router.",
	}}
)
