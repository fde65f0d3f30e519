package overlay

import (
	"flag"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var crossPlatforms = flag.String("gyre.cross", "", "link patched tests for these `platforms`, separated by commas")

// Only the linker finds a missing linkname target, or a chain of nosplit functions that is too deep.
func TestPatchedTestsLinkForOtherSystems(t *testing.T) {
	if *crossPlatforms == "" {
		t.Skip("it compiles the standard library for each platform of -gyre.cross")
	}
	dir := overlayDir(t)
	for platform := range strings.SplitSeq(*crossPlatforms, ",") {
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
		c := exec.Command("go", slices.Concat(args, flags, []string{tests})...)
		var out strings.Builder
		c.Stdout, c.Stderr = &out, &out
		if err := Go(c); err != nil {
			t.Errorf("%s: %v\n%s", platform, err, &out)
		}
	}
}
