package simtest

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"reflect"
	"time"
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
		return hashBool(v.Bool())
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return uint64(v.Int())
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		return v.Uint()
	case reflect.Float32, reflect.Float64:
		return hashFloat(v.Float())
	case reflect.Complex64, reflect.Complex128:
		return combine(hashFloat(real(v.Complex())), hashFloat(imag(v.Complex())))
	case reflect.String:
		return hashString(v.String())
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
		sum, _ = h.hashMap(v, depth, nil)
	case kind == reflect.Pointer:
		sum = fold(1, h.hash(v.Elem(), depth))
	case kind == reflect.Interface:
		v = dynamicValue(v)
		sum = combine(hashString(v.Type().String()), h.hash(v, depth))
	default:
		panic(incomparableError("it contains a " + v.Type().String()))
	}
	if h.values > maxContentValues {
		panic(incomparableError(fmt.Sprintf("it contains over %d values", maxContentValues)))
	}
	return sum
}

var timeType = reflect.TypeFor[time.Time]()

func hashInt[T int | int64](n T) uint64 { return uint64(n) }

func hashBool(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

// hashString takes eight bytes at a time. Unlike package maphash, it gives the same result in every process.
func hashString(s string) uint64 {
	sum, rest := uint64(len(s)), uint64(0)
	for ; len(s) >= 8; s = s[8:] {
		sum = fold(sum, binary.LittleEndian.Uint64([]byte(s[:8])))
	}
	for i := range len(s) {
		rest = rest<<8 | uint64(s[i])
	}
	return fold(sum, rest)
}

// fold is the step of wyhash. It is faster than combine, but too regular for hashes that are added up.
func fold(a, b uint64) uint64 {
	high, low := bits.Mul64(a^0xa0761d6478bd642f, b^0xe7037ed1a0b428db)
	return high ^ low
}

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
