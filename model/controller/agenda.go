package controller

import "gyre/sim"

// agenda says when each of many things is due. It knows the first time of each group of them, so a visit to the few
// that are due does not look at all the others.
type agenda struct {
	due    []sim.Time
	groups []sim.Time
}

const (
	agendaGroup = 32
	atOnce      = -sim.Never // a clock may be set back to before 0
)

// newAgenda returns an agenda in which everything is due at once.
func newAgenda(n int) agenda {
	a := agenda{make([]sim.Time, n), make([]sim.Time, (n+agendaGroup-1)/agendaGroup)}
	a.hurryAll()
	return a
}

// hurry makes one thing due at once.
func (a *agenda) hurry(i int32) { a.due[i], a.groups[i/agendaGroup] = atOnce, atOnce }

func (a *agenda) hurryAll() {
	for i := range a.due {
		a.hurry(int32(i))
	}
}

// visit calls look for everything that is due, in order. look returns when that is due again.
func (a *agenda) visit(now sim.Time, look func(i int) sim.Time) {
	for g, first := range a.groups {
		if first > now {
			continue
		}
		first = sim.Never
		for i := g * agendaGroup; i < min((g+1)*agendaGroup, len(a.due)); i++ {
			if a.due[i] <= now {
				a.due[i] = look(i)
			}
			first = min(first, a.due[i])
		}
		a.groups[g] = first
	}
}
