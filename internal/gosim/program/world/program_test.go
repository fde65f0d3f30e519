package world

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// outputLog collects the output of all programs.
type outputLog struct{ lines []string }

func (p *outputLog) Input(sim.Stamp, *sim.Input[Message]) {}
func (p *outputLog) Event(sim.Time, sim.Outside)          {}
func (p *outputLog) Effect(s sim.Stamp, e *sim.Effect[Message]) {
	if e.Kind == sim.Note {
		p.lines = append(p.lines, fmt.Sprintf("%d %s", s.Node, e.Msg.Text))
	}
}

// runScenario parses and runs a scenario whose programs are in dir. It returns the outcome and every note of the
// programs, prefixed with the number of its host.
func runScenario(t *testing.T, dir, text string) (*expect.Outcome, []string) {
	t.Helper()
	p, err := scenario.Parse(filepath.Join(dir, "test.txt"), text)
	if err != nil {
		t.Fatal(err)
	}
	var out outputLog
	o, err := Run(t.Context(), p, nil, &out)
	if err != nil {
		t.Fatal(err)
	}
	return o, out.lines
}

// Nothing that a simulated program does with package net, or with a child, reaches a real socket. The same program, run
// by hand, reaches them.
func TestProgramsCannotReachRealSockets(t *testing.T) {
	dir := programtest.Toy(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	u, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer u.Close()
	reached := func(wait time.Duration) (ways []string) {
		l.(*net.TCPListener).SetDeadline(time.Now().Add(wait))
		if c, err := l.Accept(); err == nil {
			c.Close()
			ways = append(ways, "tcp")
		}
		u.SetDeadline(time.Now().Add(wait))
		if _, _, err := u.ReadFrom(make([]byte, 1000)); err == nil {
			ways = append(ways, "udp")
		}
		return ways
	}
	o, lines := runScenario(t, dir, fmt.Sprintf("host n1 runs ./toy escape %s %s\nsettle 10m", l.Addr(), u.LocalAddr()))
	if ways := reached(100 * time.Millisecond); len(ways) > 0 {
		t.Errorf("the program reached real listeners: %s", ways)
	}
	refused := 0
	for _, line := range lines {
		if strings.Contains(line, " refused: ") {
			refused++
		}
		if strings.Contains(line, "escaped") {
			t.Error(line)
		}
	}
	if refused != 21 || len(o.Missing) == 0 {
		t.Errorf("%d ways were refused, of 21; reported as missing: %q\n%s", refused, o.Missing, strings.Join(lines, "\n"))
	}

	c := exec.Command(filepath.Join(dir, "toy"), "escape", l.Addr().String(), u.LocalAddr().String())
	c.Start()
	if ways := reached(time.Minute); len(ways) != 2 {
		t.Errorf("run by hand, it reaches only %s: the test proves nothing", ways)
	}
	c.Process.Kill()
	c.Wait()
}

// A program that waits for time in vain is ended, with the place where it does.
func TestSpinningProgramIsReportedAsStuck(t *testing.T) {
	longtest.BeforeMerge(t, "its one-second timeout in real time is too tight for a busy machine")
	dir := programtest.Toy(t)
	defer func(d time.Duration) { stepTimeout = d }(stepTimeout)
	stepTimeout = time.Second
	o, lines := runScenario(t, dir, "host n1 runs ./toy spin\nsettle 3s")
	all := strings.Join(lines, "\n")
	if o.Violation == nil || !strings.HasPrefix(o.Violation.Text, "stuck: ") ||
		!strings.HasSuffix(o.Violation.Text, ", in main.spin, called from main.main") ||
		o.Violation.Exit.OuterFunc != "main.main" ||
		!strings.Contains(all, "two seconds are over") {
		t.Errorf("%v\n%s", o.Violation, all)
	}
}

func TestScenarioOutputAndVerdict(t *testing.T) {
	const talks = "host n1 runs ./toy serve\nclient c runs ./toy talk n1:7000\n"
	dir := programtest.Toy(t)
	for _, c := range []struct{ name, plan, says, violated string }{
		{"what was synced survives", `host n1 runs ./toy serve
			client c runs ./toy ask n1:7000 put k v
			2s crash n1 for=1s
			settle 10s
			expect succeeds ./toy ask n1:7000 get k`, "1 n1 has 1 values", ""},
		{"without power, what was not synced is lost", `host n1 runs ./toy serve
			client c runs ./toy ask n1:7000 put k v
			client d at 1s runs ./toy ask n1:7000 try l w
			2s unplug n1 for=1s
			settle 10s
			expect succeeds ./toy ask n1:7000 get k`, "1 n1 has 1 values", ""},
		{"a server whose restart is due during a power loss is reachable", `host n1 every 3s runs ./toy serve
			1s stop n1
			2500ms unplug n1 for=2s
			settle 1m
			expect succeeds ./toy ask n1:7000 put k v`, "2 answer v", ""},
		{"there are several ways to sync a file", `host a runs ./toy store fsync
			host b runs ./toy store O_DSYNC
			host c runs ./toy store msync
			host d runs ./toy store not
			1s unplug a,b,c,d for=1s
			settle 10s
			expect never of not`, `1 of fsync there is "fsync"
1 exit status 0
2 of O_DSYNC there is "O_DSYNC"
2 exit status 0
3 of msync there is "msync"
3 exit status 0`, ""},
		{"but it survives the end of the process", `host n1 runs ./toy serve
			client d at 1s runs ./toy ask n1:7000 try l w
			2s crash n1 for=1s
			settle 10s`, "1 n1 has 1 values", ""},
		{"a wiped disk is empty", `host n1 runs ./toy serve
			client c runs ./toy ask n1:7000 put k v
			2s wipe n1
			settle 10s
			expect never has 1 values`, "1 n1 has 0 values", ""},
		{"a full disk", `host n1 runs ./toy serve
			client c at 2s runs ./toy ask n1:7000 put k v
			client d at 4s runs ./toy ask n1:7000 put l w
			1s full-disk n1 for=2s
			settle 10s`, "1 write values: no space left on device\n2 answer v\n2 exit status 0\n3 answer w", ""},
		{"a slow disk, until the client gives up", `host n1 runs ./toy serve
			client c at 2s runs ./toy ask n1:7000 put k v
			0s slow-disk n1 by=2s for=1m
			settle 1m`, "2 no answer: read tcp 10.0.0.2:42149->10.0.0.1:7000: i/o timeout", ""},
		{"a clock that is wrong, and time that passes as ever", talks + "1500ms skew c by=2h for=9s\nsettle 1m",
			"2 answered after 0s 2:00AM <nil>", ""},
		{"a connection that stands still", talks + "1500ms stall n1->c for=9s\nsettle 1m",
			"2 answered after 8s 12:00AM <nil>", ""},
		{"a connection that is gone at one end", talks + "1500ms half-open c->n1\nsettle 1m", "2 answered after 0s 12:00AM " +
			"write tcp 10.0.0.2:42140->10.0.0.1:7000: write: connection reset by peer", ""},
		{"a process that stands still", talks + "1500ms pause n1 for=9s\nsettle 1m",
			"2 answered after 8s 12:00AM <nil>", ""},
		{"a server is asked to end", "host n1 runs ./toy serve\n1s stop n1 for=1s\nsettle 5s",
			"1 asked to end by terminated", ""},
		{"a server is asked twice to end", "host n1 runs ./toy hurries\n1s stop n1\n2s stop n1\nsettle 5s",
			"1 exit status 1", ""},
		{"a server that starts again when it has ended", "host n1 runs ./toy serve\n" +
			"host n2 every 2s runs ./toy ask n1:7000 put k {n}\nsettle 3s", "2 answer 2", ""},
		{"a server that gives up, and starts again", "host n1 at 15s runs ./toy serve\n" +
			"host n2 every 1m runs ./toy ask n1:7000 put k {n}\nsettle 90s", "2 answer 2", ""},
		{"a server that gives up in the end", "host n2 runs ./toy serve\n" +
			"host n1 every 1h runs ./toy ask n2:7001 get k\nsettle 1m", "", scenario.Failed},
		{"a role", `host n1,n2 runs ./toy serve
			role newest says has . values
			2s crash n2 for=1s
			4s stop newest for=1s
			settle 5s`, "2 asked to end by terminated", ""},
		{"a program that does not expect a signal dies", "host n1 runs ./toy bulk\n1s stop n1 for=1s\nsettle 5s",
			"1 signal: terminated", ""},
		{"a port without a listener", "host n1 runs ./toy serve\nclient c runs ./toy ask n1:7001 get k\nsettle 1m",
			"2 no answer: dial tcp 10.0.0.1:7001: connect: connection refused", ""},
		{"a cluster for one machine", "host n1 runs ./toy serve localhost:7001\nhost n2 runs ./toy serve localhost:7002\n" +
			"client c runs ./toy ask localhost:7002 put k v\nsettle 1m\nexpect succeeds ./toy ask localhost:7002 get k",
			"3 answer v", ""},
		{"a port that nobody has", "host n1 runs ./toy serve localhost:7001\nclient c runs ./toy ask localhost:7002 get k\n" +
			"settle 1m", "2 no answer: dial tcp 127.0.0.1:7002: connect: connection refused", ""},
		{"a cut network", "host n1 runs ./toy serve\nclient c runs ./toy ask n1:7000 get k\n0s cut n1->c for=1m\nsettle 1m",
			"2 no answer: dial tcp 10.0.0.1:7000: i/o timeout", ""},
		{"windows and half-closed connections", "host n1 runs ./toy bulk\nclient c runs ./toy bulk n1:7000\n" +
			"100ms cut n1->c for=3s\nsettle 5m", "2 reader: 10485760 bytes, EOF", ""},
		{"a network that is cut for too long", "host n1 runs ./toy bulk\nclient c runs ./toy bulk n1:7000\n" +
			"100ms cut n1->c for=16m\nsettle 1m", "2 write tcp 10.0.0.2:42140->10.0.0.1:7000: write: connection timed out", ""},
		{"datagrams", "host n1 runs ./toy gossip\nhost n2 runs ./toy gossip n1 localhost\nsettle 1s",
			"2 welcome from 10.0.0.1:7000 <nil>", ""},
		{"a descriptor that is read", "client c runs ./toy raw\nsettle 1s", "1 read -1 resource temporarily unavailable\n" +
			"1 read 1 <nil>\n1 rest \"bc\"\n1 read 0 <nil>\n1 [127.0.0.1/8 10.0.0.1/8] <nil>\n" +
			"1 hello socket S---------\n1 <nil> dial unix socket: connect: no such file or directory", ""},
		{"signals and files of its own", "client c runs ./toy self\nsettle 1m", `1 user defined signal 1 <nil>
1 os: process already finished
1 context canceled
1 read |0: i/o timeout 1s
1 the reader waits until nobody else can run
1 read 1
1 10.0.0.1 is [c] <nil>
1 "raw" from 127.0.0.1 9000
1 asked to end
1 signal: terminated`, ""},
		{"a server that fails", "host n1 runs ./toy ask n1:7000 get k\nsettle 1m", "", scenario.Failed},
		{"a check that fails", "host n1 runs ./toy serve\nsettle 1s\nexpect succeeds ./toy ask n1:7001 get k", "",
			"expect succeeds ./toy ask n1:7001 get k"},
		{"what never ends", "host n1 runs ./toy flap tells\nsettle 1m\nexpect rests created", "", "expect rests created"},
		{"what ends in time", "host n1 runs ./toy flap tells 5\nsettle 1m\nexpect rests created", "1 deleted 4", ""},
		{"a test", "host n1 runs ./toy serve\ntest t runs ./toy judge crash n1 for=2s\n1s tell t put 2\n5s pause n1 for=1s\n" +
			"settle 1m", "2 answer 2\n2 told settle 1m\n2 fault crash n1 for=2s\n1 n1 has 1 values\n1 this is /proc/self/fd/30/toy\n2 answer 2", ""},
		{"a test that fails", "host n1 runs ./toy serve\ntest t runs ./toy judge crash n1 for=1s\nsettle 1m", "",
			"it lasts two seconds"},
		{"a test that does not end", "host n1 runs ./toy serve\ntest t runs ./toy flap\nsettle 1m", "", scenario.TestPasses},
		{"a test with a mistake", "host n1 runs ./toy serve\ntest t runs ./toy judge crash n2\nsettle 1m", "", scenario.TestPasses},
		{"two hosts that say the same", "host n1,n2 runs ./toy says {n} 'term 1 has leader n1'\nsettle 1s\n" +
			`expect agree term (\d+) has leader (\S+)`, "", ""},
		{"two hosts that do not agree", "host n1 runs ./toy says 'term 1 has leader n1' 'term 2 has leader n2'\n" +
			"host n2 at 1s runs ./toy says 'term 2 has leader n1'\nsettle 2s\n" +
			`expect agree term (\d+) has leader (\S+)`, "", `expect agree term (\d+) has leader (\S+)`},
		{"one after the other", "host n1 runs ./toy says 'state holds a' 'state idle'\n" +
			"host n2 at 1s runs ./toy says 'state holds a'\nsettle 2s\nexpect one holds (.*)", "", ""},
		{"two at a time", "host n1,n2 runs ./toy says 'state holds a'\nsettle 2s\nexpect one holds (.*)", "",
			"expect one holds (.*)"},
		{"one of each", "host n1 runs ./toy says 'state holds a'\nhost n2 runs ./toy says 'state holds b'\nsettle 2s\n" +
			"expect one holds (.*)", "", ""},
		{"two, of which one is down", "client n1 runs ./toy says 'state holds a'\n" +
			"host n2 at 2s runs ./toy says 'state holds a'\n1s crash n1\nsettle 2s\nexpect one holds (.*)", "", ""},
		{"each says it once, before the last fault", "client c1,c2 runs ./toy says done\n5s crash c1\nsettle 1s\n" +
			"expect each c1..c2 says ^done$", "", ""},
		{"one of them does not", "client c1,c2 runs ./toy says done{host}\nsettle 1s\nexpect each c1..c2 says done.*1", "",
			"expect each c1..c2 says done.*1"},
		{"clients have ended when the last commands look", "host n1 runs ./toy serve\nclient c runs ./toy flap\n" +
			"client d every 10ms runs ./toy ask n1:7000 put k {n}\nsettle 3s\nexpect succeeds ./toy rests n1:7000", "", ""},
		{"but not those that others call", "client s runs ./toy serve\nclient c runs ./toy flap\nsettle 3s\n" +
			"expect succeeds ./toy ask s:7000 put k v", "", ""},
		{"what nobody says", "host n1 runs ./toy serve\nsettle 1s\nexpect says something", "", "expect says something"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o, lines := runScenario(t, dir, c.plan)
			all := strings.Join(lines, "\n")
			if violated := o.Violation != nil; violated != (c.violated != "") || violated && o.Violation.Property != c.violated {
				t.Errorf("violated: %v, want %q\n%s", o.Violation, c.violated, all)
			}
			if !strings.Contains(all+"\n", c.says+"\n") {
				t.Errorf("no program printed %q:\n%s", c.says, all)
			}
		})
	}
}

