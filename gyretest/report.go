package gyretest

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// This file describes the failures of a registry, with the code that describes those of the model's own campaign.

// Describe implements intest.Grouper.
func (s *hostingSubject) Describe(found []*hostingFailure, command func(*hostingFailure) string, width int) string {
	var failures []*explanation.Failure
	for _, f := range found {
		failure := f.Case.failure(f.Finding.State)
		// The story names the scenario or the seed of the search, and is kept in the saved file.
		failure.File, failure.Command, failure.Run = f.File, command(f), strings.Join(f.Case.Plan.Story, " ")
		if f.Saving == campaign.Replayed {
			failure.Notes = nil
		}
		failures = append(failures, failure)
	}
	return strings.TrimSuffix(explanation.Text(explanation.Group(failures), width, false, false), "\n")
}

// String describes the finding as TestHosting does: what a user of the cluster would notice, the scenario, and the
// events that lead to the failure. It runs the scenario.
func (f *HostingFinding) String() string {
	cause := explanation.Cause{f.failure(finding.New)}
	return cli.Hang(cause.Title(), cli.PageWidth, 2) + cause.Text(cli.PageWidth)
}

// failure converts f for package explanation.
func (f *HostingFinding) failure(state finding.State) *explanation.Failure {
	failure := &explanation.Failure{
		State: state, Algorithm: f.Bucket.Algorithm, Registry: f.maker, Sign: f.Bucket.Property, Plan: f.Plan,
		Command: f.Repeat,
	}
	if excessOf(f.Bucket) != "" || f.Bucket.Property == verdict.Fault { // No verdict describes it.
		failure.Text = f.Text
	}
	where := "the scenario " + f.Plan.Name
	if f.Seed != 0 {
		where = "seed " + f.Seed.String()
	}
	failure.Notes = []string{fmt.Sprintf("It was found with %s; %s.", where, cli.Shrunk(f.From, len(f.Plan.Steps)))}
	return failure
}

// locatePanic runs a scenario that panics, and returns the innermost place in the registry's package, as in
// ", at registry.go:12". It returns "" if the panic has not come through that package.
func (s *hostingSearch) locatePanic(p *plan.Plan) (place string) {
	var registryType reflect.Type
	options := s.options
	options.Panic, options.Registry = true, func(release model.Release, env hosting.Env) hosting.Registry {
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
	stack := make([]uintptr, 64)
	frames := runtime.CallersFrames(stack[:runtime.Callers(0, stack)])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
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
