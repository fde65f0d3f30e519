package gotest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
)

// Complaint returns what the test printed, without stacks.
func (f *Failure) Complaint() string {
	text, _ := f.Package.split(f.Output)
	if _, specs, ok := strings.Cut(text, "• ["); ok && f.Package.ginkgo { // before and after them is a report
		specs, _, _ = strings.Cut(specs, "\nSummarizing ")
		text = "--- FAIL: " + f.Name + "\n• [" + progress.ReplaceAllString(specs, "")
	}
	return strings.TrimSpace(strings.TrimSuffix(text, "\nFAIL"))
}

// progress is what Ginkgo prints while its specs pass.
var progress = regexp.MustCompile(`(?m)^[•S-]+\n+`)

// Stacks returns the stacks of goroutines that the test printed, each once.
func (f *Failure) Stacks() (stacks []string) {
	_, all := f.Package.split(f.Output)
	for _, s := range all {
		stacks = append(stacks, s.String())
	}
	return stacks
}

// Waits says of each goroutine what it waits for, if they wait for each other.
func (f *Failure) Waits() (lines []string) {
	if !regexp.MustCompile("deadlock|leak|has not ended").MatchString(f.symptom()) {
		for _, id := range slices.Sorted(maps.Keys(f.holds)) { // the test itself may have noticed that nothing goes on
			lines = append(lines, "goroutine "+id+" waits for a lock, "+f.holds[id])
		}
		return lines
	}
	_, all := f.Package.split(f.Output)
	for _, s := range all {
		if text := s.waits(); text != "" {
			if has := f.holds[s.ids[0]]; has != "" && len(s.ids) == 1 {
				text += ", " + has
			}
			lines = append(lines, text)
		}
	}
	return lines
}

// left says of each goroutine in an output what it waits for.
func (p *Package) left(output string) string {
	_, all := p.split(output)
	var lines []string
	for _, s := range all {
		if what := s.waitsFor(); what != "" {
			lines = append(lines, what)
		}
	}
	return strings.Join(lines, "\n")
}

// Turns says in a line each what makes the test fail: switches between goroutines, and delays.
func (f *Failure) Turns() (lines []string) {
	told := map[string]bool{} // goroutines whose origin was told
	lags := f.lags()
	for i, s := range f.Describe {
		if i >= len(f.Switches) {
			break
		}
		w, lag := f.Switches[i], lags[s.Stopped.ID]
		d, all := w.Delay()
		if d > 0 && !all && lag != nil && lag.told {
			continue
		}
		who := f.who(s.Stopped, told)
		switch {
		case all:
			lines = append(lines, fmt.Sprintf("the machine stands still for %s while %s is %s", d, who, f.at(s.Stopped)))
			continue
		case d > 0 && lag != nil:
			lag.told = true
			lines = append(lines, fmt.Sprintf("%s is held up %d times, for %s in all, the longest %s",
				who, lag.times, lag.lost, f.at(lag.at)))
			continue
		case d > 0:
			lines = append(lines, fmt.Sprintf("%s is held up for %s %s", who, d, f.at(s.Stopped)))
			continue
		case w.Selects():
			lines = append(lines, who+" takes another of the cases that are ready "+f.at(s.Stopped))
			continue
		}
		verb := " waits "
		if w.Instead == w.Goroutine {
			verb = " is interrupted "
		}
		line := who + verb + f.at(s.Stopped)
		if len(s.Stopped.Frames) == 0 {
			line = who + " has ended"
		}
		if w.Goroutine == 0 && f.OfAll() { // the one that lets time pass
			line = "several timers are due at once"
		}
		next := " goes on " + f.at(s.Next)
		if len(s.Next.Frames) == 0 {
			next = " begins"
		}
		lines = append(lines, line+"; "+f.who(s.Next, told)+next)
	}
	return lines
}

// lag is what is told of a goroutine that is held up again and again.
type lag struct {
	times         int
	lost, longest time.Duration
	at            overlay.Goroutine // where it was held up for the longest time
	told          bool
}

