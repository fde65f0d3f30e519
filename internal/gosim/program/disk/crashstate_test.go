package disk

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// diskAfter returns the model of a disk that had the file "old" with the contents "OLD", after a program has reported
// the given operations, which are separated by semicolons. Writes begin at offset 0, and "." is the directory.
func diskAfter(t *testing.T, strict bool, operations string) *Disk {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("the model of a disk needs the inode numbers of Linux")
	}
	dir, now := t.TempDir(), sim.Time(0)
	d := New(Config{LiveDir: dir + "/live", DurableDir: dir + "/durable", Strict: strict, Clock: func() sim.Time { return now }})
	err := errors.Join(os.Mkdir(d.LiveDir, 0o777), os.WriteFile(d.LiveDir+"/old", []byte("OLD"), 0o666), d.Load())
	if err != nil {
		t.Fatal(err)
	}
	inodes := map[string]uint64{}
	for inode, f := range d.inodes {
		inodes[cmp.Or(f.name, ".")] = inode
	}
	word := func(n uint64) string { return string(binary.LittleEndian.AppendUint64(nil, n)) }
	entry := func(name string, inode uint64) string {
		inodes[name] = inode
		return word(inodes["."]) + word(inode) + word(0o644) + word(uint64(len(name))) + name
	}
	for i, operation := range strings.Split(operations, ";") {
		words := append(strings.Fields(operation), "", "")
		verb, name, arg := words[0], words[1], words[2]
		kind, inode, body := overlay.EntriesChanged, inodes[name], ""
		switch verb {
		case "wait":
			now += programtest.TimeOf(name)
		case "create":
			body = entry(name, 1<<62+uint64(i))
		case "remove":
			body = entry(name, 0)
		case "link":
			body = entry(arg, inode)
		case "rename":
			body = entry(name, 0) + entry(arg, inode)
		case "write":
			kind, body = overlay.Wrote, word(0)+arg
		case "resize":
			size, _ := strconv.ParseUint(arg, 10, 64)
			kind, body = overlay.Resized, word(size)
		case "close":
			closing := int64(overlay.Closing)
			kind, body = overlay.Resized, word(uint64(closing))
		case "append":
			kind, body = overlay.Wrote, word(uint64(d.inodes[inode].size))+arg
		case "writeback":
			kind = 0
			if err := d.Writeback(); err != nil {
				t.Fatal(err)
			}
		case "sync": // without a name, the whole disk
			kind = overlay.Synced
		case "fail-sync":
			kind = overlay.SyncFailed
		default:
			t.Fatalf("unknown operation %q", operation)
		}
		if err := d.ApplyRecord(kind, inode, []byte(body)); err != nil {
			t.Fatal(err)
		}
	}
	return d
}

// crashSymbols has a character for persistedNone, persistedAll, persistedHead and persistedTail.
const crashSymbols = "-+<>"

// cutPower applies a crash state, written in crashSymbols and padded with "-". It returns the files that are left, as
// in "a=hi old=OLD", and what was lost.
func cutPower(t *testing.T, d *Disk, state string) (files string, lost []string) {
	t.Helper()
	parts := make([]persisted, len(d.journal))
	for i, symbol := range state {
		parts[i] = persisted(strings.IndexRune(crashSymbols, symbol))
	}
	lost, err := d.ApplyPowerLoss(parts)
	if err != nil || len(d.journal) > 0 || d.dirtyBytes != 0 {
		t.Fatalf("%v; %d changes with %d bytes are left", err, len(d.journal), d.dirtyBytes)
	}
	entries, _ := os.ReadDir(d.LiveDir)
	for _, e := range entries {
		data, _ := os.ReadFile(filepath.Join(d.LiveDir, e.Name()))
		files += fmt.Sprintf(" %s=%s", e.Name(), data)
	}
	return strings.TrimSpace(files), lost
}

