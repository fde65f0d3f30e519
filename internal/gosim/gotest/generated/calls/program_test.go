package calls

import (
	"context"
	"go/parser"
	"go/token"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"gyre/internal/testkit/check"
)

// A sample has a parameter of each kind.
type sample struct{}

type (
	ticket   struct{ _ int }
	settings struct {
		Name string
		Done func(error)
	}
)

func (*sample) Open(string, []byte, ...int) (*ticket, error)             { return nil, nil }
func (*sample) Use(*ticket, map[string]bool, *settings, *int)            {}
func (*sample) Run(context.Context, func(int) (any, error), [2]int)      {}
func (*sample) Merge(*sample, time.Duration, time.Time, chan<- struct{}) {}
func (*sample) Seek(io.Seeker)                                           {}
func (*ticket) Close()                                                   {}

func inspectSample(t *testing.T) *subject {
	s := &subject{t: t, Test: Test{
		Name: "ConcurrentSample", Package: "calls",
		Constructors: []Function{{Name: "New", Value: func() *sample { return new(sample) }}},
		Examples:     []Function{{Parts: []string{`"a, (\"b"`}, For: "Open 0", Value: func() string { return "" }}},
	}}
	s.TakeCleanups = func(*testing.T) []func() { return nil }
	s.NextTimer = func() (time.Duration, bool) { return time.Second, true }
	s.random = rand.New(rand.NewPCG(1, 2))
	s.prepare()
	check.Must(t, s.inspect(""))
	return s
}

// Whatever is generated or shrunk must survive being saved, and must print as Go.
func TestProgramsSurviveTheirText(t *testing.T) {
	s := inspectSample(t)
	check.Equal(t, "uncallable", s.uncallable, []string{"Seek: there is no value of type io.Seeker"})
	for range 200 {
		generated := (&generator{subject: s, instances: 1, imitates: true}).blindProgram()
		for _, p := range append(s.smaller(generated), generated) {
			parsed, err := s.parse(p.String())
			check.Must(t, err)
			check.Equal(t, "the text", parsed.String(), p.String())
		}
		_, err := parser.ParseFile(token.NewFileSet(), "", s.goTest(generated, nil), 0)
		check.Must(t, err)
	}
}

func TestProgramThatDoesNotFitIsRefused(t *testing.T) {
	s := inspectSample(t)
	const open = `c.Open("a", []byte("a"))`
	for text, want := range map[string]string{
		"A c.Gone()":                            "no method Gone",
		`A c.Open("a")`:                         "other arguments",
		`A c.Open("z", []byte("a"))`:            `"z" is not among`,
		"B " + open + "\nA " + open:             "in this order",
		"A r1 := " + open + "\nB r1.Close()":    "no earlier call sets r1",
		"first sleep long":                      "invalid duration",
		strings.Repeat("\nA cancel()", 8)[1:]:   "7 are concurrent",
		"first r1 := " + open + "\nB r1.Open()": "no method Open",
	} {
		if _, err := s.parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %v, want %q", text, err, want)
		}
	}
}
