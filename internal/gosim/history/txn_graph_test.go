package history

import "testing"

func TestWritesToOneListAreJoinedInAReport(t *testing.T) {
	x, y := &list{}, &list{}
	for _, c := range []struct {
		name  string
		cycle []edge
		want  string
	}{
		{"after a write", []edge{{1, writeWrite, x}, {2, writeWrite, x}, {0, writeRead, y}}, "0 ww 2 wr 0"},
		{"after an anti-dependency", []edge{{1, readWrite, x}, {2, writeWrite, x}, {0, writeRead, y}}, "0 rw 2 wr 0"},
		{"after a read", []edge{{1, writeRead, x}, {2, writeWrite, x}, {0, writeRead, y}}, "0 wr 1 ww 2 wr 0"},
		{"other list", []edge{{1, writeWrite, y}, {2, writeWrite, x}, {0, writeRead, y}}, "0 ww 1 ww 2 wr 0"},
		{"no write", []edge{{1, writeWrite, x}, {2, readWrite, x}, {0, writeRead, y}}, "0 ww 1 rw 2 wr 0"},
		{"around the start", []edge{{1, writeWrite, x}, {2, writeRead, y}, {0, readWrite, x}}, "1 wr 2 rw 1"},
		{"one edge would be left", []edge{{1, readWrite, x}, {0, writeWrite, x}}, "0 rw 1 ww 0"},
		{"only writes", []edge{{1, writeWrite, x}, {2, writeWrite, x}, {0, writeWrite, x}}, "0 ww 1 ww 2 ww 0"},
	} {
		if got := formatCycle(joinWriteChains(c.cycle)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