// Saved scenarios refer to crash states by their index, so the order matters.
func TestCrashStatesComeInAFixedOrder(t *testing.T) {
	for _, c := range []struct{ operations, ext4, strict string }{
		{"write old x", "- +", "- +"},
		{"write old " + strings.Repeat("x", 1023), "- +", "- +"}, // its middle lies in the first sector
		{"write old " + strings.Repeat("x", 1024), "- + < >", "- + < >"},
		{"write old x; fail-sync old", "-", "-"},
		{"resize old 3", "", ""},
		{"create a; create b", "-- +- ++", "-- -+ +- ++"},
		{"create a; write a x", "-- ++ +-", "-- ++ +-"},
		{"resize old 0; write old x", "-- ++ +-", "-- ++ -+ +-"},
		{"write old x; create a; write a y", "--- ++- -++ +-- +++ -+-", "--- ++- -++ +-- +++ -+-"},
		{"create a; write a x; rename a old", "--- +++ ++- +--", "--- +++ +-+ -++ ++- +-- --+"},
		{"create a; write a x; rename a b", "--- +++ +-+ ++- +--", "--- +++ +-+ -++ ++- +-- --+"},
		{"create a; write a x; fail-sync a; rename a old", "--- +-+ +--", "--- +-+ --+ +--"},
	} {
		for strict, want := range map[bool]string{false: c.ext4, true: c.strict} {
			var states []string
			for _, state := range diskAfter(t, strict, c.operations).CrashStates() {
				for i, part := range state {
					state[i] = crashSymbols[part]
				}
				states = append(states, string(state))
			}
			if got := strings.Join(states, " "); got != want {
				t.Errorf("%.60s, strict: %t\nhave %s\nwant %s", c.operations, strict, got, want)
			}
		}
	}
}

func TestCrashStatesAreLimited(t *testing.T) {
	d := diskAfter(t, true, strings.Repeat("write old x; ", 10)+"write old x")
	if n := len(d.CrashStates()); n != StatesMax {
		t.Errorf("%d states, want %d", n, StatesMax)
	}
}

func TestPowerLossSaysWhatItDropped(t *testing.T) {
	head, tail := strings.Repeat("h", 512), strings.Repeat("t", 600)
	for _, c := range []struct{ operations, state, files, lost string }{
		{"create a; write a hi", "--", "old=OLD", "the new name a"},
		{"create a; write a hi", "+-", "a= old=OLD", "2 bytes of a"},
		{"create a; write a hi", "++", "a=hi old=OLD", ""},
		{"write old a; write old bc; resize old 1", "", "old=OLD", "that old has 1 bytes; 3 bytes of old"},
		{"remove old", "", "old=OLD", "that old was removed"},
		{"write old x; remove old", "-+", "", ""},
		{"rename old new", "", "old=OLD", "that old was renamed to new"},
		{"append old a; append old b", "-+", "old=OLDab", ""}, // a sector is written as a whole
		{"append old " + tail + "; append old b", "-+", "old=OLD" + strings.Repeat("\x00", 509) + tail[509:] + "b", "509 bytes of old"},
		{"link old new", "+", "new=OLD old=OLD", ""},
		{"write old " + head + tail, "<", "old=" + head, "600 bytes of old"},
		{"write old " + head + tail, ">", "old=OLD" + strings.Repeat("\x00", 509) + tail, "512 bytes of old"},
	} {
		files, lost := cutPower(t, diskAfter(t, false, c.operations), c.state)
		if files != c.files {
			t.Errorf("%.60s in state %s leaves %q, want %q", c.operations, c.state, files, c.files)
		}
		programtest.WantList(t, c.state, lost, c.lost)
	}
}

// The power fails while two sectors are overwritten: each state has the old or the new bytes of each.
func TestTornWrite(t *testing.T) {
	old, young := strings.Repeat("o", 512), strings.Repeat("y", 512)
	for p, want := range []string{persistedNone: old + old, persistedAll: young + young, persistedHead: young + old, persistedTail: old + young} {
		d := New(Config{LiveDir: t.TempDir(), DurableDir: t.TempDir()})
		path := filepath.Join(d.LiveDir, "a")
		if err := errors.Join(os.WriteFile(path, []byte(old+old), 0o666), d.Load()); err != nil {
			t.Fatal(err)
		}
		d.journal = []change{{file: d.root.names["a"], data: []byte(young + young)}}
		lost, err := d.ApplyPowerLoss([]persisted{persisted(p)})
		if have, _ := os.ReadFile(path); err != nil || string(have) != want || (len(lost) == 0) != (persisted(p) == persistedAll) {
			t.Errorf("part %d: %v, lost %q, the file has %s", p, err, lost, have)
		}
	}
}
