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
	maxContentDepth  = 10_000
	maxContentValues = 1_000_000
)

// An incomparableError says why a value cannot be compared by its content. A contentHasher panics with it.
type incomparableError string

func (e incomparableError) Error() string { return string(e) }

// tryHashing calls f, and returns the incomparableError with which that panics, if it does.
func tryHashing(f func()) (err error) {
	defer func() {
		if v := recover(); v != nil {
			if _, ok := v.(incomparableError); !ok {
				panic(v)
			}
			err = v.(error)
		}
	}()
	f()
	return nil
}

// A contentHasher hashes all that can be reached from a value, including unexported fields. No address and no order of
// a map affects the hash. NaN equals NaN, and a nil map or slice equals an empty one.
type contentHasher struct {
	values   int  // hashed so far
	size     int  // the elements and entries among them
	isWanted bool // texts count too, and so does the identity of a function or a channel

	distances distances // nil unless the value has a cycle
	distance  int       // of the part that is being hashed
}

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
	case depth > maxTreeDepth && h.distances == nil, depth > maxContentDepth:
		panic(incomparableError(fmt.Sprintf("it is over %d levels deep", maxContentDepth)))
	case kind == reflect.Struct && v.Type() == timeType: // Its location has a cache.
		t, _ := reflect.TypeAssert[time.Time](exported(v))
		sum = combine(uint64(t.Unix()), uint64(t.Nanosecond()))
	case kind == reflect.Struct:
		for i := range v.NumField() {
			sum = combine(sum, h.hash(v.Field(i), depth))
		}
	case h.distance == beyond && kind != reflect.Interface:
	case kind == reflect.Slice, kind == reflect.Array:
		h.size += v.Len()
		for i := range v.Len() {
			sum = combine(sum, h.hash(v.Index(i), depth))
		}
	case v.IsNil():
	case kind == reflect.Map:
		outer := h.enter(v)
		if h.distance != beyond {
			h.size += v.Len()
			sum, _ = h.hashMap(v, depth, nil)
		}
		h.distance = outer
	case kind == reflect.Pointer && !isOfSimulator(v):
		outer := h.enter(v)
		sum = fold(1, h.hash(v.Elem(), depth))
		h.distance = outer
	case kind == reflect.Interface:
		v = dynamicValue(v)
		sum = combine(hashString(v.Type().String()), h.hash(v, depth))
	case h.isWanted:
		sum = uint64(v.Pointer())
	default: // A function or a channel has no content.
		sum = 1
	}
	if h.isWanted && v.Type() != timeType && hasText(v) {
		sum = combine(sum, hashString(printed(v)))
	}
	if h.values > maxContentValues {
		panic(incomparableError(fmt.Sprintf("it contains over %d values", maxContentValues)))
	}
	return sum
}

// hasText reports whether package fmt prints v by one of its methods.
func hasText(v reflect.Value) bool {
	if !v.IsValid() || v.Kind() == reflect.Interface || v.Type().NumMethod() == 0 {
		return false
	}
	switch exported(v).Interface().(type) {
	case fmt.Stringer, error, fmt.Formatter:
		return true
	}
	return false
}

func printed(v reflect.Value) string { return fmt.Sprint(exported(v).Interface()) }

// isOfSimulator reports whether v points to a Bed or a Process, which change with every event.
func isOfSimulator(v reflect.Value) bool {
	t := v.Type()
	return t.NumMethod() > 0 && t.Elem().PkgPath() == simulatorType.PkgPath() && t.Implements(simulatorType)
}

type simulator interface{ isSimulator() }

func (*Bed[M]) isSimulator()     {}
func (*Process[M]) isSimulator() {}

var simulatorType = reflect.TypeFor[simulator]()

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
