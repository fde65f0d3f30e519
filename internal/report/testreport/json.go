package testreport

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/redact"
)

// A testEvent is a line of go test -json; see go doc cmd/test2json and go help buildjson. Programs that read those
// ignore Finding and Explanation.
type testEvent struct {
	Time        time.Time `json:",omitzero"`
	Action      diagnose.Action
	Package     string           `json:",omitempty"`
	Test        string           `json:",omitempty"`
	Elapsed     *float64         `json:",omitempty"` // in seconds
	Output      string           `json:",omitempty"`
	OutputType  outputType       `json:",omitempty"`
	Key, Value  string           `json:",omitempty"` // of an attribute
	FailedBuild string           `json:",omitempty"`
	ImportPath  string           `json:",omitempty"` // in the place of Package, for the events of a build
	Finding     *finding.Finding `json:",omitempty"`

	Explanation *explain.Explanation `json:",omitempty"` // of Finding
}

// The actions that concern only packages.
const (
	actionStart       diagnose.Action = "start"
	actionBuildOutput diagnose.Action = "build-output"
	actionBuildFail   diagnose.Action = "build-fail"
)

// An EventStream writes the events of go test -json while a search goes on. A test begins with its first run, and fails
// as soon as a finding is explained. It can pass only when the search has ended, because until then the failure of
// any other test may lead to one of its own.
type EventStream struct {
	command *Command
	encoder *json.Encoder
	err     error  // the first error of a write
	notices string // they become output of the first package

	started map[*build.Package]bool
	running map[testID]time.Time // since when
	failed  map[testID]bool
	errors  errorLines
}

// NewEventStream returns a stream that writes to w. The command must not ask for colours.
func (c *Command) NewEventStream(w io.Writer) *EventStream {
	return &EventStream{
		command: c, encoder: json.NewEncoder(w),
		started: map[*build.Package]bool{}, running: map[testID]time.Time{}, failed: map[testID]bool{},
	}
}

// Notify adds text that concerns the whole search to the stream. It must be called before the first event.
func (s *EventStream) Notify(text string) { s.notices += text }

func (s *EventStream) write(e testEvent) {
	if s.err == nil {
		s.err = s.encoder.Encode(redact.Value(e))
	}
}

// emit writes an event of a package, after its start event if that is still missing.
func (s *EventStream) emit(p *build.Package, e testEvent) {
	s.start(p)
	e.Time, e.Package = time.Now(), p.Path
	s.write(e)
}

// start writes the start event of a package, unless it has been written. Pending notices and the seed of -shuffle
// follow as output of the package.
func (s *EventStream) start(p *build.Package) {
	if s.started[p] {
		return
	}
	s.started[p] = true
	s.write(testEvent{Time: time.Now(), Action: actionStart, Package: p.Path})
	s.output(p, "", s.notices)
	s.notices = ""
	if seed := s.command.Shuffle; seed != nil {
		s.output(p, "", fmt.Sprintln("-test.shuffle", *seed))
	}
}

// output writes an event for each line of text. test is empty for the output of the package itself.
func (s *EventStream) output(p *build.Package, test, text string) {
	for line := range strings.Lines(text) {
		s.emit(p, testEvent{Action: diagnose.ActionOutput, Test: test, Output: line, OutputType: s.errors.typeOf(line)})
	}
}

// frame writes the event for a line with which a test or a package begins, pauses or ends.
func (s *EventStream) frame(p *build.Package, test, line string) {
	s.errors.end()
	s.emit(p, testEvent{Action: diagnose.ActionOutput, Test: test, Output: line, OutputType: outputFrame})
}

// explanation writes the text that explains f. It begins with the verdict of the test, and has those of its subtests.
func (s *EventStream) explanation(f *investigate.Failure, test, text string) {
	isFirst := true
	for line := range strings.Lines(text) {
		if isFirst || len(diagnose.FailedSubtests(f.Name, line)) > 0 {
			s.frame(f.Package, test, line)
		} else {
			s.output(f.Package, test, line)
		}
		isFirst = false
	}
}

// logLine writes the events for a line of go test -v, in the order that cmd/test2json has.
func (s *EventStream) logLine(p *build.Package, line diagnose.LogLine, took time.Duration) {
	switch {
	case line.Action == diagnose.ActionOutput:
		s.output(p, line.Test, line.Text)
	case line.Action.IsVerdict():
		s.frame(p, line.Test, strings.TrimLeft(line.Text, " "))
		s.emit(p, testEvent{Action: line.Action, Test: line.Test, Elapsed: seconds(took)})
	default:
		s.emit(p, testEvent{Action: line.Action, Test: line.Test, Key: line.Key, Value: line.Value})
		s.frame(p, line.Test, line.Text)
	}
}

func seconds(d time.Duration) *float64 { return new(float64(d.Milliseconds()) / 1000) }

// Started reports that a test runs, unless that is known already.
func (s *EventStream) Started(t runner.Test) {
	if _, running := s.running[idOf(t)]; !running && !s.failed[idOf(t)] {
		s.run(t.Package, t.Name)
	}
}

func (s *EventStream) run(p *build.Package, test string) {
	s.running[testID{p, test}] = time.Now()
	s.logLine(p, diagnose.LogLine{Test: test, Action: diagnose.ActionRun, Text: runLine(test)}, 0)
}

