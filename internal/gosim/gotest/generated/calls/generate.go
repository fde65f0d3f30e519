package calls

import (
	"reflect"
	"slices"
	"strconv"
)

// A generator draws one program. It uses only a few of the methods, and often only one key, so that its calls meet.
type generator struct {
	*subject
	p         program
	chosen    []*method
	instances int
	oneKey    bool
	imitates  bool // it takes the arguments from the examples if it can
	named     int  // the number of variables
	cancels   bool // some method takes a context
}

func pick[T any](g *generator, list ...T) T { return list[g.random.IntN(len(list))] }

func (g *generator) oneIn(n int) bool { return g.random.IntN(n) == 0 }

// generate draws a program.
func (s *subject) generate() program {
	g := &generator{subject: s, instances: 1}
	g.imitates = g.oneIn(3)
	if g.oneIn(4) && g.addWaiters() {
		return g.p
	}
	return g.blindProgram()
}

// blindProgram returns up to three calls first, two to four in two or three goroutines, and two at the end.
func (g *generator) blindProgram() program {
	g.oneKey = g.oneIn(2)
	for range 2 + g.random.IntN(3) {
		m := pick(g, g.concurrent...)
		if slices.Contains(g.chosen, m) { // Try once more for another.
			m = pick(g, g.concurrent...)
		}
		g.chosen = append(g.chosen, m)
		g.cancels = g.cancels || slices.Contains(m.params, contextType)
		if slices.ContainsFunc(m.params, g.isSelf) {
			g.instances = 2
		}
	}
	g.addFirstSteps()
	lanes := []lane{laneA, laneB}
	// Most bugs need only two calls, and a third may repair the damage.
	for range pick(g, 0, 0, 0, 1, 1, 2) {
		lanes = append(lanes, pick(g, laneA, laneB, laneC))
	}
	slices.Sort(lanes)
	if g.usesTimers && g.oneIn(5) { // The first goroutine wakes up together with a timer of the type.
		g.p = append(g.p, step{lane: laneA, kind: sleep, duration: withNextTimer})
	}
	if g.instances == 2 && g.oneIn(2) {
		g.addMirroredCalls()
	} else {
		for _, l := range lanes {
			g.add(l, pick(g, g.chosen...))
		}
	}
	// Any method may show the damage.
	g.add(then, pick(g, g.chosen...))
	g.add(then, pick(g, g.concurrent...))
	return g.p
}

func (g *generator) addFirstSteps() {
	const maxFill = 200
	for _, m := range g.methods {
		if !slices.Contains(g.concurrent, m) && g.oneIn(2+len(g.methods)-len(g.concurrent)) {
			g.addCall(first, m)
		}
	}
	if g.oneIn(12) && g.addCall(first, pick(g, g.chosen...)) { // Fill a container, perhaps up to where it must grow.
		if st := &g.p[len(g.p)-1]; st.keys() != nil {
			st.times = fewValues + g.random.IntN(maxFill>>g.random.IntN(4))
		}
	}
	for range pick(g, 0, 0, 1, 1, 2, 3) {
		if g.oneIn(4) {
			g.add(first, pick(g, g.methods...))
		} else {
			g.add(first, pick(g, g.chosen...))
		}
	}
	if len(g.p) > 0 && g.oneIn(4) || g.usesTimers && g.oneIn(8) {
		g.p = append(g.p, step{kind: sleep, duration: pick(g, untilBeforeTimer, pastTimer, pastTimers)})
	}
}

// addMirroredCalls lets two goroutines make the same call with the roles of the two instances swapped.
func (g *generator) addMirroredCalls() {
	takesOther := func(m *method) bool { return slices.ContainsFunc(m.params, g.isSelf) }
	if !g.addCall(laneA, g.chosen[slices.IndexFunc(g.chosen, takesOther)]) {
		return
	}
	a := &g.p[len(g.p)-1]
	b := *a
	b.lane, b.name, b.args = laneB, g.nextName(), slices.Clone(a.args)
	a.receiver, b.receiver = instanceNames[0], instanceNames[1]
	for i := range a.args {
		if t := a.method.param(i); g.isSelf(t) {
			a.args[i], b.args[i] = g.nth(t, 1), g.nth(t, 0)
		}
	}
	g.p = append(g.p, b)
	if g.oneIn(2) {
		g.add(laneC, pick(g, g.chosen...))
	}
}

func (g *generator) nextName() string {
	g.named++
	return "r" + strconv.Itoa(g.named)
}

// add adds a call of m to a lane. Sometimes it cancels the context instead, or uses a handle.
func (g *generator) add(l lane, m *method) {
	hasCancel := slices.ContainsFunc(g.p, func(st step) bool { return st.kind == cancel })
	if g.cancels && !hasCancel && l.isConcurrent() && g.oneIn(5) {
		g.p = append(g.p, step{lane: l, kind: cancel})
	} else if !g.oneIn(2) || !g.addCallOnHandle(l) {
		g.addCall(l, m)
	}
}

