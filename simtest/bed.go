package simtest

import (
	"cmp"
	"fmt"
	"strings"

	"gyre/harness"
	"gyre/internal/testkit/samestate"
	"gyre/sim"
)

// Bed is a world under test. Use it to build the world, and in operations and checks while it runs: it has the methods
// of sim.World, such as Command, Invoke, Up, Now, Disk and History. Leave faults to the plan.
type Bed[M sim.Canonical] struct {
	*sim.World[M]

	// Seed is the seed of the run. Nodes draw their random numbers from it: b.Seed.Stream("controller/backoff").
	Seed sim.Seed

	hosts  []hostInfo
	words  map[sim.Class]string
	ops    []op
	fixed  []appointment
	always []check
	soon   []check

	steps *samestate.Steps[M] // watches whether Canon is complete; nil if it does not
}

type hostInfo struct {
	name  string
	id    sim.NodeID
	lanes bool
}

type op struct {
	name  string
	below int
	do    func(n int)
}

// appointment is a function to call at a given time.
type appointment struct {
	at   sim.Time
	name string
	do   func()
}

// check is a check with its name.
type check struct {
	name  string
	holds func() error
}

// AddHost adds a host to the world, like sim.World. Its name may have letters, digits, dots and dashes. All hosts start
// at time zero. boot returns a new node each time the process starts. Checks can look at the node if boot stores it.
func (b *Bed[M]) AddHost(name string, lanes []sim.Lane, boot func(life uint32) sim.Node[M]) sim.NodeID {
	b.word("host", name)
	var id sim.NodeID
	id = b.World.AddHost(name, lanes, func(life uint32) sim.Node[M] {
		if b.steps != nil {
			return b.steps.Wrap(id, boot(life), nil)
		}
		return boot(life)
	})
	b.hosts = append(b.hosts, hostInfo{name, id, len(lanes) > 0})
	return id
}

// Op adds an operation of a user, such as "scale". The plan decides when it happens, and with which n from 0 to
// below-1. It counts as an event from outside. A host that is down does not receive a Command.
func (b *Bed[M]) Op(name string, below int, do func(n int)) {
	b.word("operation", name)
	_, fault := kindOf(name)
	sim.Assert(!fault, "operation %s: that is the name of a fault", name)
	sim.Assert(below > 0, "operation %s: below must be positive, not %d", name, below)
	b.ops = append(b.ops, op{name, below, do})
}

// At calls do at the same time in every run, whatever the plan. It counts as an event from outside.
func (b *Bed[M]) At(at sim.Time, name string, do func()) {
	b.fixed = append(b.fixed, appointment{at, name, do})
}

// Always adds a check that must hold after every event, also during faults.
func (b *Bed[M]) Always(name string, holds func() error) {
	b.always = append(b.always, check{name, holds})
}

// Eventually adds a check that must become true within Config.Settle after the last fault has ended, and then stay
// true. Typically: the actual state equals the desired state.
func (b *Bed[M]) Eventually(name string, holds func() error) {
	b.soon = append(b.soon, check{name, holds})
}

// Class names a class of references for the trace. With "pod", reference 7 is printed as pod-7.
func (b *Bed[M]) Class(class sim.Class, word string) {
	if b.words == nil {
		b.words = map[sim.Class]string{}
	}
	b.words[class] = word
}

// Name implements sim.Namer for the trace.
func (b *Bed[M]) Name(class sim.Class, id uint64) string {
	if class == sim.Nodes && id >= 1 && id <= uint64(len(b.hosts)) {
		return b.hosts[id-1].name
	}
	if word := b.words[class]; word != "" {
		return fmt.Sprintf("%s-%d", word, id)
	}
	return fmt.Sprintf("%d#%d", class, id)
}

// raise builds the world. It panics if the configuration names a fault or a host that does not exist.
func (b *Bed[M]) raise(c *Config, build func(*Bed[M])) {
	build(b)
	var faults []string
	for _, k := range kinds() {
		faults = append(faults, k.Usage.Verb())
	}
	err := cmp.Or(harness.Unknown("Config.Faults", c.Faults, faults), harness.Unknown("Config.Immune", c.Immune, b.cast()))
	sim.Assert(err == nil, "%v", err)
}

// word panics if a name cannot be used in a plan, or is taken.
func (b *Bed[M]) word(what, name string) {
	for _, r := range name {
		ok := r == '-' || r == '.' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
		sim.Assert(ok, "%s %q: a name has letters, digits, dots and dashes", what, name)
	}
	sim.Assert(name != "" && !strings.Contains(name, "->"), "%s %q: a name is a word", what, name)
	for _, h := range b.hosts {
		sim.Assert(what != "host" || h.name != name, "host %s is there already", name)
	}
	for _, o := range b.ops {
		sim.Assert(what == "host" || o.name != name, "operation %s is there already", name)
	}
}

// rows returns the directives that a plan for this world may have: faults and operations.
func (b *Bed[M]) rows() []harness.Row[*Bed[M]] {
	rows := append(harness.Faults[*Bed[M]](), harness.Wipe[*Bed[M]]("NODES"))
	for _, o := range b.ops {
		rows = append(rows, harness.Row[*Bed[M]]{
			Usage: operation(o.name),
			On:    func(_ *Bed[M], d *harness.Directive, _ harness.Target) string { o.do(d.Count); return "" },
		})
	}
	return rows
}

// cast returns the hosts by name.
func (b *Bed[M]) cast() harness.Cast {
	names := make(harness.Cast, len(b.hosts))
	for i, h := range b.hosts {
		names[i] = h.name
	}
	return names
}

// op finds an operation by name.
func (b *Bed[M]) op(name string) (op, bool) {
	for _, o := range b.ops {
		if o.name == name {
			return o, true
		}
	}
	return op{}, false
}
