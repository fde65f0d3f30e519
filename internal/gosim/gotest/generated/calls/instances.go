package calls

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
)

// This file finds out which calls of the constructors give an instance. The survey tries many, and gyre test passes the
// texts of those that work to all later runs.

// A recipe is a call of a constructor.
type recipe struct {
	choice
	function *Function
	args     []choice
}

func newRecipe(f *Function, args []choice) recipe { return recipe{f.apply(args), f, args} }

// hasOwnConstructor reports whether the constructor is a function of the tests.
func (s *subject) hasOwnConstructor() bool { return s.Constructors[0].Name == s.Name }

// usualValues are the indexes of the values that a constructor gets first. A capacity of two is small enough for three
// keys to exceed it.
var usualValues = []int{1, 2, 0}

// chooseConstructor sets s.constructor to the call that has a text or, without one, to the first that gives an
// instance. It returns that instance.
func (s *subject) chooseConstructor(text string) (instance reflect.Value, err error) {
	if text != "" {
		if s.constructor, err = s.forConstructors.parseRecipe(text); err != nil {
			return instance, err
		}
		return s.tryConstructor(&execution{subject: s})
	}
	for i := range s.Constructors {
		for _, n := range usualValues {
			s.constructor = newRecipe(&s.Constructors[i], s.forConstructors.nthArguments(&s.Constructors[i], n))
			if instance, err = s.tryConstructor(&execution{subject: s}); err == nil {
				return instance, nil
			}
		}
	}
	return instance, err
}

func (s *subject) tryConstructor(e *execution) (instance reflect.Value, err error) {
	text := s.constructor.text
	if !s.hasOwnConstructor() { // The panic of one that the user has written is a failure like any other.
		defer func() {
			if r := recover(); r != nil {
				err = fmt.Errorf("%s fails: %v", text, r)
			}
		}()
	}
	instance = e.construct()
	if !instance.IsValid() {
		return instance, fmt.Errorf("%s returns nil", text)
	}
	return instance, nil
}

// parseRecipe returns the call of a constructor that has a text.
func (s *subject) parseRecipe(text string) (recipe, error) {
	for i := range s.Constructors {
		if args, ok := s.matchArguments(&s.Constructors[i], nil, text); ok {
			return newRecipe(&s.Constructors[i], args), nil
		}
	}
	return recipe{}, fmt.Errorf("%s is not among the calls of its constructors", text)
}

// matchArguments completes the arguments with which a call of f has a text.
func (s *subject) matchArguments(f *Function, args []choice, text string) (all []choice, ok bool) {
	m := f.signature()
	switch {
	case !strings.HasPrefix(text, f.begin(textsOf(args))):
		return nil, false
	case len(args) >= len(m.required()) && f.text(textsOf(args)) == text:
		return args, true
	case len(args) >= len(m.params) && !m.variadic:
		return nil, false
	}
	t := m.param(len(args))
	for _, c := range slices.Concat(s.choices(t), []choice{s.zero(t)}, uniqueName(t)) {
		if all, ok := s.matchArguments(f, append(slices.Clip(args), c), text); ok {
			return all, true
		}
	}
	return nil, false
}

// uniqueName returns a string that no other instance gets, if t is a type of strings. It suits a constructor that opens
// a file, or looks its instance up in a registry.
func uniqueName(t reflect.Type) []choice {
	if t.Kind() != reflect.String {
		return nil
	}
	return []choice{{"a new name", "t.TempDir() + \"/a\"", nil, func(e *execution) reflect.Value {
		e.names++
		return reflect.ValueOf(fmt.Sprintf("name%x", e.names)).Convert(t)
	}}}
}

// A surveyor tries calls of the constructors.
type surveyor struct {
	*subject
	tried        map[string]bool
	valid, heavy []string
	refusal      error // why the first call has failed
}

// The limits on a survey.
const maxRecipes, maxRecipesOfConstructor, maxTrials = 64, 40, 300

// findRecipes returns the texts of the calls that give an instance, or why there is none. It leaves out those in avoid,
// which have ended an earlier process.
func (s *subject) findRecipes(avoid []string) ([]string, error) {
	v := &surveyor{subject: s, tried: map[string]bool{}, refusal: errNoConstructor}
	for _, text := range avoid {
		v.tried[text] = true
	}
	if len(avoid) > 0 {
		v.refusal = fmt.Errorf("%s ends the process", avoid[0])
	}
	// Each constructor gets its turn before any is varied.
	var bases []recipe
	for i := range s.Constructors {
		bases = append(bases, v.findBase(&s.Constructors[i]))
	}
	for _, base := range bases {
		v.vary(base)
	}
	if len(v.valid)+len(v.heavy) == 0 {
		return nil, v.refusal
	} else if len(v.valid) == 0 {
		return v.heavy[:1], nil
	}
	return v.valid, nil
}

var (
	errNoConstructor = errors.New("none of its constructors can be called")
	errOtherType     = errors.New("a type that is not meant for concurrent use, or has a test of its own")
)

