package simtest

import (
	"reflect"
	"unsafe"
)

// A value with a cycle, such as pods that point to their node, is hashed along the shortest paths only. Any other
// pointer stands for the plain fields of its target, so to point to another object is still a change.

// maxTreeDepth is the depth at which a value is taken to have a cycle.
const maxTreeDepth = 100

// beyond is the distance of what is not reached by a shortest path.
const beyond = -1

// A reference is a pointer or a map.
type reference struct {
	address unsafe.Pointer
	typ     reflect.Type
}

// distances has for each reference the number of references on the shortest path to it, including itself.
type distances map[reference]int

// enter follows the pointer or map v, and returns the previous distance.
func (h *contentHasher) enter(v reflect.Value) (outer int) {
	outer = h.distance
	if h.distances == nil || outer == beyond {
		return outer
	}
	h.distance++
	if h.distances[reference{v.UnsafePointer(), v.Type()}] != h.distance {
		h.distance = beyond
	}
	return outer
}

// distancesFrom searches breadth first, so the order of a map does not affect its result.
func distancesFrom(root reflect.Value) distances {
	all, level, values := distances{}, []reflect.Value{root}, 0
	for distance := 1; len(level) > 0; distance++ {
		var next []reflect.Value
		for i := 0; i < len(level) && values <= maxContentValues; i++ { // The hasher refuses a larger value.
			values++
			switch v := level[i]; v.Kind() {
			case reflect.Interface:
				level = append(level, v.Elem())
			case reflect.Struct:
				for j := 0; j < v.NumField() && v.Type() != timeType; j++ {
					level = append(level, v.Field(j))
				}
			case reflect.Slice, reflect.Array:
				for j := range min(v.Len(), maxContentValues-len(level)) {
					level = append(level, v.Index(j))
				}
			case reflect.Pointer, reflect.Map:
				if ref := (reference{v.UnsafePointer(), v.Type()}); !v.IsNil() && all[ref] == 0 {
					all[ref], next = distance, appendTargets(next, v)
				}
			}
		}
		level = next
	}
	return all
}

// appendTargets appends what a pointer or a map refers to.
func appendTargets(list []reflect.Value, v reflect.Value) []reflect.Value {
	if v.Kind() == reflect.Map {
		for entries := v.MapRange(); entries.Next(); {
			list = append(list, entries.Key(), entries.Value())
		}
	} else if !isOfSimulator(v) {
		list = append(list, v.Elem())
	}
	return list
}
