package model

import (
	"cmp"
	"fmt"
	"strings"

	"gyre/internal/zitibase/facts"
	"gyre/sim"
)

// APISessionTimeout is how long the API session of a program lasts after it was last used (controller/config/config.go,
// DefaultEdgeSessionTimeout).
const APISessionTimeout = 30 * sim.Minute

// ClientKind is a family of OpenZiti SDKs. Each has rules of its own for what it does when it loses a router.
type ClientKind uint8

// Kinds of clients.
const (
	GoClient  ClientKind = iota // sdk-golang, ziti tunnel, zrok
	CClient                     // ziti-sdk-c, and what is built on it: ziti-edge-tunnel, the desktop clients, Python
	JVMClient                   // ziti-sdk-jvm
)

// Client is the SDK that a program hosts with. The zero value is the newest sdk-golang.
type Client struct {
	Name     string // as the user has written it
	Kind     ClientKind
	Tunneler bool     // it follows its services: a changed one is hosted anew, and one that is back is hosted again
	faults   Switches // see Switches

	Program, Version string // as package facts knows them
	Max              int    // at how many routers it hosts, unless the application says otherwise
	oneRouter        bool   // the application cannot say otherwise
}

// MaxRouters returns at how many routers the client hosts if the application asks for wanted, or with 0 for nothing.
func (c Client) MaxRouters(wanted int) int {
	if c.oneRouter {
		return 1
	}
	return cmp.Or(wanted, c.Max)
}

// Switches returns the faults of the client.
func (c Client) Switches() Switches { return c.faults }

// SetSwitches gives the client exactly these faults.
func (c *Client) SetSwitches(faults Switches) { c.faults = faults }

// clientName is a name by which a scenario can choose a client.
type clientName struct {
	name     string
	kind     ClientKind
	tunneler bool
}

func clientNames() []clientName {
	return []clientName{
		{"go", GoClient, false}, {"c", CClient, false}, {"jvm", JVMClient, false},
		{"sdk-golang", GoClient, false}, {"ziti-tunnel", GoClient, true}, {"zrok", GoClient, false},
		{"ziti-sdk-c", CClient, false}, {"ziti-edge-tunnel", CClient, true}, {"ziti-sdk-py", CClient, false},
		{"ziti-sdk-jvm", JVMClient, false},
	}
}

// ClientPrograms returns the full names of the clients, as package facts knows them.
func ClientPrograms() (programs []string) {
	for _, c := range clientNames() {
		if c.name == c.program() {
			programs = append(programs, c.name)
		}
	}
	return programs
}

// program returns the full name.
func (c clientName) program() string {
	if facts.Read(c.name).Newest != "" {
		return c.name
	}
	return [...]string{GoClient: "sdk-golang", CClient: "ziti-sdk-c", JVMClient: "ziti-sdk-jvm"}[c.kind]
}

// MaxTerminators is at how many routers a program hosts by default (DefaultListenOptions in ziti/options.go of
// sdk-golang, DEFAULT_MAX_BINDINGS in library/bind.c of ziti-sdk-c).
const MaxTerminators = 3

// defaultMaxRouters returns at how many routers a version hosts. ziti-sdk-jvm binds on one channel
// (ZitiServerSocketChannel.kt). zrok leaves the option out, which means one; it used to ask for 64
// (endpoints/proxy/backend.go).
func (c clientName) defaultMaxRouters(version string) int {
	switch many := facts.Of("zrok-many-routers"); {
	case many.HasProgram(c.name, version):
		return 64
	case c.name == "zrok", c.kind == JVMClient:
		return 1
	}
	return MaxTerminators
}

// hostsAtOneRouter reports whether a program has a C SDK from before library/bind.c. A listener was then a single
// connection, and there was no option max_connections (ziti_bind in library/connect.c).
func hostsAtOneRouter(program, version string) bool {
	fact := facts.Of("c-one-router")
	return fact.HasProgram(program, version)
}

// ParseClient parses the name of a client, as in go, sdk-golang-1.2.7 or ziti-edge-tunnel-1.5.0, and returns it
// with the known bugs and defaults of that version. Without a version it is the newest stable one.
func ParseClient(text string) (Client, error) {
	var names []string
	for _, known := range clientNames() {
		names = append(names, known.name)
		rest, hasName := strings.CutPrefix(text, known.name)
		versionText, hasVersion := strings.CutPrefix(rest, "-")
		if !hasName || rest != "" && !hasVersion {
			continue // The text is neither "name" nor "name-version".
		}

		found := Client{Name: text, Kind: known.kind, Tunneler: known.tunneler, Program: known.program()}
		version := facts.Read(found.Program).Stable // the default: the program's latest stable version
		if hasVersion {
			version = strings.TrimPrefix(versionText, "v")
			if facts.Numbers(version) == nil {
				return found, fmt.Errorf("%s: %q is no version (write %s-1.2.7)", text, versionText, known.name)
			}
		}
		found.Version = version
		found.SetSwitches(faultsOf(found.Program, version))
		found.Max = known.defaultMaxRouters(version)
		if known.kind == CClient && hostsAtOneRouter(found.Program, version) {
			found.Max, found.oneRouter = 1, true
		}
		return found, nil
	}
	return Client{}, fmt.Errorf("unknown client %q (have %s, each with or without a version, as in sdk-golang-1.2.7)",
		text, strings.Join(names, ", "))
}

// faultsOf returns the set of known bugs of a version of a client program: its own, and those of the SDK that it is
// built with.
func faultsOf(name, version string) Switches {
	var faults Switches
	all := facts.All()
	versions := map[string]string{name: version}
	// Looking the SDK up for each bug, as Fact.HasProgram does, would take as long as a small run.
	if sdk, built := facts.SDKOf(name, version); sdk != "" {
		versions[sdk] = built
	}
	// Package facts says which versions have a bug, under the same ID as the catalogue.
	for _, row := range SwitchTable(ClientBug) {
		for i := range all {
			if f := &all[i]; f.ID == row.Name && versions[f.In] != "" && f.Has(versions[f.In]) {
				faults = faults.With(row.Switch)
			}
		}
	}
	return faults
}
