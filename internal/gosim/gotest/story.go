package gotest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
)

// A deed is something that a goroutine did at a place in the test or in what it tests, or a timer that fired.
type deed struct {
	number string // of the goroutine in the schedule
	id     string // and in stacks
	text   string
	waits  bool // it waits there, or has ended
	timer  bool
}

// tell plays a failure once more, and then the same order without one of its last switches, until that passes. It keeps
// what the goroutines did in both.
func (p *player) tell(t Test, f *Failure) {
	const tries = 8
	if f.Drawn {
		return
	}
	order := f.order()
	order.Story = true
	if o := p.play(t, order); o.symptom() != f.symptom() {
		return
	}
	steps := p.board.Story()
	f.holds, f.story = holders(steps, f.place), f.deeds(steps)
	for i := len(f.Switches) - 1; i >= max(0, len(f.Switches)-tries); i-- {
		order.Switches = slices.Delete(slices.Clone(f.Switches), i, i+1)
		if o := p.play(t, order); !o.Failed && !o.cut {
			f.passing = f.deeds(p.board.Story())
			return
		}
	}
	for seed := uint64(1); len(f.Switches) == 0 && !f.Stuck && seed <= tries; seed++ { // it takes a switch to pass
		order = t.seeded(seed)
		if o := p.play(t, order); !o.Failed && !o.cut {
			order.Given, order.Switches, order.Story = true, o.Made, true
			o = p.play(t, order)
			if !o.Failed {
				f.passing = f.deeds(p.board.Story())
			}
			return
		}
	}
}

// deeds tells a story in the words of the source code. Operations at one place are one deed.
func (f *Failure) deeds(steps []overlay.Step) (all []deed) {
	timers, spans := map[uint64]string{}, map[string]time.Duration{}
	for _, s := range steps {
		d := deed{number: s.Number, id: s.ID}
		switch at := f.own(s.At); {
		case s.Does == overlay.Fires:
			d.text = timers[s.Object]
			if d.text == "" {
				continue
			}
			d.timer = true
		case s.Does == overlay.Spans:
			spans[s.Number] = s.After
			continue
		case s.Does == overlay.Waits && s.Why == "":
			d.text, d.waits = "ends", true
		case at == "":
			continue
		default:
			d.text, d.waits = at, s.Does == overlay.Waits
			if span := spans[s.Number]; s.Does == overlay.Sets && span > 0 { // else it is that of a sleep
				timers[s.Object] = fmt.Sprintf("the timer of %s that was set at %s fires", rounded(span), at)
				delete(spans, s.Number)
			}
		}
		if n := len(all) - 1; n >= 0 && all[n].number == d.number && all[n].text == d.text {
			all[n].waits = all[n].waits || d.waits
			continue
		}
		all = append(all, d)
	}
	return all
}

// rounded returns the span of a timer without the nanoseconds that it took to compute it from a deadline.
func rounded(span time.Duration) time.Duration {
	if span < time.Millisecond/2 {
		return span
	}
	return span.Round(10 * time.Microsecond)
}

// own returns the innermost of some places that is in the module of the test, with its line of code.
func (f *Failure) own(places []string) string {
	for _, at := range places {
		if f.ours(at) {
			return strings.TrimSuffix(f.place(at)+", "+source(f.file(at)), ", ")
		}
	}
	return ""
}

const endless = "is left waiting"

// Cause says what the goroutines did after the switches that they do not do in an order that passes.
func (f *Failure) Cause() (lines []string) {
	const most = 3
	if len(f.passing) == 0 {
		return nil
	}
	for _, text := range f.fired() {
		lines = append(lines, text+", which it does not in an order that passes")
	}
	if text := f.early(); text != "" && len(lines) == 0 {
		lines = append(lines, text)
	}
	said := len(f.Waits()) > 0
	here, there := byGoroutine(f.story), byGoroutine(f.passing)
	step, told := map[string]int{}, map[string]bool{}
	for _, d := range f.story { // whoever leaves its way first comes first
		if d.timer || told[d.number] || len(lines) >= most {
			continue
		}
		i := step[d.number]
		if i > 0 && here[d.number][i-1].text == d.text {
			continue
		}
		step[d.number]++
		if text := parts(here[d.number], there[d.number], i); text != "" && !(said && strings.HasPrefix(text, endless)) {
			told[d.number] = true
			lines = append(lines, "goroutine "+d.id+" "+text)
		}
	}
	return lines
}

