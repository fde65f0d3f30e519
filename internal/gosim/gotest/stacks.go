package gotest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// stack is what a crashed program prints of a goroutine, or of several with the same stack.
type stack struct {
	ids    []string
	state  string // such as sync.Mutex.Lock
	frames []frame
	from   frame // its go statement
}

type frame struct{ function, place string }

var (
	header  = regexp.MustCompile(`^goroutine (\d+)(?: gp=\S+ m=\S+(?: mp=\S+)?)? \[(.*)\]:$`)
	hexes   = regexp.MustCompile(`\((?:[{}, ]*(?:0x[0-9a-f]+|\.\.\.|_)\??[{}, ]*)*\)$`)
	offset  = regexp.MustCompile(`(?: \+0x[0-9a-f]+)?(?: fp=.*)?$`)
	details = regexp.MustCompile(`(, )?(synctest bubble \d+|\d+ minutes|locked to thread| ?\(durable\))`)
)

// split takes the stacks out of an output. It leaves out those that say nothing about the test, and equal ones are one.
func (p *Package) split(output string) (text string, stacks []stack) {
	var before strings.Builder
	lines := strings.Split(output, "\n")
	for i := 0; i < len(lines); i++ {
		m := header.FindStringSubmatch(lines[i])
		if m == nil {
			before.WriteString(p.short(lines[i]) + "\n")
			continue
		}
		s := stack{ids: []string{m[1]}, state: details.ReplaceAllString(m[2], "")}
		for i++; i+1 < len(lines) && strings.HasPrefix(lines[i+1], "\t"); i += 2 {
			place := offset.ReplaceAllString(strings.TrimSpace(lines[i+1]), "")
			if p.module != "" { // the test was built with -trimpath
				place = strings.TrimPrefix(place, p.module+"/")
			}
			f := frame{hexes.ReplaceAllString(lines[i], "()"), p.short(place)}
			if by, ok := strings.CutPrefix(lines[i], "created by "); ok {
				by, _, _ = strings.Cut(by, " in goroutine ")
				s.from = frame{by, f.place}
			} else {
				s.frames = append(s.frames, f)
			}
		}
		same := slices.IndexFunc(stacks, func(o stack) bool {
			return o.state == s.state && o.from == s.from && slices.Equal(o.frames, s.frames)
		})
		switch {
		case same >= 0:
			stacks[same].ids = append(stacks[same].ids, m[1])
		case s.theirs() && !s.runsTests():
			stacks = append(stacks, s)
		}
	}
	return strings.TrimSpace(before.String()), stacks
}

// theirs reports whether a stack has a function of the test or of what it tests, or begins there, as go mu.Lock() does.
func (s *stack) theirs() bool {
	return s.from.place != "" && !library(s.from.function) ||
		slices.ContainsFunc(s.frames, func(f frame) bool { return !library(f.function) })
}

// simulated reports whether a function belongs to the simulated network.
func (f frame) simulated() bool { return strings.HasPrefix(f.place, "net/gyre") }

// runsTests reports whether a goroutine waits for the tests that it has begun, which says nothing about them.
func (s *stack) runsTests() bool {
	return len(s.frames) > 0 && s.state == "chan receive" &&
		(strings.HasPrefix(s.frames[0].function, "testing.") || strings.HasPrefix(s.frames[0].function, "testing/"))
}

// library reports whether a function belongs to Go's runtime, or to what runs a test.
func library(function string) bool {
	for _, p := range []string{"runtime.", "testing.", "internal/", "sync.", "sync/", "main.main", "time.", "panic("} {
		if strings.HasPrefix(function, p) {
			return true
		}
	}
	return false
}

// short makes the paths of a line relative to the module, to the module cache or to Go's sources.
func (p *Package) short(line string) string {
	for _, dir := range append([]string{p.Module}, p.sources...) {
		if dir != "" {
			line = strings.ReplaceAll(line, dir+"/", "")
		}
	}
	return line
}

func (s *stack) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s [%s]:\n", s.who(), s.state)
	for _, f := range s.frames {
		if strings.HasPrefix(f.function, "runtime.") || strings.HasPrefix(f.function, "internal/sync.") || f.simulated() {
			continue
		}
		fmt.Fprintf(&b, "  %s  %s\n", f.place, f.function)
	}
	if s.from.place != "" {
		fmt.Fprintf(&b, "  %s  started by %s\n", s.from.place, s.from.function)
	}
	return b.String()
}

// waits says in a few words who waits for what.
func (s *stack) waits() string {
	what := s.waitsFor()
	if what == "" {
		return ""
	}
	if len(s.ids) == 1 {
		return "goroutine " + s.ids[0] + " waits for " + what
	}
	return s.who() + " wait for " + what
}

// who names the goroutines with this stack.
func (s *stack) who() string {
	const most = 5
	if len(s.ids) == 1 {
		return "goroutine " + s.ids[0]
	}
	text := "goroutines " + strings.Join(s.ids[:min(len(s.ids), most)], ", ")
	if more := len(s.ids) - most; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// waitsFor says in a few words what a goroutine waits for, and where.
func (s *stack) waitsFor() string {
	what := map[string]string{
		"sync.Mutex.Lock": "the lock", "sync.RWMutex.Lock": "the lock", "sync.RWMutex.RLock": "the lock",
		"chan receive": "a value", "chan send": "a receiver", "select": "one of several channels",
		"sync.WaitGroup.Wait": "a sync.WaitGroup", "sync.Cond.Wait": "a sync.Cond", "sleep": "the end of a sleep",
	}[strings.TrimSuffix(s.state, " (leaked)")]
	if what == "" {
		return ""
	}
	network := slices.ContainsFunc(s.frames, frame.simulated)
	if network {
		what = "the network"
	}
	var at []string
	for _, f := range s.frames {
		if !library(f.function) && !(network && strings.HasPrefix(f.function, "net.")) {
			at = append(at, f.place)
		}
	}
	if len(at) > 0 {
		what += " at " + at[0]
	}
	if len(at) > 1 {
		what += ", called at " + at[1]
	}
	return what
}
