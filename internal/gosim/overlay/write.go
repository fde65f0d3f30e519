package overlay

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"gyre/internal/gocmd"
)

// atomicFiles turn the operations of sync/atomic into function calls. They work only with the compiler flags for
// instrumented builds, so the basic overlay leaves them out.
var atomicFiles = []string{
	"runtime/gyre_atomic.go", "sync/atomic/asm.s",
	"runtime/gyre_race.go", "runtime/gyre_race_atomic.go",
	"runtime/race.go", "runtime/race_amd64.s", "runtime/race_arm64.s",
}

// noIntrinsics follows the pattern in a value of -gcflags.
const noIntrinsics = "=-d=ssa/intrinsics/off"

// Instrumented returns the overlay file and the go build flags for a build in which atomic operations are
// scheduling points. The flags turn off the compiler's intrinsics outside the standard library, so that user code
// calls the functions in gyre_atomic.go. list is the result of Write.
//
// In the packages below memoryDirs, which are relative directories or import paths, plain memory accesses are
// scheduling points too. They are compiled with a flag that inserts a call before each access.
func Instrumented(list string, memoryDirs ...string) (overlayFile string, flags []string) {
	flags = append([]string{"-gcflags=all" + noIntrinsics}, stdFlags("")...)
	for _, dir := range memoryDirs {
		flags = append(flags, "-gcflags="+dir+"/..."+noIntrinsics+" "+memoryFlag())
	}
	// The last pattern that matches wins. A toolchain that go.mod selects can be below one of memoryDirs, if a CI job
	// keeps its caches in the project.
	flags = append(flags, "-gcflags=std=", "-gcflags=sync/atomic"+noIntrinsics)
	return filepath.Join(filepath.Dir(list), "functions.json"), flags
}

// stdTrees are the beginnings of the import paths in the standard library.
const stdTrees = `archive arena bufio bytes cmp compress container context crypto database debug embed encoding errors
	expvar flag fmt go hash html image index internal io iter log maps math mime net os path plugin reflect regexp runtime
	simd slices sort strconv strings structs sync syscall testing text time unicode unique unsafe uuid
	vendor/golang.org weak`

// stdFlags returns the flags that give args to the compiler for the standard library. The pattern std does not suffice.
// If only tests import a package, go test of Go 1.27 chooses its flags when it knows no more than its import path, so
// neither std nor a directory matches. A user's module may be named like one of these trees, so its flags must follow.
func stdFlags(args string) (flags []string) {
	for tree := range strings.FieldsSeq(stdTrees) {
		flags = append(flags, "-gcflags="+tree+"/...="+args)
	}
	return flags
}

// KeepInstrumented returns the flags that have the effect of a user's -gcflags=value, and follow those of Instrumented
// without undoing them: the go command gives each package only the last -gcflags whose pattern matches it.
// isInModule reports whether a pattern names packages below memoryDirs.
func KeepInstrumented(value string, isInModule func(pattern string) bool, memoryDirs ...string) (flags []string) {
	pattern, args := "", strings.TrimSpace(value)
	if !strings.HasPrefix(args, "-") {
		pattern, args, _ = strings.Cut(args, "=")
	}
	// Without optimizations, the patched system calls would need more stack than the linker allows.
	isUnoptimized := func(arg string) bool { return arg == "-N" || arg == "-l" }
	forStd := strings.Join(slices.DeleteFunc(strings.Fields(args), isUnoptimized), " ")
	std := []string{"-gcflags=std=" + forStd, "-gcflags=sync/atomic" + noIntrinsics + " " + forStd}
	inModule := noIntrinsics + " " + args
	if len(memoryDirs) > 0 {
		inModule += " " + memoryFlag()
	}
	switch first, _, _ := strings.Cut(pattern, "/"); {
	case pattern == "": // the packages on the command line
		return []string{"-gcflags" + inModule}
	case pattern == "all", pattern == "...":
		flags = append([]string{"-gcflags=all" + noIntrinsics + " " + args}, stdFlags(forStd)...)
		for _, dir := range memoryDirs {
			flags = append(flags, "-gcflags="+dir+"/..."+inModule)
		}
		return append(flags, std...)
	case pattern == "std":
		return std
	case isInModule(pattern):
		return []string{"-gcflags=" + pattern + inModule}
	case strings.Contains(first, "."): // a dependency
		return []string{"-gcflags=" + pattern + noIntrinsics + " " + args}
	}
	return []string{"-gcflags=" + value}
}

