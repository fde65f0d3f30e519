package calls

import (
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

	hasVerdict bool
	names      uint64 // see uniqueName

	constructor     recipe
	forConstructors *subject // it has the values of their arguments, among which there is no instance yet
	typ             reflect.Type
	methods         []*method
	concurrent      []*method // those of them that are not only for the setup
	leftOut         []string  // the methods that must not be called, each with the reason
	uncallable      []string  // those that cannot be

	choicesOf map[reflect.Type][]choice
	madeOf    map[reflect.Type][]choice // those of them that come from the makers
	stubTypes map[string]stubType       // by name
	nesting   int                       // of the calls of choices
	postponed []func()                  // until that is 0

	usesTimers bool   // one was pending at the end of some execution
	packageDir string // the working directory, if some argument may be taken for a path
}

// A method is a method of the type or of a handle, which is a value that a method has returned.
type method struct {
	name     string   // empty if the handle is a function
	typeArgs string   // with their brackets, if it is generic
	imports  []string // the import specs that those need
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

// prepare must precede the other methods.
func (s *subject) prepare() {
	s.names, s.stubTypes = s.random.Uint64()>>32, map[string]stubType{}
	s.forConstructors = &subject{Test: s.Test, t: s.t, stubTypes: s.stubTypes}
	for _, each := range []*subject{s, s.forConstructors} {
		each.choicesOf, each.madeOf = map[reflect.Type][]choice{}, map[reflect.Type][]choice{}
	}
	// The values of types that contain each other depend on which is asked for first.
	for i := range s.Constructors {
		for _, t := range s.Constructors[i].signature().params {
			s.forConstructors.choices(t)
		}
	}
}

// inspect makes an instance as chooseConstructor does, and finds the methods that can be called.
func (s *subject) inspect(recipe string) error {
	instance, err := s.chooseConstructor(recipe)
	if err == nil {
		s.adopt(&execution{subject: s}, instance)
	}
	return err
}

// adopt disposes of an instance that e has made for a trial. From the first, it learns the methods.
func (s *subject) adopt(e *execution, instance reflect.Value) {
	if s.typ == nil {
		s.typ = instance.Type()
		s.findMethods(s.constructor.function.signature().results[0])
	}
	e.instances[0] = instance
	e.cleanUp()
}

func (s *subject) findMethods(declared reflect.Type) {
	var all []*method
	for found := range s.typ.Methods() {
		if _, isDeclared := declared.MethodByName(found.Name); isDeclared || declared.Kind() != reflect.Interface {
			m := newMethod(found.Name, found.Type, 1)
			m.function = found.Func
			all = append(all, m)
		}
	}
	all = append(all, s.genericMethods(s.typ)...)
	for _, name := range s.GenericNames {
		if slices.ContainsFunc(all, func(m *method) bool { return m.name == name }) {
			continue
		} else if reason := s.whyNotCalled(name); reason != "" {
			s.leftOut = append(s.leftOut, name+": "+reason)
		} else {
			s.uncallable = append(s.uncallable, name+": no type argument is known that satisfies its constraints")
		}
	}
	var locks []string
	for _, m := range all {
		if isOfLock := len(m.params) == 0 && slices.Contains(lockMethods, m.name); isOfLock {
			locks = append(locks, m.name)
		} else if reason := s.whyNotCalled(m.name); reason != "" {
			s.leftOut = append(s.leftOut, m.name+": "+reason)
		} else if t := s.missingValue(m, all); t != nil {
			s.uncallable = append(s.uncallable, m.name+": there is no value of type "+s.typeName(t))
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
	isForSetup := func(m *method) bool { return slices.Contains(s.SetupOnly, m.name) }
	s.concurrent = slices.DeleteFunc(slices.Clone(s.methods), isForSetup)
}

// lockMethods are those of an embedded mutex. A program that does not pair them ends the process.
var lockMethods = []string{"Lock", "Unlock", "RLock", "RUnlock", "TryLock", "TryRLock", "RLocker"}

// genericMethods returns the generic methods of a type for which there are type arguments.
func (s *subject) genericMethods(receiver reflect.Type) (methods []*method) {
	for _, f := range s.Generic {
		if function := reflect.ValueOf(f.Value); function.Type().In(0) == receiver {
			name, _, _ := strings.Cut(f.Name, "[")
			m := newMethod(name, function.Type(), 1)
			m.function, m.typeArgs = function, f.Name[len(name):]
			m.imports, methods = f.Imports, append(methods, m)
		}
	}
	return methods
}

// whyNotCalled says why a method must not be called, or returns "".
func (s *subject) whyNotCalled(name string) string {
	if s.Skip[name] == "" && strings.HasPrefix(name, "Fatal") {
		return "it probably ends the process"
	}
	return s.Skip[name]
}

// missingValue returns the type of a parameter of m for which there is no argument, or nil.
func (s *subject) missingValue(m *method, all []*method) reflect.Type {
	for i, t := range m.params {
		isYielded := slices.ContainsFunc(all, func(other *method) bool { return s.yields(other, t) })
		if len(s.choices(t)) == 0 && i < len(m.required()) && !isYielded && s.examples(m, i) == nil {
			return t
		}
	}
	return nil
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
		methods = append(methods, slices.DeleteFunc(s.genericMethods(t), func(m *method) bool {
			return s.Skip[m.name] != ""
		})...)
	}
	return slices.DeleteFunc(methods, func(m *method) bool {
		return slices.ContainsFunc(m.required(), func(t reflect.Type) bool { return len(s.choices(t)) == 0 })
	})
}

func packageOf(t reflect.Type) string { return indirect(t).PkgPath() }

// isSelf reports whether an instance is the natural value of type t.
func (s *subject) isSelf(t reflect.Type) bool {
	return s.typ != nil && t.NumMethod() > 0 && t != contextType && t != errorType && s.typ.AssignableTo(t)
}
