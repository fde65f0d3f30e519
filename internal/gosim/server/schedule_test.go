package server

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unsafe"
)

func TestLibraryHasTheSameLayoutOfSharedMemory(t *testing.T) {
	if err := WhyRealClock(); err != nil {
		t.Skip(err)
	}
	var s shared
	source := "#include <stddef.h>\n#include <stdint.h>\n#include \"shared.h\"\n"
	for expression, want := range map[string]uintptr{
		"sizeof *shared":                                  unsafe.Sizeof(s),
		"WAKE_SIGNAL":                                     uintptr(wakeSignal),
		"offsetof(struct process, alarm)":                 unsafe.Offsetof(s.slots[0].alarm),
		"offsetof(__typeof__(*shared), overlap)":          unsafe.Offsetof(s.overlap),
		"offsetof(__typeof__(*shared), halted)":           unsafe.Offsetof(s.halted),
		"offsetof(__typeof__(*shared), turn)":             unsafe.Offsetof(s.turn),
		"offsetof(__typeof__(*shared), keep_alive_count)": unsafe.Offsetof(s.keepAliveCount),
		"offsetof(__typeof__(*shared), processes)":        unsafe.Offsetof(s.slots),
	} {
		source += fmt.Sprintf("_Static_assert(%s == %d, %[1]q);\n", expression, want)
	}
	c := exec.Command("cc", "-fsyntax-only", "-I_preload", "-xc", "-")
	c.Stdin = strings.NewReader(source)
	if out, err := c.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestTicksFollowTheEarliestTimer(t *testing.T) {
	s := &Server{scheduler: scheduler{shared: &shared{slotsUsed: 2}}, conns: []*conn{{}}}
	now := Clocks{Monotonic: time.Hour}
	s.setClocks(now)
	expect := func(when string, want time.Duration) {
		t.Helper()
		if got := s.nextTick(now); got != want {
			t.Errorf("%s: the next tick is in %v, want %v", when, got, want)
		}
	}
	expect("without timers", 0)
	s.shared.slots[0].deadline, s.shared.slots[1].alarm = time.Hour+time.Minute, time.Hour+time.Millisecond
	expect("with an alarm", time.Millisecond)
	s.polled = true
	expect("polled", tickWhileIdle)
	s.polled, s.conns, s.lastClient = false, nil, time.Hour-time.Minute
	expect("a minute after the last client", 6*time.Second)

	s.skipToNextTimer()
	s.setClocks(now)
	if s.shared.monotonic != time.Hour+time.Millisecond {
		t.Errorf("after a skip, the monotonic clock reads %v", s.shared.monotonic)
	}
}

func TestLatestKeepAliveOfEachConnectionCounts(t *testing.T) {
	var s shared
	for ; s.keepAliveCount < 70; s.keepAliveCount++ { // more than the ring holds
		k := &s.keepAlives[int(s.keepAliveCount)%len(s.keepAlives)]
		k.connection, k.enabled, k.idle, k.userTimeout = s.keepAliveCount%2, s.keepAliveCount%2, s.keepAliveCount, 5
	}
	got := s.takeKeepAlives()
	even := keepAlive{idle: 68, userTimeout: 5}
	if got[0] != even || got[1].idle != 69 || got[1].enabled != 1 || s.takeKeepAlives() != nil {
		t.Errorf("%+v", got)
	}
}

func TestServerSaysWhyItsTimersAreReal(t *testing.T) {
	if err := WhyRealClock(); err != nil {
		t.Skip(err)
	}
	executable := filepath.Join(t.TempDir(), "redis-server")
	if err := os.WriteFile(executable, []byte("POSIX clock_gettime"), 0o666); err != nil {
		t.Fatal(err)
	}
	for want, state := range map[string]*shared{
		"<nil>": {slotsUsed: 1}, "ignores LD_PRELOAD": {}, "more than 4096 processes": {slotsUsed: 1, overflowed: 1},
	} {
		s := &Server{kind: &redis, executable: executable, scheduler: scheduler{shared: state}}
		if got := fmt.Sprint(s.WhyRealTimers()); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
