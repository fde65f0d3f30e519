package calls

import (
	"context"
	"fmt"
	"io"
	"maps"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A choice is one of the few values that an argument of some type may have.
type choice struct {
	text    string // as a program has it
	code    string // as an expression of Go
	imports []string
	build   func(*execution) reflect.Value // each call gets a copy of its own, so that no two goroutines share one
}

var (
	contextType  = reflect.TypeFor[context.Context]()
	durationType = reflect.TypeFor[time.Duration]()
	errorType    = reflect.TypeFor[error]()
	timeType     = reflect.TypeFor[time.Time]()
)

// fewValues is the number of values of a number, a string or what is built from those. So few make calls meet.
const fewValues = 3

// choices returns the values of a type, the simplest first. There are none if only a handle will do.
func (s *subject) choices(t reflect.Type) []choice {
	list, known := s.choicesOf[t]
	if known {
		return list
	}
	s.choicesOf[t] = nil // for a type that contains itself
	s.nesting++
	list = s.suppliedValues(t)
	if list == nil {
		list = s.wellKnown(t)
	}
	if list == nil {
		list = s.madeOrBuilt(t)
	}
	s.choicesOf[t] = list
	for s.nesting--; s.nesting == 0 && len(s.postponed) > 0; {
		next := s.postponed[0]
		s.postponed = s.postponed[1:]
		next()
	}
	return list
}

// madeOrBuilt returns the values that the makers give, and those that the structure of a type suggests.
func (s *subject) madeOrBuilt(t reflect.Type) []choice {
	made := s.made(t)
	s.madeOf[t] = made
	switch plain := indirect(t); {
	case plain.Kind() != reflect.Struct:
		return appendNew(s.byKind(t), made...)
	case made != nil && slices.ContainsFunc(slices.Collect(plain.Fields()), isHidden): // A literal would be incomplete.
		return made
	}
	return appendNew(slices.Clip(made), s.byKind(t)...)
}

func isHidden(f reflect.StructField) bool { return !f.IsExported() }

func indirect(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

// variadicChoices returns the values of a variadic parameter. If the module makes any, they are its options. If not, a
// function with a named type is an option of unknown meaning.
func (s *subject) variadicChoices(t reflect.Type) []choice {
	all := s.choices(t)
	if made := s.madeOf[t]; made != nil || t.Kind() == reflect.Func && t.Name() != "" {
		return made
	}
	return all
}

// appendNew appends the choices whose texts the list lacks.
func appendNew(list []choice, choices ...choice) []choice {
	for _, c := range choices {
		if !slices.ContainsFunc(list, func(other choice) bool { return other.text == c.text }) {
			list = append(list, c)
		}
	}
	return list
}

func textsOf(list []choice) (texts []string) {
	for _, c := range list {
		texts = append(texts, c.text)
	}
	return texts
}

func codesOf(list []choice) (codes []string) {
	for _, c := range list {
		codes = append(codes, c.code)
	}
	return codes
}

func expression(code string, value func(*execution) any, imports ...string) choice {
	return choice{code, code, imports, func(e *execution) reflect.Value { return reflect.ValueOf(value(e)) }}
}

func constant(code string, value any, imports ...string) choice {
	return expression(code, func(*execution) any { return value }, imports...)
}

func (s *subject) zero(t reflect.Type) choice {
	c := choice{text: "nil", code: "nil", build: func(*execution) reflect.Value { return reflect.Zero(t) }}
	if k := t.Kind(); k == reflect.Struct || k == reflect.Array {
		c.text, c.code, c.imports = "{}", s.typeName(t)+"{}", importsOf(t)
	}
	return c
}

// wellKnown returns the values of the types whose meaning is known, or nil.
func (s *subject) wellKnown(t reflect.Type) []choice {
	switch t {
	case contextType:
		cancelable := expression("ctx", func(e *execution) any { return e.ctx })
		return []choice{constant("context.Background()", context.Background(), "context"), cancelable}
	case durationType:
		return []choice{constant("time.Second", time.Second, "time"), constant("2*time.Second", 2*time.Second, "time"),
			constant("time.Minute", time.Minute, "time")}
	case timeType:
		return []choice{expression("time.Now()", func(*execution) any { return time.Now() }, "time"),
			expression("time.Now().Add(time.Second)", func(*execution) any { return time.Now().Add(time.Second) }, "time")}
	case errorType:
		return []choice{s.zero(t), constant("io.EOF", io.EOF, "io")}
	case reflect.TypeFor[*testing.T]():
		return []choice{constant("t", s.t)}
	case reflect.TypeFor[io.Writer]():
		return []choice{constant("io.Discard", io.Discard, "io")}
	case reflect.TypeFor[io.Reader]():
		newReader := func(*execution) any { return strings.NewReader("a") }
		return []choice{expression(`strings.NewReader("a")`, newReader, "strings")}
	}
	if !s.isSelf(t) {
		return nil
	}
	var both []choice
	for i, name := range instanceNames {
		both = append(both, choice{name, name, nil, func(e *execution) reflect.Value { return e.instances[i] }})
	}
	return both
}

// nth returns the n-th value of a type, or the last if it has fewer, or else its zero value. A struct is taken from the
// makers if they have any, since they know what is valid.
func (s *subject) nth(t reflect.Type, n int) choice {
	list := s.choices(t)
	if plain := indirect(t); plain.Kind() == reflect.Struct {
		if made := max(len(s.madeOf[t]), len(s.madeOf[plain])); made > 0 {
			n = min(n, made-1)
		}
	}
	if len(list) > 0 {
		return list[min(n, len(list)-1)]
	}
	return s.zero(t)
}

// compose returns the choice that join makes of parts. Its text and its code list them between brackets.
func compose(
	text, code, closing string, parts []choice, join func(*execution, []reflect.Value) reflect.Value,
) (c choice) {
	for _, part := range parts {
		c.imports = append(c.imports, part.imports...)
	}
	c.text, c.code = text+strings.Join(textsOf(parts), ", ")+closing, code+strings.Join(codesOf(parts), ", ")+closing
	c.build = func(e *execution) reflect.Value {
		values := make([]reflect.Value, len(parts))
		for i, part := range parts {
			values[i] = part.build(e)
		}
		return join(e, values)
	}
	return c
}

// scalar returns the n-th of the unlimited values of a type that can serve as a key.
func scalar(t reflect.Type, n int) (c choice, ok bool) {
	text := "k" + strconv.Itoa(n)
	if n < fewValues {
		text = "abc"[n : n+1]
	}
	var value any
	switch zero := reflect.Zero(t); {
	case zero.CanInt() || zero.CanUint() || zero.CanFloat():
		c.text, value = strconv.Itoa(n+1), n+1
	case t.Kind() == reflect.String, t.Kind() == reflect.Interface && t.NumMethod() == 0:
		c.text, value = strconv.Quote(text), text
	case t.Kind() == reflect.Slice && t.Elem() == reflect.TypeFor[byte]():
		c.text, value = "[]byte("+strconv.Quote(text)+")", text
	default:
		return c, false
	}
	c.code, c.build = c.text, func(*execution) reflect.Value { return reflect.ValueOf(value).Convert(t) }
	return c, true
}

// byKind returns the values that the structure of a type suggests.
func (s *subject) byKind(t reflect.Type) (list []choice) {
	count := fewValues
	if t.Kind() == reflect.Pointer {
		count = len(s.choices(t.Elem()))
	}
	for n := range count {
		c, ok := scalar(t, n)
		if !ok {
			c, ok = s.composite(t, n)
			c.imports = append(c.imports, importsOf(t)...)
		}
		if ok {
			list = appendNew(list, c)
		}
	}
	if t.Kind() == reflect.Struct && list != nil {
		list = appendNew(list, s.settings(t)...)
	}
	if t == reflect.TypeFor[any]() { // It may be a handler.
		list = append(list, s.callback(reflect.TypeFor[func()](), 0))
	}
	if t.Kind() == reflect.Func {
		list = append(list, s.slowCallback(t))
	}
	return list
}

func (s *subject) composite(t reflect.Type, n int) (c choice, ok bool) {
	name := s.typeName(t)
	switch t.Kind() {
	case reflect.Bool:
		c = constant(strconv.FormatBool(n != 1), reflect.ValueOf(n != 1).Convert(t).Interface())
	case reflect.Slice:
		elements := s.choices(t.Elem())
		elements = elements[:min(n+1, len(elements))]
		c = compose("{", name+"{", "}", elements, func(_ *execution, v []reflect.Value) reflect.Value {
			return reflect.Append(reflect.Zero(t), v...)
		})
	case reflect.Map:
		key, element := s.nth(t.Key(), n), s.nth(t.Elem(), n)
		c = compose("{", name+"{", "}", []choice{labeled(key.text, key.code, element)},
			func(e *execution, v []reflect.Value) reflect.Value {
				m := reflect.MakeMap(t)
				m.SetMapIndex(key.build(e), v[0])
				return m
			})
	case reflect.Struct:
		return s.structure(t, n)
	case reflect.Pointer:
		c = s.pointer(t, n)
	case reflect.Chan:
		c = choice{text: "make(chan)", code: "make(chan " + s.typeName(t.Elem()) + ", 8)"}
		both := reflect.ChanOf(reflect.BothDir, t.Elem())
		c.build = func(*execution) reflect.Value { return reflect.MakeChan(both, 8).Convert(t) }
	case reflect.Func:
		c = s.callback(t, n)
	case reflect.Array:
		c = s.zero(t)
	default:
		return c, false
	}
	return c, true
}

func labeled(text, code string, c choice) choice {
	c.text, c.code = text+": "+c.text, code+": "+c.code
	return c
}

// structure fills the exported fields that hold plain data or functions. A struct with only hidden fields has no value,
// since it probably needs a constructor.
func (s *subject) structure(t reflect.Type, n int) (c choice, ok bool) {
	fields := map[int]choice{}
	hasExported := t.NumField() == 0
	for i := range t.NumField() {
		f := t.Field(i)
		hasExported = hasExported || f.IsExported()
		if f.IsExported() && isPlain(f.Type) && n > 0 {
			fields[i] = s.nth(f.Type, n)
		}
	}
	return s.literal(t, fields), hasExported
}

func isPlain(t reflect.Type) bool {
	_, isScalar := scalar(t, 0)
	return isScalar || t.Kind() == reflect.Func
}

// settings returns further values of a struct, which may be a configuration: one that has its dependencies too, and the
// same with one flag set or one field changed to another value of the module.
func (s *subject) settings(t reflect.Type) (list []choice) {
	const maxSettings, maxOfField = 12, 4
	full, changes := map[int]choice{}, map[int][]choice{}
	for i := range t.NumField() {
		f := t.Field(i)
		hasMakers := slices.ContainsFunc(s.Makers, func(maker Function) bool {
			return reflect.TypeOf(maker.Value).Out(0) == f.Type
		})
		switch {
		case !f.IsExported() || s.isSelf(f.Type):
		case f.Type.Kind() == reflect.Bool:
			changes[i] = s.choices(f.Type)[:1]
		case isPlain(f.Type):
			full[i], changes[i] = s.nth(f.Type, 1), s.madeOf[f.Type]
		case hasMakers || f.Type.Kind() == reflect.Chan || f.Type.Kind() == reflect.Interface && f.Type != errorType:
			if len(s.choices(f.Type)) > 0 {
				full[i], changes[i] = s.nth(f.Type, 0), s.madeOf[f.Type]
			}
		}
	}
	list = []choice{s.literal(t, full)}
	for n := range maxOfField {
		for _, i := range slices.Sorted(maps.Keys(changes)) {
			if n < len(changes[i]) && len(list) < maxSettings {
				fields := maps.Clone(full)
				fields[i] = changes[i][n]
				list = appendNew(list, s.literal(t, fields))
			}
		}
	}
	return list
}

// literal returns a struct with the given values, by the index of their fields.
func (s *subject) literal(t reflect.Type, values map[int]choice) choice {
	indexes := slices.Sorted(maps.Keys(values))
	var fields []choice
	for _, i := range indexes {
		fields = append(fields, labeled(t.Field(i).Name, t.Field(i).Name, values[i]))
	}
	c := compose("{", s.typeName(t)+"{", "}", fields, func(_ *execution, values []reflect.Value) reflect.Value {
		v := reflect.New(t).Elem()
		for i, value := range values {
			v.Field(indexes[i]).Set(value)
		}
		return v
	})
	c.imports = append(c.imports, importsOf(t)...)
	return c
}

// pointer returns a pointer to the n-th value of its element type, which must have so many.
func (s *subject) pointer(t reflect.Type, n int) choice {
	target := s.choices(t.Elem())[n]
	opening, closing := "&", ""
	if t.Elem().Kind() != reflect.Struct || !strings.HasSuffix(target.code, "}") {
		opening, closing = "&[]"+s.typeName(t.Elem())+"{", "}[0]"
	}
	c := compose("&", opening, "", []choice{target}, func(_ *execution, v []reflect.Value) reflect.Value {
		p := reflect.New(t.Elem())
		p.Elem().Set(v[0])
		return p.Convert(t)
	})
	c.code += closing
	return c
}

// callback returns a function that lets other goroutines run, and then returns the n-th values. Only the last fails.
func (s *subject) callback(t reflect.Type, n int) choice {
	return s.function(t, n, choice{code: "runtime.Gosched()", imports: []string{"runtime"}}, runtime.Gosched)
}

// slowCallback returns a function that is still busy when all goroutines rest. It fills a pool of workers.
func (s *subject) slowCallback(t reflect.Type) choice {
	body := choice{text: "slow ", code: "time.Sleep(time.Millisecond)", imports: []string{"time"}}
	return s.function(t, 0, body, func() { time.Sleep(time.Millisecond) })
}

// function returns a function that calls run, which body describes, and then returns the n-th values.
func (s *subject) function(t reflect.Type, n int, body choice, run func()) choice {
	var results []choice
	for result := range t.Outs() {
		results = append(results, s.resultOfCallback(result, n))
	}
	signature := reflect.FuncOf(slices.Collect(t.Ins()), slices.Collect(t.Outs()), t.IsVariadic())
	opening := s.typeName(signature) + " { " + body.code + "; return "
	c := compose(body.text+"func{", opening, "}", results, nil)
	c.code = strings.Replace(strings.TrimSuffix(c.code, "}")+" }", "; return  }", " }", 1)
	c.imports = slices.Concat(c.imports, importsOf(signature), body.imports)
	prepareCalls(t)
	c.build = func(e *execution) reflect.Value {
		return reflect.MakeFunc(t, func([]reflect.Value) (out []reflect.Value) {
			run()
			for _, result := range results {
				out = append(out, result.build(e))
			}
			return out
		})
	}
	return c
}

// resultOfCallback returns the n-th value that a callback or a stub returns as a result of type t.
func (s *subject) resultOfCallback(t reflect.Type, n int) choice {
	switch {
	case t == errorType:
		return s.nth(t, n/(fewValues-1))
	case s.isSelf(t), t == contextType:
		return s.nth(t, 0)
	}
	return s.nth(t, n)
}

// importPath matches the directories in the name of a type argument.
var importPath = regexp.MustCompile(`[\w.~-]+/`)

// typeName returns a type as the package of the test writes it.
func (s *subject) typeName(t reflect.Type) string {
	name := strings.ReplaceAll(t.String(), "interface {}", "interface{}")
	if strings.Contains(name, "/") {
		name = importPath.ReplaceAllString(name, "")
	}
	return strings.ReplaceAll(name, s.Package+".", "")
}

// importsOf returns the packages that the name of a type needs.
func importsOf(t reflect.Type) (paths []string) {
	switch k := t.Kind(); {
	case t.PkgPath() != "":
		return []string{t.PkgPath()}
	case k == reflect.Func:
		for _, part := range slices.Concat(slices.Collect(t.Ins()), slices.Collect(t.Outs())) {
			paths = append(paths, importsOf(part)...)
		}
	case k == reflect.Map:
		return append(importsOf(t.Key()), importsOf(t.Elem())...)
	case k == reflect.Pointer, k == reflect.Slice, k == reflect.Array, k == reflect.Chan:
		return importsOf(t.Elem())
	}
	return paths
}

// show returns results without what may differ between two correct executions: addresses, times, the texts of errors
// and the order of elements.
func show(depth int, values ...reflect.Value) string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = showOne(depth, v)
	}
	return strings.Join(texts, ", ")
}

