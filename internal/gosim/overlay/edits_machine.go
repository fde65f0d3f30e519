package overlay

// machineEdits give the standard library the same answers on every machine, in runs with the mode FixedMachine. Their
// tests are in ../program/world.
var machineEdits = []edit{
	{"runtime/debug.go", "NumCPU", "", "if gyreHasFixedMachine() { return gyreFixedCPUs() };"},

	// Package net still probes the kernel, for the sockets outside a bubble. That takes the same steps for any answer.
	{"net/ipsock.go", "supportsIPv4", "return ipStackCaps.ipv4Enabled", supported},
	{"net/ipsock.go", "supportsIPv6", "return ipStackCaps.ipv6Enabled", supported},
	{"net/ipsock.go", "supportsIPv4map", "return ipStackCaps.ipv4MappedIPv6Enabled", supported},
	{"net/mptcpsock_linux.go", "supportsMultipathTCP", "return mptcpAvailable", supported},
	{"syscall/zsyscall_linux_amd64.go", "socket", "", openSocket},
	{"syscall/zsyscall_linux_arm64.go", "socket", "", openSocket},
	{"syscall/syscall_linux.go", "Syscall6", "return",
		"if trap == SYS_SETSOCKOPT && a2 == IPPROTO_IPV6 && gyreIsIPv6Substitute(a1) { r1, err = 0, 0 };"},

	{"syscall/zsyscall_linux_amd64.go", "openat", "", openTable},
	{"syscall/zsyscall_linux_arm64.go", "openat", "", openTable},
	{"syscall/zsyscall_linux_amd64.go", "fstatat", "", statTable},
	{"syscall/zsyscall_linux_arm64.go", "fstatat", "", statTable},
}

const (
	supported  = "if gyreHasFullStack() { return true };"
	openSocket = "if gyreOnFixedMachine() { return gyreOpenSocket(domain, typ, proto) };"
	openTable  = "if fd, ok, err := gyreOpenTable(path, flags); ok { return fd, err };"
	statTable  = "if ok, err := gyreStatTable(path, stat); ok { return err };"
)
