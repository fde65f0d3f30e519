package world

import (
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

// Each call on a socket returns what it returns on Linux: the same program runs natively on loopback, and is simulated,
// alone and on two hosts.
func TestSocketsAsOnLinux(t *testing.T) {
	longtest.BeforeMerge(t, "the native run waits in real time")
	dir := programtest.Toy(t)
	cases := func(lines []string) map[string][]string {
		calls := map[string][]string{}
		for _, line := range lines {
			if name, call, ok := strings.Cut(line, ": "); ok {
				calls[name] = append(calls[name], call)
			}
		}
		return calls
	}
	simulate := func(plan string) map[string][]string {
		_, lines := runScenario(t, dir, plan)
		for i := range lines {
			_, lines[i], _ = strings.Cut(lines[i], " ") // without the number of the host
		}
		return cases(lines)
	}
	alone := simulate("client c runs ./toy sockets\nsettle 1m")
	onTwoHosts := simulate("host n1 runs ./toy sockets listen :7000\nclient c runs ./toy sockets n1:7000\nsettle 1m")
	compareWithNativeRun(t, dir, "./toy sockets", func(output string) string {
		linux := cases(strings.Split(output, "\n"))
		if len(linux) == 0 {
			t.Fatalf("the native run has no cases:\n%s", output)
		}
		var diffs strings.Builder
		for _, name := range slices.Sorted(maps.Keys(linux)) {
			if diff := cmp.Diff(linux[name], alone[name]); diff != "" {
				fmt.Fprintf(&diffs, "%s:\n%s", name, diff)
			}
			if diff := cmp.Diff(linux[name], onTwoHosts[name]); diff != "" && !strings.HasPrefix(name, "unix, ") {
				fmt.Fprintf(&diffs, "%s, on two hosts:\n%s", name, diff)
			}
		}
		return diffs.String()
	})
}

// A datagram arrives whole if its segment size is 0, and a raw system call can read one whose sender is not IPv4.
func TestUnusualDatagramsArrive(t *testing.T) {
	for _, way := range []string{"unsegmented", "udp6", "unixgram"} {
		t.Run(way, func(t *testing.T) {
			_, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy datagram "+way+"\nsettle 1s")
			if all := strings.Join(lines, "\n"); !strings.Contains(all, `read "0123456789", <nil>`) {
				t.Errorf("the datagram did not arrive:\n%s", all)
			}
		})
	}
}

// A host that has lost its power, or a network that is cut, says nothing. How long Linux waits then is known from its
// documentation, and from runs by hand: there is no quick way to cut the power of a real one here.
func TestUnreachablePeerTimesOutAsOnLinux(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	dir := programtest.Toy(t)
	for _, c := range []struct{ name, client, fault, says string }{
		{"no power, idle", "", "1s unplug n1 for=1h", "2m31s, read: read: connection timed out"},
		{"no power, writes", " write", "1s unplug n1 for=1h", "15m26s, write: write: connection timed out"},
		{"no power, idle, asks more often", " often", "1s unplug n1 for=1h", "9s, read: read: connection timed out"},
		{"no power, idle, asks later", " later", "1s unplug n1 for=1h", "3m16s, read: read: connection timed out"},
		{"no power, idle, asks in another way", " config", "1s unplug n1 for=1h", "1m3s, read: read: connection timed out"},
		{"no power, idle, with a limit", " limit", "1s unplug n1 for=1h", "46s, read: read: connection timed out"},
		{"no power, writes, with a limit", " write limit", "1500ms unplug n1 for=1h", "42s, write: write: connection timed out"},
		{"power comes back, but nobody asks", " off", "1s unplug n1 for=20s\n2m crash n1", ""}, // it waits forever
		{"power comes back, idle", "", "1s unplug n1 for=20s", "31s, read: read: connection reset by peer"},
		{"power comes back, writes", " write", "1s unplug n1 for=20s", "27s, write: write: connection reset by peer"},
		{"power comes back before it writes", " write", "1500ms unplug n1 for=100ms", "3s, write: write: connection reset by peer"},
		{"killed, idle", "", "1s crash n1", "1s, EOF"},
		{"killed, writes", " write", "1s crash n1", "2s, write: write: broken pipe"},
		{"killed, datagrams", " datagrams", "1500ms crash n1 for=5s", "3s, read: read: connection refused"},
		{"no power, datagrams", " datagrams", "1s unplug n1 for=1h", ""},
		{"cut, datagrams", " datagrams", "1s cut n1->c for=1h", ""},
		{"cut, idle", "", "1s cut n1->c for=1h", "2m31s, read: read: connection timed out"},
		{"cut, writes", " write", "1s cut n1<->c for=1h", "15m26s, write: write: connection timed out"},
		{"half-open, idle", "", "1s half-open n1->c", "16s, read: read: connection reset by peer"},
		{"half-open, writes", " write", "1500ms half-open n1->c", "3s, write: write: connection reset by peer"},
		{"half-open, as earlier releases played it", " write", "1500ms half-open n1->c\nclock stands", ""},
		{"cut for a minute, idle", "", "1s cut n1->c for=1m\n2m crash n1", "2m0s, EOF"},
		{"cut for a while, writes", " write", "1s cut n1<->c for=5m\n10m crash n1",
			"5m26s, write: write: connection reset by peer"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o, lines := runScenario(t, dir, "host n1 runs ./toy sockets listen :7000\nclient c runs ./toy wait n1:7000"+c.client+
				"\n"+c.fault+"\nsettle 1m")
			all := strings.Join(lines, "\n")
			fails := strings.Contains(all, "failed after")
			if o.Violation != nil || fails != (c.says != "") || fails && !strings.Contains(all, "failed after "+c.says) {
				t.Errorf("want %s, have %v\n%s", c.says, o.Violation, all)
			}
		})
	}
}

