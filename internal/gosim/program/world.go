package program

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/harness"
	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// world is a run of a plan.
type world struct {
	*sim.World[Message]
	plan    *Plan
	dir     string    // has a folder for each host
	began   time.Time // in real time
	hosts   []*host   // by NodeID - 1
	quiet   sim.Time
	said    map[Expectation]bool
	match   map[Expectation]*regexp.Regexp
	sayings map[Expectation]map[string]saying   // by their first group
	voices  map[Expectation]map[string]sim.Time // when each host has said what matches, last
	over    bool                                // only the last commands are to be played
	rest    map[Expectation]*rest
	line    *harness.Timeline[*world]
	tests   int                    // that have not ended
	cuts    map[[2]sim.NodeID]bool // links that carry nothing
	unread  map[uint64]bool        // connections that had unread data when their program ended
	forgot  map[uint64]bool        // connections that are half-open
	links   map[[2]sim.NodeID]sim.Link
	door    *overlay.Door         // for programs that others start
	built   map[string]bool       // whether programs were built to be played
	roles   map[string]sim.NodeID // who has them; 0 is nobody
	o       Outcome

	history history
	watch   []sim.Observer[Message]
}

// host is a machine that runs a program.
type host struct {
	name     string
	id       sim.NodeID // as the kernel counts
	number   sim.NodeID // as people and programs do, see Plan.Cast
	home     *host      // where it is: itself, unless another program has started this one
	born     int        // programs that were started there; or the number of this one
	parent   int        // the number of the program that has started this one, from 1; 0 is none
	pid      int        // the real number of a process that another program has started
	heir     *process   // goes on as another program
	output   output
	asserts  output
	group    Group
	check    *Expectation       // it runs only to see whether this holds
	life     *process           // the latest
	disk     *disk              // nil if nothing is ever lost
	dark     bool               // it has no power
	fuse     *harness.Directive // takes the power in the middle of something
	faults   overlay.DiskFault
	slow     sim.Duration  // how long it takes to sync a file
	program  string        // instead of that of the group; empty if there is none
	asked    int           // to end, so often
	late     time.Duration // what its clock shows more than those of the kernel
	stopped  time.Time     // what it showed when a program ended last
	skips    uint32        // ports, before its system chooses one
	finished bool          // by itself
	gaveUp   string        // why it ended, although it will start again
	state    string        // that the program told last
	fatal    string        // the latest panic
	last     string        // line that it printed, with something in it
	before   []string      // lines before that, of a check
	running  bool          // it prints the stack of a running goroutine
	place    string        // the function that failed
	from     string        // the first function of its goroutine
}

// linkUsual is a link that the plan does not mention. Windows limit what is sent, so queues are as long as they can be.
var linkUsual = sim.Link{Latency: sim.Millisecond, Jitter: sim.Millisecond, Queue: sim.QueueMax}

// failure ends a run that the machine does not allow, for instance because its disk is full.
type failure struct{ error }

func fail(doing string, err error) { panic(failure{fmt.Errorf("%s: %w", doing, err)}) }

