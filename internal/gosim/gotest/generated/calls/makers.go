package calls

import (
	"fmt"
	"io"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"time"
)

// This file turns the functions that gyre test has found in the source into values.

// A Function makes a value.
type Function struct {
	Name string // the expression that names it, if it is a function of the module
	// Parts are the pieces of an expression between which the arguments go, if it has no name.
	Parts   []string
	IsStub  bool     // it turns a Stub into an implementation of an interface
	For     string   // the name of a method and the index of its parameter, if it is an example of an argument
	Imports []string // the import specs that Name or Parts need
	Value   any
}

func (f *Function) signature() *method { return newMethod(f.Name, reflect.TypeOf(f.Value), 0) }

// begin returns the text of a call of f up to the end of some arguments.
func (f *Function) begin(args []string) string {
	if f.Parts == nil {
		return f.Name + "(" + strings.Join(args, ", ")
	}
	text := f.Parts[0]
	for i, arg := range args {
		if i > 0 {
			text += f.Parts[i]
		}
		text += arg
	}
	return text
}

// text returns a call of f with all its arguments.
func (f *Function) text(args []string) string {
	if f.Parts == nil {
		return f.begin(args) + ")"
	} else if len(args) == 0 {
		return f.begin(args)
	}
	return f.begin(args) + f.Parts[len(args)]
}

// apply returns the first result of a call of f. Building it panics if f returns an error.
func (f *Function) apply(args []choice) choice {
	c := compose("", "", "", args, func(e *execution, in []reflect.Value) reflect.Value {
		out := reflect.ValueOf(f.Value).Call(in)
		if last := out[len(out)-1]; len(out) > 1 && last.Type() == errorType && !last.IsNil() {
			panic(last.Interface())
		}
		if f == &e.Constructors[0] && e.supplied == nil {
			e.supplied = out[1:]
		}
		return out[0]
	})
	c.text, c.code = f.text(textsOf(args)), f.text(codesOf(args))
	c.imports = append(c.imports, f.Imports...)
	return c
}

// nthArguments returns the n-th value for each required parameter of f, except where only the first is of use.
func (s *subject) nthArguments(f *Function, n int) (args []choice) {
	for _, t := range f.signature().required() {
		if t == contextType || s.isSelf(t) || t.Kind() == reflect.Interface && t.NumMethod() > 0 {
			args = append(args, s.nth(t, 0))
		} else {
			args = append(args, s.nth(t, n))
		}
	}
	return args
}

// valueOf returns a call of f that can be an argument.
func (s *subject) valueOf(f *Function, n int) choice {
	c, results := f.apply(s.nthArguments(f, n)), f.signature().results
	if len(results) > 1 {
		c.code = fmt.Sprintf("func() %s { v%s := %s; return v }()", s.typeName(results[0]),
			strings.Repeat(", _", len(results)-1), c.code)
		c.imports = append(c.imports, importsOf(results[0])...)
	}
	return c
}

// made returns the values of type t that the makers give. Each maker has one before any has two.
func (s *subject) made(t reflect.Type) (list []choice) {
	var plain, chained, stubs []*Function
	for i := range s.Makers {
		f := &s.Makers[i]
		signature := reflect.TypeOf(f.Value)
		switch result := signature.Out(0); {
		case result != t && (f.IsStub || t.Kind() != reflect.Interface || t.NumMethod() == 0 || !result.Implements(t)):
		case f.IsStub:
			stubs = append(stubs, f)
		case slices.Contains(f.signature().required(), t):
			chained = append(chained, f)
		default:
			plain = append(plain, f)
		}
	}
	add := func(functions []*Function, values ...int) {
		for _, n := range values {
			for _, f := range functions {
				if !slices.ContainsFunc(f.signature().required(), func(t reflect.Type) bool { return len(s.choices(t)) == 0 }) {
					list = appendNew(list, s.valueOf(f, n))
				}
			}
		}
	}
	add(plain, 0, 1, 2)
	for _, f := range stubs {
		list = append(list, s.stubs(f, t)...)
	}
	s.choicesOf[t] = slices.Clip(list)
	add(chained, 1)
	return list
}

