package source

import (
	"strings"
	"testing"

	"gyre/internal/testkit/fakebin"
)

func TestSiteIsTheInnermostFrameOutsideTheStandardLibrary(t *testing.T) {
	const send, trimmed = "runtime.chansend1@/go/src/runtime/chan.go:1 ", "runtime.chansend1@runtime/chan.go:1 "
	p := sendingPackage(t)
	for _, c := range []struct {
		frames    string
		wholeCall bool
		want      Site
	}{
		{"", false, SiteExit},
		{send + "m.G.F.func1@m/a.go:5", false, Site{"send", "m.F", "c <- 1"}},
		{trimmed + "m.F@m/a.go:7", true, Site{"send", "m.F", "c <- 1"}},
		{"m.inlined@m/a.go:10", false, Site{"start", "m.G", "func G() { F() }"}},
		{"runtime.newproc@runtime/proc.go:1 m.F@m/a.go:4", false, Site{"go", "m.F", "go func() {"}},
		{"runtime.newproc@runtime/proc.go:1 m.F@m/a.go:4", true, Site{"go", "m.F", "go func() { c <- 1 }()"}},
		{trimmed + "x.org/lib.Put@x.org/lib/b.go:1 m.F@m/a.go:7", true, Site{"send", "lib.Put", ""}},
		{send + "io.Copy@/go/src/io/io.go:1 main.main@_testmain.go:1", false, Site{"send", "io.Copy", ""}},
		{trimmed + "sync.A@sync/a.go:1 sync/atomic.B@sync/atomic/b.go:1 internal/x.C@internal/x/c.go:1", false,
			Site{"A", "atomic.B", ""}},
	} {
		if got := p.SiteOf(fakebin.FramesOf(c.frames), c.wholeCall); got != c.want {
			t.Errorf("%s: got %q, want %q", c.frames, got, c.want)
		}
	}
	if got := Abbreviate(strings.Repeat("é", 161)); got != strings.Repeat("é", 160) {
		t.Errorf("a long line becomes %s", got)
	}
}

func TestOperationNames(t *testing.T) {
	for symbol, want := range map[string]string{
		"sync.(*Mutex).Lock": "Mutex.Lock",
		"runtime.chanrecv2":  "receive",
		"sync/atomic.(*Pointer[go.shape.struct { a/b.T }]).Load": "atomic.Pointer.Load",
		"math/rand/v2.IntN":                         "rand.IntN",
		"net/http.(*Server).Serve.func1.deferwrap2": "http.Server.Serve",
	} {
		if got := operationName(symbol); got != want {
			t.Errorf("operationName(%q) = %q, want %q", symbol, got, want)
		}
	}
}
