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

// A reader hashes all memory that a process can reach. A step depends on nothing else, so processes with equal memory
// go on equally. The canonical state of a node would not do: it leaves out numbers of requests, which decide what
// happens when answers change places.
type reader struct {
	sum    uint64
	path   []reflect.Value // pointers that lead to the present value
	fields map[reflect.Type][]int
}

// shared are the types that a process points to, and that are not its own.
var shared = []reflect.Type{
	reflect.TypeFor[*model.Config](), reflect.TypeFor[*model.Params](), reflect.TypeFor[*model.Names](),
	reflect.TypeFor[*sim.Outbox[model.Msg]](),
}

// idle reports whether a field has no effect on a run.
func idle(f reflect.StructField) bool {
	return slices.Contains(shared, f.Type) ||
		f.Name == "randomizedElectionTimeout" || // of etcd's raft, whose clock package raftlog replaces
		f.Name == "sizeCache" || strings.HasPrefix(f.Type.PkgPath(), "google.golang.org/protobuf/")
}

func (r *reader) hash(process any) uint64 {
	r.sum = 0
	r.read(reflect.ValueOf(process))
	return r.sum
}

func (r *reader) add(v uint64) {
	hi, lo := bits.Mul64(r.sum^0xa0761d6478bd642f, v^0xe7037ed1a0b428db)
	r.sum = hi ^ lo ^ bits.RotateLeft64(r.sum, 29)
}

func (r *reader) read(v reflect.Value) {
	switch v.Kind() {
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		r.add(uint64(v.Int()))
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		r.add(v.Uint())
	case reflect.Float32, reflect.Float64:
		r.add(math.Float64bits(v.Float()))
	case reflect.String:
		r.add(sim.HashString(v.String()))
	case reflect.Struct:
		if v.IsZero() { // as most places of tables are
			r.add(0)
			return
		}
		for _, i := range r.fieldsOf(v.Type()) {
			r.read(v.Field(i))
		}
	case reflect.Array, reflect.Slice:
		r.add(uint64(v.Len()))
		for i := range v.Len() {
			r.read(v.Index(i))
		}
	case reflect.Map:
		before, entries := r.sum, uint64(0)
		for it := v.MapRange(); it.Next(); r.sum = before {
			r.read(it.Key())
			r.read(it.Value())
			entries += r.sum
		}
		r.add(entries)
	default:
		r.follow(v)
	}
}

// follow reads a value that is either nothing or something.
func (r *reader) follow(v reflect.Value) {
	if v.IsZero() {
		r.add(0)
		return
	}
	switch v.Kind() {
	case reflect.Bool:
		r.add(1)
	case reflect.Func: // what it has captured cannot be read; comparisons of runs would show if that mattered
		r.add(uint64(v.Pointer()))
	case reflect.Interface:
		r.add(sim.HashString(v.Elem().Type().String()))
		r.read(v.Elem())
	case reflect.Pointer:
		back := slices.IndexFunc(r.path, func(p reflect.Value) bool {
			return p.Pointer() == v.Pointer() && p.Type() == v.Type()
		})
		r.add(uint64(back + 2))
		if back < 0 {
			r.path = append(r.path, v)
			r.read(v.Elem())
			r.path = r.path[:len(r.path)-1]
		}
	default:
		sim.Fail("a process has a %s, which cannot be compared", v.Type())
	}
}

func (r *reader) fieldsOf(t reflect.Type) []int {
	list, ok := r.fields[t]
	if !ok {
		for i := range t.NumField() {
			if !idle(t.Field(i)) {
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
