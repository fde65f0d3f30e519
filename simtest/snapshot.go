package simtest

import (
	"bytes"
	"reflect"
	"unsafe"
)

// A Stable value is read after every event, since a loop may undo a change in its very next step. Most events change
// nothing, and to compare the memory of a large value with a copy shows that about 50 times as fast as to hash it.

// A snapshot is a copy of all memory that the content of a value depends on. Equal memory means equal content. The
// reverse does not hold, so only the hash can say that a value has changed.
type snapshot struct {
	typ    reflect.Type // of the value; nil if there is no copy
	root   []byte       // see rootBlocks
	blocks [][]byte     // the other memory itself
	copies []byte       // of the blocks, one after another

	// The copies hide their pointers from the garbage collector, which must not reuse those addresses.
	strings []string
	values  []reflect.Value

	hits, misses, pause int // of this copy; a new one is made after pause misses
	scratch             [][]byte
}

// longestSnapshotPause is the number of reads between two snapshots of a value that is different each time.
const longestSnapshotPause = 255

// matches reports whether value is certain to have the content that it had at the latest call of renew.
func (s *snapshot) matches(value any) bool {
	if s.typ == nil || s.typ != reflect.TypeOf(value) {
		return false
	}
	s.scratch = rootBlocks(s.scratch[:0], addressable(value))
	if !equalBlocks(s.scratch, s.root) || !equalBlocks(s.blocks, s.copies) {
		return false
	}
	s.hits++
	return true
}

func equalBlocks(blocks [][]byte, copies []byte) bool {
	for _, block := range blocks {
		if !bytes.HasPrefix(copies, block) {
			return false
		}
		copies = copies[len(block):]
	}
	return len(copies) == 0
}

// renew is called after value has been hashed. It copies the value, unless the latest copies were of no use. If
// textsCount is set, it refuses a value with a String method, whose result may depend on anything.
func (s *snapshot) renew(value any, textsCount bool) {
	if s.hits > 0 {
		s.pause = 0
	}
	s.typ, s.hits = nil, 0
	s.misses++
	if s.misses <= s.pause {
		return
	}
	*s = snapshot{
		root: s.root[:0], copies: s.copies[:0], scratch: s.scratch, pause: min(2*s.pause+1, longestSnapshotPause),
	}
	v, w := addressable(value), snapshotWalk{snapshot: s, textsCount: textsCount, seen: map[reference]bool{}}
	w.visitRoot(v)
	if w.isRefused {
		return
	}
	for _, block := range rootBlocks(nil, v) {
		s.root = append(s.root, block...)
	}
	for _, block := range s.blocks {
		s.copies = append(s.copies, block...)
	}
	s.typ = v.Type()
}

// addressable returns a value such that its fields are addressable.
func addressable(value any) reflect.Value {
	v := reflect.ValueOf(value)
	if v.Kind() == reflect.Struct || v.Kind() == reflect.Array {
		return shallowCopy(v)
	}
	return v
}

// rootBlocks appends the memory of the outermost part of v. Its address does not matter, so a check may return a clone.
func rootBlocks(blocks [][]byte, v reflect.Value) [][]byte {
	switch v.Kind() {
	case reflect.Map:
		return appendMapGroups(blocks, v)
	case reflect.Slice:
		return append(blocks, memory(v.UnsafePointer(), uintptr(v.Len())*v.Type().Elem().Size()))
	case reflect.Pointer:
		return append(blocks, memory(v.UnsafePointer(), v.Type().Elem().Size()))
	}
	return append(blocks, memory(v.Addr().UnsafePointer(), v.Type().Size()))
}

func memory(address unsafe.Pointer, size uintptr) []byte {
	if address == nil {
		return nil
	}
	return unsafe.Slice((*byte)(address), size)
}

// A snapshotWalk collects the memory that a value refers to.
type snapshotWalk struct {
	*snapshot
	textsCount, isRefused bool
	seen                  map[reference]bool
}

func (w *snapshotWalk) visitRoot(v reflect.Value) {
	w.isRefused = w.textsCount && hasText(v)
	switch kind := v.Kind(); {
	case kind == reflect.Slice && v.Type().Elem().Size() == 0: // Its memory does not show its length.
		w.isRefused = true
	case kind == reflect.Map, kind == reflect.Slice, kind == reflect.Array, kind == reflect.Struct:
		w.visitParts(v)
	case kind == reflect.Pointer && !v.IsNil() && !isOfSimulator(v):
		w.visit(v.Elem())
	default:
		w.isRefused = true
	}
}

// visit adds all that v refers to. The memory of v itself has been added.
func (w *snapshotWalk) visit(v reflect.Value) {
	switch kind := v.Kind(); {
	case w.isRefused, isNumeric(kind), kind == reflect.Struct && v.Type() == timeType:
	case kind == reflect.String:
		w.strings = append(w.strings, v.String())
	case w.textsCount && hasText(v):
		w.isRefused = true
	case kind == reflect.Struct, kind == reflect.Array:
		w.visitParts(v)
	case v.IsNil():
	case kind == reflect.Slice:
		w.blocks = rootBlocks(w.blocks, v)
		w.visitParts(v)
	case kind == reflect.Interface: // What an interface holds never changes.
		w.values = append(w.values, v.Elem())
		w.visit(dynamicValue(v))
	case kind == reflect.Map, kind == reflect.Pointer && !isOfSimulator(v):
		w.visitTarget(v)
	default:
		w.values = append(w.values, shallowCopy(exported(v)))
	}
}

// visitTarget adds what a pointer or a map refers to, once.
func (w *snapshotWalk) visitTarget(v reflect.Value) {
	ref := reference{v.UnsafePointer(), v.Type()}
	if w.seen[ref] {
		return
	}
	w.seen[ref], w.blocks = true, rootBlocks(w.blocks, v)
	if v.Kind() == reflect.Pointer {
		w.visit(v.Elem())
		return
	}
	w.blocks = append(w.blocks, mapHeader(v))
	w.blocks = appendMapTables(w.blocks, v)
	w.visitParts(v)
}

func (w *snapshotWalk) visitParts(v reflect.Value) {
	switch t := v.Type(); {
	case t.Kind() == reflect.Struct:
		for i := range v.NumField() {
			w.visit(v.Field(i))
		}
	case t.Kind() == reflect.Map && !knowsMapLayout:
		w.isRefused = true
	case t.Kind() == reflect.Map:
		if !isNumeric(t.Key().Kind()) || !isNumeric(t.Elem().Kind()) {
			visitMapSlots(v, w.visit)
		}
	case !isNumeric(t.Elem().Kind()):
		for i := range v.Len() {
			w.visit(v.Index(i))
		}
	}
}

// isNumeric reports whether a kind is a number or a bool.
func isNumeric(kind reflect.Kind) bool { return kind <= reflect.Complex128 }