// Run plays a plan. It stops at the first violation. An error means that it could not be played; a sim.Fault is a
// mistake of Gyre.
func Run(p *Plan, observers ...sim.Observer[Message]) (o *Outcome, err error) {
	if err := p.check(); err != nil {
		return nil, err
	}
	defer overlay.Pin()()
	dir, err := os.MkdirTemp(scratch(), "gyre-run")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	w := &world{
		plan: p, dir: dir, began: time.Now(), quiet: sim.Never, said: map[Expectation]bool{},
		match: map[Expectation]*regexp.Regexp{}, voices: map[Expectation]map[string]sim.Time{},
		history: history{open: map[*process]int{}}, cuts: map[[2]sim.NodeID]bool{},
		roles: map[string]sim.NodeID{}, rest: map[Expectation]*rest{},
		sayings: map[Expectation]map[string]saying{}, links: map[[2]sim.NodeID]sim.Link{},
		built: map[string]bool{}, unread: map[uint64]bool{}, forgot: map[uint64]bool{},
	}
	if w.door, err = overlay.NewDoor(w.joinAt()); err != nil {
		return nil, err
	}
	defer w.door.Close()
	if err := w.tools(); err != nil {
		return nil, err
	}
	for _, e := range p.Expect {
		if e.matches() {
			w.match[e] = regexp.MustCompile(e.pattern()) // checked when it was read
		}
		if e.Kind == rests {
			w.rest[e] = &rest{}
		}
	}
	w.o.Ready = sim.Never
	w.World = sim.New[Message](sim.Config{Seed: p.Seed, Link: linkUsual, Linger: true})
	w.Observe(w)
	for _, o := range observers {
		w.watch = append(w.watch, mask{w, o})
		w.Observe(mask{w, o})
	}
	defer func() {
		for _, h := range w.hosts {
			h.life.kill()
			if p.Keep != "" {
				to := filepath.Join(p.Keep, h.name)
				err = errors.Join(err, os.RemoveAll(to), copyFiles(to, filepath.Join(dir, h.name)))
			}
		}
		switch v := recover().(type) {
		case nil:
		case sim.Fault:
			o, err = nil, v
		case failure:
			o, err = nil, v.error
		default:
			panic(v)
		}
	}()
	if err := w.run(); err != nil {
		return nil, err
	}
	w.o.Digest, w.o.Events, w.o.Virtual = w.Digest(), w.Events(), w.Now().Sub(0)
	return &w.o, nil
}

// scratch returns a folder for files that nobody needs afterwards: in memory, where there is one.
func scratch() string {
	if _, err := os.Stat("/dev/shm"); err == nil {
		return "/dev/shm"
	}
	return ""
}

// path finds a file of the scenario.
func (p *Plan) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(p.Dir, name)
}

// run plays the plan, ends every fault, lets the programs settle, and checks what must hold in the end.
func (w *world) run() error {
	p, cast := w.plan, w.plan.Hosts()
	for _, r := range p.Roles {
		w.roles[r.Name] = 0
	}
	w.line = harness.New(w, rows(), resolver{cast, w.roles})
	for _, g := range p.Groups {
		for _, name := range g.Names {
			id := w.add(&host{name: name, group: g})
			if g.Test {
				w.tests++
			}
			w.line.Add(g.At, func() { w.Start(id) })
		}
	}
	for _, l := range p.Links {
		w.line.EachPair([]harness.Pair{l.Pair}, func(from, to sim.NodeID) {
			link := sim.Link{Latency: l.Latency, Jitter: l.Jitter, Queue: linkUsual.Queue}
			w.links[[2]sim.NodeID{from, to}] = link
			w.SetLink(from, to, link)
		})
	}
	end := sim.Time(0)
	for i := range p.Steps {
		end = max(end, w.line.Direct(&p.Steps[i]))
	}
	w.line.Add(end, func() {
		w.line.End(func(harness.Target) bool { return true })
		for i, h := range w.hosts {
			if !h.group.Client && !h.finished && h.group.At <= end {
				w.Start(sim.NodeID(i + 1))
			}
		}
		w.quiet = w.Now()
		w.calm()
	})
	goes := w.fine
	if w.tests > 0 {
		goes = func() bool { return w.fine() && w.tests > 0 }
	}
	_, err := w.line.Advance(end.Add(p.Settle), goes)
	w.o.Idle = append(w.line.Idle, w.line.Skipped...)
	if p.muted != "" {
		w.o.Unjudged = []string{p.muted + " has its assertions switched off: gyre build -tags enable_antithesis_sdk"}
	}
	if err != nil {
		return err
	}
	return w.judge()
}

// happens tells the observers of a fault that the kernel does not know.
func (w *world) happens(what string, id sim.NodeID) {
	for _, o := range w.watch {
		o.Event(w.Now(), sim.Outside{Name: what, Node: id})
	}
}

// clock returns the time on the programs' clocks.
func (w *world) clock() time.Time { return w.date(w.Now()) }

func (w *world) date(t sim.Time) time.Time {
	return w.plan.Date.Add(time.Duration(t) * time.Microsecond)
}