// A host begins with files of its own, also after its disk was wiped. What it has in the end can be kept.
func TestInitialFilesAreRestoredAfterWipe(t *testing.T) {
	text := "host n1,n2 runs ./toy serve\nfiles %s\nclient c runs ./toy ask n1:7000 put l w\n2s wipe n1\nsettle 5s"
	p, err := scenario.Parse(filepath.Join(programtest.Toy(t), "test.txt"), fmt.Sprintf(text, t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}
	p.Keep = t.TempDir()
	if err := disk.CopyFiles(filepath.Join(p.Files, "n1"), filepath.Join("..", "testdata", "files")); err != nil {
		t.Fatal(err)
	}
	var out outputLog
	if _, err := Run(t.Context(), p, nil, &out); err != nil {
		t.Fatal(err)
	}
	all := strings.Join(out.lines, "\n") + "\n"
	if strings.Count(all, "1 n1 has 1 values\n") != 2 || !strings.Contains(all, "2 n2 has 0 values\n") {
		t.Error(all)
	}
	kept, err := os.ReadFile(filepath.Join(p.Keep, "n1", "values"))
	if err != nil || string(kept) != "k v\n" {
		t.Errorf("kept %q, %v", kept, err)
	}
}

// A program that the machine does not start is no mistake of Gyre.
func TestStartFailureIsNotAnInternalFault(t *testing.T) {
	dir := programtest.Toy(t)
	if err := disk.CopyFiles(filepath.Join(dir, "locked"), filepath.Join(dir, "toy")); err != nil {
		t.Fatal(err)
	}
	p, err := scenario.Parse(filepath.Join(dir, "test.txt"), "host n1 runs ./locked serve\nsettle 1s")
	if err != nil {
		t.Fatal(err)
	}
	_, err = Run(t.Context(), p, nil)
	if fault := (sim.Fault{}); errors.As(err, &fault) || err == nil ||
		!strings.Contains(err.Error(), "starting ./locked: ") {
		t.Errorf("have %v", err)
	}
}

// A host continues with another program, from the same disk.
func TestUpgradeKeepsTheDisk(t *testing.T) {
	dir := programtest.Toy(t)
	if err := os.Link(filepath.Join(dir, "toy"), filepath.Join(dir, "newer")); err != nil {
		t.Fatal(err)
	}
	o, lines := runScenario(t, dir, "host n1 runs ./toy serve\nclient c runs ./toy ask n1:7000 put k v\n2s upgrade n1 ./newer\n"+
		"4s crash n1 for=1s\nsettle 5s")
	all := strings.Join(lines, "\n") + "\n"
	if o.Violation != nil || strings.Count(all, "n1 has 1 values\n1 this is /proc/self/fd/30/newer\n") != 2 {
		t.Errorf("%v\n%s", o.Violation, all)
	}
}

func TestHistoriesOfProgramsAreChecked(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	const swaps = "'call put x 1' return 'call cas x 1 2' 'return ok' 'call cas x 1 3' "
	for _, c := range []struct{ scenario, want string }{
		{"client c runs ./toy says " + swaps + "'return fail'\nexpect linearizable", "holds; 3 of 3 operations answered"},
		{"client c runs ./toy says " + swaps + "'return ok'\nexpect linearizable", "c  cas x 1 2 returned ok"},
		{"client c runs ./toy says 'call put x 1' 'call get x'\nexpect linearizable",
			"unknown: expect linearizable: no operation completed; 0 of 2 operations answered (0%)"},
		{"client c runs ./toy says 'call swap x 1'\nexpect linearizable", `unknown: c printed "call swap x 1" at `},
		{"host n runs ./toy says 'call swap x 1' return\nexpect linearizable", `unknown: n printed "call swap x 1" at `},
		{"host n runs ./toy says 'call to b failed'\nclient c runs ./toy says 'call get x' return\nexpect linearizable",
			"holds; 1 of 1"},
		{"client c runs ./toy says 'call add s 1' return 'call incr n 1' 'return 1' 'call count n' 'return 1' " +
			"'call members s' return\nexpect counter\nexpect set", "expect set (missing element)"},
		{"client a runs ./toy says 'call add s 1' return\nclient b at 3s runs ./toy says 'call members s' return\n" +
			"2s heal\nexpect set within=2s", "unknown: expect set within=2s: no members operation began"},
		{"client c runs ./toy says 'call lock a' 'return held'\nexpect succeeds ./toy shows {history}\nexpect never held.,",
			`"op":"lock","args":["a"],"status":"completed","result":"held"`},
	} {
		o, _ := runScenario(t, programtest.Toy(t), c.scenario+"\nsettle 5s")
		got := "holds"
		if v := o.Violation; v != nil {
			got = fmt.Sprintf("%s (%s) %s\n%s", v.Property, v.Class, v.Text, strings.Join(v.Because, "\n"))
		} else if o.Unknown() != "" {
			got = "unknown: " + o.Unknown()
		}
		if got += "; " + o.Answered.String(); !strings.Contains(got, c.want) {
			t.Errorf("%s\ngot  %s\nwant %s", c.scenario, got, c.want)
		}
	}
}

// The toy's judge declares one operation, with the line "op put 3". The search draws its steps from these.
func TestOutcomeListsTheOperationsThatATestDeclares(t *testing.T) {
	o, _ := runScenario(t, programtest.Toy(t), "host n1 runs ./toy serve\ntest t runs ./toy judge crash n1 for=2s\nsettle 10s")
	if want := []expect.Op{{Host: "t", Name: "put", Below: 3}}; !slices.Equal(o.Ops, want) {
		t.Errorf("operations %v, want %v", o.Ops, want)
	}
}

// An operation without a positive bound fails the test. Other lines that begin with "op" are ordinary output.
func TestOperationNeedsAPositiveBound(t *testing.T) {
	for line, refused := range map[string]bool{"op put 0": true, "op put many": true, "op took 3 tries": false} {
		o, _ := runScenario(t, programtest.Toy(t), "test t runs ./toy says '"+line+"'\nsettle 1s")
		reported := o.Violation != nil && strings.HasPrefix(o.Violation.Text, line+": ")
		if len(o.Ops) > 0 || reported != refused {
			t.Errorf("%s: operations %v, violation %+v", line, o.Ops, o.Violation)
		}
	}
}

func TestPlanMayUseItsOwnDirectivesOrAnyWithATest(t *testing.T) {
	p := programtest.MustParse(t, "host a,b runs ./kv\n1s tell a go 1\nsettle 1s")
	for use, want := range map[[2]string]bool{
		{"tell", "a"}: true, {"tell", ""}: true, {"tell", "b"}: false, {"unplug", ""}: false, {"tell", kube.Host}: false,
	} {
		if mayUse(p, use[0], use[1]) != want {
			t.Errorf("mayUse%q is %t", use, !want)
		}
	}
	if !mayUse(programtest.MustParse(t, "test t runs ./t\nsettle 1s"), "unplug", "") {
		t.Error("a test may not inject a power loss")
	}
}

func TestTellSendsJSONAsItIsWritten(t *testing.T) {
	const line = `{"op": "put  a=1 # b", "to": "n1 -> n2", "ttl": [5, "s"]}`
	programtest.MustParse(t, programtest.ThreeServers+"1s tell n1,n2 "+line+"\nsettle 1m")
	_, lines := runScenario(t, programtest.Toy(t), "host n1 runs ./toy echo\n1s tell n1 "+line+"\n2s tell n1 put 3\nsettle 1s")
	if !slices.Equal(lines, []string{"1 " + line, "1 put 3"}) {
		t.Errorf("the program read %q", lines)
	}
}

func TestProgressIsCheckedDuringFaults(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	const expect = "\nexpect progress within 5s while 2 of n1..n3 says committed"
	for _, c := range []struct{ needed, timeline, want string }{
		{"2", "10s crash n3 for=20s\nsettle 10s", ""},
		{"3", "10s crash n3 for=20s\nsettle 10s", "although n1,n2 had no fault for 5s"},
		{"3", "10s crash n3 for=3s\nsettle 10s", ""},
		{"3", "10s cut c->n2 for=20s\nsettle 10s", "although n1,n3 had no fault"},
		{"3", "10s pause n1 for=20s\nsettle 10s", "although n2,n3 had no fault"},
		{"3", "settle 10s without=n2", "although n1,n3 had no fault"},
		{"2", "10s crash n2,n3 for=20s\nsettle 10s", ""},
		{"2", "10s crash n3 for=20s\n10s cut c<->n1 for=20s\nsettle 10s", ""},
		{"2", "10s pause c for=20s\nsettle 10s", ""},
		{"3", "10s crash n1 for=4s\n14s crash n2 for=4s\n18s crash n3 for=4s\nsettle 10s", ""}, // no pair lasts 5s
	} {
		o, _ := runScenario(t, programtest.Toy(t), "host n1..n3 runs ./toy quorum\nclient c runs ./toy quorum "+c.needed+"\n"+c.timeline+expect)
		if v := o.Violation; (v != nil) != (c.want != "") || v != nil && !strings.Contains(v.Text, c.want) {
			t.Errorf("%s of 3 are needed, %s: have %v, want %q", c.needed, c.timeline, v, c.want)
		}
	}
}

func TestHostStaysDownWhileTheOthersSettle(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	for timeline, violated := range map[string]bool{
		"5s crash n3\nsettle 10s": false, "5s crash n3\nsettle 10s without=n3": true, "settle 10s without=n3": true,
	} {
		o, _ := runScenario(t, programtest.Toy(t), "host n1..n3 runs ./toy quorum\nclient c runs ./toy quorum 3\n"+timeline+
			"\nexpect says committed")
		if (o.Violation != nil) != violated {
			t.Errorf("%s: %v", timeline, o.Violation)
		}
	}
}

func TestTwiceShowsWhereTheRunsPart(t *testing.T) {
	programs, dir := programtest.Toy(t), machineFiles(t)
	p, err := scenario.Parse(filepath.Join(programs, "test.txt"), "host n1 runs ./toy anywhere 1 'read "+dir+"/a'\nsettle 1s")
	if err != nil {
		t.Fatal(err)
	}
	log := new(RunLog)
	first, err := Run(t.Context(), p, nil, log)
	if err != nil {
		t.Fatal(err)
	}
	_ = os.WriteFile(dir+"/a", []byte("new"), 0o666)
	defer os.WriteFile(dir+"/a", []byte("old"), 0o666)
	if where, err := log.Again(runner(t), p, first); err != nil || !strings.Contains(where, "| a=old\n") || !strings.Contains(where, "| a=new\n") {
		t.Errorf("%s, %v", where, err)
	}
}

func TestAbortedOperationIsNoProgress(t *testing.T) {
	for answer, violated := range map[string]bool{"return": false, "'return aborted'": true} {
		o, _ := runScenario(t, programtest.Toy(t), "host n1 runs ./toy quorum\nclient c every 1s runs ./toy prints "+answer+
			"\nsettle 4s\nexpect progress within 3s while 1 of n1")
		if (o.Violation != nil) != violated {
			t.Errorf("%s: %v", answer, o.Violation)
		}
	}
}

func TestViolationNamesTheMomentsOfItsOperations(t *testing.T) {
	o, _ := runScenario(t, programtest.Toy(t), "client a runs ./toy says 'call put x 1' return\n"+
		"client b at 1s runs ./toy says 'call get x' return\nsettle 2s\nexpect linearizable")
	if v := o.Violation; v == nil || !slices.Contains(v.Involved, expect.Moment{Host: "a"}) {
		t.Errorf("%+v", v)
	}
}

// A program that was not built for it would run for real, so it is not started.
func TestOrdinaryProgramIsRefused(t *testing.T) {
	ordinary, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	p, err := scenario.Parse("a.txt", "host n1 runs "+ordinary+"\nsettle 1s")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Run(t.Context(), p, nil); err == nil || !strings.Contains(err.Error(), "would run for real") {
		t.Errorf("want an error, have %v", err)
	}
}

func TestMain(m *testing.M) { os.Exit(programtest.Main(m)) }

func runner(t *testing.T) Runner {
	return func(p *scenario.Plan, observers ...sim.Observer[Message]) (*expect.Outcome, error) {
		return Run(t.Context(), p, nil, observers...)
	}
}
