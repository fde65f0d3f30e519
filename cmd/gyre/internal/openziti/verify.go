package openziti

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/ziti/study/certificate"
)

// certificateMax bounds a certificate's file.
const certificateMax = 64 << 20

// verifyCommand returns the command gyre verify, which checks the certificate of a livelock.
func verifyCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "verify CERT",
		Short: "Verify the certificate of an endless spin",
		Long: `Verify checks a certificate that gyre run --certificate has written. It reproduces the run without the checker
that found the livelock. It then checks that the state of the whole system recurs after one period that contains creates
and deletes but no randomness or external input, and that it recurs for three more periods. If the model has changed
since, so that the run does not reach the certified state, it proves the spin again, with the same seed or a nearby one.

Exit codes: 0 the certificate is valid, 1 it is not, 2 bad usage or input, 3 inconclusive (a limit was reached, or the
spin was not proven again), 4 internal error, 130 interrupted.`,
		Example: `  gyre run spin-lasso --certificate spin.cert
  gyre verify spin.cert`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return cli.Usage("gyre verify takes one certificate, not %d arguments (see gyre verify --help)", len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return verifyCertificate(cmd.Context(), cmd.OutOrStdout(), args[0])
		},
	}
}

// verifyCertificate reads the certificate at path, reproduces its run and checks that the certified livelock
// occurs. It prints a summary to w if it does.
func verifyCertificate(ctx context.Context, w io.Writer, path string) error {
	text, err := readFile("certificate", path, certificateMax, "gyre run --certificate FILE writes one")
	if err != nil {
		return err
	}
	c, err := certificate.Parse(textfile.PlainOutsideQuotes(text))
	if err != nil {
		return cli.Usage("certificate %s: %w", path, err)
	}
	r, err := certificate.Verify(c)
	status := "as certified"
	if errors.Is(err, certificate.ErrOtherRun) {
		again := proveAgain(ctx, *c)
		if again == nil {
			return cli.Exit(cli.Inconclusive, fmt.Errorf("%s: unknown: %w, and no nearby seed proves its spin (write it "+
				"again with gyre run --certificate, or delete it)", path, err))
		}
		c, status = again, "its run has changed, and the spin is proven again"
		r, err = certificate.Verify(c)
	}
	var internal *certificate.FaultError
	switch {
	case errors.As(err, &internal):
		return cli.Exit(cli.InternalError, fmt.Errorf("internal error: %w", err))
	case errors.Is(err, certificate.ErrLimit):
		return cli.Exit(cli.Inconclusive, fmt.Errorf("%s: unknown: %w", path, err))
	case err != nil:
		return cli.Exit(cli.Violated, fmt.Errorf("%s: not as certified: %w", path, err))
	}
	fmt.Fprintf(w, "%s: %s: from %s on, %s, seed %s, repeats every %s: %s and %s in %s; "+
		"state %016x recurred %d times, with no randomness or external input in between\n", c.Name, status,
		display.Time(c.At), c.Algorithm, c.Seed, display.Time(c.Period), cli.Plural(r.Creates, "create"),
		cli.Plural(r.Deletes, "delete"), cli.Plural(int(c.Events), "event"), c.State, r.Periods+1)
	return nil
}

// proveAgain returns a certificate for the scenario of c, with its seed or a nearby one, or nil if no such run loops.
func proveAgain(ctx context.Context, c certificate.Certificate) *certificate.Certificate {
	for range 1 + judge.SeedsAround {
		p, options, err := c.Scenario()
		if err != nil || ctx.Err() != nil {
			return nil
		}
		options.NoChecks = false
		e, err := judge.Evaluate(ctx, judge.Case{Plan: p, Options: options})
		if err != nil {
			return nil
		}
		for _, v := range e.Outcome.Report.Verdicts {
			if v.Loop != nil && certify(&c, v.Loop) == nil {
				return &c
			}
		}
		c.Seed++
	}
	return nil
}

// certify makes c the certificate of a loop in its run.
func certify(c *certificate.Certificate, loop *verdict.Loop) error {
	c.Event, c.Events, c.At, c.Period, c.State = loop.Event, loop.Events, loop.At, loop.Period, loop.State
	return certificate.Make(c)
}

// writeCertificate writes a certificate for the first livelock that one of the runs has proven, so that gyre
// verify can check it independently. It returns a note for the user, also if there is no livelock.
func (f *RunFlags) writeCertificate(r *runreport.Report) (string, error) {
	for _, run := range r.Runs {
		for i := range run.Report.Verdicts {
			loop := run.Report.Verdicts[i].Loop
			if loop == nil || run.Fault != nil {
				continue
			}
			c := &certificate.Certificate{
				Name: run.Plan.Name, Algorithm: run.Algorithm.Name, Seed: run.Seed,
				Set:  run.Plan.SettingsFor(run.Algorithm.Version, f.settings()...),
				Plan: run.Plan.WithoutExpectations(),
			}
			if err := certify(c, loop); err != nil {
				return "", cli.Exit(cli.InternalError, fmt.Errorf("internal error: the certificate: %w", err))
			}
			if err := safefile.Replace(f.certificate, c.String()); err != nil {
				return "", cli.Usage("--certificate: %w", err)
			}
			return fmt.Sprintf("certificate of %s written to %s; check it with: gyre verify %s", run.Algorithm.FullName(),
				f.certificate, cli.Quote(f.certificate)), nil
		}
	}
	return "no spin was proven endless, so no certificate was written", nil
}

// writeLinearHTML writes porcupine's picture of the operations that contradict each other: in the run that the report
// explains, or else in the first that has any. It returns a note for the user, also if there are none.
func (f *RunFlags) writeLinearHTML(r *runreport.Report) (string, error) {
	for _, run := range slices.Concat([]runreport.Run{r.Example().Run}, r.Runs, r.Others) {
		contradiction := run.Contradiction()
		if contradiction == nil {
			continue
		}
		var page strings.Builder
		err := run.Recorder.WriteHTML(&page, contradiction, run.Names)
		if err == nil {
			err = safefile.Replace(f.linearHTML, page.String())
		}
		if err != nil {
			return "", cli.Usage("--linear-html: %w", err)
		}
		return fmt.Sprintf("%s has %d operations on %s in %s that are not linearizable", f.linearHTML,
			len(contradiction.Ops), contradiction.Name(run.Names), runreport.Name(run.Algorithm)), nil
	}
	undecided, gossipNote := 0, ""
	for _, run := range r.Runs {
		if run.Recorder == nil {
			gossipNote = "; runs with gossip are not recorded"
		} else if run.Porcupine == linear.Undecided {
			undecided++
		}
	}
	text := "--linear-html: every recorded history is linearizable; nothing was written"
	if undecided > 0 {
		text = fmt.Sprintf("--linear-html: porcupine could not decide the answers of %s; nothing was written",
			cli.Plural(undecided, "run"))
	}
	return text + gossipNote, nil
}
