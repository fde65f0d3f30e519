// Package bykey finds the terminators that a registry has for one key, without a walk over all of them.
package bykey

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
)

// A Lister is a registry that can visit those of its Entries that have one key, in any order.
type Lister interface {
	EntriesOf(key core.Key, visit func(id model.TermID, key core.Key, state model.State))
}

// An Index groups the terminators of a registry by their keys. Few runs need one, so it is built on its first use.
type Index[T comparable] struct{ groups map[core.Key][]T }

// Add records that t has entered the registry.
func (x *Index[T]) Add(key core.Key, t T) {
	if x.groups != nil {
		x.groups[key] = append(x.groups[key], t)
	}
}

// Remove records that t has left the registry.
func (x *Index[T]) Remove(key core.Key, t T) {
	if i := slices.Index(x.groups[key], t); i >= 0 {
		x.groups[key] = slices.Delete(x.groups[key], i, i+1)
	}
}

// Of returns the terminators with a key. all has every terminator of the registry.
func (x *Index[T]) Of(key core.Key, all []T, keyOf func(T) core.Key) []T {
	if x.groups == nil {
		x.groups = map[core.Key][]T{}
		for _, t := range all {
			x.Add(keyOf(t), t)
		}
	}
	return x.groups[key]
}
