package fuzz

import (
	"fmt"

	"gyre/internal/harness"
	"gyre/internal/trace"
	"gyre/internal/ziti/report/clustertrace"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// CheckDeterminism repeats the run that produced first and returns "" if the digest and the event count match.
// Otherwise it repeats the run with tracing and describes the first line at which two traces diverge. The observer
// passed to rerun may be nil.
func CheckDeterminism(first *play.Outcome, rerun func(watch sim.Observer[model.Msg]) (*play.Outcome, error)) string {
	second, err := rerun(nil)
	if err != nil {
		return err.Error()
	}
	if first.Digest == second.Digest && first.Events == second.Events {
		return ""
	}
	where := "further runs gave identical traces"
	d, err := harness.Differ(func(transcript *harness.Transcript) error {
		text := clustertrace.New(transcript, trace.Options{Names: first.Names, ShowNoise: true})
		if _, err := rerun(text); err != nil {
			return err
		}
		return text.Flush()
	})
	switch {
	case err != nil:
		where = err.Error()
	case d != nil:
		where = fmt.Sprintf("first diverging line, number %d:\n%s", d.Line, d)
	}
	return fmt.Sprintf("digest %016x after %d events, then %016x after %d; %s",
		first.Digest, first.Events, second.Digest, second.Events, where)
}
