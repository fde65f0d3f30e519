package schedule

import (
	"cmp"
	"errors"
	"fmt"
	"go/version"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/surroundings"
)

// A File is the reproducer of a finding that an earlier search has saved.
type File struct {
	finding.Saved // its Path is relative to the working directory, as it is printed
	Schedule      Saved
	Dir, Test     string // the results of TestOf; only Read sets them
}

// Read reads a saved schedule, and derives its package and its test from its path.
func Read(path string) (file *File, err error) {
	file = new(File)
	if file.Saved, err = finding.Read(path); err != nil {
		return nil, err
	}
	if file.Schedule, err = Parse(file.Body); err != nil {
		return nil, fmt.Errorf("%s:%w", path, err)
	}
	file.Dir, file.Test, err = TestOf(path)
	return file, err
}

// NeedsRace reports whether only the race detector sees the saved failure.
func (file *File) NeedsRace() bool { return file.Cause.IsKind(diagnose.KindRace) }

// Tags returns the build tags with which the file was saved.
func (file *File) Tags() string { return cmp.Or(file.Surroundings, new(surroundings.Record)).Tags }

// A schedule file looks like this:
//
//	gyre.schedule/7
//	seed 5
//	modes 23494673
//	process whole
//	start 2026-12-27T09:14:03.25Z
//	goroutine A at WaitGroup.Go[1] in cache.TestOnce "wg.Go(func() { c.Get(key, load) })"
//	goroutine B at WaitGroup.Go[2] in cache.TestOnce "wg.Go(func() { c.Get(key, load) })"
//	preempt A for B at Mutex.Lock[2] in cache.Cache.Get "c.mu.Lock()"
//
// Version 1 had the lines "seed" and "switch", which lists a switch by the runtime's numbers. Version 2 added "modes"
// and "drawn", version 3 "subtests", version 5 "hold", "spec" and "without", version 6 "call", "types" and "rapid",
// and version 4 the rest. Version 7 adds no line: it stands for the mode FixedMachine, which the line "modes" leaves
// out. A file has the lowest version from 4 on that it can, so that earlier releases can read it.
const (
	headerPrefix   = "gyre.schedule/"
	currentVersion = 4 // files of earlier versions are outdated
	partsVersion   = 5
	inputVersion   = 6
	machineVersion = 7
	latestVersion  = machineVersion
	maxSteps       = MaxSavedSwitches + maxSavedDraws
)

// A Saved is the content of a schedule file.
type Saved struct {
	Schedule
	Input      runner.Input
	OfTypes    bool // its test exists only with --types
	version    int
	together   []string // as in Test, like the next two
	Specs      []string
	apart      []runner.Part
	process    processKind
	Anchored   bool   // the steps take the place of Switches and Reseeds; there may be none
	fragile    bool   // an edit may make the schedule pass although all its steps are made; see needsItsSeed
	goVersion  string // set if steps record random numbers, from which another Go may derive another map order
	goroutines []namedGoroutine
	steps      []step // in chronological order

	// Exactly, which no file has, keeps a replay that passes from searching near the schedule.
	Exactly bool
}

// Together returns the tests that the schedule runs in one process, or nil if its test runs alone.
func (s Saved) Together() []string { return s.together }

// A processKind says what was simulated when a schedule was saved.
type processKind string

const (
	processUnknown processKind = "" // before version 4
	processWhole   processKind = "whole"
	processBubble  processKind = "bubble"
	processPlain   processKind = "plain" // nothing: the tests ran in real time, as under go test
)

var processKinds = []processKind{processWhole, processBubble, processPlain}

func processOf(t runner.Test) processKind {
	switch {
	case t.Plain:
		return processPlain
	case t.WholeProcess:
		return processWhole
	}
	return processBubble
}

// A namedGoroutine is a goroutine that steps refer to.
type namedGoroutine struct {
	name   string
	origin anchor
}

