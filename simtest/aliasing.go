package simtest

import (
	"fmt"
	"math"
	"reflect"
	"slices"

	"gyre/internal/harness"
	"gyre/sim"
)

// The simulator passes messages and records without copying them. A map or a slice in one is thus shared, and a later
// change would get through any partition or crash. This file hashes them around the steps of their host.

// These limit the cost of the check.
const (
	aliasingCheckEvery = 4       // seeds
	watchedPerHost     = 8       // of the maps and slices that it has sent, and as many that it has saved
	maxHashedValues    = 300_000 // in a run
	maxHashDepth       = 8
)

type diskSlot struct {
	file sim.File
	slot uint64
}

// A sharedValue is a map or a slice that a host has sent or saved.
type sharedValue struct {
	value reflect.Value
	hash  uint64
	host  sim.NodeID
	slot  diskSlot // if it is saved
	sends int      // 0 if it is saved
	// owner has received the only message with the value, and so may change it. It is 0 if there is none.
	owner sim.NodeID
}

func (s *sharedValue) is(v reflect.Value) bool {
	return s.value.Type() == v.Type() && s.value.Pointer() == v.Pointer() && s.value.Len() == v.Len()
}

// An aliasChecker finds changes of shared values in one run.
type aliasChecker struct {
	hosts           harness.Cast
	sentBy, savedBy [][]*sharedValue // by the ID of the host, oldest first
	received        []*sharedValue   // in the present step
	hashed          int
	err             error
}

func newAliasChecker(hosts harness.Cast) *aliasChecker {
	n := len(hosts) + 1
	return &aliasChecker{hosts: hosts, sentBy: make([][]*sharedValue, n), savedBy: make([][]*sharedValue, n)}
}

// takeError returns the change that the latest step has shown, if any. a may be nil.
func (a *aliasChecker) takeError() (err error) {
	if a != nil {
		err, a.err = a.err, nil
	}
	return err
}

func (a *aliasChecker) sent(host sim.NodeID, message any) {
	a.eachContainer(message, func(v reflect.Value) {
		for i, s := range a.sentBy[host] {
			if s.is(v) && s.owner == host {
				a.sentBy[host] = slices.Delete(a.sentBy[host], i, i+1)
				break
			}
			if s.is(v) {
				s.sends, s.owner = s.sends+1, 0
				return
			}
		}
		a.watch(&a.sentBy[host], &sharedValue{value: v, host: host, sends: 1})
	})
}

func (a *aliasChecker) saved(host sim.NodeID, slot diskSlot, record any) {
	a.savedBy[host] = slices.DeleteFunc(a.savedBy[host], func(s *sharedValue) bool {
		if s.slot == slot {
			a.verify(s, host) // A crash before this write would have kept the change.
		}
		return s.slot == slot
	})
	a.eachContainer(record, func(v reflect.Value) {
		a.watch(&a.savedBy[host], &sharedValue{value: v, host: host, slot: slot})
	})
}

func (a *aliasChecker) watch(list *[]*sharedValue, s *sharedValue) {
	s.hash = a.hash(s.value, 0)
	*list = append((*list)[max(0, len(*list)+1-watchedPerHost):], s)
}

func (a *aliasChecker) beforeStep(host sim.NodeID, isDelivery bool, message any) {
	a.received = a.received[:0]
	if isDelivery {
		a.eachContainer(message, func(v reflect.Value) {
			for _, s := range slices.Concat(a.sentBy...) {
				if !s.is(v) {
					continue
				}
				if s.sends == 1 {
					s.owner = host
				}
				a.received = append(a.received, s)
			}
		})
	}
	a.verifyAll(host, 0)
}

func (a *aliasChecker) afterStep(host sim.NodeID) { a.verifyAll(host, host) }

func (a *aliasChecker) verifyAll(host, writer sim.NodeID) {
	for _, list := range [][]*sharedValue{a.sentBy[host], a.savedBy[host], a.received} {
		for _, s := range list {
			a.verify(s, writer)
		}
	}
}

// verify reports a change of s. writer is the host that would have made it, or 0 if that is not known.
func (a *aliasChecker) verify(s *sharedValue, writer sim.NodeID) {
	if a.hashed > maxHashedValues {
		return
	}
	before := s.hash
	s.hash = a.hash(s.value, 0)
	if isHandedOver := s.owner != 0 && (writer != s.host || writer == s.owner); s.hash == before || isHandedOver {
		return
	}
	who, verb := "an earlier step, start or operation", "saved"
	if writer != 0 {
		who = a.hosts[writer-1]
	}
	if s.sends > 0 {
		verb = "sent"
	}
	a.err = fmt.Errorf("%s changed a %s after %s had %s it\nclone it first: the simulator copies nothing, so the "+
		"change would get through partitions and crashes", who, s.value.Type(), a.hosts[s.host-1], verb)
}

// eachContainer visits the outermost maps and slices of a message. It follows no pointer in a field.
func (a *aliasChecker) eachContainer(message any, visit func(reflect.Value)) {
	if a.hashed <= maxHashedValues {
		visitContainers(reflect.Indirect(reflect.ValueOf(message)), visit)
	}
}

func visitContainers(v reflect.Value, visit func(reflect.Value)) {
	switch kind := v.Kind(); {
	case kind == reflect.Map && !v.IsNil(), kind == reflect.Slice && v.Len() > 0:
		visit(v)
	case kind == reflect.Interface:
		visitContainers(v.Elem(), visit)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			visitContainers(v.Field(i), visit)
		}
	}
}

// hash returns a hash of the contents of v, which does not depend on the order of a map.
func (a *aliasChecker) hash(v reflect.Value, depth int) uint64 {
	a.hashed++
	var sum sim.Canon
	add := func(n uint64) { sum.Int("", int64(n)) }
	switch kind := v.Kind(); {
	case !v.IsValid() || depth > maxHashDepth:
	case v.CanInt():
		add(uint64(v.Int()))
	case v.CanUint():
		add(v.Uint())
	case v.CanFloat():
		add(math.Float64bits(v.Float()))
	case kind == reflect.Bool:
		sum.Flag("", v.Bool())
	case kind == reflect.String:
		sum.Str("", v.String())
	case kind == reflect.Pointer && v.Elem().Kind() == reflect.Struct:
		// Unexported fields behind a pointer are often caches, as in protocol buffers.
		for i, n := 0, v.Elem().NumField(); i < n; i++ {
			if field := v.Elem().Field(i); field.CanInterface() {
				add(a.hash(field, depth+1))
			}
		}
	case kind == reflect.Pointer, kind == reflect.Interface:
		return a.hash(v.Elem(), depth+1)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			add(a.hash(v.Field(i), depth+1))
		}
	case kind == reflect.Slice, kind == reflect.Array:
		for i := range v.Len() {
			add(a.hash(v.Index(i), depth+1))
		}
	case kind == reflect.Map:
		total := uint64(v.Len())
		for key, value := range v.Seq2() {
			var entry sim.Canon
			entry.Int("key", int64(a.hash(key, depth+1)))
			entry.Int("value", int64(a.hash(value, depth+1)))
			total += entry.Sum()
		}
		add(total)
	}
	return sum.Sum()
}