// lags returns the goroutines that are held up too often to tell each time.
func (f *Failure) lags() map[string]*lag {
	const most = 3
	all := map[string]*lag{}
	for i, s := range f.Describe[:min(len(f.Describe), len(f.Switches))] {
		d, everybody := f.Switches[i].Delay()
		if d == 0 || everybody {
			continue
		}
		l := all[s.Stopped.ID]
		if l == nil {
			l = &lag{}
			all[s.Stopped.ID] = l
		}
		l.times++
		if d > l.longest {
			l.longest, l.at = d, s.Stopped
		}
		l.lost += d
	}
	maps.DeleteFunc(all, func(_ string, l *lag) bool { return l.times <= most })
	return all
}

// who names a goroutine, the first time with its origin.
func (f *Failure) who(g overlay.Goroutine, told map[string]bool) string {
	name := "goroutine " + g.ID
	inTest := func(at overlay.Frame) bool { return strings.HasSuffix(at.Function, "."+f.Name) }
	if !told[g.ID] && g.Started != "" && !strings.Contains(g.Started, "_testmain.go") {
		name += " (started at " + f.place(g.Started) + ")"
	} else if !told[g.ID] && slices.ContainsFunc(g.Frames, inTest) { // a timer's function has no go statement either
		name += " (the test)"
	}
	told[g.ID] = true
	return name
}

// at says where a goroutine is: in the test or what it tests, with the line of code, and from where that was called.
func (f *Failure) at(g overlay.Goroutine) string {
	if len(g.Frames) == 0 {
		return ""
	}
	inner := 0
	for inner+1 < len(g.Frames) && !f.ours(g.Frames[inner].At) {
		inner++
	}
	if !f.ours(g.Frames[inner].At) {
		if g.Frames[inner].Function == "os.RemoveAll" { // called by package testing, which has no frames here
			return "at the removal of t.TempDir()"
		}
		inner = 0
	}
	text := "at " + f.place(g.Frames[inner].At)
	if code := source(f.file(g.Frames[inner].At)); code != "" {
		text += ", " + code
	}
	if inner+1 < len(g.Frames) && f.ours(g.Frames[inner+1].At) {
		text += ", called at " + f.place(g.Frames[inner+1].At)
	}
	return text
}

// ours reports whether a place is in the module of the test.
func (f *Failure) ours(at string) bool { return strings.HasPrefix(f.file(at), f.Package.Module+"/") }

// file returns a place with its whole path, also if the test was built with -trimpath.
func (f *Failure) file(at string) string {
	if rest, ok := strings.CutPrefix(at, f.Package.Path+"/"); ok {
		return filepath.Join(f.Package.Dir, rest)
	}
	if rest, ok := strings.CutPrefix(at, f.Package.module+"/"); ok && f.Package.module != "" {
		return filepath.Join(f.Package.Module, rest)
	}
	return at
}

// place returns a place relative to the package, or to the module.
func (f *Failure) place(at string) string {
	at = f.file(at)
	if rel, err := filepath.Rel(f.Package.Dir, at); err == nil && !strings.HasPrefix(rel, "..") {
		return rel
	}
	return f.Package.short(at)
}

// source returns the line of code at a place.
func source(at string) string {
	const most = 60
	i := strings.LastIndexByte(at, ':')
	if i < 0 {
		return ""
	}
	n, _ := strconv.Atoi(at[i+1:])
	text, err := os.ReadFile(at[:i])
	lines := strings.Split(string(text), "\n")
	if err != nil || n < 1 || n > len(lines) {
		return ""
	}
	line, _, _ := strings.Cut(strings.TrimSpace(lines[n-1]), " // ")
	if len(line) > most {
		line = line[:most] + "..."
	}
	return line
}

// File returns the file with the kept schedule, relative to the package.
func (f *Failure) File() string {
	if rel, err := filepath.Rel(f.Package.Dir, f.Kept); err == nil {
		return rel
	}
	return f.Kept
}

// Clock returns what was on the clock when a whole program began, which may be why it fails.
func (f *Failure) Clock() time.Time { return date(f.order()) }
