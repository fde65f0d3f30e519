package advice

import (
	"cmp"
	"slices"
	"strings"

	"gyre/internal/ziti/campaign/attribution"
	"gyre/model"
	"gyre/model/facts"
)

// describe returns the diagnoses of the named bugs, still without their fixes.
func describe(names []string, inferred string) (list []Diagnosis) {
	for _, name := range names {
		list = append(list, Diagnosis{Name: name, Issue: strings.TrimPrefix(facts.Of(name).Issue, "none"),
			Cause: cmp.Or(causes[name], attribution.Named(name).Title), Inferred: inferred})
	}
	return list
}

// fixOf returns Gyre's own fix for an open bug, and for a bug that OpenZiti has fixed the advice on upgrades.
func fixOf(bug Diagnosis, upgrade *Upgrade) string {
	for _, row := range model.SwitchTable(model.SuspectFix) {
		if row.Name != bug.Name {
			continue
		}
		flags := "--without " + bug.Name
		if bug.Inferred != "" { // The failing version does not have the switch.
			flags = "-a " + model.BugInfo{Releases: row.Releases}.SwitchedIn() + " " + flags
		}
		return row.What + " (Gyre's proposal; " + flags + " tries it)"
	}
	switch fixed := facts.Of(bug.Name).Fixed; {
	case causes[bug.Name] == "": // a fault of a client, or a limit of the design
	case upgrade != nil:
		return upgrade.Text
	case len(fixed) > 0:
		return "fixed in " + strings.Join(fixed, " and ") + " (no upgrade was simulated)"
	}
	return ""
}

// areClientFaults reports whether there are bugs, and all of them are in SDKs or tunnelers.
func areClientFaults(names []string) bool {
	faults := model.ClientCatalogue()
	return names != nil && !slices.ContainsFunc(names, func(name string) bool {
		return !slices.ContainsFunc(faults, func(f model.ClientFaultInfo) bool { return f.ID == name })
	})
}

// causes says for each known bug what goes wrong. The model's catalogue has the assumption behind it.
var causes = map[string]string{
	"B01": "a stale answer makes a router delete its terminator",
	"B02": "a router that recreates a terminator adds a second listener to its session",
	"B03": "the API session of an idle router expires, and takes its terminators along",
	"B04": "a router stops hosting a service that one controller does not list",
	"B05": "a router takes an unchanged service for changed if its index is newer",
	"B06": "a router that renews its subscription is sent the whole data model again",
	"B07": "a controller takes a router for up to date without having sent it the changes",
	"B08": "a router gives up a create for good after 15 minutes of failures",
	"B09": "a remove that overtakes its create finds nothing, and the terminator stays",
	"B10": "a terminator stays if its program disconnects during the create",
	"B11": "a router removes the terminators of a closed channel twice",
	"B12": "a request fails if its session has outlived its API session",
	"B13": "a repeated create fails because the terminator exists already",
	"B14": "a router sends all its creates at once",
	"B15": "a program that binds again gets a second terminator, and the old one stays",
	"B16": "a router sends a queued create that is no longer wanted, and has lost its id",
	"B17": "creates that wait for a retry occupy all of a router's workers",
	"B18": "controllers never ask whether a router still hosts a terminator",
	"B19": "a controller deletes a terminator because of a router's outdated denial",
	"B20": "only the leader validates terminators, and a change of leader loses that work",
	"B21": "a router keeps asking a dead controller, because its last answer was fast",
	"B22": "a router asks a controller that does not know the program's legacy session",
	"B23": "terminators that the leader has not seen are never validated",
	"B24": "the leader drops a remove if it has not applied the create yet",
	"B25": "a router that is still starting denies terminators that it is about to host",
	"B26": "a lagging controller confirms a terminator that has been deleted",
	"B27": "a router gives all its terminators of a service the same id",
	"B28": "a restarted router does not find its saved ids, and makes new ones",
	"B29": "the leader has one worker for the writes that all followers forward",
	"B30": "one refused create ends a bind, and the program binds again at once",
	"B31": "a program and its router disagree about a bind after a lost or late message",
	"B32": "a router does not check its terminators when the leader is back",
	"B33": "a slow handler delays a router's other events",
	"B34": "a router applies changes from a subscription that it has replaced",
	"B35": "a router does not notice that its identity was deleted and created again",
	"B36": "a router does not notice a gap in the changes of policy that it receives",
	"B37": "a router deadlocks when it replaces a terminator",
	"B38": "a router deletes the terminator of an SDK that answers with another message type",
	"B39": `a router treats "no leader" as a permanent error, and retries only minutes later`,
	"B40": "a router asks for a terminator before all its policies exist, and then waits",
	"B41": "controllers let a router remove the terminators of another",
	"B42": "the end of an old connection makes a controller take a router for offline",
	"B43": "a router stops dialing a controller after it has refused a duplicate channel",
	"B44": "a router does not notice that a control channel was gone and is back",
	"B45": "a router keeps using a control channel that has silently died",
	"B46": "a router exits if it has no channel at the moment of its start-up check",
	"B47": "a restarted controller does not find a session's policy, and rejects the session",
	"B48": "a program keeps hosting with its old session after its policy is gone",
	"B49": "a single refusal makes a router send far fewer requests at a time",
	"B50": "a router miscounts the uses of a session, and so keeps one that has ended",
	"B51": "two controllers that dial each other at once lose their connection",
	"B52": "the Go SDK drops the order to start over if its queue is full",
	"B53": "a program is offered only its first ten routers, even if they are offline",
	"B54": "a program that asks for a second session gets an invalid one",
	"B55": "an upgraded controller cannot read old sessions, and does not say that they are invalid",
	"B56": "a router hears of a lost connection only when it is back, and misses the loss",
	"B57": "a restarted controller gives routers old policies as if they were current",

	"remove-storm": "a router repeats a refused remove at once",
	emptyList:      "an upgraded controller sends an empty list of controllers, and routers save it",
	"ziti-3021":    "routers keep their newer data model after a database is restored",
	"ziti-4018":    "an old router leaves out the token of the API session, which new controllers need",
}
