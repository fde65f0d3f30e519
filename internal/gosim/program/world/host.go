package world

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/server"
	"gyre/internal/harness"
	"gyre/sim"
)

// host is a kernel host that runs one program. It is either a machine of the scenario, or a child process on such
// a machine.
type host struct {
	name             string
	id               sim.NodeID         // the kernel's ID
	number           sim.NodeID         // the ID that users and programs see, see Plan.Cast
	machine          *host              // the host itself or, for a child process, its machine
	children         int                // children started on this machine; for a child, its own number
	parent           int                // 1 + the number of the parent program; 0 if there is none
	pid              int                // the OS process ID of a child; 0 for a machine
	execing          *process           // a process that has called exec and awaits its next life
	processes        []proctree.Process // of a machine, when it was last idle
	native           []proctree.Process // those of them that are not simulated
	output           output
	asserts          output
	group            scenario.Group
	preparation      preparation
	serverKind       *server.Kind // nil unless it runs a real server
	server           serverState
	syncsInC         bool
	check            *scenario.Expectation // the "expect succeeds" that this host runs, if any
	judged           *expect.Host          // what the judge knows of it
	proc             *process              // the latest process
	fs               *hostfs.Root          // nil for a child process, which uses that of its machine
	disk             *disk.Disk            // nil if nothing is ever lost
	pendingPowerLoss *harness.Directive    // an unplug that waits for its Nth disk operation
	faults           overlay.DiskFault
	syncDelay        sim.Duration  // duration of a sync
	program          string        // replaces the group's program after an upgrade
	clockOffset      time.Duration // how far its clock is ahead of the kernel's
	stopped          time.Time     // its clock's reading when a program last ended
	portOffset       uint32        // ephemeral ports to skip
}

// addMachine creates the file system of a host and registers the host with the simulator, together with the function
// that prepares its process at each boot. It returns the host's ID.
func (w *world) addMachine(h *host) sim.NodeID {
	h.machine = h // only a child process has another host as its machine
	h.number = sim.NodeID(slices.Index(w.plan.Cast(), h.name) + 1)
	w.hosts = append(w.hosts, h)
	h.judged = w.judge.AddHost(h.name, h.group, nil, h.check)
	w.openFileSystem(h)
	h.preparation.steps = w.plan.PreparationsOf(h.name)
	h.serverKind = w.plan.GroupServer(h.group)
	// Track unsynced data only if the power may be cut, or in the run without faults that records the times of syncs.
	tracksSyncs := mayUse(w.plan, "unplug", "") || w.plan.Baseline != nil && !w.plan.Baseline.SkipsJournal
	h.syncsInC = w.plan.SyncsInC(h.group)
	if h.syncsInC && tracksSyncs {
		w.judge.AddCaveat(cli.Limit,
			h.name+" has C code that can sync files, which is not simulated: a power loss keeps all its "+
				"writes, so a missing sync is not found")
	}
	if !h.keepsUnsyncedData() && tracksSyncs {
		h.disk = disk.New(disk.Config{
			LiveDir: h.home(), DurableDir: filepath.Join(w.dir, h.name+"+synced"), FS: h.fs,
			Strict: w.plan.Disk == scenario.StrictDisk, NoWriteback: w.plan.IsFromEarlierRelease(), Clock: w.Now,
			FirstModel:   w.plan.DiskModel == scenario.FirstModel,
			PowerFailsBy: func(t sim.Time) bool { return w.powerFailsBy(h, t) },
		})
	}
	w.resetDisk(h)

	stream := w.plan.Seed.Stream("program/" + h.name)
	h.id = w.AddHost(h.name, nil, func(life uint32) sim.Node[Message] {
		if h.execing == nil {
			h.preparation.boot()
		}
		ownLife := life - h.preparation.boots
		launch := w.launch(h)
		argv, env := w.commandLine(h, ownLife, slices.Concat(launch.Env, w.requestsEnv(h, life)))
		seed := stream.At(uint64(life)) // life counts the boots of the host, so each boot has its own seed
		node := w.prepareProcess(h, argv, env, seed)
		if h.preparation.step() == nil {
			w.interleave(h, ownLife)
		}
		launch.apply(h)
		return node
	})
	return h.id
}

// keepsUnsyncedData reports whether a power loss leaves the files of h as they are, because Gyre cannot tell what has
// been synced.
func (h *host) keepsUnsyncedData() bool { return h.hasRealDisk() || h.syncsInC }