// addCall reports false if m cannot be called here.
func (g *generator) addCall(l lane, m *method) bool {
	if l != first && slices.Contains(g.SetupOnly, m.name) || l > laneA && l < then && slices.Contains(g.Serial, m.name) {
		return false
	}
	// Get the handles that it needs.
	for _, t := range m.required() {
		makers := slices.DeleteFunc(slices.Clone(g.methods), func(other *method) bool {
			return !g.yields(other, t) || slices.Contains(other.params, t)
		})
		if len(makers) > 0 && len(g.handles(g.p, l, t)) == 0 {
			g.addFirst(pick(g, makers...))
		}
	}
	return g.appendCall(step{lane: l, receiver: pick(g, instanceNames[:g.instances]...), method: m})
}

// addFirst inserts a call of m at the end of the first steps.
func (g *generator) addFirst(m *method) {
	if g.appendCall(step{lane: first, receiver: instanceNames[0], method: m}) {
		slices.SortStableFunc(g.p, func(a, b step) int { return int(a.lane - b.lane) })
	}
}

// addCallOnHandle uses a result that no other step has used. Few handles may be shared or released twice.
func (g *generator) addCallOnHandle(l lane) bool {
	for _, st := range g.p {
		if st.kind == call && !st.isOnHandle() && g.p.mayUse(l, st.name) && !g.p.uses(st.name) {
			methods := slices.DeleteFunc(g.methodsOfHandle(st.method), func(m *method) bool {
				return l != first && slices.Contains(g.SetupOnly, baseName(st.method.results[0])+"."+m.name)
			})
			if len(methods) > 0 {
				return g.appendCall(step{lane: l, receiver: st.name, method: pick(g, methods...)})
			}
		}
	}
	return false
}

// appendCall gives a call its arguments and appends it. It reports false if one is missing.
func (g *generator) appendCall(st step) bool {
	m := st.method
	count := len(m.required())
	if m.variadic {
		count += g.repetitions(m.params[count])
	}
	for i := range count {
		values := g.valuesFor(&st, i)
		if len(values) == 0 {
			return false
		}
		st.args = append(st.args, pick(g, values...))
		if m.param(i) == reflect.TypeFor[any]() && i == 0 { // A function is no key.
			st.args[i] = pick(g, values[:min(len(values), fewValues)]...)
		}
		if g.oneKey && slices.Contains(st.keys(), i) && !g.isSelf(m.param(i)) {
			st.args[i] = values[0]
		}
	}
	st.name = g.nextName()
	g.p = append(g.p, st)
	return true
}

// valuesFor returns the values from which argument i of a call is drawn.
func (g *generator) valuesFor(st *step, i int) []choice {
	t := st.method.param(i)
	if handles := g.handles(g.p, st.lane, t); handles != nil {
		return handles
	}
	values := g.choices(t)
	if i >= len(st.method.required()) {
		values = g.variadicChoices(t)
	}
	if g.imitates && g.suppliedValues(t) == nil || len(values) == 0 {
		if examples := g.examples(st.method, i); examples != nil {
			return examples
		}
	}
	return values
}

// repetitions draws the number of variadic arguments of type t.
func (g *generator) repetitions(t reflect.Type) int {
	switch {
	case len(g.variadicChoices(t)) == 0:
		return 0
	case g.madeOf[t] != nil:
		return g.random.IntN(2)
	case t.Kind() == reflect.Interface:
		return g.random.IntN(3)
	}
	return 1 + g.random.IntN(2)
}

// smaller returns the programs that are one change simpler than p, the boldest changes first.
func (s *subject) smaller(p program) (all []program) {
	change := func(i int, edit func(*step)) {
		q := slices.Clone(p)
		q[i].args = slices.Clone(q[i].args)
		edit(&q[i])
		slices.SortStableFunc(q, func(a, b step) int { return int(a.lane - b.lane) })
		all = append(all, q)
	}
	if steps := p.in(first); len(steps) > 1 && len(steps) < len(p) &&
		!slices.ContainsFunc(steps, func(i int) bool { return p.uses(p[i].name) }) {
		all = append(all, slices.Clone(p[len(steps):]))
	}
	for i := range slices.Backward(p) {
		if q := p.without(i); len(q) > 0 {
			all = append(all, q)
		}
	}
	if q := slices.Clone(p); p.uses(instanceNames[1]) {
		for i := range q {
			if q[i].receiver == instanceNames[1] {
				q[i].receiver = instanceNames[0]
			}
		}
		if q.String() != p.String() {
			all = append(all, q)
		}
	}
	for _, steps := range p.goroutines() {
		change(steps[0], func(st *step) { st.lane = first })
		if last := steps[len(steps)-1]; len(steps) > 1 {
			change(last, func(st *step) { st.lane = then })
		}
	}
	for i, st := range p {
		if st.times > 0 {
			change(i, func(st *step) { st.times = 0 })
		}
		if st.times > 1 {
			change(i, func(st *step) { st.times /= 2 })
		}
		if st.receiver == instanceNames[1] {
			change(i, func(st *step) { st.receiver = instanceNames[0] })
		}
		if st.kind == call && len(st.args) > len(st.method.required()) {
			change(i, func(st *step) { st.args = st.args[:len(st.args)-1] })
		}
		for j, arg := range st.args {
			if values := s.choices(st.method.param(j)); arg.build != nil && len(values) > 0 && arg.text != values[0].text {
				change(i, func(st *step) { st.args[j] = values[0] })
			}
		}
	}
	// The goroutines take the first names.
	for _, q := range all {
		for n, steps := range q.goroutines() {
			for _, i := range steps {
				q[i].lane = laneA + lane(n)
			}
		}
	}
	return all
}
