// Package diagnose turns what a test process has printed and reported into symptoms, and tells whether two symptoms are
// the same failure. Other packages decide by its types, and never by the wording of a message.
package diagnose

import (
	"errors"
	"os/exec"
	"slices"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// A Test is the test that a process has run, as far as that matters for reading its output.
type Test struct {
	Package      *source.Tree
	Name         string
	After        string   // the earlier tests that have prepared it, separated by |
	Together     []string // the tests that have run in its process, itself included; nil if it ran alone
	Plain        bool     // they ran in real time, as under go test
	Focus        string   // the name of the symptom that is being investigated; see Outcome.symptom
	Ginkgo       bool     // it is a Ginkgo suite
	DetectsRaces bool     // it is built with the race detector
	Obstructed   bool     // its symptoms do not count if they are Obstructed
	AlwaysLeaks  bool     // it leaks goroutines under every schedule
	Leaked       []Leak   // those leaks, which are no failure
	IdleWaits    IdleWaits
	// Revise, unless it is nil, may change the symptoms of a run, its Output and Unfit. It is called for each run.
	Revise func(Test, *Outcome)
}

// runs reports whether the test or subtest with the given name belongs to t, and not to the tests that prepare it.
func (t Test) runs(name string) bool {
	return name != "" && (source.TopLevel(name) == t.Name || slices.Contains(t.Together, source.TopLevel(name)))
}

// Victim returns the name of the member of a group that has failed in the run o. If that is not known, as after some
// crashes, it is the last, or in a plain run the first that has not ended.
func (t Test) Victim(o *Outcome) string {
	if name := source.TopLevel(o.Described().Test); slices.Contains(t.Together, name) {
		return name
	}
	for _, t.Name = range t.Together {
		if result, ended := o.Reports.Results[t.Name]; result.Failed || t.Plain && !ended {
			break
		}
	}
	return t.Name
}

// An Outcome is the result of one run of a test.
type Outcome struct {
	Failed bool
	Output string
	Diagnosis
	overlay.Record

	Reports  overlay.Reports
	Ending   string    // the part of Output that the runtime printed when it ended the process
	Symptoms []Symptom // everything that went wrong
	// Symptom is the name of the symptom by which runs are compared: Test.focus if the run shows that one, and otherwise
	// the first. It is empty if the run did not fail.
	Symptom string

	Unfit      string // why the input that the test was given cannot show its failure any more
	Verbose    string // Output with the lines that -test.v adds
	Notes      []Note // Record.Missing, classified
	Refused    string // what the process was refused because it ran offline, or empty
	StopReason error  // why Gyre stopped the process or could not start it; nil if it exited by itself
	ExitErr    error  // how the process exited, if it failed without reporting a failure of the test
	Alone      bool   // no other test of the package ran at the same time
	OutOfTime  bool   // the worker's deadline passed during the run, which neither passed nor failed
	// Unconfirmed is what had already gone wrong in a run that is OutOfTime. A search must repeat such a run to its end.
	Unconfirmed []Symptom
}

// FailuresBeforeStop returns the failed checks and the data races of a run that Gyre has stopped. The reason for the
// stop does not explain them. It leaves out those that may be due to something that is not simulated.
func (o *Outcome) FailuresBeforeStop() []Symptom {
	if !o.Stopped() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(o.Symptoms), func(s Symptom) bool {
		return s.Cause.Kind == KindHang || s.Obstructed || s.Cause.Kind != KindRace && o.MayTalkToChild()
	})
}

// FailuresSoFar returns the failed checks and the data races in the output of a run that a limit has ended. They are
// not revised, since that takes a whole run.
func (t Test) FailuresSoFar(output string) []Symptom {
	t.Revise = nil
	o := t.Outcome(output, errors.New("the run was ended"))
	return o.FailuresBeforeStop()
}

// Stopped reports whether the process did not exit by itself.
func (o *Outcome) Stopped() bool { return o.StopReason != nil }

