package calls

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// table returns the program with a column for each goroutine. results, which may be nil, follow the steps.
func (s *subject) table(p program, results []string) string {
	const maxWidth, labelWidth, gap = 76, 7, 3
	cell := func(i int) string {
		if results == nil {
			return p.text(i)
		}
		return p.text(i) + results[i]
	}
	var lines []string
	addLane := func(l lane) {
		for n, i := range p.in(l) {
			lines = append(lines, fmt.Sprintf("%-*s%s", labelWidth, map[int]string{0: laneNames[l]}[n], cell(i)))
		}
	}
	if !s.hasOwnConstructor() {
		lines = append(lines, fmt.Sprintf("%-*s%s", labelWidth, recipePrefix, s.constructor.text))
	}
	addLane(first)
	rows := make([]string, 1+maxConcurrentSteps)
	column := labelWidth
	for _, steps := range p.goroutines() {
		cells := []string{"goroutine " + laneNames[p[steps[0]].lane]}
		for _, i := range steps {
			cells = append(cells, cell(i))
		}
		start := column
		for n, text := range cells {
			rows[n], column = fmt.Sprintf("%-*s%s", start, rows[n], text), max(column, start+len(text)+gap)
		}
	}
	if column-gap <= maxWidth {
		lines = append(lines, slices.DeleteFunc(rows, func(row string) bool { return row == "" })...)
	} else {
		for l := laneA; l < then; l++ {
			addLane(l)
		}
	}
	addLane(then)
	return strings.Join(lines, "\n")
}

// A testWriter writes a program as a test that needs nothing of Gyre.
type testWriter struct {
	*subject
	p       program
	wrong   map[int]string  // see mismatch.printed
	imports map[string]bool // by spec
	lines   []string
	depth   int
}

func (w *testWriter) line(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if strings.HasPrefix(text, "}") {
		w.depth--
	}
	w.lines = append(w.lines, strings.Repeat("\t", w.depth)+text)
	if strings.HasSuffix(text, "{") {
		w.depth++
	}
}

// need adds imports, each given as a path or as a spec.
func (w *testWriter) need(imports ...string) {
	for _, spec := range imports {
		if !strings.HasSuffix(spec, `"`) {
			spec = strconv.Quote(spec)
		}
		w.imports[spec] = true
	}
}

// goTest returns a file with a test that repeats p until it panics, hangs or gives the wrong results.
func (s *subject) goTest(p program, wrong map[int]string) string {
	w := &testWriter{subject: s, p: p, wrong: wrong, imports: map[string]bool{}}
	w.need("testing", "sync")
	name := strings.TrimPrefix(s.Name, "Concurrent") + strings.ReplaceAll(p.concurrentMethods(), " ", "")
	w.line("func Test%s(t *testing.T) {", name)
	w.line("for i := 0; i < 1000000 && !t.Failed(); i++ {")
	sleeps := slices.ContainsFunc(p, func(st step) bool { return st.kind == sleep })
	if sleeps {
		w.need("testing/synctest", "time")
		w.line("synctest.Test(t, func(t *testing.T) {")
	}
	w.declare()
	w.steps(p.in(first))
	w.line("var wg sync.WaitGroup")
	w.line("wg.Add(%d)", len(p.goroutines()))
	for _, steps := range p.goroutines() {
		w.line("go func() {")
		w.line("defer wg.Done()")
		w.steps(steps)
		w.line("}()")
	}
	w.line("wg.Wait()")
	w.steps(p.in(then))
	w.check()
	if sleeps {
		w.line("})")
	}
	w.line("}")
	w.line("}")
	w.declareStubs()
	var imports []string
	for _, spec := range slices.Sorted(maps.Keys(w.imports)) {
		if spec != strconv.Quote(s.Path) {
			imports = append(imports, "\t"+spec)
		}
	}
	return fmt.Sprintf("package %s\n\nimport (\n%s\n)\n\n%s", s.Package, strings.Join(imports, "\n"),
		strings.Join(w.lines, "\n"))
}

// declare writes the variables that the steps share.
func (w *testWriter) declare() {
	w.need(w.constructor.imports...)
	w.need(w.Imports...)
	code := strings.ReplaceAll(cmp.Or(w.Source, w.constructor.code), "\n", "\n"+strings.Repeat("\t", w.depth))
	for i, name := range instanceNames {
		if i > 0 && !w.p.uses(name) {
			continue
		}
		for n := range w.constructor.function.signature().results[1:] {
			supplied := fmt.Sprint("v", n+1)
			isUsed := i == 0 && regexp.MustCompile(`\b`+supplied+`\b`).MatchString(w.p.String()) && w.hasOwnConstructor()
			name += ", " + map[bool]string{true: supplied, false: "_"}[isUsed]
		}
		w.line("%s := %s", name, code)
	}
	cancels := slices.ContainsFunc(w.p, func(st step) bool { return st.kind == cancel })
	if cancels || w.p.uses("ctx") {
		w.need("context")
		w.line("ctx, cancel := context.WithCancel(context.Background())")
		if !cancels || !w.p.uses("ctx") {
			w.line("_, _ = ctx, cancel")
		}
	}
	for _, st := range w.p {
		if w.p.uses(st.name) {
			w.need(importsOf(st.method.results[0])...)
			w.line("var %s %s", st.name, w.typeName(st.method.results[0]))
		}
	}
	if len(w.wrong) > 0 {
		w.need("fmt")
		w.line("var got [%d]string", len(w.wrong))
	}
}

