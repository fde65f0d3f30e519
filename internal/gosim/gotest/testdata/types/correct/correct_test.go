// Package correct has types of the standard library, which must raise no alarm.
package correct

import (
	"context"
	"crypto/tls"
	"expvar"
	"io"
	"log"
	"log/slog"
	"net"
	"net/http/cookiejar"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func ConcurrentMap(*testing.T) *sync.Map                { return new(sync.Map) }
func ConcurrentPool(*testing.T) *sync.Pool              { return new(sync.Pool) }
func ConcurrentOnce(*testing.T) *sync.Once              { return new(sync.Once) }
func ConcurrentInt64(*testing.T) *atomic.Int64          { return new(atomic.Int64) }
func ConcurrentUint32(*testing.T) *atomic.Uint32        { return new(atomic.Uint32) }
func ConcurrentBool(*testing.T) *atomic.Bool            { return new(atomic.Bool) }
func ConcurrentValue(*testing.T) *atomic.Value          { return new(atomic.Value) }
func ConcurrentPointer(*testing.T) *atomic.Pointer[int] { return new(atomic.Pointer[int]) }
func ConcurrentLogger(*testing.T) *log.Logger           { return log.New(io.Discard, "", 0) }
func ConcurrentLevel(*testing.T) *slog.LevelVar         { return new(slog.LevelVar) }
func ConcurrentSlog(*testing.T) *slog.Logger            { return slog.New(slog.NewJSONHandler(io.Discard, nil)) }
func ConcurrentExpvarInt(*testing.T) *expvar.Int        { return new(expvar.Int) }
func ConcurrentExpvarFloat(*testing.T) *expvar.Float    { return new(expvar.Float) }
func ConcurrentExpvarString(*testing.T) *expvar.String  { return new(expvar.String) }
func ConcurrentTimer(*testing.T) *time.Timer            { return time.AfterFunc(time.Second, func() {}) }
func ConcurrentTicker(*testing.T) *time.Ticker          { return time.NewTicker(time.Second) }
func ConcurrentReplacer(*testing.T) *strings.Replacer {
	return strings.NewReplacer("a", "b", "bb", "c")
}
func ConcurrentSessions(*testing.T) tls.ClientSessionCache { return tls.NewLRUClientSessionCache(2) }

// An expvar.Map stores a value, and only then lists its key. If Init comes between the two, String shows a null.
//
//gyre:weak
func ConcurrentExpvarMap(*testing.T) *expvar.Map { return new(expvar.Map) }

//gyre:skip Longest UnmarshalText
func ConcurrentRegexp(*testing.T) *regexp.Regexp { return regexp.MustCompile("a+|b") }

func ConcurrentJar(*testing.T) *cookiejar.Jar {
	jar, _ := cookiejar.New(nil)
	return jar
}

func ConcurrentContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	t.Cleanup(cancel)
	return ctx
}

func ConcurrentPipeWriter(*testing.T) *io.PipeWriter {
	r, w := io.Pipe()
	go io.Copy(io.Discard, r)
	return w
}

func ConcurrentConn(*testing.T) net.Conn {
	a, b := net.Pipe()
	go io.Copy(io.Discard, b)
	return a
}
