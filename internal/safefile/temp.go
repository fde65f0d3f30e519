package safefile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// tempExtension ends the name of a temporary file, which is being written. Its name begins with a dot.
const tempExtension = ".tmp"

// IsTemp reports whether a name is that of a temporary file.
func IsTemp(name string) bool {
	return strings.HasPrefix(name, ".") && strings.HasSuffix(name, tempExtension)
}

// writes is locked for reading while a file is being written.
var writes sync.RWMutex

// FinishWrites waits until no file is being written, at most a second, and blocks all further writes. A program calls
// it before it exits early, so that it leaves no temporary file behind.
func FinishWrites() {
	done := make(chan struct{})
	go func() {
		writes.Lock()
		close(done)
	}()
	select {
	case <-done:
	case <-time.After(time.Second):
	}
}

// Sweep removes the temporary files that killed writers of files with an extension left in a folder. It ignores errors:
// the files are hidden, and no command reads them. A writer that is alive loses nothing: it writes its file again.
func Sweep(dir, extension string) { sweep(dir, ".*"+extension+".*"+tempExtension) }

// SweepFile removes the temporary files that killed writers of one file left behind, whatever its extension.
func SweepFile(path string) {
	quoted := strings.NewReplacer("*", `\*`, "?", `\?`, "[", `\[`, `\`, `\\`).Replace(filepath.Base(path))
	sweep(filepath.Dir(path), "."+quoted+".*"+tempExtension)
}

func sweep(dir, pattern string) {
	all, err := os.ReadDir(dir)
	if err != nil {
		return
	}
	for _, f := range all {
		if ours, err := filepath.Match(pattern, f.Name()); err == nil && ours && f.Type().IsRegular() {
			_ = os.Remove(filepath.Join(dir, f.Name()))
		}
	}
}

// Writable checks whether a file can be written, before there is anything to write. The error says what prevents it,
// for instance a missing folder.
func Writable(path string) error {
	info, err := os.Stat(path)
	switch {
	case err == nil && info.IsDir():
		return wrapWriteError(path, errors.New("it is a directory (name a file in it)"))
	case err == nil && !info.Mode().IsRegular(): // a pipe or a device: opening it may have an effect
		return nil
	}
	return wrapWriteError(path, writeAtomically(path, "", 0o644, func(_, _ string) error { return nil }))
}
