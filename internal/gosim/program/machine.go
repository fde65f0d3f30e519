package program

import (
	"cmp"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// This file adds a host to the simulation, and prepares each process that runs on it.

// addMachine creates the file system of a host and registers the host with the simulator, together with the function
// that prepares its process at each boot. It returns the host's ID.
func (w *world) addMachine(h *host) sim.NodeID {
	h.machine = h // only a child process has another host as its machine
	h.number = sim.NodeID(slices.Index(w.plan.Cast(), h.name) + 1)
	w.hosts = append(w.hosts, h)
	h.judged = w.judge.AddHost(h.name, h.group, nil, h.check)
	w.openFileSystem(h)
	h.serverKind = w.plan.GroupServer(h.group)
	// Track unsynced data only if the power may be cut, or in the run without faults that records the times of syncs.
	if !h.hasRealDisk() && (mayUse(w.plan, "unplug", "") || w.plan.Baseline != nil) {
		h.disk = disk.New(disk.Config{
			LiveDir: h.home(), DurableDir: filepath.Join(w.dir, h.name+"+synced"), FS: h.fs,
			Strict: w.plan.Disk == scenario.StrictDisk, NoWriteback: w.plan.IsFromEarlierRelease(), Clock: w.Now,
		})
	}
	w.resetDisk(h)

	stream := w.plan.Seed.Stream("program/" + h.name)
	h.id = w.AddHost(h.name, nil, func(life uint32) sim.Node[Message] {
		clusterEnv := w.joinCluster(h)
		argv, env := w.commandLine(h, life, clusterEnv)
		seed := stream.At(uint64(life)) // life counts the boots of the host, so each boot has its own seed
		return w.prepareProcess(h, argv, env, seed)
	})
	return h.id
}

// commandLine returns the arguments and the environment of the program that h runs at its boot number life, with
// placeholders such as {host} filled in. clusterEnv holds the variables that lead it to a Kubernetes cluster, if any.
func (w *world) commandLine(h *host, life uint32, clusterEnv []string) (argv, env []string) {
	vars, args, _ := scenario.SplitCommand(h.group.Command) // validated by Parse
	placeholders := strings.NewReplacer("{host}", h.name, "{n}", strconv.Itoa(int(life)), "{dir}", w.plan.Dir,
		scenario.HistoryPlaceholder, scenario.HistoryFile)
	argv = make([]string, len(args))
	for i := range args {
		argv[i] = placeholders.Replace(args[i])
	}
	argv[0] = cmp.Or(h.program, argv[0]) // an upgrade may have replaced the program

	env = append(environment(h.name, w.plan.Cast()), clusterEnv...)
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
	h.proc.needsStdin = h.group.Test || mayUse(w.plan, "tell", h.name)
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
