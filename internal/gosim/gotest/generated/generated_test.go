package generated

import (
	"fmt"
	"go/build"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/generated/typecheck"
	"gyre/internal/gosim/gotest/generated/values"
	"gyre/internal/testkit/check"
)

// writePackage writes the package m/p, which may import sync and its package atomic, and returns the paths of its tests.
func writePackage(t *testing.T, text string, tests ...string) (l *typecheck.Loader, testFiles []string) {
	l, dir := typecheck.NewLoader(), t.TempDir()
	for _, path := range []string{"sync", "sync/atomic"} {
		p, err := build.Import(path, "", 0)
		check.Must(t, err)
		l.Listed[path] = gocmd.Package{Name: p.Name, Dir: p.Dir, GoFiles: p.GoFiles}
	}
	l.Listed["m/p"] = gocmd.Package{
		Name: "p", Dir: dir, GoFiles: []string{"p.go"}, Imports: []string{"sync", "sync/atomic"}, Module: gocmd.Module{Main: true},
	}
	check.Must(t, os.WriteFile(filepath.Join(dir, "p.go"), []byte("package p\n"+
		`import ("sync"; "sync/atomic")`+"\n"+text), 0o666))
	for i, text := range tests {
		testFiles = append(testFiles, filepath.Join(dir, fmt.Sprint(i, "_test.go")))
		check.Must(t, os.WriteFile(testFiles[i], []byte(text), 0o666))
	}
	return l, testFiles
}

func ofTypes(t *testing.T, text string, tests ...string) Tests {
	l, testFiles := writePackage(t, text, tests...)
	found, err := OfTypes(l, "m/p", testFiles)
	check.Must(t, err)
	return found
}

func namesOf(functions []*values.Function) (names []string) {
	for _, f := range values.Valid(functions) {
		if f.IsStub {
			names = append(names, "stub "+f.Result().String())
		} else {
			names = append(names, f.Name+strings.Join(f.Parts, "_"))
		}
	}
	return names
}

func TestOnlyUnusedConstructorsAreTests(t *testing.T) {
	const source = `type T struct{ name string }
// Reset is not safe for concurrent use.
func (*T) Reset() {}
func (t *T) Rename(name string) { t.name = name }`
	l, files := writePackage(t, source, `package p
import ("testing"; "time"; cmap "x/maps/v2"; "os")
//gyre:weak Len, Cap
//gyre:skip Load
//gyre:concurrent Rename
func ConcurrentT(*testing.T) *T { return New(time.Second) }
func ConcurrentMap(*testing.T) cmap.ConcurrentMap[int] { m := cmap.New(); return m }
func ConcurrentHelper(*testing.T) *T { return nil }
func ConcurrentForOthers(*testing.T) *T { return nil }
func Concurrently(*testing.T) *T { return nil }
func ConcurrentBench(*testing.B) *T { return nil }
func TestA(t *testing.T) { ConcurrentHelper(t) }`, `package p_test
import "m/p"
var _ = p.ConcurrentForOthers
func ConcurrentOutside(*testing.T) (*p.T, string) { return nil, "" }`)
	tests, err := Written(l, "m/p", files)
	check.Must(t, err)
	var got []string
	for _, test := range tests.List {
		got = append(got, fmt.Sprint(test.Name, test.weak, len(test.skip), test.setupOnly, test.imports))
	}
	check.Equal(t, "tests", got, []string{
		`ConcurrentT[Len Cap] 2 [] ["time"]`, `ConcurrentMap[] 0 [] ["testing" cmap "x/maps/v2"]`,
		`ConcurrentOutside[] 1 [Rename] ["m/p"]`,
	})
	check.Equal(t, "files", len(tests.Files), 2)

	for directive, want := range map[string]string{"atomik": "atomik", "concurrent Renam": "Renam, which is no method"} {
		l, files = writePackage(t, source, "package p\n//gyre:"+directive+"\nfunc ConcurrentT(*testing.T) *T { return nil }")
		if _, err := Written(l, "m/p", files); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("//gyre:%s gives %v", directive, err)
		}
	}
}

