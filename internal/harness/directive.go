package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/sim"
)

// Directive is one timed line of a scenario: a fault or an operation. Only the fields that its usage names are
// set.
type Directive struct {
	At      sim.Time
	Verb    string
	Nodes   []string   // names of nodes, or of groups of them
	Pairs   []Pair     // links
	Groups  [][]string // the sides of a partition
	Service string
	Count   int          // after=, x=, terminators=, or the number of an operation
	State   int          // state=
	Times   int          // times=
	Span    sim.Duration // by=, down=, every=
	For     sim.Duration // for=: it ends after this long; 0 is when something else ends it
	Until   sim.Time     // until=
	Word    string       // on, off, non-voter, a release
	Line    int          // in the text; 0 if there is none
}

// Pair is a link in the text: From->To, or From<->To for both directions.
type Pair struct {
	From, To string
	Both     bool
}

func (a Pair) String() string {
	if a.Both {
		return a.From + "<->" + a.To
	}
	return a.From + "->" + a.To
}

// Unknown returns an error for the first of names that is not in exist. where prefixes the message.
func Unknown(where string, names, exist []string) error {
	for _, name := range names {
		if !slices.Contains(exist, name) {
			return fmt.Errorf("%s: there is no %q (there are %s)", where, name, Join(exist))
		}
	}
	return nil
}

// rangeMin is how many names in a row are printed as a range, n1..n4.
const rangeMin = 4

// Join formats names as a comma-separated list. Four or more consecutively numbered names become a range, such as
// n1..n4.
func Join(names []string) string {
	var words []string
	for i := 0; i < len(names); {
		n := consecutiveNames(names[i:])
		if n < rangeMin {
			words = append(words, names[i])
			i++
			continue
		}
		words = append(words, names[i]+".."+names[i+n-1])
		i += n
	}
	return strings.Join(words, ",")
}

// consecutiveNames returns how many names at the start of the list are numbered consecutively, as n2, n3, n4 are. The
// first name always counts.
func consecutiveNames(names []string) int {
	stem, first := splitNumberSuffix(names[0])
	if hasNumber := first > 0; !hasNumber {
		return 1
	}
	n := 1
	for n < len(names) && names[n] == stem+strconv.Itoa(first+n) {
		n++
	}
	return n
}

// splitNumberSuffix returns the stem of a name and the number at its end; 0 if it has none.
func splitNumberSuffix(name string) (stem string, n int) {
	stem = strings.TrimRight(name, "0123456789")
	n, err := strconv.Atoi(name[len(stem):])
	if err != nil || strconv.Itoa(n) != name[len(stem):] {
		return name, 0
	}
	return stem, n
}
