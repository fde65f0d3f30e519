package guilty

import (
	"context"
	"errors"
	"flag"
	"os"
	"os/signal"
	"time"

	"gyre/internal/ziti/campaign/explanation"
)

// A Test is the part of testing.T that InTest needs.
type Test interface {
	Context() context.Context
	Deadline() (time.Time, bool)
	Log(args ...any)
}

// InTest is Find for a test that is about to report its failures. Neither Ctrl-C nor the timeout of go test may cost
// that report, so they only end the experiment.
func InTest(t Test, failures []*explanation.Failure) {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	defer stop()
	if deadline, ok := t.Deadline(); ok {
		var cancel context.CancelFunc
		cause := errors.New("the timeout of go test has ended the experiment")
		ctx, cancel = context.WithDeadlineCause(ctx, deadline.Add(-time.Until(deadline)/4), cause)
		defer cancel()
	}
	logged := time.Now()
	o := Options{FromRoot: true, Progress: func(text string) {
		const interval = 30 * time.Second
		if time.Since(logged) >= interval {
			logged = time.Now()
			t.Log(text)
		}
	}}
	// Without -v, go test holds the log back until the report, which has the edit too.
	if verbose := flag.Lookup("test.v"); verbose != nil && verbose.Value.String() != "false" {
		o.Found = func(text string) { t.Log("\n" + text) }
	}
	Find(ctx, failures, o)
}
