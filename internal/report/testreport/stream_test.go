package testreport

import (
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/source"
)

func TestNoticesComeOnceAndTheSummaryInTheLastPackage(t *testing.T) {
	p := gotest.PackageResult{Package: &build.Package{Tree: source.Tree{Path: "p"}}}
	covered := gotest.PackageResult{Package: &build.Package{Tree: source.Tree{Path: "p"}}, HasTestFiles: true,
		Coverage: &build.Profile{}}
	var b strings.Builder
	stream := (&Command{Shuffle: new(int64(7))}).NewEventStream(&b)
	stream.Notify("one\n")
	stream.Notify("two\n")
	err := stream.Finish(&gotest.Result{Packages: []gotest.PackageResult{p, covered}, Broken: []error{io.EOF}})
	const want = "one\ntwo\n-test.shuffle 7\n?   \tp\t[no test files]\n" +
		"-test.shuffle 7\ncoverage: [no statements]\nok  \tp\t0.000s\tcoverage: [no statements] [no tests to run]\n" +
		"1 package failed to build\n"
	if _, got := readEvents(t, b.String()); err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestToleratedFailureIsOutputOfItsTestUnlessThatHasEnded(t *testing.T) {
	for ended, want := range map[bool]string{false: "TestA", true: ""} {
		var b strings.Builder
		stream, f := new(Command).NewEventStream(&b), resultWithFindings().Details[0].Failure
		stream.Started(f.Test)
		if ended {
			stream.Found(f)
		}
		b.Reset()
		f.Finding = finding.Finding{State: finding.New}
		stream.Started(f.Test)
		stream.Found(f)
		var first testEvent
		err := json.NewDecoder(strings.NewReader(b.String())).Decode(&first)
		if events, _ := readEvents(t, b.String()); err != nil || events != nil || first.Test != want ||
			!strings.HasPrefix(first.Output, "--- WARN: TestA") {
			t.Errorf("ended %t: %v\n%s", ended, err, &b)
		}
	}
}

func TestStreamReturnsAnErrorOfWriting(t *testing.T) {
	r, w := io.Pipe()
	r.Close()
	if err := new(Command).NewEventStream(w).Finish(resultWithFindings()); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got %v", err)
	}
}
