package dpor

import "slices"

// A Switch is a choice that is not the first one.
type Switch struct {
	Goroutine, Operation uint32 // the point
	Next                 uint32 // who went on, or the case of a select
	Case                 bool
}

// Play plays the test once. All choices are the first ones but for the switches.
type Play func([]Switch) (*Run, error)

// levels plays the orders by the number of their switches: first the one without any, then those with one, and so on.
// Orders that would only repeat what was seen are left out.
type levels struct {
	now, next []start
	number    int // of switches in now
	played    int // of now
	seen      map[uint64]bool
	every     bool // leave nothing out
	most      int  // switches
	dropped   bool // orders are missing in next: they have too many switches, or there is no room
}

// waitingMax bounds the orders with one number of switches, and so the memory.
const waitingMax = 1 << 20

// A start is an order whose next switch is to come at this point, or later.
type start struct {
	switches []Switch
	from     int
}

func newLevels(most int) *levels {
	return &levels{most: most, now: []start{{}}, seen: map[uint64]bool{}}
}

// whole returns the number of switches up to which every order was played, or -1.
func (l *levels) whole() int {
	if l.played == len(l.now) {
		return l.number
	}
	return l.number - 1
}

// step plays the next order. There is none if it returns no run.
func (l *levels) step(play Play) (*Run, []Switch, error) {
	if l.played == len(l.now) {
		if len(l.next) == 0 || l.dropped {
			return nil, nil, nil
		}
		l.now, l.next, l.played = l.next, nil, 0
		l.number++
	}
	s := l.now[l.played]
	l.played++
	r, err := play(s.switches)
	if err != nil {
		return nil, s.switches, err
	}
	if n := len(s.switches); n > 0 && (s.from > len(r.Points) || r.Points[s.from-1].made() != s.switches[n-1]) {
		return r, s.switches, ErrVaries
	}
	states := explain(r).states
	for i := s.from; i < len(r.Points); i++ {
		if !l.every && l.seen[states[i]] {
			break
		}
		l.seen[states[i]] = true
		p := &r.Points[i]
		for _, next := range p.Choices[1:] {
			l.dropped = l.number == l.most || len(l.next) == waitingMax
			if l.dropped {
				return r, s.switches, nil
			}
			l.next = append(l.next, start{append(slices.Clip(s.switches), p.to(next)), i + 1})
		}
	}
	return r, s.switches, nil
}

func (p *Point) made() Switch { return p.to(p.Choices[p.Took]) }

func (p *Point) to(next uint32) Switch {
	return Switch{p.Goroutine, p.Operation, next, p.Kind == Selects}
}