// commandLine returns the arguments and the environment of the program that h runs at its boot number life, with
// placeholders such as {host} filled in. extraEnv holds the variables that an extension adds, if any.
func (w *world) commandLine(h *host, life uint32, extraEnv []string) (argv, env []string) {
	vars, args, _ := scenario.SplitCommand(h.group.Command) // validated by Parse
	program := h.program                                    // an upgrade may have replaced it
	if step := h.preparation.step(); step != nil {
		own, stepArgs, _ := scenario.SplitCommand(step.Command)
		vars, args, program = append(vars, own...), stepArgs, ""
	}
	placeholders := strings.NewReplacer("{host}", h.name, "{n}", strconv.Itoa(int(life)), "{dir}", w.plan.Dir,
		scenario.HistoryPlaceholder, scenario.HistoryFile)
	argv = make([]string, len(args))
	for i := range args {
		argv[i] = placeholders.Replace(args[i])
	}
	argv[0] = cmp.Or(program, argv[0])

	env = append(environment(h.name, w.plan.Cast()), extraEnv...)
	if w.plan.Programs.HasSDK {
		env = append(env, assertion.OutputEnv)
	}
	for i := range vars {
		env = append(env, placeholders.Replace(vars[i]))
	}
	return argv, env
}

// prepareProcess sets h.proc to the process for a boot of h, and returns the node through which the simulator drives
// it. seed determines everything random in the program.
func (w *world) prepareProcess(h *host, argv, env []string, seed uint64) sim.Node[Message] {
	// After an exec, the new program continues in the old process.
	if adopted := h.adoptExecProcess(runConfig(w.plan, seed)); adopted {
		return h.proc
	}
	if w.extension != nil {
		env = append(env, "GYRE_ROUTER=1") // The program then consults the Router.
	}

	// Make hosts differ in their clocks and ephemeral ports. Earlier releases of Gyre did not, and a finding that one of
	// them saved must replay as it ran.
	if !w.plan.IsFromEarlierRelease() {
		w.assignClockOffset(h, seed)
		h.portOffset = uint32(seed >> 16)
	}

	h.forgetPreviousProcess()
	env = append(env, "GYRE_JOIN="+joinSocket) // where its child processes connect to join the simulation
	cmd := &exec.Cmd{Path: w.plan.Executable(argv[0]), Args: argv, Dir: hostfs.Home, Env: env}
	cmd.SysProcAttr = h.fs.Confine()
	h.proc = w.newProcess(h, cmd, runConfig(w.plan, seed))
	h.proc.restartPeriod = h.group.Every
	// Test programs read their input from the simulator, and the directive tell types a line into any program.
	h.proc.needsStdin = h.group.Test || h.group.Requests != nil || mayUse(w.plan, "tell", h.name)
	h.children = 0
	if kind := w.plan.ServerKind(argv[0]); kind != nil { // the program is a real server
		return serverNode{h.proc, kind}
	}
	return h.proc
}

// forgetPreviousProcess clears what was known about the host's previous process, before a new one starts.
func (h *host) forgetPreviousProcess() {
	h.judged.Forget()
	h.pendingPowerLoss = nil
}

// joinSocket is the path through which child processes join the run, as their host sees it. The shell tools are in a
// directory of the same name with ".tools" appended.
const joinSocket = hostfs.Private + "/join"

// joinPath returns the real path of the socket through which child processes join the run.
func (w *world) joinPath() string { return filepath.Join(w.dir, "join") }

// openFileSystem gives a machine its own file system. It adds the socket through which child processes join the
// simulation, and the commands that replace the system's in a shell.
func (w *world) openFileSystem(h *host) {
	var err error
	if h.fs, err = w.openRoot(); err != nil {
		abortRun("preparing the files of "+h.name, err)
	}
	if err := errors.Join(os.Link(w.joinPath(), h.fs.Own+joinSocket), w.installShellTools(h)); err != nil {
		abortRun("preparing the files of "+h.name, err)
	}
	const noOverlays = "this system has no overlay mounts, so hosts can write only to their working directories"
	// h.fs.Shared lists the system's directories that could not be overlaid, and so are read-only.
	if slices.Contains(h.fs.Shared, "/usr") {
		w.judge.AddCaveat(cli.Limit, noOverlays)
	}
}

// installShellTools creates a directory of commands that shells use in place of the system's. Its only entry,
// sleep, links to a simulated program, any of which can sleep in virtual time.
func (w *world) installShellTools(h *host) error {
	names := w.plan.ProgramNames()
	simulated := slices.IndexFunc(names, func(name string) bool { return w.plan.ServerKind(name) == nil })
	if simulated < 0 {
		return nil
	}
	program, err := filepath.Abs(w.plan.Executable(names[simulated]))
	dir := h.fs.Own + joinSocket + ".tools"
	return errors.Join(err, os.Mkdir(dir, 0o777), os.Symlink(program, filepath.Join(dir, "sleep")))
}

// home returns the real path of the host's working directory.
func (h *host) home() string { return h.machine.fs.Own + hostfs.Home }

// openProgramDir opens the directory of an executable as the host sees it. A descriptor of the machine's directory
// would let the program write there.
func (h *host) openProgramDir(executable string) (*os.File, error) {
	dir, err := filepath.Abs(filepath.Dir(executable))
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir) // an absolute link below the host's root would lead out of it
	}
	if err != nil {
		return nil, err
	}
	return os.Open(h.machine.fs.Path + dir)
}

