package simtest_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/sim"
	"gyre/simtest"
)

func TestRequestEndsOnceWithItsReplyOrItsTimeout(t *testing.T) {
	for plan, want := range map[string]string{
		"":                                    "[1s110ms re:hello true]",
		"0s cut client->server for=5s":        "[3s  false]",
		"0s slow server->client by=3s for=5s": "[3s  false]",
		// The reply to the first process arrives while the second waits for its own.
		"0s slow server->client by=1s for=2s\n1050ms crash client for=10ms": "[2s170ms re:hello true]",
	} {
		var got []string
		expectFinding(t, plan, replay(t, simtest.Config{}, plan, func(b *simtest.Bed[word]) {
			got = nil
			server := b.AddProcess("server", func(p *simtest.Process[word]) {
				p.Serve = func(_ sim.NodeID, m word, reply func(word)) {
					p.After(100*sim.Millisecond, func() { reply("re:" + m); reply("again") })
				}
			})
			b.AddProcess("client", func(p *simtest.Process[word]) {
				stop := p.After(sim.Second/2, func() { panic("it was stopped") })
				stop()
				p.After(sim.Second, func() {
					p.Request(server, "hello", 2*sim.Second, func(reply word, ok bool) {
						got = append(got, fmt.Sprintf("%s %s %t", p.Now(), reply, ok))
					})
				})
				stop() // The other timer has its ID by now.
			})
		}), "")
		check.Equal(t, plan, fmt.Sprint(got), want)
	}
}

func TestCrashBeforeASaveEndsTheCallback(t *testing.T) {
	for order, want := range map[string]string{"after": "", "deferred": "", "before": "linearizable"} {
		expectFinding(t, order, replay(t, simtest.Config{}, "0s crash store before-save for=2s", func(b *simtest.Bed[word]) {
			history, ranOn := b.Linearizable(simtest.Register()), false
			b.AddProcess("store", func(p *simtest.Process[word]) {
				if b.Now() > 0 {
					p.After(sim.Second, func() { history.Call("app", "get").Return(len(p.Log())) })
					return
				}
				p.After(sim.Second, func() {
					switch call := history.Call("app", "put", 1); order {
					case "before":
						call.Return(nil)
					case "deferred":
						defer call.Return(nil)
					}
					p.Append("1")
					ranOn = true
				})
			})
			b.Always("stops", when(&ranOn))
		}), want)
	}
}

func TestReportSaysWhatNeverHappened(t *testing.T) {
	r := simtest.Run(simtest.Config{Seeds: 3, Faults: []string{"pause", "stall"}}, func(b *simtest.Bed[word]) {
		host(b, "often", every(sim.Minute, func(sim.Time, *sim.Outbox[word]) {}))
		host(b, "seldom", every(sim.Hour, func(sim.Time, *sim.Outbox[word]) {}))
		b.AddProcess("process", func(p *simtest.Process[word]) { p.After(sim.Hour, func() {}) })
	})
	for _, want := range []string{
		"the callback at process_test.go:", "the timer of seldom at simtest_test.go:", "never injected: stall;",
	} {
		expectFinding(t, "the report", r.String(), want)
	}
	check.Equal(t, "names a timer that fires", strings.Contains(r.String(), "often"), false)
}

func TestFatalInAHostNamesItsSeed(t *testing.T) {
	goTest(t, func(tb testing.TB) {
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			simtest.Test(tb, simtest.Config{Dir: t.TempDir()}, func(b *simtest.Bed[word]) {
				b.AddProcess("a", func(*simtest.Process[word]) {
					if b.Seed == 3 {
						tb.Error("fatal")
						runtime.Goexit()
					}
				})
			})
		}()
		<-ended
	}).expect(t, true, "seed 3: a host", "-gyre.seed 3")
}
