// Package fuzztarget exposes the project's fuzz targets as functions of bytes, so that fuzzers other than go test
// -fuzz can run them. The libfuzzer directory builds a libFuzzer binary of each, for ClusterFuzzLite.
package fuzztarget

import (
	"bytes"
	"errors"
	"fmt"

	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/study/certificate"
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
		{"parse", fuzzParse}, {"corpus_file", fuzzCorpusFile}, {"certificate", fuzzCertificate}, {"plan", fuzzRun},
		{"event_log", fuzzEventLog},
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

// checkRoundTrip checks that printing a parsed text gives a text that parses and prints identically. Input that
// does not parse is accepted.
func checkRoundTrip[T fmt.Stringer](text string, read func(string) (T, error)) error {
	first, err := read(text)
	if err != nil {
		return nil
	}
	again, err := read(first.String())
	if err != nil {
		return fmt.Errorf("the printed text does not parse: %w\n%s", err, first)
	}
	if again.String() != first.String() {
		return fmt.Errorf("the text changes in a round trip:\n%s\n%s", first, again)
	}
	return nil
}

func fuzzParse(data []byte) error {
	return checkRoundTrip(string(data), func(text string) (*plan.Plan, error) { return plan.Parse("fuzz", text) })
}

func fuzzCorpusFile(data []byte) error {
	return checkRoundTrip(string(data), func(text string) (*corpusfile.Entry, error) {
		return corpusfile.Parse("fuzz", text)
	})
}

func fuzzCertificate(data []byte) error { return checkRoundTrip(string(data), certificate.Parse) }

// fuzzEventLog feeds data to the log reader and the oscillation checker, and checks that every event survives
// encoding and decoding. Encoding replaces invalid UTF-8, so it compares the second round trip with the first.
func fuzzEventLog(data []byte) error {
	log, detector, events := eventlog.Open([]string{"-"}, bytes.NewReader(data)), oscillation.New(), uint64(0)
	for e := range log.Events() {
		detector.Add(e)
		events++
		// Try both encodings: the current one, and that of releases before 1.4.
		for _, oldFormat := range []bool{false, true} {
			line := e.Append(nil, oldFormat)
			if len(line) == 0 {
				continue
			}
			once, err := eventlog.Decode(line)
			if err != nil {
				return fmt.Errorf("an encoded event does not decode: %w: %s", err, line)
			}
			if twice, err := eventlog.Decode(once.Append(nil, oldFormat)); err != nil || twice != once {
				return errors.Join(err, fmt.Errorf("the event changes in a round trip:\n%+v\n%+v", once, twice))
			}
		}
	}
	for _, f := range detector.Findings() {
		if f.Text() == "" {
			return errors.New("a finding without a text")
		}
	}
	// Every event in the file must have been either delivered or dropped as a duplicate.
	if f := log.Files[0]; events+log.Doubles != f.Events {
		return fmt.Errorf("%s and %s, but the file had %d", cli.Plural(int(events), "event"),
			cli.Plural(int(log.Doubles), "double"), f.Events)
	}
	return nil
}

// eventsMax and topologyMax limit a run, so that it ends before the fuzzer's timeout.
const (
	eventsMax   = 4_000
	topologyMax = 20
)

// fuzzRun runs a scenario twice and checks that no internal assertion fails and that the digests match. The first
// byte of data selects the algorithm, and the rest is the scenario.
func fuzzRun(data []byte) error {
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
