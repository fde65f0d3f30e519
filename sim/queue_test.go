package sim

import (
	"testing"

	"pgregory.net/rapid"
)

// TestPendingIsAHeap lets the number of events swell and shrink, so that they move between the list and the large
// queue.
func TestPendingIsAHeap(t *testing.T) {
	for seed := range Seed(40) {
		draw := seed.Stream("queue")
		queue, heap := pending{shuffled: seed%2 == 1}, heapQueue{}
		now, moves, pushes := Time(0), 0, uint64(8)
		for n := range uint64(4000) {
			was := queue.usingLarge
			if heap.len() > growAt+8 {
				pushes = 2
			} else if heap.len() < shrinkAt-8 {
				pushes = 8
			}
			if draw.Chance(pushes, 10) {
				e := event{at: now.Add(Duration(draw.Below(1 << draw.Below(30)))), seq: n}
				if queue.shuffled {
					e.seq |= draw.Below(8) << 40
				}
				queue.push(&e)
				heap.push(e)
			} else {
				var got event
				limit := now.Add(Duration(draw.Below(1 << 30)))
				want, wantOK := heap.pop(limit)
				if ok := queue.pop(limit, &got); got != want || ok != wantOK || queue.len() != heap.len() {
					t.Fatalf("seed %d: popped %+v %v, the heap %+v %v", seed, got, ok, want, wantOK)
				}
				now = limit
				if wantOK {
					now = got.at
				}
			}
			if was != queue.usingLarge {
				moves++
			}
		}
		if moves < 6 {
			t.Errorf("seed %d: the events moved only %d times", seed, moves)
		}
	}
}

// TestWheelIsAHeap drives the wheel and its oracle with the same operations and demands the same events.
func TestWheelIsAHeap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var wheel wheel
		var heap heapQueue
		now, seq := Time(0), uint64(0)
		spans := rapid.SampledFrom([]Duration{0, 1, 200, 255, 256, 300, 70_000, 20 * Second, 40 * Hour})
		for range rapid.IntRange(1, 200).Draw(t, "operations") {
			if rapid.Bool().Draw(t, "push") {
				seq++
				at := now.Add(spans.Draw(t, "after") + Duration(rapid.IntRange(0, 3).Draw(t, "more")))
				e := event{at: at, seq: seq}
				wheel.push(e)
				heap.push(e)
				continue
			}
			limit := now.Add(spans.Draw(t, "limit"))
			got, ok := wheel.pop(limit)
			want, wantOK := heap.pop(limit)
			if got != want || ok != wantOK {
				t.Fatalf("wheel popped %+v %v, heap %+v %v", got, ok, want, wantOK)
			}
			now = limit
			if ok {
				now = got.at
			}
		}
		if wheel.len() != heap.len() {
			t.Fatalf("wheel holds %d, heap %d", wheel.len(), heap.len())
		}
		n := 0
		wheel.each(func(*event) { n++ })
		if n != heap.len() {
			t.Fatalf("wheel visits %d of %d", n, heap.len())
		}
	})
}
