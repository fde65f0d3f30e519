package lifeline

import (
	"regexp"
	"strings"
	"testing"

	"gyre/internal/zitibase/ledger"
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

func runWith(lives ...*Life) Run {
	r := NewRecorder()
	r.lives[ledger.Place{Router: 1}] = lives
	return Run{"run", r}
}

// comb returns n lifetimes that end at 1000, 1010 and so on.
func comb(n int) (lives []*Life) {
	for i := range sim.Time(n) {
		lives = append(lives, &Life{995 + 10*i, 1000 + 10*i})
	}
	return lives
}

func TestVisibleRangeEndsAfterTheLastChangeOrZoomsIn(t *testing.T) {
	for _, c := range []struct {
		name        string
		runs        []Run
		from, until sim.Time
	}{
		{"no runs", nil, 0, 1},
		{"created last", []Run{runWith(&Life{0, 40}, &Life{100, sim.Never})}, 0, 126},
		{"deleted last", []Run{runWith(&Life{0, 200}), runWith(&Life{0, 40})}, 0, 251},
		{"48 lifetimes", []Run{runWith(comb(48)...)}, 0, 1470 + 1470/4 + 1},
		{"49 lifetimes", []Run{runWith(comb(49)...), runWith(comb(2)...)}, 1000 - 240/4, 1000 + 240},
	} {
		if from, until := visibleRange(c.runs); from != c.from || until != c.until {
			t.Errorf("%s: %s to %s, want %s to %s", c.name, from, until, c.from, c.until)
		}
	}
}

func TestPictureNamesEachRunOnceAndMarksTheFaultsOfTheFirst(t *testing.T) {
	first, second := runWith(&Life{0, 100}), runWith(&Life{0, 100})
	first.Name, second.Name = "first", "second"
	first.Lives.lives[ledger.Place{Router: 1, Index: 1}] = []*Life{{0, 100}}
	first.Lives.Event(1, sim.Outside{Name: "pause", Node: 1})
	second.Lives.Event(100, sim.Outside{Name: "wipe", Node: 1})
	names := &model.Names{Nodes: []string{"", "rtr1"}, Services: []string{"echo"}}
	svg := Draw("title", names, []Run{first, second})
	for text, want := range map[string]int{
		">first<": 1, ">second<": 1, " on rtr1": 3, "created once": 3, "rtr1: pause": 1, "rtr1: wipe": 0,
		">0s<": 1, "the terminator exists": 1, "it is deleted": 1, `<rect class="life"`: 4, `<rect class="gap"`: 4,
	} {
		if got := strings.Count(svg, text); got != want {
			t.Errorf("%q appears %d times, want %d", text, got, want)
		}
	}
	if empty := Draw("title", names, nil); strings.Contains(empty, "created") {
		t.Errorf("a picture without runs has a bar:\n%s", empty)
	}
}
