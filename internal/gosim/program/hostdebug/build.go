package hostdebug

import (
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/stamp"
)

// buildUnoptimized builds a program again, into the directory for temporary files, with its module compiled for a
// debugger. It returns the new executable, or "" if the user has compiled the old one that way.
func buildUnoptimized(ctx context.Context, executable string) (string, error) {
	if kube.IsControlPlane(executable) {
		return "", errors.New("the control plane takes too long to build")
	}
	info, err := buildinfo.ReadFile(executable)
	if err != nil {
		return "", err
	}
	if info.Main.Path == "" {
		return "", errors.New("it was built from files, not from a package of a module")
	}
	list, err := overlay.Cached()
	if err != nil {
		return "", err
	}
	// Unlike tests, programs are not preempted at plain memory accesses, which is also how the race detector builds.
	overlayFile, flags := overlay.ForDebugging(list, info.Main.Path, true /* race */, false /* optimized */)
	var env []string
	for _, s := range info.Settings {
		switch {
		case s.Key == "CGO_ENABLED": // It decides which files the program has.
			env = append(env, s.Key+"="+s.Value)
		case s.Key == "-gcflags" && slices.Contains(strings.Fields(strings.ReplaceAll(s.Value, "=", " ")), "-N"):
			return "", nil
		case s.Key == "-tags":
			flags = append(flags, "-tags="+s.Value)
		case s.Key == "-ldflags": // The variables that -X sets must stay, and so must the symbols.
			flags = append(flags, "-ldflags="+s.Value+" -s=false -w=false")
		}
	}
	dir, err := os.MkdirTemp("", "unoptimized")
	if err != nil {
		return "", err
	}
	built := filepath.Join(dir, filepath.Base(executable)) // The program can see its own name.
	args := slices.Concat([]string{"build", "-overlay", overlayFile, "-o", built}, flags, []string{info.Path})
	if _, err := overlay.Output(overlay.Command(ctx, sourceDir(executable), args...).With(env...)); err != nil {
		return "", fmt.Errorf("go build: %s", strings.Join(strings.Fields(err.Error()), " "))
	}
	return built, nil
}

// sourceDir returns the directory of a program's function main or, if that is not known, of the program itself.
func sourceDir(executable string) string {
	if dir := filepath.Dir(stamp.MainFile(executable)); filepath.IsAbs(dir) {
		if _, err := os.Stat(dir); err == nil {
			return dir
		}
	}
	return filepath.Dir(executable)
}
