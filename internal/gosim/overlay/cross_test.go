package overlay

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// Only the linker finds a missing linkname target, or a chain of nosplit functions that is too deep.
func TestPatchedTestsLinkForOtherSystems(t *testing.T) {
	longtest.BeforeMerge(t, "it compiles the standard library for each platform")
	dir := overlayDir(t)
	platforms := []string{"darwin/arm64", "darwin/amd64"}
	for _, platform := range longtest.OrAtNight(platforms[:1], platforms) {
		goos, goarch, _ := strings.Cut(platform, "/")
		t.Setenv("GOOS", goos)
		t.Setenv("GOARCH", goarch)
		list, err := Write(dir)
		if err != nil {
			t.Fatal(err)
		}
		const tests = "../gotest/testdata/portable"
		instrumented, flags := Instrumented(list, tests)
		args := []string{"test", "-c", "-vet=off", "-o", filepath.Join(dir, "tests"), "-overlay", instrumented}
		if _, err := Go(t.Context(), "", slices.Concat(args, flags, []string{tests})...); err != nil {
			t.Errorf("%s: %v", platform, err)
		}
	}
}
