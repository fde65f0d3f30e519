package deciding

import (
	"os"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
)

// A Place is a line of the model's source.
type Place struct {
	File     string // relative to the root of the module
	Line     int
	Function string // without its package and its receiver
	Code     string // the text of the line, if the source was at hand
}

// A caller is the stack on which a node has asked for an effect.
type caller [20]uintptr

// A tracer finds the code that asks for each effect. An observer calls Reset for each input, and Next for each effect.
type tracer struct {
	pending []caller // for the effects of the current step that are still to come
}

// Requested implements sim.EffectTracer.
func (t *tracer) Requested() { t.pending = append(t.pending, currentCaller()) }

func currentCaller() (c caller) {
	const skip = 3 // Callers, this function and the observer
	runtime.Callers(skip, c[:])
	return c
}

// Reset begins a step.
func (t *tracer) Reset() { t.pending = t.pending[:0] }

// Next returns the stack of the next effect, which is zero if Requested has not been called for it.
func (t *tracer) Next() (c caller) {
	if len(t.pending) > 0 {
		c, t.pending = t.pending[0], t.pending[1:]
	}
	return c
}

// suffixes matches what type parameters, function literals and the bodies of loops add to the name of a function.
var suffixes = regexp.MustCompile(`(\[\.\.\.\]|[.-](func|range)?\d+)+$`)

var resolved sync.Map // the []Place of each caller

// places returns the frames of the stack that are in the model.
func (c caller) places() []Place {
	if cached, ok := resolved.Load(c); ok {
		return cached.([]Place)
	}
	var places []Place
	frames := runtime.CallersFrames(c[:])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		file, _ := strings.CutPrefix(f.File, moduleRoot())
		if strings.HasPrefix(file, "model/") {
			name := suffixes.ReplaceAllString(f.Function, "")
			name = name[strings.LastIndex(name, ".")+1:]
			places = append(places, Place{File: file, Line: f.Line, Function: name, Code: lineOf(file, f.Line)})
		}
	}
	places = slices.Clip(places)
	resolved.Store(c, places)
	return places
}

// helpers are the functions of the model that only carry out what their callers have decided.
var helpers = []string{
	"send", "reply", "transmit", "Tell", "Arm", "Disarm", "armAt", "armClock", "armJobTimer", "setState", "noteState",
	"noteTransition", "has", "hasBug", "applies", "On", "Applies", "Bug", "Cured", "consult",
}

// deciding returns the frames of an action, without those that only carry it out, as the router does with what its
// hosting registry asks for.
func (a Action) deciding() []Place {
	i := slices.IndexFunc(a.Stack, func(p Place) bool { return p.File == "model/router/env.go" })
	return withoutHelpers(a.Stack[i+1:])
}

func withoutHelpers(stack []Place) []Place {
	for len(stack) > 1 && slices.Contains(helpers, stack[0].Function) {
		stack = stack[1:]
	}
	return stack
}

// moduleRoot returns the directory in which this program was compiled, with a final slash. With -trimpath, that is the
// path of the module.
var moduleRoot = sync.OnceValue(func() string {
	_, file, _, _ := runtime.Caller(0)
	return strings.TrimSuffix(path.Dir(file), "internal/ziti/campaign/deciding")
})

var sources sync.Map // the []string of each file

// linesOf returns the lines of a file of the module, without their indentation. It returns nil unless the program runs
// where it was compiled, or in the root of a checkout.
func linesOf(file string) []string {
	if cached, ok := sources.Load(file); ok {
		return cached.([]string)
	}
	var text []byte
	for _, root := range []string{moduleRoot(), ""} {
		if len(text) == 0 {
			text, _ = os.ReadFile(root + file)
		}
	}
	var lines []string
	for line := range strings.Lines(string(text)) {
		lines = append(lines, strings.TrimSpace(line))
	}
	sources.Store(file, lines)
	return lines
}

func lineOf(file string, line int) string {
	if lines := linesOf(file); line >= 1 && line <= len(lines) {
		return lines[line-1]
	}
	return ""
}
