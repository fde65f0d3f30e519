package gyretest

import (
	"context"
	"errors"
	"fmt"
	"path"
	"reflect"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"

	"gyre/checker"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/judge"
)

// This file has what concerns Scenario.Checks and Scenario.Violates.

func (s *search) isCheck(name string) bool {
	return slices.ContainsFunc(s.options.Checks, func(c checker.Check) bool { return c.Name == name })
}

// properties returns the names of the built-in properties and the checks.
func (s *search) properties() (names []string) {
	for _, p := range checker.AllProperties() {
		names = append(names, p.Name)
	}
	for _, c := range s.options.Checks {
		names = append(names, c.Name)
	}
	return names
}

// addCheck adds a check whose panic is a failure of that check alone, so that the others keep their verdicts.
func (s *search) addCheck(c checker.Check) {
	if check := c.Func; check != nil { // Package play refuses any other.
		c.Func = func(h *checker.History) (err error) {
			seed := h.Seed
			defer func() {
				if value := recover(); value != nil {
					s.panicked = append(s.panicked, c.Name)
					err = fmt.Errorf("it panics with seed %s%s:\n%v", seed, innermostCall(packageOf(check)), value)
				}
			}()
			// No code can recover a panic in a goroutine that the check starts, as porcupine does for a model. But that
			// goroutine inherits these labels, so the crash names the check and the seed.
			labels := pprof.Labels("check", c.Name, "seed", seed.String())
			pprof.Do(context.Background(), labels, func(context.Context) { err = check(h) })
			return evaluated(err)
		}
	}
	s.options.Checks = append(s.options.Checks, c)
}

// evaluated returns an error with the text of err. The method Error is the user's code too, and may panic.
func evaluated(err error) error {
	if err == nil {
		return nil
	}
	if v := reflect.ValueOf(err); v.Kind() == reflect.Pointer && v.IsNil() {
		defer func() {
			if recover() != nil {
				panic(fmt.Sprintf("it returns a nil %T, which is not a nil error", err))
			}
		}()
	}
	return errors.New(err.Error())
}

// packageOf returns the import path of the package that declares a function.
func packageOf(function any) string {
	name := runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name()
	dir, rest := path.Split(name)
	last, _, _ := strings.Cut(rest, ".")
	return dir + strings.ReplaceAll(last, "%2e", ".")
}

// pin makes the search demand a violation of a property.
func (s *search) pin(property string) error {
	if names := s.properties(); !slices.Contains(names, property) {
		like := cli.Closest(property, names)
		if i := slices.IndexFunc(names, func(name string) bool { return strings.Contains(name, property) }); i >= 0 {
			like = names[i]
		}
		return fmt.Errorf("unknown property %q%s", property, cli.Near(like, names, "have: "+strings.Join(names, ", ")))
	}
	s.pinned = append(s.pinned, property)
	s.Tolerate = slices.Concat(s.Tolerate, []string{property}, judge.WeakerForms(property))
	return nil
}
