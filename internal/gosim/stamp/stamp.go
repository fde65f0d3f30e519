// Package stamp records in an executable the hashes of the source files from which it was built, and tells later
// whether these have changed. The stamp follows the last byte that the linker has written, so it changes no address in
// the program, and goes wherever the file is copied.
package stamp

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"syscall"
)

// A stamp describes the source of an executable, apart from GOROOT and the module cache, which never change.
type stamp struct {
	Name    string    // of the executable, when it was built
	Modules []*module // that of the main package is the first
	// NoCgo means that go build would not use cgo either, so that a new file with cgo does not belong to the program.
	NoCgo bool `json:",omitempty"`
}

// A module is a local directory with source: the main module, a replacement, or a member of the workspace.
type module struct {
	Path     string            // empty for files outside any module
	Dir      string            // absolute; empty after -trimpath
	Relative string            // Dir, as seen from the directory of the executable
	Packages []pkg             // the main package is the first
	Files    map[string]string // the hash of each file, by its path relative to Dir
}

// A pkg has what is needed to notice that a package has gained a file.
type pkg struct {
	Dir     string   // relative to that of the module
	Embeds  []string `json:",omitempty"` // the patterns of go:embed
	IsFiles bool     `json:",omitempty"` // the command line has named its files, so others in Dir do not count
}

// A stamped file ends with the stamp as JSON, the length of that in 8 bytes, and magic.
const magic = "\ngyre source stamp\n"

// readText returns the JSON at the end of an executable, or nil, and the size of what comes before it.
func readText(executable string) (text []byte, size int64, err error) {
	f, err := os.Open(executable)
	if err != nil {
		return nil, 0, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, 0, err
	}
	footer := make([]byte, 8+len(magic))
	end := info.Size() - int64(len(footer))
	_, _ = f.ReadAt(footer, end) // A file that is too short has no magic.
	length := binary.BigEndian.Uint64(footer)
	if string(footer[8:]) != magic || length > uint64(end) {
		return nil, info.Size(), nil
	}
	text, size = make([]byte, length), end-int64(length)
	_, err = f.ReadAt(text, size)
	return text, size, err
}

// write gives an executable the stamp, in place of any other. The go command leaves an executable as it is if that is
// up to date, and such a one may be running, so it is not opened for writing without need.
func (s *stamp) write(executable string) error {
	text, _ := json.Marshal(s) // It has only strings.
	old, size, err := readText(executable)
	if err != nil || bytes.Equal(old, text) {
		return err
	}
	// A child that is forked meanwhile would hold the file open, and nobody could execute it until that has started.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	f, err := os.OpenFile(executable, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	text = append(binary.BigEndian.AppendUint64(text, uint64(len(text))), magic...)
	_, err = f.WriteAt(text, size)
	return errors.Join(err, f.Truncate(size+int64(len(text))), f.Close())
}

// hashFile returns the hash of a file's content.
func hashFile(path string) (string, error) {
	text, err := os.ReadFile(path)
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:12]), err
}