func TestTypesThatAreMeantForConcurrentUse(t *testing.T) {
	tests := ofTypes(t, `type shard struct{ sync.Mutex }
type Sharded[K comparable, V Number] struct{ shards []*shard }
type Number interface{ ~float64 | ~int }
type Option[K, V any] func(*K)
func Loud[K, V any]() Option[K, V] { return nil }
func NewSharded[K comparable, V Number](...Option[K, V]) *Sharded[K, V] { return nil }
func (*Sharded[K, V]) Do() {}
// Claimed is goroutine-safe.
type Claimed struct{}
func Open(int) (Claimed, error) { panic(0) }
func NewClaimed() Claimed { panic(0) }
func (Claimed) Do(Sink) {}
type Sink interface{ Put(...string) (int, error) }
type Void struct{}
func (Void) Put(...string) (int, error) { return 0, nil }
// Denied is not safe for concurrent use.
type Denied struct{ c chan int }
func (*Denied) Do() {}
type Plain struct{ s *Sharded[int, int] }
func (*Plain) Do() {}
type Set interface{ Lock() }
type Builder struct{ n int }
func Begin() *Builder { return nil }
func (b *Builder) Big() *Builder { return b }
func (b *Builder) Build(int) Set { return &shard{} }
type Zero struct{ n int64; Max int }
func (z *Zero) Do() { atomic.AddInt64(&z.n, 1) }
type latch struct{ sync.Mutex }
func NewLatch() sync.Locker { return new(latch) }
type Hidden struct{ c chan int }
func newHidden() *Hidden { return &Hidden{make(chan int)} }
func (*Hidden) Do() {}`)
	var got []string
	for _, test := range tests.List {
		got = append(got, fmt.Sprint(namesOf(test.constructors), namesOf(test.makers)))
	}
	for _, o := range tests.Omissions {
		got = append(got, fmt.Sprintf("%s %t %.12s", o.Type, o.Constructor != "", o.Reason))
	}
	check.Equal(t, "types", got, []string{
		"[NewClaimed Open] [new(Void) stub m/p.Sink]", "[_.Build(_)] [Begin _.Big()]",
		"[NewSharded[int, float64]] [Loud[int, float64]]", "[&Zero{Max: _} new(Zero)] []", "[NewLatch] []",
		"Builder false it has no lo", "Denied false its document", "Hidden true no exported ", "Plain false it has no lo",
		"Void false it has no lo",
	})
}

func TestExamplesAreCopiedWithoutTheirTests(t *testing.T) {
	tests := ofTypes(t, `type T struct{ mu sync.Mutex }
type Store interface{ Get() }
type Config struct{ Size int; Store Store; hidden bool }
func New(string, Config, func()) *T { return nil }
func (*T) Run(string, int) {}`, `package p
type fake struct{}
func (fake) Get() {}
const size = 2 + 3
func TestA() {
	name, n := "a" + "b", 0
	c := New(name, Config{Size: 2 * size, Store: fake{}}, func() { n++ })
	c.Run("@daily", 7)
	New("does not compile", Config{Size: "large"}, nil)
}`)
	check.Equal(t, "constructors", namesOf(tests.List[0].constructors),
		[]string{"New", `New("ab", Config{Size: 2*(2+3), Store: _}, _)`})
	check.Equal(t, "arguments", namesOf(tests.List[0].examples), []string{`"@daily"`})
}

