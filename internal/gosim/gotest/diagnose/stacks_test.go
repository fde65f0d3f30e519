package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/fakebin"
)

// tracebackOf returns a traceback as the runtime prints it, for frames of the form function@position. The prefix "go:"
// marks the function that has created the goroutine.
func tracebackOf(id int, state, frames string) string {
	text := fmt.Sprintf("goroutine %d [%s]:\n", id, state)
	for _, f := range fakebin.FramesOf(frames) {
		call := fmt.Sprintf("%s(%#x, {0x1?, ...})", f.Function, id)
		if creator, ok := strings.CutPrefix(f.Function, "go:"); ok {
			call = fmt.Sprintf("created by %s in goroutine %d", creator, id-1)
		}
		text += fmt.Sprintf("%s\n\t%s +%#x\n", call, f.At, id)
	}
	return text + "\n"
}

func TestEqualStacksAreMergedAndThoseOfTheFrameworkDropped(t *testing.T) {
	const worker = "runtime.gopark@runtime/proc.go:1 m.F@m/a.go:5 go:m.F@m/a.go:4"
	output := "before\n" + tracebackOf(1, "chan receive", "testing.(*T).Run@testing/t.go:1 m.TestF@m/a.go:1") +
		tracebackOf(2, "select", "time.Sleep@time/t.go:1 go:testing.Main@testing/t.go:1") +
		tracebackOf(3, "sleep", "time.Sleep@time/t.go:1")
	for id := 10; id < 16; id++ {
		output += tracebackOf(id, fmt.Sprintf("chan send (durable), %d minutes, synctest bubble 1", id), worker)
	}
	output += tracebackOf(20, "select", worker) +
		tracebackOf(21, "select", "runtime.gopark@runtime/proc.go:1 m.F@m/a.go:5 go:m.G@m/a.go:10") +
		strings.Replace(tracebackOf(22, "running", "m.F@m/a.go:7 m.G@m/a.go:10"), "m.G", "...9 frames elided...\nm.G", 1) +
		"after\n"
	text, stacks := SplitStacks(output)
	got, p := text+"\n", sendingPackage(t)
	for _, s := range stacks {
		got += s.Format(p)
	}
	const want = `before
after
goroutines 10, 11, 12, 13, 14 and 1 more [chan send]:
  a.go:5  m.F()
  a.go:4  created by m.F
goroutine 20 [select]:
  a.go:5  m.F()
  a.go:4  created by m.F
goroutine 21 [select]:
  a.go:5  m.F()
  a.go:10  created by m.G
goroutine 22 [running]:
  a.go:7  m.F()
  a.go:10  m.G()
`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if got := (&stack{Ids: strings.Fields("1 2 3 4 5")}).goroutines(); got != "goroutines 1, 2, 3, 4, 5" {
		t.Errorf("got %s", got)
	}
}

func TestLeakIsAtTheInnermostFrameOfUserCode(t *testing.T) {
	const lock, network = "sync.(*Mutex).Lock@sync/m.go:1 ", "net.wait@net/gyre_socket.go:1 net.Read@net/net.go:1 "
	p := sendingPackage(t)
	for _, c := range []struct {
		state, frames string
		want          []string
	}{
		{"sync.Mutex.Lock", lock + "m.F@m/a.go:7 m.G@m/a.go:10", []string{"a.go:7 waits for a lock", "a.go:10 caller"}},
		{"sync.Mutex.Lock", lock + "go:m.F@m/a.go:4", []string{"a.go:4 waits for a lock"}},
		{"select", network + "m.F@m/a.go:7", []string{"a.go:7 waits for the network"}},
		{"chan receive", "m.F@m/a.go:7", []string{"a.go:7 waits to receive"}},
		{"runnable", network + "m.F@m/a.go:7", nil},
	} {
		var got []string
		// The second goroutine has another stack, but is blocked at the same place.
		output := tracebackOf(1, c.state, c.frames) + tracebackOf(2, c.state, "runtime.gopark@runtime/a.go:1 "+c.frames)
		for _, leak := range ParseLeaks(p, output) {
			for _, row := range leak.Rows() {
				got = append(got, row.Position+" "+row.Note)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.frames, got, c.want)
		}
	}
}

func TestFrameLosesItsArgumentsAndOffsets(t *testing.T) {
	for _, c := range []struct {
		function, position string
		want               frame
	}{
		{"m.(*T).F(0x1, {0x2?, _})", "\t/a.go:5 +0x1d fp=0xc0 sp=0xb0 pc=0x4", frame{"m.(*T).F()", "/a.go:5"}},
		{"m.F[...](...)", "\t/a +0x/a.go:5", frame{"m.F[...]()", "/a +0x/a.go:5"}},
		{"m.(*T).F", "\tC:/a.go:5 +0x1d", frame{"m.(*T).F", "C:/a.go:5"}},
	} {
		var s stack
		s.addFrame(c.function, c.position)
		if s.frames[0] != c.want {
			t.Errorf("got %q, want %q", s.frames[0], c.want)
		}
	}
}

func TestProfilerLabelsHideNoGoroutine(t *testing.T) {
	plain := tracebackOf(7, "select", "m.F@m/a.go:5")
	text, stacks := SplitStacks(strings.Replace(plain, "]:", `] {job: sync, shard: "[1] {2}"}:`, 1))
	if text != "" || len(stacks) != 1 || stacks[0].state != "select" {
		t.Errorf("got %+v, and the text %q", stacks, text)
	}
}
