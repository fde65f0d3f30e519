package world_test

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// tableRouter is an extension with the domain svc and the network 10.96.0.0/16. It collects what the programs print.
type tableRouter struct {
	world.Control
	lines []string
}

func (*tableRouter) Resolve(from, name string) ([]netip.Addr, bool) {
	if from == "c" && name == "db.svc" {
		return []netip.Addr{netip.MustParseAddr("10.96.0.1"), netip.MustParseAddr("10.96.0.2")}, true
	}
	return nil, strings.HasSuffix(name, ".svc")
}

func (*tableRouter) Route(_ string, to netip.AddrPort) (string, uint16, bool) {
	if to.String() == "10.96.0.2:80" {
		return "db", 7000, true
	}
	return "", 0, netip.MustParsePrefix("10.96.0.0/16").Contains(to.Addr())
}

func (*tableRouter) Boot(world.Machine) ([]string, error)               { return nil, nil }
func (*tableRouter) Launch(world.Machine, string) (world.Launch, error) { return world.Launch{}, nil }
func (*tableRouter) WritableDirs() []string                             { return nil }
func (*tableRouter) Direct(*harness.Directive) string                   { return "" }

func (r *tableRouter) Translate(_ scenario.Group, line string) (string, bool, error) {
	r.lines = append(r.lines, line)
	return line, true, nil
}

func (r *tableRouter) Finish(sim.Time) error {
	_, err := r.Timeline.Advance(programtest.TimeOf("20s"), r.Judge.Running)
	return err
}

func TestRouterOwnsFurtherNamesAndAddresses(t *testing.T) {
	dir := programtest.Toy(t)
	for address, want := range map[string]struct{ line, missing string }{
		"DB.svc.:80":   {"answer v", ""}, // its first address refuses
		"10.96.0.2:80": {"answer v", ""},
		"10.96.0.2:81": {"no answer: dial tcp 10.96.0.2:81: connect: connection refused", ""},
		"gone.svc:80":  {"no answer: dial tcp: lookup gone.svc: no such host", ""},
		"other:80":     {"no answer: dial tcp: lookup other: no such host", "the host other"},
		"10.97.0.2:80": {"no answer: dial tcp 10.97.0.2:80: gyre does not simulate the address 10.97.0.2:80", "10.97.0.2"},
	} {
		p, err := scenario.ParseIn(dir, "a.txt",
			"host db runs ./toy serve\nclient c at 1s runs ./toy ask "+address+" put k v\nsettle 20s\n")
		if err != nil {
			t.Fatal(err)
		}
		router := &tableRouter{}
		o, err := world.Run(t.Context(), p, func(c world.Control) (world.Extension, error) {
			router.Control = c
			return router, nil
		})
		if err != nil {
			t.Fatal(err)
		}
		missing := strings.Join(o.Missing, "\n")
		if !slices.Contains(router.lines, want.line) || (missing == "") != (want.missing == "") ||
			!strings.Contains(missing, want.missing) {
			t.Errorf("%s: the programs print %q and miss %q, want %+v", address, router.lines, missing, want)
		}
	}
}
