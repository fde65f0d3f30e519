package drill

import "slices"

// choices are the numbers that a Source has picked for a drill.
type choices struct {
	moves [][]int
	rest  []int // for the cluster and the seed
}

func (c *choices) clone() *choices {
	copied := &choices{rest: slices.Clone(c.rest)}
	for _, move := range c.moves {
		copied.moves = append(copied.moves, slices.Clone(move))
	}
	return copied
}

// A recorder is a Source that notes the choices of another.
type recorder struct {
	Source
	choices *choices
}

func (r *recorder) Pick(n int, label string) int {
	r.choices.rest = append(r.choices.rest, r.Source.Pick(n, label))
	return r.choices.rest[len(r.choices.rest)-1]
}

func (r *recorder) Some(most int, label string, draw func(Source)) {
	r.Source.Some(most, label, func(s Source) {
		move := &recorder{Source: s, choices: &choices{}}
		draw(move)
		r.choices.moves = append(r.choices.moves, move.choices.rest)
	})
}

// Pick implements Source by using up the choices. If a change has left too few, the others are 0.
func (c *choices) Pick(n int, _ string) (picked int) {
	if len(c.rest) > 0 {
		picked, c.rest = c.rest[0], c.rest[1:]
	}
	return min(picked, n-1)
}

// Some implements Source.
func (c *choices) Some(_ int, _ string, draw func(Source)) {
	for _, move := range c.moves {
		draw(&choices{rest: move})
	}
}

// Shrink returns the simplest drill that it finds for which fails is true, as it must be for d. It drops moves and
// lowers choices. Unlike an edit of the scenario, that gives each smaller drill the limits that are right for it.
func (d *Drill) Shrink(fails func(*Drill) bool) *Drill {
	best := d
	if d.Seed != 0 && d.choices == nil { // It was read from a file, and the table of moves may have changed since.
		if again := FromSeed(d.Seed); again.Limits() == d.Limits() && again.directives() == d.directives() {
			best = again
		}
	}
	if best.choices == nil {
		return d
	}
	tried := map[string]bool{best.Plan.String(): true}
	try := func(change func(*choices)) bool {
		c := best.choices.clone()
		change(c)
		candidate := record(c, best.draw)
		text := candidate.Plan.String()
		if tried[text] || len(candidate.Plan.Steps) > len(best.Plan.Steps) {
			return false
		}
		tried[text] = true
		if !fails(candidate) {
			return false
		}
		best = candidate
		return true
	}
	for before := (*Drill)(nil); before != best; {
		before = best
		for i := len(best.choices.moves) - 1; i >= 0 && len(best.choices.moves) > 1; i-- {
			try(func(c *choices) { c.moves = slices.Delete(c.moves, i, i+1) })
		}
		for i := 0; i < len(best.choices.rest); i++ {
			try(func(c *choices) { c.rest[i] = 0 })
		}
		for m := range best.choices.moves {
			const firstDetail = 2 // The first two choices select the move itself.
			for i := firstDetail; i < len(best.choices.moves[m]); i++ {
				try(func(c *choices) { c.moves[m][i] = 0 })
			}
		}
	}
	return best
}

// directives returns the text of the scenario without its description.
func (d *Drill) directives() string {
	p := *d.Plan
	p.Story = nil
	return p.String()
}
