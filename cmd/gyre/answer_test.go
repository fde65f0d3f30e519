package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"unicode/utf8"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/root"
	"gyre/internal/ziti/campaign/corpus"

	"gyre/internal/testkit/longtest"
)

// firstScreen runs gyre run, once for all tests that look at it.
var firstScreen = sync.OnceValue(func() cmdtest.Printed {
	var out, errs bytes.Buffer
	code := root.Run([]string{"run"}, &out, &errs)
	return cmdtest.Printed{Stdout: out.String(), Stderr: errs.String(), Code: code}
})

// TestDefaultRunFitsASmallTerminal: gyre run says first which released versions spin. All of it fits a small terminal.
func TestDefaultRunFitsASmallTerminal(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long spin in every release")
	run := firstScreen()
	stdout := run.Stdout
	if run.Code != command.ExitOK || run.Stderr != "" || !strings.Contains(stdout, `

OpenZiti spins      up to 1.2.2 (in 1.1.8 and later only if ha.enabled is off)
         converges  from 1.3.0 on

A terminator is created and deleted over and over (no-spin in 1.2.2)`) {
		t.Errorf("exit code %d\n%s%s", run.Code, stdout, run.Stderr)
	}
	if lines := strings.Count(stdout, "\n"); lines > 30 {
		t.Errorf("%d lines, want at most 30", lines)
	}
	if n := strings.Count(stdout, "One cycle"); n != 1 {
		t.Errorf("%d spins are explained, want one:\n%s", n, stdout)
	}
	for line := range strings.Lines(stdout) {
		if n := utf8.RuneCountInString(strings.TrimSpace(line)); n > 80 {
			t.Errorf("%d columns: %s", n, line)
		}
	}
}

// TestRunNamesTheVersionsThatFail runs scenarios that some released versions fail which no algorithm alone stands for.
func TestRunNamesTheVersionsThatFail(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long spin in every release")
	const (
		alone = "# alone: one of each.\n\ncluster controllers=1 routers=1\nset ha=1\n"
		dead  = alone + "service web on rtr1\n\n20s half-open rtr1->ctl1\nsettle 32m\n"
		three = alone + "service web on rtr1 terminators=3\nsettle 32m\n"
		// Unlike the saved spin, this one does not depend on the timeouts of raft, which change in 1.2.1.
		restart = "cluster controllers=3 routers=1\nservice web on rtr1\nseed 7\nlink rtr1<->ctl1 latency=1ms\n" +
			"1s crash rtr1\n1m start rtr1\nsettle 15s\n"
	)
	saved, err := corpus.Read("../../corpus/ziti-1.0.0-no-spin-reconnect.trace")
	if err != nil {
		t.Fatal(err)
	}
	spin := saved.Plan.String()
	for _, c := range []struct{ plan, args, want string }{
		{dead, "", "fails  unknown  passes\n  up to 1.1.1            10        0       0\n" +
			"  1.1.2 to 1.6.22         0       10       0\n"},
		{spin, "--set ha=1", "spins             up to 1.1.7\n"},
		{restart, "--set ha=0", " up to 1.2.2\n"},
		{three, "--seed 0", "lacks a terminator          1.4.0 to 1.6.9, 1.7.0 to 1.8.0-pre2\n"},
		{spin, "-a 1.2.0,1.3.0", "\nspins      1.2.0\nconverges  1.3.0\n"},
		{spin, "-a reference", "\nconverges  reference\n"},
		{spin, "--events 100", "reaches a limit"},
		{spin, "-a ziti-1.0.0", "Violates no-spin, stays-converged"},
	} {
		file := filepath.Join(t.TempDir(), "some.txt")
		if err := os.WriteFile(file, []byte(c.plan), 0o644); err != nil {
			t.Fatal(err)
		}
		stdout, stderr, _ := cmdtest.Run(t, append([]string{"run", file}, strings.Fields(c.args)...)...)
		if !strings.Contains(stdout, c.want) {
			t.Errorf("%s%s: no %q\n%s%s", c.plan, c.args, c.want, stdout, stderr)
		}
	}
}
