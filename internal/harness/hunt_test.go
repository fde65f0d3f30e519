package harness_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/harness"
)

// hunt runs squares and notes what happens.
func hunt(count uint64, last uint64) (*harness.Hunt[uint64], *[]string) {
	log := &[]string{}
	h := &harness.Hunt[uint64]{Count: count, Play: func(n uint64) uint64 { return n * n }}
	h.Take = func(n, square uint64) bool {
		*log = append(*log, fmt.Sprint(n, " ", square))
		return n != last
	}
	return h, log
}

// Results are taken in the order of the plans, whoever finishes first.
func TestHuntTakesResultsInOrder(t *testing.T) {
	h, log := hunt(4, 99)
	var finish []func()
	for job, _ := h.Next(); job != nil; job, _ = h.Next() {
		finish = append(finish, job())
	}
	for i, n := range []int{2, 1, 0, 3} {
		if _, more := h.Next(); !more {
			t.Errorf("the search is over after %d of 4 results", i)
		}
		finish[n]()
	}
	if _, more := h.Next(); more {
		t.Error("the search is not over")
	}
	if diff := cmp.Diff([]string{"0 0", "1 1", "2 4", "3 9"}, *log); diff != "" {
		t.Error(diff)
	}
}

// Nothing is taken after the plan that ended the search, not even what was run.
func TestHuntEnds(t *testing.T) {
	h, log := hunt(0, 1)
	var finish []func()
	for range 5 {
		job, _ := h.Next()
		finish = append(finish, job())
	}
	for _, f := range slices.Backward(finish) {
		f()
	}
	if job, more := h.Next(); job != nil || more || len(*log) != 2 {
		t.Errorf("the search goes on: %q", *log)
	}
}

// Stop ends a search after the plans in hand.
func TestHuntStops(t *testing.T) {
	h, log := hunt(0, 99)
	one, _ := h.Next()
	two, _ := h.Next()
	h.Stop()
	if job, more := h.Next(); job != nil || !more {
		t.Error("a plan is begun after Stop, or those in hand are forgotten")
	}
	two()()
	one()()
	if _, more := h.Next(); more || len(*log) != 2 {
		t.Errorf("took %q", *log)
	}
}

// A plan waits until the results are taken that it may learn from.
func TestHuntEpochs(t *testing.T) {
	h, _ := hunt(0, 1e9)
	first, _ := h.Next()
	for range 2*harness.Epoch - 1 {
		job, _ := h.Next()
		job()()
	}
	if job, more := h.Next(); job != nil || !more {
		t.Fatal("the third epoch begins before the first is taken")
	}
	first()()
	if job, _ := h.Next(); job == nil {
		t.Error("the third epoch does not begin")
	}
}

// A search that continues with an earlier one runs only what is left.
func TestHuntResumesEarlierSearch(t *testing.T) {
	h, log := hunt(5, 99)
	h.Taken = 3
	h.Run()
	if diff := cmp.Diff([]string{"3 9", "4 16"}, *log); diff != "" {
		t.Error(diff)
	}
}

// Work that a result causes is done before further plans, and after the end of the search. It is reported in the order
// in which it was found.
func TestHuntAfter(t *testing.T) {
	h, log := hunt(0, 1)
	take := h.Take
	h.Take = func(n, r uint64) bool {
		h.After(func() { r += 100 }, func() { *log = append(*log, fmt.Sprint("report ", r)) })
		return take(n, r)
	}
	first, _ := h.Next()
	second, _ := h.Next()
	first()()
	second()()
	one, _ := h.Next()
	two, _ := h.Next()
	two()()
	if len(*log) != 2 {
		t.Errorf("reported before its turn: %q", *log)
	}
	one()()
	if diff := cmp.Diff([]string{"0 0", "1 1", "report 100", "report 101"}, *log); diff != "" {
		t.Error(diff)
	}
	if job, more := h.Next(); job != nil || more {
		t.Error("the search is not over")
	}
}

// Differ finds the first line that differs, in whatever run that is.
func TestDifferFindsFirstDifferentLine(t *testing.T) {
	for _, c := range []struct {
		name string
		runs []string
		want *harness.Difference
	}{
		{"equal", []string{"a\nb\n"}, nil},
		{"second line", []string{"a\nb\nc\n", "a\nx\nc\n"}, &harness.Difference{Line: 2, One: "b", Other: "x"}},
		{"third run", []string{"a\n", "a\n", "b\n"}, &harness.Difference{Line: 1, One: "a", Other: "b"}},
		{"shorter", []string{"a\nb\n", "a\n"}, &harness.Difference{Line: 2, One: "b"}},
		{"longer", []string{"a\n", "a\nb\n"}, &harness.Difference{Line: 2, Other: "b"}},
	} {
		played := 0
		got, err := harness.Differ(func(trace *harness.Transcript) error {
			text := c.runs[min(played, len(c.runs)-1)]
			played++
			for _, piece := range []string{text[:1], text[1:]} { // lines may come in pieces
				fmt.Fprint(trace, piece)
			}
			return nil
		})
		if diff := cmp.Diff(c.want, got); diff != "" || err != nil {
			t.Errorf("%s: %v\n%s", c.name, err, diff)
		}
	}
	wrong := errors.New("no")
	if _, err := harness.Differ(func(*harness.Transcript) error { return wrong }); err != wrong {
		t.Errorf("the error is %v", err)
	}
}
