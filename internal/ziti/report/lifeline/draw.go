package lifeline

import (
	"fmt"
	"html"
	"strings"

	"gyre/internal/display"
	"gyre/internal/ziti/report/clusterrecording"
	"gyre/model"
	"gyre/sim"
)

// Run is one algorithm's run of a scenario.
type Run struct {
	Name  string // of the algorithm
	Lives *Recorder
}

// Sizes in pixels.
const (
	width        = 860
	axisLeft     = 130 // where the time axis begins
	axisRight    = 716 // where it ends
	firstBarY    = 72  // above the first bar
	rowHeight    = 58  // from one bar to the next
	barHeight    = 28
	labelSpacing = 200 // minimum distance between the labels of two events
	rowsMax      = 6   // of one run; the busiest places are shown
)

// style suits light and dark pages, because the picture has its own background.
const style = `<style>
text { font: 13px system-ui, -apple-system, "Segoe UI", sans-serif; fill: #1f2328 }
.title { font-size: 16px; font-weight: 600 } .name { font-weight: 600 } .small { font-size: 12px; fill: #59636e }
.page { fill: #ffffff; stroke: #d1d9e0 } .life { fill: #0969da } .gap { fill: #ffd8d3 } .line { stroke: #818b98 }
@media (prefers-color-scheme: dark) {
text { fill: #f0f6fc } .small { fill: #9198a1 }
.page { fill: #0d1117; stroke: #3d444d } .life { fill: #58a6ff } .gap { fill: #67211f }
}
</style>
`

// picture is an SVG that is being drawn.
type picture struct {
	strings.Builder
	from, until sim.Time // the time range that is shown
}

