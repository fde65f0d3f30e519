package model

import (
	"fmt"
	"strconv"

	"gyre/sim"
)

// Classes of the ids in this model, for sim.Canon.
const (
	ClassService sim.Class = iota + 1
	ClassTerm
	ClassToken
)

// ServiceID numbers the services of a scenario from 1.
type ServiceID uint16

// TermID identifies a terminator. OpenZiti's ids are random UUIDs that the router chooses. Here an id has the router,
// the life of its process and a serial number, so that traces are readable.
type TermID uint64

// NewTermID returns the id of the serial-th terminator, from 1, in a life of a router.
func NewTermID(router sim.NodeID, life uint32, serial uint32) TermID {
	return TermID(uint64(router)<<48 | uint64(life&0xffff)<<32 | uint64(serial))
}

// Router returns the router that made the id.
func (t TermID) Router() sim.NodeID { return sim.NodeID(t >> 48) }

// StableID returns the id that the reference uses for a terminator in every life of the router. It has service and
// index in place of the serial number: 30002 is index 2 of the third service.
func StableID(router sim.NodeID, service ServiceID, index uint16) TermID {
	return NewTermID(router, 1, uint32(service)*10000+uint32(index))
}

// fallbackSerial is set in the serial numbers of fallback ids.
const fallbackSerial = 1 << 30

// AsFallback marks an id as one that a router with the fix for S36 has made because it could not use the StableID.
func (t TermID) AsFallback() TermID { return t | fallbackSerial }

// NewGeneration returns the serial-th generation, from 1, in a life of a router. Generations grow from life to life.
func NewGeneration(life uint32, serial uint32) uint64 { return uint64(life)<<32 | uint64(serial) }

// IdealTerm returns the id that the algorithm ideal uses for a terminator.
func IdealTerm(router sim.NodeID, service ServiceID, index uint16) TermID {
	return NewTermID(router, 1, uint32(service)<<16|uint32(index))
}

// Token identifies an edge session. It has the controller that issued it, the life of its process and a serial number.
type Token uint64

// NewToken returns the serial-th token, from 1, in a life of a controller.
func NewToken(issuer sim.NodeID, life uint32, serial uint32) Token {
	return Token(uint64(issuer)<<48 | uint64(life&0xffff)<<32 | uint64(serial))
}

// Issuer returns the controller that issued the token.
func (t Token) Issuer() sim.NodeID { return sim.NodeID(t >> 48) }

// Names has the names of nodes and services by id. Index 0 is unused.
type Names struct {
	Nodes    []string
	Services []string
}

// Name implements sim.Namer. A terminator is printed as rtr1#3, or rtr1.2#3 in the router's second life, or rtr1#s3 if
// an SDK hosts it, or rtr1#f3 if that is a fallback id. A token is printed as ctl1$3.
func (n *Names) Name(class sim.Class, id uint64) string {
	switch class {
	case sim.Nodes:
		return nameOrNumber(n.Nodes, id, "node")
	case ClassService:
		return nameOrNumber(n.Services, id, "service")
	case ClassTerm:
		return n.formatSerial(id, "#")
	case ClassToken:
		return n.formatSerial(id, "$")
	default:
		return fmt.Sprintf("?%d", id)
	}
}

// formatSerial formats an id that consists of a node, a process number and a serial number, with mark before the
// serial number.
func (n *Names) formatSerial(id uint64, mark string) string {
	name := nameOrNumber(n.Nodes, id>>48, "node")
	if life := id >> 32 & 0xffff; life != 1 {
		name += "." + strconv.FormatUint(life, 10)
	}
	if id&sdkSerial != 0 {
		mark += "s"
	}
	if id&fallbackSerial != 0 {
		mark += "f"
	}
	return name + mark + strconv.FormatUint(id&(fallbackSerial-1), 10)
}

func nameOrNumber(names []string, id uint64, what string) string {
	if id < uint64(len(names)) && names[id] != "" {
		return names[id]
	}
	return what + strconv.FormatUint(id, 10)
}
