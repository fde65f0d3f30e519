//go:build linux

package syscall

import (
	"internal/strconv"
	"internal/stringslite"
	"unsafe"
)

// This file supplies fixed descriptions of the CPU, the kernel and the network, so that a program sees the same machine
// wherever it is simulated.

const gyreRelease, gyreVersion = "6.8.0-gyre", "#1 SMP PREEMPT_DYNAMIC"

// gyreFillUname overwrites the struct utsname at the given address with fixed values and the simulated host's
// name. The machine architecture stays.
//
//go:nosplit
//go:norace
func gyreFillUname(address uintptr) {
	const fieldSize = 65
	// The fields are sysname, nodename, release and version. Each is padded with NULs.
	for field, text := range [...]string{"Linux", gyreHostName, gyreRelease, gyreVersion} {
		for i := range fieldSize {
			c := byte(0)
			if i < len(text) && i < fieldSize-1 {
				c = text[i]
			}
			*(*byte)(unsafe.Pointer(address + uintptr(field*fieldSize+i))) = c
		}
	}
}

var gyreHostName = func() string {
	if !gyreWholeProgram() {
		return ""
	}
	name, _ := Getenv("GYRE_HOST")
	return name
}()

// gyreHardwareFile returns the fixed contents of a file in /proc, /sys or /etc that describes the hardware, the
// kernel or its limits. It returns "" for any other path.
func gyreHardwareFile(path string) string {
	const netDevHeader = "Inter-|   Receive                                                |  Transmit\n" +
		" face |bytes    packets errs drop fifo frame compressed multicast|" +
		"bytes    packets errs drop fifo colls carrier compressed\n"
	const zeroCounters = "       0       0    0    0    0     0          0         0 " +
		"       0       0    0    0    0     0       0          0\n"
	switch path {
	case "/proc/cpuinfo":
		return "processor\t: 0\nvendor_id\t: Gyre\ncpu family\t: 6\nmodel\t\t: 1\nmodel name\t: simulated\nstepping\t: 0\n" +
			"cpu MHz\t\t: 2000.000\ncache size\t: 1024 KB\nphysical id\t: 0\nsiblings\t: 1\ncore id\t\t: 0\ncpu cores\t: 1\n" +
			"flags\t\t: fpu\nbogomips\t: 4000.00\n\n"
	case "/sys/devices/system/cpu/online", "/sys/devices/system/cpu/possible", "/sys/devices/system/cpu/present":
		return "0\n"
	case "/proc/version":
		return "Linux version " + gyreRelease + " (gyre) " + gyreVersion + "\n"
	case "/proc/sys/kernel/ostype":
		return "Linux\n"
	case "/proc/sys/kernel/osrelease":
		return gyreRelease + "\n"
	case "/proc/sys/kernel/version":
		return gyreVersion + "\n"
	case "/proc/self/mountinfo", "/proc/1/mountinfo":
		return "21 1 8:1 / / rw,relatime - ext4 /dev/sda1 rw\n22 21 0:20 / /proc rw,relatime - proc proc rw\n"
	case "/proc/mounts", "/proc/self/mounts", "/proc/1/mounts", "/etc/mtab":
		return "/dev/sda1 / ext4 rw,relatime 0 0\nproc /proc proc rw,relatime 0 0\n"
	case "/proc/self/cgroup", "/proc/1/cgroup":
		return "0::/\n"
	case "/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory.high":
		return "max\n"
	case "/sys/fs/cgroup/cpu.max":
		return "max 100000\n"
	case "/sys/fs/cgroup/memory.current":
		return strconv.Itoa(gyreUsed<<10) + "\n"
	case "/sys/fs/cgroup/cgroup.controllers":
		return "cpu memory\n"
	case "/sys/fs/cgroup/cpu.stat":
		return "usage_usec 0\nuser_usec 0\nsystem_usec 0\nnr_periods 0\nnr_throttled 0\nthrottled_usec 0\n"
	case "/sys/fs/cgroup/memory.stat":
		return "anon " + strconv.Itoa(gyreUsed<<10) + "\nfile 0\ninactive_file 0\nactive_file 0\n"
	case "/proc/net/tcp", "/proc/self/net/tcp", "/proc/net/udp", "/proc/self/net/udp":
		return "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n"
	case "/proc/net/unix", "/proc/self/net/unix":
		return "Num       RefCount Protocol Flags    Type St Inode Path\n"
	case "/proc/sys/fs/file-nr":
		return "1024\t0\t9223372036854775807\n"
	case "/proc/self/smaps", "/proc/self/smaps_rollup":
		kB := " " + strconv.Itoa(gyreUsed) + " kB\n"
		return "00400000-7ffffffff000 ---p 00000000 00:00 0                              [rollup]\nRss:" + kB + "Pss:" + kB +
			"Private_Dirty:" + kB + "Swap: 0 kB\n"
	case "/proc/net/dev", "/proc/self/net/dev":
		return netDevHeader + "    lo:" + zeroCounters + "  eth0:" + zeroCounters
	case "/proc/net/route", "/proc/self/net/route":
		// Addresses are little-endian. The network is 10.0.0.0/8, and the gateway 10.255.255.254, which no host has.
		return "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n" +
			"eth0\t00000000\tFEFFFF0A\t0003\t0\t0\t0\t00000000\t0\t0\t0\n" +
			"eth0\t0000000A\t00000000\t0001\t0\t0\t0\t000000FF\t0\t0\t0\n"
	case "/proc/net/netstat", "/proc/self/net/netstat":
		return "TcpExt: SyncookiesSent ListenOverflows ListenDrops\nTcpExt: 0 0 0\nIpExt: InOctets OutOctets\nIpExt: 0 0\n"
	case "/proc/net/snmp", "/proc/self/net/snmp":
		return "Ip: Forwarding DefaultTTL\nIp: 2 64\nTcp: ActiveOpens PassiveOpens CurrEstab RetransSegs\nTcp: 0 0 0 0\n" +
			"Udp: InDatagrams NoPorts InErrors OutDatagrams\nUdp: 0 0 0 0\n"
	case "/proc/net/sockstat", "/proc/self/net/sockstat":
		return "sockets: used 0\nTCP: inuse 0 orphan 0 tw 0 alloc 0 mem 0\nUDP: inuse 0 mem 0\n"
	}
	return ""
}

//go:linkname gyreLegacyHost runtime.gyreLegacyHost
func gyreLegacyHost() bool

// gyreHidden reports whether path must appear not to exist, because it would expose counters of the real machine.
// Many containers lack these files too, so programs cope.
func gyreHidden(path string) bool {
	for _, prefix := range [...]string{
		"/sys/fs/cgroup/", "/sys/devices/", "/sys/class/", "/sys/block/", "/proc/net/s", "/proc/self/net/s",
		"/proc/interrupts", "/proc/softirqs", "/proc/schedstat", "/proc/zoneinfo", "/proc/buddyinfo", "/proc/slabinfo",
		"/proc/self/sched", "/proc/self/numa_maps",
	} {
		if stringslite.HasPrefix(path, prefix) {
			// Hide nothing in a program without a simulator, or when replaying a failure that an earlier release
			// saved.
			return !gyreStandalone() && !gyreLegacyHost()
		}
	}
	return false
}
