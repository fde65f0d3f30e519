package sandbox

import (
	"os"
	"slices"
	"strconv"
	"strings"
)

// FailedConnections returns how often a process in the sandbox has so far addressed a host or a port that is not there.
// The kernel counts that, so it includes child processes and C code. Outside the sandbox it returns 0.
func FailedConnections() uint64 {
	if !Inside() {
		return 0
	}
	ipv4, _ := os.ReadFile("/proc/self/net/snmp") // Without the counters, there is no such evidence.
	ipv6, _ := os.ReadFile("/proc/self/net/snmp6")
	return countFailures(string(ipv4) + string(ipv6))
}

var failureCounters = []string{"OutNoRoutes", "AttemptFails", "NoPorts", "Ip6OutNoRoutes", "Udp6NoPorts"}

// countFailures adds up the failureCounters. A line has a name and its value, or follows the line with its names.
func countFailures(snmp string) (sum uint64) {
	var names []string
	for line := range strings.Lines(snmp) {
		fields := strings.Fields(line)
		if len(fields) == 2 {
			names, fields = fields[:1], fields[1:]
		}
		for i, field := range fields[:min(len(fields), len(names))] {
			if n, err := strconv.ParseUint(field, 10, 64); err == nil && slices.Contains(failureCounters, names[i]) {
				sum += n
			}
		}
		names = fields
	}
	return sum
}
