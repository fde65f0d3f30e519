package simtest

import (
	"fmt"
	"math"
	"reflect"
	"time"

	"gyre/sim"
)

// These limit what a Stable check may return.
const (
	maxContentDepth  = 100
	maxContentValues = 1_000_000
)

// An incomparableError says why a value cannot be compared by its content. A contentHasher panics with it.
type incomparableError string

func (e incomparableError) Error() string { return string(e) }

// A contentHasher hashes all that can be reached from a value, including unexported fields. No address and no order of
// a map affects the hash. NaN equals NaN, and a nil map or slice equals an empty one.
type contentHasher struct{ values int }

func hashContent(v reflect.Value) uint64 { return new(contentHasher).hash(v, 0) }

func (h *contentHasher) hash(v reflect.Value, depth int) uint64 {
	h.values++
	switch v.Kind() {
	case reflect.Invalid:
		return 0
	case reflect.Bool:
		if v.Bool() {
			return 1
		}
		return 0
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return uint64(v.Int())
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		return v.Uint()
	case reflect.Float32, reflect.Float64:
		return hashFloat(v.Float())
	case reflect.Complex64, reflect.Complex128:
		return combine(hashFloat(real(v.Complex())), hashFloat(imag(v.Complex())))
	case reflect.String:
		return sim.HashString(v.String())
	default:
		return h.hashComposite(v, depth+1)
	}
}

func (h *contentHasher) hashComposite(v reflect.Value, depth int) (sum uint64) {
	switch kind := v.Kind(); {
	case depth > maxContentDepth:
		panic(incomparableError(fmt.Sprintf("it refers to itself, or is over %d levels deep", maxContentDepth)))
	case kind == reflect.Struct && v.Type() == timeType: // Its location has a cache.
		t, _ := reflect.TypeAssert[time.Time](exported(v))
		sum = combine(uint64(t.Unix()), uint64(t.Nanosecond()))
	case kind == reflect.Struct:
		for i := range v.NumField() {
			sum = combine(sum, h.hash(v.Field(i), depth))
		}
	case kind == reflect.Slice, kind == reflect.Array:
		for i := range v.Len() {
			sum = combine(sum, h.hash(v.Index(i), depth))
		}
	case v.IsNil():
	case kind == reflect.Map:
		eachEntry(v, func(key, value reflect.Value) { sum += combine(h.hash(key, depth), h.hash(value, depth)) })
	case kind == reflect.Pointer:
		sum = combine(1, h.hash(v.Elem(), depth))
	case kind == reflect.Interface:
		v = dynamicValue(v)
		sum = combine(sim.HashString(v.Type().String()), h.hash(v, depth))
	default:
		panic(incomparableError("it contains a " + v.Type().String()))
	}
	if h.values > maxContentValues {
		panic(incomparableError(fmt.Sprintf("it contains over %d values", maxContentValues)))
	}
	return sum
}

var timeType = reflect.TypeFor[time.Time]()

func hashFloat(f float64) uint64 {
	switch {
	case f == 0:
		return 0
	case math.IsNaN(f):
		return math.MaxUint64
	}
	return math.Float64bits(f)
}

// combine hashes an ordered pair, with the constants of SplitMix64.
func combine(a, b uint64) uint64 {
	x := (a + 0x9e3779b97f4a7c15) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>30 + b) * 0x94d049bb133111eb
	x = (x ^ x>>27) * 0xbf58476d1ce4e5b9
	return x ^ x>>31
}

// eachEntry visits the entries of a map. The arguments of visit are valid only during the call.
func eachEntry(m reflect.Value, visit func(key, value reflect.Value)) {
	key, value := reflect.New(m.Type().Key()).Elem(), reflect.New(m.Type().Elem()).Elem()
	for entries := exported(m).MapRange(); entries.Next(); {
		key.SetIterKey(entries)
		value.SetIterValue(entries)
		visit(key, value)
	}
}

// exported lifts the restrictions of package reflect from an unexported field, which must be addressable.
func exported(v reflect.Value) reflect.Value {
	if v.CanInterface() {
		return v
	}
	return reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem()
}

// dynamicValue returns the value in an interface, such that its fields are addressable.
func dynamicValue(v reflect.Value) reflect.Value {
	v = exported(v).Elem()
	if v.Kind() == reflect.Struct || v.Kind() == reflect.Array {
		return shallowCopy(v)
	}
	return v
}

func shallowCopy(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// indirect follows pointers and interfaces. It returns the zero Value if one is nil.
func indirect(v reflect.Value) reflect.Value {
	switch v.Kind() {
	case reflect.Pointer:
		return indirect(v.Elem())
	case reflect.Interface:
		return indirect(dynamicValue(v))
	default:
		return v
	}
}
