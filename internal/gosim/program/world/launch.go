package world

import (
	"slices"
	"strings"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A Launch adds to the command of a host. The zero value adds nothing.
type Launch struct {
	Args []string // they take the place of scenario.ArgsPlaceholder, or else follow the program
	Env  []string // the variables of the command override them
	Dir  string   // the working directory, if it is not the usual one
	// Wait keeps the program from starting. The host stays down until Control.Start is called.
	Wait bool
}

// launch lets the run's extension, if it has one, prepare h for a boot, and asks it how the program starts.
func (w *world) launch(h *host) Launch {
	if w.extension == nil {
		return Launch{}
	}
	m := Machine{Name: h.name, Group: h.group, Home: h.home(), Root: h.fs.Path}
	env, err := w.extension.Boot(m)
	if err != nil {
		panic(systemError{err})
	}
	_, words, _ := scenario.SplitCommand(h.group.Command) // validated by Parse
	l, err := w.extension.Launch(m, words[0])
	if err != nil {
		panic(systemError{err})
	}
	l.Env = append(env, l.Env...)
	return l
}

// openRoot returns a file system for a machine, in which it may write to the scenario's directory and to those that the
// extension needs.
func (w *world) openRoot() (*hostfs.Root, error) {
	var dirs []string
	if w.extension != nil {
		dirs = w.extension.WritableDirs()
	}
	return hostfs.Open(w.plan.Programs.Version+strings.Join(dirs, "\n"), append(dirs, w.plan.Dir))
}

// apply changes a process of h that has not started.
func (l Launch) apply(h *host) {
	p := h.proc
	if p.alreadyStarted { // after an exec
		return
	}
	if i := slices.Index(p.cmd.Args, scenario.ArgsPlaceholder); i > 0 && h.group.Deployment != "" {
		p.cmd.Args = slices.Replace(p.cmd.Args, i, i+1, l.Args...)
	} else {
		p.cmd.Args = slices.Insert(p.cmd.Args, 1, l.Args...)
	}
	if l.Dir != "" {
		p.cmd.Dir = l.Dir
	}
	p.waits = l.Wait
}

// Start starts the program of a host, unless it is running.
func (c Control) Start(id sim.NodeID) { c.w.Start(id) }

// Wake lets a program notice that its files have changed, if it watches them.
func (c Control) Wake(id sim.NodeID) { c.w.Command(id, Message{Kind: Records}) }

// Abort ends the run with an error. It is for a function on the timeline, which cannot return one.
func (c Control) Abort(err error) { panic(systemError{err}) }
