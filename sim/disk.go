package sim

import (
	"maps"
	"slices"
)

// Disk is what a host has saved: records by file and slot. It outlives crashes and is lost only by Wipe and
// Clone.
type Disk[M Canonical] struct {
	files []map[uint64]M // by File, as far as used
}

// records returns those of file by slot, or nil.
func (d *Disk[M]) records(file File) map[uint64]M {
	if int(file) >= len(d.files) {
		return nil
	}
	return d.files[file]
}

// Get returns the record at slot of file.
func (d *Disk[M]) Get(file File, slot uint64) (M, bool) {
	m, ok := d.records(file)[slot]
	return m, ok
}

// Slots returns the slots of file that hold a record, in ascending order.
func (d *Disk[M]) Slots(file File) []uint64 {
	slots := make([]uint64, 0, len(d.records(file)))
	for slot := range d.records(file) { //tidy:ok sorted below
		slots = append(slots, slot)
	}
	slices.Sort(slots)
	return slots
}

// Len counts the records of file.
func (d *Disk[M]) Len(file File) int { return len(d.records(file)) }

// Put writes a record. Nodes write through Outbox.Save; this is for the world and for tests.
func (d *Disk[M]) Put(file File, slot uint64, m M) {
	for int(file) >= len(d.files) {
		d.files = append(d.files, nil)
	}
	if d.files[file] == nil {
		d.files[file] = map[uint64]M{}
	}
	d.files[file][slot] = m
}

// Delete removes a record.
func (d *Disk[M]) Delete(file File, slot uint64) { delete(d.records(file), slot) }

// Clear loses everything.
func (d *Disk[M]) Clear() { d.files = nil }

// clone returns a disk with the same records.
func (d *Disk[M]) clone() Disk[M] {
	var to Disk[M]
	for _, records := range d.files {
		to.files = append(to.files, maps.Clone(records))
	}
	return to
}

// visitState visits all records in order.
func (d *Disk[M]) visitState(c *Canon) {
	for file := range d.files {
		for _, slot := range d.Slots(File(file)) {
			c.Int("slot", int64(file)<<56^int64(slot))
			d.files[file][slot].Canon(c)
		}
	}
}
