package exhaust

import (
	"math"
	"math/bits"
	"reflect"
	"slices"
	"strings"

	"gyre/model"
	"gyre/sim"
)

// A memoryHasher hashes all memory reachable from a process. A step depends on nothing else, so processes with
// equal memory behave equally. A node's canonical state is not enough: it omits request numbers, which matter when
// replies are reordered.
type memoryHasher struct {
	sum    uint64
	words  uint64          // that have gone into sum
	path   []reflect.Value // the pointers that lead to the current value, to detect cycles
	fields map[reflect.Type][]int
}

// sharedTypes are types that a process points to but does not own.
var sharedTypes = []reflect.Type{
	reflect.TypeFor[*model.Config](), reflect.TypeFor[*model.Params](), reflect.TypeFor[*model.Names](),
	reflect.TypeFor[*sim.Outbox[model.Msg]](),
}

// ignoredField reports whether a field cannot affect a run and is excluded from the hash.
func ignoredField(f reflect.StructField) bool {
	return slices.Contains(sharedTypes, f.Type) ||
		f.Name == "randomizedElectionTimeout" || // of etcd's raft, whose clock package raftlog replaces
		f.Name == "sizeCache" || strings.HasPrefix(f.Type.PkgPath(), "google.golang.org/protobuf/")
}

func (r *memoryHasher) hash(process any) uint64 {
	r.sum, r.words = 0, 0
	r.hashValue(reflect.ValueOf(process))
	return r.sum
}

func (r *memoryHasher) mix(v uint64) {
	r.words++
	hi, lo := bits.Mul64(r.sum^0xa0761d6478bd642f, v^0xe7037ed1a0b428db)
	r.sum = hi ^ lo ^ bits.RotateLeft64(r.sum, 29)
}

// hashValue mixes v and everything reachable from it into the hash. Map entries are hashed separately and summed,
// so the iteration order does not matter.
func (r *memoryHasher) hashValue(v reflect.Value) {
	switch v.Kind() {
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		r.mix(uint64(v.Int()))
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		r.mix(v.Uint())
	case reflect.Float32, reflect.Float64:
		r.mix(math.Float64bits(v.Float()))
	case reflect.String:
		r.mix(sim.HashString(v.String()))
	case reflect.Struct:
		if v.IsZero() { // fast path: most slots of tables are empty
			r.mix(0)
			return
		}
		for _, i := range r.fieldsOf(v.Type()) {
			r.hashValue(v.Field(i))
		}
	case reflect.Array, reflect.Slice:
		r.mix(uint64(v.Len()))
		for i := range v.Len() {
			r.hashValue(v.Index(i))
		}
	case reflect.Map:
		before, sumOfEntries := r.sum, uint64(0)
		for it := v.MapRange(); it.Next(); {
			r.hashValue(it.Key())
			r.hashValue(it.Value())
			sumOfEntries += r.sum
			r.sum = before // Each entry starts from the same hash.
		}
		r.mix(sumOfEntries)
	default:
		r.hashOptional(v)
	}
}

// hashOptional hashes a bool, func, interface or pointer. A pointer back into the current path is hashed by its
// depth, so cycles terminate and data addresses do not affect the result.
func (r *memoryHasher) hashOptional(v reflect.Value) {
	if v.IsZero() {
		r.mix(0)
		return
	}
	switch v.Kind() {
	case reflect.Bool:
		r.mix(1)
	case reflect.Func: // what it has captured cannot be read; comparisons of runs would show if that mattered
		r.mix(uint64(v.Pointer()))
	case reflect.Interface:
		r.mix(sim.HashString(v.Elem().Type().String()))
		r.hashValue(v.Elem())
	case reflect.Pointer:
		depth := slices.IndexFunc(r.path, func(p reflect.Value) bool {
			return p.Pointer() == v.Pointer() && p.Type() == v.Type()
		})
		r.mix(uint64(depth + 2)) // 0 is nil, 1 a pointer not on the path, 2 and more a depth on the path
		if depth < 0 {
			r.path = append(r.path, v)
			r.hashValue(v.Elem())
			r.path = r.path[:len(r.path)-1]
		}
	default:
		sim.Fail("a process has a %s, which cannot be compared", v.Type())
	}
}

// fieldsOf returns the indexes of the fields of the struct type t that are hashed. The result is cached.
func (r *memoryHasher) fieldsOf(t reflect.Type) []int {
	list, ok := r.fields[t]
	if !ok {
		for i := range t.NumField() {
			if !ignoredField(t.Field(i)) {
				list = append(list, i)
			}
		}
		if r.fields == nil {
			r.fields = map[reflect.Type][]int{}
		}
		r.fields[t] = list
	}
	return list
}
