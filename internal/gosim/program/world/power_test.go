package world

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/server"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// What a loss of power leaves: what was synced, and nothing else. The program prints what it finds.
func TestPowerLossKeepsOnlySyncedData(t *testing.T) {
	dir := programtest.Toy(t)
	for _, c := range []struct{ name, does, has, strict string }{
		{"nothing is synced", "write:a:1", "", ""},
		{"a file", "write:a:1 sync:a", "a=1", ""},
		{"a file and its folder", "write:a:1 sync:a sync:.", "a=1", "a=1"},
		{"only the folder", "write:a:1 sync:.", "a=", "a="},
		{"an older part", "write:a:1 sync:a sync:. write:a:2", "a=1", "a=1"},
		{"a file that replaces another", "write:a:1 sync:a sync:. write:b:2 sync:b move:b:a", "a=1 b=2", "a=1"},
		{"and the folder", "write:a:1 sync:a sync:. write:b:2 sync:b move:b:a sync:.", "a=2", "a=2"},
		{"another file is synced later", "write:a:1 sync:a sync:. write:b:2 sync:b move:b:a write:c:3 sync:c", "a=2 c=3", "a=1"},
		{"a removed file", "write:a:1 sync:a sync:. remove:a", "a=1", "a=1"},
		{"a removed file, synced", "write:a:1 sync:a sync:. remove:a sync:.", "", ""},
		{"written again", "write:a:123 sync:a sync:. again:a:4", "a=123", "a=123"},
		{"written again, and another synced", "write:a:123 sync:a sync:. again:a:4 write:b:5 sync:b", "a=4 b=5", "a=123"},
		{"and not closed, and another synced", "write:a:123 sync:a sync:. begin:a:4 write:b:5 sync:b", "a= b=5", "a=123"},
		{"replaced, and another synced", "write:a:1 sync:a sync:. write:b:2 move:b:a write:c:3 sync:c", "a=2 c=3", "a=1"},
		{"cut", "write:a:123 sync:a sync:. cut:a:1 sync:a", "a=1", "a=1"},
		{"a folder", "folder:d/e write:d/e/a:1 sync:d/e/a sync:d/e sync:d sync:.", "d/ d/e/ d/e/a=1", "d/ d/e/ d/e/a=1"},
		{"a folder in another that is not synced", "folder:d/e write:d/e/a:1 sync:d/e/a sync:d/e", "d/ d/e/ d/e/a=1", ""},
		{"a moved folder", "folder:d write:d/a:1 sync:d/a sync:d sync:. move:d:e write:e/b:2 sync:e/b sync:.", "e/ e/a=1 e/b=2",
			"e/ e/a=1"},
		{"two names", "write:a:1 link:a:b sync:a sync:. write:b:2", "a=1 b=1", "a=1 b=1"},
		{"old system calls", "old:a:1 old:b:2 sync:a sync:b sync:. oldmove:b:c sync:.", "a=1 c=2", "a=1 c=2"},
	} {
		for _, disk := range []string{"ext4", scenario.StrictDisk} {
			t.Run(c.name+", "+disk, func(t *testing.T) {
				o, lines := runScenario(t, dir, "client c runs ./toy disk {n} "+c.does+"\ndisk "+disk+"\n1s unplug c for=1s\nsettle 1s")
				want := c.has
				if disk == scenario.StrictDisk {
					want = c.strict
				}
				if all := strings.Join(lines, "\n"); o.Violation != nil || !strings.Contains(all, "done\n1 has "+want+"\n") {
					t.Errorf("want %q, have %v\n%s", want, o.Violation, all)
				}
			})
		}
	}
}

// Linux writes by itself what has waited long enough: names first, and data later.
func TestWritebackPersistsNamesBeforeData(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	for at, want := range map[string]string{
		"4s": "", "6s": "a=", "29s": "a=", "31s": "a=1", "41s": "a=1", "71s": "a=12", // the second data are from 40s on
	} {
		_, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy disk {n} write:a:1 wait:40s write:a:2\n"+at+" unplug c for=1s\nsettle 1s")
		if all := strings.Join(lines, "\n"); !strings.Contains(all, "1 has "+want+"\n") {
			t.Errorf("power lost at %s: want %q, have\n%s", at, want, all)
		}
	}
}

// The power may fail in the middle of what a program does at one moment.
func TestPowerLossDuringNthDiskOperation(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	const does = "write:a:1 sync:a wait:1s write:b:2 sync:b move:b:a sync:."
	for i, want := range []string{"a=1", "a=1", "a=1", "a=1 b=2", "a=1 b=2", "a=2"} {
		_, lines := runScenario(t, programtest.Toy(t), fmt.Sprintf("client c runs ./toy disk {n} %s\n500ms unplug c after=%d for=2s\nsettle 1s", does,
			i+1))
		if all := strings.Join(lines, "\n"); !strings.Contains(all, "1 has "+want+"\n") {
			t.Errorf("in operation %d: want %q, have\n%s", i+1, want, all)
		}
	}
}

