package diagnose

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/source"
)

// A stack is the traceback of one goroutine, or of several goroutines whose tracebacks are equal.
type stack struct {
	Ids       []string
	state     string // as the runtime prints it, such as sync.Mutex.Lock
	Reason    waitReason
	frames    []frame // the innermost first
	createdBy frame   // the go statement
}

// A frame is a function and a position in it, as file:line.
type frame struct{ function, at string }

var (
	stackHeader   = regexp.MustCompile(`^goroutine (\d+)(?: gp=\S+ m=\S+(?: mp=\S+)?)? \[(.*?)\](?: \{.*\})?:$`)
	stateDetails  = regexp.MustCompile(`(, )?(synctest bubble \d+|\d+ minutes|locked to thread| ?\(durable\))`)
	frameArgs     = regexp.MustCompile(`^\((?:[{}, ]*(?:0x[0-9a-f]+|\.\.\.|_)\??[{}, ]*)*\)$`)
	framePosition = regexp.MustCompile(`^\t.*:\d+( |$)`)
	elidedFrames  = regexp.MustCompile(`^\.\.\..* frames elided\.\.\.$`)

	// simulatedNetFile matches a position in the files that the overlay adds to package net, with or without -trimpath.
	simulatedNetFile = inLinesWith(`(^|/src/)net/gyre\w*\.go:`, "net/gyre")
)

// SplitStacks separates the tracebacks in a test's output from the rest of the text. It merges equal tracebacks, and
// drops those that say nothing about the code under test.
func SplitStacks(output string) (text string, stacks []stack) {
	var rest strings.Builder
	for lines := strings.Split(output, "\n"); len(lines) > 0; {
		header := stackHeader.FindStringSubmatch(lines[0])
		if header == nil {
			rest.WriteString(lines[0] + "\n")
			lines = lines[1:]
			continue
		}
		id, state := header[1], header[2]
		var s stack
		s, lines = readTraceback(id, state, lines[1:])
		same := slices.IndexFunc(stacks, func(o stack) bool {
			return o.state == s.state && o.createdBy == s.createdBy && slices.Equal(o.frames, s.frames)
		})
		switch {
		case same >= 0:
			stacks[same].Ids = append(stacks[same].Ids, id)
		case s.hasUserCode() && !s.waitsForSubtests():
			stacks = append(stacks, s)
		}
	}
	return strings.TrimRight(rest.String(), " \n"), stacks
}

// readTraceback parses the traceback of the goroutine with the given id and state. lines begins after its header, and
// rest is what follows its end.
func readTraceback(id, state string, lines []string) (s stack, rest []string) {
	s = stack{Ids: []string{id}, state: stateDetails.ReplaceAllString(state, "")}
	// Each frame has two lines: the function, and its position after a tab.
	for len(lines) >= 2 && framePosition.MatchString(lines[1]) {
		s.addFrame(lines[0], lines[1])
		lines = lines[2:]
		// Skip the line that stands for the omitted frames of a deep stack.
		if len(lines) > 0 && elidedFrames.MatchString(lines[0]) {
			lines = lines[1:]
		}
	}
	// Skip the blank line at the end, which a traceback that the test has logged may lack.
	if len(lines) > 0 && lines[0] == "" {
		lines = lines[1:]
	}
	s.Reason = parseWaitReason(s.state)
	// A goroutine that blocks inside the simulated network waits for the network, whatever it blocks on there.
	if s.Reason != WaitOther && slices.ContainsFunc(s.frames, frame.inSimulatedNet) {
		s.Reason = WaitNetwork
	}
	return s, lines
}

// addFrame parses the two lines of a frame, without its arguments and offsets, which differ between equal stacks.
func (s *stack) addFrame(function, position string) {
	at, _, _ := strings.Cut(strings.TrimSpace(position), " fp=")
	if offset := strings.LastIndex(at, " +0x"); offset > strings.LastIndex(at, ":") {
		at = at[:offset]
	}
	if creator, ok := strings.CutPrefix(function, "created by "); ok {
		creator, _, _ = strings.Cut(creator, " in goroutine ")
		s.createdBy = frame{creator, at}
		return
	}
	if args := strings.LastIndex(function, "("); args >= 0 && frameArgs.MatchString(function[args:]) {
		function = function[:args] + "()"
	}
	s.frames = append(s.frames, frame{function, at})
}

