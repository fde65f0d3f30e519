package model

import (
	"fmt"
	"strconv"
	"strings"
)

// Cure is one of the four safeguards of the reference algorithm that prevent the create/delete spin. Each can be
// switched off.
type Cure uint8

// The four cures.
const (
	Sync        Cure = iota // a router never acts on outdated state
	Order                   // operations on a terminator take effect in the order in which they were decided
	Reliability             // a request is repeated until it is answered
	Idempotency             // repeating a request changes nothing
	cures
)

var cureNames = [cures]string{"sync", "order", "reliability", "idempotency"} //tidy:ok constant table

// String returns the cure's name.
func (c Cure) String() string { return cureNames[c] }

// Cures is a set of cures.
type Cures uint8

// AllCures is the set of all cures. Without them the reference is a naive reconciler.
const AllCures Cures = 1<<cures - 1

// Has reports whether a cure is in the set.
func (s Cures) Has(c Cure) bool { return s>>c&1 == 1 }

// With returns the set with a cure in it.
func (s Cures) With(c Cure) Cures { return s | 1<<c }

// List returns the cures of the set in order.
func (s Cures) List() []Cure {
	var list []Cure
	for c := range cures {
		if s.Has(c) {
			list = append(list, c)
		}
	}
	return list
}

// ParseCures parses names of the reference's safeguards separated by commas, as in sync,order. An empty text is
// the empty set. The error names the unknown word.
func ParseCures(text string) (Cures, error) {
	var set Cures
	if text == "" {
		return set, nil
	}
	for word := range strings.SplitSeq(text, ",") {
		known := false
		for cure := range cures {
			if strings.TrimSpace(word) == cure.String() {
				set, known = set.With(cure), true
			}
		}
		if !known {
			return 0, fmt.Errorf("unknown cure %q (have %s)", word, strings.Join(cureNames[:], ", "))
		}
	}
	return set, nil
}

// Suspect is the number of a suspected weakness of ziti-2.1.0: 11 is S11. Each has a small fix (its "cure"), which
// is Gyre's and not part of OpenZiti.
type Suspect uint8

// String renders a suspect as S11.
func (s Suspect) String() string { return fmt.Sprintf("S%02d", uint8(s)) }

// SuspectCure describes the cure of a suspect.
type SuspectCure struct {
	Suspect Suspect
	Cure    string // what the cure changes, in one line
}

// SuspectCures returns the suspected weaknesses for which the model has a fix, in order of their numbers.
func SuspectCures() []SuspectCure {
	return []SuspectCure{
		{1, "a leader that is not connected, or does not answer, is chosen like any other controller"},
		{3, "a router is told when an operator deletes its terminator, and creates it again"},
		{4, "a validation establishes nothing: the controller asks, it does not tell"},
		{5, "a new leader validates the rows of every router that is connected"},
		{6, "the ids of terminators are saved with the router data model, by service and index"},
		{9, "a create that fails for a change of leadership is answered busy; other failed writes are repeated soon"},
		{11, "a removal that is refused waits for the scan"},
		{12, "a create whose write has failed is not confirmed from the controller's own row"},
		{14, "a create that finds no controller, or no room, arms the settle timer"},
		{15, "a create that was on its way when a channel was lost is sent again"},
		{16, "a router is told of a controller only when its channel counts as connected"},
		{19, "a create is repeated soon if its controller does not know the service"},
		{24, "a newcomer does not displace a router that was heard of lately"},
		{27, "a repeated create gives back the slot of its earlier attempt"},
		{30, "a controller that is back wakes the removals that sleep"},
		{31, "a terminator that is closed stays for the settle time, and is kept if it is hosted again"},
		{32, "a follower does not answer for a terminator of an SDK from its own row"},
		{33, "a create that the edge-router policies forbid is repeated every ten seconds"},
		{34, "a create that gets no answer is repeated after fifteen seconds"},
		{35, "a leader that is behind a router does not reset it to an older data model"},
		{36, "the id of a terminator is computed, and a router answers no validation before it has its data model"},
		{37, "the answer to a removal counts even if it comes after the timeout"},
		{38, "a shrunken window opens again after twenty seconds of successes"},
		{39, "a change of the data model waits for room in the send queue, however long that takes"},
		{40, "a controller names all routers of a program, also those that are not connected to it"},
		{41, "a program with sdk-golang waits a second before it repeats a bind that has ended"},
		{42, "a create of a terminator that exists goes through the log, also at the leader"},
		{43, "a follower validates all terminators of its routers, and not only those that it has created"},
		{44, "a program whose listener has ended asks about its service, and listens again"},
		{45, "the leader drops a forwarded write that has waited for longer than its follower does"},
		{46, "a router believes a controller that says it leads, even if its list of members has an older index"},
	}
}

// Suspects is a set of suspects.
type Suspects uint64

// Has reports whether a suspect is in the set.
func (s Suspects) Has(x Suspect) bool { return s>>x&1 == 1 }

// With returns the set with a suspect in it.
func (s Suspects) With(x Suspect) Suspects { return s | 1<<x }

// List returns the suspects of the set in order.
func (s Suspects) List() []Suspect {
	var list []Suspect
	for _, c := range SuspectCures() {
		if s.Has(c.Suspect) {
			list = append(list, c.Suspect)
		}
	}
	return list
}

// ParseWithout parses the value of the flag --without, a comma-separated list. Each word is a safeguard of the
// reference algorithm to switch off (a Cure, such as sync), or a suspected weakness of ziti-2.1.0 to fix (a
// Suspect, such as S11).
func ParseWithout(text string) (Cures, Suspects, error) {
	var cures Cures
	var suspects Suspects
	if text == "" {
		return 0, 0, nil
	}
	for word := range strings.SplitSeq(text, ",") {
		word = strings.TrimSpace(word)
		if s, ok := parseSuspect(word); ok {
			suspects = suspects.With(s)
			continue
		}
		c, err := ParseCures(word)
		if err != nil || word == "" {
			return 0, 0, fmt.Errorf("unknown cure or suspect %q (have %s)", word, withoutChoices())
		}
		cures |= c
	}
	return cures, suspects, nil
}

// parseSuspect parses the id of a suspected weakness, such as S11 or s11. It returns false unless the model has a
// fix for that weakness.
func parseSuspect(word string) (Suspect, bool) {
	digits, ok := strings.CutPrefix(strings.ToUpper(word), "S")
	const bitSize = 6 // The set Suspects holds the numbers up to 63.
	n, err := strconv.ParseUint(digits, 10, bitSize)
	if !ok || err != nil {
		return 0, false
	}
	for _, c := range SuspectCures() {
		if c.Suspect == Suspect(n) {
			return c.Suspect, true
		}
	}
	return 0, false
}

func withoutChoices() string {
	names := cureNames[:]
	for _, c := range SuspectCures() {
		names = append(names, c.Suspect.String())
	}
	return strings.Join(names, ", ")
}
