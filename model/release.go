package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/sim"
)

// Release is a release of OpenZiti, or one of our own algorithms.
type Release uint8

// Releases of OpenZiti, oldest first, then our own algorithms. Nodes send these numbers to each other, so the numbers
// of existing releases must not change.
const (
	Ziti100     Release = 100
	Ziti110     Release = 110
	Ziti118     Release = 118
	Ziti140Pre  Release = 139
	Ziti140     Release = 140
	Ziti180     Release = 180
	Ziti210     Release = 210
	ZitiNext    Release = 211
	Ziti210Pre4 Release = 212
	ZitiGossip  Release = 220
	Reference   Release = 250
	Ideal       Release = 255
)

// Algorithm is a release or a variant of it.
type Algorithm struct {
	Release Release
	Name    string // ziti-2.1.0, ziti-2.1.0+B24, reference-sync-order
	Source  string // the version, commit and files that the model is based on
	Belief  string // the typical wrong assumption in its design, in one sentence
	Known   string // the problems it is known for, as a sentence
	Version string // the OpenZiti version that it stands for, as v1.3.3, if the user has named one

	switches Switches // see Switches
	fixes    Switches // the documented bugs that a release after ziti-2.1.0 has fixed since the one before it
}

// Label is the name for tables: the version that the user has named, or else the algorithm's name.
func (a Algorithm) Label() string { return cmp.Or(a.Version, a.Name) }

// Algorithms returns the algorithms that can be simulated: the modelled releases of OpenZiti, oldest first, and
// then Gyre's own corrected algorithm, "reference". In the descriptions, a spin is a terminator that is created
// and deleted over and over, and codes such as B24 are ids of bugs in the Catalogue.
func Algorithms() []Algorithm {
	return []Algorithm{
		{
			Release: Ziti100,
			Name:    "ziti-1.0.0",
			Source: "v1.0.0, parent of 4085c3200 (2024-04): router/xgress_edge_tunnel, router/state, " +
				"controller/handler_edge_ctrl",
			Belief: "a session has ended everywhere if one controller does not know it",
			Known: "Terminators spin (ziti#2121), because one controller does not know a session that another has issued. " +
				"Routers also listen twice for a service, and give up hosting after 15 minutes.",
		},
		{
			Release: Ziti110,
			Name:    "ziti-1.1.0",
			Source:  "v1.1.0, 4085c3200 (2024-04): router/state/manager.go, controller/raft/raft.go",
			Belief:  "only the sessions of SDKs spin",
			Known:   "The spin is fixed for services that SDKs host, but not for those that routers host.",
		},
		{
			Release: Ziti118,
			Name:    "ziti-1.1.8",
			Source:  "v1.1.8, 094542732 (2024-07): router/xgress_edge_tunnel_v2, common/router_data_model.go",
			Belief:  "a service with a newer index has changed",
			Known:   "Controllers keep terminators that no router hosts, and routers give up hosting after 15 minutes.",
		},
		{
			Release: Ziti140Pre,
			Name:    "ziti-1.4.0-pre",
			Source: "ec57c80ff (2025-02, before v1.4.0): router/xgress_edge_tunnel_v2/hosted.go, router/env/ctrls.go, " +
				"controller/handler_ctrl/remove_terminators.go",
			Belief: "a terminator exists if a follower has it, and does not if the leader has not applied it yet",
			Known:  "The leader can drop a delete (B24), and a lagging controller can confirm a deleted terminator (B26).",
		},
		{
			Release: Ziti140,
			Name:    "ziti-1.4.0",
			Source: "v1.4.0, 30da593c1 (2025-02): router/xgress_edge_tunnel_v2/hosted.go and fabric.go, " +
				"common/router_data_model.go",
			Belief: "a service has one terminator on a router",
			Known:  "It has B24 and B26 too, and a router gets one terminator of a service where it needs several (B27).",
		},
		{
			Release: Ziti180,
			Name:    "ziti-1.8.0",
			Source: "v1.8.0-pre3, 67ee98c73 (2025-12): router/xgress_edge_tunnel_v2/hosted.go and fabric.go, " +
				"controller/handler_peer_ctrl/command.go, controller/settings.go",
			Belief: "the terminator ids of a router are saved",
			Known:  "A restarted router gives its terminators new IDs (B28), and the leader can drop a delete (B24).",
		},
		{
			Release: Ziti210,
			Name:    "ziti-2.1.0",
			Source: "v2.1.0-pre2, 804f55abb (2026-08): router/xgress_edge_tunnel/hosted.go, " +
				"router/env/ctrls.go, controller/network/router_messaging.go",
			Belief: "a terminator stays established until the leader is lost",
			Known: "Routers repeat a refused delete without waiting. If a router and the leader both restart, " +
				"controllers can keep terminators that no router hosts.",
		},
		{
			Release: Ziti210Pre4,
			Name:    "ziti-2.1.0-pre4",
			Source: "v2.1.0-pre3 and later, 7df383d29 (2026-12): router/xgress_edge/hosted.go, " +
				"router/handler_ctrl/update_ctrl_addresses.go, controller/handler_edge_ctrl/create_terminator_v2.go",
			Belief: "every removal is answered, and a terminator stays established until the leader is lost",
			Known: "Routers repeat a refused delete of their own terminators without waiting. If a router and the leader " +
				"both restart, controllers can keep terminators that no router hosts.",
			fixes: suspects(2, 27, 32, 46, 58, 59, 60, 61, 62, 63, 64, 65, 66, 73, 74, 75).With(OrderedEvents),
		},
		{
			Release: Reference,
			Name:    "reference",
			Source:  "ours: docs/openziti/reconciliation.md",
			Belief:  "each terminator has one owner, its router, and the log keeps the newest decision",
			Known:   "Gyre's corrected algorithm, which keeps every property. Each of its four cures can be switched off.",
		},
	}
}

