package monitor

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/ziti/clusterlog/oscillation"
)

// A smallDisk takes only so many bytes.
type smallDisk struct {
	text string
	room int
}

func (d *smallDisk) Write(p []byte) (int, error) {
	n := min(len(p), d.room)
	d.text, d.room = d.text+string(p[:n]), d.room-n
	if n < len(p) {
		return n, errors.New("disk full")
	}
	return n, nil
}

func TestOutboxPrintsEachLineOnceDespiteAFullDisk(t *testing.T) {
	state, disk, m := filepath.Join(t.TempDir(), "state"), &smallDisk{room: 6}, New(oscillation.New(), nil)
	var errs strings.Builder
	restart := func(wantRead map[uint64]int64, wantLines ...string) {
		t.Helper()
		other := NewOutbox(nil, nil, state)
		read, err := other.Load(New(oscillation.New(), nil))
		if err != nil || !maps.Equal(read, wantRead) || !slices.Equal(other.pending(), wantLines) {
			t.Errorf("after a restart: offsets %v, lines %q, %v", read, other.pending(), err)
		}
	}
	restart(nil)
	if err := os.WriteFile(state, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	restart(nil)
	box, read := NewOutbox(disk, &errs, state), map[uint64]int64{1: 2}
	for _, line := range []string{"one\n", "two\n", "three\n"} {
		box.Add(line)
	}
	box.Save(m, read)
	restart(read, "two\n", "three\n")
	box.Save(m, read)
	restart(read, "o\n", "three\n")
	disk.room = 100
	box.Save(m, read)
	restart(read)
	if disk.text != "one\ntwo\nthree\n" || errs.String() != "gyre: note: disk full; still watching\n" {
		t.Errorf("printed %q, warned %q", disk.text, &errs)
	}
}

func TestOutboxPrintsEvenIfTheStateCannotBeSaved(t *testing.T) {
	var out, errs strings.Builder
	box := NewOutbox(&out, &errs, filepath.Join(os.DevNull, "state"))
	box.Add("one\n")
	box.Save(New(oscillation.New(), nil), nil)
	if out.String() != "one\n" || !strings.HasSuffix(errs.String(), "; still watching\n") {
		t.Errorf("printed %q, warned %q", &out, &errs)
	}
}

func TestOutboxFlushesOnlyWhenDue(t *testing.T) {
	long, recent := time.Now().Add(-time.Hour), time.Now().Add(time.Hour) // in the future, so that load does not matter
	for i, c := range []struct {
		flushed, saved time.Time
		lines          []string
		due            bool
	}{
		{long, recent, []string{"a"}, true}, {long, recent, nil, false},
		{recent, recent, []string{"a"}, false}, {recent, long, nil, true},
	} {
		box := &Outbox{out: &strings.Builder{}, flushed: c.flushed, saved: c.saved, lines: c.lines}
		box.FlushIfDue(New(oscillation.New(), nil), nil)
		if box.flushed.Equal(c.flushed) == c.due || box.saved.Equal(c.saved) == c.due {
			t.Errorf("case %d: want due %t", i, c.due)
		}
	}
}
