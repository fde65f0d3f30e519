package lifeline

import (
	"regexp"
	"strings"
	"testing"

	"gyre/model"
	"gyre/sim"
)

var svgText = regexp.MustCompile(`>([^<]*)</text>`)

// labels returns the texts of a picture.
func labels(p *picture) string {
	var all []string
	for _, m := range svgText.FindAllStringSubmatch(p.String(), -1) {
		all = append(all, m[1])
	}
	return strings.Join(all, ", ")
}

func TestAxisHasFewerThanFourWholeIntervals(t *testing.T) {
	const ms = sim.Time(sim.Millisecond)
	for _, c := range []struct {
		from, until sim.Time
		want        string
	}{
		{0, 39 * ms, "0s, 10ms, 20ms, 30ms"},
		{0, 40 * ms, "0s"},
		{1, 3000 * ms, "1s, 2s, 3s"},
	} {
		p := &picture{from: c.from, until: c.until}
		p.drawAxis(0)
		if got := labels(p); got != c.want {
			t.Errorf("%s to %s: got %q, want %q", c.from, c.until, got, c.want)
		}
	}
}

func TestVisibleFaultsAreMarkedAndLabelsDoNotOverlap(t *testing.T) {
	const from, until = 100, 100 + axisRight - axisLeft // a microsecond to the pixel
	p := &picture{from: from, until: until}
	var events []Event
	for _, at := range []sim.Time{from - 1, from, from + labelSpacing - 1, from + labelSpacing, until, until + 1} {
		events = append(events, Event{at, sim.Outside{Node: 1, Name: at.String()}})
	}
	events[1].What.Peer = 2
	p.drawFaults(0, &model.Names{Nodes: []string{"", "a", "b"}}, events)
	want := "connection a–b: 100us, a: 300us, a: 686us"
	if lines := strings.Count(p.String(), "<line"); lines != 4 || labels(p) != want {
		t.Errorf("got %d lines and %q, want 4 and %q", lines, labels(p), want)
	}
}

func TestBoxesAreClippedToThePicture(t *testing.T) {
	p := &picture{from: 100, until: 100 + axisRight - axisLeft}
	p.rect("before", 7, 0, 100)
	p.rect("start", 7, 0, 110)
	p.rect("end", 7, p.until-20, sim.Never)
	want := `<rect class="start" x="130" y="7" width="10" height="28"/>` + "\n" +
		`<rect class="end" x="696" y="7" width="20" height="28"/>` + "\n"
	if p.String() != want {
		t.Errorf("got\n%swant\n%s", p, want)
	}
}

func TestBarIsLabelledWithItsCreates(t *testing.T) {
	lives := []*Life{{0, 1}, {sim.Time(2500 * sim.Millisecond), sim.Never}}
	for i, want := range []string{"created once", "created 2 times, the last at 2s"} {
		p := &picture{until: sim.Time(sim.Minute)}
		p.drawLifetimes(0, lives[:i+1])
		if labels(p) != want || strings.Count(p.String(), "<rect") != i+2 {
			t.Errorf("want %q, a background and %d boxes:\n%s", want, i+1, p)
		}
	}
}
