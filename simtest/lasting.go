package simtest

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"gyre/internal/harness"
	"gyre/internal/harness/enumerate"
	"gyre/sim"
)

// Most loops need only a small fault that lasts, but a random plan seldom has the right one. So a search with a Stable
// check tries all the cases of enumerate.Lasting. They are dealt out to the seeds by their index, so that the seed of a
// finding reproduces it.

const (
	largestGroup = 2
	// maxLastingCases keeps the search of a single seed short in a large cluster.
	maxLastingCases = 30_000
	// Each seed has so many runs. Further ones get lastingShare percent of the work of the rest of the search.
	lastingRunsPerSeed, lastingShare = 10, 80
	// A run gives a slow loop more time, within about so many events: before each fault, after a pair of faults, and after
	// a single one.
	eventsBeforeFault, eventsAfterPair, eventsAfterSingle = 100, 400, 5000
)

// A lastingSearch goes through the cases of the worlds that have the same hosts.
type lastingSearch struct {
	usage *usage // of all its seeds
	cases enumerate.List[enumerate.Case]
	seeds []lastingSeed // of the current batch

	// A share is the cases whose index leaves the same remainder when divided by seedsPerBatch.
	taken [seedsPerBatch]int // of each share, over all rounds through it
	seen  map[lastingEffect]bool
}

// A lastingEffect identifies the cases that need only one run in each round.
type lastingEffect struct {
	faults  [2]uint64
	atStart bool
	round   int
}

// A lastingSeed is what the first run of a seed has shown.
type lastingSeed struct {
	first            *Plan
	ops              []op
	period, perEvent sim.Duration // the longest timer, and the average time between events
}

// noteForLasting adds a seed to the current batch, given its first plan and the outcome of that.
func (s *subject[M]) noteForLasting(p *Plan, o *outcome, ops []op) {
	if !s.mayLetFaultsLast(o) {
		return
	}
	hosts := o.usage.hosts
	i := slices.IndexFunc(s.lasting, func(l *lastingSearch) bool { return slices.Equal(l.usage.hosts, hosts) })
	if i < 0 {
		i, s.lasting = len(s.lasting), append(s.lasting, newLastingSearch(s.config, hosts))
	}
	l := s.lasting[i]
	maps.Copy(l.usage.links, o.usage.links)
	if o.usageWithWait != nil {
		maps.Copy(l.usage.links, o.usageWithWait.links)
	}
	if s.config.Seeds == 1 { // One run may not use the link that made a case differ from another in a longer search.
		for _, from := range hosts {
			for _, to := range hosts {
				l.usage.links[link{l.usage.id(from), l.usage.id(to)}] = true
			}
		}
	}
	l.seeds = append(l.seeds, lastingSeed{p, ops, o.period, min(o.at.Sub(0)/sim.Duration(o.events+1), maxPeriod)})
}

func newLastingSearch(c *Config, hosts []string) *lastingSearch {
	cases := enumerate.Lasting(enumerate.Bounds{
		Hosts: hosts, Victims: except(hosts, c.Immune), Group: largestGroup,
		Faults: filter(faultKinds(), func(k faultKind) bool { return slices.Contains(c.Faults, k.Usage.Verb()) }),
		Short:  []sim.Duration{5 * sim.Second, c.Longest},
	})
	return &lastingSearch{usage: newUsage(hosts), cases: cases, seen: map[lastingEffect]bool{}}
}

// lastingTrials ends a batch with the cases of its seeds, the smallest first.
func (s *subject[M]) lastingTrials(report *Report) iter.Seq[trial] {
	return func(yield func(trial) bool) {
		for _, l := range s.lasting {
			turns := l.seeds
			for l.seeds = nil; len(turns) > 0; turns = turns[1:] {
				if !s.mayRunLasting(report) {
					break
				}
				seed := turns[0]
				c, ok, hasMore := l.next(seed.first.Seed, s.config.Directives)
				if ok && !yield(s.trialOfLasting(seed, c, report)) {
					return
				}
				if hasMore {
					turns = append(turns, seed)
				}
			}
		}
		report.hasAllLasting = !slices.ContainsFunc(s.lasting, (*lastingSearch).isIncomplete)
	}
}

func (s *subject[M]) mayRunLasting(report *Report) bool {
	return s.config.Seeds == 1 || report.lasting < lastingRunsPerSeed*report.Seeds ||
		s.budget.lasting < (s.budget.ordinary+s.budget.long)*lastingShare/100
}

