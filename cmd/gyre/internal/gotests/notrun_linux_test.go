package gotests_test

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

// skippingTests skip themselves without a store. TestMain does so for all of them if MAIN says how.
const skippingTests = `package skips
import ("net"; "os"; "os/exec"; "path/filepath"; "testing"; "testing/synctest")
func isUp(network, variable string) bool {
	c, err := net.Dial(network, os.Getenv(variable))
	if err == nil { c.Close() }
	return err == nil
}
func need(t *testing.T, ok bool) {
	if !ok { t.Skip("no store") }
	t.Error("the store is wrong")
}
func TestMain(m *testing.M) {
	switch how := os.Getenv("MAIN"); {
	case how == "child": if !isUp("tcp", "STORE") { os.Exit(1) }
	case how == "return" && !isUp("tcp", "STORE"):
	case how == "exit" && !isUp("tcp", "STORE"), how == "off": os.Exit(0)
	default: m.Run()
	}
}
func TestPlain(t *testing.T) {}
func TestTodo(t *testing.T) { t.Skip("later") }
func TestTodoAfterChild(t *testing.T) { exec.Command("true").Run(); t.Skip("later") }
func TestDial(t *testing.T) { need(t, isUp("tcp", "STORE")) }
func TestBubble(t *testing.T) { up := isUp("tcp", "STORE"); synctest.Test(t, func(*testing.T) {}); need(t, up) }
func TestChild(t *testing.T) { need(t, exec.Command("env", "MAIN=child", os.Args[0]).Run() == nil) }
func TestParts(t *testing.T) {
	t.Run("todo", func(t *testing.T) { t.Skip("later") })
	t.Run("plain", func(t *testing.T) {})
	t.Run("store", func(t *testing.T) { need(t, isUp("tcp", "STORE")) })
}
func TestSocketFile(t *testing.T) { need(t, isUp("unix", "SOCKET")) }
func TestTempFile(t *testing.T) { _, err := os.Stat(filepath.Join(os.TempDir(), "fixture")); need(t, err == nil) }
`

func TestWhatTheSandboxMakesSkipIsNotGreen(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	m := newTestModule(t, map[string]string{"skips/skips_test.go": skippingTests, "tmp/fixture": ""})
	store, err := net.Listen("tcp", "127.0.0.1:0")
	check.Must(t, err)
	defer store.Close()
	t.Chdir(filepath.Join(m.dir, "skips")) // The path of a socket must be short.
	socket, err := net.Listen("unix", "socket")
	check.Must(t, err)
	defer socket.Close()
	m.env = []string{"STORE=" + store.Addr().String(), "SOCKET=socket", "TMPDIR=" + filepath.Join(m.dir, "tmp")}

	const test = "gyre test -vet=off -j 1 --seeds 1..2 ./skips -run "
	m.run(test+"'Plain|Todo'", command.ExitOK, `^1 test run.*, 2 skipped`)
	m.run("MAIN=off "+test+"Plain", command.ExitOK, `^0 tests run.*, 1 skipped`)
	for _, how := range []string{"return", "exit"} {
		m.run("MAIN="+how+" "+test+"Plain", command.ExitInconclusive, `^0 tests run`, `TestMain\s+does\s+not\s+start\s+it`)
	}
	m.run(test+"'Dial|Bubble|TestChild|Parts'", command.ExitInconclusive, `\[4 tests without a verdict\]`,
		`TestParts fails: skip of TestParts/store$`)

	waivers := filepath.Join(m.dir, "skips/testdata/gyre/waivers")
	check.Must(t, os.MkdirAll(filepath.Dir(waivers), 0o777))
	for part, want := range map[string]int{"store": command.ExitOK, "other": command.ExitInconclusive} {
		text := "gyre.waivers/1\nTestParts environment: CI has no store\nTestParts fails: skip of TestParts/" + part + "\n"
		check.Must(t, os.WriteFile(waivers, []byte(text), 0o666))
		m.run(test+"Parts", want)
	}

	for _, real := range []string{"SocketFile", "TempFile", "Dial --network", "Parts --network"} {
		m.run(test+real, command.ExitViolated, `the store is wrong`)
	}
}

