package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/sim"
)

// GossipAlgorithm is a design, and no release: terminators spread as links do on a branch of OpenZiti. Algorithms does
// not list it, but LookupAlgorithm finds it. Package gossip has the protocol; all else is as in ziti-2.1.0.
func GossipAlgorithm() Algorithm {
	return Algorithm{
		Release: ZitiGossip,
		Name:    "ziti-gossip",
		Source: "branch gossip-links, 162150a4e: controller/gossip, router/gossip.go, and the sketch " +
			"doc/design/gossip-terminators.md",
		Belief: "what works for links works for terminators",
		Known: "Records of deleted terminators never expire, and can override live ones " +
			"(internal/zitibase/gossip/README.md).",
	}
}

// Gossips reports whether some node runs ziti-gossip at some time of the run.
func (c *Config) Gossips() bool {
	return c.Release == ZitiGossip || slices.Contains(c.Others, ZitiGossip)
}

// Design has the settings of ziti-gossip: the decisions that its sketch leaves open, and Gyre's fixes (Mends).
type Design struct {
	IDs, Told, Unknown, Delete, Allowed, Presence, Upgrade, OldRows, Canaries Choice
	Precedence, Instances                                                     Choice

	Mends   Mends
	Cost    sim.Duration // a worker needs up to this long for a message; an assumption
	Started sim.Duration // the controllers were started within so long before the run
}

// Choice is the value of a setting that has words for values.
type Choice string

// The choices of a Design. The first of each setting is the default: what links do, or what terminators do today.
const (
	IDsFresh  Choice = "fresh"  // each bind has a new id
	IDsStable Choice = "stable" // what a router hosts itself has an id made of router, service and index

	ToldSent   Choice = "sent"   // a program hears that it hosts when the entry has left the router
	ToldLocal  Choice = "local"  // at once
	ToldStored Choice = "stored" // when one controller has confirmed it
	ToldAll    Choice = "all"    // when every controller has that the router can use

	UnknownIgnore Choice = "ignore" // a controller does not show an entry that came before its service
	UnknownKeep   Choice = "keep"   // it looks again after each entry of the log

	DeleteTombstone Choice = "tombstone" // a controller deletes for an operator, or after a failed call
	DeleteAsk       Choice = "ask"       // it sends the owner a digest, which withdraws what it does not host
	DeleteRefuse    Choice = "refuse"    // it does nothing

	AllowedRouter     Choice = "router"     // only the router checks policies, by its data model
	AllowedController Choice = "controller" // each controller does when an entry arrives
	AllowedRead       Choice = "read"       // each controller does when a client asks

	PresenceConnected Choice = "connected" // a call goes to a router that is connected to this controller
	PresenceGossip    Choice = "gossip"    // or to any whose canary it has

	UpgradeAll    Choice = "all"    // a router uses the log until all its controllers gossip
	UpgradeBoth   Choice = "both"   // until then it uses both ways
	UpgradeLeader Choice = "leader" // as all, and the controller that an old router asks writes entries for it

	OldRowsOwner     Choice = "owner"     // rows of the database go when their router denies them, as today
	OldRowsMigration Choice = "migration" // the leader deletes those of every router that gossips
	OldRowsStay      Choice = "stay"      // nobody looks at them

	CostLog   Choice = "log"   // an operator's change of cost or precedence is a row of the log, with the id as its key
	CostOwner Choice = "owner" // the controller passes it to the router, which publishes the entry again

	InstancesNone   Choice = "none"   // programs claim no instance id
	InstancesShared Choice = "shared" // those of a service all claim one, and a controller shows the first that it gets

	CanariesNeeded Choice = "needed" // canaries are simulated for a while after each change
	CanariesAll    Choice = "all"    // always
)

// Mends is a set of fixes to ziti-gossip. They are Gyre's proposals, and not part of OpenZiti.
type Mends uint32