// A step is a switch or a reseed that is anchored in the source.
type step struct {
	kind      stepKind
	goroutine string // the name of the goroutine that gets to the anchor
	at        anchor

	next       string        // for stepPreempt and stepReorder, the name of the goroutine that runs next
	delay      time.Duration // for stepDelay and stepPause
	maxDelay   time.Duration // see WithDelaysBetween; no file has it
	selectCase uint32        // for stepSelect, from 1
	state      uint64        // for stepRandom, the state of the goroutine's random stream
}

// A stepKind is the first word of a step's line.
type stepKind string

const (
	stepPreempt stepKind = "preempt"
	stepReorder stepKind = "reorder" // the goroutine blocks or exits, and the next one is not the longest runnable
	stepHold    stepKind = "hold"    // the goroutine waits for as long as others can run; it has no argument
	stepDelay   stepKind = "delay"
	stepPause   stepKind = "pause" // of the whole process
	stepSelect  stepKind = "select"
	stepRandom  stepKind = "random"
)

// argumentWords has, for each kind of step, the word in front of its argument.
var argumentWords = map[stepKind]string{
	stepPreempt: "for", stepReorder: "for", stepDelay: "for", stepPause: "for", stepSelect: "case", stepRandom: "from",
}

// role returns the role of the points at which such a step can be made.
func (k stepKind) role() pointRole {
	switch k {
	case stepReorder:
		return roleStopped
	case stepSelect:
		return roleSelect
	case stepRandom:
		return roleDraw
	}
	return RoleRunning
}

// format returns the text of the file.
func (s Saved) format() string {
	var b strings.Builder
	version := currentVersion
	if slices.ContainsFunc(s.steps, func(st step) bool { return st.kind == stepHold }) || len(s.Specs)+len(s.apart) > 0 {
		version = partsVersion
	}
	if s.Input != (runner.Input{}) || s.OfTypes {
		version = inputVersion
	}
	if s.Modes&overlay.FixedMachine != 0 {
		version = machineVersion
	}
	modes := s.Modes &^ overlay.FixedMachine
	fmt.Fprintf(&b, "%s%d\nseed %d\nmodes %d\nprocess %s\n", headerPrefix, version, s.Seed, modes, s.process)
	if !s.Start.IsZero() {
		fmt.Fprintf(&b, "start %s\n", s.Start.UTC().Format(time.RFC3339Nano))
	}
	if s.Sub != "" {
		fmt.Fprintf(&b, "subtests %q\n", s.Sub)
	}
	for _, spec := range s.Specs {
		fmt.Fprintf(&b, "spec %q\n", spec)
	}
	for _, part := range s.apart {
		if part.Subtest != "" {
			fmt.Fprintf(&b, "without subtest %q\n", part.Subtest)
		}
		for _, spec := range part.Specs {
			fmt.Fprintf(&b, "without spec %q\n", spec)
		}
	}
	if len(s.together) > 0 {
		fmt.Fprintf(&b, "together %s\n", strings.Join(s.together, " "))
	}
	b.WriteString(s.formatInput())
	if s.FromSeed {
		b.WriteString("drawn\n")
	}
	if s.goVersion != "" {
		fmt.Fprintf(&b, "toolchain %s\n", s.goVersion)
	}
	if s.fragile {
		b.WriteString("fragile\n")
	}
	for _, w := range s.Switches {
		fmt.Fprintf(&b, "switch %d %d %d\n", w.Goroutine, w.Operation, w.Next)
	}
	for _, r := range s.Reseeds {
		fmt.Fprintf(&b, "reseed %d %d %d\n", r.Goroutine, r.Draw, r.State)
	}
	for _, g := range s.goroutines {
		fmt.Fprintf(&b, "goroutine %s %s\n", g.name, g.origin.format())
	}
	for _, st := range s.steps {
		if st.kind == stepHold {
			fmt.Fprintf(&b, "%s %s %s\n", st.kind, st.goroutine, st.at.format())
			continue
		}
		fmt.Fprintf(&b, "%s %s %s %s %s\n", st.kind, st.goroutine, argumentWords[st.kind], st.argument(), st.at.format())
	}
	return b.String()
}

