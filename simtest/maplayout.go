package simtest

import (
	"reflect"
	"unsafe"
)

// Package reflect can only iterate over a map, which takes about 20 times as long as to compare its memory. So this
// file mirrors the declarations of internal/runtime/maps and internal/abi. It only reads, and only if knowsMapLayout.

type runtimeMap struct {
	_      uint64  // used
	_      uintptr // seed
	dirPtr unsafe.Pointer
	dirLen int // 0 if dirPtr points to a single group
}

type runtimeTable struct {
	_          [3]uint16 // used, capacity, growthLeft
	_          uint8     // localDepth
	_          int       // index
	groups     unsafe.Pointer
	lengthMask uint64
}

type runtimeMapType struct {
	_                                        [2]uintptr // the rest of the blank fields is abi.Type
	_                                        [2]uint32
	_                                        [2]uintptr
	_                                        [2]int32
	_                                        [4]uintptr // Key, Elem, Group, Hasher
	groupSize                                uintptr
	keysOff, keyStride, elemsOff, elemStride uintptr
}

const (
	slotsPerGroup = 8
	ctrlEmpty     = 0x80 // This bit is also set for a deleted slot.
	maxInlineSize = 128  // A slot has a pointer to a larger key or element.
)

func layoutOf(t reflect.Type) *runtimeMapType {
	return (*runtimeMapType)(reflect.ValueOf(t).UnsafePointer())
}

// tablesOf returns the directory of the map v. A table may have several entries in a row.
func tablesOf(v reflect.Value) []*runtimeTable {
	m := (*runtimeMap)(v.UnsafePointer())
	if !knowsMapLayout || m == nil || m.dirLen == 0 {
		return nil
	}
	return unsafe.Slice((**runtimeTable)(m.dirPtr), m.dirLen)
}

func mapHeader(v reflect.Value) []byte { return memory(v.UnsafePointer(), unsafe.Sizeof(runtimeMap{})) }

// appendMapTables appends the memory that leads from the header of the map v to its groups.
func appendMapTables(blocks [][]byte, v reflect.Value) [][]byte {
	tables := tablesOf(v)
	for i, t := range tables {
		blocks = append(blocks,
			memory(unsafe.Pointer(&tables[i]), unsafe.Sizeof(t)), memory(unsafe.Pointer(t), unsafe.Sizeof(*t)))
	}
	return blocks
}

// appendMapGroups appends the memory that has the entries of the map v.
func appendMapGroups(blocks [][]byte, v reflect.Value) [][]byte {
	if !knowsMapLayout || v.IsNil() {
		return blocks
	}
	size, tables := layoutOf(v.Type()).groupSize, tablesOf(v)
	if tables == nil {
		return append(blocks, memory((*runtimeMap)(v.UnsafePointer()).dirPtr, size))
	}
	for i, t := range tables {
		if i == 0 || t != tables[i-1] {
			blocks = append(blocks, memory(t.groups, size*uintptr(t.lengthMask+1)))
		}
	}
	return blocks
}

// visitMapSlots calls visit for each key and element of the map v, or for the pointer to it that its slot has.
func visitMapSlots(v reflect.Value, visit func(reflect.Value)) {
	inSlot := func(t reflect.Type) reflect.Type {
		if t.Size() > maxInlineSize {
			return reflect.PointerTo(t)
		}
		return t
	}
	layout, key, element := layoutOf(v.Type()), inSlot(v.Type().Key()), inSlot(v.Type().Elem())
	visitAt := func(t reflect.Type, group []byte, offset uintptr) {
		if t.Size() > 0 && !isNumeric(t.Kind()) {
			visit(reflect.NewAt(t, unsafe.Pointer(&group[offset])).Elem())
		}
	}
	for _, groups := range appendMapGroups(nil, v) {
		for ; len(groups) > 0; groups = groups[layout.groupSize:] {
			control := *(*uint64)(unsafe.Pointer(&groups[0]))
			for i := range uintptr(slotsPerGroup) {
				if control>>(8*i)&ctrlEmpty == 0 {
					visitAt(key, groups, layout.keysOff+i*layout.keyStride)
					visitAt(element, groups, layout.elemsOff+i*layout.elemStride)
				}
			}
		}
	}
}