// The fixes, in the order of mendNames. SwitchTable says what each does.
const (
	MendReap Mends = 1 << iota
	MendMarks
	MendOutbid
	MendRecount
	MendSpare
	MendWait
	MendOrder
	MendBackoff
	MendPing
	MendList
	MendPause
	MendCap
	MendRelisten
	MendClients
	MendSigned
)

// designFixes returns the rows of the fixes to ziti-gossip.
func designFixes() []SwitchInfo {
	fix := func(m Mends, name, what string) SwitchInfo { return SwitchInfo{Switch: m, Name: name, What: what} }
	return []SwitchInfo{
		fix(MendReap, "reap", "a repair between controllers brings no tombstone for a key that is not there"),
		fix(MendMarks, "marks", "a digest says which keys are tombstones"),
		fix(MendOutbid, "outbid", "a router sends a live entry with a new version if a digest has one that beats it"),
		fix(MendRecount, "recount", "a router that is told of a canary above its own counts on from there"),
		fix(MendSpare, "spare", "controllers make no tombstones when a router restarts or disconnects"),

		// These fix what the design inherits from ziti-2.1.0 and its SDKs.
		fix(MendWait, "wait", "a controller drops no message for a router whose queue is full"),
		fix(MendOrder, "order", "nothing: every controller ignores a subscription that a newer one has overtaken"),
		fix(MendBackoff, "backoff", "a router waits a second before it repeats a remove that the log has refused"),
		fix(MendPing, "ping", "a router sends programs heartbeats, and closes a channel that stays silent"),
		fix(MendList, "list", "a controller names all routers of a program, also those that are not connected to it"),
		fix(MendPause, "pause", "a program waits a second before it repeats a bind that was refused"),
		fix(MendCap, "cap", "a program waits at most ten seconds before it dials, asks or binds again"),
		fix(MendRelisten, "relisten", "a program whose listener has ended asks about its service, and listens again"),
		fix(MendClients, "clients", "programs have none of the known faults of their SDKs"),
		fix(MendSigned, "signed", "programs have signed sessions, and none that only one controller knows"),
	}
}

// mendNames returns the names of the fixes, in the order of their bits.
func mendNames() []string { return (^Mends(0)).Switches().Names() }

// Switches returns the set as Switches.
func (s Mends) Switches() Switches {
	var all Switches
	all.words[typeMends][0] = uint64(s)
	return all.OfKind(DesignFix)
}

// Mended is On for a set of fixes, and reports whether any of them is on. Only nodes that run ziti-gossip have any.
func (c *Config) Mended(m Mends) bool { return c.Release == ZitiGossip && c.Params.Design.Mends.Has(m) }

// Program returns the configuration of the i-th SDK host (a program that hosts a service through an OpenZiti SDK), with
// the run's optional bug fixes applied to it. It also returns those fixes, since some change what the host does rather
// than its configuration. Only a run of ziti-gossip has any.
func (c *Config) Program(i int) (SDKHost, Mends) {
	host, mends := c.Hosted[i], c.Params.Design.Mends
	if !c.Gossips() {
		return host, 0
	}
	if mends.Has(MendClients) {
		host.Client.SetSwitches(Switches{}) // The SDK has none of its known bugs.
	}
	if mends.Has(MendSigned) {
		host.Issuer = 0 // The session is signed, so every controller accepts it, and not only its issuer.
	}
	return host, mends
}

// Has reports whether a fix is in the set.
func (s Mends) Has(m Mends) bool { return s&m != 0 }

// String formats the set as the names of its fixes joined by plus signs, as in reap+marks, or as none.
func (s Mends) String() string { return cmp.Or(strings.Join(s.Switches().Names(), "+"), "none") }

// Set parses a set of optional fixes and stores it in s. The text is "none", "all", names joined by plus signs
// ("reap+marks"), or "all" followed by names to leave out ("all-reap-marks").
func (s *Mends) Set(text string) error {
	if text == "none" {
		*s = 0
		return nil
	}
	words, leavesOut := strings.Split(text, "+"), false
	if parts := strings.Split(text, "-"); parts[0] == "all" {
		words, leavesOut = parts[1:], true
	}

	names := mendNames() // Bit i of a set stands for names[i].
	var named Mends
	for _, word := range words {
		i := slices.Index(names, word)
		if i < 0 {
			return fmt.Errorf("unknown fix %q (have %s; write none, all, reap+spare or all-reap)", word,
				strings.Join(names, ", "))
		}
		named |= 1 << i
	}
	if leavesOut {
		allFixes := Mends(1)<<len(names) - 1
		*s = allFixes &^ named
	} else {
		*s = named
	}
	return nil
}

