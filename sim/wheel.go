package sim

import "math/bits"

// wheel is a hierarchical timing wheel (Varghese and Lauck, SOSP 1987) with a bitmap per level. A slot of
// level 0 is one microsecond, so lists in order of insertion give first come, first served for free; cascades
// keep the order. Cost does not grow with the number of pending events.
type wheel struct {
	base      uint64 // no pending event is before it
	count     int
	free      int32
	nodes     []wheelNode
	heads     [wheelLevels][wheelSlots]wheelList
	usedSlots [wheelLevels][wheelSlots / 64]uint64 // a bit per slot that has events
	usedWords [wheelLevels]uint64                  // a bit per word of used that is not zero
}

// 4096 slots a level: a message of tens of milliseconds and a timer of seconds both sit one cascade away.
const (
	wheelBits   = 12
	wheelSlots  = 1 << wheelBits
	wheelLevels = 5
)

type wheelNode struct {
	event
	next int32 // 1 more than an index; 0 ends the list
}

type wheelList struct{ first, last int32 }

func (w *wheel) len() int { return w.count }

// node returns the node that a link refers to. Links count from 1, so that noNode is the zero value.
func (w *wheel) node(link int32) *wheelNode { return &w.nodes[link-1] }

const noNode = 0

// each calls visit for every pending event, in no particular order.
func (w *wheel) each(visit func(e *event)) {
	for level := range w.heads {
		for slot, ok := w.nextUsedSlot(level, 0); ok; slot, ok = w.nextUsedSlot(level, slot+1) {
			for i := w.heads[level][slot].first; i != noNode; i = w.node(i).next {
				visit(&w.node(i).event)
			}
			if slot == wheelSlots-1 {
				break
			}
		}
	}
}

// push adds an event, reusing a node from the free list if there is one.
func (w *wheel) push(e event) {
	i := w.free
	if i == noNode {
		w.nodes = append(w.nodes, wheelNode{})
		i = int32(len(w.nodes)) // Nodes are numbered from 1.
	} else {
		w.free = w.node(i).next
	}
	*w.node(i) = wheelNode{event: e}
	w.count++
	w.link(i)
}

// link appends node i (counted from 1) to the list of its slot in the timing wheel. The level is given by the highest
// group of wheelBits bits in which the node's time differs from w.base, the wheel's current time.
func (w *wheel) link(i int32) {
	at := uint64(w.node(i).at)
	level := 0
	if differingBits := at ^ w.base; differingBits != 0 {
		highestBit := 63 - bits.LeadingZeros64(differingBits)
		level = highestBit / wheelBits
	}
	slot := at >> (level * wheelBits) & (wheelSlots - 1)
	list := &w.heads[level][slot]
	if list.first == noNode {
		// The slot was empty, so mark it in both bitmaps of used slots.
		list.first = i
		w.usedSlots[level][slot/64] |= 1 << (slot % 64)
		w.usedWords[level] |= 1 << (slot / 64)
	} else {
		w.node(list.last).next = i
	}
	list.last = i
}

// nextUsedSlot returns the first non-empty slot of a level whose index is at least the given one, and whether there is
// one. It searches a two-level bitmap: usedSlots has a bit per slot, and usedWords a bit per nonzero word of usedSlots.
func (w *wheel) nextUsedSlot(level int, firstSlot uint64) (uint64, bool) {
	word := firstSlot / 64
	if set := w.usedSlots[level][word] >> (firstSlot % 64); set != 0 {
		return firstSlot + uint64(bits.TrailingZeros64(set)), true
	}
	// Nothing is left in this word, so find the next nonzero one.
	later := w.usedWords[level] &^ (1<<(word+1) - 1) // clears the bits up to and including word
	if later == 0 {
		return 0, false
	}
	word = uint64(bits.TrailingZeros64(later))
	return word*64 + uint64(bits.TrailingZeros64(w.usedSlots[level][word])), true
}

// vacate marks a slot as empty.
func (w *wheel) vacate(level int, slot uint64) {
	w.usedSlots[level][slot/64] &^= 1 << (slot % 64)
	if w.usedSlots[level][slot/64] == 0 {
		w.usedWords[level] &^= 1 << (slot / 64)
	}
}

// pop removes and returns the earliest event, if it is due at or before limit. A higher-level slot with several
// events is unsorted, so it is first cascaded to the lower levels.
func (w *wheel) pop(limit Time) (event, bool) {
	for w.count > 0 {
		level, slot := w.first()
		list := w.heads[level][slot]
		// All events in a slot of level 0 have the same time.
		if sorted := level == 0 || list.first == list.last; sorted {
			at := w.node(list.first).at
			if at > limit {
				break
			}
			w.base = uint64(at)
			return w.unlink(level, slot), true
		}
		if !w.cascade(level, slot, limit) {
			break
		}
	}
	return event{}, false
}

// first returns the slot of the earliest event. No slot before that of base is used.
func (w *wheel) first() (level int, slot uint64) {
	for w.usedWords[level] == 0 {
		level++
	}
	word := bits.TrailingZeros64(w.usedWords[level])
	return level, uint64(word*64 + bits.TrailingZeros64(w.usedSlots[level][word]))
}

// unlink removes and returns the first event of a slot, and puts its node on the free list.
func (w *wheel) unlink(level int, slot uint64) event {
	list := &w.heads[level][slot]
	i := list.first
	node := w.node(i)
	list.first = node.next
	if list.first == noNode {
		w.vacate(level, slot)
	}
	node.next, w.free = w.free, i
	w.count--
	return node.event
}

// cascade advances the timing wheel's current time, w.base, to the start of a slot above level 0, and redistributes
// that slot's events over the finer levels below. It reports false, and changes nothing, if the slot begins after
// limit.
func (w *wheel) cascade(level int, slot uint64, limit Time) bool {
	shift := level * wheelBits
	// Keep the bits of base above this level, put slot at this level, and zero the bits below.
	start := (w.base>>shift&^(wheelSlots-1) | slot) << shift
	if Time(start) > limit {
		return false
	}
	w.base = start
	list := w.heads[level][slot]
	w.heads[level][slot] = wheelList{}
	w.vacate(level, slot)
	for i := list.first; i != noNode; {
		following := w.node(i).next
		w.node(i).next = noNode
		w.link(i)
		i = following
	}
	return true
}
