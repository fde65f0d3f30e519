package program

import (
	"cmp"
	"slices"

	"gyre/harness"
	"gyre/sim"
)

// statesDrawn limits the states in which disks are after a loss of power. There are the more of them, the more was not
// synced; programs that are careful leave a few.
const statesDrawn = 30

// draw returns the plan of a seed. It first draws which kinds of faults it may have at all: to leave some out finds
// other bugs.
func (s *Search) draw(seed sim.Seed) *Plan {
	luck := seed.Stream("plan")
	drawn := s.Base.clone()
	drawn.Seed, drawn.Steps = seed, nil
	hosts, victims := s.Base.Hosts(), s.victims()
	kinds := slices.DeleteFunc(drawable(s, hosts, victims), func(harness.Row[*world]) bool { return luck.Chance(1, 2) })
	if len(kinds)+len(s.ops) == 0 {
		return drawn
	}
	for range 1 + luck.Below(uint64(cmp.Or(s.Directives, 32))) {
		d := harness.Directive{At: s.moment(&luck, drawn.Steps)}
		if len(kinds) == 0 || len(s.ops) > 0 && luck.Chance(1, 2) {
			o := s.ops[luck.Below(uint64(len(s.ops)))]
			d.Verb, d.Nodes, d.Word, d.Count = "tell", []string{o.Host}, o.Name, int(luck.Below(uint64(o.Below)))
		} else {
			s.fault(&luck, &d, kinds[luck.Below(uint64(len(kinds)))].Usage, hosts, victims)
		}
		drawn.Steps = append(drawn.Steps, d)
	}
	slices.SortStableFunc(drawn.Steps, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
	return drawn
}

// victims returns who may have faults itself: servers, clients that the scenario pauses or crashes, and roles.
func (s *Search) victims() (names []string) {
	for _, g := range s.Base.Groups {
		for _, name := range g.Names {
			hits := func(d harness.Directive) bool {
				return (d.Verb == "pause" || d.Verb == "crash") && slices.Contains(d.Nodes, name)
			}
			if !g.Client || !g.Test && slices.ContainsFunc(s.Base.Steps, hits) {
				names = append(names, name)
			}
		}
	}
	for _, r := range s.Base.Roles {
		names = append(names, r.Name)
	}
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(s.Immune, name) })
}

// moment draws when a fault begins. Programs recover from most single faults, so most begin soon after another one has
// begun or ended.
func (s *Search) moment(luck *sim.Stream, others []harness.Directive) sim.Time {
	const soon = 10 * sim.Millisecond << 9 // all orders of magnitude up to here are equally likely
	span := s.span()
	if len(s.moments) > 0 && luck.Chance(1, 3) {
		return min(max(s.moments.near(luck, soon), s.ready), sim.Time(span))
	}
	if len(others) == 0 || luck.Chance(1, 4) {
		return max(sim.Time(harness.RoundDown(luck.Between(0, span))), s.ready)
	}
	near := others[luck.Below(uint64(len(others)))]
	if luck.Chance(1, 2) {
		near.At = near.At.Add(near.For)
	}
	return min(near.At.Add(harness.RoundDown(luck.Between(0, soon>>luck.Below(10)))), sim.Time(span))
}

// fault draws a fault. A link is that of a server, and half of the time it leads to another one: clients may be many,
// and do not talk to each other.
func (s *Search) fault(luck *sim.Stream, d *harness.Directive, u harness.Usage, hosts, victims []string) {
	longest := cmp.Or(s.Longest, s.span()/4)
	harness.DrawFault(luck, d, u, hosts, victims, longest)
	longer(luck, &d.For, longest)
	if u.Has("by=SPAN") { // a delay, and not a clock
		longer(luck, &d.Span, longest/2)
	} else {
		longer(luck, &d.Span, longest)
	}
	if u.Has("state=") && luck.Chance(1, 2) {
		d.State = int(luck.Below(statesDrawn))
	}
	if len(d.Pairs) == 0 || len(victims) == 0 {
		return
	}
	near := victims[luck.Below(uint64(len(victims)))]
	others := hosts
	if len(victims) > 1 && luck.Chance(1, 2) {
		others = victims
	}
	others = slices.DeleteFunc(slices.Clone(others), func(name string) bool { return name == near })
	far := others[luck.Below(uint64(len(others)))]
	if luck.Chance(1, 2) {
		near, far = far, near
	}
	d.Pairs[0].From, d.Pairs[0].To = near, far
}

// longer draws half of all durations again, so that most of these are long enough for programs to notice. The others
// have any order of magnitude.
func longer(luck *sim.Stream, d *sim.Duration, most sim.Duration) {
	if *d == 0 || luck.Chance(1, 2) {
		return
	}
	length := max(harness.RoundDown(luck.Between(0, most)), sim.Millisecond)
	if *d < 0 {
		length = -length
	}
	*d = length
}
