package openziti_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/root"
	"gyre/internal/cli"
	"gyre/internal/testkit/longtest"
)

// follower starts gyre check --follow.
func follower(t *testing.T, stdout io.Writer, args ...string) (cmd *exec.Cmd, stderr *bufio.Reader) {
	t.Helper()
	cmd = exec.Command(cmdtest.Binary, append([]string{"check", "--follow"}, args...)...)
	cmd.Stdout = stdout
	errs, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
	return cmd, bufio.NewReader(errs)
}

// TestFollowResumesAfterKill: the monitor is killed again and again, also when it has reported only a part of what it
// found. It reports everything once.
func TestFollowResumesAfterKill(t *testing.T) {
	longtest.BeforeMerge(t, "it waits a lot, and TestFollowResumesAfterStop stops the monitor after each line")
	t.Parallel()
	dir := t.TempDir()
	file, state := filepath.Join(dir, "events.log"), filepath.Join(dir, "state")
	lines := strings.SplitAfter(savedLog(t, "twins/events-ctrl1"), "\n")
	told := map[string]int{}
	const rounds = 8
	for round := range rounds {
		text := strings.Join(lines[:len(lines)*(round+1)/rounds], "")
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		read, write, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		cmd, _ := follower(t, write, file, "--state", state)
		write.Close()
		out := bufio.NewReader(read)
		tell := func() (more bool) {
			line, err := out.ReadString('\n')
			if err == nil {
				told[strings.Join(strings.Fields(line)[2:6], " ")]++
			}
			return err == nil
		}
		for round == rounds-1 && len(told) < 5 && tell() { // the last one has the time that it needs
		}
		time.Sleep(time.Duration(200*(round+1)) * time.Millisecond)
		cmd.Process.Kill()
		for tell() {
		}
	}
	for what, n := range told {
		if n != 1 {
			t.Errorf("%s: told %d times", what, n)
		}
	}
	if len(told) != 5 {
		t.Errorf("told: %v", told)
	}
}

// stopping takes one line from a monitor and stops it for ever when it has another, as if the process had been killed.
type stopping struct {
	line  chan string
	taken bool
}

// Write implements io.Writer.
func (s *stopping) Write(line []byte) (int, error) {
	if s.taken {
		close(s.line)
		select {}
	}
	s.taken = true
	s.line <- string(line)
	return len(line), nil
}

// TestFollowResumesAfterStop: the monitor is stopped after each line, and the log grows meanwhile. The next monitor
// reports the next line, and the last one nothing else.
func TestFollowResumesAfterStop(t *testing.T) {
	dir := t.TempDir()
	file, state := filepath.Join(dir, "events.log"), filepath.Join(dir, "state")
	text := savedLog(t, "twins/events-ctrl1")
	told := map[string]bool{}
	const lines = 5
	for round := 1; round <= lines; round++ {
		if err := os.WriteFile(file, []byte(text[:len(text)*(lines+round)/(2*lines)]), 0o644); err != nil {
			t.Fatal(err)
		}
		out, ended := &stopping{line: make(chan string)}, make(chan struct{})
		go func() {
			root.Run([]string{"check", "--follow", file, "--state", state}, out, io.Discard)
			close(ended)
		}()
		select {
		case line := <-out.line:
			told[strings.Join(strings.Fields(line)[2:6], " ")] = true
		case <-ended:
		}
		if len(told) != round {
			t.Fatalf("%d monitors have told %v", round, told)
		}
		if round == lines {
			cli.Signal()
		}
		more := false
		select {
		case <-out.line:
			more = true
		case <-ended:
		}
		if more != (round < lines) {
			t.Fatalf("after %d lines there is another: %v", round, more)
		}
	}
}

// TestFollowFullDisk: the monitor can write neither its findings nor its state. It warns and goes on. When there is
// room again, it reports what it has found meanwhile.
func TestFollowFullDisk(t *testing.T) {
	t.Parallel()
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip(err)
	}
	defer full.Close()
	dir := t.TempDir()
	file, state := filepath.Join(dir, "events.log"), filepath.Join(dir, "state")
	if err := os.WriteFile(file, []byte(savedLog(t, "twins/events-ctrl1")), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ state, want string }{
		{filepath.Join(dir, "none", "state"), "none/state: no such file or directory; still watching"},
		{state, "no space left on device; still watching"},
	} {
		cmd, stderr := follower(t, full, file, "--state", c.state)
		if line, err := stderr.ReadString('\n'); err != nil || !strings.Contains(line, c.want) {
			t.Errorf("%v: %s, want %s", err, line, c.want)
		}
		cmd.Process.Kill()
	}
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	follower(t, write, file, "--state", state)
	write.Close()
	out := bufio.NewReader(read)
	for range 5 {
		if line, err := out.ReadString('\n'); err != nil || !strings.Contains(line, " oscillates: ") {
			t.Fatal(line, err)
		}
	}
}
