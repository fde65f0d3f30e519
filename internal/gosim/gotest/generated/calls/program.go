package calls

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A program is some calls that come first, some that goroutines make concurrently, and some that follow once everything
// rests. It is sorted by lane. Its text has a line for each step:
//
//	first r1 := c.Subscribe("a")
//	first sleep 1.5s
//	first 120 times c.Publish("a", "a")
//	A c.Unsubscribe(r1)
//	B cancel()
//	C stall
//	then c2.Merge(c)
type program []step

// A lane is a phase of a program or, between those, a goroutine.
type lane int

const (
	first lane = iota
	laneA
	laneB
	laneC
	then
)

var (
	laneNames     = []string{"first", "A", "B", "C", "then"}
	instanceNames = []string{"c", "c2"}
)

func (l lane) isConcurrent() bool { return l != first && l != then }

type stepKind int

const (
	call   stepKind = iota
	sleep           // lets time pass
	cancel          // ends the context ctx
	stall           // lets the next timer fire while the other calls are under way
)

// A step is a line of a program.
type step struct {
	lane lane
	kind stepKind
	name string // the variable that gets its first result, as in r1

	receiver string // an instance or a variable
	method   *method
	args     []choice      // one without a build function is a variable
	times    int           // if it is not 0, the call is made so often, each time with a new key
	duration time.Duration // of a sleep; see execution.sleep for one that is not positive
}

func (st *step) isOnHandle() bool {
	return st.kind == call && !slices.Contains(instanceNames, st.receiver)
}

// uses reports whether the step needs a variable.
func (st *step) uses(name string) bool {
	isIt := func(c choice) bool { return c.text == name }
	return name != "" && (st.receiver == name || slices.ContainsFunc(st.args, isIt))
}

