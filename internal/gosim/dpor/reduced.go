package dpor

import (
	"errors"
	"slices"
)

// reduced plays one order of each set that cannot differ, without a limit on switches: dynamic partial-order reduction
// with source sets and sleep sets (Abdulla, Aronis, Jonsson, Sagonas 2014). It begins with any order. Wherever a step
// might as well have come before an earlier one, it goes back to that point.
type reduced struct {
	path  []*node
	begun bool
}

// A node is a point on the way to the present order.
type node struct {
	Point
	done   []bool // of the choices: it was tried, or leads only to what was seen
	wanted []bool
}

// ErrVaries says that a run went another way than an equal one before.
var ErrVaries = errors.New("the same order did not give the same run")

// step plays the next order. There is none if it returns no run.
func (d *reduced) step(play Play) (*Run, []Switch, error) {
	if d.begun && !d.back() {
		return nil, nil, nil
	}
	d.begun = true
	var order []Switch
	for _, n := range d.path {
		if n.Took > 0 {
			order = append(order, n.to(n.Choices[n.Took]))
		}
	}
	r, err := play(order)
	if err != nil {
		return nil, order, err
	}
	known := len(d.path)
	for i, n := range d.path {
		if i >= len(r.Points) || !n.equals(&r.Points[i]) {
			return r, order, ErrVaries
		}
	}
	from := max(0, known-1)
	for from > 0 && r.Points[from].Kind == Selects { // the step began earlier
		from--
	}
	c, end := explain(r), len(r.Points)
	for i := known; i < end; i++ {
		n := &node{r.Points[i], make([]bool, len(r.Points[i].Choices)), make([]bool, len(r.Points[i].Choices))}
		d.path = append(d.path, n)
		if n.Kind == Selects {
			for k := range n.wanted {
				n.wanted[k] = true
			}
			n.done[0] = true
			continue
		}
		awake := -1
		for k := range n.Choices {
			n.done[k] = d.asleep(c, i, k)
			if !n.done[k] && awake < 0 {
				awake = k
			}
		}
		if awake != 0 { // what follows was seen, or will be
			if awake > 0 {
				n.wanted[awake] = true
			}
			n.done[0], end = true, i
			break
		}
		n.done[0], n.wanted[0] = true, true
	}
	// The textbook ends the run where all sleep, and looks at no later step. But it has no locks: whoever stands before
	// one there has not taken its step, and might have taken it before the holder. So later steps count, too.
	for _, race := range c.races {
		if c.steps[race.later].point >= from && c.steps[race.earlier].point < end {
			d.want(c, race)
		}
	}
	return r, order, nil
}

func (p *Point) equals(q *Point) bool {
	return p.Kind == q.Kind && p.Goroutine == q.Goroutine && p.Operation == q.Operation && p.Took == q.Took &&
		slices.Equal(p.Choices, q.Choices)
}

// back goes to the last point that has a wanted choice left, and takes it.
func (d *reduced) back() bool {
	for len(d.path) > 0 {
		n := d.path[len(d.path)-1]
		for k := range n.Choices {
			if n.wanted[k] && !n.done[k] {
				n.Took, n.done[k] = k, true
				return true
			}
		}
		d.path = d.path[:len(d.path)-1]
	}
	return false
}

// asleep reports whether a goroutine need not go on at a point, since it was tried at an earlier one, and nothing has
// happened since that makes a difference to it.
func (d *reduced) asleep(c *causes, point, choice int) bool {
	g := d.path[point].Choices[choice]
	next := slices.IndexFunc(c.steps[c.at[point]:], func(s step) bool { return s.goroutine == g })
	if next < 0 {
		return false
	}
	touches := c.steps[c.at[point]+next].touches
	for s := c.at[point] - 1; s >= 0; s-- {
		n := d.path[c.steps[s].point]
		if c.steps[s].goroutine == g || depends(c.steps[s].touches, touches, g) {
			return false
		}
		if k := slices.Index(n.Choices, g); k >= 0 && n.done[k] {
			return true
		}
	}
	return false
}

// want sees to it that the later step of a race comes before the earlier one in some order. What comes between them,
// and did not need the earlier one, may have to come before, too: any of these will do as the next step.
func (d *reduced) want(c *causes, r race) {
	n := d.path[c.steps[r.earlier].point]
	by := c.steps[r.earlier].by
	begun := map[int]int{} // the first step of each worker that can come before
	var first []uint32
	for s := r.earlier + 1; s <= r.later; s++ {
		t := &c.steps[s]
		follows := s < r.later && t.clock.of(by) > r.earlier
		if follows && r.needs.of(t.by) > s { // a step with several touches, of which only some can come before
			first = nil
			break
		}
		if _, ok := begun[t.by]; ok || follows {
			continue
		}
		free := true
		for w, since := range begun {
			free = free && t.clock.of(w) <= since
		}
		begun[t.by] = s
		if free {
			first = append(first, t.goroutine)
		}
	}
	fallback := -1
	for _, g := range first {
		k := slices.Index(n.Choices, g)
		if k >= 0 && (n.wanted[k] || n.done[k]) {
			return
		}
		if k >= 0 {
			fallback = k
		}
	}
	if fallback >= 0 {
		n.wanted[fallback] = true
		return
	}
	for k := range n.wanted {
		n.wanted[k] = true
	}
}
