package model

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"
)

// A Switch is a way in which a run can depart from its release: a bug that the release does not have, a fix that it
// lacks, or a fault of a client. Each is a row of [SwitchTable]. The values of [Bug], [Cure], [Suspect], [Mends] and
// [ClientFault] are switches, so B24 is one. [Config.On] tells a node whether a switch is on.
type Switch interface {
	fmt.Stringer
	position() position
}

// A position identifies a switch by its Go type and its number, and so there can be 255 of each type. Positions are in
// the order in which the name of an algorithm lists its switches.
type position struct {
	of     switchType
	number uint8
}

type switchType uint8

const (
	typeBug switchType = iota
	typeCure
	typeSuspect
	typeMends
	typeClientFault
	numSwitchTypes
)

func (b Bug) position() position     { return position{typeBug, uint8(b)} }
func (c Cure) position() position    { return position{typeCure, uint8(c)} }
func (s Suspect) position() position { return position{typeSuspect, uint8(s)} }
func (s Mends) position() position {
	return position{typeMends, uint8(bits.TrailingZeros32(uint32(s)))}
}
func (f ClientFault) position() position { return position{typeClientFault, uint8(f)} }

func (p position) compare(q position) int {
	return cmp.Or(cmp.Compare(p.of, q.of), cmp.Compare(p.number, q.number))
}

// A SwitchKind says what a switch does when it is on, and so how a user turns it on.
type SwitchKind uint8

// The kinds of switches.
const (
	KnownBug    SwitchKind = iota + 1 // brings back a bug that some versions had: --bug B24
	UpstreamFix                       // adds a fix of OpenZiti's that the release lacks: --bug backoff
	MissingCure                       // takes a safeguard out of the reference: --without sync
	SuspectFix                        // adds Gyre's fix for a bug of the newest release: --without S11
	DesignFix                         // adds one of Gyre's fixes to ziti-gossip: --set fixes=reap
	ClientBug                         // is a fault of an SDK or tunneler, and follows from its version
	ProposedFix                       // adds a fix from Proposals to the newest release: --without P1
)

// SwitchInfo is a row of the table of switches.
type SwitchInfo struct {
	Switch   Switch
	Kind     SwitchKind
	Name     string    // B24, backoff, sync, S11, reap or binds-once
	What     string    // what it does, in one line; of a bug, the wrong assumption behind it
	Releases []Release // in which it can be turned on; none for a fault of a client

	// These describe a bug, as the fields of BugInfo do.
	inherent                           []Release
	with                               []Switch
	scenario, property, rung, contrast string
	race, reason                       string
	fact                               string // the id in package facts, if it is not Name

	lacking bool // a fault of a client that is not simulated, or only supposed
}

// switchTable has every switch, in the order of their positions.
var switchTable = newSwitchTable( //tidy:ok constant table
	rowsOf(KnownBug, knownBugs()),
	rowsOf(UpstreamFix, upstreamFixes(), currentReleases()...),
	rowsOf(MissingCure, referenceCures(), Reference),
	rowsOf(SuspectFix, suspectFixes(), currentReleases()...),
	rowsOf(ProposedFix, proposedFixes(Proposals()), currentReleases()...),
	rowsOf(DesignFix, designFixes(), ZitiGossip),
	rowsOf(ClientBug, clientBugs()),
)

// rowsOf fills in what the rows of one kind have in common.
func rowsOf(kind SwitchKind, rows []SwitchInfo, releases ...Release) []SwitchInfo {
	for i := range rows {
		rows[i].Kind = kind
		rows[i].Name = cmp.Or(rows[i].Name, numberedName(rows[i].Switch.position()))
		rows[i].Releases = slices.Concat(rows[i].Releases, releases)
	}
	return rows
}

func newSwitchTable(parts ...[]SwitchInfo) []SwitchInfo {
	return slices.SortedFunc(slices.Values(slices.Concat(parts...)), func(a, b SwitchInfo) int {
		return a.Switch.position().compare(b.Switch.position())
	})
}

func numberedName(p position) string { return fmt.Sprintf("%c%02d", "BCSMF"[p.of], p.number) }

// SwitchTable returns the rows of the given kinds, or all rows if there is no argument.
func SwitchTable(kinds ...SwitchKind) []SwitchInfo {
	var rows []SwitchInfo
	for _, row := range switchTable {
		if len(kinds) == 0 || slices.Contains(kinds, row.Kind) {
			row.Releases = slices.Clone(row.Releases)
			rows = append(rows, row)
		}
	}
	return rows
}

// rowOf returns the row of a switch. One that is not in the table gets a row with nothing but a name.
func rowOf(s Switch) *SwitchInfo {
	i, found := slices.BinarySearchFunc(switchTable, s.position(), func(row SwitchInfo, p position) int {
		return row.Switch.position().compare(p)
	})
	if !found {
		return &SwitchInfo{Switch: s, Name: numberedName(s.position())}
	}
	return &switchTable[i]
}

// matches reports whether a word means the switch. Case does not matter, and B5 means B05.
func (i *SwitchInfo) matches(word string) bool {
	if digits, ok := strings.CutPrefix(strings.ToUpper(word), i.Name[:1]); ok && i.isNumbered() {
		n, err := strconv.ParseUint(digits, 10, 8)
		return err == nil && uint8(n) == i.Switch.position().number
	}
	return strings.EqualFold(word, i.Name)
}

