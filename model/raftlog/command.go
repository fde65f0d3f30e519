package raftlog

import (
	"encoding/binary"
	"math"

	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/sim"
)

// proposal identifies who proposed a command: the node, its incarnation (life) and the ticket. The proposer uses
// it to recognise its own command when the entry is applied.
type proposal struct {
	node      sim.NodeID
	bootCount uint32
	ticket    Ticket
}

// withGens is the first number of a command that has generations. Other commands begin with the id of a node, which is
// smaller.
const withGens = 1 << 32

// ifAbsent is the bit for Entry.IfAbsent in the number that has Entry.N.
const ifAbsent = 1 << 16

// withUpdate is the bit in that number which says that Entry.Update follows it.
const withUpdate = 1 << 17

// encodeCommand serializes a command and its proposer as the data of a log entry. Generations are optional, and
// come first, after the marker withGens.
func encodeCommand(p proposal, e *model.Entry) []byte {
	b := make([]byte, 0, 32+8*len(e.Terms)+6*len(e.Gens)) // The capacity is only an estimate.
	// Generations are the fencing tokens that only the reference algorithm uses.
	if e.Gen != 0 || len(e.Gens) > 0 {
		b = binary.AppendUvarint(b, withGens)
		b = binary.AppendUvarint(b, e.Gen)
		b = binary.AppendUvarint(b, uint64(len(e.Gens)))
		for _, g := range e.Gens {
			b = binary.AppendUvarint(b, g)
		}
	}
	b = binary.AppendUvarint(b, uint64(uint32(p.node)))
	b = binary.AppendUvarint(b, uint64(p.bootCount))
	b = binary.AppendUvarint(b, uint64(p.ticket))
	b = append(b, byte(e.Verb), byte(e.Origin))
	index := uint64(e.N)
	if e.IfAbsent {
		index |= ifAbsent
	}
	if e.Update.Fields != 0 {
		b = binary.AppendUvarint(b, index|withUpdate)
		b = binary.AppendUvarint(b, e.Update.Pack())
	} else {
		b = binary.AppendUvarint(b, index)
	}
	b = binary.AppendUvarint(b, uint64(e.Service))
	b = binary.AppendUvarint(b, uint64(uint32(e.Router)))
	b = binary.AppendUvarint(b, uint64(uint32(e.Source)))
	b = binary.AppendUvarint(b, uint64(e.Term))
	b = binary.AppendUvarint(b, uint64(len(e.Terms)))
	for _, t := range e.Terms {
		b = binary.BigEndian.AppendUint64(b, uint64(t))
	}
	return b
}

// decodeCommand is the inverse of encodeCommand. ok is false if b is malformed.
func decodeCommand(b []byte) (p proposal, e *model.Entry, ok bool) {
	r := decoder{rest: b, ok: true}
	e = &model.Entry{}
	// The first number is the proposer's node id, or the marker withGens, after which optional generations come first.
	// The argument of readUvarint is the largest valid value.
	node := r.readUvarint(withGens)
	if node == withGens {
		r.readGenerations(e)
		node = r.readUvarint(math.MaxUint32)
	}
	p.node = sim.NodeID(node)
	p.bootCount = uint32(r.readUvarint(math.MaxUint32))
	p.ticket = Ticket(r.readUvarint(math.MaxUint64))
	e.Verb = model.Verb(r.readByte())
	e.Origin = model.Origin(r.readByte())
	index := r.readUvarint(withUpdate | ifAbsent | math.MaxUint16)
	e.N, e.IfAbsent = uint16(index), index&ifAbsent != 0
	if index&withUpdate != 0 {
		r.readUpdate(e)
	}
	e.Service = model.ServiceID(r.readUvarint(math.MaxUint16))
	e.Router = sim.NodeID(r.readUvarint(math.MaxUint32))
	e.Source = sim.NodeID(r.readUvarint(math.MaxUint32))
	e.Term = model.TermID(r.readUvarint(math.MaxUint64))
	// The rest is a list of n terminator ids of 8 bytes each.
	n := r.readUvarint(uint64(len(r.rest)) / 8)
	if !r.ok || uint64(len(r.rest)) != 8*n {
		return proposal{}, nil, false
	}
	if n > 0 {
		e.Terms = make([]model.TermID, n)
		for i := range e.Terms {
			e.Terms[i] = model.TermID(binary.BigEndian.Uint64(r.rest[8*i:]))
		}
	}
	return p, e, true
}

// readGenerations reads the generations of a command that has withGens. There must be at least one.
func (r *decoder) readGenerations(e *model.Entry) {
	e.Gen = r.readUvarint(math.MaxUint64)
	n := r.readUvarint(uint64(len(r.rest)))
	if n > 0 {
		e.Gens = make([]uint64, n)
	}
	for i := range e.Gens {
		e.Gens[i] = r.readUvarint(math.MaxUint64)
	}
	r.ok = r.ok && (e.Gen != 0 || n > 0)
}

// readUpdate reads the update of a command that has withUpdate. It must set a field.
func (r *decoder) readUpdate(e *model.Entry) {
	u, ok := attr.Unpack(r.readUvarint(math.MaxUint64))
	e.Update, r.ok = u, r.ok && ok && u.Fields != 0
}

// decoder consumes values from the front of rest. After the first invalid value ok is false, and all reads return 0.
type decoder struct {
	rest []byte
	ok   bool
}

func (r *decoder) readUvarint(limit uint64) uint64 {
	v, n := binary.Uvarint(r.rest)
	if !r.ok || n <= 0 || v > limit {
		r.ok = false
		return 0
	}
	r.rest = r.rest[n:]
	return v
}

func (r *decoder) readByte() byte {
	if !r.ok || len(r.rest) == 0 {
		r.ok = false
		return 0
	}
	v := r.rest[0]
	r.rest = r.rest[1:]
	return v
}
