package page_test

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/explain"
	"gyre/internal/harness/evidence"
	"gyre/internal/report/ci"
	"gyre/internal/report/page"
	"gyre/internal/report/recording"
	"gyre/sim"
)

// bad is a name that would do harm where it is taken for markup, for right-to-left text or for commands of a terminal.
const bad = `</script><script>throw 1</script><img src=x onerror="throw 2">` + "\u202eweb\x1b[2J"

// report returns a report in which a terminator is created and deleted every 100 ms, from second 10 on. The router
// asks, and the controller answers.
func report(name string) *page.Report {
	track := &recording.Track{Kind: recording.Terminator, Host: "ctl1" + name, About: "web on rtr1" + name}
	leads := &recording.Track{Kind: recording.Leader, Changes: []recording.Change{{Value: "ctl1" + name}}}
	down := &recording.Track{Kind: recording.Process, Host: "ctl1" + name, Changes: []recording.Change{
		{At: sim.Time(30 * sim.Second), Value: "down"}, {At: sim.Time(40 * sim.Second)}}}
	run := &recording.Run{Hosts: []string{"", "ctl1" + name, "rtr1" + name},
		Tracks: []*recording.Track{track, down, leads},
		End:    sim.Time(sim.Minute), Activity: [][]uint32{{0}, {200}, {200}}}
	for i := range 200 {
		at := sim.Time(10*sim.Second + sim.Duration(i)*50*sim.Millisecond)
		track.Changes = append(track.Changes, recording.Change{At: at, Value: []string{"row rtr1#1" + name, ""}[i%2]})
		ask := recording.Event{At: at, ArrivedAt: at.Add(10), Node: 2, To: 1, Cause: 2*i - 1, Mark: '>', Text: "ask" + name}
		answer := recording.Event{At: at.Add(10), ArrivedAt: at.Add(20), Node: 1, To: 2, Cause: 2 * i, Mark: '>',
			Text: "answer"}
		run.Events = append(run.Events, ask, answer)
	}
	v := page.Verdict{Property: "no-spin", Status: "violated", Rung: "closure", Subject: "web on rtr1" + name,
		Text: "created and deleted 100 times" + name, At: sim.Time(10 * sim.Second), Period: 100 * sim.Millisecond,
		Length: 10 * sim.Second, Explanation: &explain.Explanation{Steps: []explain.Step{
			{Kind: explain.Message, At: 10 * time.Second, Actor: "rtr1" + name, Peer: "ctl1" + name, Text: "it began" + name},
		}}}
	return &page.Report{Title: "spin" + name, Story: "it spins" + name, Command: "gyre run spin" + name,
		Runs: []page.Run{{Name: "ziti-1.0.0" + name, Verdicts: []page.Verdict{v}, Playback: run}}}
}

var tags = regexp.MustCompile(`<[a-z!/][^>]*>`)

