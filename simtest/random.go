package simtest

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"gyre/sim"
)

// nondeterminismAdvice ends the message of a Determinism finding.
const nondeterminismAdvice = `Look for map iteration, a real clock, a goroutine, or unseeded randomness:
  - Draw your own numbers from b.Seed.Stream, and seed a library's source from it.
  - crypto/rand.Reader is seeded under go test. For generated keys, call
    cryptotest.SetGlobalRandom(t, uint64(b.Seed)) where you build the world.
  - For math/rand, call rand.Seed(int64(b.Seed)) there, put the line
    //go:debug randseednop=0 above the package clause, and do not use t.Parallel.
  - The functions of math/rand/v2 and a library's private source cannot be seeded.
    Use simtest.TestPrograms, which controls those too.`

// A seededReader stands in for crypto/rand.Reader in a test binary. A goroutine that executes a run reads bytes that
// depend on the run's seed. All other goroutines, such as those of parallel tests, read from the system.
type seededReader struct {
	system  io.Reader
	active  atomic.Int32 // the number of entries in sources
	sources sync.Map     // from a goroutine's ID to its *randomSource
}

var cryptoReader = &seededReader{system: rand.Reader}

// Replacing the reader any later would race with tests that use it.
func init() {
	if testing.Testing() {
		rand.Reader = cryptoReader
	}
}

func (r *seededReader) Read(p []byte) (int, error) {
	if r.active.Load() > 0 {
		if source, ok := r.sources.Load(goroutineID()); ok {
			source.(*randomSource).fill(p)
			return len(p), nil
		}
	}
	return r.system.Read(p)
}

// use makes the calling goroutine read from source until it calls release.
func (r *seededReader) use(source *randomSource) (release func()) {
	id := goroutineID()
	r.sources.Store(id, source)
	r.active.Add(1)
	return func() {
		r.sources.Delete(id)
		r.active.Add(-1)
	}
}

// goroutineID returns the number in the header of the caller's stack trace, "goroutine 7 [running]:".
func goroutineID() string {
	header := make([]byte, 32)
	return string(bytes.Fields(header[:runtime.Stack(header, false)])[1])
}

// A randomSource has the bytes of crypto/rand for one run. Each host has its own stream, so that removing the fault of
// one host from a plan does not change what the others read.
type randomSource struct {
	seed    sim.Seed
	host    sim.NodeID // the one that was last started or stepped
	streams []sim.Stream
	reads   uint64
}

func (s *randomSource) fill(p []byte) {
	for len(s.streams) <= int(s.host) {
		s.streams = append(s.streams, s.seed.Stream(fmt.Sprint("crypto/rand/", len(s.streams))))
	}
	s.reads++
	for i := range p {
		p[i] = byte(s.streams[s.host].Next())
	}
}
