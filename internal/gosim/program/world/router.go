package world

import (
	"encoding/binary"
	"net/netip"
	"slices"

	"gyre/internal/gosim/overlay"
)

// A Router has names and IPv4 addresses besides those of the hosts. Its methods get the name of the host that asks. If
// they report false, the name or address counts as a feature that is not simulated.
type Router interface {
	// Resolve returns the addresses of a name in lower case. If there are none, the name does not exist.
	Resolve(from, name string) (addresses []netip.Addr, known bool)
	// Route returns the host and port to which a TCP connection leads. If the host is "", the connection is refused.
	Route(from string, to netip.AddrPort) (host string, port uint16, known bool)
}

// askRouter returns the answer to a query of the kind overlay.Resolve or overlay.Route.
func (p *process) askRouter(kind overlay.Kind, arg uint64, body []byte) uint64 {
	const unknown, noMore = 0, 1
	router := p.world.extension
	if router == nil {
		return unknown
	}
	from := p.host.machine
	if kind == overlay.Resolve {
		addresses, known := router.Resolve(from.name, string(body))
		switch {
		case !known:
			return unknown
		case arg >= uint64(len(addresses)):
			return noMore
		}
		return uint64(binary.BigEndian.Uint32(addresses[arg].AsSlice()))
	}

	ip := netip.AddrFrom4([4]byte{byte(arg >> 40), byte(arg >> 32), byte(arg >> 24), byte(arg >> 16)})
	host, port, known := router.Route(from.name, netip.AddrPortFrom(ip, uint16(arg)))
	switch {
	case !known:
		return unknown
	case host == "":
		// Nobody listens on port 0. The refusal then takes a round trip, so a client that retries at once lets time pass.
		return uint64(from.number) << 16
	}
	return uint64(slices.Index(p.world.plan.Cast(), host)+1)<<16 | uint64(port)
}
