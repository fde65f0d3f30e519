// Package server runs the real Postgres or Redis as a host of a simulation.
//
// The server is an ordinary native process, confined to its host's file system, and listens only on a Unix socket. A
// Server speaks the protocol of simulated programs in its place: it relays each simulated connection to that socket,
// waits in real time until all of the server's processes are blocked, and returns what they have answered. The network
// and its faults are therefore simulated, and the server's work takes no virtual time.
//
// The server's disk is real. Its clocks, its timers and the order in which its processes run are simulated by a library
// that is preloaded into it; see preload.go and schedule.go.
package server

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"gyre/internal/install"
)

// A Kind is a server program that Gyre knows how to start.
type Kind struct {
	Name string
	Port uint16 // the simulated port on which it listens

	programs   []string                   // the names of its executable
	elsewhere  []string                   // patterns of the directories outside the PATH where distributions put it
	packages   map[string]install.Package // by the name of the executable
	socket     string                     // the name of its Unix socket in runDir
	portFlags  []string                   // the arguments that would change its port
	stopSignal syscall.Signal

	// HasSessions says that it serves clients concurrently, in transactions. Otherwise it runs one command at a time, and
	// each is committed when it is answered.
	HasSessions bool
	// cycleCounters are texts that only an executable contains whose timers count the processor's cycles.
	cycleCounters []string

	// arguments returns the server's command line, given the user's.
	arguments func(user []string) []string
	// keepAlive returns what it would set on a TCP connection, given the user's arguments. What the library sees it set
	// takes precedence, but not all servers set these options on a Unix socket.
	keepAlive func(user []string) keepAlive
	// prepare readies the host's working directory, which is at home, for a start. It may be nil.
	prepare func(ctx context.Context, cmd *exec.Cmd, home string, schema []Script) error
	// isReady reports whether the server answers requests.
	isReady func(s *Server) bool
}

// keepAlive has the options of a connection, laid out as in _preload/shared.h and in a SetKeepAlive record.
type keepAlive struct {
	enabled        int32
	idle, interval int32 // in seconds
	probes         int32
	userTimeout    int32 // in milliseconds
}

var kinds = []*Kind{&postgres, &redis}

// KindOf returns the kind of server that a program of this name is, or nil.
func KindOf(program string) *Kind {
	for _, k := range kinds {
		if slices.Contains(k.programs, filepath.Base(program)) {
			return k
		}
	}
	return nil
}

// Locate returns the path of the installed executable with the given name. Of several versions outside the PATH it
// takes the newest. The error says how to install the server.
func (k *Kind) Locate(program string) (string, error) {
	if path, err := exec.LookPath(program); err == nil {
		return filepath.Abs(path)
	}
	for _, pattern := range k.elsewhere {
		if found, _ := filepath.Glob(filepath.Join(pattern, program)); len(found) > 0 {
			return slices.MaxFunc(found, compareVersions), nil
		}
	}
	p := k.packages[program]
	p.Container = "install the package there, since Gyre starts the server"
	return "", fmt.Errorf("%s is not installed: there is no %s in the PATH.\nTo install it:%s",
		k.Name, program, p.Advice())
}

// compareVersions orders paths that differ in a major version, which may be as old as 9.6.
func compareVersions(a, b string) int {
	majorA, _, _ := strings.Cut(a, ".")
	majorB, _, _ := strings.Cut(b, ".")
	if len(majorA) != len(majorB) {
		return len(majorA) - len(majorB)
	}
	return strings.Compare(a, b)
}

// CheckArguments returns an error if the user's arguments would make the server listen on another port.
func (k *Kind) CheckArguments(args []string) error {
	for _, arg := range args {
		if flag, _, _ := strings.Cut(arg, "="); slices.Contains(k.portFlags, flag) {
			return fmt.Errorf("%s listens on port %d of its own host: leave out %s", k.Name, k.Port, arg)
		}
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
