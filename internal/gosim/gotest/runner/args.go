package runner

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/internal/surroundings"
)

// Flags are the flags of go test that cannot be passed to a test binary as they are. Those that the user has not given
// are zero.
type Flags struct {
	Parallel int
	CPU      []int
	Timeout  *time.Duration // what T.Deadline is based on; Worker.Timeout enforces it
}

// A Setting is what a test process is started with.
type Setting struct {
	Env   []string
	Args  []string // extra arguments for the test binary
	Flags Flags
}

// SettingOf returns the setting in which w runs t.
func (w *Worker) SettingOf(t Test) Setting {
	if t.Setting != nil {
		return *t.Setting
	}
	return Setting{os.Environ(), w.Args, w.Flags}
}

// getenv is like os.Getenv for a test process.
func (s Setting) getenv(name string) string {
	value, _ := surroundings.Lookup(s.Env, name)
	return value
}

// Simulated returns the arguments that apply f to a simulated run of t.
func (f Flags) Simulated(t Test) (args []string) {
	if f.Timeout != nil {
		args = append(args, "-test.gyre.timeout="+f.Timeout.String())
	}
	// Outside its bubbles, a test that uses testing/synctest is deterministic only if it does one thing at a time.
	if f.Parallel > 0 && t.WholeProcess {
		args = append(args, fmt.Sprint("-test.gyre.parallel=", f.Parallel))
	}
	if len(f.CPU) > 0 && t.WholeProcess {
		args = append(args, fmt.Sprint("-test.cpu=", slices.Max(f.CPU)))
	}
	return args
}

// inRealTime returns the arguments that apply f to a run of t in real time, which the worker stops after limit. Only
// a patched binary has Gyre's own flags.
func (f Flags) inRealTime(t Test, limit time.Duration, patched bool) (args []string) {
	const grace = 2 * time.Second // The worker must stop a run before package testing does.
	switch {
	case f.Timeout == nil:
		args = append(args, "-test.timeout=10m0s")
	case *f.Timeout == 0:
		args = append(args, "-test.timeout=0")
	default:
		args = append(args, "-test.timeout="+(max(*f.Timeout, limit)+grace).String())
	}
	if f.Timeout != nil && patched {
		args = append(args, "-test.gyre.timeout="+f.Timeout.String())
	}
	switch {
	case f.Parallel > 0 && patched:
		args = append(args, fmt.Sprint("-test.gyre.parallel=", f.Parallel))
	case f.Parallel > 0 && !t.Package.Ginkgo: // Ginkgo refuses this flag.
		args = append(args, fmt.Sprint("-test.parallel=", f.Parallel))
	}
	if len(f.CPU) > 0 && t.Package.Ginkgo { // A suite can run only once in a process.
		f.CPU = []int{slices.Max(f.CPU)}
	}
	if len(f.CPU) > 0 {
		args = append(args, "-test.cpu="+f.cpuList())
	}
	return args
}

// GivesEachCPU reports whether t runs with every value of f.CPU, if it is simulated and perhaps run in real time too.
func (f Flags) GivesEachCPU(t Test, inRealTime bool) bool {
	switch {
	case len(f.CPU) == 0:
		return true
	case slices.Min(f.CPU) == slices.Max(f.CPU):
		return inRealTime || t.WholeProcess
	}
	return inRealTime && !t.Package.Ginkgo
}

func (f Flags) cpuList() string {
	var numbers []string
	for _, n := range f.CPU {
		numbers = append(numbers, strconv.Itoa(n))
	}
	return strings.Join(numbers, ",")
}

// Words returns f as it is written on a command line of gyre test.
func (f Flags) Words() (words []string) {
	if f.Parallel > 0 {
		words = append(words, fmt.Sprint("-parallel=", f.Parallel))
	}
	if len(f.CPU) > 0 {
		words = append(words, "-cpu="+f.cpuList())
	}
	if f.Timeout != nil {
		words = append(words, "-timeout="+f.Timeout.String())
	}
	return words
}

// Args returns the user's arguments for the test binary, together with those that select the parts of t and configure
// its frameworks.
func (t Test) Args(user []string) []string {
	var args []string
	// Left to itself, rapid would shrink its input anew in each run, and save it. Later runs would then begin with that.
	if t.Package.Rapid && t.rapidDir == "" {
		args = append(args, "-rapid.nofailfile")
	}
	if g := t.generator(); g != nil {
		args = append(args, g.Args(t.Input.Calls)...)
	}
	args = append(args, t.FocusOnSpecs(user)...)
	if t.Package.Rapid && !t.RapidShrinks {
		_, args = cutFlag(args, "rapid.shrinktime")
		args = append([]string{"-rapid.shrinktime=0"}, args...)
	}
	var skippedSubtests []string
	for _, part := range t.Apart {
		if part.Subtest != "" {
			skippedSubtests = append(skippedSubtests, "^"+t.Name+"$/"+SubtestPattern(part.Subtest))
		} else {
			args = append([]string{"-ginkgo.skip=" + specPattern(part.Specs)}, args...)
		}
	}
	if len(skippedSubtests) > 0 { // Package testing takes only the last value of this flag.
		given, rest := cutFlag(args, "test.skip")
		patterns := append(given[max(0, len(given)-1):], skippedSubtests...)
		args = append([]string{"-test.skip=" + strings.Join(patterns, "|")}, rest...)
	}
	return args
}

// FocusOnSpecs returns the user's arguments for the test binary, changed so that Ginkgo runs only t.Specs, if any.
func (t Test) FocusOnSpecs(user []string) []string {
	if len(t.Specs) == 0 {
		return user
	}
	_, rest := cutFlag(user, "ginkgo.focus") // Ginkgo would run those specs too.
	return append([]string{"-ginkgo.focus=" + specPattern(t.Specs)}, rest...)
}

// specPattern returns the value of -ginkgo.focus or -ginkgo.skip that matches exactly the named specs.
func specPattern(specs []string) string {
	var patterns []string
	for _, name := range specs {
		patterns = append(patterns, "^"+regexp.QuoteMeta(name)+"$")
	}
	return strings.Join(patterns, "|")
}

// cutFlag returns the values that args give to the named flag, and the other arguments.
func cutFlag(args []string, name string) (values, rest []string) {
	for i := 0; i < len(args); i++ {
		flag, value, hasValue := strings.Cut(args[i], "=")
		switch {
		case flag != "-"+name && flag != "--"+name:
			rest = append(rest, args[i])
		case hasValue:
			values = append(values, value)
		case i+1 < len(args):
			i++
			values = append(values, args[i])
		}
	}
	return values, rest
}
