package gyretest

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/redact"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file hands failures to package explanation, which writes their reports.

// Describe implements intest.Grouper. Of the violations of built-in properties, only the most telling one gets a full
// report.
func (s *subject) Describe(found []*failure, command func(*failure) string, width int) string {
	var full, short string
	for _, f := range slices.SortedStableFunc(slices.Values(found), mostTellingFirst) {
		// CI runs every test with -v, so that alone asks for no more.
		layout := explanation.Options{Width: width, Verbose: testing.Verbose() && s.test.OnlyReplays()}
		described := f.Case.failure(f.Finding.State)
		described.File, described.Command = f.File, command(f)
		described.FailsBy = func(end sim.Time) bool { return s.failsBy(&f.Case.HostingFinding, end) }
		if f.Saving == campaign.Replayed {
			described.Origin = "saved by an earlier run"
		}
		if also := f.Case.alsoViolated; also != nil {
			described.Notes = append(described.Notes, "The same cause is likely for "+cli.Few(also)+".")
		}
		if full != "" && !f.Case.isOfCheck {
			layout.Short = true
			short += explanation.Report(explanation.Cause{described}, layout)
		} else {
			full += reportWithBug(described, layout)
		}
	}
	return strings.TrimSuffix(full+short, "\n")
}

// failsBy reports whether the check of f gives the same error if its scenario ends just after a time.
func (s *search) failsBy(f *HostingFinding, end sim.Time) bool {
	r, err := s.reviewOnce(excuse.Until(f.Plan, end+1, 1))
	return err == nil && slices.ContainsFunc(r.Checks, func(v verdict.Verdict) bool {
		return v.Property == f.Bucket.Property && v.Status == verdict.Violated && v.Text == f.Text
	})
}

// reportWithBug returns the report of a failure, once experiments have looked for its bug.
func reportWithBug(f *explanation.Failure, layout explanation.Options) string {
	f.Advise()
	return explanation.Report(explanation.Cause{f}, layout)
}

// String describes the finding as TestHosting does: what a user of the cluster would notice, the scenario, and the
// events that lead to the failure. It runs the scenario.
func (f *HostingFinding) String() string {
	return reportWithBug(f.failure(""), explanation.Options{Width: cli.PageWidth})
}

// failure converts f for package explanation.
func (f *HostingFinding) failure(state finding.State) *explanation.Failure {
	failure := &explanation.Failure{
		State: state, Algorithm: f.Bucket.Algorithm, Registry: f.maker, Sign: f.Bucket.Property, Plan: f.Plan,
		Command: f.Repeat, Version: f.version, IsOfCheck: f.isOfCheck, Origin: f.Plan.Name,
	}
	if f.Seed != 0 {
		failure.Origin = "seed " + f.Seed.String()
	}
	failure.Origin += "; " + cli.Shrunk(f.From, len(f.Plan.Steps))
	// No built-in verdict describes these.
	if judge.ExcessOf(f.Bucket) != "" || f.Bucket.Property == verdict.Fault || f.isOfCheck {
		failure.Text = redact.Text(f.Text)
	}
	if f.refutation != "" {
		failure.Notes = []string{f.refutation}
	}
	return failure
}

// locatePanic runs a scenario that panics, and returns the innermost place in the registry's package, as in
// ", at registry.go:12". It returns "" if the panic has not come through that package.
func (s *search) locatePanic(p *plan.Plan) (place string) {
	var registryType reflect.Type
	options := s.options
	steering.Of(&options).Panic, options.Registry = true, func(release model.Release, env hosting.Env) hosting.Registry {
		registry := s.options.Registry(release, env)
		registryType = reflect.TypeOf(registry)
		return registry
	}
	defer func() {
		if recover() == nil || registryType == nil {
			return
		}
		if registryType.Kind() == reflect.Pointer {
			registryType = registryType.Elem()
		}
		place = innermostCall(registryType.PkgPath())
	}()
	_, _ = play.Run(p, options) // Only its panic matters.
	return ""
}

// innermostCall returns the place of the innermost frame of the calling goroutine that is in a package, as locatePanic
// does.
func innermostCall(pkgPath string) string {
	stack := make([]uintptr, 256)
	frames := runtime.CallersFrames(stack[:runtime.Callers(0, stack)])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if frame.Function == packageOf(play.Run)+".Run" {
			break // The callers, such as the test itself, have no part in the panic.
		}
		// The linker escapes the dots in the last element of a package's path.
		if !strings.HasPrefix(strings.ReplaceAll(frame.Function, "%2e", "."), pkgPath+".") {
			continue
		}
		dir, _ := os.Getwd() // Without it, the path stays as it is.
		if rel, err := filepath.Rel(dir, frame.File); err == nil {
			frame.File = rel
		}
		return fmt.Sprintf(", at %s:%d", frame.File, frame.Line)
	}
	return ""
}
