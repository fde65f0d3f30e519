package simtest

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"gyre/internal/harness"
	"gyre/sim"
)

// A key is a place in a value: the value itself, a field, an element of a slice or an entry of a map, at any depth.
//
// A new element or entry reuses the key of the one that was removed last. So a loop that replaces an object again and
// again changes one key, even if each object has a fresh name, and to replace many objects once changes many keys.
type key struct {
	id     uint64 // the same in other runs, unless isReused
	parent *key
	// label is the name of a field, the index of an element, or the reflect.Value of the key of an entry. The root has
	// the harness.Cast of the run.
	label any

	hash     uint64       // of the content
	typ      reflect.Type // nil if the content is nil or has been removed
	entry    uint64       // the hash of the key of an entry
	seen     int          // the latest update of the parent that has found this entry
	text     *string      // nil if the content has none
	distance int          // see contentHasher
	isSet    bool
	isVacant bool
	isReused bool

	*children             // nil if the key has never had any
	history   *keyHistory // nil until the key changes
}

type children struct {
	fields, elements []*key
	entries          map[uint64]*key // by key.entry, including vacant ones
	vacant           []*key          // the latest last
	updates          int
}

// A keyTree finds the keys in which a value differs from its previous state. It keeps only hashes, so the value may be
// changed in place.
type keyTree struct {
	root       key
	value      any
	isWhole    bool // the root is the only key
	hasNoTexts bool // only the content counts
	isWanted   bool // see contentHasher

	values, size int            // see contentHasher
	distances    distances      // nil until the value has had a cycle
	entries      map[uint64]int // of what is wanted: the edits of each outermost entry that it has had, by key.entry
	snapshot     snapshot       // of a large value
	isHashed     bool           // the latest update has had to hash the value
	changed      []changedKey
	hidden       int // the changes that a text has not shown
}

type changedKey struct {
	*key
	content reflect.Value
	isAdded bool // the key is a further element or entry
}

func (t *keyTree) hashRoot(v reflect.Value) {
	h := t.hasher(0)
	hash := h.hash(v, 0)
	if t.isWanted && !v.IsNil() && hasText(v.Elem()) { // The hasher leaves out the texts of numbers and strings.
		hash = combine(hash, hashString(printed(v.Elem())))
	}
	t.root.hash, t.values, t.size = hash, h.values, h.size
}

func (t *keyTree) hasher(distance int) contentHasher {
	return contentHasher{isWanted: t.isWanted, distances: t.distances, distance: distance}
}

// hashOf returns the hash of v, which is a part of the content of k.
func (t *keyTree) hashOf(k *key, v reflect.Value) uint64 {
	h := t.hasher(k.distance)
	return h.hash(v, 0)
}

// update returns the keys that have changed, in a deterministic order. The result is valid until the next event.
func (t *keyTree) update(value any) []changedKey {
	t.value, t.changed = value, t.changed[:0]
	t.isHashed = !t.snapshot.matches(value)
	if !t.isHashed {
		return nil
	}
	v, old := reflect.ValueOf(&t.value).Elem(), t.root.hash
	if t.distances != nil || tryHashing(func() { t.hashRoot(v) }) != nil { // A cycle makes a value seem too large.
		t.distances = distancesFrom(v)
		t.hashRoot(v)
	}
	if t.root.hash != old {
		t.set(&t.root, v, t.root.hash)
	}
	if t.values > smallValues || t.snapshot.typ != nil {
		t.snapshot.renew(value, t.isWanted)
	}
	if t.isWhole && len(t.changed) > 0 {
		return []changedKey{{key: &t.root, content: t.follow(&t.root, v)}}
	}
	return t.changed
}

// work returns the time that the latest update has taken, in hashed values.
func (t *keyTree) work() uint64 {
	if t.isHashed {
		return uint64(t.values)
	}
	return uint64(t.values) / 32
}

// set records the changes of k, whose content is now v with the given hash.
func (t *keyTree) set(k *key, v reflect.Value, hash uint64) {
	before, hidden, oldType, oldText, isFirst := len(t.changed), t.hidden, k.typ, k.text, !k.isSet
	v = t.follow(k, v)
	k.hash, k.typ, k.isSet = hash, nil, true
	if v.IsValid() {
		k.typ = v.Type()
	}
	if hasKeys(v) && (k.distance != beyond || v.Kind() == reflect.Struct) {
		if k.children == nil {
			k.children = &children{entries: map[uint64]*key{}}
		}
		switch v.Kind() {
		case reflect.Struct:
			t.setFields(k, v, k.typ != oldType)
		case reflect.Map:
			t.setEntries(k, v)
		default:
			t.setElements(k, v)
		}
	}
	switch {
	case k.text != nil && oldText != nil && *k.text == *oldText && oldType != nil:
		t.changed, t.hidden = t.changed[:before], t.hidden+1
	case k.typ != oldType, len(t.changed) == before && t.hidden == hidden:
		// An object that appears is one change, whatever it contains.
		t.changed = append(t.changed[:before], changedKey{k, v, isFirst})
	}
}

