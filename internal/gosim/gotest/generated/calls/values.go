package calls

import (
	"context"
	"fmt"
	"io"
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
	list = s.wellKnown(t)
	if list == nil {
		list = s.options(t)
	}
	if list == nil {
		list = s.byKind(t)
	}
	s.choicesOf[t] = list
	return list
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

// options returns calls of the functions of the package that make values of type t.
func (s *subject) options(t reflect.Type) (list []choice) {
	for _, f := range s.Options {
		lacksValues := func(t reflect.Type) bool { return len(s.choices(t)) == 0 }
		if m := newMethod(f.Name, reflect.TypeOf(f.Value), 0); m.results[0] == t &&
			!slices.ContainsFunc(m.required(), lacksValues) {
			list = append(list, s.callOf(f, 0))
		}
	}
	return list
}

// callOf returns the first result of a function whose arguments are the n-th values of their types. Building it panics
// if the function returns an error.
func (s *subject) callOf(f Function, n int) choice {
	m := newMethod(f.Name, reflect.TypeOf(f.Value), 0)
	var args []choice
	for _, t := range m.required() {
		if t == contextType {
			args = append(args, s.nth(t, 0))
		} else {
			args = append(args, s.nth(t, n))
		}
	}
	return compose(f.Name+"(", f.Name+"(", ")", args, func(_ *execution, in []reflect.Value) reflect.Value {
		out := reflect.ValueOf(f.Value).Call(in)
		if last := out[len(out)-1]; len(out) > 1 && last.Type() == errorType && !last.IsNil() {
			panic(last.Interface())
		}
		return out[0]
	})
}

// nth returns the n-th value of a type, or the last if it has fewer, or else its zero value.
func (s *subject) nth(t reflect.Type, n int) choice {
	if list := s.choices(t); len(list) > 0 {
		return list[min(n, len(list)-1)]
	}
	return s.zero(t)
}

// compose returns the choice that join makes of parts. Its text and its code list them between brackets.
func compose(
	text, code, closing string, parts []choice, join func(*execution, []reflect.Value) reflect.Value,
) (c choice) {
	var texts, codes []string
	for _, part := range parts {
		texts, codes, c.imports = append(texts, part.text), append(codes, part.code), append(c.imports, part.imports...)
	}
	c.text, c.code = text+strings.Join(texts, ", ")+closing, code+strings.Join(codes, ", ")+closing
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
	for n := range fewValues {
		c, ok := scalar(t, n)
		if !ok {
			c, ok = s.composite(t, n)
			c.imports = append(c.imports, importsOf(t)...)
		}
		if ok && !slices.ContainsFunc(list, func(other choice) bool { return other.text == c.text }) {
			list = append(list, c)
		}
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
		return s.pointer(t, n)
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
	var indexes []int
	var fields []choice
	hasExported := t.NumField() == 0
	for i := range t.NumField() {
		f := t.Field(i)
		_, isScalar := scalar(f.Type, 0)
		hasExported = hasExported || f.IsExported()
		if f.IsExported() && (isScalar || f.Type.Kind() == reflect.Func) && n > 0 {
			indexes, fields = append(indexes, i), append(fields, labeled(f.Name, f.Name, s.nth(f.Type, n)))
		}
	}
	return compose("{", s.typeName(t)+"{", "}", fields, func(_ *execution, values []reflect.Value) reflect.Value {
		v := reflect.New(t).Elem()
		for i, value := range values {
			v.Field(indexes[i]).Set(value)
		}
		return v
	}), hasExported
}

func (s *subject) pointer(t reflect.Type, n int) (c choice, ok bool) {
	if len(s.choices(t.Elem())) == 0 {
		return c, false
	}
	opening, closing := "&", ""
	if t.Elem().Kind() != reflect.Struct {
		opening, closing = "&[]"+s.typeName(t.Elem())+"{", "}[0]"
	}
	c = compose("&", opening, "", []choice{s.nth(t.Elem(), n)}, func(_ *execution, v []reflect.Value) reflect.Value {
		p := reflect.New(t.Elem())
		p.Elem().Set(v[0])
		return p.Convert(t)
	})
	c.code += closing
	return c, true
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
		switch {
		case result == errorType:
			results = append(results, s.nth(result, n/(fewValues-1)))
		case s.isSelf(result), result == contextType:
			results = append(results, s.nth(result, 0))
		default:
			results = append(results, s.nth(result, n))
		}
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
