package net

// gyreInterfaces returns a simulated host's network interfaces, lo and eth0, or only the one with the given index
// if that is not 0.
func gyreInterfaces(index int) ([]Interface, error) {
	all := []Interface{
		{Index: 1, MTU: 65536, Name: "lo", Flags: FlagUp | FlagLoopback | FlagRunning},
		{Index: 2, MTU: 1500, Name: "eth0", Flags: FlagUp | FlagBroadcast | FlagRunning,
			HardwareAddr: HardwareAddr{2, 0, 10, 0, byte(gyreNet.self >> 8), byte(gyreNet.self)}},
	}
	if index == 0 {
		return all, nil
	}
	if index > len(all) {
		return nil, nil
	}
	return all[index-1:][:1], nil
}

// gyreInterfaceAddrs returns the addresses of an interface, or of all.
func gyreInterfaceAddrs(of *Interface) ([]Addr, error) {
	all := []Addr{
		&IPNet{IP: IPv4(127, 0, 0, 1), Mask: CIDRMask(8, 32)},
		&IPNet{IP: gyreHostIP(gyreNet.self), Mask: CIDRMask(8, 32)},
	}
	if of == nil {
		return all, nil
	}
	return all[of.Index-1:][:1], nil
}