// ProgramFlags returns the flags with which the go command builds a program for the hosts of a scenario. list is the
// result of Write, and userFlags are the other flags of the command.
//
// They are those of Instrumented, so that programs and tests share the compiled standard library and dependencies.
// Only if the user has -gcflags, which would override or be overridden by these, does the basic overlay serve. The
// program behaves the same in either case.
func ProgramFlags(list string, userFlags []string) []string {
	if userSets("gcflags", userFlags) {
		return []string{"-overlay", list}
	}
	overlayFile, flags := Instrumented(list)
	return append([]string{"-overlay", overlayFile}, flags...)
}

// WithoutDebugInfo returns the flags that link a test binary without DWARF, as go test does unless it is asked to keep
// the binary, because DWARF is slow to link. userFlags are the other flags of the command. If the user
// has -ldflags, which these would override, the result is empty.
func WithoutDebugInfo(userFlags []string) []string {
	if userSets("ldflags", userFlags) {
		return nil
	}
	return []string{"-ldflags=-w"}
}

// userSets reports whether the flag with a name is among userFlags or in GOFLAGS.
func userSets(name string, userFlags []string) bool {
	return slices.ContainsFunc(gocmd.Flags(userFlags), func(f gocmd.Flag) bool { return f.Name == name })
}

// ExceptBelow returns a flag to add to those of Instrumented. It exempts the packages below a relative directory from
// the instrumentation of plain memory accesses.
func ExceptBelow(dir string) string { return "-gcflags=" + dir + "/..." + noIntrinsics }

// FlagsBelow returns a flag to add to those of ProgramFlags. It gives further compiler flags to the packages below an
// import path.
func FlagsBelow(path, flags string) string { return ExceptBelow(path) + " " + flags }

// memoryFlag returns the compiler flag that inserts a call before each plain memory access. The compiler has -msan,
// which inserts fewer other calls, only for Linux.
func memoryFlag() string {
	if cmp.Or(os.Getenv("GOOS"), runtime.GOOS) == "linux" {
		return "-msan"
	}
	return "-race"
}

// writeOverlay stores the patched files in dir together with two overlay files: functions.json with all of them,
// and overlay.json without atomicFiles. The latter is written last, so its existence shows that dir is complete.
//
// atomicFiles turn atomic operations into function calls, and compile only in instrumented builds.
func writeOverlay(dir, goroot string, files []file) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	replace := map[string]string{}
	for _, f := range files {
		to := filepath.Join(dir, strings.ReplaceAll(f.name, "/", "_"))
		if err := os.WriteFile(to, []byte(f.text), 0o666); err != nil {
			return err
		}
		replace[filepath.Join(goroot, "src", f.name)] = to
	}
	list := filepath.Join(dir, "overlay.json")
	instrumentedList, _ := Instrumented(list)
	if err := writeList(instrumentedList, replace); err != nil {
		return err
	}
	for _, name := range atomicFiles {
		delete(replace, filepath.Join(goroot, "src", name))
	}
	return writeList(list, replace)
}

// writeList writes an overlay file for go build. It renames a temporary file, so concurrent builds never read a
// partial one.
func writeList(name string, replace map[string]string) error {
	text, err := json.MarshalIndent(map[string]any{"Replace": replace}, "", "\t")
	if err != nil {
		return err
	}
	temp := fmt.Sprintf("%s.%d", name, os.Getpid())
	return errors.Join(os.WriteFile(temp, text, 0o666), os.Rename(temp, name))
}
