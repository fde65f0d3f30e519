package runner

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/fakebin"
)

const symptomSource = `package m

func (c *Cache[K]) Close() {
	c.mu.Lock()
	close(c.done) // line 5
	<-c.idle
}

func TestA(t *testing.T) {
	t.Log("begin") // line 10
	err := open()
	if err != nil {
		t.Fatal(err)
	}
	err = read() // line 15
	t.Log("read")
	if err != nil {
		t.Fatal(err)
	}
	if err != nil { // line 20
		t.Fatal(err)
	}
	expect(t, 1)
	wg.Wait()
} // line 25

func expect(t *testing.T, n int) { t.Errorf("%d", n) }
`

func TestSymptomNamesTheKindAndTheSite(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "a.go")
	if err := os.WriteFile(file, []byte(symptomSource), 0o666); err != nil {
		t.Fatal(err)
	}
	test := Test{Name: "TestA", Package: &build.Package{Tree: source.Tree{Path: "m", Name: "m", ModulePath: "m",
		Dir: dir, ModuleDir: dir}}}
	test.Package.Flags, test.Package.TestNames = []string{"-race"}, []string{"TestA"}
	const (
		closes    = "m.(*Cache).Close: close(c.done)"
		locks     = "m.(*Cache).Close: c.mu.Lock()"
		inTest    = "created by testing.(*T).Run in goroutine 1\n\t/go/src/testing/testing.go:2 +0x1\n\n"
		waits     = "goroutine 7 [sync.WaitGroup.Wait]:\nm.TestA()\n\tFILE:24 +0x1\n" + inTest
		idles     = "goroutine 8 [chan receive]:\nm.f()\n\tFILE:6 +0x1\n\n"
		deadlock  = "fatal error: all goroutines are asleep - deadlock!\n" + fakebin.ReportCrash + "\n"
		raceBegin = "==================\nWARNING: DATA RACE\nWrite at 0x1 by goroutine 8:\n  m.f()\n      FILE:"
		raceOther = " +0x1\n\nPrevious read at 0x1 by goroutine 7:\n  m.g()\n      FILE:"
		raceEnd   = " +0x1\n\nGoroutine 8 (running) created at:\n  m.h()\n      FILE:11 +0x1\n==================\n"
		notice    = "\x00gyre: failure\tTestA\trace\t\"testing.go:1: race detected during execution of test\"\tFILE:23\n"
	)
	fails := func(message string, stack ...string) string {
		return fakebin.ReportFailure("TestA", message, append([]string{"/go/src/testing/testing.go:1"}, stack...)...) +
			fakebin.ReportResult("TestA", "fail")
	}
	for _, c := range []struct {
		name, output string
		want         []string
	}{
		{"a log comes first", "    a.go:10: begin\n" + fails("a.go:13: EOF", "FILE:13"),
			[]string{"failure in m.TestA: t.Fatal(err) after err := open(): EOF"}},
		{"a repeated line", fails("a.go:18: EOF", "FILE:18"),
			[]string{"failure in m.TestA: t.Fatal(err) after err = read(): EOF"}},
		{"repeated below one landmark", fails("a.go:21: EOF", "FILE:21"),
			[]string{"failure in m.TestA: t.Fatal(err) #2 after err = read(): EOF"}},
		{"with t.Helper", fails("a.go:23: 1", "FILE:27", "FILE:23"), []string{"failure in m.TestA: expect(t, 1): N"}},
		{"without t.Helper", fails("a.go:27: 1", "FILE:27", "FILE:5", "FILE:4"),
			[]string{`failure in m.expect (called from m.(*Cache).Close): func expect(t *testing.T, n int) { t.Errorf("%d", n) }: N`}},
		{"FailNow after a failure", fails("a.go:23: 1", "FILE:23") + fails("", "/go/require/a.go:1", "FILE:23"),
			[]string{"failure in m.TestA: expect(t, 1): N"}},
		{"no message", "half a line" + fails("", "FILE:23") + "    a.go:10: begin\n",
			[]string{"failure in m.TestA: expect(t, 1): the test fails"}},
		{"several checks", fails("a", "FILE:23") + fails("a", "FILE:5") + fails("a", "FILE:23") + fails("b", "FILE:23"),
			[]string{"failure in m.TestA: expect(t, 1): a", "failure in " + closes + ": a", "failure in m.TestA: expect(t, 1): b"}},
		{"a check and then a panic", fails("a", "FILE:23") + fakebin.PanicWith("no"),
			[]string{"panic in m.TestA: no", "failure in m.TestA: expect(t, 1): a"}},
		{"no stack", fakebin.ReportResult("TestA", "fail"), []string{"failure in m.TestA: the test fails"}},
		{"a panic after a logged stack", idles + fakebin.PanicWith("key 7") + "\ngoroutine 9 [running]:\npanic({0x1, 0x2})\n" +
			"\t/go/src/runtime/panic.go:1 +0x1\nm.f()\n\tFILE:5 +0x1\n", []string{"panic in " + closes + ": key N"}},
		{"a deadlock on a lock", deadlock + waits + idles + "goroutine 9 [sync.Mutex.Lock]:\nm.f()\n\tFILE:4 +0x1\n",
			[]string{"deadlock in " + locks}},
		{"a deadlock on a channel", deadlock + waits + idles, []string{"deadlock in m.(*Cache).Close: <-c.idle"}},
		{"races in both orders", raceBegin + "5" + raceOther + "4" + raceEnd + raceBegin + "4" + raceOther + "5" + raceEnd +
			raceBegin + "5" + raceOther + "5" + raceEnd + notice,
			[]string{"data race in " + locks + " and " + closes, "data race in " + closes}},
	} {
		o := test.Target().Outcome(strings.ReplaceAll(c.output, "FILE", file), &exec.ExitError{})
		var have []string
		for _, s := range o.Symptoms {
			have = append(have, s.Cause.String())
		}
		if !slices.Equal(have, c.want) || strings.Contains(o.Output, "\x00") {
			t.Errorf("%s: have %q, want %q", c.name, have, c.want)
		}
	}
}

func TestLongOutputKeepsItsBeginningAndEnd(t *testing.T) {
	// Package exec copies with io.Copy, which calls ReadFrom.
	var b LimitedBuffer
	c := exec.Command("cat")
	c.Stdin, c.Stdout = strings.NewReader("first"+strings.Repeat("x", 3*outputMax)+"last"), &b
	if err := c.Run(); err != nil {
		t.Skip(err)
	}
	text := b.String()
	if len(b.head)+len(b.tail) > 2*outputMax || len(text) > outputMax+100 || !strings.HasPrefix(text, "firstx") ||
		!strings.HasSuffix(text, "xlast") || !strings.Contains(text, "x\n[Gyre dropped 16777225 bytes of output here.]\nx") {
		t.Errorf("%d bytes, from %q to %q", len(text), text[:9], text[len(text)-9:])
	}
}

func TestOutputThatComesInSmallPiecesIsKeptUpToAnError(t *testing.T) {
	var b LimitedBuffer
	text := strings.Repeat("line\n", 5)
	n, err := b.ReadFrom(io.MultiReader(iotest.OneByteReader(strings.NewReader(text)), iotest.ErrReader(os.ErrClosed)))
	if b.String() != text || n != int64(len(text)) || !errors.Is(err, os.ErrClosed) {
		t.Errorf("got %q, %d, %v", b.String(), n, err)
	}
}
