package typecheck

import "go/types"

// A Container is a type that has an element type: an array, a channel, a map, a pointer or a slice.
type Container interface{ Elem() types.Type }

var _ = []Container{
	(*types.Array)(nil), (*types.Chan)(nil), (*types.Map)(nil), (*types.Pointer)(nil), (*types.Slice)(nil),
}
