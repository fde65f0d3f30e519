package server

import (
	"slices"
	"syscall"
	"time"
)

const redisSocket = "redis.sock"

var redis = Kind{
	Name: "Redis", Port: 6379,
	programs: []string{"redis-server", "valkey-server"}, apt: "redis-server", conda: "redis-server",
	socket: redisSocket, portFlags: []string{"--port"},
	keepAlive:  keepAlive{300 * time.Second, 100 * time.Second, 3},
	stopSignal: syscall.SIGTERM,

	// A configuration file must be the first argument. The allocator's thread would spin on a clock that stands still.
	arguments: func(user []string) []string {
		return slices.Concat(user, []string{
			"--port", "0", "--unixsocket", runDir + "/" + redisSocket, "--daemonize", "no", "--jemalloc-bg-thread", "no",
		})
	},
	// Redis listens before it loads its files, but it does not block until it has loaded them.
	isReady: (*Server).acceptsConnection,
	// Each turn of the event loop ends the blocking commands whose time is up. Keys expire when they are accessed.
	checkTimeouts: func(s *Server) { s.acceptsConnection() },
}