// Found writes the events for a failure that the search has just found: its explanation as output of the test, and then
// the fail events of the test and its failed subtests. A test that has failed before is shown as running and failing
// again, as with go test -count.
//
// A failure that is tolerated, such as a known one or one that is about to be accepted, is only explained, since its
// test may still pass.
func (s *EventStream) Found(f *investigate.Failure) {
	var explanation strings.Builder
	s.command.Failure(&explanation, f)
	if explanation.Len() == 0 { // An earlier failure of the same run has said it all.
		return
	}
	s.errors.add(f)
	id := idOf(f.Test)
	if tolerated := !f.Finding.Fails || s.command.Accepts; tolerated {
		owner := f.Name
		if s.failed[id] {
			owner = "" // The test has ended, so the text becomes output of the package.
		}
		s.explanation(f, owner, explanation.String())
		return
	}

	if _, running := s.running[id]; !running {
		s.run(f.Package, f.Name)
	}
	s.writeSubtests(f)
	s.explanation(f, f.Name, explanation.String())
	started := s.running[id]
	s.emit(f.Package, testEvent{Action: diagnose.ActionFail, Test: f.Name, Elapsed: seconds(time.Since(started))})
	delete(s.running, id)
	s.failed[id] = true
}

// writeSubtests writes the events that go test has for a failing test between its first and its last. The first time,
// these come from its run under the default schedule, except that the subtests fail that have failed in f.
func (s *EventStream) writeSubtests(f *investigate.Failure) {
	failed := f.FailedSubtests()
	if !s.failed[idOf(f.Test)] {
		for _, line := range f.Log() {
			isIt := func(verdict diagnose.LogLine) bool { return verdict.Test == line.Test }
			if line.Action.IsVerdict() && slices.ContainsFunc(failed, isIt) {
				if line.Action != diagnose.ActionFail {
					s.pointToExplanation(f, line.Test)
				}
				line, failed = line.WithVerdict(diagnose.ActionFail), slices.DeleteFunc(failed, isIt)
			}
			s.logLine(f.Package, line, 0)
		}
	}
	for _, verdict := range failed {
		s.run(f.Package, verdict.Test)
		s.pointToExplanation(f, verdict.Test)
		s.logLine(f.Package, verdict, 0)
	}
}

func (s *EventStream) pointToExplanation(f *investigate.Failure, subtest string) {
	s.output(f.Package, subtest, "    gyre: the output of "+f.Name+" explains the failure\n")
}

// Finish writes the final events of all tests and packages, and returns the first write error of the stream. Each
// finding becomes an output event of its package, with the field Finding set. Gyre's notes and summary become output of
// the last package.
func (s *EventStream) Finish(r *gotest.Result) error {
	packages := s.command.verdicts(r)
	for i, p := range packages {
		end := testEvent{Action: p.action(), Elapsed: seconds(p.elapsed())}
		if p.BuildErr != nil {
			for line := range strings.Lines(p.BuildErr.Error() + "\n") {
				s.write(testEvent{ImportPath: p.Path, Action: actionBuildOutput, Output: line})
			}
			s.write(testEvent{ImportPath: p.Path, Action: actionBuildFail})
			end.FailedBuild = p.Path
		}
		for _, t := range p.tests {
			s.finishTest(t)
		}
		s.writeFindings(r, p.Package)
		if p.Coverage != nil && p.HasTestFiles { // tparse takes the figure from this line of the test binary
			s.output(p.Package, "", strings.TrimPrefix(s.command.coverageSuffix(&p), "\t")+"\n")
		}
		if line := s.command.packageLine(&p); end.Action == diagnose.ActionFail {
			s.frame(p.Package, "", line)
		} else {
			s.output(p.Package, "", line)
		}
		if i == len(packages)-1 {
			var text strings.Builder
			s.command.printNotes(&text, r)
			s.command.printSummary(&text, r)
			s.output(p.Package, "", text.String())
		}
		s.emit(p.Package, end)
	}
	return s.err
}

func (s *EventStream) finishTest(t *testVerdict) {
	if s.failed[idOf(t.Test)] {
		return
	}
	s.Started(t.Test)
	for _, line := range t.body() {
		s.logLine(t.Package, line, 0)
	}
	s.logLine(t.Package, diagnose.LogLine{Test: t.Name, Action: t.action, Text: t.line(false)}, t.Took)
}

// writeFindings writes an event for each finding whose first test is in p.
func (s *EventStream) writeFindings(r *gotest.Result, p *build.Package) {
	for _, f := range r.Details {
		if f.Tests[0].Package != p {
			continue
		}
		e := testEvent{
			Action: diagnose.ActionOutput, Output: fmt.Sprintf("%s: %s\n", f.State, f.Title()),
			Finding: new(s.command.withCommand(f)),
		}
		if f.Failure != nil {
			e.Explanation = f.Failure.Explanation
		}
		s.emit(p, e)
	}
}

// List writes the events of go test -json -list, and returns the first error of the stream.
func (s *EventStream) List(packages []gotest.PackageResult) error {
	for _, p := range packages {
		s.output(p.Package, "", listing(p))
		s.emit(p.Package, testEvent{Action: (&packageVerdict{PackageResult: p}).action(), Elapsed: seconds(0)})
	}
	return s.err
}
