package dpor

import "slices"

// Nobody is interrupted between plain reads and writes. That loses no order as long as synchronisation orders each
// write of a variable with all other uses.

const wordSize = 8

// A use is a read or write of some bytes of a word.
type use struct {
	by     int
	bytes  uint8 // a bit for each
	writes bool
	atomic bool

	touch int // how many synchronising touches of the worker came before
	place uint64
}

// variable reports whether a touch reads or writes a variable of the program.
func (t Touch) variable() bool {
	return t.How == ReadsPlain || t.How == WritesPlain || t.How <= Writes && t.N == Atom
}

func (t Touch) writes() bool { return t.How == Writes || t.How == WritesPlain }

// words yields the words of a variable, and which of their bytes belong to it.
func (t Touch) words(yield func(address uint64, bytes uint8) bool) {
	end := t.Object + uint64(t.N) // of an atomic one, the first byte will do
	for word := t.Object &^ (wordSize - 1); word < end; word += wordSize {
		from, to := max(t.Object, word)-word, min(end-word, wordSize)
		if !yield(word, uint8(1<<to-1<<from)) {
			return
		}
	}
}

// plain looks for an earlier use of a variable that nothing orders with this one.
func (c *causes) plain(w *worker, t Touch) {
	for word, bytes := range t.words {
		u, uses, same := use{w.number, bytes, t.writes(), t.How <= Writes, w.synced.of(w.number), t.Place}, c.uses[word], -1
		for i, a := range uses {
			switch {
			case a.by == u.by && a.bytes == u.bytes && a.writes == u.writes && a.atomic == u.atomic:
				same = i
			case a.bytes&u.bytes == 0, !a.writes && !u.writes, a.atomic && u.atomic, w.synced.of(a.by) >= a.touch:
			case c.Naked == nil:
				c.Naked = &[2]uint64{a.place, u.place}
			}
		}
		if same >= 0 {
			uses[same] = u
		} else {
			c.uses[word] = append(uses, u)
		}
	}
}

// Alike reports whether two runs did the same, if to other objects.
func Alike(a, b *Run) bool {
	return a.Failed == b.Failed && slices.EqualFunc(a.Points, b.Points, func(p, q Point) bool {
		return p.equals(&q) && slices.Equal(p.deeds(), q.deeds())
	})
}

// deeds returns the kinds of the touches in their order, and then the set of the places of plain ones.
func (p *Point) deeds() (kinds []uint64) {
	var places []uint64
	for _, t := range p.Touches {
		if t.Place == 0 {
			kinds = append(kinds, uint64(t.How))
		} else {
			places = append(places, t.Place)
		}
	}
	slices.Sort(places)
	return append(kinds, slices.Compact(places)...)
}

// Leftovers are the bytes that the runs of one process have written.
type Leftovers map[uint64]uint8

// Add adds what a run has written below an address. It reports whether the run has read what an earlier one has left.
func (l Leftovers) Add(r *Run, below uint64) (read bool) {
	own := Leftovers{}
	for i := range r.Points {
		for _, t := range r.Points[i].Touches {
			if !t.variable() || t.Object >= below {
				continue
			}
			for word, bytes := range t.words {
				read = read || t.How != WritesPlain && l[word]&bytes&^own[word] != 0
				if t.writes() {
					own[word] |= bytes
				}
			}
		}
	}
	for word, bytes := range own {
		l[word] |= bytes
	}
	return read
}