// Question is a setting of a Design with its choices.
type Question struct {
	Name, What string
	Choices    []Choice
	answer     *Choice
}

// Questions returns the decisions that the sketch of OpenZiti's gossip-based design leaves open. Each is a setting of
// d, given by its name, a description, the possible choices, and the field that holds the chosen one.
func (d *Design) Questions() []Question {
	return []Question{
		{"ids", "ids of terminators", []Choice{IDsFresh, IDsStable}, &d.IDs},
		{"told", "when a program hears that it hosts", []Choice{ToldSent, ToldLocal, ToldStored, ToldAll}, &d.Told},
		{"unknown", "an entry that comes before its service", []Choice{UnknownIgnore, UnknownKeep}, &d.Unknown},
		{"delete", "how a controller deletes", []Choice{DeleteTombstone, DeleteAsk, DeleteRefuse}, &d.Delete},
		{"allowed", "who checks policies", []Choice{AllowedRouter, AllowedController, AllowedRead}, &d.Allowed},
		{"presence", "which routers get calls", []Choice{PresenceConnected, PresenceGossip}, &d.Presence},
		{"upgrade", "old and new nodes together", []Choice{UpgradeAll, UpgradeBoth, UpgradeLeader}, &d.Upgrade},
		{"old-rows", "who deletes rows of the log", []Choice{OldRowsOwner, OldRowsMigration, OldRowsStay}, &d.OldRows},
		{"cost", "who keeps an operator's cost and precedence", []Choice{CostLog, CostOwner}, &d.Precedence},
	}
}

// String returns the choice that was made.
func (q Question) String() string { return string(*q.answer) }

// Set makes a choice.
func (q Question) Set(text string) error {
	if !slices.Contains(q.Choices, Choice(text)) {
		return fmt.Errorf("unknown choice %q (have %s)", text, q.choiceList())
	}
	*q.answer = Choice(text)
	return nil
}

func (q Question) choiceList() string {
	var words []string
	for _, c := range q.Choices {
		words = append(words, string(c))
	}
	return strings.Join(words, ", ")
}

func defaultDesign() Design {
	d := Design{Canaries: CanariesNeeded, Instances: InstancesNone, Cost: 100 * sim.Microsecond, Started: 5 * sim.Minute}
	for _, q := range d.Questions() {
		*q.answer = q.Choices[0]
	}
	return d
}

// knobs returns the user-settable parameters (knobs) of the gossip-based design: one for each open design decision
// (Question), one for the set of optional fixes, and two durations. Each Knob points into d, so setting it changes
// d.
func (d *Design) knobs() []Knob {
	const prefix = "ziti-gossip: "
	var list []Knob
	canaries := Question{"canaries", "which canaries are simulated", []Choice{CanariesNeeded, CanariesAll}, &d.Canaries}
	instances := Question{"instances", "instance ids of programs", []Choice{InstancesNone, InstancesShared}, &d.Instances}
	for _, q := range append(d.Questions(), instances, canaries) {
		list = append(list, Knob{Name: q.Name, What: prefix + q.What + " (" + q.choiceList() + ")", words: q})
	}
	everyFix := ^Mends(0)
	return append(list,
		Knob{Name: "mends", words: &d.Mends,
			What: prefix + "our fixes; also written fixes= (all, all-reap, or some of " + everyFix.String() + ")"},
		Knob{Name: "gossip-cost", What: prefix + "a controller's worker needs up to this long for a message",
			duration: &d.Cost},
		Knob{Name: "started-within", What: prefix + "the controllers were started up to this far apart",
			duration: &d.Started})
}