// hasUserCode reports whether the stack has a frame of the test or the code under test, or was created there, as by
// go mu.Lock().
func (s *stack) hasUserCode() bool {
	return s.createdBy.at != "" && !s.createdBy.isInfrastructure() ||
		slices.ContainsFunc(s.frames, func(f frame) bool { return !f.isInfrastructure() })
}

// waitsForSubtests reports whether package testing blocks the goroutine until the tests that it started have ended.
func (s *stack) waitsForSubtests() bool {
	return len(s.frames) > 0 && s.Reason == WaitReceive && s.frames[0].hasPrefix("testing.", "testing/")
}

func (f frame) inSimulatedNet() bool { return simulatedNetFile.occursIn(f.at) }

// isInfrastructure reports whether the frame belongs to the runtime, package sync or time, or the test framework, and
// so says nothing about the code under test.
func (f frame) isInfrastructure() bool {
	return f.hasPrefix("runtime.", "testing.", "internal/", "sync.", "sync/", "main.main", "time.", "panic(")
}

// hasPrefix reports whether the name of the frame's function begins with one of the prefixes.
func (f frame) hasPrefix(prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(f.function, p) })
}

// Format returns the stack as text with one line for each frame, with paths relative to the working directory. It
// leaves out the frames of the runtime, of the simulated network, and of what makes generated calls.
func (s *stack) Format(p *source.Tree) string {
	if i := slices.IndexFunc(s.frames, frame.makesGeneratedCalls); i >= 0 {
		isReflection := func(f frame) bool { return f.hasPrefix("reflect.") }
		s = &stack{Ids: s.Ids, state: s.state, frames: slices.DeleteFunc(slices.Clone(s.frames[:i]), isReflection)}
		if !slices.ContainsFunc(s.frames, func(f frame) bool { return !f.isInfrastructure() }) {
			return ""
		}
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s [%s]:\n", s.goroutines(), s.state)
	for _, f := range s.frames {
		if !f.hasPrefix("runtime.", "internal/sync.") && !f.inSimulatedNet() {
			fmt.Fprintf(&b, "  %s  %s\n", p.DisplayPath(f.at), f.function)
		}
	}
	if s.createdBy.at != "" {
		fmt.Fprintf(&b, "  %s  created by %s\n", p.DisplayPath(s.createdBy.at), s.createdBy.function)
	}
	return b.String()
}

// makesGeneratedCalls reports whether the frame is in package calls, which is compiled as a part of testing/iotest.
func (f frame) makesGeneratedCalls() bool { return f.hasPrefix("testing/iotest.(*execution).") }

// goroutines names the goroutines that have this stack, up to five of them.
func (s *stack) goroutines() string {
	const maxNamed = 5
	if len(s.Ids) == 1 {
		return "goroutine " + s.Ids[0]
	}
	text := "goroutines " + strings.Join(s.Ids[:min(len(s.Ids), maxNamed)], ", ")
	if more := len(s.Ids) - maxNamed; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// BlockedAt returns the innermost frame of user code, at which the goroutine is blocked, and the next such frame. If
// there is none, as after go mu.Lock(), it returns the go statement.
func (s *stack) BlockedAt(p *source.Tree) (at, caller source.Location) {
	frames := slices.DeleteFunc(slices.Clone(s.frames), func(f frame) bool {
		return f.isInfrastructure() || s.Reason == WaitNetwork && f.hasPrefix("net.")
	})
	switch len(frames) {
	case 0:
		return p.Locate(s.createdBy.at), source.Location{}
	case 1:
		return p.Locate(frames[0].at), source.Location{}
	}
	return p.Locate(frames[0].at), p.Locate(frames[1].at)
}