// fired returns the timers that fire more often than in the order that passes.
func (f *Failure) fired() (more []string) {
	count := map[string]int{}
	for _, d := range f.passing {
		if d.timer {
			count[d.text]--
		}
	}
	for _, d := range f.story {
		if d.timer {
			count[d.text]++
			if count[d.text] == 1 {
				more = append(more, d.text)
			}
		}
	}
	return more
}

// early names the first timer that fires before a deed which it follows in the order that passes.
func (f *Failure) early() string {
	const most = 100 // timers that are looked at
	there, looked := map[string][]int{}, 0
	for i, d := range f.passing {
		if d.timer {
			there[d.text] = append(there[d.text], i)
		}
	}
	done := map[[2]string]bool{}
	for _, d := range f.story {
		done[[2]string{d.number, d.text}] = true
		if !d.timer || len(there[d.text]) == 0 || looked == most {
			continue
		}
		for _, o := range f.passing[:there[d.text][0]] {
			if !o.timer && o.text != "ends" && !done[[2]string{o.number, o.text}] {
				return fmt.Sprintf("%s before goroutine %s reaches %s; in an order that passes it fires later",
					d.text, o.id, o.text)
			}
		}
		there[d.text], looked = there[d.text][1:], looked+1
	}
	return ""
}

func byGoroutine(story []deed) map[string][]deed {
	all := map[string][]deed{}
	for _, d := range story {
		switch own := all[d.number]; {
		case d.timer:
		case len(own) > 0 && own[len(own)-1].text == d.text: // it was only interrupted there
			own[len(own)-1].waits = d.waits
		default:
			all[d.number] = append(own, d)
		}
	}
	return all
}

// parts says how a goroutine leaves the way that it takes in an order that passes, if it does so in its step i.
func parts(here, there []deed, i int) string {
	if i < len(there) && here[i].text == there[i].text {
		i++
		if i < len(here) {
			return ""
		}
	}
	goes := func(d deed) string {
		if d.text == "ends" {
			return d.text
		}
		return "goes on at " + d.text
	}
	switch {
	case i < len(here) && i < len(there):
		return "then " + goes(here[i]) + "; in an order that passes it " + goes(there[i])
	case i == len(here) && i < len(there) && i > 0 && here[i-1].waits && here[i-1].text != "ends":
		return endless + " at " + here[i-1].text + "; in an order that passes it " + goes(there[i])
	}
	return ""
}

// HasStory reports whether the steps of the run are known.
func (f *Failure) HasStory() bool { return len(f.story) > 0 }

// Story tells the run step by step, beside one that passes if there is one. Steps that both have are in one row.
func (f *Failure) Story() (rows [][2]string) {
	left, right := f.story, f.passing
	say := func(d deed) string {
		switch {
		case d.timer:
			return d.text
		case d.waits && d.text != "ends":
			return d.id + " waits at " + d.text
		}
		return d.id + " " + d.text
	}
	same := func(a, b deed) bool { return a.number == b.number && a.text == b.text }
	for len(left) > 0 || len(right) > 0 {
		switch {
		case len(left) > 0 && len(right) > 0 && same(left[0], right[0]):
			rows = append(rows, [2]string{say(left[0]), say(right[0])})
			left, right = left[1:], right[1:]
		case len(right) == 0 || len(left) > 0 && !slices.ContainsFunc(right, func(d deed) bool { return same(d, left[0]) }):
			rows = append(rows, [2]string{say(left[0]), ""})
			left = left[1:]
		default:
			rows = append(rows, [2]string{"", say(right[0])})
			right = right[1:]
		}
	}
	return rows
}