// follow follows the pointers and interfaces of the content v of k, and notes its text. It returns the zero Value if
// one of them is nil.
func (t *keyTree) follow(k *key, v reflect.Value) reflect.Value {
	h := t.hasher(0)
	if k.parent != nil {
		h.distance = k.parent.distance
	}
	for k.text = nil; ; {
		if k.text == nil && !t.hasNoTexts && hasText(v) {
			k.text = new(printed(v))
		}
		switch kind := v.Kind(); {
		case kind == reflect.Interface:
			v = dynamicValue(v)
			continue
		case kind == reflect.Pointer && h.distance != beyond && !isOfSimulator(v):
			h.enter(v)
			v = v.Elem()
			continue
		case kind == reflect.Map:
			h.enter(v)
		}
		k.distance = h.distance
		return v
	}
}

func hasKeys(v reflect.Value) bool {
	kind := v.Kind()
	return kind == reflect.Map || kind == reflect.Slice || kind == reflect.Array ||
		kind == reflect.Struct && v.Type() != timeType
}

func (t *keyTree) setFields(k *key, v reflect.Value, isNew bool) {
	for i := range v.NumField() {
		if i == len(k.fields) {
			k.fields = append(k.fields, &key{id: combine(k.id, uint64(i)), parent: k})
		}
		field, hash := k.fields[i], t.hashOf(k, v.Field(i))
		if isNew {
			field.label = v.Type().Field(i).Name
		}
		if isNew || field.hash != hash {
			t.set(field, v.Field(i), hash)
		}
	}
}

func (t *keyTree) setEntries(k *key, v reflect.Value) {
	k.updates++
	missing := len(k.entries) - len(k.vacant)
	h := t.hasher(k.distance)
	_, differing := h.hashMap(v, 0, func(id, hash uint64) bool {
		old := k.entries[id]
		if old != nil && old.seen != k.updates && !old.isVacant {
			missing--
		}
		if old != nil {
			old.seen = k.updates
		}
		return old == nil || old.isVacant || old.hash != hash
	})
	k.vacant = slices.DeleteFunc(k.vacant, func(c *key) bool { return c.seen == k.updates })
	var removed []*key
	if missing > 0 {
		for _, c := range k.entries {
			if c.seen != k.updates && !c.isVacant {
				removed = append(removed, c)
			}
		}
		slices.SortFunc(removed, func(a, b *key) int { return cmp.Compare(a.entry, b.entry) })
	}
	k.vacate(removed)
	slices.SortFunc(differing, func(a, b mapEntry) int { return cmp.Compare(a.id, b.id) })
	for _, e := range differing {
		c := k.entries[e.id]
		if c == nil {
			c = k.addEntry(e.id)
			if t.entries != nil && k.outermostEntry() == nil {
				t.entries[e.id] += 0 // This adds the entry, and keeps the count of one that returns.
			}
		}
		c.label, c.isVacant = e.label, false
		t.set(c, e.value, e.hash)
	}
	t.reportVacant(removed)
	if key := v.Type().Key(); key.Kind() == reflect.Pointer && key.NumMethod() > 0 && len(differing) == 0 {
		t.hidden++ // See identify.
	}
}

func (k *key) addEntry(id uint64) *key {
	c := k.newChild(id)
	if k.entries[c.entry] == c {
		delete(k.entries, c.entry)
	}
	c.entry, c.seen, k.entries[id] = id, k.updates, c
	return c
}

// setElements lets an element keep its key if it has only been shifted by the insertion or removal of others.
func (t *keyTree) setElements(k *key, v reflect.Value) {
	old, hashes := k.elements, make([]uint64, v.Len())
	for i := range hashes {
		hashes[i] = t.hashOf(k, v.Index(i))
	}
	matched, rest := matchElements(old, hashes)
	if isPermutation := len(old) == len(hashes) && len(rest) == 0; !isPermutation {
		k.elements = matched
	}
	for i, c := range k.elements {
		if c == nil && len(rest) > 0 {
			c, rest = rest[0], rest[1:]
		}
		isNew := c == nil
		if isNew {
			c = k.newChild(uint64(k.updates))
			k.updates++
		}
		k.elements[i] = c
		if isNew || c.hash != hashes[i] {
			c.label = i
			t.set(c, v.Index(i), hashes[i])
		}
	}
	k.vacate(rest)
	t.reportVacant(rest)
}

