package server

import (
	"bytes"
	_ "embed"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// Virtual time runs hundreds of times as fast as real time. With the real clock, a key or a lease would never expire,
// and a correct client would seem to hang. So Gyre compiles a small library that gives the server its host's clock.

//go:embed _preload/preload.c
var preloadSource string

// The library and the file from which it reads the time, in runDir.
const (
	preloadFile = "preload.so"
	clockFile   = "clock"
)

// preloadLibrary returns the contents of the compiled library.
var preloadLibrary = sync.OnceValues(func() ([]byte, error) {
	compiler, err := exec.LookPath("cc")
	if err != nil {
		return nil, errors.New("there is no C compiler (cc) in the PATH")
	}
	dir, err := os.MkdirTemp("", "preload")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	library := filepath.Join(dir, preloadFile)
	c := exec.Command(compiler, "-shared", "-fPIC", "-O", "-o", library, "-x", "c", "-")
	c.Stdin = strings.NewReader(preloadSource)
	if out, err := c.CombinedOutput(); err != nil {
		firstLine, _, _ := bytes.Cut(out, []byte("\n"))
		return nil, fmt.Errorf("cc fails (%w: %s)", err, firstLine)
	}
	return os.ReadFile(library)
})

// WhyRealClock returns why servers have the real clock on this machine, or nil if they have that of their host.
func WhyRealClock() error {
	_, err := preloadLibrary()
	return err
}

// preload makes the server that cmd starts use its host's virtual clock and a fixed random seed, by means of a library
// in LD_PRELOAD. It does nothing if that library could not be compiled. It writes two files to dir, which the server
// sees as runDir: the library, and the file s.clock, from which the library reads the time and the seed.
func (s *Server) preload(cmd *exec.Cmd, dir string, seed uint64) (err error) {
	if WhyRealClock() != nil {
		return nil
	}
	if s.clock, err = os.Create(filepath.Join(dir, clockFile)); err != nil {
		return err
	}
	cmd.Env = append(cmd.Env, "LD_PRELOAD="+runDir+"/"+preloadFile, "GYRE_CLOCK="+runDir+"/"+clockFile)
	library, _ := preloadLibrary() // WhyRealClock has ruled out an error
	return errors.Join(binary.Write(s.clock, binary.NativeEndian, struct{ now, seed uint64 }{seed: seed}),
		os.WriteFile(filepath.Join(dir, preloadFile), library, 0o755))
}

// setClock sets the server's wall clock, which stands still until the next call.
func (s *Server) setClock(now time.Time) error {
	if s.clock == nil {
		return nil
	}
	_, err := s.clock.WriteAt(binary.NativeEndian.AppendUint64(nil, uint64(now.UnixNano())), 0)
	return err
}
