package simtest

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/internal/harness"
	"gyre/sim"
)

// Bed is the test environment of one run: a simulated world with its hosts, operations and checks. Use it to build
// the world, and from operations and checks while it runs. It has the methods of sim.World, such as Command,
// Invoke, Up, Now, Disk and History. Leave fault injection to the plan.
type Bed[M sim.Canonical] struct {
	*sim.World[M]

	// Seed is the seed of the run. Nodes draw their random numbers from it: b.Seed.Stream("controller/backoff").
	Seed sim.Seed

	hosts      []hostInfo
	classNames map[sim.Class]string
	ops        []op
	scheduled  []scheduledCall
	always     []check
	eventually []check
	stable     []stableCheck
	histories  []*History

	unchecked bool // an operation has run since the invariants were last checked

	operations int  // calls of the functions of Op and At so far
	commands   int  // received by nodes so far
	lacksCanon bool // a node or the message type embeds NoCanon

	operationEvent uint64 // the latest event in which a node has received a command or recorded a call
	omission       omission
	omitted        omitted

	delays      timerDelays
	random      randomSource
	crashPoints []*crashPoint      // those that have not been reached
	interrupted sim.NodeID         // the host that has just reached one, or 0
	usage       *usage             // nil unless the run records it
	steps       *stepLog           // likewise
	timers      map[timerName]bool // likewise
	lines       *timerLines        // likewise
	aliases     *aliasChecker      // nil unless the run checks for aliasing
	stepping    sim.NodeID         // the host that takes the present step
	requests    uint64             // of processes so far

	hold       *hold // nil unless the run holds the edits
	beforeStep func(host, from sim.NodeID)
	shown      []moment // see runOptions.shown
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

// scheduledCall is a function to call at a given time.
type scheduledCall struct {
	at   sim.Time
	name string
	do   func()
}

// check is a named invariant or liveness condition.
type check struct {
	name  string
	holds func() error
}

// AddHost adds a host to the world, like sim.World.AddHost. Its name may contain letters, digits, dots and dashes.
// All hosts start at time zero. boot returns a fresh node each time the process starts; checks can inspect the
// node if boot stores it in a variable.
func (b *Bed[M]) AddHost(name string, lanes []sim.Lane, boot func(life uint32) sim.Node[M]) sim.NodeID {
	b.checkName("host", name)
	var id sim.NodeID
	id = b.World.AddHost(name, lanes, func(life uint32) sim.Node[M] {
		b.random.host = id
		n := boot(life)
		b.lacksCanon = b.lacksCanon || embedsNoCanon(n)
		return &hostedNode[M]{n, b, id}
	})
	hasLanes := len(lanes) > 0
	b.hosts = append(b.hosts, hostInfo{name, id, hasLanes})
	return id
}

// A hostedNode shows the steps of a user's node to its Bed, before their effects are applied.
type hostedNode[M sim.Canonical] struct {
	sim.Node[M]
	bed *Bed[M]
	id  sim.NodeID
}

func (n *hostedNode[M]) Step(now sim.Time, in *sim.Input[M], out *sim.Outbox[M]) {
	b := n.bed
	if slices.Contains(b.omitted.clients, n.id) {
		return
	}
	if h := b.hold; h != nil && (in.Kind == sim.Expire && n.isHeld(in.Timer) ||
		in.Kind == sim.Deliver && (h.recurs && h.isDropped[h.link] || n.skipsDelivery(in))) {
		return
	}
	if b.beforeStep != nil {
		b.beforeStep(n.id, in.From)
	}
	b.random.host = n.id
	if in.Kind == sim.Command {
		b.commands++
		b.operationEvent = b.Events()
	}
	calls := b.callCount()
	b.stepping = n.id
	if b.aliases != nil {
		b.aliases.beforeStep(n.id, in.Kind == sim.Deliver, in.Msg)
	}
	n.stepWithLines(now, in, out)
	if b.aliases != nil {
		b.aliases.afterStep(n.id)
	}
	if b.callCount() > calls {
		b.operationEvent = b.Events()
		if b.omission.stopsClient(b.Now()) {
			b.omitted.clients = append(b.omitted.clients, n.id)
		}
	}
	recordDelays(&b.delays, n.id, in, out.Effects())
	if b.usage != nil {
		recordUsage(b.usage, n.id, out.Effects())
	}
	if b.steps != nil {
		logStep(b.steps, n, in, out.Effects())
	}
	if _, isProcess := n.Node.(*processNode[M]); b.timers != nil && !isProcess {
		b.recordTimers(n.id, in, out.Effects())
	}
}

// onEffect is called when a node asks for a message or a write, which is the last of the effects.
func (b *Bed[M]) onEffect(effects []sim.Effect[M]) {
	e := &effects[len(effects)-1]
	if isWrite(e.Kind) {
		b.crashAtWrite(effects)
	}
	switch {
	case b.aliases == nil:
	case isWrite(e.Kind):
		b.aliases.saved(b.stepping, diskSlot{e.File, e.Slot}, e.Msg)
	case e.Kind == sim.Send || e.Kind == sim.Datagram:
		b.aliases.sent(b.stepping, e.Msg)
	}
}

// Op adds a user operation, such as "scale". The plan decides when do is called, and with which n in [0, below).
// The call counts as an external event. A host that is down does not receive a Command.
func (b *Bed[M]) Op(name string, below int, do func(n int)) {
	b.checkName("operation", name)
	// The name lose stays free, because tests have used it. A number after it tells the operation from the fault.
	fault := slices.ContainsFunc(faultKinds(), func(k faultKind) bool { return k.Usage.Verb() == name })
	sim.Assert(!fault, "operation %s: that is the name of a fault", name)
	sim.Assert(below > 0, "operation %s: below must be positive, not %d", name, below)
	b.ops = append(b.ops, op{name, below, do})
}

// At calls do at the same time in every run, whatever the plan. It counts as an event from outside.
func (b *Bed[M]) At(at sim.Time, name string, do func()) {
	b.scheduled = append(b.scheduled, scheduledCall{at, name, do})
}

// Always adds an invariant (a safety property). It must hold after every event, even during faults, and at the end.
func (b *Bed[M]) Always(name string, holds func() error) {
	b.always = append(b.always, check{name, holds})
}

// Eventually adds a liveness check. It must become true within Config.Settle after the last fault has ended, and
// then stay true. A typical one is that the actual state equals the desired state. Before that deadline it fails
// only on evidence of an oscillation: see Config.Relapses. Stable states more directly what must not oscillate.
func (b *Bed[M]) Eventually(name string, holds func() error) {
	b.eventually = append(b.eventually, check{name, holds})
}

// Class names a class of references for the trace. With "pod", reference 7 is printed as pod-7.
func (b *Bed[M]) Class(class sim.Class, word string) {
	if b.classNames == nil {
		b.classNames = map[sim.Class]string{}
	}
	b.classNames[class] = word
}

// Name implements sim.Namer for the trace.
func (b *Bed[M]) Name(class sim.Class, id uint64) string {
	if class == sim.Nodes && id >= 1 && id <= uint64(len(b.hosts)) {
		return b.hosts[id-1].name
	}
	if word := b.classNames[class]; word != "" {
		return fmt.Sprintf("%s-%d", word, id)
	}
	return fmt.Sprintf("%d#%d", class, id)
}

// populate calls the user's build function on b. It panics if the configuration names a fault or a host that does
// not exist.
func (b *Bed[M]) populate(c *Config, build func(*Bed[M])) {
	build(b)
	var faults []string
	for _, k := range append(faultKinds(), loseKind()) {
		faults = append(faults, k.Usage.Verb())
	}
	err := cmp.Or(harness.Unknown("Config.Faults", c.Faults, faults),
		harness.Unknown("Config.Immune", c.Immune, b.hostNames()))
	sim.Assert(err == nil, "%v", err)
}

// checkName panics if the name of a new host or operation is already taken, or could not be written in a plan. kind is
// "host" or "operation".
func (b *Bed[M]) checkName(kind, name string) {
	for _, r := range name {
		isLetter, isDigit := 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z', '0' <= r && r <= '9'
		ok := isLetter || isDigit || r == '.' || r == '-'
		sim.Assert(ok, "%s %q: a name may contain only letters, digits, dots and dashes", kind, name)
	}
	sim.Assert(name != "", "%s %q: a name must be one non-empty word", kind, name)
	if kind == "host" {
		for _, h := range b.hosts {
			sim.Assert(h.name != name, "host %s already exists", name)
		}
		return
	}
	for _, o := range b.ops {
		sim.Assert(o.name != name, "operation %s already exists", name)
	}
}

// directives returns the faults and operations that the timeline of this world can carry out.
func (b *Bed[M]) directives() []harness.Row[*Bed[M]] {
	rows := faultRows[*Bed[M]]()
	for _, o := range b.ops {
		rows = append(rows, harness.Row[*Bed[M]]{
			Usage: opUsage(o.name),
			On: func(_ *Bed[M], d *harness.Directive, _ harness.Target) string {
				b.unchecked = true
				b.operations++
				o.do(d.Count)
				return ""
			},
		})
	}
	return rows
}

// hostNames returns the names of the hosts, in the order of their IDs.
func (b *Bed[M]) hostNames() harness.Cast {
	names := make(harness.Cast, len(b.hosts))
	for i, h := range b.hosts {
		names[i] = h.name
	}
	return names
}

// findOp finds an operation by name.
func (b *Bed[M]) findOp(name string) (op, bool) {
	for _, o := range b.ops {
		if o.name == name {
			return o, true
		}
	}
	return op{}, false
}
