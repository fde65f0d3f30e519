package program

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/assertion"
)

// programDirFD is the descriptor at which a program inherits the directory of its executable. os.Args[0] goes
// through it, so that the path is valid from any directory and identical on every machine.
const programDirFD = 30

// start launches the program's OS process, whose virtual time begins at now and whose wall clock is off by skew. It
// gives the process its shared memory, its channel to the simulator, and in-memory files for its output and assertions.
// A process that already exists is attached instead.
func (p *process) start(now time.Time, skew time.Duration) error {
	var err error
	if p.sharedMem, err = overlay.NewSharedMem(); err != nil {
		return err
	}
	// The process exists already: it is a child process, or has called exec.
	if p.alreadyStarted {
		return p.join(now, skew)
	}
	if p.control, err = overlay.NewWire(); err != nil {
		return err
	}

	// Set up the standard streams. What an earlier process of the machine has printed or asserted is forgotten.
	*p.output = output{}
	if p.output.file, err = overlay.AnonymousFile("gyre-output"); err != nil {
		return err
	}
	p.cmd.Stdout, p.cmd.Stderr = p.output.file, p.output.file
	*p.asserts = output{}
	if p.needsStdin {
		readEnd, writeEnd, err := overlay.StdinPipe()
		if err != nil {
			return err
		}
		defer readEnd.Close()
		p.cmd.Stdin, p.stdin = readEnd, writeEnd
	}
	p.sharedMem.Attach(p.cmd, p.config) // passes the seed and the other settings of the run

	// The program can read os.Args[0], so that must not depend on where Gyre runs. Name the executable through an
	// inherited descriptor of its directory. Scenarios saved by an earlier release keep the name that they ran with.
	if !p.world.plan.IsFromEarlierRelease() {
		dir, err := p.host.openProgramDir(p.cmd.Path)
		if err != nil {
			return err
		}
		defer dir.Close()
		p.inheritFile(dir, programDirFD)
		p.cmd.Args[0] = fmt.Sprintf("/proc/self/fd/%d/%s", programDirFD, filepath.Base(p.cmd.Path))
	}
	if p.world.plan.Programs.HasSDK { // Some program uses the Antithesis SDK, which writes its assertions to a file.
		if p.asserts.file, err = overlay.AnonymousFile("gyre-assertions"); err != nil {
			return err
		}
		p.inheritFile(p.asserts.file, assertion.OutputFD)
	}
	p.sendMachineSettings()
	return errors.Join(p.control.Start(p.cmd, now, skew), p.control.SetTimeout(stepTimeout))
}

// sendMachineSettings passes the settings of the machine to the program: ephemeral ports, disk journaling and disk
// faults.
func (p *process) sendMachineSettings() {
	p.control.SetNativeChildren(p.host.hasNativeChildren())
	p.control.SkipPorts(p.host.machine.portOffset)
	if p.disk != nil {
		p.control.WatchFiles()
	}
	p.sendDiskFaults()
}

// sendDiskFaults tells the program the current faults and sync delay of its disk.
func (p *process) sendDiskFaults() {
	home := p.host.machine
	p.control.SetDiskFaults(home.faults, time.Duration(home.syncDelay)*time.Microsecond)
}

// inheritFile makes the program inherit file as descriptor at, which must be higher than all that were assigned
// before.
func (p *process) inheritFile(file *os.File, at int) {
	const standard = 3
	p.cmd.ExtraFiles = append(p.cmd.ExtraFiles, make([]*os.File, at-standard-len(p.cmd.ExtraFiles))...)
	p.cmd.ExtraFiles = append(p.cmd.ExtraFiles, file)
}

// hostDir is the path by which a program refers to its host's directory.
const hostDir = "/proc/self/cwd"

// environment returns the fixed environment of a simulated program.
func environment(host string, hosts []string) []string {
	return []string{
		"PATH=/usr/local/bin:/usr/bin:/bin", "PWD=" + hostDir, "HOME=" + hostDir, "TMPDIR=" + hostDir, "TZ=UTC", "LANG=C",
		"USER=gyre", "GOTRACEBACK=all",
		"GODEBUG=netdns=go,madvdontneed=0", // the last saves page faults
		"GYRE_HOST=" + host, "GYRE_HOSTS=" + strings.Join(hosts, " "),
	}
}
