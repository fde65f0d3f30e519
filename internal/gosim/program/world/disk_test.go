package world

import (
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

// diskSays runs the toy's disk operations under a timeline, and returns what it prints after its first line, joined by
// semicolons.
func diskSays(t *testing.T, operations, timeline string) string {
	t.Helper()
	o, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy disk {n} "+operations+"\n"+timeline+"\nsettle 1s")
	if o.Violation != nil || len(lines) == 0 {
		t.Fatalf("%v\n%s", o.Violation, strings.Join(lines, "\n"))
	}
	for i, line := range lines {
		lines[i] = strings.TrimPrefix(line, "1 ")
	}
	return strings.TrimSuffix(strings.Join(lines[1:], "; "), "; exit status 0")
}

const (
	noSpace = "no space left on device"
	ioError = "input/output error"
)

func TestDiskFaultsAreThoseOfLinux(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	for _, c := range programtest.DiskFaults {
		if says := diskSays(t, c.Operations+" exit", "500ms "+c.Fault+" c for=1s"); says != c.Says {
			t.Errorf("%s: %s\nhave %s\nwant %s", c.Fault, c.Operations, says, c.Says)
		}
	}
}

func TestEveryKindOfSyncFails(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	const mapped = "write:a:12 sync:a map:a "
	for _, c := range []struct{ operations, says string }{
		{"osync:a:12 fault osync:a:345", "offset 2 size 2; offset 0 size 3; osync:a:345 write a: " + ioError + "; done; has a=12"},
		{"odsync:a:12 fault odsync:a:3", "offset 2 size 2; offset 0 size 2; odsync:a:3 write a: " + ioError + "; done; has a=12"},
		{"appendsync:a:1 fault appendsync:a:1", "appendsync wrote 2; appendsync wrote -1; appendsync:a:1 " + ioError + "; done; has a=vw"},
		{mapped + "fault poke:a:0 msync:a:0", "msync:a:0 " + ioError + "; done; has a=12"},
		{mapped + "fault masync:a:0", "done; has a=12"},
		{"write:a:1 fault sync:.", "sync:. sync .: " + ioError + "; done; has "},
		{"write:a:1 fault syncfs:a", "syncfs:a " + ioError + "; done; has "},
		// Each descriptor that was open reports the failure once.
		{"hold:a write:a:1 fault sync:a fault syncheld:a syncheld:a sync:a",
			"sync:a sync a: " + ioError + "; syncheld:a sync a: " + ioError + "; done; has a="},
		{"write:a:123 sync:a cut:a:1 fault sync:a fault sync:a", "sync:a sync a: " + ioError + "; done; has a=1"},
	} {
		if says := diskSays(t, c.operations, "500ms failing-syncs c for=1s\n3s unplug c for=1s"); says != c.says {
			t.Errorf("%s\nhave %s\nwant %s", c.operations, says, c.says)
		}
	}
}

func TestCopiesFailLikeReadsAndWrites(t *testing.T) {
	for _, fault := range []string{"failing-reads", "failing-writes"} {
		if says := diskSays(t, "write:b:1 fault copy:a:b", "500ms "+fault+" c for=1s"); !strings.Contains(says, "copy:a:b "+ioError) {
			t.Errorf("%s: %s", fault, says)
		}
	}
}

func TestPowerLossKeepsWhatLinuxKeeps(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	const synced, twoPages = "write:a:12 sync:a sync:. ", "fill:a:x fill:a:y sync:a sync:. map:a poke:a:0 poke:a:1 "
	for _, c := range []struct{ operations, timeline, has string }{
		{synced + "fchmod:a:04755 sync:a", "", "a(urwxr-xr-x)=12"},
		{synced + "chmod:a:0700 sync:a", "disk strict", "a(-rwx------)=12"},
		{synced + "chmod:a:0700", "", "a=12"},
		{synced + "chmod:a:0700", "6s unplug c for=1s", "a(-rwx------)=12"},
		{synced + "chmod:a:0700", "2s unplug c state=1 for=1s", "a(-rwx------)=12"},
		{"fifo:f sync:.", "", "f|"},
		{synced + "pappend:a:3 sync:a", "", "a=123"},
		{synced + "link:a:b rename:a:b sync:.", "", "a=12 b=12"},
		{synced + "link:a:b remove:b write:c:3 copy:a:c remove:c sync:a", "", "a=123"},
		{"write:b:1 copysync:a:b remove:b sync:.", "", "a=1"},
		{"unnamedsync:a:1 sync:.", "disk strict", "a=1"},
		{"unnamed:a:1 sync:.", "", "a="},
		{synced + "write:b:3 wait:20s copy:a:b wait:20s copy:a:b", "51s unplug c for=1s", "a=1233 b=3"},
		{synced + "write:a:3 meanwhile:a:4 sync:a", "0s slow-disk c by=100ms for=1s", "a=123"},

		{synced + "map:a poke:a:0", "29s unplug c for=1s", "a=12"},
		{synced + "map:a poke:a:0", "31s unplug c for=1s", "a=!2"},
		{synced + "map:a poke:a:0", "disk strict\n10m unplug c for=1s", "a=12"},
		{synced + "map:a poke:a:0", "2s unplug c state=1 for=1s", "a=!2"},
		{synced + "map:a wait:590s poke:a:0", "10m unplug c for=1s", "a=12"},
		{synced + "map:a wait:569s poke:a:0 wait:20s", "10m unplug c for=1s", "a=!2"},
		{synced + "map:a wait:10m poke:a:0 wait:20s write:b:1", "1s unplug c after=1 for=1h", "a=12"},
		{synced + "map:a poke:a:0 masync:a:0", "", "a=12"},
		{synced + "mapprivate:a write:a:3 msync:a:0", "", "a=12"},
		{twoPages + "msync:a:1", "", "a=map[33:1 120:4096 121:4095]"},
	} {
		if !strings.Contains(c.timeline, "unplug") {
			c.timeline += "\n2s unplug c for=1s"
		}
		if says := diskSays(t, c.operations, c.timeline); !strings.HasSuffix(says, "has "+c.has) {
			t.Errorf("%s\n%s\nhave %s\nwant has %s", c.operations, c.timeline, says, c.has)
		}
	}
}

// The findings of earlier releases rely on these differences from Linux.
func TestFirstDiskModelStaysAsItWas(t *testing.T) {
	for _, c := range []struct{ operations, timeline, says string }{
		{"write:a:1 fault write:a:2 folder:d", "500ms full-disk c for=1s", "write:a:2 write a: " + noSpace + "; done"},
		{"fault osync:a:1 sync:.", "500ms failing-syncs c for=1s", "offset 1 size 1; done"},
		{"write:a:1 sync:a chmod:a:0644 write:a:2", "1s unplug c state=1 for=1s", "done; has a=12"},
		{"write:a:1 sync:a map:a poke:a:0 masync:a:0", "1s unplug c for=1s", "done; has a=!"},
	} {
		if says := diskSays(t, c.operations, "disk-model 1\n"+c.timeline); says != c.says {
			t.Errorf("%s\nhave %s\nwant %s", c.operations, says, c.says)
		}
	}
}

func TestFindingsKeepTheirDiskModel(t *testing.T) {
	const header, scenario = "# kv: 2s a: it fails\n", "host a runs ./kv\nseed 1\nclock moves\n1s full-disk a\nsettle 1s\n"
	for text, isFirst := range map[string]bool{scenario: false, header + scenario: true} {
		p := programtest.MustParse(t, text)
		saved := programtest.MustParse(t, p.TextAt(p.File, []string{header[2 : len(header)-1]}))
		refitted, _, _ := programtest.MustParse(t, scenario).Refit(saved)
		if (p.DiskModel == "1") != isFirst || (saved.DiskModel == "1") != isFirst || (refitted.DiskModel == "1") != isFirst {
			t.Errorf("want the first model: %t, for\n%s\nwhich is saved as\n%s", isFirst, text, saved)
		}
	}
}