const typesWithOddMethods = `package odd
import ("io"; "sync")
type Racy[K comparable] struct { mu sync.Mutex; n int }
func NewRacy[K comparable]() *Racy[K] { return &Racy[K]{} }
func (r *Racy[K]) Get() int { r.mu.Lock(); defer r.mu.Unlock(); return r.n }
func (r *Racy[K]) Raise[T ~int | ~int64](key K, d T) { r.n += int(d) }

type Right struct { mu sync.Mutex; n int }
func NewRight() *Right { return &Right{} }
func (r *Right) As[T ~int64]() T { r.mu.Lock(); defer r.mu.Unlock(); r.n++; return T(r.n) }
//gyre:skip
func (r *Right) Skipped[T interface{ ~int; io.Closer }](T) {}

type Partial struct{ mu sync.Mutex }
func NewPartial() *Partial { return &Partial{} }
func (p *Partial) Plain() { p.mu.Lock(); defer p.mu.Unlock() }
func (p *Partial) Odd[T interface{ ~int; io.Closer }](T) {}
`

func TestEachMethodIsCalledOrHasNoVerdict(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	need.Programs(t, "cc")
	m := newTestModule(t, map[string]string{"odd/odd.go": typesWithOddMethods, "go.mod": "module shop\n\ngo 1.27\n"})
	const test = "gyre test -vet=off --types --seeds 1..10 ./odd -run "
	m.run(test+"Racy", command.ExitViolated, `These accesses race`, `c\.Raise\(`)
	m.run(test+"Right", command.ExitOK, `programs of 1 method`, `not called: Skipped`)
	m.run(test+"Partial", command.ExitInconclusive, `ConcurrentPartial fails: call of Odd$`)
}

const typesWithoutInstances = `package odd

import (
	"errors"
	"sync"
)

type Good struct{ mu sync.Mutex }
func (g *Good) Do() { g.mu.Lock(); defer g.mu.Unlock() }

type Refused struct{ mu sync.Mutex }
func NewRefused() (*Refused, error) { return nil, errors.New("no licence") }
func (r *Refused) Do() {}

type Hidden struct{ c chan int }
func newHidden() *Hidden { return &Hidden{make(chan int)} }
func (h *Hidden) Do() {}

type Broken struct{ mu sync.Mutex }
func (b *Broken) Do() { panic("always") }

type Uncallable struct{ mu sync.Mutex }
func (u *Uncallable) Do[T interface{ ~int; error }](T) {}

type Spared struct{ mu sync.Mutex }
//gyre:skip
func (s *Spared) Do() {}

// Denied is not safe for concurrent use.
type Denied struct{ c chan int }
func (d *Denied) Do() {}
`

func TestEachConcurrentTypeIsTestedOrHasNoVerdict(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	m := newTestModule(t, map[string]string{"odd/odd.go": typesWithoutInstances, "go.mod": "module shop\n\ngo 1.27\n"})
	const test = "gyre test -vet=off --types -race=false --seeds 1..5 ./odd "
	out := m.run(test, command.ExitInconclusive, `ConcurrentRefused constructor: REASON`,
		`ConcurrentHidden constructor: REASON`, `ConcurrentBroken calls: REASON`, `ConcurrentUncallable methods: REASON`)
	if n := strings.Count(out, ": REASON"); n != 4 {
		t.Errorf("%d types need a waiver, want 4:\n%s", n, out)
	}
	m.run(test+"-skip 'Refused|Hidden|Broken|Uncallable'", command.ExitOK)
	m.run(test+"--accept later", command.ExitOK)
	m.run(test, command.ExitOK, `Not checked, but waived`)
}
