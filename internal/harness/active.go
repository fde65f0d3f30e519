package harness

import "slices"

// activeFault is an effect that a directive began and that has not ended yet.
type activeFault struct {
	row       int
	directive *Directive
	target    Target
	timed     bool // it ends by itself
	isOver    bool // it has been removed from its activeFaults
}

// activeFaults is a set of faults in the order of their beginning. One directive can begin a fault on each of many
// thousand links, so the faults of one target are found and removed without a look at the others.
type activeFaults struct {
	all      []*activeFault // may have some that are over
	byTarget map[faultKey][]*activeFault
}

type faultKey struct {
	row    int
	target Target // without its Life
}

func keyOf(row int, at Target) faultKey {
	at.Life = 0
	return faultKey{row, at}
}

// on returns the faults of one kind on a target, oldest first.
func (s *activeFaults) on(row int, at Target) []*activeFault { return s.byTarget[keyOf(row, at)] }

// add adds a fault. One without a duration replaces an earlier one of that sort on the same target.
func (s *activeFaults) add(f activeFault) {
	key := keyOf(f.row, f.target)
	for _, old := range s.byTarget[key] {
		if !f.timed && !old.timed {
			*old = f
			return
		}
	}
	if s.byTarget == nil {
		s.byTarget = map[faultKey][]*activeFault{}
	}
	s.all, s.byTarget[key] = append(s.all, &f), append(s.byTarget[key], &f)
}

func (s *activeFaults) remove(f *activeFault) {
	key := keyOf(f.row, f.target)
	f.isOver = true
	s.byTarget[key] = slices.DeleteFunc(s.byTarget[key], func(other *activeFault) bool { return other == f })
}

// removeOn removes the faults of one kind on a target.
func (s *activeFaults) removeOn(row int, at Target) {
	for _, f := range s.on(row, at) {
		f.isOver = true
	}
	delete(s.byTarget, keyOf(row, at))
}

// each calls visit for the faults that match, oldest first. visit may remove faults, which are then not visited.
func (s *activeFaults) each(matches func(*activeFault) bool, visit func(*activeFault)) {
	s.all = slices.DeleteFunc(s.all, func(f *activeFault) bool { return f.isOver })
	var matching []*activeFault
	for _, f := range s.all {
		if matches(f) {
			matching = append(matching, f)
		}
	}
	for _, f := range matching {
		if !f.isOver {
			visit(f)
		}
	}
}