// Draw returns an SVG with the runs of one scenario below each other on a common time axis. Each bar is a place (a
// router's slot for a service) and shows when it had a terminator. Only the busiest places of each run are drawn,
// and only the faults of the first run.
func Draw(title string, names *model.Names, runs []Run) string {
	p := &picture{}
	p.from, p.until = visibleRange(runs)
	y := firstBarY // the top of the next bar; this and all offsets below are in pixels
	for _, r := range runs {
		for i, place := range r.Lives.busiest(rowsMax) {
			if i == 0 {
				p.text(16, y+12, "name", r.Name)
			}
			p.text(16, y+27, "small", clusterrecording.Place(names, place))
			p.drawLifetimes(y, r.Lives.lives[place])
			y += rowHeight
		}
	}
	lastBarBottom := y - rowHeight + barHeight
	if len(runs) > 0 {
		p.drawFaults(lastBarBottom, names, runs[0].Lives.events)
	}
	p.drawAxis(lastBarBottom + 8)
	p.drawLegend(y + 24)
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" role="img">
%s<title>%s</title>
<rect class="page" x="0.5" y="0.5" width="%d" height="%d" rx="6"/>
<text class="title" x="16" y="28">%s</text>
%s</svg>
`, width, y+42, style, html.EscapeString(title), width-1, y+41, html.EscapeString(title), p)
}

// drawLifetimes draws a bar at height y with a box for each period in which a terminator existed, and labels the
// bar with the number of creates.
func (p *picture) drawLifetimes(y int, lives []*Life) {
	p.rect("gap", y, lives[0].From, p.until) // This background shows between the boxes.
	for _, l := range lives {
		p.rect("life", y, l.From, l.Until)
	}
	if len(lives) == 1 {
		p.text(axisRight+10, y+12, "", "created once")
		return
	}
	p.text(axisRight+10, y+12, "", fmt.Sprintf("created %d times", len(lives)))
	last := lives[len(lives)-1].From
	p.text(axisRight+10, y+27, "small", fmt.Sprintf("the last at %s", last-last%sim.Time(sim.Second)))
}

// drawFaults marks each outside event in the visible range with a dashed line down to y. It omits labels that
// would overlap the previous one.
func (p *picture) drawFaults(y int, names *model.Names, events []Event) {
	nextLabelX := 0.0
	for _, e := range events {
		if e.At < p.from || e.At > p.until {
			continue
		}
		x := p.x(e.At)
		fmt.Fprintf(p, `<line class="line" x1="%g" x2="%g" y1="%d" y2="%d" stroke-dasharray="3 3"/>`+"\n",
			x, x, firstBarY-12, y)
		if x < nextLabelX {
			continue
		}
		nextLabelX = x + labelSpacing
		who := names.Nodes[e.What.Node]
		if e.What.Peer != 0 {
			who = "connection " + who + "–" + names.Nodes[e.What.Peer]
		}
		p.text(int(x)-4, firstBarY-18, "small", who+": "+e.What.Name)
	}
}

// drawAxis draws the time axis at height y, with the smallest tick spacing that gives fewer than four whole intervals.
func (p *picture) drawAxis(y int) {
	span := p.until.Sub(p.from)
	step := tickSpacings[len(tickSpacings)-1]
	for i := len(tickSpacings) - 1; i >= 0 && span/tickSpacings[i] < 4; i-- {
		step = tickSpacings[i]
	}
	fmt.Fprintf(p, `<line class="line" x1="%d" x2="%d" y1="%d" y2="%d"/>`+"\n", axisLeft, axisRight, y, y)
	firstTick := sim.Time((sim.Duration(p.from) + step - 1) / step * step) // p.from, rounded up to a multiple of step
	for t := firstTick; t <= p.until; t = t.Add(step) {
		fmt.Fprintf(p, `<line class="line" x1="%g" x2="%g" y1="%d" y2="%d"/>`+"\n", p.x(t), p.x(t), y, y+5)
		fmt.Fprintf(p, `<text class="small" x="%g" y="%d" text-anchor="middle">%s</text>`+"\n", p.x(t), y+19,
			display.Time(t))
	}
}

// tickSpacings are the possible distances between marks on the axis.
var tickSpacings = []sim.Duration{
	10 * sim.Millisecond, 50 * sim.Millisecond, 100 * sim.Millisecond, 500 * sim.Millisecond, sim.Second, 5 * sim.Second,
	10 * sim.Second, 30 * sim.Second, sim.Minute, 5 * sim.Minute, 10 * sim.Minute, 30 * sim.Minute, 60 * sim.Minute,
}

// drawLegend says what the colours mean.
func (p *picture) drawLegend(y int) {
	fmt.Fprintf(p, `<rect class="life" x="%d" y="%d" width="14" height="12"/>`+"\n", axisLeft, y-10)
	p.text(axisLeft+20, y, "small", "the terminator exists: clients can reach the service")
	fmt.Fprintf(p, `<rect class="gap" x="%d" y="%d" width="14" height="12"/>`+"\n", axisLeft+350, y-10)
	p.text(axisLeft+370, y, "small", "it is deleted: they cannot")
}

func (p *picture) text(x, y int, class, text string) {
	fmt.Fprintf(p, `<text class="%s" x="%d" y="%d">%s</text>`+"\n", class, x, y, html.EscapeString(text))
}

// rect draws a time range as a box. It clips what lies outside the picture.
func (p *picture) rect(class string, y int, from, until sim.Time) {
	from, until = max(from, p.from), min(until, p.until)
	if from < until {
		fmt.Fprintf(p, `<rect class="%s" x="%g" y="%d" width="%g" height="%d"/>`+"\n",
			class, p.x(from), y, tenths(p.x(until)-p.x(from)), barHeight)
	}
}

// x returns the position of a time on the axis. It is in tenths of a pixel, rounded, so that every machine draws the
// same.
func (p *picture) x(t sim.Time) float64 {
	return axisLeft + float64(int64(t.Sub(p.from))*(axisRight-axisLeft)*10/int64(p.until.Sub(p.from)))/10
}

func tenths(x float64) float64 { return float64(int64(x*10+0.5)) / 10 }

// visibleRange returns the time range to draw, normally from the start to a little after the last change. A
// terminator that is created and deleted very often would look like a solid block at that scale. In that case the
// range zooms in on 24 of its lifetimes, where the rapid churn begins.
func visibleRange(runs []Run) (from, until sim.Time) {
	const shownLifetimes = 24
	// Find the lifetimes of the terminator that was created most often, and the time of the last change.
	var busiest []*Life
	for _, r := range runs {
		for _, place := range r.Lives.busiest(1) {
			if lives := r.Lives.lives[place]; len(lives) > len(busiest) {
				busiest = lives
			}
		}
		for _, lives := range r.Lives.lives {
			for _, l := range lives {
				until = max(until, l.From)
				if l.Until != sim.Never {
					until = max(until, l.Until)
				}
			}
		}
	}
	until += until/4 + 1 // Add a margin, and never return an empty range.
	if len(busiest) <= 2*shownLifetimes {
		return 0, until
	}
	return firstRapidChurn(busiest, shownLifetimes)
}

// firstRapidChurn returns the time range of the first n consecutive lifetimes that take at most twice as long as the
// fastest n do, with a margin before it. lives must have more than n+1 elements.
func firstRapidChurn(lives []*Life, n int) (from, until sim.Time) {
	// span returns how long the n lifetimes after lives[i] take.
	span := func(i int) sim.Duration { return lives[i+n].Until.Sub(lives[i].Until) }
	shortest := span(0)
	for i := range len(lives) - n - 1 { // The last lifetime may not have ended.
		shortest = min(shortest, span(i))
	}
	first := 0
	for span(first) > 2*shortest {
		first++
	}
	start := lives[first].Until
	return start.Add(-span(first) / 4), start.Add(span(first))
}
