package source

import (
	"math"
	"strings"
	"testing"

	"gyre/internal/testkit/fakebin"
)

func TestSitesAreComparedByOperationFunctionAndCode(t *testing.T) {
	original := Site{"send", "p.F", "c <- x"}
	for _, c := range []struct {
		other       Site
		distance    float64
		couldBecome bool
	}{
		{original, 0, true},
		{Site{"send", "p.F", "x <- c"}, 0.1, true},
		{Site{"receive", "p.F", "y"}, 7, true},
		{Site{"send", "p.G", "c <- y"}, 5, true},
		{Site{"send", "p.G", "c <- y + z + z + z + z"}, 6, false},
		{Site{"receive", "p.G", "c <- x"}, 6, false},
		{Site{"receive", "p.G", "y"}, 10, false},
	} {
		d, could := original.Distance(c.other), original.CouldBecome(c.other)
		if math.Abs(d-c.distance) > 1e-9 || could != c.couldBecome {
			t.Errorf("%q: distance %v, could become %v", c.other, d, could)
		}
	}
	if !siteExit.CouldBecome(siteExit) || siteExit.CouldBecome(Site{Op: "clock"}) {
		t.Error("a site outside the source can become only itself")
	}
	if empty, repeated := similarity("{", "}"), similarity("a a a", "a"); empty != 1 || repeated != 0.5 {
		t.Errorf("the similarity is %v without words, and %v with a repeated one", empty, repeated)
	}
	for operation, want := range map[string]bool{"read": true, "write": true, "copy": true, "send": false} {
		if got := (Site{Op: operation}).IsPlainAccess(); got != want {
			t.Errorf("%s is a plain access: %v", operation, got)
		}
	}
}

func TestSiteIsTheInnermostFrameOutsideTheStandardLibrary(t *testing.T) {
	const send, trimmed = "runtime.chansend1@/go/src/runtime/chan.go:1 ", "runtime.chansend1@runtime/chan.go:1 "
	p := sendingPackage(t)
	for _, c := range []struct {
		frames    string
		wholeCall bool
		want      Site
	}{
		{"", false, siteExit},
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

func TestDistanceOfOccurrencesGrowsSlowly(t *testing.T) {
	if same, far := OccurrenceDistance(4, 4), OccurrenceDistance(1, 8); same != 0 || far != 3 {
		t.Errorf("the distances of occurrences are %v and %v", same, far)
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
