package gyretest

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/redact"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/steering"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// This file describes failures, with the code that describes those of the model's own campaign.

// Describe implements intest.Grouper. Of the violations of built-in properties, it describes only the most telling one.
func (s *subject) Describe(found []*failure, command func(*failure) string, width int) string {
	var text, others string
	hasProperty := false
	for _, f := range slices.SortedStableFunc(slices.Values(found), mostTellingFirst) {
		if hasProperty && !f.Case.isOfCheck { // Its command describes it in full.
			title := fmt.Sprintf("%s: %s (%s).", f.Finding.State, explanation.Symptom(f.Cause.Kind), f.Finding.Title())
			others += cli.Hang(cli.Printable(title), width, 2)
			if command(f) != "" { // A built-in scenario has none unless it has been saved.
				others += "reproduce: " + cli.Printable(command(f)) + "\n"
			}
			continue
		}
		hasProperty = true
		described, origin := f.Case.failure(f.Finding.State), f.Case.origin()
		described.File, described.Command = f.File, command(f)
		if f.Saving == campaign.Replayed {
			origin = "saved by an earlier run"
		}
		if also := f.Case.alsoViolated; also != nil {
			described.Notes = append(described.Notes, "The same cause is likely for "+cli.Few(also)+".")
		}
		text += described.Brief(origin, width)
	}
	return strings.TrimSuffix(text+others, "\n")
}

// String describes the finding as TestHosting does: what a user of the cluster would notice, the scenario, and the
// events that lead to the failure. It runs the scenario.
func (f *HostingFinding) String() string {
	return strings.TrimPrefix(f.failure(finding.New).Brief(f.origin(), cli.PageWidth), string(finding.New)+": ")
}

// failure converts f for package explanation.
func (f *HostingFinding) failure(state finding.State) *explanation.Failure {
	failure := &explanation.Failure{
		State: state, Algorithm: f.Bucket.Algorithm, Registry: f.maker, Sign: f.Bucket.Property, Plan: f.Plan,
		Command: f.Repeat, Version: f.version, IsOfCheck: f.isOfCheck,
	}
	// No built-in verdict describes these.
	if judge.ExcessOf(f.Bucket) != "" || f.Bucket.Property == verdict.Fault || f.isOfCheck {
		failure.Text = redact.Text(f.Text)
	}
	if f.refutation != "" {
		failure.Notes = []string{f.refutation}
	}
	return failure
}

// origin says where the scenario of f comes from.
func (f *HostingFinding) origin() string {
	where := f.Plan.Name
	if f.Seed != 0 {
		where = "seed " + f.Seed.String()
	}
	return "found with " + where + "; " + cli.Shrunk(f.From, len(f.Plan.Steps))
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
