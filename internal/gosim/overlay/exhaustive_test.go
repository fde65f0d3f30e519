package overlay

import (
	"reflect"
	"slices"
	"testing"

	"gyre/internal/gosim/dpor"
)

// accessEvent returns the event for an access to an object, with all other words 0.
func accessEvent(op dpor.Op, flags, object uint32) []byte {
	return nativeWords(eventAccess|uint32(op)<<8|flags, 0, object, 0, 0, 0, 0)
}

func TestEventLogIsDividedIntoSteps(t *testing.T) {
	log := slices.Concat(
		nativeWords(eventStep, 1, 1, 2, 0), accessEvent(0, 0, 10),
		nativeWords(eventStep, 2, 2, 0), nativeWords(eventCase, 3, 1, 3, 0), accessEvent(0, 0, 11),
		accessEvent(0, accessBeginsStep, 12), accessEvent(dpor.Resumes, 0, 5),
		accessEvent(0, accessBeginsStep, 13),
	)
	want := []dpor.Step{
		{Goroutine: 1, Enabled: []uint32{1, 2}, Accesses: []dpor.Access{{Object: 10}}},
		{Goroutine: 2, Enabled: []uint32{2}, Case: 3, Cases: []uint32{1, 3}, Accesses: []dpor.Access{{Object: 11}}},
		{Goroutine: 2, Accesses: []dpor.Access{{Object: 12}, {Op: dpor.Resumes, Object: 5}}},
		{Goroutine: 5, Accesses: []dpor.Access{{Object: 13}}},
	}
	if got := parseEventLog(log); !reflect.DeepEqual(got, want) {
		t.Errorf("have %+v\nwant %+v", got, want)
	}
}

func TestTruncatedEventIsDropped(t *testing.T) {
	step, want := nativeWords(eventStep, 1, 0), []dpor.Step{{Goroutine: 1, Enabled: []uint32{}}}
	for _, event := range [][]byte{
		nativeWords(eventStep, 2, 1, 2, 0), nativeWords(eventCase, 2, 1, 2, 0), accessEvent(0, 0, 10),
	} {
		for n := range len(event) {
			if got := parseEventLog(slices.Concat(step, event[:n])); !reflect.DeepEqual(got, want) {
				t.Errorf("%d bytes of %v: %+v", n, event, got)
			}
		}
	}
}

func TestEventBeforeTheFirstStepEndsTheLog(t *testing.T) {
	for _, event := range [][]byte{nativeWords(eventCase, 2, 1, 2, 0), accessEvent(0, 0, 10)} {
		if got := parseEventLog(event); got != nil {
			t.Errorf("%v: %+v", event, got)
		}
	}
}

func TestAccessHasItsFlagsAndWideFields(t *testing.T) {
	for flag, want := range map[uint32]dpor.Access{
		accessPending: {Pending: true}, accessUnscheduled: {Unscheduled: true}, accessLibraryAtomic: {LibraryAtomic: true},
	} {
		want.Op, want.N, want.Object, want.PC, want.Shape = 2, -1, 4<<32|3, 6<<32|5, 7
		if got := parseAccess([]uint32{eventAccess | 2<<8 | flag, 1<<32 - 1, 3, 4, 5, 6, 7}); got != want {
			t.Errorf("have %+v\nwant %+v", got, want)
		}
	}
}

func TestPlanTellsSelectCasesFromGoroutines(t *testing.T) {
	got := encodePlan([]dpor.Switch{{Step: 4, Next: 2}, {Step: 4, Next: 3, Case: true}})
	if want := []Switch{{Goroutine: 4, Next: 2}, {Goroutine: 4, Operation: 1, Next: 3}}; !slices.Equal(got, want) {
		t.Errorf("have %v, want %v", got, want)
	}
}