// runConfig returns the runtime configuration for a program that starts with the given random seed.
func runConfig(p *scenario.Plan, seed uint64) overlay.RunConfig {
	o := overlay.Seeded(seed)
	if p.Clock != scenario.ClockStands {
		o.Modes = overlay.CurrentClock
	}
	if p.Machine != scenario.MachineReal && !p.IsFromEarlierRelease() {
		o.Modes |= overlay.FixedMachine
	}
	return o
}

// assignClockOffset gives a host whose program is starting a small pseudo-random clock offset that no other host has,
// so that hosts started together do not read identical times. The host keeps its old offset if the new one would move
// its clock backwards.
func (w *world) assignClockOffset(h *host, seed uint64) {
	count := w.clockOffsetCount()
	// Starting at an offset that the seed selects, take the first one that is free.
	first := seed >> 1 // halved, so that the sum below cannot overflow
	for i := range count {
		offset := time.Duration(1+(first+i)%count) * time.Microsecond
		taken := slices.ContainsFunc(w.hosts, func(other *host) bool { return other != h && other.clockOffset == offset })
		if taken {
			continue
		}
		lastReading := h.stopped.Add(maxClockLead * time.Microsecond) // by the host's previous program
		if w.clock().Add(offset).After(lastReading) {
			h.clockOffset = offset
		}
		return
	}
}

// maxClockLead is the number of microseconds by which reading the clock may advance a program's time.
const maxClockLead = 5

// clockOffsetCount returns how many clock offsets there are, one per microsecond. They stay below the lowest latency of
// a link, so that no message appears to arrive before it was sent, unless that would leave a host without an offset.
func (w *world) clockOffsetCount() uint64 {
	lowestLatency := defaultLink.Latency // a sim.Duration counts microseconds
	for _, l := range w.plan.Links {
		lowestLatency = min(lowestLatency, l.Latency)
	}
	hostCount := len(w.plan.Cast())
	return uint64(max(lowestLatency-maxClockLead, sim.Duration(hostCount)))
}

// clock returns the time on the host's clock, not counting skew faults.
func (h *host) clock(w *world) time.Time { return w.clock().Add(h.machine.clockOffset) }

// resetDisk discards all that the host has written. It replaces the host's directory with an empty one, or with a copy
// of the scenario's initial files for that host. Those files count as synced, so they survive a simulated power loss.
func (w *world) resetDisk(h *host) {
	dir := h.home()
	h.preparation.done = map[int]bool{}
	err := errors.Join(h.fs.Revert(), hostfs.RemoveAll(dir), os.Mkdir(dir, 0o777))
	if w.plan.Files != "" {
		err = errors.Join(err, disk.CopyFiles(dir, filepath.Join(w.plan.Path(w.plan.Files), h.name)))
	}
	for _, path := range w.plan.FilesOf(h.name) {
		from, to := w.plan.SplitFile(path)
		source, missing := filepath.EvalSymlinks(w.plan.Path(from))
		target := filepath.Join(dir, to)
		err = errors.Join(err, missing, os.MkdirAll(filepath.Dir(target), 0o777), disk.CopyFiles(target, source))
	}
	w.normalizeModTimes(h)
	if h.disk != nil {
		err = errors.Join(err, h.disk.Load())
	}
	if err != nil {
		abortRun("preparing the files of "+h.name, err)
	}
}

// normalizeModTimes sets the modification time of each of the host's files that carries a real timestamp from this
// run to the host's virtual time. Real timestamps would make later steps nondeterministic.
func (w *world) normalizeModTimes(h *host) {
	now := h.clock(w)
	_ = filepath.WalkDir(h.fs.Own, func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return nil // removed or unreadable
		}
		info, err := e.Info()
		if err != nil || info.Mode()&fs.ModeSymlink != 0 {
			return nil
		}
		modified := info.ModTime()
		// A timestamp is real if it lies between the start of the run and now, give or take a second for coarse clocks.
		if modified.After(w.began.Add(-time.Second)) && modified.Before(time.Now().Add(time.Second)) {
			_ = os.Chtimes(name, now, now)
		}
		return nil
	})
}

// newProcess returns a process, not yet started, that will run cmd on h.
func (w *world) newProcess(h *host, cmd *exec.Cmd, config overlay.RunConfig) *process {
	p := &process{
		world: w, host: h, disk: h.machine.disk, output: &h.machine.output, asserts: &h.machine.asserts,
		cmd: cmd, config: config, began: w.Now(), ports: map[uint64]bool{}, unixSockets: map[uint64]uint16{},
	}
	h.judged.Started(p.began)
	p.conns = w.network.Attach(h.id, p)
	return p
}

// mayUse reports whether a run may apply verb to host, or to any host if host is empty. A test program can inject
// any fault, so the answer is then always true.
func mayUse(p *scenario.Plan, verb, host string) bool {
	return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool {
		return d.Verb == verb && (host == "" || slices.Contains(d.Nodes, host))
	}) || p.HasTest() || verb == "tell" && host == kube.Host && p.HasCluster()
}
