package build

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"gyre/internal/cli"
	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// A nativeBinary is a test binary as plain go test builds it: without the overlay, and with cgo if that is
// available. It is built on first use.
type nativeBinary struct {
	build sync.Once
	file  string
	err   error
	ctx   context.Context // its end stops the build
}

// Native returns the path of a test binary that behaves as under plain go test. On first use it builds one without
// Gyre's patches to the standard library.
//
// In offline mode there is no sandbox, and only those patches keep a test from the network. So there it returns the
// patched binary instead, which behaves like the plain one when it runs in real time, except that by default it is
// built without cgo.
func (p *Package) Native() (string, error) {
	if sandbox.Offline() {
		if dependency := p.CgoDependency(); dependency != "" {
			return "", fmt.Errorf("it builds %s with cgo, and needs --network without a sandbox", dependency)
		}
		return p.Binary, nil
	}
	o := &p.native
	o.build.Do(func() {
		o.file = p.Binary + ".ordinary"
		args := []string{"test", "-c", "-vet=off", "-o", o.file}
		c := gocmd.New(o.ctx, "", slices.Concat(args, overlay.WithoutDebugInfo(p.Flags), p.Flags, p.Args)...)
		c.SysProcAttr = OwnProcessGroup()
		cli.WaitForOutput(c.Cmd, func() error {
			KillProcessGroup(c.Process.Pid)
			return c.Process.Kill() // Windows has no groups.
		})
		if _, err := c.Output(); err != nil {
			o.err = fmt.Errorf("go test cannot build it: %s", source.FirstError(err.Error()))
		}
	})
	return o.file, o.err
}

// UseNative makes file the binary that behaves as under plain go test, or err the reason why there is none.
func (p *Package) UseNative(file string, err error) {
	p.native.build.Do(func() {})
	p.native.file, p.native.err = file, err
}

// CgoDependency returns a dependency that go test builds with cgo and Gyre builds without, or "" if there is none.
// Such a package can explain why a test fails only under Gyre.
func (p *Package) CgoDependency() string {
	const format = "{{if not .Standard}}{{if .CgoFiles}}{{.ImportPath}}{{end}}{{end}}"
	if os.Getenv("CGO_ENABLED") != "" || p.DetectsRaces() || p.Tool.Cgo {
		return ""
	}
	args := slices.Concat([]string{"list", "-test", "-deps", "-f", format}, p.Flags, p.Args)
	out, _ := gocmd.New(context.Background(), "", args...).Output() // after an error there is no hint to give
	first, _, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	return first
}
