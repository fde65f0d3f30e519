package explain

// appendLog is an append-only list with stable indexes. It bounds its memory by discarding the oldest items, a
// block at a time.
type appendLog[T any] struct {
	blocks  [][]T // of blockSize items each; nil: forgotten
	count   uint64
	minKept uint64 // least number of items kept; 0: all of them
}

// blockSize is how many items are allocated, and forgotten, at a time.
const blockSize = 1 << 11

// add appends an item and returns its index. When it starts a new block, it frees the oldest one that is not
// needed to keep minKept items.
func (t *appendLog[T]) add(item T) uint64 {
	n := t.count
	if n%blockSize == 0 {
		t.blocks = append(t.blocks, make([]T, blockSize))
		newest, keep := n/blockSize, t.minKept/blockSize
		if limited := t.minKept > 0; limited && newest > keep {
			t.blocks[newest-keep-1] = nil
		}
	}
	t.blocks[n/blockSize][n%blockSize] = item
	t.count++
	return n
}

// at returns an item by its number, or nil if it is forgotten or not there yet.
func (t *appendLog[T]) at(n uint64) *T {
	if n >= t.count || t.blocks[n/blockSize] == nil {
		return nil
	}
	return &t.blocks[n/blockSize][n%blockSize]
}