func (w *world) fine() bool { return w.o.Violation == nil }

// add adds a host with a folder of its own.
func (w *world) add(h *host) sim.NodeID {
	h.home, h.number = h, sim.NodeID(slices.Index(w.plan.Cast(), h.name)+1)
	w.hosts = append(w.hosts, h)
	dir := filepath.Join(w.dir, h.name)
	if w.plan.does("unplug", "") || w.plan.rehearsal != nil {
		h.disk = &disk{files: dir, data: dir + "+synced", strict: w.plan.Disk == strict, lazy: w.plan.former(), clock: w.Now}
	}
	w.furnish(h)
	vars, args, _ := split(h.group.Command) // checked when it was read
	names := w.plan.Cast()
	stream := w.plan.Seed.Stream("program/" + h.name)
	h.id = w.AddHost(h.name, nil, func(life uint32) sim.Node[Message] {
		fill := strings.NewReplacer("{host}", h.name, "{n}", strconv.Itoa(int(life)), "{dir}", w.plan.Dir)
		own, env := make([]string, len(args)), environment(h.name, names)
		for i := range args {
			own[i] = fill.Replace(args[i])
		}
		own[0] = cmp.Or(h.program, own[0])
		if w.plan.sdk {
			env = append(env, assertsTo)
		}
		for i := range vars {
			env = append(env, fill.Replace(vars[i]))
		}
		luck := stream.At(uint64(life))
		if h.inherit(w.plan.order(luck)) {
			return h.life
		}
		if !w.plan.former() {
			w.wind(h, luck)
			h.skips = uint32(luck >> 16)
		}
		h.asked, h.finished, h.fatal, h.last, h.state = 0, false, "", "", ""
		h.running, h.place, h.from, h.gaveUp, h.fuse = false, "", "", "", nil
		env = append(env, "GYRE_JOIN="+w.joinAt())
		h.life = w.life(h, &exec.Cmd{Path: w.plan.program(own[0]), Args: own, Dir: dir, Env: env}, w.plan.order(luck))
		h.life.every, h.life.types, h.born = h.group.Every, h.group.Test || w.plan.does("tell", h.name), 0
		return h.life
	})
	return h.id
}

// tools makes a folder with what shells must find instead of the system's own: each program can be sleep.
func (w *world) tools() error {
	_, args, _ := split(w.plan.Groups[0].Command)
	program, err := filepath.Abs(w.plan.program(args[0]))
	dir := w.joinAt() + ".tools"
	return errors.Join(err, os.Mkdir(dir, 0o777), os.Symlink(program, filepath.Join(dir, "sleep")))
}

// joinAt is where programs join the run that others have started.
func (w *world) joinAt() string { return filepath.Join(w.dir, "join") }

// Input implements sim.Observer.
func (w *world) Input(s sim.Stamp, in *sim.Input[Message]) {
	if in.Kind == sim.Command && in.Msg.Kind == Signal {
		w.hosts[s.Node-1].asked++
	}
}

// Event implements sim.Observer. A node is told nothing when its host crashes, so the process is ended here.
func (w *world) Event(_ sim.Time, e sim.Outside) {
	switch e.Kind() {
	case sim.Crashed:
		h := w.hosts[e.Node-1]
		h.life.kill()
		w.orphan(h)
		w.stir(h)
		w.resign(e.Node)
	case sim.Paused:
		if life := w.hosts[e.Node-1].life; life != nil {
			life.paused = true
		}
	case sim.LinkCut, sim.LinkMended:
		w.cuts[[2]sim.NodeID{e.Node, e.Peer}] = e.Kind() == sim.LinkCut
		w.cutToo(e.Node, e.Peer, e.Kind() == sim.LinkCut)
		w.hush(e.Node, e.Peer, w.apart(e.Node, e.Peer))
	case sim.HalfOpened:
		if !w.plan.former() {
			w.halfOpen(e.Node, e.Peer)
		}
	case sim.Started:
		w.lighten(e.Node)
	case sim.Wiped:
		w.furnish(w.hosts[e.Node-1])
	}
}