// A half-open fault may hit while the server has accepted a connection but the client has not seen its dial complete.
// The simulator must remember that connection, or the client would wait forever.
func TestHalfOpenWhileDialling(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	for at := 1200; at < 4000; at += 400 {
		_, lines := runScenario(t, programtest.Toy(t), fmt.Sprintf("host n1 runs ./toy sockets listen :7000\n"+
			"client c runs ./toy wait n1:7000 write\nlink n1<->c latency=1ms\n%dus half-open n1->c\nsettle 5m", at))
		if all := strings.Join(lines, "\n"); !strings.Contains(all, "2 exit status") {
			t.Errorf("after a fault at %dus the client notices nothing:\n%s", at, all)
		}
	}
}

// Programs that others start, and files, do what they do on Linux.
func TestProcessesAndFilesBehaveAsOnLinux(t *testing.T) {
	longtest.BeforeMerge(t, "the native runs wait in real time")
	dir := programtest.Toy(t)
	for _, part := range []string{
		"parent", "ondisk", "family talks", "family ends", "family late",
		"family shells", "family reaps", "become", "clocks", "machine", "web", "addresses", "limits",
		"kernel", "descriptor",
	} {
		t.Run(part, func(t *testing.T) { asOnLinux(t, dir, "./toy "+part) })
	}
}

// The disk is in memory, so a large reservation takes no room. Failures of earlier releases are run as they were.
func TestReservesNoMemory(t *testing.T) {
	for clock, want := range map[string]string{"moves": "1 <nil> 67108864 0", scenario.ClockStands: "1 <nil> 67108864 131072"} {
		if _, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy reserve\nsettle 1s\nclock "+clock); lines[0] != want {
			t.Errorf("clock %s: want %s, have %q", clock, want, lines)
		}
	}
}

// asOnLinux runs a command natively and under simulation. Both must print the same.
func asOnLinux(t *testing.T, dir, command string) {
	t.Helper()
	_, lines := runScenario(t, dir, "client c runs "+command+"\n1h unplug c\nsettle 1m") // so it keeps a journal
	var gyre strings.Builder
	for _, line := range lines {
		_, line, _ = strings.Cut(line, " ")
		if line != "exit status 0" && line != "" {
			fmt.Fprintln(&gyre, line)
		}
	}
	compareWithNativeRun(t, dir, command, func(linux string) string { return cmp.Diff(linux, gyre.String()) })
}

// compareWithNativeRun runs a command natively, and fails the test if diff finds a difference in its output. The native
// program orders its steps by short sleeps, which a busy machine can upset. So a difference counts if three runs in a
// row have one. The simulated run is deterministic, and is not repeated.
func compareWithNativeRun(t *testing.T, dir, command string, diff func(linux string) string) {
	t.Helper()
	args := strings.Fields(command)
	for range 3 {
		c := exec.Command(filepath.Join(dir, args[0]), args[1:]...)
		c.Dir = t.TempDir()
		linux, err := c.Output()
		if err != nil {
			t.Fatal(err)
		}
		difference := diff(string(linux))
		if difference == "" {
			return
		}
		t.Logf("-Linux +Gyre\n%s", difference)
	}
	t.Error("no native run has printed what the simulated one has")
}
