package impact

import (
	"go/token"
	"slices"
)

// A set of effects says how code can depend on something that it does not refer to.
type effects uint8

const (
	opensFiles effects = 1 << iota
	startsProcesses
	looksUpMethods // through package reflect
	includesFiles  // in C or assembly
)

// systemCalls has the effects of the functions through which all others reach the operating system. The syscall
// functions with a number can do anything, but are not used to start processes.
var systemCalls = map[string]map[effects][]string{
	"os": {
		opensFiles: {
			"DirFS", "Lstat", "Open", "OpenFile", "OpenInRoot", "OpenRoot", "ReadDir", "ReadFile", "Readlink", "Stat",
		},
		startsProcesses: {"StartProcess"},
	},
	"syscall": {
		opensFiles: {
			"Access", "CreateFile", "Lstat", "Open", "Openat", "RawSyscall", "RawSyscall6", "Readlink", "Stat", "Syscall",
			"Syscall6", "SyscallN",
		},
		startsProcesses: {"CreateProcess", "Exec", "ForkExec", "StartProcess"},
	},
}

// boundary has the packages into which references are not followed, because every test uses types of theirs that have
// methods with effects. systemCalls and methodLookups stand for them. Package testing reads only the corpus of a fuzz
// test.
var boundary = []string{"os", "reflect", "runtime", "syscall", "testing"}

// ownEffects returns the effects that d has without the help of other declarations.
func (d *decl) ownEffects() (e effects) {
	if d.reflects {
		e |= looksUpMethods
	}
	for _, r := range d.names {
		// The standard library bypasses package os only for files of the system, such as time zones.
		if d.pkg.Standard && r.path != "os" {
			continue
		}
		if r.path == "C" {
			e |= opensFiles | startsProcesses
		}
		for effect, functions := range systemCalls[r.path] {
			if slices.Contains(functions, r.name) {
				e |= effect
			}
		}
	}
	return e
}

// uses returns the declarations to which d refers, outside the boundary.
func (d *decl) uses() (used []*decl) {
	for _, r := range d.names {
		if !slices.Contains(boundary, r.path) {
			used = append(used, d.pkg.lookUp(r)...)
		}
	}
	return used
}

// methods returns the methods of the type that d declares, if any.
func (d *decl) methods() []*decl {
	if d.kind != token.TYPE {
		return nil
	}
	return d.pkg.declarations().methods[d.name]
}

// A summary has the effects of a declaration and of all that it can reach.
type summary struct {
	effects effects
	started bool
	users   []*decl // their summaries include this one
}

// allEffects returns the effects that d can have, if every method of a type counts as called. That is all there is to
// know about code that the change does not concern, and it is the same for all tests.
func (d *decl) allEffects() effects {
	if !d.summary.started {
		d.summary.started = true
		d.addEffects(d.ownEffects())
		for _, used := range slices.Concat(d.uses(), d.methods()) {
			used.summary.users = append(used.summary.users, d) // In a cycle, it may gain effects later.
			d.addEffects(used.allEffects())
		}
	}
	return d.summary.effects
}

func (d *decl) addEffects(e effects) {
	if e&^d.summary.effects != 0 {
		d.summary.effects |= e
		for _, user := range d.summary.users {
			user.addEffects(e)
		}
	}
}
