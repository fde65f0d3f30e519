package sim

import "testing"

// A queue that never drains moves its items to the front from time to time, and must keep their order.
func TestRingKeepsItsOrderAndReusesItsMemory(t *testing.T) {
	const backlog = 5
	var r ring[int]
	for i := range backlog {
		r.push(i)
	}
	for i := range 1000 {
		r.push(i + backlog)
		if last, first := *r.at(backlog), r.pop(); first != i || last != i+backlog || r.len() != backlog {
			t.Fatalf("round %d: the items are %d to %d, and %d are left", i, first, last, r.len())
		}
	}
	if len(r.items) > 100 {
		t.Errorf("%d items take %d places", backlog, len(r.items))
	}
	r.clear()
	r.push(7)
	if r.len() != 1 || r.pop() != 7 || len(r.items) != 0 {
		t.Errorf("a cleared ring has become %+v", r)
	}
}
