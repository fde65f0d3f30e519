package program

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
)

// folderAt is the descriptor of the folder that has the program. os.Args[0] leads through it: so it leads to the
// program from everywhere, and is the same on every machine.
const folderAt = 30

// start starts the program.
func (p *process) start(now time.Time, skew time.Duration) error {
	var err error
	if p.board, err = overlay.NewBoard(); err != nil {
		return err
	}
	if p.joins {
		return p.join(now, skew)
	}
	if p.wire, err = overlay.NewWire(); err != nil {
		return err
	}
	*p.output = output{}
	if p.output.file, err = overlay.Memory("gyre-output"); err != nil {
		return err
	}
	p.cmd.Stdout, p.cmd.Stderr = p.output.file, p.output.file
	*p.asserts = output{}
	if p.types {
		input, typed, err := overlay.Typed()
		if err != nil {
			return err
		}
		defer input.Close()
		p.cmd.Stdin, p.typed = input, typed
	}
	p.board.Give(p.cmd, p.order)
	if !p.world.plan.former() {
		folder, err := os.Open(filepath.Dir(p.cmd.Path))
		if err != nil {
			return err
		}
		defer folder.Close()
		p.give(folder, folderAt)
		p.cmd.Args[0] = fmt.Sprintf("/proc/self/fd/%d/%s", folderAt, filepath.Base(p.cmd.Path))
	}
	if p.world.plan.sdk {
		if p.asserts.file, err = overlay.Memory("gyre-assertions"); err != nil {
			return err
		}
		p.give(p.asserts.file, assertsFrom)
	}
	p.suit()
	return errors.Join(p.wire.Start(p.cmd, now, skew), p.wire.Patience(patience))
}

// suit prepares the wire for the program's host.
func (p *process) suit() {
	p.wire.SkipPorts(p.host.home.skips)
	if p.disk != nil {
		p.wire.WatchFiles()
	}
	p.fit()
}

// fit tells the program what its disk is like.
func (p *process) fit() {
	home := p.host.home
	p.wire.Disk(home.faults, time.Duration(home.slow)*time.Microsecond)
}

// give lets the program start with a file at a descriptor, which is above those that it has so far.
func (p *process) give(file *os.File, at int) {
	const standard = 3
	p.cmd.ExtraFiles = append(p.cmd.ExtraFiles, make([]*os.File, at-standard-len(p.cmd.ExtraFiles))...)
	p.cmd.ExtraFiles = append(p.cmd.ExtraFiles, file)
}

// here is the folder of a host. Its real path differs from run to run.
const here = "/proc/self/cwd"

// environment is what a played program finds.
func environment(host string, hosts []string) []string {
	return []string{
		"PATH=/usr/local/bin:/usr/bin:/bin", "PWD=" + here, "HOME=" + here, "TMPDIR=" + here, "TZ=UTC", "LANG=C",
		"USER=gyre", "GOTRACEBACK=all",
		"GODEBUG=netdns=go,madvdontneed=0", // the last saves page faults
		"GYRE_HOST=" + host, "GYRE_HOSTS=" + strings.Join(hosts, " "),
	}
}
