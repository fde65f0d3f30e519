package calls

import (
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// A subject is a type under test, during one run.
type subject struct {
	Test
	Runtime
	t      *testing.T
	random *rand.Rand // for the programs; how many numbers others draw depends on the runs before
	quiet  bool       // the process makes many runs
	phase  string     // see enter

	constructor     choice // it builds an instance
	constructorType reflect.Type
	typ             reflect.Type
	methods         []*method
	leftOut         []string // the other methods, each with the reason
	choicesOf       map[reflect.Type][]choice
	usesTimers      bool   // one was pending at the end of some execution
	packageDir      string // the working directory, if some argument may be taken for a path
}

// A method is a method of the type or of a handle, which is a value that a method has returned.
type method struct {
	name     string // empty if the handle is a function
	params   []reflect.Type
	variadic bool // the last of params may be given any number of times
	results  []reflect.Type
	function reflect.Value // it takes the receiver first; the zero Value for a function, or a method of an interface
}

// param returns the type of argument i.
func (m *method) param(i int) reflect.Type { return m.params[min(i, len(m.params)-1)] }

// newMethod describes a function of the given type, whose first parameters are to be skipped.
func newMethod(name string, t reflect.Type, skip int) *method {
	prepareCalls(t)
	m := &method{name: name, variadic: t.IsVariadic()}
	m.params, m.results = slices.Collect(t.Ins())[skip:], slices.Collect(t.Outs())
	if m.variadic {
		m.params[len(m.params)-1] = m.params[len(m.params)-1].Elem()
	}
	return m
}

// prepareCalls fills the cache that package reflect has for calls of functions of type t. Otherwise the first call in
// a process would have more scheduling points than later ones, and a seed would not repeat its run in a new process.
func prepareCalls(t reflect.Type) { reflect.MakeFunc(t, nil) }

// required returns the parameters that need an argument.
func (m *method) required() []reflect.Type {
	if m.variadic {
		return m.params[:len(m.params)-1]
	}
	return m.params
}

// inspect chooses the constructor, and finds the methods that can be called. It fails the test if there is no instance.
func (s *subject) inspect() {
	s.choicesOf = map[reflect.Type][]choice{}
	instance := s.chooseConstructor()
	declared := s.constructorType.Out(0)
	s.typ = instance.Type()
	clear(s.choicesOf) // Some types now stand for an instance.
	var all []*method
	for found := range s.typ.Methods() {
		if _, isDeclared := declared.MethodByName(found.Name); isDeclared || declared.Kind() != reflect.Interface {
			m := newMethod(found.Name, found.Type, 1)
			m.function = found.Func
			all = append(all, m)
		}
	}
	var locks []string
	for _, m := range all {
		if isOfLock := len(m.params) == 0 && slices.Contains(lockMethods, m.name); isOfLock {
			locks = append(locks, m.name)
		} else if reason := s.whyNotCalled(m, all); reason != "" {
			s.leftOut = append(s.leftOut, m.name+": "+reason)
		} else {
			s.methods = append(s.methods, m)
		}
		isString := func(t reflect.Type) bool { return t.Kind() == reflect.String }
		if s.packageDir == "" && slices.ContainsFunc(m.params, isString) {
			s.packageDir, _ = os.Getwd() // Without it, the calls stay there.
		}
	}
	if locks != nil {
		s.leftOut = append(s.leftOut, strings.Join(locks, ", ")+": they are the methods of a lock")
	}
	e := &execution{subject: s}
	e.instances[0] = instance
	e.cleanUp()
}

// lockMethods are those of an embedded mutex. A program that does not pair them ends the process.
var lockMethods = []string{"Lock", "Unlock", "RLock", "RUnlock", "TryLock", "TryRLock", "RLocker"}

func (s *subject) whyNotCalled(m *method, all []*method) string {
	if reason := s.Skip[m.name]; reason != "" {
		return reason
	}
	if strings.HasPrefix(m.name, "Fatal") {
		return "it probably ends the process"
	}
	for _, t := range m.required() {
		if len(s.choices(t)) == 0 && !slices.ContainsFunc(all, func(other *method) bool { return s.yields(other, t) }) {
			return "there is no value of type " + s.typeName(t)
		}
	}
	return ""
}

// yields reports whether the first result of m is a handle that can be passed as a value of type t.
func (s *subject) yields(m *method, t reflect.Type) bool {
	if len(m.results) == 0 || m.results[0] != t || s.isSelf(t) || t == errorType || t == durationType || t == timeType {
		return false
	}
	return t.PkgPath() != "" || t.Kind() == reflect.Pointer || t.Kind() == reflect.Chan
}

// methodsOfHandle returns what can be called on the first result of m. That is a function, or a value of the type's own
// package.
func (s *subject) methodsOfHandle(m *method) (methods []*method) {
	if len(m.results) == 0 || s.isSelf(m.results[0]) {
		return nil
	}
	t := m.results[0]
	if t.Kind() == reflect.Func {
		methods = append(methods, newMethod("", t, 0))
	} else if packageOf(t) == packageOf(s.typ) && (t.Kind() == reflect.Pointer || t.Kind() == reflect.Interface) {
		for found := range t.Methods() {
			if found.IsExported() && s.Skip[found.Name] == "" && !slices.Contains(lockMethods, found.Name) {
				receivers := map[reflect.Kind]int{reflect.Pointer: 1}[t.Kind()]
				m := newMethod(found.Name, found.Type, receivers)
				m.function, methods = found.Func, append(methods, m)
			}
		}
	}
	return slices.DeleteFunc(methods, func(m *method) bool {
		return slices.ContainsFunc(m.required(), func(t reflect.Type) bool { return len(s.choices(t)) == 0 })
	})
}

func packageOf(t reflect.Type) string {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.PkgPath()
}

// isSelf reports whether an instance is the natural value of type t.
func (s *subject) isSelf(t reflect.Type) bool {
	return s.typ != nil && t.NumMethod() > 0 && t != contextType && t != errorType && s.typ.AssignableTo(t)
}

// chooseConstructor sets s.constructor to the first call that gives an instance, and returns that.
func (s *subject) chooseConstructor() (instance reflect.Value) {
	var refusal error
	for _, f := range s.Constructors {
		// A capacity of two is small enough for three keys to exceed it.
		for _, n := range []int{1, 2, 0} {
			s.constructor, s.constructorType = s.callOf(f, n), reflect.TypeOf(f.Value)
			instance, refusal = s.tryConstructor()
			if refusal == nil {
				return instance
			}
		}
	}
	s.Report("refusal", strings.Join(strings.Fields(refusal.Error()), " "))
	s.t.Fatal(refusal)
	return instance
}

func (s *subject) tryConstructor() (instance reflect.Value, err error) {
	if !s.hasOwnConstructor() { // The panic of one that the user has written is a failure like any other.
		defer func() {
			if r := recover(); r != nil {
				err = fmt.Errorf("%s fails: %v", s.constructor.text, r)
			}
		}()
	}
	instance = (&execution{subject: s}).construct()
	if !instance.IsValid() {
		return instance, fmt.Errorf("%s returns nil", s.constructor.text)
	}
	return instance, nil
}

// hasOwnConstructor reports whether the constructor is a function of the tests.
func (s *subject) hasOwnConstructor() bool { return s.Constructors[0].Name == s.Name }
