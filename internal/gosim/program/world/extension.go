package world

import (
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// An Extension adds a system of its own, such as a Kubernetes cluster, to one run.
type Extension interface {
	Router
	// Boot prepares a machine whose program is about to start, and returns further variables for its environment.
	Boot(m Machine) (env []string, err error)
	// Launch is called after Boot, and decides how the program starts, as a kubelet does for a container. program is the
	// first word of the machine's command.
	Launch(m Machine, program string) (Launch, error)
	// WritableDirs returns the directories in which Launch may create files, whoever owns them on the real machine.
	WritableDirs() []string
	// Translate returns what the trace shows for a line that a host of the group has printed, and false for nothing.
	Translate(g scenario.Group, line string) (string, bool, error)
	// Direct carries out a directive that is not among the general ones. It returns why that has no effect, or "".
	Direct(d *harness.Directive) string
	// Finish lets time pass until the final checks. The timeline is over at faultsEnd.
	Finish(faultsEnd sim.Time) error
}

// A Machine is a host of a scenario.
type Machine struct {
	Name       string
	Group      scenario.Group
	Home, Root string // the real paths of its working directory and of its root directory
}

// Control is what an extension may do in its run.
type Control struct {
	Judge    *expect.Judge
	Timeline *harness.Timeline[*world]
	w        *world
}

// Now returns the virtual time.
func (c Control) Now() sim.Time { return c.w.Now() }

// Events returns the number of events so far.
func (c Control) Events() uint64 { return c.w.Events() }

// SetRole declares a role, by which directives can name its holder. 0 is nobody.
func (c Control) SetRole(name string, holder sim.NodeID) { c.w.roles[name] = holder }

// WriteStdin sends a line to the standard input of a program. It returns why that is impossible, or "".
func (c Control) WriteStdin(id sim.NodeID, line string) string { return c.w.writeStdin(id, line) }

// Trace reports an event of a host to the observers.
func (c Control) Trace(what string, id sim.NodeID) { c.w.traceEvent(what, id) }

// WasDownWithin reports whether a host that has started once is down, or was restarted no longer than period ago.
func (c Control) WasDownWithin(id sim.NodeID, period sim.Duration) bool {
	starts := c.w.Life(id)
	return starts > 0 && !c.w.Up(id) || starts > 1 && c.Now().Sub(c.w.hosts[id-1].proc.began) <= period
}
