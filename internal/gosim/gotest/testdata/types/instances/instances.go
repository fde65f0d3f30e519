// Package instances has types that are hard to construct. Each has one data race, unless its name begins with Good.
package instances

import (
	"errors"
	"log"
	"strings"
	"sync"
)

// A Rack needs a generic option.
type Rack[K comparable, V any] struct {
	mu     sync.RWMutex
	counts bool
	looks  int
}

type Tweak[K comparable, V any] func(*Rack[K, V])

func Counting[K comparable, V any]() Tweak[K, V] { return func(r *Rack[K, V]) { r.counts = true } }

func NewRack[K comparable, V any](tweaks ...Tweak[K, V]) *Rack[K, V] {
	r := new(Rack[K, V])
	for _, tweak := range tweaks {
		tweak(r)
	}
	return r
}

func (r *Rack[K, V]) Look(K) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if r.counts {
		r.looks++
	}
}

// A Pump needs a flag and an interface in its settings. One of its constructors ends the process.
type Pump struct {
	Settings
	mu      sync.Mutex
	strokes int
}

type Settings struct {
	Into    Drain
	Metered bool
}

type Drain interface {
	Pour(litres int) error
	Next() Drain
}

func MustPump() *Pump          { log.Fatal("no settings"); return nil }
func Install(s Settings) *Pump { return &Pump{Settings: s} }

func (p *Pump) Stroke() {
	if p.Into.Next().Pour(1) == nil && p.Metered {
		p.strokes++
	}
}

// A Shed comes from a builder, and only one of its implementations is wrong.
type Shed interface{ Store() }

type Plan struct{ isLarge bool }

func Draw() *Plan            { return new(Plan) }
func (p *Plan) Large() *Plan { p.isLarge = true; return p }

func (p *Plan) Build() Shed {
	return map[bool]Shed{false: new(smallShed), true: new(largeShed)}[p.isLarge]
}

type smallShed struct{ mu sync.Mutex }

func (s *smallShed) Store() {}

type largeShed struct {
	mu    sync.Mutex
	tools int
}

func (s *largeShed) Store() { s.tools++ }

// A Tally is ready as its zero value, and takes the package's own implementation of an interface.
type Tally struct {
	mu    sync.Mutex
	marks int
}

type Mark interface{ weight() int }

type stroke int

func (s stroke) weight() int { return int(s) }

func Stroke() Mark { return stroke(1) }

func (t *Tally) Add(m Mark) { t.marks += m.weight() }

// A Dial takes only arguments like those in the tests.
type Dial struct {
	mu    sync.Mutex
	calls int
}

func Connect(address string, onError func(error)) (*Dial, error) {
	if !strings.HasPrefix(address, "tel:") {
		return nil, errors.New("no address")
	}
	return new(Dial), nil
}

func (d *Dial) Call(number string) {
	if strings.HasPrefix(number, "+") {
		d.calls++
	}
}

// A Board is looked up by its name, so that a name which has been used gives no new one.
type Board struct {
	mu    sync.Mutex
	notes []string
}

var boards = map[string]*Board{}

func BoardOf(name string) *Board {
	if boards[name] == nil {
		boards[name] = new(Board)
	}
	return boards[name]
}

func (b *Board) Pin(note string) { b.notes = append(b.notes, note) }
func (b *Board) Clear()          { b.notes = nil }
func (b *Board) First() string   { return b.notes[0] }

// A Valve has a setter that lacks the lock of its field, and one that only configures.
type Valve struct {
	label string
	mu    sync.Mutex
	limit int
}

func (v *Valve) Label(text string) { v.label = strings.TrimSpace(text) }
func (v *Valve) SetLimit(n int)    { v.limit = n }

func (v *Valve) Widen() string {
	v.mu.Lock()
	v.limit++
	v.mu.Unlock()
	return v.label
}

// A GoodSecret is made only by its package.
type GoodSecret struct{ told chan bool }

func newSecret() *GoodSecret { return &GoodSecret{make(chan bool)} }
func (s *GoodSecret) Tell()  { close(s.told) }