// Linux writes file by file, so a loss of power often leaves all of one file and nothing of another.
func TestPowerFileByFile(t *testing.T) {
	const does = "write:a:1 write:b:2 write:a:3 write:b:4"
	for state, want := range []string{"", "a=13 b=", "a= b=24"} {
		_, lines := runScenario(t, programtest.Toy(t), fmt.Sprintf("client c runs ./toy disk {n} %s\n1s unplug c state=%d for=1s\nsettle 1s", does, state))
		if all := strings.Join(lines, "\n"); !strings.Contains(all, "1 has "+want+"\n") {
			t.Errorf("state %d: want %q, have\n%s", state, want, all)
		}
	}
}

// Disks fail as real ones do, and continue when the fault is over.
func TestFailingDisks(t *testing.T) {
	for _, c := range []struct{ fault, says string }{
		{"failing-reads", "read a: input/output error"},
		{"failing-writes", "write:a:2 write a: input/output error"},
		{"failing-syncs", "sync:a sync a: input/output error"},
		{"read-only-disk", "open a: read-only file system"},
	} {
		t.Run(c.fault, func(t *testing.T) {
			_, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy disk 1 write:a:1 wait:600ms write:a:2 sync:a wait:1s\n"+
				"500ms "+c.fault+" c for=1s\n1s crash c for=100ms\nsettle 5s")
			if all := strings.Join(lines, "\n"); !strings.Contains(all, c.says) {
				t.Errorf("no program printed %q:\n%s", c.says, all)
			}
		})
	}
}

// On a full disk, a vectored write to a file without blocks fails, and one within the blocks of a file does not.
func TestFullDiskRefusesVectoredWrites(t *testing.T) {
	_, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy disk 1 write:a:1234 write:b: wait:600ms "+
		"writev:a:xxx writev:b:y pwritev:a:xxx pwritev:b:y pwritev2:a:xxx pwritev2:b:y\n"+
		"500ms full-disk c for=1s\nsettle 1s")
	all := strings.Join(lines, "\n")
	for _, call := range []string{"writev", "pwritev", "pwritev2"} {
		if !strings.Contains(all, " "+call+":b:y no space left on device") || strings.Contains(all, ":xx") {
			t.Errorf("want only the second %s to fail, have\n%s", call, all)
		}
	}
}

func TestReadOnlyDiskRefusesTruncationByName(t *testing.T) {
	_, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy disk 1 write:a:1234 cut:a:3 wait:600ms cut:a:2 cut:b:1\n"+
		"500ms read-only-disk c for=1s\nsettle 1s")
	all := strings.Join(lines, "\n")
	if strings.Contains(all, "cut:a:3") || !strings.Contains(all, "truncate a: read-only file system") ||
		!strings.Contains(all, "truncate b: no such file") {
		t.Errorf("want the truncation during the fault to fail, have\n%s", all)
	}
}

// What a failed sync should have written never gets to the disk, even if the next sync does not fail.
func TestFailedSyncLosesItsData(t *testing.T) {
	_, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy disk {n} write:a:1 sync:a write:a:2 wait:1s sync:a wait:1s write:a:3 sync:a\n"+
		"500ms failing-syncs c for=1s\n3s unplug c for=1s\nsettle 1s")
	if all := strings.Join(lines, "\n"); !strings.Contains(all, "1 has a=1\x003\n") {
		t.Errorf("want the second byte lost, have\n%q", all)
	}
}

// One bit in each page is wrong, and stays so.
func TestWrongBitsCorruptsEachPage(t *testing.T) {
	_, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy disk {n} fill:a:x fill:a:x sync:a\n1s crash c for=1s\n"+
		"1s wrong-bits c for=2s\n4s crash c for=1s\nsettle 1s")
	all := strings.Join(lines, "\n")
	if !strings.Contains(all, "1 has a=map[120:8192]") || strings.Count(all, "120:8190") != 1 {
		t.Errorf("want two wrong bytes once, have\n%s", all)
	}
}

func TestUnplugChoosesAndCountsCrashStates(t *testing.T) {
	for _, c := range []struct {
		unplug, trace, skipped string
		count                  bool
		losses                 []expect.Loss
	}{
		{"", "; 1s a loses the new name f", "", false, nil},
		{"", "; 1s a loses the new name f", "", true, []expect.Loss{{Step: 1, Host: "a", States: 2}}},
		{"state=1", "", "", false, []expect.Loss{{Step: 1, Host: "a", States: 2}}},
		{"state=2", "", "1s unplug a state=2: a has only disk states 0 to 1", false, []expect.Loss{{Step: 1, Host: "a", States: 2}}},
	} {
		w := newStubWorld(t, "host a runs ./kv\n0s heal\n1s unplug a "+c.unplug+"\n2s unplug a\nsettle 1s")
		w.plan.CountCrashStates, w.hosts[0].disk = c.count, diskWithNewFile(t)
		w.timeline.Direct(&w.plan.Steps[1])
		w.timeline.Direct(&w.plan.Steps[2])
		w.advance("3s")
		programtest.WantList(t, c.unplug, w.trace, "1s a unplug; 1s a crash"+c.trace)
		programtest.WantList(t, c.unplug, w.timeline.Skipped, c.skipped)
		if !slices.Equal(w.judge.Outcome.Losses, c.losses) || (len(powerLossesInVerdict(w)) > 0) != (c.trace != "") {
			t.Errorf("%q: losses %+v, want %+v; for the verdict: %v", c.unplug, w.judge.Outcome.Losses, c.losses, w.judge.Outcome.Violation)
		}
	}
}

