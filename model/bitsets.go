package model

import (
	"fmt"
)

// This file has the sets of one type of switch. They are single words, and so hold only the numbers up to 63. The
// exported fields of Algorithm, Config and Client have these types, and programs read and write those fields. So they
// remain the place of the switches that fit, and an unexported Switches beside them has the rest.

// BugsMax is the highest number that fits into Bugs.
const BugsMax = 63

// Bugs is a set of bugs with numbers up to BugsMax. [Switches] has no such limit.
type Bugs uint64

// Cures is a set of cures.
type Cures uint8

// AllCures is the set of all cures. Without them the reference is a naive reconciler.
const AllCures Cures = 1<<cures - 1

// Suspects is a set of suspects with numbers up to 63.
type Suspects uint64

// ClientFaults is a set of faults of clients with numbers up to 63.
type ClientFaults uint64

// Has reports whether a bug is in the set.
func (s Bugs) Has(b Bug) bool { return s>>b&1 == 1 }

// Has reports whether a cure is in the set.
func (s Cures) Has(c Cure) bool { return s>>c&1 == 1 }

// Has reports whether a suspect is in the set.
func (s Suspects) Has(x Suspect) bool { return s>>x&1 == 1 }

// Has reports whether a fault is in the set.
func (s ClientFaults) Has(f ClientFault) bool { return s>>f&1 == 1 }

// With returns the set with a bug in it.
func (s Bugs) With(b Bug) Bugs { return s | 1<<b }

// With returns the set with a cure in it.
func (s Cures) With(c Cure) Cures { return s | 1<<c }

// With returns the set with a suspect in it.
func (s Suspects) With(x Suspect) Suspects { return s | 1<<x }

// Switches returns the set as Switches.
func (s Bugs) Switches() Switches { return fromWord(typeBug, uint64(s&^1)) } // No bug has the number 0.

// Switches returns the set as Switches.
func (s Cures) Switches() Switches { return fromWord(typeCure, uint64(s&AllCures)) }

// Switches returns the set as Switches.
func (s Suspects) Switches() Switches { return fromWord(typeSuspect, uint64(s)) }

// Switches returns the set as Switches.
func (s ClientFaults) Switches() Switches { return fromWord(typeClientFault, uint64(s)) }

func fromWord(of switchType, word uint64) (s Switches) {
	s.words[of][0] = word
	return s
}

// Split returns those bugs, cures and suspects of the set that fit into the sets of their types, and the rest.
func (s Switches) Split() (bugs Bugs, cures Cures, suspects Suspects, rest Switches) {
	bugs, cures, suspects = Bugs(s.words[typeBug][0]), Cures(s.words[typeCure][0]), Suspects(s.words[typeSuspect][0])
	return bugs, cures, suspects, s.Minus(join(bugs, cures, suspects, Switches{}))
}

// join undoes Split.
func join(bugs Bugs, cures Cures, suspects Suspects, rest Switches) Switches {
	return rest.Union(bugs.Switches()).Union(cures.Switches()).Union(suspects.Switches())
}

// List returns the bugs of the set in order.
func (s Bugs) List() []Bug { return membersOf[Bug](s.Switches()) }

// List returns the cures of the set in order.
func (s Cures) List() []Cure { return membersOf[Cure](s.Switches()) }

// List returns the suspects of the set in order. It leaves out those for which the model has no fix.
func (s Suspects) List() []Suspect { return membersOf[Suspect](s.Switches().OfKind(SuspectFix)) }

func membersOf[T Switch](s Switches) (list []T) {
	for _, x := range s.List() {
		if member, ok := x.(T); ok {
			list = append(list, member)
		}
	}
	return list
}

// String renders the set as B24,B26.
func (s Bugs) String() string { return s.Switches().String() }

// BugsOf returns a set of bugs.
func BugsOf(list ...Bug) Bugs {
	var s Bugs
	for _, b := range list {
		s = s.With(b)
	}
	return s
}

// ParseBugs is [ParseSwitches] for the value of the flag --bug, as in B24,B26.
func ParseBugs(text string) (Bugs, error) {
	bugs, _, _, err := parseAndSplit(text, KnownBug, UpstreamFix)
	return bugs, err
}

// ParseCures is [ParseSwitches] for safeguards of the reference, as in sync,order.
func ParseCures(text string) (Cures, error) {
	_, cures, _, err := parseAndSplit(text, MissingCure)
	return cures, err
}

// ParseWithout is [ParseSwitches] for the value of the flag --without, as in sync or S11.
func ParseWithout(text string) (Cures, Suspects, error) {
	_, cures, suspects, err := parseAndSplit(text, MissingCure, SuspectFix)
	return cures, suspects, err
}

func parseAndSplit(text string, kinds ...SwitchKind) (Bugs, Cures, Suspects, error) {
	set, err := ParseSwitches(text, kinds...)
	bugs, cures, suspects, rest := set.Split()
	if !rest.Empty() {
		return 0, 0, 0, fmt.Errorf("%s: the number is above %d; use ParseSwitches", rest, BugsMax)
	}
	return bugs, cures, suspects, err
}

// Variant is like [Algorithm.WithSwitches], but adds the given switches to those that the algorithm has.
func (a Algorithm) Variant(bugs Bugs, disabled Cures, fixed Suspects) (Algorithm, error) {
	return a.WithSwitches(join(bugs, disabled, 0, a.Switches()).Union(fixed.Switches().OfKind(SuspectFix)))
}

// Lacking is [LackingBugs] as a set.
func Lacking(version string) Bugs { return BugsOf(LackingBugs(version)...) }

// Surplus is [SurplusBugs] as a set.
func Surplus(version string) Bugs { return BugsOf(SurplusBugs(version)...) }