func write(t *testing.T, r *page.Report) (file, text string) {
	t.Helper()
	var b bytes.Buffer
	if err := page.Write(&b, r); err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(t.TempDir(), "report.html")
	if err := os.WriteFile(file, b.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
	return file, b.String()
}

// TestPageHasVerdictAndEscapesNames: the verdict and the command are in the HTML itself, and no name can add markup.
func TestPageHasVerdictAndEscapesNames(t *testing.T) {
	_, plain := write(t, report(""))
	for _, want := range []string{"created and deleted 100 times", "no-spin", "relapse", "gyre run spin"} {
		if !strings.Contains(plain, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	_, named := write(t, report(bad))
	if a, b := len(tags.FindAllString(plain, -1)), len(tags.FindAllString(named, -1)); a != b {
		t.Errorf("%d tags, but %d with bad names", a, b)
	}
}

// TestCasesPageHasFindingsAndEscapesNames: the page of a campaign has each finding with its command, and no name can
// add markup.
func TestCasesPageHasFindingsAndEscapesNames(t *testing.T) {
	count := func(name string) int {
		var b bytes.Buffer
		bucket := evidence.Bucket{Algorithm: "ziti-1.0.0" + name, Property: "no-spin", Rung: "closure"}
		found := ci.Case{Bucket: bucket, Status: ci.New, Text: "it spins" + name, Plan: name, Trace: []string{name},
			Repeat: "gyre replay it" + name}
		held := ci.Case{Bucket: evidence.Bucket{Algorithm: "reference" + name, Property: "no-orphan"}}
		report := &ci.Report{Tool: "gyre fuzz", Command: "gyre fuzz" + name, Cases: []ci.Case{held, found}}
		h := &campaign.History{Reached: []int{3, 5}, Found: []campaign.FirstFinding{{Bucket: bucket, Seed: 1, Runs: 2}},
			Strategies: []campaign.StrategyShare{{Name: "uniform", Seeds: 2, Reached: 5, Found: 1}}}
		earlier := &campaign.History{Reached: []int{2}}
		err := page.WriteCases(&b, &page.Cases{Report: report, History: h, Earlier: earlier})
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"1 new", "it spins", "gyre replay it", "no-orphan", "took 5 different steps",
			"after seed 1: 3 now, 2 then", "for the first time: 1<", "did not come again: 0<"} {
			if !strings.Contains(b.String(), want) {
				t.Errorf("the page lacks %q", want)
			}
		}
		return len(tags.FindAllString(b.String(), -1))
	}
	if a, b := count("name"), count(bad); a != b {
		t.Errorf("%d tags, but %d with bad names", a, b)
	}
}

// TestMapPageHasEachPointAndEscapesNames: each point has a field of its colour and says what it is, and no name can add
// markup.
func TestMapPageHasEachPointAndEscapesNames(t *testing.T) {
	count := func(name string) int {
		var b bytes.Buffer
		cells := []page.Cell{{Text: "x=1" + name}, {X: 1, Kind: "spin", SomeSeeds: true, Text: "no-spin violated" + name}}
		m := page.Map{Title: "spins" + name, Scenario: name, Command: name, X: name, Columns: []string{"1" + name, "2"},
			Rows: []string{""}, Releases: []page.MapRelease{{Name: name, Cells: cells}}}
		if err := page.WriteMap(&b, &m); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{`<rect class="cell spin some" x="40" y="0"`, "<title>no-spin violated"} {
			if !strings.Contains(b.String(), want) {
				t.Errorf("the page lacks %q", want)
			}
		}
		return len(tags.FindAllString(b.String(), -1))
	}
	if a, b := count("name"), count(bad); a != b {
		t.Errorf("%d tags, but %d with bad names", a, b)
	}
}

// TestPageWorksInABrowser drives the page as people do.
func TestPageWorksInABrowser(t *testing.T) {
	c := start(t)
	for _, name := range []string{"", bad} {
		file, _ := write(t, report(name))
		c.open(file)
		c.wait(`document.getElementById("range")?.textContent`)
		drive(c)
		for _, f := range c.faults {
			t.Error(f)
		}
	}
}

func drive(c *chromium) {
	text := func(selector string) string { return c.eval(`document.querySelector("` + selector + `").textContent`) }
	see := func(selector, want string) {
		c.t.Helper()
		if got := text(selector); !strings.HasPrefix(got, want) {
			c.t.Errorf("%s shows %q, want %q", selector, got, want)
		}
	}
	see("#range", "From 9.98s to 10.14s") // one cycle of the spin
	for _, step := range []struct{ key, want string }{
		{"-", "From 9.9s to 10.22s"}, {"+", "From 9.98s to 10.14s"}, {"ArrowRight", "From 10.012s to 10.172s"},
		{"0", "From 0s to 1m0s"},
	} {
		c.key(step.key)
		c.wait(`document.getElementById("range").textContent === "` + step.want + `"`)
	}
	differ := c.eval(`(() => { // the colours above the lane of ctl1, at 35s and 50s
		const picture = document.querySelector("#hosts canvas"), density = devicePixelRatio;
		const row = picture.getContext("2d").getImageData(0, (ribbon + lane + 4) * density, picture.width, 1).data;
		const x = (t) => Math.round((labels + (t / 60) * (picture.width / density - labels)) * density);
		return row[4 * x(35)] !== row[4 * x(50)]; })()`)
	if differ != "true" {
		c.t.Errorf("nothing shows that ctl1 is down")
	}
	c.click(".steps button")
	see("#moment h2", "At 10s: rtr1")
	see("#moment table", "ctl1")
	c.key("n")
	see("#moment h2", "At 10.00001s: ctl1")
	for range 30 {
		c.key("n")
	}
	see("#moment h2", "At 10.75001s: ctl1")
	see("#moment .again", "and so on: the same 2 events, 15 more times before")
	c.key("v")
	see("#moment h2", "At 10s")
	c.key("/")
	c.call("Input.insertText", map[string]any{"text": "answer"}, nil)
	c.click("#step")
	see("#moment h2", "At 10.00001s: ctl1")
	c.click("#step")
	see("#moment h2", "At 10.05001s: ctl1")
	c.click("#copy")
	c.wait(`document.getElementById("copy").textContent === "Copied"`)
	if got := c.eval(`getSelection().toString()`); !strings.HasPrefix(got, "gyre run spin") {
		c.t.Errorf("copied %q", got)
	}
}
