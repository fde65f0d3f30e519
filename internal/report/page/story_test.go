package page_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"gyre/internal/explain"
	"gyre/internal/report/ci"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
	"gyre/internal/testkit/longtest"
	"gyre/sim"
)

// crowd returns a run in which 98 bystanders send 100,000 requests to a store in 100 seconds. The last host, the
// writer, sends one, at the given time. name goes into all names and texts.
func crowd(name string, writesAt sim.Time) *recording.Run {
	const store, writer = 1, 100
	run := &recording.Run{Hosts: []string{"", "store" + name}, End: sim.Time(100 * sim.Second)}
	for i := range 98 {
		run.Hosts = append(run.Hosts, fmt.Sprint("bystander", i))
	}
	run.Hosts = append(run.Hosts, "writer"+name)
	for range run.Hosts {
		run.Activity = append(run.Activity, make([]uint32, recording.Slots))
	}
	send := func(at sim.Time, from sim.NodeID, text string, cause int) {
		run.Events = append(run.Events,
			recording.Event{At: at, ArrivedAt: at + 500, Node: from, To: store, Cause: cause, Mark: '>', Text: text})
	}
	for i := range 100_000 {
		at := sim.Time(i * 1000)
		send(at, sim.NodeID(2+i%98), fmt.Sprint("GET /", i), recording.NoEvent)
		if at == writesAt {
			send(at, writer, "PUT /apples"+name, recording.NoEvent)
			note := recording.Event{At: at + 500, Node: store, Cause: len(run.Events) - 1, Mark: '~', Text: "| stored" + name,
				Source: "store.go:7" + name}
			other := recording.Event{At: at + 500, Node: store, Cause: recording.NoEvent, Mark: '~', Text: "| tick"}
			run.Events = append(run.Events, other, note)
		}
	}
	return run
}

func story(name string) *explain.Explanation {
	frame := explain.Frame{File: "main.go" + name, Line: 19, Function: "put" + name, Source: "client.Do(req)" + name}
	put := explain.Step{Kind: explain.Message, At: 65 * time.Second, Actor: "writer" + name, Peer: "store" + name,
		Text: "PUT /apples" + name, Note: "too late" + name, Decides: true, Stack: []explain.Frame{frame, frame}}
	stored := explain.Step{Kind: explain.Log, At: put.At + 500*time.Microsecond, Actor: put.Peer, Text: "stored" + name}
	early := put
	early.At = 64 * time.Second
	return &explain.Explanation{
		Summary: "The write is late" + name, Steps: []explain.Step{put, stored}, Debug: "gyre debug it" + name,
		Passing: &explain.Passing{Condition: "It passes a second earlier" + name, Steps: []explain.Step{early}, Scenario: name + "."},
	}
}

func crowdedReport(name string) *page.Report {
	v := page.Verdict{Status: "violated", Explanation: story(name), Passing: crowd(name, sim.Time(64*sim.Second))}
	return &page.Report{Runs: []page.Run{{Verdicts: []page.Verdict{v}, Playback: crowd(name, sim.Time(65*sim.Second))}}}
}

func TestEveryPageHasTheExplanationAsText(t *testing.T) {
	pages := map[string]func(*bytes.Buffer, *explain.Explanation) error{
		"a run": func(b *bytes.Buffer, e *explain.Explanation) error {
			r := report("")
			r.Runs[0].Verdicts[0].Explanation = e
			return page.Write(b, r)
		},
	}
	for name, tests := range map[string]bool{"a campaign": false, "tests": true} {
		pages[name] = func(b *bytes.Buffer, e *explain.Explanation) error {
			return page.WriteCases(b, &page.Cases{Report: &ci.Report{Tests: tests, Cases: []ci.Case{{Status: ci.New, Explanation: e}}}})
		}
	}
	for name, write := range pages {
		var plain, hostile bytes.Buffer
		if err := write(&plain, story("")); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{
			"The write is late.", "It passes a second earlier.", "1m5.0005s", "1m4s", "writer &gt; store", "PUT /apples",
			"main.go:19 put", "client.Do(req)", "too late", "gyre debug it", `<path d="M11 14H33m-6`,
		} {
			if !strings.Contains(plain.String(), want) {
				t.Errorf("the page of %s lacks %q", name, want)
			}
		}
		err := write(&hostile, story(bad))
		if a, b := len(tags.FindAll(plain.Bytes(), -1)), len(tags.FindAll(hostile.Bytes(), -1)); a != b || err != nil {
			t.Errorf("the page of %s has %d tags, but %d with bad names: %v", name, a, b, err)
		}
	}
}

func TestCrowdedPageOpensOnItsStoryInABrowser(t *testing.T) {
	longtest.AtNight(t, "it renders a large page")
	c := start(t)
	for _, name := range []string{"", bad} {
		file, _ := write(t, crowdedReport(name))
		c.open(file)
		c.call("Emulation.setDeviceMetricsOverride",
			map[string]any{"width": 1280, "height": 900, "deviceScaleFactor": 1, "mobile": false}, nil)
		c.wait(`document.getElementById("range")?.textContent`)
		t.Logf("drawn after %s ms", c.eval(`Math.round(performance.now())`))
		see := func(expression, want string) {
			t.Helper()
			if got := c.eval(`viewer.line.now(), ` + expression); got != want {
				t.Errorf("%s is %q, want %q", expression, got, want)
			}
		}
		const lanes = `viewer.hosts.map((h) => [...h.y.keys()].join()).join(" and ")`
		const marked = `viewer.hosts.map((h) => h.drawn.filter((d) => h.marked.has(d.i)).length + " of " + h.drawn.length).join()`
		see(`byId("range").textContent`, "From 1m3.9s to 1m5.201s")
		see(lanes, "100,1 and 100,1")
		see(marked, "2 of 3,1 of 3")
		see(`document.body.innerText.includes("bystander")`, "false")
		see(`document.documentElement.scrollWidth <= innerWidth`, "true")
		see(`((a, b) => a.top === b.top && a.right <= b.left)(
			...[...document.querySelectorAll(".steps")].map((e) => e.getBoundingClientRect()))`, "true")

		c.click(".fails tbody tr:last-child button")
		see(`byId("moment").querySelector("h2").textContent`, "At 1m5.0005s: store"+name+" | stored"+name+" (store.go:7"+name+")")
		see(`byId("moment").querySelectorAll("li").length`, "2")
		c.click("#all")
		see(`viewer.hosts[0].y.size + " " + byId("all").textContent`, "100 All 100 hosts")
		c.click("#whole")
		see(marked, "2 of 2,1 of 1") // The other events are bars.
		t.Logf("all is drawn in %s ms", c.eval(`((t) => (viewer.line.now(), Math.round(performance.now() - t)))(performance.now())`))
		c.key("a")
		see(lanes, "100,1 and 100,1")
		for _, f := range c.faults {
			t.Error(f)
		}
	}
}

func TestBrowserWritesTimesAsGoDoes(t *testing.T) {
	c := start(t)
	file, _ := write(t, report(""))
	c.open(file)
	c.wait(`document.getElementById("range")?.textContent`)
	for _, us := range []time.Duration{0, 1, 999, 1000, 1001, 999_999, 1e6, 5_264_984, 6e7, 60_000_001, 36e8, 3_723_000_450} {
		if got, want := c.eval(fmt.Sprintf("clock(%d)", us)), (us * time.Microsecond).String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
