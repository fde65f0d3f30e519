// Package attr has the attributes of a terminator that its host may change while the row exists: the cost, the
// precedence and the peer data.
//
// Every terminator begins with the zero Values. Those add nothing to a message, a record or a fingerprint, so a run in
// which no host changes anything does not depend on this package.
package attr

import (
	"fmt"
	"strings"

	"gyre/sim"
)

// Precedence ranks the terminators of a service before their costs do.
type Precedence uint8

// Precedences.
const (
	Default  Precedence = iota
	Required            // calls go to no other terminator while there is such a one
	Failed              // calls go to it only if there is no other
)

func (p Precedence) String() string { return [...]string{"default", "required", "failed"}[p] }

// Values are the attributes of one terminator. A pointer to them is the body of a request to create it.
type Values struct {
	Cost       uint16
	Precedence Precedence
	Key        uint32 // stands for the peer data: the public key with which clients encrypt their calls
}

// Fields is a set of the fields of Values.
type Fields uint8

// The fields.
const (
	CostField Fields = 1 << iota
	PrecedenceField
	KeyField

	// CostAndPrecedence are the fields that a request to update a terminator can have in OpenZiti.
	CostAndPrecedence = CostField | PrecedenceField
	AllFields         = CostField | PrecedenceField | KeyField
)

// Update sets some fields of a terminator. A pointer to it is the body of a request to update the terminator.
type Update struct {
	Fields Fields
	To     Values // zero in the other fields
}

// Only returns the update that sets the given fields to those of v.
func (v Values) Only(fields Fields) Update { return Update{fields, Values{}.With(Update{fields, v})} }

// With returns the values after an update.
func (v Values) With(u Update) Values {
	if u.Fields&CostField != 0 {
		v.Cost = u.To.Cost
	}
	if u.Fields&PrecedenceField != 0 {
		v.Precedence = u.To.Precedence
	}
	if u.Fields&KeyField != 0 {
		v.Key = u.To.Key
	}
	return v
}

// Diff returns the fields in which v and w differ.
func (v Values) Diff(w Values) (fields Fields) {
	for f := CostField; f <= KeyField; f <<= 1 {
		if v.Only(f) != w.Only(f) {
			fields |= f
		}
	}
	return fields
}

// Body returns the body of a message that carries v, which is nil for the zero values.
func (v Values) Body() sim.Canonical {
	if v == (Values{}) {
		return nil
	}
	return &v
}

// Of returns the values that Body has made a body of. It returns the zero values for any other body.
func Of(body sim.Canonical) Values {
	if v, ok := body.(*Values); ok {
		return *v
	}
	return Values{}
}

// UpdateOf returns the update in the body of a message, which must have one.
func UpdateOf(body sim.Canonical) Update {
	u, ok := body.(*Update)
	sim.Assert(ok, "the message has no update")
	return *u
}

// Pack returns the update as one number, which is 0 for the zero Update.
func (u Update) Pack() uint64 {
	return uint64(u.To.Key)<<21 | uint64(u.To.Cost)<<5 | uint64(u.To.Precedence)<<3 | uint64(u.Fields)
}

// Unpack is the inverse of Pack. ok is false if no update has this number.
func Unpack(n uint64) (u Update, ok bool) {
	u = Update{Fields(n) & AllFields, Values{uint16(n >> 5), Precedence(n >> 3 & 3), uint32(n >> 21)}}
	return u, u.To.Precedence <= Failed && u.To.Only(u.Fields).Pack() == n
}

// String returns the fields that are set, as in "cost=5 precedence=failed".
func (u Update) String() string {
	var words []string
	if u.Fields&CostField != 0 {
		words = append(words, fmt.Sprint("cost=", u.To.Cost))
	}
	if u.Fields&PrecedenceField != 0 {
		words = append(words, fmt.Sprint("precedence=", u.To.Precedence))
	}
	if u.Fields&KeyField != 0 {
		words = append(words, fmt.Sprint("key=", u.To.Key))
	}
	return strings.Join(words, " ")
}

// Canon implements sim.Canonical. It writes nothing for the zero Update.
func (u Update) Canon(c *sim.Canon) {
	switch {
	case u.Fields == 0:
	case c.Rendering():
		c.Str("", u.String())
	default:
		c.Int("", int64(u.Pack()))
	}
}

// Canon implements sim.Canonical. It writes the fields that are not zero.
func (v Values) Canon(c *sim.Canon) {
	if v != (Values{}) { // Every fingerprint asks this of every row.
		v.Changed().Canon(c)
	}
}

// Changed returns the update that turns the zero values into v.
func (v Values) Changed() Update { return Update{v.Diff(Values{}), v} }