// findBase returns a call of f that gives an instance, or else the most promising one.
func (v *surveyor) findBase(f *Function) recipe {
	params := f.signature().required()
	for _, isUnique := range []bool{false, true} {
		for _, n := range usualValues {
			args := v.forConstructors.nthArguments(f, n)
			for i := range args {
				if names := uniqueName(params[i]); isUnique && names != nil {
					args[i] = names[0]
				}
			}
			if r := newRecipe(f, args); v.try(r) {
				return r
			}
		}
	}
	return newRecipe(f, v.forConstructors.nthArguments(f, usualValues[0]))
}

// vary tries a call with each argument changed, with each option, and with some options together.
func (v *surveyor) vary(base recipe) {
	const combinations = 8
	m, limit := base.function.signature(), len(v.valid)+maxRecipesOfConstructor
	var options, refused []choice
	for n, remains := 0, true; remains && len(v.valid) < limit-combinations; n++ {
		remains = false
		for i, t := range m.params {
			values := v.forConstructors.choices(t)
			if i == len(base.args) {
				values = v.forConstructors.variadicChoices(t)
			}
			if n >= len(values) || t == contextType || t == reflect.TypeFor[string]() {
				continue
			}
			remains = true
			args := slices.Concat(base.args[:i], values[n:n+1], base.args[min(i+1, len(base.args)):])
			if isValid := v.try(newRecipe(base.function, args)); isValid && i == len(base.args) {
				options = append(options, values[n])
			} else if i == len(base.args) {
				refused = append(refused, values[n])
			}
		}
	}
	random := rand.New(rand.NewPCG(1, 1))
	tries := combinations
	if options == nil { // It may require several.
		options, tries = refused, 4*combinations
	}
	for n := 0; n < tries && len(options) > 1; n++ {
		args := slices.Clone(base.args)
		for _, i := range random.Perm(len(options))[:min(2+n%3, len(options))] {
			args = append(args, options[i])
		}
		v.try(newRecipe(base.function, args))
	}
}

// try reports whether r is a new call that gives an instance, and adds it to the results.
func (v *surveyor) try(r recipe) bool {
	const maxBytes, maxGoroutines = 4 << 20, 100 // for two instances, of which a seed makes a hundred
	if v.tried[r.text] || len(v.tried) > maxTrials || len(v.valid) == maxRecipes {
		return false
	}
	v.tried[r.text], v.constructor = true, r
	v.Report("trying", r.text)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	goroutines, err := v.makeTwo()
	runtime.ReadMemStats(&after)
	switch {
	case err != nil && (errors.Is(v.refusal, errNoConstructor) || errors.Is(v.refusal, errOtherType)):
		v.refusal = err
	case err != nil:
	case after.TotalAlloc-before.TotalAlloc > maxBytes || goroutines > maxGoroutines:
		v.heavy = append(v.heavy, r.text)
	default:
		v.valid = append(v.valid, r.text)
		return true
	}
	return false
}

// makeTwo makes two instances in turn, and returns how many goroutines they have started, or why they are of no use.
// Executions must not share anything that they change.
func (v *surveyor) makeTwo() (goroutines int, err error) {
	if dir, err := os.MkdirTemp("", "instance"); err == nil {
		previous, _ := os.Getwd()
		_ = os.Chdir(dir) // Otherwise no files are noticed.
		defer func() { _ = os.Chdir(previous) }()
	}
	var instances [2]reflect.Value
	var files [2]int
	for i := range instances {
		before := runtime.NumGoroutine()
		e := &execution{subject: v.subject}
		if instances[i], err = e.constructInBackground(); err != nil {
			return 0, err
		}
		goroutines += runtime.NumGoroutine() - before
		if len(v.Implementations) > 0 && !slices.Contains(v.Implementations, baseName(instances[i].Type())) {
			return 0, fmt.Errorf("%s returns %w", v.constructor.text, errOtherType)
		}
		v.adopt(e, instances[i])
		entries, _ := os.ReadDir(".")
		files[i] = len(entries)
	}
	first, second := instances[0], instances[1]
	if first.Kind() == reflect.Pointer && first.Type().Elem().Size() > 0 && first.Equal(second) {
		return 0, fmt.Errorf("%s returns the same instance each time", v.constructor.text)
	} else if files[0] > 0 && files[1] == files[0] {
		return 0, fmt.Errorf("%s uses the same files each time", v.constructor.text)
	}
	v.Report("type", baseName(first.Type()))
	return goroutines, nil
}

// constructInBackground is tryConstructor for a constructor that may never return.
func (e *execution) constructInBackground() (reflect.Value, error) {
	var instance reflect.Value
	var err error
	r := &record{done: make(chan struct{})}
	go func() {
		defer close(r.done)
		instance, err = e.tryConstructor(e)
	}()
	if !e.await(usualPatience, r.isDone) {
		return reflect.Value{}, fmt.Errorf("%s does not return", e.constructor.text)
	}
	return instance, err
}

// baseName returns the name of a type, or of what it points to, without its package and its type arguments.
func baseName(t reflect.Type) string {
	name, _, _ := strings.Cut(indirect(t).Name(), "[")
	return name
}
