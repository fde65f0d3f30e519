package generated

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

func parse(t *testing.T, texts ...string) (files []*ast.File) {
	for _, text := range texts {
		f, err := parser.ParseFile(token.NewFileSet(), "", text, parser.ParseComments)
		check.Must(t, err)
		files = append(files, f)
	}
	return files
}

func TestOnlyUnusedConstructorsAreTests(t *testing.T) {
	p := &Package{Name: "p", Path: "m/p", Files: parse(t, `package p
type T struct{}
// Reset is not safe for concurrent use.
func (*T) Reset() {}
func WithSize(int) Option { return nil }`)}
	p.TestFiles = parse(t, `package p
import ("testing"; "time"; cmap "x/maps/v2"; "os")
//gyre:weak Len, Cap
//gyre:skip Load
func ConcurrentT(*testing.T) *T { return New(time.Second) }
func ConcurrentMap(*testing.T) cmap.ConcurrentMap[int] { m := cmap.New(); return m }
func ConcurrentHelper(*testing.T) *T { return nil }
func ConcurrentForOthers(*testing.T) *T { return nil }
func Concurrently(*testing.T) *T { return nil }
func ConcurrentBench(*testing.B) *T { return nil }
func ConcurrentPair(*testing.T) (*T, *T) { return nil, nil }
func TestA(t *testing.T) { ConcurrentHelper(t) }`, `package p_test
var _ = p.ConcurrentForOthers
func ConcurrentOutside(*testing.T) *p.T { return nil }`)
	tests, err := p.Written()
	check.Must(t, err)
	var got []string
	for _, test := range tests {
		got = append(got, fmt.Sprint(test.Name, test.Weak, len(test.Skip), test.Imports))
	}
	check.Equal(t, "tests", got, []string{
		`ConcurrentT[Len Cap] 2 ["time"]`, `ConcurrentMap[] 0 ["testing" cmap "x/maps/v2"]`, "ConcurrentOutside[] 1 []",
	})
	files := p.TestFilesFor(tests)
	check.Equal(t, "files", len(files), 2)
	for _, text := range files {
		parse(t, text)
	}

	p.TestFiles = parse(t, "package p\n//gyre:atomik\nfunc ConcurrentT(*testing.T) *T { return nil }")
	if _, err := p.Written(); err == nil || !strings.Contains(err.Error(), "atomik") {
		t.Errorf("a misspelled directive gives %v", err)
	}
}

func TestTypesThatAreMeantForConcurrentUse(t *testing.T) {
	p := &Package{Name: "p", Files: parse(t, `package p
type shard struct{ sync.Mutex }
type Sharded[K comparable, V Number] struct{ shards []*shard }
type Number interface{ ~float64 | ~int }
func NewSharded[K comparable, V Number]() *Sharded[K, V]
func (*Sharded[K, V]) SetHasher(f func()) { s.f = f }
// Claimed is goroutine-safe.
type Claimed struct{}
func NewClaimedWithSize(int) (Claimed, error)
func NewClaimed() Claimed
func (Claimed) Do()
// Denied is not safe for concurrent use.
type Denied struct{ c chan int }
func NewDenied() *Denied
func (*Denied) Do()
type Plain struct{ s *Sharded[int, int] }
func NewPlain() *Plain
func (*Plain) Do()
type Set interface{ Add() }
func NewSet() Set { return newSet() }
func NewUnsafeSet() Set
func newSet() Set { return &shard{} }
type Wrapped struct{ *inner }
type inner struct{ parts []Part }
type Part struct{ mu sync.RWMutex }
type Config[T any] struct{}
func Defaults[T any]() *Config[T]
func NewWrapped(*Config[int]) *Wrapped
func (*inner) Do()
type Zero struct{ n int64 }
func (z *Zero) Do() { atomic.AddInt64(&z.n, 1) }
type Odd[T fmt.Stringer] struct{ mu sync.Mutex }
func NewOdd[T fmt.Stringer]() *Odd[T]
func (*Odd[T]) Do()`)}
	tests, leftOut := p.Guessed()
	var got []string
	for _, test := range tests {
		got = append(got, fmt.Sprint(test.Constructors, slices.Concat(test.SetupOnly, test.Options)))
	}
	for _, l := range leftOut {
		got = append(got, fmt.Sprintf("%s %t %.12s", l.Type, l.Constructor != "", l.Reason))
	}
	check.Equal(t, "types", got, []string{
		"[NewClaimed NewClaimedWithSize] []", "[NewSet] []", "[NewSharded[int, float64]] [SetHasher]",
		"[NewWrapped] [Defaults[int]]",
		"Denied false its document", "Odd true no type argu", "Plain false it has no lo", "Zero true no exported ",
	})
}