// formatInput returns the lines that say what the test runs.
func (s Saved) formatInput() (text string) {
	if s.OfTypes {
		text = "types\n"
	}
	for line := range strings.Lines(s.Input.Calls) {
		text += "call " + strings.TrimSuffix(line, "\n") + "\n"
	}
	if s.Input.Rapid != "" {
		text += "rapid " + s.Input.Rapid + "\n"
	}
	return text
}

// parseInput adds a line of formatInput to s. The test binary checks the rest.
func (s *Saved) parseInput(keyword, rest string) error {
	const maxInput = 100_000 // bytes, which must fit into an argument of a process
	switch keyword {
	case "call":
		s.Input.Calls = strings.TrimPrefix(s.Input.Calls+"\n"+rest, "\n")
	case "rapid":
		s.Input.Rapid = rest
	default:
		s.OfTypes = true
	}
	if len(s.Input.Calls) > maxInput || strings.ContainsFunc(rest, unicode.IsControl) {
		return fmt.Errorf("has a control character, or makes the calls longer than %d bytes", maxInput)
	}
	return nil
}

func (st step) argument() string {
	switch st.kind {
	case stepDelay, stepPause:
		return strings.Replace(st.delay.String(), "µ", "u", 1)
	case stepSelect:
		return fmt.Sprint(st.selectCase)
	case stepRandom:
		return fmt.Sprintf("%#x", st.state)
	}
	return st.next
}

func (a anchor) format() string {
	text := fmt.Sprintf("at %s[%d]", a.Op, a.occurrence)
	if a.Function != "" {
		text += " in " + a.Function
	}
	if a.Code != "" {
		text += " " + strconv.Quote(a.Code)
	}
	return text
}

// Parse parses a schedule file of any version. It ignores the lines of package finding, blank lines, comments,
// which begin with #, and any title above the header. An error begins with the line number, so that the caller can
// prefix the file name.
func Parse(text string) (s Saved, err error) {
	if _, text, err = finding.Split(text); err != nil {
		return s, err
	}
	for i, line := range strings.Split(text, "\n") {
		words := splitWords(line)
		switch {
		case len(words) == 0: // a blank line or a comment
		case s.version > 0: // The header has been read.
			err = s.parseLine(words)
		case len(words) == 1 && strings.HasPrefix(words[0], headerPrefix):
			s.version, err = strconv.Atoi(strings.TrimPrefix(words[0], headerPrefix))
			if err != nil || s.version < 1 || s.version > latestVersion {
				err = errors.New("is from another version of Gyre")
			}
		}
		if err != nil {
			return s, fmt.Errorf("%d: %.100q %w", i+1, strings.TrimSpace(line), err)
		}
	}
	// A file gives its decisions either by the runtime's numbers, or as steps that are anchored to places in the source.
	// Steps exist since version 4. The errors below concern the whole file, and so name line 1.
	numbered := s.FromSeed || len(s.Switches)+len(s.Reseeds) > 0
	switch {
	case s.version == 0:
		return s, fmt.Errorf("1: missing header \"%s%d\": this is not a schedule", headerPrefix, currentVersion)
	case !s.Start.IsZero() && s.process != processWhole:
		return s, errors.New(`1: the schedule has a start time, but not the line "process whole"`)
	case numbered && len(s.steps) > 0:
		return s, errors.New("1: the schedule has both anchored steps and numbered switches")
	case len(s.steps) > maxSteps:
		return s, fmt.Errorf("1: the schedule has %d steps, and the limit is %d", len(s.steps), maxSteps)
	}
	if s.version >= machineVersion {
		s.Modes |= overlay.FixedMachine
	}
	s.Anchored = s.version >= 4 && !numbered
	return s, nil
}

