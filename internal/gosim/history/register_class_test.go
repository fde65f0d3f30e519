package history

import (
	"strings"
	"testing"
)

func TestEachAnomalyOfAHistoryIsNamedOnce(t *testing.T) {
	for _, c := range []struct{ expect, history, want string }{
		{"linearizable", "a put x 1 = | b get x = 2", classNeverWritten},
		{"linearizable", "a put x 1 = aborted | b get x = 1", classNeverWritten},
		{"linearizable", "b get x = 1 | a put x 1 =", classNeverWritten},
		{"linearizable", "a put x 1 = | b get x =", classLostWrite},
		{"linearizable", "a put x 1 = | a put x 2 = | b get x = 1 | c get x = 1 | a put x 3 = | b get x = 3", classLostWrite},
		{"linearizable", "a put x 1 = | a delete x = | b get x = 1", classLostWrite},
		{"linearizable", "a append x p = | a append x q = | b get x = q", classLostWrite},
		{"linearizable", "a put x 1 = | b get x = | c get x = 1", classStaleRead},
		{"linearizable", "a put x 1 = | a put x 2 = | b get x = 1 | b get x = 1 | c get x = 2", classStaleRead},
		{"linearizable", "a put x 1 = | a put x 2 = | b get x = 1 | a put x 3 = | b get x = 3", classStaleRead},
		{"linearizable", "a put x 1 = | a cas x 1 2 = ok | b cas x 1 3 = ok", classLostUpdate},
		{"linearizable", "a put x 1 = | b cas x 1 2 = fail", classRefusedCAS},
		{"linearizable", "a append x p = | b get x = pp", classBadAppends},
		{"linearizable", "a get z = 1 | a put y 1 = | b get y = | a get x = 1", classNeverWritten + "; " + classLostWrite},
		{"set", "a add s 1 = | b members s = | b members t = 7", "missing element; " + classUnexpected},
		{"counter", "a incr s 1 = | b count s = 0 | a incr t 1 = | b count t = 5", "count too low; count too high"},
		{"queue", "a dequeue s = 7 | a enqueue t 1 = | b dequeue t = 1 | b dequeue t = 1", classUnexpected + "; " + classDuplicate},
	} {
		r, err := check(t, c.expect, parse(c.history))
		var classes []string
		for _, v := range r.All() {
			classes = append(classes, v.Class)
		}
		if got := strings.Join(classes, "; "); err != nil || got != c.want {
			t.Errorf("%s: got %q, %v; want %q", c.history, got, err, c.want)
		}
	}
}