// examples returns the values that the tests of the package pass to a method as argument i.
func (s *subject) examples(m *method, i int) (list []choice) {
	key := fmt.Sprint(m.name, " ", min(i, len(m.params)-1))
	for n := range s.Examples {
		if f := &s.Examples[n]; f.For == key && reflect.TypeOf(f.Value).Out(0) == m.param(i) {
			list = append(list, s.valueOf(f, 0))
		}
	}
	return list
}

// suppliedValues returns the further results of a written constructor that fit a parameter of type t.
func (s *subject) suppliedValues(t reflect.Type) (list []choice) {
	if s.typ == nil || !s.hasOwnConstructor() {
		return nil
	}
	for i, result := range s.Constructors[0].signature().results[1:] {
		if result != errorType && (result == t || t.Kind() == reflect.Interface && result.Implements(t) && t != errorType) {
			name := fmt.Sprint("v", i+1)
			list = append(list, choice{name, name, nil, func(e *execution) reflect.Value { return e.supplied[i] }})
		}
	}
	return list
}

// A Stub stands behind the methods of a generated implementation of an interface. It has no state, so that it is safe
// for concurrent use without hiding a race, and equal to the others that have its text.
type Stub struct {
	e        *execution
	behavior *behavior
}

type behavior struct {
	isSlow, fails bool
	results       map[reflect.Type]choice
}

// Call lets other goroutines run, and then sets the results of a method.
func (s Stub) Call(results ...any) {
	// Whoever calls in a loop until something fails must come to rest.
	const maxCalls = 500
	isTired := s.e.countStubCall() > maxCalls
	if isTired || s.behavior.isSlow {
		time.Sleep(time.Millisecond)
	}
	if isTired || s.behavior.fails {
		s.End(results...)
		return
	}
	runtime.Gosched()
	for _, result := range results {
		v := reflect.ValueOf(result).Elem()
		if c, ok := s.behavior.results[v.Type()]; ok {
			v.Set(c.build(s.e))
		}
	}
}

// End is Call for a method that returns io.EOF.
func (s Stub) End(results ...any) {
	runtime.Gosched()
	for _, result := range results {
		if err, ok := result.(*error); ok {
			*err = io.EOF
		}
	}
}

//go:norace
func (e *execution) countStubCall() int {
	e.stubCalls++
	return e.stubCalls
}

// stubs returns the implementations of the interface t that f makes.
func (s *subject) stubs(f *Function, t reflect.Type) (list []choice) {
	prepareCalls(reflect.TypeOf(f.Value))
	canFail := slices.ContainsFunc(slices.Collect(t.Methods()), func(m reflect.Method) bool {
		return slices.Contains(slices.Collect(m.Type.Outs()), errorType)
	})
	for n, text := range []string{"stub", "other stub", "slow stub", "failing stub"} {
		b := &behavior{isSlow: text == "slow stub", fails: text == "failing stub", results: map[reflect.Type]choice{}}
		if b.fails && !canFail {
			continue
		}
		name, _, _ := strings.Cut(strings.Replace(text, " stub", "Stub", 1)+t.Name(), "[")
		s.stubTypes[name] = stubType{t, b}
		list = append(list, choice{text: text, code: name + "{}", build: func(e *execution) reflect.Value {
			return reflect.ValueOf(f.Value).Call([]reflect.Value{reflect.ValueOf(Stub{e, b})})[0]
		}})
		// The results may be of a type whose values are not complete yet.
		s.postponed = append(s.postponed, func() {
			for m := range t.Methods() {
				for result := range m.Type.Outs() {
					b.results[result] = s.resultOfCallback(result, n%2)
				}
			}
		})
	}
	return list
}

// A stubType is what a Go test must declare in the place of a stub.
type stubType struct {
	reflect.Type
	*behavior
}
