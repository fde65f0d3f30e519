package proctree

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestStatFileIsParsedAsTheManualSays(t *testing.T) {
	for _, c := range []struct {
		name, state  string
		threads      int
		busy, exited bool
	}{
		{"cat", "S", 1, false, false},
		{"cat", "R", 1, true, false},
		{"cat", "D", 3, true, false},
		{"cat", "Z", 1, false, true},
		{"cat", "X", 1, false, true},
		{"cat", "Z", 2, false, false}, // only the main thread has ended
		{"a) R (b", "S", 1, false, false},
		{strings.Repeat("x", 2000), "S", 1, false, false},
	} {
		// Each number is the position of its field in proc_pid_stat(5).
		stat := fmt.Sprintf("1 (%s) %s 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 %d 21 22\n", c.name, c.state, c.threads)
		want := Process{PID: 1, Parent: 4, Group: 5, Exited: c.exited, busy: c.busy, threads: c.threads, startTime: "22"}
		if got, ok := readStat(1, writeStat(t, stat)); !ok || got != want {
			t.Errorf("%sgot %+v, %v, want %+v", stat, got, ok, want)
		}
	}
	const truncated = "1 (cat) S 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21"
	for _, path := range []string{writeStat(t, truncated), writeStat(t, ""), filepath.Join(t.TempDir(), "missing")} {
		if got, ok := readStat(1, path); ok {
			t.Errorf("%q gives %+v", readFile(path), got)
		}
	}
}

func writeStat(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "stat")
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return path
}

// startBlocked starts a shell script whose input stays open until the test ends, and waits until it is blocked.
func startBlocked(t *testing.T, script string) (*exec.Cmd, []Process) {
	t.Helper()
	if self, _ := os.Readlink("/proc/self"); self != fmt.Sprint(os.Getpid()) {
		t.Skip("/proc belongs to another PID namespace")
	}
	if err := Available(); err != nil {
		t.Fatal(err)
	}
	c := exec.Command("/bin/sh", "-c", script)
	input, err := c.StdinPipe()
	if err = errors.Join(err, c.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		input.Close()
		c.Wait()
	})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	tree, err := AwaitIdle(ctx, c.Process.Pid, nil)
	if err != nil || len(tree) == 0 {
		t.Fatalf("%+v, %v", tree, err)
	}
	return c, tree
}

func TestTreeListsParentsBeforeChildren(t *testing.T) {
	c, tree := startBlocked(t, "cat | cat")
	if len(tree) != 3 || tree[0].PID != c.Process.Pid || tree[0].Parent != os.Getpid() {
		t.Fatalf("the shell %d and its two children are %+v", c.Process.Pid, tree)
	}
	for i, p := range tree {
		if p.busy || p.Exited || p.Group != syscall.Getpgrp() || p.hasChildren != (i == 0) ||
			i > 0 && p.Parent != tree[0].PID {
			t.Errorf("process %d is %+v", i, p)
		}
	}
	// This process has several threads, of which one is running and any may have started the shell.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	own := List(os.Getpid())
	if !own[0].busy || !slices.ContainsFunc(own, func(p Process) bool { return p.PID == tree[2].PID }) {
		t.Errorf("the tree of the test is %+v", own)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if got, err := AwaitIdle(ended, c.Process.Pid, nil); len(got) != 3 || !errors.Is(err, context.Canceled) {
		t.Errorf("with a canceled context: %+v, %v", got, err)
	}
}

func TestKillSparesAnotherProcessWithTheSamePID(t *testing.T) {
	_, tree := startBlocked(t, "read line")
	p, earlier := tree[0], tree[0]
	earlier.startTime = "0"
	if earlier.Kill() {
		t.Error("a process with another start time was killed")
	}
	if !p.Kill() {
		t.Error("the process was not found")
	}
	if left := List(p.PID); len(left) > 0 || p.Kill() {
		t.Errorf("the process was not reaped: %+v", left)
	}
}

func TestSignalReachesTheProcess(t *testing.T) {
	c, tree := startBlocked(t, "read line")
	tree[0].Signal(syscall.SIGKILL)
	if tree, err := AwaitIdle(t.Context(), c.Process.Pid, tree); err != nil || len(tree) != 1 || !tree[0].Exited {
		t.Errorf("want a zombie, got %+v, %v", tree, err)
	}
}

func TestChildrenAreReadAgainUnlessTheProcessCannotHaveAny(t *testing.T) {
	_, tree := startBlocked(t, "cat | cat")
	for name, change := range map[string]func(*Process){
		"childless and asleep": func(*Process) {},
		"had children":         func(p *Process) { p.hasChildren = true },
		"was busy":             func(p *Process) { p.busy = true },
		"has run":              func(p *Process) { p.cpuTime-- },
		"another process":      func(p *Process) { p.PID++ },
	} {
		earlier := tree[0]
		earlier.hasChildren = false
		change(&earlier)
		got := appendTree(nil, tree[0].PID, []Process{earlier})
		if skipped := len(got) == 1; skipped != (name == "childless and asleep") {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestStatusFieldMatchesWholeNames(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(dir+"/status", []byte("Name:\tdb\nTracerPid:\t0\nPid:\t812\nNSpid:\t812\t7\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"Pid": "812", "NSpid": "7", "TracerPid": "0", "PPid": ""} {
		if got := lastOfStatus(dir, name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}