// shareSize returns the number of cases in a share.
func (l *lastingSearch) shareSize(share int) int {
	return (min(l.cases.Len, maxLastingCases) - share + seedsPerBatch - 1) / seedsPerBatch
}

func (l *lastingSearch) isIncomplete() bool {
	for share, taken := range l.taken {
		if taken < l.shareSize(share) {
			return true
		}
	}
	return l.cases.Len > maxLastingCases
}

// next takes the next case of a seed. ok is false if it needs no run, and hasMore is false at the end of a round.
func (l *lastingSearch) next(seed sim.Seed, mostFaults int) (c enumerate.Case, ok, hasMore bool) {
	share := int(uint64(seed-1) % seedsPerBatch)
	size, taken := l.shareSize(share), l.taken[share]
	if size == 0 {
		return c, false, false
	}
	l.taken[share]++
	c = l.cases.At(taken%size*seedsPerBatch + share)
	effect := lastingEffect{atStart: c.AtStart, round: taken / size}
	for i, d := range c.Faults {
		effect.faults[i] = l.effectOf(d)
	}
	first, last := c.Faults[0], c.Faults[len(c.Faults)-1]
	hitsDownHost := len(last.Nodes) > 0 && slices.Contains(first.Nodes, last.Nodes[0])
	isWasted := len(c.Faults) > 1 && (hitsDownHost || effect.faults[1] == effect.faults[0] || effect.faults[1] == 0)
	ok = effect.faults[0] != 0 && !isWasted && !l.seen[effect] && len(c.Faults) <= mostFaults
	l.seen[effect] = true
	return c, ok, l.taken[share]%size != 0
}

// effectOf returns a hash of what a fault does to the hosts and to the links in use. It is 0 if the fault does nothing.
func (l *lastingSearch) effectOf(d directive) (sum uint64) {
	if len(d.Nodes) > 0 {
		sum = hashString(d.Verb + " " + strings.Join(d.Nodes, ","))
	}
	cut := func(from, to string) {
		if l.usage.affects(d.Verb, harness.Pair{From: from, To: to}) {
			sum += combine(hashString(from), hashString(to))
		}
	}
	for _, p := range d.Pairs {
		cut(p.From, p.To)
	}
	if len(d.Groups) > 0 {
		for _, a := range d.Groups[0] {
			for _, b := range d.Groups[1] {
				cut(a, b)
				cut(b, a)
			}
		}
	}
	return sum * (1 + 2*uint64(d.For))
}

// plan gives the faults of a case their times. Each operation comes once before the first fault, so that a replica has
// an old state to serve, and once after each, so that the hosts have work. plan also returns for how long the run must
// watch for a first change.
func (seed lastingSeed) plan(config *Config, c enumerate.Case) (p *Plan, w watch) {
	rng := seed.first.Seed.Stream("plan/lasting")
	p = &Plan{Seed: seed.first.Seed, Jitter: seed.first.Jitter, Shuffle: seed.first.Shuffle, neverHeals: true}
	gap, now := max(config.Span/4, min(2*seed.period, eventsBeforeFault*seed.perEvent)), sim.Time(0)
	addOperations := func(most int) {
		for _, o := range seed.ops[:max(0, min(len(seed.ops), most))] {
			at := now.Add(harness.RoundDown(rng.Between(gap/4, gap*3/4)))
			p.Steps = append(p.Steps, directive{At: at, Verb: o.name, Count: int(rng.Below(uint64(o.below)))})
		}
		now = now.Add(harness.RoundDown(rng.Between(gap, gap*5/4)))
	}
	operations := (config.Directives - len(c.Faults)) / (len(c.Faults) + 1)
	if !c.AtStart {
		addOperations(operations)
	}
	for _, d := range c.Faults {
		d.At, now = now, now.Add(d.For)
		p.Steps = append(p.Steps, d)
		addOperations(operations)
	}
	p = p.clone()
	p.sort()
	w = watch{config.Settle / 2, max(patience, 10*seed.period), eventsAfterPair}
	if len(c.Faults) == 1 {
		w.least, w.events = config.Settle, eventsAfterSingle
	}
	return p, w
}

func (s *subject[M]) trialOfLasting(seed lastingSeed, c enumerate.Case, report *Report) trial {
	return func() (*Plan, *outcome) {
		p, w := seed.plan(s.config, c)
		o := s.check(p, checkOptions{skipsKnown: true, skims: s.skims(), watch: w})
		s.budget.allowed += workPerRun / 4
		s.budget.lasting += o.length()
		report.lasting++
		report.checks.hasLastingFaults = true
		s.count(report, p.Seed, p.Steps, o)
		return p, o
	}
}
