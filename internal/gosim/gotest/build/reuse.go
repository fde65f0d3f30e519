package build

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// The go command caches what it compiles, but links a test binary every time, unless it finds an up-to-date one in the
// place of its output. So the binaries are kept, and put there before the next build. The go command then decides by
// their build IDs whether they can stay.

// keptBytes limits the size of all binaries that are kept.
const keptBytes = 256 << 20

// keptPath returns the file in dir that keeps the test binary of p.
func (p *Package) keptPath(dir string) string {
	return filepath.Join(dir, fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %t", p.Dir, p.Flags, p.OnlyTypes))))
}

// reuseBinaries copies the binaries that dir has for the packages to where they are about to be built. The function
// that it returns stores them again after the build. It does nothing if dir is empty. An error only costs a link.
func reuseBinaries(dir string, packages []*Package) (keep func()) {
	if dir == "" {
		return func() {}
	}
	for _, p := range packages {
		if p.HasTests() {
			_ = copyBinary(p.Binary, p.keptPath(dir))
		}
	}
	return func() {
		room := int64(keptBytes)
		for _, p := range packages {
			if built, err := os.Stat(p.Binary); err == nil && built.Size() <= room {
				room -= built.Size()
				_ = copyBinary(p.keptPath(dir), p.Binary)
			}
		}
		trimKept(dir)
	}
}

// copyBinary copies an executable, so that the copy appears whole or not at all.
func copyBinary(to, from string) error {
	if _, err := os.Stat(from); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
		return err
	}
	temp, err := os.CreateTemp(filepath.Dir(to), "copy")
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	if err := errors.Join(CopyFile(temp, from), temp.Chmod(0o755), temp.Close()); err != nil {
		return err
	}
	return os.Rename(temp.Name(), to)
}

// trimKept removes the oldest files in dir until the others fit into keptBytes.
func trimKept(dir string) {
	entries, _ := os.ReadDir(dir) // There may be none yet.
	var files []os.FileInfo
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			files = append(files, info)
		}
	}
	slices.SortFunc(files, func(a, b os.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	size := int64(0)
	for _, info := range files {
		size += info.Size()
		if size > keptBytes {
			_ = os.Remove(filepath.Join(dir, info.Name()))
		}
	}
}
