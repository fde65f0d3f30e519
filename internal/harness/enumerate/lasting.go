package enumerate

import (
	"gyre/internal/harness"
	"gyre/sim"
)

// Bounds say which faults are listed.
type Bounds struct {
	Hosts   []string
	Victims []string                     // the hosts that may crash or freeze
	Faults  []harness.Row[harness.World] // the rows of the table of faults that may be used
	Group   int                          // the size of the largest group of hosts
	Short   []sim.Duration               // the durations of a fault that ends, the most important first
}

// A Case is a fault that never heals, and perhaps a second fault after it. The caller chooses their times.
type Case struct {
	Faults  []harness.Directive
	AtStart bool // the fault begins with the run, before the hosts have heard from each other
}

type faults = List[harness.Directive]

// Lasting returns the cases within the bounds, in this order:
//
//  1. Each lasting fault alone, at the start and later.
//  2. Each isolation or crash of a group, with each second fault.
//  3. Each partial partition, with each second fault.
//  4. Each lasting fault, with the short faults of the further durations.
//
// A second fault crashes, freezes or isolates one host for the first of the durations, or crashes or isolates it for
// good. Several cases may have the same effect, above all if some hosts never talk to each other.
func Lasting(b Bounds) List[Case] {
	whole := Concat(b.isolations(b.Group), b.hostFaults(harness.KillsProcess, b.Group))
	partial := b.partialPartitions()
	all := Concat(whole, partial)
	alone := Product(Of(true, false), all, func(atStart bool, d harness.Directive) Case {
		return Case{[]harness.Directive{d}, atStart}
	})
	pairs := func(first, second faults) List[Case] {
		return Product(second, first, func(then, d harness.Directive) Case {
			return Case{Faults: []harness.Directive{d, then}}
		})
	}
	crashes := b.hostFaults(harness.KillsProcess, 1)
	outages := Concat(crashes, b.hostFaults(harness.FreezesProcess, 1), b.isolations(1))
	short := func(durations []sim.Duration) faults {
		return Product(Of(durations...), outages, func(span sim.Duration, d harness.Directive) harness.Directive {
			d.For = span
			return d
		})
	}
	n := min(len(b.Short), 1)
	second := Concat(short(b.Short[:n]), crashes, b.isolations(1))
	return Concat(alone, pairs(whole, second), pairs(partial, second), pairs(all, short(b.Short[n:])))
}

// verbs returns the faults with an effect, whose usage has the given operand.
func (b Bounds) verbs(effect harness.Effects, operand string) List[string] {
	var verbs []string
	for _, row := range b.Faults {
		if row.Effects&effect != 0 && row.Usage.Has(operand) {
			verbs = append(verbs, row.Usage.Verb())
		}
	}
	return Of(verbs...)
}

func (b Bounds) hostFaults(effect harness.Effects, largest int) faults {
	return Product(Groups(b.Victims, largest), b.verbs(effect, "for="), func(hosts []string, v string) harness.Directive {
		return harness.Directive{Verb: v, Nodes: hosts}
	})
}

// partitionVerbs returns the faults that can divide groups.
func (b Bounds) partitionVerbs() List[string] { return b.verbs(harness.SilencesLink, "A,B | C") }

// partitions returns the faults that cut each group of one size off from each set of another size of the other hosts.
func (b Bounds) partitions(size, others int) faults {
	if others < 1 {
		return faults{}
	}
	groups, ways := Subsets(b.Hosts, size), binomial(len(b.Hosts)-size, others)
	sides := List[[][]string]{groups.Len * ways, func(i int) [][]string {
		group := groups.At(i / ways)
		return [][]string{group, Subsets(without(b.Hosts, group), others).At(i % ways)}
	}}
	return Product(sides, b.partitionVerbs(), func(sides [][]string, verb string) harness.Directive {
		return harness.Directive{Verb: verb, Groups: sides}
	})
}

// isolations returns the faults that cut a group off from all other hosts.
func (b Bounds) isolations(largest int) faults {
	var bySize []faults
	for size := 1; size <= min(largest, len(b.Hosts)/2); size++ { // A larger group is the other side of a smaller one.
		bySize = append(bySize, b.partitions(size, len(b.Hosts)-size))
	}
	return Concat(bySize...)
}

// partialPartitions returns the faults that leave some hosts in reach of both sides, as clients often are: a host is
// cut off from all but a group or from a group, a group from all but one host, or one direction of a link fails.
func (b Bounds) partialPartitions() faults {
	others := len(b.Hosts) - 1
	var lists []faults
	for n := 1; n <= b.Group && n <= others-n; n++ {
		lists = append(lists, b.partitions(1, others-n))
		if n < others-n {
			lists = append(lists, b.partitions(1, n))
		}
	}
	links := Product(Subsets(b.Hosts, 2), Of(0, 1), func(ends []string, from int) harness.Pair {
		return harness.Pair{From: ends[from], To: ends[1-from]}
	})
	lists = append(lists, Product(links, b.partitionVerbs(), func(link harness.Pair, verb string) harness.Directive {
		return harness.Directive{Verb: verb, Pairs: []harness.Pair{link}}
	}))
	for size := 2; size <= min(b.Group, others/2); size++ {
		lists = append(lists, b.partitions(size, others-size))
	}
	return Concat(lists...)
}