// keys returns the indexes of the arguments that say what the call is about: the first that is data, with its
// repetitions.
func (st *step) keys() (indexes []int) {
	for i := range st.args {
		t := st.method.param(i)
		isData := t != contextType && t != durationType && t != timeType && t.Kind() != reflect.Func
		if isData && (indexes == nil || indexes[0] >= len(st.method.params)-1) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// expression returns the call, with its arguments in the given form.
func (st *step) expression(form func(choice) string) string {
	var args []string
	for _, arg := range st.args {
		args = append(args, form(arg))
	}
	return strings.TrimSuffix(st.receiver+"."+st.method.name, ".") + "(" + strings.Join(args, ", ") + ")"
}

// text returns step i without its lane.
func (p program) text(i int) string {
	st := &p[i]
	switch st.kind {
	case sleep:
		return "sleep " + strings.Replace(st.duration.String(), "µ", "u", 1)
	case cancel:
		return "cancel()"
	case stall:
		return "stall"
	}
	text := st.expression(func(c choice) string { return c.text })
	if st.times > 0 {
		return fmt.Sprint(st.times, " times ", text)
	}
	if p.uses(st.name) {
		return st.name + " := " + text
	}
	return text
}

func (p program) String() string {
	lines := make([]string, len(p))
	for i, st := range p {
		lines[i] = laneNames[st.lane] + " " + p.text(i)
	}
	return strings.Join(lines, "\n")
}

func (p program) uses(name string) bool {
	return slices.ContainsFunc(p, func(st step) bool { return st.uses(name) })
}

// index returns the step that sets a variable, or -1.
func (p program) index(name string) int {
	return slices.IndexFunc(p, func(st step) bool { return st.name == name })
}

// in returns the indexes of the steps of a lane.
func (p program) in(l lane) (indexes []int) {
	for i, st := range p {
		if st.lane == l {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func (p program) goroutines() (lanes [][]int) {
	for l := laneA; l < then; l++ {
		if indexes := p.in(l); indexes != nil {
			lanes = append(lanes, indexes)
		}
	}
	return lanes
}

// concurrentMethods returns the sorted names of the methods that the goroutines call, separated by spaces.
func (p program) concurrentMethods() string {
	var names []string
	for _, st := range p {
		if st.lane.isConcurrent() && st.kind == call && st.method.name != "" {
			names = append(names, st.method.name)
		}
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// without returns p without step i and the steps that need its result.
func (p program) without(i int) program {
	rest := slices.Delete(slices.Clone(p), i, i+1)
	for {
		j := slices.IndexFunc(rest, func(st step) bool { return st.uses(p[i].name) })
		if j < 0 {
			return rest
		}
		rest = rest.without(j)
	}
}

// interleavings returns the orders in which the steps of some lanes can be made one at a time.
func interleavings(lanes [][]int) (orders [][]int) {
	for i, steps := range lanes {
		if len(steps) == 0 {
			continue
		}
		rest := slices.Clone(lanes)
		rest[i] = steps[1:]
		for _, order := range interleavings(rest) {
			orders = append(orders, append([]int{steps[0]}, order...))
		}
	}
	if orders == nil {
		return [][]int{{}}
	}
	return orders
}

// The limits on a program that a person has edited.
const maxSteps, maxConcurrentSteps, maxTimes = 100, 7, 100_000

var callSyntax = regexp.MustCompile(`^(?:([1-9]\d*) times )?(?:(r\d+) := )?(\w+)(?:\.(\pL[\pL\d_]*))?\((.*)\)$`)

// parse returns the program that has a text, or why it does not fit the type.
func (s *subject) parse(text string) (p program, err error) {
	for line := range strings.SplitSeq(text, "\n") {
		word, rest, _ := strings.Cut(line, " ")
		st := step{lane: lane(slices.Index(laneNames, word))}
		duration, isSleep := strings.CutPrefix(rest, "sleep ")
		switch {
		case st.lane < 0 || len(p) > 0 && st.lane < p[len(p)-1].lane:
			err = fmt.Errorf("its lines must begin with %s, in this order", strings.Join(laneNames, ", "))
		case rest == "cancel()":
			st.kind = cancel
		case rest == "stall":
			st.kind = stall
		case isSleep:
			st.kind = sleep
			st.duration, err = time.ParseDuration(duration)
		default:
			err = s.parseCall(p, &st, rest)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", line, err)
		}
		p = append(p, st)
	}
	if len(p) > maxSteps || len(slices.Concat(p.goroutines()...)) > maxConcurrentSteps {
		return nil, fmt.Errorf("a program may have %d steps, of which %d are concurrent", maxSteps, maxConcurrentSteps)
	}
	return p, nil
}

// parseCall fills in st, which follows the steps of p.
func (s *subject) parseCall(p program, st *step, text string) error {
	m := callSyntax.FindStringSubmatch(text)
	if m == nil {
		return fmt.Errorf("it is not a call")
	}
	st.times, _ = strconv.Atoi(m[1]) // It is optional.
	st.name, st.receiver, st.times = m[2], m[3], min(st.times, maxTimes)
	methods := s.methods
	if st.isOnHandle() {
		if !p.mayUse(st.lane, st.receiver) {
			return fmt.Errorf("no earlier call sets %s", st.receiver)
		}
		methods = s.methodsOfHandle(p[p.index(st.receiver)].method)
	}
	i := slices.IndexFunc(methods, func(other *method) bool { return other.name == m[4] })
	if i < 0 {
		return fmt.Errorf("there is no method %s that can be called", m[4])
	}
	st.method = methods[i]
	args := splitArguments(m[5])
	if required := len(st.method.required()); len(args) < required || len(args) > required && !st.method.variadic {
		return fmt.Errorf("%s takes other arguments", m[4])
	}
	for i, arg := range args {
		t := st.method.param(i)
		values := slices.Concat(s.choices(t), s.handles(p, st.lane, t), s.examples(st.method, i))
		hasText := func(c choice) bool { return c.text == arg }
		if !slices.ContainsFunc(values, hasText) { // It may have been saved before the module had other values.
			values = s.byKind(t)
		}
		n := slices.IndexFunc(values, hasText)
		if n < 0 {
			return fmt.Errorf("%s is not among the values of type %s", arg, s.typeName(t))
		}
		st.args = append(st.args, values[n])
	}
	return nil
}

// splitArguments splits a list at the commas outside brackets and strings.
func splitArguments(list string) (args []string) {
	depth, start, endOfString := 0, 0, 0
	for i, c := range list + "," {
		switch {
		case i < endOfString:
		case c == '"':
			quoted, _ := strconv.QuotedPrefix(list[i:]) // One that does not end matches no value.
			endOfString = i + len(quoted)
		case strings.ContainsRune("([{", c):
			depth++
		case strings.ContainsRune(")]}", c):
			depth--
		case c == ',' && depth == 0 && i > start:
			args, start = append(args, strings.TrimSpace(list[start:i])), i+1
		}
	}
	return args
}

// mayUse reports whether a further step in a lane can rely on a variable to have been set.
func (p program) mayUse(l lane, name string) bool {
	i := p.index(name)
	return name != "" && i >= 0 && p[i].times == 0 && (p[i].lane == first || p[i].lane == l || l == then)
}

// handles returns the variables that a further step of p in a lane can pass as a value of type t.
func (s *subject) handles(p program, l lane, t reflect.Type) (list []choice) {
	for _, st := range p {
		if st.kind == call && s.yields(st.method, t) && p.mayUse(l, st.name) {
			list = append(list, choice{text: st.name, code: st.name})
		}
	}
	return list
}