// matchElements returns for each hash an old element that has it, preferably at the same index, or nil. It also returns
// the old elements that are left.
func matchElements(old []*key, hashes []uint64) (matched, rest []*key) {
	matched, rest = make([]*key, len(hashes)), slices.Clone(old)
	displaced := map[uint64][]int{}
	for i, c := range old {
		if i < len(hashes) && c.hash == hashes[i] {
			matched[i], rest[i] = c, nil
		} else {
			displaced[c.hash] = append(displaced[c.hash], i)
		}
	}
	for i, hash := range hashes {
		if matched[i] == nil && len(displaced[hash]) > 0 {
			j := displaced[hash][0]
			matched[i], rest[j], displaced[hash] = old[j], nil, displaced[hash][1:]
		}
	}
	return matched, slices.DeleteFunc(rest, func(c *key) bool { return c == nil })
}

// newChild returns the key for a new element or entry of k.
func (k *key) newChild(id uint64) *key {
	last := len(k.vacant) - 1
	if last < 0 {
		return &key{id: combine(k.id, id), parent: k}
	}
	c := k.vacant[last]
	k.vacant, c.isVacant, c.isReused = k.vacant[:last], false, true
	return c
}

func (k *key) vacate(removed []*key) {
	for _, c := range removed {
		c.isVacant, c.typ = true, nil
	}
	k.vacant = append(k.vacant, removed...)
}

// reportVacant records a change of each removed key that has not been reused at once.
func (t *keyTree) reportVacant(removed []*key) {
	for _, c := range removed {
		if c.isVacant {
			t.changed = append(t.changed, changedKey{key: c})
		}
	}
}

// state returns a hash of the content of k, and of the names of the entries that contain it.
func (k *key) state() uint64 {
	state := combine(1, k.hash)
	if k.isVacant {
		state = 0
	}
	for c := k; c != nil; c = c.parent {
		state = combine(state, c.entry)
	}
	return state
}

// hasBeenReused reports whether k, or a key that contains it, has stood for several objects.
func (k *key) hasBeenReused() bool { return k != nil && (k.isReused || k.parent.hasBeenReused()) }

// outermostEntry returns the first entry of a map on the path to k, or nil.
func (k *key) outermostEntry() (entry *key) {
	for c := k; c.parent != nil; c = c.parent {
		if c.parent.typ.Kind() == reflect.Map {
			entry = c
		}
	}
	return entry
}

// path returns the place of k in its value, such as [web].Node.
func (k *key) path() string {
	switch label := k.label.(type) {
	case string:
		return k.parent.path() + "." + label
	case int:
		return fmt.Sprintf("%s[%d]", k.parent.path(), label)
	case reflect.Value:
		return fmt.Sprintf("%s[%s]", k.parent.path(), k.describeLabel(label))
	}
	return ""
}

// place returns the words with which a message names k.
func (k *key) place() string { return strings.TrimSuffix(" at "+k.path(), " at ") }

// describeLabel prints the key of an entry.
func (k *key) describeLabel(v reflect.Value) string {
	for (v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface) && !hasText(v) {
		v = v.Elem()
	}
	return k.print(v)
}

// print is like fmt.Sprint, but prints a sim.NodeID as the name of its host, also in a struct or an array.
func (k *key) print(v reflect.Value) string {
	if k.parent != nil {
		return k.parent.print(v)
	}
	var parts []string
	switch hosts, _ := k.label.(harness.Cast); {
	case !v.IsValid(), v.CanInterface() && hasText(v):
	case v.Type() == reflect.TypeFor[sim.NodeID]() && v.Int() >= 1 && v.Int() <= int64(len(hosts)):
		return hosts[v.Int()-1]
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			parts = append(parts, k.print(v.Field(i)))
		}
		return "{" + strings.Join(parts, " ") + "}"
	case v.Kind() == reflect.Array:
		for i := range v.Len() {
			parts = append(parts, k.print(v.Index(i)))
		}
		return "[" + strings.Join(parts, " ") + "]"
	}
	return fmt.Sprint(v)
}

// String describes the new content.
func (c changedKey) String() string {
	text := "nil"
	switch {
	case c.isVacant:
		return c.path() + " removed"
	case c.text != nil:
		text = *c.text
	case hasKeys(c.content) && c.parent != nil:
		return c.path() + " added"
	case c.content.IsValid() && c.content.Kind() > reflect.Complex128 && c.content.Kind() != reflect.String:
		text = "a " + c.typ.String() // It may have a cycle, or print as an address.
	case c.content.IsValid():
		text = cmp.Or(c.print(exported(c.content)), `""`)
	}
	if c.parent == nil {
		return text
	}
	return c.path() + " = " + text
}