// LookupAlgorithm finds a simulated algorithm, or a variant of one, by name. A variant's name is the algorithm's
// name followed by modifiers: +B24 switches a modelled bug on, -sync switches a safeguard off, and -S11
// fixes a suspected weakness. Only the canonical spelling and order are accepted.
func LookupAlgorithm(name string) (Algorithm, bool) {
	base, found := Algorithm{}, false
	for _, a := range append(Algorithms(), NextAlgorithm(), GossipAlgorithm(), IdealAlgorithm(), Fixed()) {
		rest, ok := strings.CutPrefix(name, a.Name)
		// Take the longest name that fits, so that ziti-1.4.0-pre is not read as a variant of ziti-1.4.0.
		fits := ok && (rest == "" || rest[0] == '+' || rest[0] == '-')
		if fits && len(a.Name) > len(base.Name) {
			base, found = a, true
		}
	}
	if !found || base.Name == name {
		return base, found
	}

	modifiers := strings.FieldsFunc(name[len(base.Name):], func(r rune) bool { return r == '+' || r == '-' })
	on, err := ParseSwitches(strings.Join(modifiers, ","), KnownBug, UpstreamFix, MissingCure, SuspectFix, ProposedFix)
	if err != nil {
		return base, false
	}
	variant, err := base.Variant(on)
	return variant, err == nil && spell(base.Name, on) == name
}

// Switches returns the switches that are on in the algorithm.
func (a Algorithm) Switches() Switches { return a.switches }

// WithSwitches returns the variant of the algorithm's release in which exactly the given switches are on. They are
// appended to its name: +NAME for a bug or a fix of OpenZiti's, and -NAME for a missing cure or a fixed suspect. With
// the fixes of all suspects, the name begins with ziti-fixed. It fails if the release does not have one of them.
func (a Algorithm) WithSwitches(on Switches) (Algorithm, error) {
	for _, s := range on.Minus(a.Switches()).List() {
		if err := a.checkSwitch(rowOf(s)); err != nil {
			return a, err
		}
	}
	a.switches = on
	if all := allSuspectFixes(); all.Minus(on).Empty() && a.Release == Newest().Release {
		a.Name = spell(fixedName, on.Minus(all))
	} else {
		a.Name = spell(cmp.Or(algorithmOf(a.Release).Name, a.Name), on)
	}
	return a, nil
}

// Variant is like [Algorithm.WithSwitches], but adds the given switches to those that the algorithm has.
func (a Algorithm) Variant(more Switches) (Algorithm, error) {
	return a.WithSwitches(a.switches.Union(more))
}

// checkSwitch returns an error if a switch cannot be part of a variant of the algorithm.
func (a Algorithm) checkSwitch(row *SwitchInfo) error {
	has, others := slices.Contains(row.Releases, a.Release), joinReleaseNames(row.Releases, "no release")
	switch of := row.Switch.position().of; {
	case of == typeMends || of == typeClientFault:
		return fmt.Errorf("%s: not a switch of an algorithm", row.Name)
	case has:
		return nil
	case row.Kind == MissingCure:
		return fmt.Errorf("%s has no cures to be without (%s has)", a.Name, others)
	case row.Kind == SuspectFix || row.Kind == ProposedFix:
		return fmt.Errorf("%s has no suspects to be without (%s has)", a.Name, others)
	}
	return fmt.Errorf("%s: not a bug of %s (it belongs to %s)", row.Name, a.Name, others)
}

// NextAlgorithm is a branch of ziti-2.1.0 with the first form of the fix of ziti#4156. It differs in how routers create
// and delete the terminators of SDKs. Without SDKs it does what ziti-2.1.0 does, so Algorithms does not list it, but
// LookupAlgorithm finds it.
func NextAlgorithm() Algorithm {
	return Algorithm{
		Release: ZitiNext,
		Name:    "ziti-next",
		Source: "branch fix-sdk-terminator-congestion-collapse, a16d722e2 (2026-07-24), which 804f55abb does not have: " +
			"router/xgress_edge/hosted.go and fabric.go, controller/handler_ctrl/base.go",
		Belief: "every removal is answered, and a leader has every terminator whose create was answered",
		Known:  "A branch that ends the storm of deletes for services that SDKs host, but not for those that routers host.",
	}
}

// IdealAlgorithm is a lower bound: churn is measured against it, and it violates no property. OpenZiti cannot work
// like this, because its controllers do not know what a router hosts until the router tells them. So Algorithms does
// not list it, but LookupAlgorithm finds it.
//
// It is correct by construction. The log says who may host what. When a create is applied, it is refused unless the
// log up to there calls for the terminator. When a delete is applied, it is refused if the log calls for it. So no
// entry can do harm, whoever has submitted it, however late, and however often. After each change of rows or policies
// the leader compares them once a second until they agree. It creates what is missing and deletes what is too much.
// The id of a terminator depends only on router, service and index, so there are no duplicates. Routers are told what
// to host, and ask for it until a controller confirms it. Every answer has gone through the log.
//
// Everything else, such as control channels, is that of ziti-2.1.0.
func IdealAlgorithm() Algorithm {
	return Algorithm{
		Release: Ideal,
		Name:    "ideal",
		Source:  "Gyre's own",
		Belief:  "nothing: what the log wants is decided where the log is applied",
		Known:   "It creates and deletes what is asked for, and nothing else.",
	}
}

// Timing of the algorithm ideal. A router repeats a refused request after IdealRetry. A leader compares rows and
// policies IdealAudit after a change.
const (
	IdealRetry = 5 * sim.Second
	IdealAudit = 1 * sim.Second
)
