package cli

import (
	"bufio"
	"io"
	"strings"
	"testing"
	"time"
)

func TestClosestNameToleratesTypos(t *testing.T) {
	have := []string{"leader-spin", "leader-crash", "late-policy"}
	for name, want := range map[string]string{
		"leder-spin": "leader-spin", "leader": "leader-spin", "LATE-POLICY": "late-policy", "zebra": "", "": "",
	} {
		if got := Closest(name, have); got != want {
			t.Errorf("nearest(%q) = %q, want %q", name, got, want)
		}
	}
}

func TestQuoteProtectsWordsFromTheShell(t *testing.T) {
	for word, want := range map[string]string{
		"leader-spin": "leader-spin", "./a b.txt": "'./a b.txt'", "it's": `'it'\''s'`, "": "''", "x=1s": "x=1s",
	} {
		if got := Quote(word); got != want {
			t.Errorf("quote(%q) = %s, want %s", word, got, want)
		}
	}
}

func TestAlignPadsColumns(t *testing.T) {
	got := Align([][]string{{"a", "bb", "c"}, {"", "b", ""}, {"ööö", "", "c"}}, nil)
	if want := "a    bb  c\n     b\nööö      c\n"; got != want {
		t.Errorf("have\n%swant\n%s", got, want)
	}
}

// TestLayOutWrapsBesideOrBelow: a column of sentences is wrapped beside the other columns if there is room, and below
// them if not.
func TestLayOutWrapsBesideOrBelow(t *testing.T) {
	long := strings.TrimSpace(strings.Repeat("word ", 20)) // 99 characters
	rows := [][]string{{"name", "text"}, {"a", long}, {"b", "short"}, {"c", ""}}
	for width, want := range map[int]string{
		60: "name  text\na     " + long[:54] + "\n      " + long[55:] + "\nb     short\nc\n",
		53: "name\n    text\na\n    " + long[:49] + "\n    " + long[50:] + "\nb\n    short\nc\n",
	} {
		if got := LayOut(rows, width, nil); got != want {
			t.Errorf("%d wide: have\n%swant\n%s", width, got, want)
		}
	}
}

// TestProgressLineDropsPartsToFit: a progress line loses the parts that do not fit on the terminal.
func TestProgressLineDropsPartsToFit(t *testing.T) {
	for width, want := range map[int]string{80: "half  12 seeds  3 new", 20: "half  12 seeds", 14: "half  12 seeds",
		13: "half", 2: "ha"} {
		if got := dropPartsToFit("half  12 seeds  3 new", width); got != want {
			t.Errorf("%d wide: %q, want %q", width, got, want)
		}
	}
}

// TestWatchInALog: a long run says in whole lines how far it is, and stops saying so.
func TestWatchInALog(t *testing.T) {
	r, w := io.Pipe()
	l := NewLive(w, true)
	l.interval = time.Millisecond
	stop := l.Watch(func() float64 { return 0.5 })
	line, _ := bufio.NewReader(r).ReadString('\n')
	r.Close()
	stop()
	if !strings.HasPrefix(line, "[##########..........]  50%  about ") || !strings.HasSuffix(line, "s left\n") {
		t.Errorf("the log has %q", line)
	}
}

func TestRemainingEstimatesTimeLeft(t *testing.T) {
	for share, want := range map[float64]string{0.01: "the cluster starts, which is the slowest part",
		0.25: "about 30s left", 1: "about 0s left"} {
		if got := Remaining(share, 10*time.Second); got != want {
			t.Errorf("after %v: %q, want %q", share, got, want)
		}
	}
}
