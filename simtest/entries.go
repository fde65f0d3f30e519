package simtest

import (
	"cmp"
	"reflect"
	"slices"
)

// A mapEntry is a copy of an entry of a map, with the hashes of its key and its value.
type mapEntry struct {
	id, hash     uint64
	label, value reflect.Value
}

// An entryFilter selects entries by the hashes of their keys and values. A nil filter selects none.
type entryFilter func(id, hash uint64) bool

// hashMap returns the hash of a map, and the entries that keep selects. It runs after every event, and reflection makes
// it three times as slow, so the commonest types do without.
func (h *contentHasher) hashMap(v reflect.Value, depth int, keep entryFilter) (sum uint64, kept []mapEntry) {
	v = exported(v)
	switch m := v.Interface().(type) {
	case map[string]string:
		return hashPlainMap(h, m, hashString, hashString, keep)
	case map[string]int:
		return hashPlainMap(h, m, hashString, hashInt, keep)
	case map[string]int64:
		return hashPlainMap(h, m, hashString, hashInt, keep)
	case map[string]bool:
		return hashPlainMap(h, m, hashString, hashBool, keep)
	case map[int]string:
		return hashPlainMap(h, m, hashInt, hashString, keep)
	case map[int]int:
		return hashPlainMap(h, m, hashInt, hashInt, keep)
	case map[int]bool:
		return hashPlainMap(h, m, hashInt, hashBool, keep)
	case map[int64]int64:
		return hashPlainMap(h, m, hashInt, hashInt, keep)
	}
	label, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
	kind := label.Kind()
	mayBeEqual := keep != nil && kind != reflect.String && kind > reflect.Uintptr // Such keys need IDs first.
	for entries := v.MapRange(); entries.Next(); {
		label.SetIterKey(entries)
		value.SetIterValue(entries)
		id, hash := h.hash(label, depth), h.hash(value, depth)
		sum += combine(id, hash)
		if mayBeEqual || keep != nil && keep(id, hash) {
			kept = append(kept, mapEntry{id, hash, shallowCopy(label), shallowCopy(value)})
		}
	}
	if mayBeEqual {
		kept = filter(identify(kept), func(e mapEntry) bool { return keep(e.id, e.hash) })
	}
	return sum, kept
}

// identify gives the entries distinct IDs, although their keys may have the same content. A key that is a pointer may
// change in place, so it is known by its text if it has one.
func identify(entries []mapEntry) []mapEntry {
	for i, e := range entries {
		if e.label.Kind() == reflect.Pointer && hasText(e.label) {
			entries[i].id = hashString(printed(e.label))
		}
	}
	slices.SortFunc(entries, func(a, b mapEntry) int {
		return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(a.hash, b.hash))
	})
	earlier := map[uint64]uint64{}
	for i, e := range entries {
		if n := earlier[e.id]; n > 0 {
			entries[i].id = combine(e.id, n)
		}
		earlier[e.id]++
	}
	return entries
}

func hashPlainMap[K comparable, V any](
	h *contentHasher, m map[K]V, hashKey func(K) uint64, hashValue func(V) uint64, keep entryFilter,
) (sum uint64, kept []mapEntry) {
	h.values += 2 * len(m)
	for label, value := range m {
		id, hash := hashKey(label), hashValue(value)
		sum += combine(id, hash)
		if keep != nil && keep(id, hash) {
			kept = append(kept, mapEntry{id, hash, reflect.ValueOf(label), reflect.ValueOf(value)})
		}
	}
	return sum, kept
}