// declareStubs writes the types of the stubs that the lines so far use, and of those that they return.
func (w *testWriter) declareStubs() {
	names := slices.Sorted(maps.Keys(w.stubTypes))
	isUsed := func(name string) bool { return strings.Contains(strings.Join(w.lines, "\n"), name+"{}") }
	for i := slices.IndexFunc(names, isUsed); i >= 0; i = slices.IndexFunc(names, isUsed) {
		name, stub := names[i], w.stubTypes[names[i]]
		names = slices.Delete(names, i, i+1)
		w.line("\ntype %s struct{}\n", name)
		for m := range stub.Methods() {
			w.need(importsOf(m.Type)...)
			w.line("func (%s) %s%s {", name, m.Name, strings.TrimPrefix(w.typeName(m.Type), "func"))
			w.stubBody(m, stub.behavior)
			w.line("}")
		}
	}
}

func (w *testWriter) stubBody(m reflect.Method, b *behavior) {
	if b.isSlow {
		w.need("time")
		w.line("time.Sleep(time.Millisecond)")
	}
	w.need("runtime")
	w.line("runtime.Gosched()")
	fails := b.fails || m.Name == "Read" && m.Type == reflect.TypeFor[func([]byte) (int, error)]()
	var results []string
	for t := range m.Type.Outs() {
		c := b.results[t]
		if fails && t == errorType {
			c = w.nth(t, 1)
		} else if fails {
			c = choice{code: "*new(" + w.typeName(t) + ")"}
		}
		w.need(c.imports...)
		results = append(results, c.code)
	}
	if results != nil {
		w.line("return %s", strings.Join(results, ", "))
	}
}

func (w *testWriter) steps(indexes []int) {
	for _, i := range indexes {
		switch st := &w.p[i]; st.kind {
		case sleep:
			w.line("time.Sleep(%s)", durationCode(st.duration))
		case cancel:
			w.line("cancel()")
		case stall:
			w.line("// One of the other goroutines must be delayed until a timer has fired.")
		default:
			w.call(i)
		}
	}
}

func (w *testWriter) call(i int) {
	st := w.p[i]
	var openings []string
	for _, maker := range w.p {
		if st.uses(maker.name) && canBeNil(maker.method.results[0]) {
			openings = append(openings, "if "+maker.name+" != nil {")
		}
	}
	if st.times > 0 {
		openings = append(openings, fmt.Sprintf("for k := %d; k < %d; k++ {", fewValues, fewValues+st.times))
		st.args = w.withNewKey(&st)
	}
	for _, opening := range openings {
		w.line("%s", opening)
	}
	text := st.expression(func(c choice) string {
		w.need(c.imports...)
		return c.code
	})
	// The compiler may be unable to infer the type arguments. The text of a saved program does without them.
	text = strings.Replace(text, "(", st.method.typeArgs+"(", 1)
	w.need(st.method.imports...)
	if n := slices.Index(slices.Sorted(maps.Keys(w.wrong)), i); n >= 0 {
		text = fmt.Sprintf("got[%d] = fmt.Sprint(%s)", n, text)
	} else if w.p.uses(st.name) {
		text = st.name + strings.Repeat(", _", len(st.method.results)-1) + " = " + text
	}
	w.line("%s", text)
	for range openings {
		w.line("}")
	}
}

// withNewKey returns the arguments of a repeated call, whose key is made of the variable k.
func (w *testWriter) withNewKey(st *step) []choice {
	args, keys := slices.Clone(st.args), st.keys()
	if keys == nil {
		return args
	}
	t := st.method.param(keys[0])
	key, ok := scalar(t, 0)
	switch {
	case !ok:
	case key.text == "1":
		args[keys[0]] = choice{code: w.typeName(t) + "(k + 1)", imports: importsOf(t)}
	case t.Kind() == reflect.Interface || t == reflect.TypeFor[string]():
		args[keys[0]] = choice{code: `fmt.Sprint("k", k)`, imports: []string{"fmt"}}
	default:
		args[keys[0]] = choice{code: w.typeName(t) + `(fmt.Sprint("k", k))`, imports: append(importsOf(t), "fmt")}
	}
	return args
}

func (w *testWriter) check() {
	if w.wrong != nil && len(w.wrong) == 0 {
		w.line("// Check the results here.")
	}
	if len(w.wrong) == 0 {
		return
	}
	var quoted []string
	for _, i := range slices.Sorted(maps.Keys(w.wrong)) {
		quoted = append(quoted, strconv.Quote(w.wrong[i]))
	}
	w.line("if got == [...]string{%s} {", strings.Join(quoted, ", "))
	w.line(`t.Errorf("no sequential order gives %%q", got)`)
	w.line("}")
}

func durationCode(d time.Duration) string {
	for _, unit := range []struct {
		length time.Duration
		name   string
	}{{time.Hour, "Hour"}, {time.Second, "Second"}, {time.Millisecond, "Millisecond"}} {
		if d%unit.length == 0 {
			return fmt.Sprintf("%d * time.%s", d/unit.length, unit.name)
		}
	}
	return strconv.FormatInt(int64(d), 10)
}
