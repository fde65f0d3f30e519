package simtest

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"testing"

	"gyre/sim"
)

type snapshotRow struct {
	name  string
	tags  []string
	extra any
	next  *snapshotRow
	parts map[int]int
}

// A snapshotCase builds a value. It returns a function that reads the value, and one that edits a part of it in place.
type snapshotCase func() (read func() any, edit func(part, content int))

func mapCase[K comparable, V any](key func(int) K, element func(int) V, view func(map[K]V) any) snapshotCase {
	return func() (func() any, func(int, int)) {
		m := map[K]V{}
		return func() any { return view(m) }, func(part, content int) {
			if content == 0 {
				delete(m, key(part))
			} else {
				m[key(part)] = element(content)
			}
		}
	}
}

func rowsCase(edit func(row *snapshotRow, content int)) snapshotCase {
	return func() (func() any, func(int, int)) {
		rows := map[int]*snapshotRow{}
		return func() any { return rows }, func(part, content int) {
			if rows[part] == nil {
				rows[part] = &snapshotRow{tags: []string{""}, extra: new(int), parts: map[int]int{}}
				rows[part].next = &snapshotRow{}
			}
			edit(rows[part], content)
		}
	}
}

func snapshotCases() map[string]snapshotCase {
	number, text := func(n int) int { return n }, func(n int) string { return fmt.Sprint("name-", n) }
	return map[string]snapshotCase{
		"numbers": mapCase(number, number, func(m map[int]int) any { return m }),
		"strings": mapCase(text, text, func(m map[string]string) any { return m }),
		"a clone": mapCase(text, number, func(m map[string]int) any { return maps.Clone(m) }),
		"a set":   mapCase(text, func(int) struct{} { return struct{}{} }, func(m map[string]struct{}) any { return m }),
		"a field": mapCase(number, text, func(m map[int]string) any { return struct{ rows map[int]string }{m} }),
		"a list":  mapCase(number, number, func(m map[int]int) any { return slices.Sorted(maps.Keys(m)) }),
		"large elements": mapCase(number, func(n int) [20]int { return [20]int{19: n} },
			func(m map[int][20]int) any { return m }),
		"through a pointer":    rowsCase(func(r *snapshotRow, n int) { r.next.name = text(n) }),
		"through a slice":      rowsCase(func(r *snapshotRow, n int) { r.tags[0] = text(n) }),
		"through an interface": rowsCase(func(r *snapshotRow, n int) { *r.extra.(*int) = n }),
		"through a map":        rowsCase(func(r *snapshotRow, n int) { r.parts[n] ^= 1 }),
		"through a cycle":      rowsCase(func(r *snapshotRow, n int) { r.next.next, r.next.name = r, text(n) }),
	}
}

func TestSnapshotMissesNoChange(t *testing.T) {
	for name, build := range snapshotCases() {
		rng, matches := sim.Seed(1).Stream(name), 0
		read, edit := build()
		var quick, plain keyTree
		for step := range 240 {
			parts := []int{6, 60, 1100}[step/80] // A map has one group, one table, and several.
			if step%80 == 0 {
				for part := range parts {
					edit(part, 1)
				}
			} else if step%4 == 0 {
				edit(int(rng.Below(uint64(parts))), int(rng.Below(3)))
			}
			if step%100 == 0 {
				runtime.GC()
			}
			quick.update(read())
			if !quick.isHashed {
				matches++
			}
			if step%4 == 0 {
				plain.snapshot = snapshot{}
				plain.update(read())
			}
			if quick.root.hash != plain.root.hash {
				t.Fatalf("%s: the snapshot has missed the change of step %d", name, step)
			}
		}
		if matches < 100 { // This also fails with a release of Go whose maps maplayout.go has not been compared with.
			t.Errorf("%s: only %d reads did without a hash", name, matches)
		}
	}
}

// A dial has a text that depends on more than its content.
type dial struct {
	_    [smallValues]int // It is too large to be hashed each time.
	read func() string
}

func (d *dial) String() string { return d.read() }

func TestSnapshotMissesNoTextOfWhatIsWanted(t *testing.T) {
	text := "a"
	d := &dial{read: func() string { return text }}
	for _, value := range []any{d, []*dial{d}} {
		wanted := keyTree{isWanted: true}
		wanted.update(value)
		before := wanted.root.hash
		text += "a"
		wanted.update(value)
		if wanted.root.hash == before {
			t.Errorf("the text of a %T has changed unnoticed", value)
		}
	}
}
