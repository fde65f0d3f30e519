package server

import (
	"slices"
	"strconv"
	"syscall"

	"gyre/internal/install"
)

const redisSocket = "redis.sock"

var redis = Kind{
	Name: "Redis", Port: 6379,
	programs: []string{"redis-server", "valkey-server"},
	packages: map[string]install.Package{
		"redis-server":  {Debian: "redis-server", Fedora: "valkey-compat-redis", Conda: "redis-server"},
		"valkey-server": {Debian: "valkey-server", Fedora: "valkey", Conda: "valkey-server"},
	},
	socket: redisSocket, portFlags: []string{"--port"},
	stopSignal: syscall.SIGTERM,
	// The library keeps Redis from using the counter of an x86 processor, but cannot do that for others.
	cycleCounters: []string{"ARM CNTVCT"},

	// A configuration file must be the first argument. The allocator's thread would spin on a clock that stands still.
	arguments: func(user []string) []string {
		return slices.Concat(user, []string{
			"--port", "0", "--unixsocket", runDir + "/" + redisSocket, "--daemonize", "no", "--jemalloc-bg-thread", "no",
		})
	},
	keepAlive: redisKeepAlive,
	// Redis listens before it loads its files, but it does not block until it has loaded them.
	isReady: (*Server).acceptsConnection,
}

// redisKeepAlive derives the options from the setting tcp-keepalive, as anetKeepAlive does in Redis's anet.c.
func redisKeepAlive(user []string) keepAlive {
	seconds := 300
	for i := 1; i < len(user); i++ {
		if user[i-1] == "--tcp-keepalive" {
			seconds, _ = strconv.Atoi(user[i]) // Redis rejects any other text.
		}
	}
	return keepAlive{enabled: flag(seconds != 0), idle: int32(seconds), interval: int32(max(1, seconds/3)), probes: 3}
}
