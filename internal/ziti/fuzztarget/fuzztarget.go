// Package fuzztarget has the project's fuzz targets as functions of bytes, so that fuzzers other than go test -fuzz can
// run them. The folder libfuzzer makes a libFuzzer binary of each, for ClusterFuzzLite.
package fuzztarget

import (
	"bytes"
	"errors"
	"fmt"

	"gyre/internal/ziti/certificate"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Target is a function to fuzz. Run returns an error or panics if it has found a bug. For invalid input it returns nil.
type Target struct {
	Name string
	Run  func(data []byte) error
}

// Targets returns all targets.
func Targets() []Target {
	return []Target{
		{"parse", parse}, {"corpus_file", corpusFile}, {"certificate", readCertificate}, {"plan", playPlan},
		{"event_log", eventLog},
	}
}

// Lookup returns a target by name.
func Lookup(name string) (Target, bool) {
	for _, t := range Targets() {
		if t.Name == name {
			return t, true
		}
	}
	return Target{}, false
}

// stable checks that a text that can be parsed prints as a text that parses and prints the same again.
func stable[T fmt.Stringer](text string, read func(string) (T, error)) error {
	first, err := read(text)
	if err != nil {
		return nil
	}
	again, err := read(first.String())
	if err != nil {
		return fmt.Errorf("it does not read what it printed: %w\n%s", err, first)
	}
	if again.String() != first.String() {
		return fmt.Errorf("printed twice, it differs:\n%s\n%s", first, again)
	}
	return nil
}

func parse(data []byte) error {
	return stable(string(data), func(text string) (*plan.Plan, error) { return plan.Parse("fuzz", text) })
}

func corpusFile(data []byte) error {
	return stable(string(data), func(text string) (*corpusfile.Entry, error) { return corpusfile.Parse("fuzz", text) })
}

func readCertificate(data []byte) error { return stable(string(data), certificate.Parse) }

// eventLog reads a log and judges it. Every event must be the same after it was written and read again. Writing
// replaces what is no UTF-8, so an event may change the first time.
func eventLog(data []byte) error {
	log, judge, events := eventlog.Open([]string{"-"}, bytes.NewReader(data)), oscillation.New(), uint64(0)
	for e := range log.Events() {
		judge.Add(e)
		events++
		for _, before := range []bool{false, true} {
			line := e.Append(nil, before)
			if len(line) == 0 {
				continue
			}
			once, err := eventlog.Decode(line)
			if err != nil {
				return fmt.Errorf("it cannot read what it has written: %w: %s", err, line)
			}
			if twice, err := eventlog.Decode(once.Append(nil, before)); err != nil || twice != once {
				return errors.Join(err, fmt.Errorf("written and read, it differs:\n%+v\n%+v", once, twice))
			}
		}
	}
	for _, f := range judge.Findings() {
		if f.Text() == "" {
			return errors.New("a finding without a text")
		}
	}
	if f := log.Files[0]; events+log.Doubles != f.Events {
		return fmt.Errorf("%d events and %d doubles, but the file had %d", events, log.Doubles, f.Events)
	}
	return nil
}

// eventsMax and topologyMax limit a run, so that it ends before the fuzzer's timeout.
const (
	eventsMax   = 4_000
	topologyMax = 20
)

// playPlan plays a plan twice. The first byte of data selects the algorithm, the rest is the plan. No assertion of Gyre
// may fail, and both runs must be the same.
func playPlan(data []byte) error {
	if len(data) == 0 {
		return nil
	}
	p, err := plan.Parse("fuzz", string(data[1:]))
	if err != nil || p.Routers > topologyMax || len(p.Services) > topologyMax {
		return nil
	}
	algorithms := p.Algorithms()
	o := play.Options{Algorithm: algorithms[int(data[0])%len(algorithms)], Events: eventsMax}
	var digests [2]uint64
	for i := range digests {
		out, err := play.Run(p, o)
		if err != nil {
			return err
		}
		if out.Fault != nil {
			return fmt.Errorf("%s, step %d: %s\n%s", o.Algorithm.Name, out.Events, out.Fault.Text, p)
		}
		digests[i] = out.Digest
	}
	if digests[0] != digests[1] {
		return fmt.Errorf("nondeterminism: digests %016x and %016x\n%s", digests[0], digests[1], p)
	}
	return nil
}
