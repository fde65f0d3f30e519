// Package certificate records a proof that a run is in a livelock. Anyone can check the proof by replaying the
// run: from some event on, the canonical state of the whole system recurs after each period. Terminators are
// created and deleted within the period, with no randomness or external input. The package uses the simulator and
// package play, but not the checker that found the loop.
package certificate

import (
	"fmt"
	"strconv"
	"strings"

	"gyre/internal/cli"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Certificate claims that a run repeats itself for ever.
type Certificate struct {
	Name      string // of the scenario
	Algorithm string
	Seed      sim.Seed
	Set       []string // settings that were changed in addition to those of the scenario
	Event     uint64   // number of the last event before the first period
	Events    uint64   // in one period
	At        sim.Time // start of the first period
	Period    sim.Duration
	State     uint64   // hash of the canonical state at the start and after every period
	Actions   []string // creates and deletes of one period, each with its time since the start of the period
	Plan      string   // as text
}

// magic is the first line: name and version of the format.
const magic = "gyre certificate 1"

// Limits on what is parsed.
const (
	actionsMax = 1 << 20
	textMax    = 64 << 20
)

// String returns the certificate's file format, which Parse reads back: a version line, "key value" lines, the
// actions of one period, and the scenario.
func (c *Certificate) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\nname %s\nalgorithm %s\nseed %s\n", magic, c.Name, c.Algorithm, c.Seed)
	for _, s := range c.Set {
		fmt.Fprintf(&b, "set %s\n", s)
	}
	fmt.Fprintf(&b, "event %d\nevents %d\nat %dus\nperiod %dus\nstate %016x\nactions %d\n",
		c.Event, c.Events, int64(c.At), int64(c.Period), c.State, len(c.Actions))
	for _, a := range c.Actions {
		b.WriteString(a + "\n")
	}
	b.WriteString("plan\n" + c.Plan)
	return b.String()
}

// Parse parses the format that String writes: a version line, "key value" lines, and the scenario after the line
// "plan". Errors include the line number.
func Parse(text string) (*Certificate, error) {
	if len(text) > textMax {
		return nil, fmt.Errorf("the certificate is over the limit of %d MiB", textMax>>20)
	}
	r := lineReader{rest: text, seen: map[string]bool{}}
	if first := r.line(); first != magic {
		return nil, fmt.Errorf("line 1: %q is not a Gyre certificate (want %q)", excerpt(first), magic)
	}
	c := &Certificate{}
	for r.err == nil {
		if r.rest == "" {
			r.fail("the certificate ends before its scenario")
			break
		}
		word, value, _ := strings.Cut(r.line(), " ")
		if word == "plan" {
			c.Plan = r.rest
			break
		}
		c.parseField(&r, word, value)
	}
	for _, word := range []string{"name", "algorithm", "seed", "event", "events", "at", "period", "state", "actions"} {
		if r.err == nil && !r.seen[word] {
			r.fail("there is no line %q", word)
		}
	}
	if r.err == nil && c.Plan == "" {
		r.fail("the scenario is empty")
	}
	if r.err != nil {
		return nil, r.err
	}
	return c, nil
}

// parseField parses one "word value" line into c; for "actions" it also consumes the lines that follow. Errors are
// recorded in r.
func (c *Certificate) parseField(r *lineReader, word, value string) {
	if r.seen[word] && word != "set" {
		r.fail("%s is given twice", word)
		return
	}
	r.seen[word] = true
	switch word {
	case "name":
		c.Name = value
	case "algorithm":
		c.Algorithm = value
	case "seed":
		seed, err := sim.ParseSeed(value)
		if err != nil {
			r.fail("%v", err)
		}
		c.Seed = seed
	case "set":
		c.Set = append(c.Set, value)
	case "event":
		c.Event = r.number(value, 10)
	case "events":
		c.Events = r.number(value, 10)
	case "at":
		c.At = sim.Time(r.number(strings.TrimSuffix(value, "us"), 10))
	case "period":
		c.Period = sim.Duration(r.number(strings.TrimSuffix(value, "us"), 10))
	case "state":
		c.State = r.number(value, 16)
	case "actions":
		n := r.number(value, 10)
		if n > actionsMax {
			r.fail("%d actions are over the limit of %d", n, actionsMax)
			return
		}
		for range n {
			if r.rest == "" {
				r.fail("the certificate ends before its actions")
				return
			}
			c.Actions = append(c.Actions, r.line())
		}
	default:
		r.fail("unknown word %q", excerpt(word))
	}
}

// A lineReader reads a text line by line and keeps the first error.
type lineReader struct {
	rest       string
	lineNumber int
	err        error
	seen       map[string]bool
}

func (r *lineReader) line() string {
	line, rest, _ := strings.Cut(r.rest, "\n")
	r.rest = rest
	r.lineNumber++
	return line
}

func (r *lineReader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("line %d: %s", r.lineNumber, fmt.Sprintf(format, args...))
	}
}

func (r *lineReader) number(s string, base int) uint64 {
	n, err := strconv.ParseUint(s, base, 63)
	if base == 16 {
		n, err = strconv.ParseUint(s, base, 64)
	}
	if err != nil {
		r.fail("bad number %q", excerpt(s))
	}
	return n
}

// excerpt returns as much of a damaged line as an error quotes.
func excerpt(s string) string { return cli.Truncate(s, 40, "") }

// Scenario returns the certificate's scenario and the options to replay it with.
func (c *Certificate) Scenario() (*plan.Plan, play.Options, error) {
	plan, err := plan.Parse(c.Name, c.Plan)
	if err != nil {
		return nil, play.Options{}, fmt.Errorf("the scenario in the certificate: %w", err)
	}
	a, ok := model.LookupAlgorithm(c.Algorithm)
	if !ok {
		return nil, play.Options{}, fmt.Errorf("the certificate is about the unknown algorithm %q", excerpt(c.Algorithm))
	}
	return plan, play.Options{Algorithm: a, Seed: &c.Seed, Set: c.Set, NoChecks: true, NoDigest: true}, nil
}
