package overlay

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// atomics are the files that make functions of atomic operations. They need Functions.
var atomics = []string{"runtime/gyre_atomic.go", "sync/atomic/asm.s"}

// Functions returns the list for programs in which other goroutines may run before an atomic operation, and the flags
// of go build that it needs: the compiler puts the instructions of these operations into the standard library only, and
// programs call functions. The argument is what Write returned.
//
// In the packages below some folders, which are relative, others may also run between plain reads and writes. For that,
// the compiler calls a function before each, as for the memory sanitizer.
func Functions(list string, plainly ...string) (functions string, flags []string) {
	const off = "=-d=ssa/intrinsics/off"
	flags = []string{"-gcflags=all" + off, "-gcflags=std=", "-gcflags=sync/atomic" + off}
	for _, folder := range plainly {
		flags = append(flags, "-gcflags="+folder+"/..."+off+" -msan")
	}
	return filepath.Join(filepath.Dir(list), "functions.json"), flags
}

// write stores the files and, last of all, the list that go build reads.
func write(dir, goroot string, files []file) error {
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
	functions, _ := Functions(list)
	if err := writeList(functions, replace); err != nil {
		return err
	}
	for _, name := range atomics {
		delete(replace, filepath.Join(goroot, "src", name))
	}
	return writeList(list, replace)
}

func writeList(name string, replace map[string]string) error {
	text, err := json.MarshalIndent(map[string]any{"Replace": replace}, "", "\t")
	if err != nil {
		return err
	}
	half := fmt.Sprintf("%s.%d", name, os.Getpid())
	return errors.Join(os.WriteFile(half, text, 0o666), os.Rename(half, name))
}