func TestLocksDecideWhichMethodsAreConfiguration(t *testing.T) {
	tests := ofTypes(t, `type T struct {
	mu sync.Mutex
	free, late, locked, helper, wrapped, early, twice, grown, ticked, directed, captured int
	atomic int64
	hooks []func()
}
func New() *T { t := &T{}; t.free = 1; t.prepare(); go func() { t.ticked++ }(); return t }
func (t *T) prepare() { t.free = 2 }
func (t *T) lock() { t.mu.Lock() }
func (t *T) with(f func()) { t.mu.Lock(); defer t.mu.Unlock(); f() }
func (t *T) peek() int { return t.helper }
func (t *T) Use() int {
	t.mu.Lock()
	if t.locked > 0 { t.mu.Unlock(); return t.free }
	n := t.early + t.peek()
	t.mu.Unlock()
	t.with(func() { n += t.captured })
	return n + t.late + int(atomic.LoadInt64(&t.atomic))
}
func (t *T) Other() int { t.lock(); defer t.mu.Unlock(); return t.wrapped }
func (t *T) Rename(n int) *T { t.free = max(n, 1); return t }
func (t *T) SetLate(n int) { t.late = n }
func (t *T) SetLocked(n int) { t.locked = n }
func (t *T) SetEarly(n int) { t.early = n }
func (t *T) SetHelper(n int) { t.helper = n }
func (t *T) SetWrapped(n int) { t.wrapped = n }
func (t *T) SetCaptured(n int) { t.captured = n }
func (t *T) SetAtomic(n int64) { t.atomic = n }
func (t *T) SetTicked(n int) { t.ticked = n }
func (t *T) SetTwice(n int) { t.twice = n }
func (t *T) WithTwice(n int) { t.twice = n }
func (t *T) SetGrown(n int) { if n > t.grown { t.grown = n } }
func (t *T) OnEvent(f func()) { t.hooks = append(t.hooks, f) }
//gyre:concurrent
func (t *T) SetDirected(n int) { t.directed = n }
//gyre:setup
func (t *T) Init() { t.grown++ }`)
	check.Equal(t, "configuration", tests.List[0].setupOnly, []string{"Init", "Rename", "SetLate"})
}

func TestRaceIsNamedByItsField(t *testing.T) {
	const source = `type T[K comparable] struct { mu sync.Mutex; list list; items map[K]*item; limit int; stats struct{ hits int } }
type list struct{ size int }
type item struct{ uses int }
var total int
func (l *list) push() { l.size++ } // push
func (l *list) count() int { return l.size } // count
func (t *T[K]) Push() { t.list.push() } // Push
func (t *T[K]) Count() int { return t.list.count() } // Count
func (t *T[K]) Put(k K) { if len(t.items) < t.limit { t.items[k] = nil } } // Put
func (t *T[K]) Use(k K) { t.items[k].uses++ } // Use
func (t *T[K]) Hit() { t.stats.hits += t.limit } // Hit
func (t *T[K]) Sum() { total += t.limit } // Sum
func (t *T[K]) Each() {
	items := t.items
	for range items {} // Each
}
func (t *T[K]) Reset(k K) {
	t.items = map[K]*item{
		k: {
			uses: 1, // Reset
		},
	}
}`
	l, _ := writePackage(t, source)
	analysis := load(l, "m/p", nil).locks
	stack := func(labels string) (positions []string) {
		for _, label := range strings.Fields(labels) {
			i := slices.IndexFunc(strings.Split(source, "\n"), func(s string) bool { return strings.HasSuffix(s, "// "+label) })
			positions = append(positions, fmt.Sprint(filepath.Join(l.Listed["m/p"].Dir, "p.go"), ":", i+3))
		}
		return positions
	}
	for _, c := range [][3]string{
		{"push Push", "count Count", "T.list"}, {"Put", "Put", "T.items"}, {"Put", "Each", "T.items"},
		{"Use", "Use", "item.uses"}, {"Hit", "Hit", "T.stats.hits"}, {"Sum", "Sum", "total"}, {"Reset", "Each", "T.items"},
	} {
		check.Equal(t, c[0]+" and "+c[1], analysis.RacedField(stack(c[0]), stack(c[1])).Name, c[2])
	}
}