// Outcome classifies a run of t that printed output and ended with err. err is nil for success, an *exec.ExitError
// if the process failed by itself, and otherwise the reason why it was stopped.
func (t Test) Outcome(output string, err error) Outcome {
	// Separate what Gyre's runtime has printed from the output of the test.
	output, refused := overlay.CutRefusal(output)
	output, reports := overlay.CutReports(output)
	if ExitedByItself(err) && t.hasOnlyUsualLeaks(output, &reports) {
		output, reports.End, err = output[:reports.EndAt], overlay.NoEnd, nil
	}
	o := Outcome{Output: verboseLine.removeLines(output), Verbose: output, Refused: refused, Reports: reports}
	if err == nil || t.onlyEarlierFailed(&o) && ExitedByItself(err) {
		t.revise(&o)
		return o
	}
	o.Failed, o.Diagnosis = true, diagnose(output, &reports)
	o.DataRace = o.DataRace && t.DetectsRaces
	if reports.End != overlay.NoEnd {
		o.Ending = output[reports.EndAt:]
	}
	// If t is a group of tests, continue with the member that has failed.
	t.Name = t.Victim(&o)
	if !ExitedByItself(err) {
		o.StopReason = err
	} else if !reports.Results[t.Name].Failed {
		o.ExitErr = err
	}
	o.Symptoms = t.symptomsOf(&o)
	if t.Obstructed {
		o.Symptoms, o.Refused = slices.DeleteFunc(o.Symptoms, func(s Symptom) bool { return s.Obstructed }), ""
		if len(o.Symptoms) == 0 {
			return Outcome{Output: o.Output, Verbose: output, Reports: reports}
		}
	}
	t.revise(&o)
	if !o.Failed {
		return o
	}
	// Runs are compared by one symptom: the one under investigation (t.focus) if it is present, or else the first.
	o.Symptom = o.Symptoms[0].Name
	if o.Shows(t.Focus) {
		o.Symptom = t.Focus
	}
	return o
}

func (t Test) revise(o *Outcome) {
	if t.Revise != nil {
		t.Revise(t, o)
		o.Dismiss(func(Symptom) bool { return false })
	}
}

// ExitedByItself reports whether a process that ended with err ran to its end, successfully or not.
func ExitedByItself(err error) bool {
	_, failed := errors.AsType[*exec.ExitError](err)
	return err == nil || failed
}

// Described returns the symptom by which the run is compared with others, or the zero symptom if it did not fail.
func (o *Outcome) Described() Symptom {
	if i := slices.IndexFunc(o.Symptoms, func(s Symptom) bool { return s.Name == o.Symptom }); i >= 0 {
		return o.Symptoms[i]
	}
	return Symptom{}
}

// Shows reports whether the run has the symptom with the given name.
func (o *Outcome) Shows(name string) bool {
	return slices.ContainsFunc(o.Symptoms, func(s Symptom) bool { return s.Name == name })
}

// FocusOn makes the first symptom that matches the one by which the run is compared, and reports whether there is one.
func (o *Outcome) FocusOn(matches func(Symptom) bool) bool {
	i := slices.IndexFunc(o.Symptoms, matches)
	if i >= 0 {
		o.Symptom = o.Symptoms[i].Name
	}
	return i >= 0
}

// OnlyLeaked reports whether the test passed except that it leaked goroutines. A test that does so under every
// schedule usually has workers that nobody stops, which is not treated as a failure.
func (o *Outcome) OnlyLeaked() bool { return o.Crash == CrashLeak }

// MayHangEverywhere reports whether goroutines were blocked forever for a reason that real time would not remove.
func (o *Outcome) MayHangEverywhere() bool { return o.BlockedForever && !o.MayTalkToChild() }

// MayTalkToChild reports whether the test used both a child process and sockets. A child cannot reach simulated
// sockets.
func (o *Outcome) MayTalkToChild() bool { return o.Uses.Has(overlay.UsedChild | overlay.UsedPort) }

// NeedsRemoteHost reports whether the test addressed another host.
func (o *Outcome) NeedsRemoteHost() bool {
	return slices.ContainsFunc(o.Notes, func(n Note) bool { return n.Kind == NoteRemoteHost })
}