var scheduleWord = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\S+`)

// splitWords splits a line into words and quoted strings, up to a comment.
func splitWords(line string) []string {
	words := scheduleWord.FindAllString(line, -1)
	if comment := slices.IndexFunc(words, func(w string) bool { return w[0] == '#' }); comment >= 0 {
		return words[:comment]
	}
	return words
}

var errBadLine = errors.New("is neither a setting nor a step of a schedule")

// parseLine adds a line below the header to s. An error continues a sentence that begins with the line.
func (s *Saved) parseLine(words []string) (err error) {
	keyword, args := words[0], words[1:]
	// number parses an argument, and adds any error to err.
	number := func(i, bits int) uint64 {
		n, parseErr := strconv.ParseUint(args[i], 10, bits)
		err = errors.Join(err, parseErr)
		return n
	}
	switch {
	case keyword == "seed" && len(args) == 1:
		s.Seed = number(0, 64)
	case keyword == "modes" && len(args) == 1:
		s.Modes = overlay.Modes(number(0, 64))
	case keyword == "subtests" && len(args) == 1:
		s.Sub, err = strconv.Unquote(args[0])
	case keyword == "spec" && len(args) == 1, keyword == "without" && len(args) == 2:
		return s.parsePart(words)
	case (keyword == "call" || keyword == "rapid") && len(args) > 0, keyword == "types" && len(args) == 0:
		return s.parseInput(keyword, strings.Join(args, " "))
	case keyword == "together" && len(args) > 1:
		s.together = args
	case keyword == "process" && len(args) == 1 && slices.Contains(processKinds, processKind(args[0])):
		s.process = processKind(args[0])
	case keyword == "start" && len(args) == 1:
		s.Start, err = time.Parse(time.RFC3339Nano, args[0])
		// The runtime counts nanoseconds in 63 bits, and a test may run for a while.
		if err == nil && (s.Start.Year() < 2000 || s.Start.Year() > 2200) {
			return errors.New("is not in the years 2000 to 2200")
		}
	case keyword == "drawn" && len(args) == 0: // the switches are not listed, but generated from the seed
		s.FromSeed = true
	case keyword == "toolchain" && len(args) == 1 && version.IsValid(args[0]):
		s.goVersion = args[0]
	case keyword == "fragile" && len(args) == 0:
		s.fragile = true
	case keyword == "switch" && len(args) == 3:
		s.Switches = append(s.Switches, overlay.Switch{
			Goroutine: uint32(number(0, 32)), Operation: uint32(number(1, 32)), Next: uint32(number(2, 32)),
		})
	case keyword == "reseed" && len(args) == 3:
		s.Reseeds = append(s.Reseeds, overlay.Reseed{
			Goroutine: uint32(number(0, 32)), Draw: uint32(number(1, 30)), State: number(2, 64),
		})
	case keyword == "goroutine" && len(args) > 1:
		if s.declares(args[0]) {
			return errors.New("names a goroutine for the second time")
		}
		g := namedGoroutine{name: args[0]}
		g.origin, err = parseAnchor(args[1:])
		s.goroutines = append(s.goroutines, g)
	case keyword == string(stepHold) && len(args) > 1:
		return s.parseStep(stepHold, args[0], "", args[1:])
	// Any other step has the form "KIND GOROUTINE WORD ARGUMENT ANCHOR...", with a fixed WORD for each kind.
	case len(args) > 3 && args[1] == argumentWords[stepKind(keyword)]:
		return s.parseStep(stepKind(keyword), args[0], args[2], args[3:])
	default:
		return errBadLine
	}
	if err != nil {
		return errBadLine
	}
	return nil
}

// parsePart adds a line that selects a spec, or leaves out a spec or a subtest.
func (s *Saved) parsePart(words []string) error {
	name, err := strconv.Unquote(words[len(words)-1])
	switch {
	case err != nil || name == "" || !utf8.ValidString(name):
		return errBadLine
	case words[0] == "spec":
		s.Specs = append(s.Specs, name)
	case words[1] == "spec":
		s.apart = append(s.apart, runner.Part{Specs: []string{name}})
	case words[1] == "subtest":
		s.apart = append(s.apart, runner.Part{Subtest: name})
	default:
		return errBadLine
	}
	return nil
}

func (s *Saved) declares(name string) bool {
	return slices.ContainsFunc(s.goroutines, func(g namedGoroutine) bool { return g.name == name })
}

// parseStep adds a step, one scheduling decision, to s from the parts of its line. kind says what happens to the named
// goroutine, and anchorWords where in the code. The meaning of argument depends on kind: it is a duration, the number
// of a select case, the state of the random number generator, or the goroutine that runs next.
func (s *Saved) parseStep(kind stepKind, goroutine, argument string, anchorWords []string) (err error) {
	st := step{kind: kind, goroutine: goroutine}
	switch kind {
	case stepDelay, stepPause:
		st.delay, err = time.ParseDuration(argument)
		if err == nil && (st.delay < time.Microsecond || st.delay > overlay.MaxDelay) {
			return fmt.Errorf("has a delay that is not between 1us and %s", overlay.MaxDelay.Truncate(time.Minute))
		}
	case stepSelect:
		var n uint64
		n, err = strconv.ParseUint(argument, 10, 16)
		st.selectCase = uint32(n)
	case stepRandom:
		st.state, err = strconv.ParseUint(argument, 0, 64)
	default:
		st.next = argument
	}
	if err != nil {
		return errBadLine
	}
	if !s.declares(goroutine) || st.next != "" && !s.declares(st.next) {
		return errors.New(`names a goroutine that no line "goroutine" above it declares`)
	}
	st.at, err = parseAnchor(anchorWords)
	s.steps = append(s.steps, st)
	return err
}

var anchorSyntax = regexp.MustCompile(`^at (\S+)\[([1-9]\d{0,8})\](?: in (\S+)(?: (".*"))?)?$`)

// parseAnchor parses an anchor, which names a moment of a run by a place in the source. Its form is at OPERATION[N] in
// FUNCTION "CODE", for the Nth time that the operation is reached. The function and the code may be missing.
func parseAnchor(words []string) (a anchor, err error) {
	m := anchorSyntax.FindStringSubmatch(strings.Join(words, " "))
	if m == nil {
		return a, errBadLine
	}
	operation, occurrence, function, quotedCode := m[1], m[2], m[3], m[4]
	// Reports print the name of the function, so it must not contain control characters.
	if strings.ContainsFunc(function, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return a, errBadLine
	}
	a.Op, a.Function = operation, function
	a.occurrence, _ = strconv.Atoi(occurrence) // the pattern allows only numbers that fit
	if quotedCode != "" {
		if a.Code, err = strconv.Unquote(quotedCode); err != nil {
			return a, errBadLine
		}
	}
	a.Code = source.Abbreviate(a.Code)
	return a, nil
}

// TitleAsComments returns the lines above the header of a schedule file that are not comments yet, as comments.
func TitleAsComments(body string) (comments string) {
	for line := range strings.Lines(body) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, headerPrefix) {
			break
		}
		if line != "" && !strings.HasPrefix(line, "#") {
			comments += "# " + line + "\n"
		}
	}
	return comments
}

// IsFile reports whether a file is a saved schedule of a test, of any version. It may be damaged.
func IsFile(path string) bool { return finding.ReadHeader(path).Kind == finding.Schedule }

// TestOf returns the absolute directory of the package, and the test, to which a saved schedule belongs. Its path must
// have the form PACKAGE/testdata/gyre/TEST/FILE.
func TestOf(path string) (packageDir, test string, err error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return "", "", err
	}
	testDir := filepath.Dir(absolute)
	packageDir, test = filepath.Dir(filepath.Dir(filepath.Dir(testDir))), filepath.Base(testDir)
	if testDir != filepath.Join(packageDir, "testdata", "gyre", test) {
		return "", "", fmt.Errorf("%s names no test: move it to testdata/gyre/TEST in the directory of the test's package",
			path)
	}
	return packageDir, test, nil
}