func showOne(depth int, v reflect.Value) string {
	const maxDepth, maxElements, ignored = 4, 1000, "_"
	var parts []string
	switch k := v.Kind(); {
	case depth > maxDepth, v.Type() == durationType, v.Type() == timeType, k == reflect.Uintptr:
		return ignored
	case v.CanFloat() && v.Float() != float64(int64(v.Float())): // It may be a rate, which depends on the exact time.
		return ignored
	case k == reflect.String:
		return strconv.Quote(v.String())
	case k <= reflect.Complex128:
		return showNumber(v)
	case k == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		return strconv.Quote(string(v.Bytes()))
	case k == reflect.Map: // It may be one that the type still uses.
		return fmt.Sprintf("map of %d", v.Len())
	case k == reflect.Slice, k == reflect.Array:
		for i := range min(v.Len(), maxElements) {
			parts = append(parts, showOne(depth+1, v.Index(i)))
		}
		slices.Sort(parts)
		return "[" + strings.Join(parts, " ") + "]"
	case k == reflect.Struct:
		for f, field := range v.Fields() {
			if f.IsExported() {
				parts = append(parts, showOne(depth+1, field))
			}
		}
		return "{" + strings.Join(parts, " ") + "}"
	case v.IsNil():
		return "nil"
	case v.Type() == errorType:
		return "error"
	case k == reflect.Interface:
		return showOne(depth, v.Elem())
	}
	return ignored
}

// showNumber formats a number or a boolean without calling a method of its type.
func showNumber(v reflect.Value) string {
	switch {
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10)
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10)
	case v.CanFloat():
		return fmt.Sprint(v.Float())
	case v.CanComplex():
		return fmt.Sprint(v.Complex())
	}
	return strconv.FormatBool(v.Bool())
}