func (i *SwitchInfo) isNumbered() bool { return i.Name == numberedName(i.Switch.position()) }

// ParseSwitches parses names of switches of the given kinds, separated by commas, as in B24,B26. It accepts only those
// that some release can turn on. An empty text is the empty set. For an unknown name, the error lists the valid ones.
func ParseSwitches(text string, kinds ...SwitchKind) (Switches, error) {
	var set Switches
	if text == "" {
		return set, nil
	}
	rows := slices.DeleteFunc(SwitchTable(kinds...), func(row SwitchInfo) bool { return row.Releases == nil })
	for word := range strings.SplitSeq(text, ",") {
		at := slices.IndexFunc(rows, func(row SwitchInfo) bool { return row.matches(strings.TrimSpace(word)) })
		if at < 0 {
			return Switches{}, unknownSwitch(word, rows)
		}
		set = set.With(rows[at].Switch)
	}
	return set, nil
}

func unknownSwitch(word string, valid []SwitchInfo) error {
	nouns := [...]string{
		KnownBug: "bug", UpstreamFix: "bug", MissingCure: "cure", SuspectFix: "suspect", DesignFix: "fix",
		ProposedFix: "suspect",
	}
	var what, names []string
	for _, row := range valid {
		names = append(names, row.Name)
		if !slices.Contains(what, nouns[row.Kind]) {
			what = append(what, nouns[row.Kind])
		}
	}
	return fmt.Errorf("unknown %s %q (have %s)", cmp.Or(strings.Join(what, " or "), "switch"), word,
		strings.Join(names, ", "))
}

// Switches is a set of switches. The zero value is empty, and sets can be compared with ==.
type Switches struct {
	// words has a bit for each position.
	words [numSwitchTypes][4]uint64
}

// SwitchesOf returns the set of the given switches.
func SwitchesOf(list ...Switch) Switches {
	var s Switches
	for _, x := range list {
		s.add(x.position())
	}
	return s
}

// BugsOf returns the set of the given bugs.
func BugsOf(list ...Bug) Switches {
	var s Switches
	for _, b := range list {
		s.add(b.position())
	}
	return s
}

func (s *Switches) add(p position) { s.words[p.of][p.number/64] |= 1 << (p.number % 64) }

// Has reports whether a switch is in the set.
func (s Switches) Has(x Switch) bool { return s.has(x.position()) }

func (s *Switches) has(p position) bool { return s.words[p.of][p.number/64]>>(p.number%64)&1 == 1 }

// Empty reports whether the set has no member.
func (s Switches) Empty() bool { return s == Switches{} }

// With returns the set with the given switches in it.
func (s Switches) With(list ...Switch) Switches { return s.Union(SwitchesOf(list...)) }

// Without returns the set without the given switches.
func (s Switches) Without(list ...Switch) Switches { return s.Minus(SwitchesOf(list...)) }

// Union returns the switches that are in s or in t.
func (s Switches) Union(t Switches) Switches {
	return s.combine(t, func(a, b uint64) uint64 { return a | b })
}

// Intersect returns the switches that are in both s and t.
func (s Switches) Intersect(t Switches) Switches {
	return s.combine(t, func(a, b uint64) uint64 { return a & b })
}

// Minus returns the switches of s that are not in t.
func (s Switches) Minus(t Switches) Switches {
	return s.combine(t, func(a, b uint64) uint64 { return a &^ b })
}

func (s Switches) combine(t Switches, op func(a, b uint64) uint64) Switches {
	for i := range s.words {
		for k := range s.words[i] {
			s.words[i][k] = op(s.words[i][k], t.words[i][k])
		}
	}
	return s
}

// OfKind returns those switches of the set that are of one of the kinds.
func (s Switches) OfKind(kinds ...SwitchKind) Switches {
	isOther := func(x Switch) bool { return !slices.Contains(kinds, rowOf(x).Kind) }
	return SwitchesOf(slices.DeleteFunc(s.List(), isOther)...)
}

// List returns the switches of the set: bugs and upstream's fixes first, and those of each type by number.
func (s Switches) List() []Switch {
	var list []Switch
	for of, words := range s.words {
		for k, word := range words {
			for ; word != 0; word &= word - 1 {
				n := uint8(64*k + bits.TrailingZeros64(word))
				list = append(list, [...]Switch{Bug(n), Cure(n), Suspect(n), Mends(1) << n, ClientFault(n)}[of])
			}
		}
	}
	return list
}

// membersOf returns the switches of a set that have the type T.
func membersOf[T Switch](s Switches) (list []T) {
	for _, x := range s.List() {
		if member, ok := x.(T); ok {
			list = append(list, member)
		}
	}
	return list
}

// Names returns the names of the switches, in the order of List.
func (s Switches) Names() []string {
	var names []string
	for _, x := range s.List() {
		names = append(names, rowOf(x).Name)
	}
	return names
}

// String renders the set as B24,B26,S11.
func (s Switches) String() string { return strings.Join(s.Names(), ",") }