func TestLongListsOfLostDataAreCutOff(t *testing.T) {
	for n, want := range map[int]struct{ verdict, lastTraced string }{
		4:  {"f1; f2; f3; f4", "f4"},
		5:  {"f1; f2; f3; f4; and 1 more", "f5"},
		20: {"f1; f2; f3; f4; and 16 more", "f20"},
		22: {"f1; f2; f3; f4; and 18 more", "2 other things"},
	} {
		w := newStubWorld(t, programtest.TwoServers)
		var lost []string
		for i := range n {
			lost = append(lost, fmt.Sprint("f", i+1), "f1") // a duplicate does not count
		}
		w.reportLostData(w.host("a"), 1, lost)
		programtest.WantList(t, "verdict", powerLossesInVerdict(w), "0s a lost power, and with it: "+want.verdict)
		programtest.WantList(t, "end of the trace", w.trace[min(n, 21)-1:], "0s a loses "+want.lastTraced)
	}
}

// diskWithNewFile returns a disk on which a program has just created the file f.
func diskWithNewFile(t *testing.T) *disk.Disk {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("the model of a disk needs the inode numbers of Linux")
	}
	dir := t.TempDir()
	d := disk.New(disk.Config{LiveDir: dir, DurableDir: t.TempDir(), Clock: func() sim.Time { return 0 }})
	info, err := os.Stat(dir)
	if err := errors.Join(err, d.Load()); err != nil {
		t.Fatal(err)
	}
	var entry []byte
	for _, word := range []uint64{overlay.Inode(info), 1 << 62, 0o644, uint64(len("f"))} {
		entry = binary.LittleEndian.AppendUint64(entry, word)
	}
	if err := d.ApplyRecord(overlay.EntriesChanged, 0, append(entry, "f"...)); err != nil {
		t.Fatal(err)
	}
	return d
}

// powerLossesInVerdict ends the run with a violation, and returns what that says about power losses.
func powerLossesInVerdict(w *stubWorld) []string {
	v := &expect.Violation{}
	w.judge.Violate(v)
	return v.Because
}

func TestDiskFaultsOverlapAndEndSeparately(t *testing.T) {
	w := newStubWorld(t, `host a,real runs ./kv
		1s full-disk a,real for=2s
		2s failing-reads a for=2s
		2s slow-disk a,real by=1s for=3s
		settle 1s`)
	a, real := w.host("a"), w.host("real")
	real.serverKind = &server.Kind{}
	w.scheduleDirectives()
	for _, c := range []struct {
		at     string
		faults overlay.DiskFault
		delay  sim.Duration
	}{
		{"1s", overlay.DiskFull, 0}, {"2s", overlay.DiskFull | overlay.NoReads, sim.Second},
		{"3s", overlay.NoReads, sim.Second}, {"5s", 0, 0},
	} {
		if w.advance(c.at); a.faults != c.faults || a.syncDelay != c.delay || real.faults != 0 || real.syncDelay != 0 {
			t.Errorf("at %s: faults %v and delay %s; on a real disk %v and %s", c.at, a.faults, a.syncDelay, real.faults,
				real.syncDelay)
		}
	}
	programtest.WantList(t, "trace", slices.DeleteFunc(w.trace, func(line string) bool { return strings.Contains(line, "real") }),
		"1s a full-disk; 2s a failing-reads; 2s a slow-disk by=1s; 3s a room on the disk; 4s a files can be read; "+
			"5s a slow-disk off")
}

func TestWhatCannotBeSimulatedIsOmitted(t *testing.T) {
	w := newStubWorld(t, "host db,c runs ./kv\n1s full-disk db\n2s unplug c\n3s crash c\nsettle 1s")
	w.host("db").serverKind, w.host("c").syncsInC = server.KindOf("postgres"), true
	w.plan.Programs.DisabledAsserts, w.plan.Programs.LostAsserts = []string{"own", "of a library"}, []string{"own"}
	for i := range w.plan.Steps {
		w.timeline.Direct(&w.plan.Steps[i])
	}
	w.advance("4s")
	w.reportWhatHadNoEffect()
	o := &w.judge.Outcome
	programtest.WantList(t, "lines", o.OmissionsOf(expect.SkippedLine),
		"unplug c loses no data, since C code syncs its files (write crash); 1s full-disk db: db has a real disk")
	programtest.WantList(t, "assertions", o.OmissionsOf(expect.AssertionsOff), "own")
	programtest.WantList(t, "notes", cli.NoteTexts(o.Unjudged), "of a library")
}
