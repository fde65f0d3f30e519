package explanation

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gyre/internal/explain"
)

func TestOnlyNeighboursAreFoldedAndNeverTheEventThatViolates(t *testing.T) {
	for _, c := range []struct {
		events  string // one each second
		anchors []int
		want    string
	}{
		{"aaaab", nil, "a0-3x4 b4"},
		{"aaaa", nil, "a0-2x3 a3"},
		{"abcad", nil, "a0 b1 c2 a3 d4"},
		{"abababc", nil, "a0-4x3 b1-5x3 c6"},
		{"ababab", nil, "a0-2x2 b1-3x2 a4 b5"},
		{"aaaaab", []int{2}, "a0-1x2 !a2 a3-4x2 b5"},
	} {
		var events []event
		for i, text := range c.events {
			at := time.Duration(i) * time.Second
			events = append(events, event{Step: explain.Step{At: at, Text: string(text)}, exact: at})
		}
		folded, anchors := fold(events, c.anchors)
		var have []string
		for _, e := range folded {
			text := fmt.Sprint(e.Text, e.At.Seconds())
			if e.repeats > 0 {
				text += fmt.Sprintf("-%vx%d", e.last.Seconds(), e.repeats+1)
			}
			have = append(have, text)
		}
		for _, i := range anchors {
			have[i] = "!" + have[i]
		}
		if have := strings.Join(have, " "); have != c.want {
			t.Errorf("%s: have %s, want %s", c.events, have, c.want)
		}
	}
}
