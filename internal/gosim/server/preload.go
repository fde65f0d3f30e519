package server

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"

	"gyre/internal/install"
)

// Virtual time runs hundreds of times as fast as real time. With real timers, a key or a lease would never expire, and
// a correct client would seem to hang. So Gyre compiles a small library that ties the server to the simulation.

//go:embed _preload/*
var preloadSources embed.FS

// The library and the file that it maps as shared memory.
const (
	preloadFile = "preload.so"
	sharedFile  = "shared"
)

// installCompiler ends the reason for a run without a verdict. Real servers run only on Linux.
var installCompiler = ". To install one:" +
	install.Package{Debian: install.CCompiler.Debian, Fedora: install.CCompiler.Fedora,
		Container: install.CCompiler.Container}.Advice()

// preloadLibrary returns the contents of the compiled library.
var preloadLibrary = sync.OnceValues(func() ([]byte, error) {
	compiler, err := exec.LookPath("cc")
	if err != nil {
		return nil, errors.New("there is no C compiler (cc) in the PATH" + installCompiler)
	}
	dir, err := os.MkdirTemp("", "preload")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if err := os.CopyFS(dir, preloadSources); err != nil {
		return nil, err
	}
	c := exec.Command(compiler, "-shared", "-fPIC", "-w", "-o", preloadFile, "_preload/preload.c", "-ldl")
	c.Dir = dir
	if out, err := c.CombinedOutput(); err != nil {
		firstLine, _, _ := bytes.Cut(out, []byte("\n"))
		return nil, fmt.Errorf("cc fails (%w: %s)%s", err, firstLine, installCompiler)
	}
	return os.ReadFile(filepath.Join(dir, preloadFile))
})

// WhyRealClock returns why all servers have the real clock on this machine, or nil if they can have that of their host.
func WhyRealClock() error {
	_, err := preloadLibrary()
	return err
}

// preload puts the library into the LD_PRELOAD of cmd, unless it could not be compiled, and returns the memory that it
// shares. The files are written to dir, which cmd sees as seenAs.
func preload(cmd *exec.Cmd, dir, seenAs string) (*shared, error) {
	if library, err := preloadLibrary(); err == nil {
		cmd.Env = append(cmd.Env, "LD_PRELOAD="+seenAs+"/"+preloadFile, "GYRE_SHARED="+seenAs+"/"+sharedFile)
		if err := os.WriteFile(filepath.Join(dir, preloadFile), library, 0o755); err != nil {
			return nil, err
		}
	}
	return mapShared(filepath.Join(dir, sharedFile))
}

// WhyRealTimers returns why some timers of a server that has had a step follow real time, or nil if none does.
func (s *Server) WhyRealTimers() error {
	switch {
	case WhyRealClock() != nil:
		return WhyRealClock()
	case !s.isPreloaded():
		return fmt.Errorf("%s ignores LD_PRELOAD, as a static executable does", filepath.Base(s.executable))
	case s.shared.overflowed != 0:
		return fmt.Errorf("it has more than %d processes", maxProcesses)
	case s.kind.countsCycles(s.executable):
		return fmt.Errorf("%s was built with USE_PROCESSOR_CLOCK", filepath.Base(s.executable))
	}
	return nil
}

// cycleCounting has the results of countsCycles, by executable.
var cycleCounting sync.Map

// countsCycles reports whether an executable takes the time from the processor, where no library can intercept it.
func (k *Kind) countsCycles(executable string) bool {
	if len(k.cycleCounters) == 0 {
		return false
	}
	counts, known := cycleCounting.Load(executable)
	if !known {
		code, _ := os.ReadFile(executable)
		counts = slices.ContainsFunc(k.cycleCounters, func(text string) bool { return bytes.Contains(code, []byte(text)) })
		cycleCounting.Store(executable, counts)
	}
	return counts == true
}
