package program

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/sim"
)

// Expectation is what must hold, besides that no server fails.
type Expectation struct {
	Kind string // see Expectations
	Text string // a regular expression or a command
}

// The kinds of expectations.
const (
	never    = "never"
	says     = "says"
	each     = "each"
	some     = "some"
	rests    = "rests"
	succeeds = "succeeds"
	register = "linearizable"
)

// Expectations lists how expectations are written, and what they mean.
func Expectations() [][2]string {
	return [][2]string{
		{never + " REGEXP", "No program prints a line that matches."},
		{says + " REGEXP", "Some program prints a line that matches, after the last fault has ended."},
		{each + " NODES says REGEXP", "Each of these hosts prints a line that matches, at some time."},
		{some + " NODES says REGEXP", "At least one of these hosts prints a line that matches, at some time."},
		{rests + " REGEXP", "Lines that match come to an end within settle, after the last fault has ended."},
		{agree + " REGEXP", "The first group names a subject. All hosts always say the same of it in the other groups."},
		{one + " REGEXP", "Only one host at a time is in a state that matches. Programs print: state TEXT."},
		{succeeds + " COMMAND", "The command, run in the end, exits with 0. It may take as long as settle."},
		{register, "Some order explains all answers. Clients print call get KEY or call put KEY VALUE, then return."},
	}
}

// Properties returns what a run of the plan can violate, and what each of them means.
func (p *Plan) Properties() [][2]string {
	all := [][2]string{{Failed, "No server ends by itself with an error."}}
	if p.tests() {
		all = append(all, [2]string{passes, "The program that judges the others ends with 0, in time."})
	}
	for _, e := range p.Expect {
		for _, known := range Expectations() {
			if verb, _, _ := strings.Cut(known[0], " "); verb == e.Kind {
				all = append(all, [2]string{e.String(), known[1]})
			}
		}
	}
	return all
}

// matches reports whether the expectation is about the lines that match a regular expression.
func (e Expectation) matches() bool {
	return slices.Contains([]string{never, says, each, some, rests, agree, one}, e.Kind)
}

// Failed is the property that is violated if a server ends by itself with an error.
const Failed = "no server fails"

// violate records the first violation.
func (w *world) violate(property, host, text string, because ...string) {
	if w.o.Violation == nil {
		w.o.Violation = &Violation{Property: property, Host: host, At: w.Now(), Text: text, Because: because}
	}
}

// Effect implements sim.Observer: it watches what the programs print, and how they end.
func (w *world) Effect(s sim.Stamp, e *sim.Effect[Message]) {
	h, text := w.hosts[s.Node-1], e.Msg.Text
	if e.Kind == sim.Send {
		w.acts(h, "")
	}
	if e.Kind != sim.Note {
		return
	}
	switch e.Msg.Kind {
	case Output:
		w.history.printed(h.name, h.life, s.At, text)
		if strings.HasPrefix(text, "panic: ") || strings.HasPrefix(text, "fatal error: ") {
			h.fatal = text
		}
		w.acts(h, text)
		h.says(text)
		h.stack(text)
		if h.group.Test {
			w.tested(h, text)
		}
		if state, ok := strings.CutPrefix(text, "state "); ok {
			w.told(h, state)
		}
		w.assume(h.home.id, text)
		w.printed(h, text)
		w.asserts(h, text) // somebody may want to see them
		if first := begins(text); first.After(w.plan.Date) {
			w.misses(h, "its certificate is not valid yet: write date "+first.AddDate(0, 0, 1).Format(time.DateOnly))
		}
	case Asserts:
		w.asserts(h, text)
	case Missing:
		w.misses(h, e.Msg.String())
	case Exit:
		w.resign(s.Node)
		w.exited(h, text)
	}
}

// misses records what a program did not get.
func (w *world) misses(h *host, what string) {
	what = h.name + ": " + what
	if !slices.Contains(w.o.Missing, what) {
		w.o.Missing = append(w.o.Missing, what)
	}
}

// tooEarly is what crypto/x509 says of a certificate that begins later than now.
var tooEarly = regexp.MustCompile(`current time \S+ is before (\d{4}-\d\d-\d\d)`)

// begins returns the first day of a certificate that a program refuses because it is not valid yet.
func begins(line string) (first time.Time) {
	if day := tooEarly.FindStringSubmatch(line); day != nil {
		first, _ = time.Parse(time.DateOnly, day[1])
	}
	return first
}

// CalledFrom stands between the function in which a program was stuck and the first function of its goroutine. The
// first function is the same in every stack; the other may vary.
const CalledFrom = ", called from "

// why says how a program failed: its panic, or its last words.
func (h *host) why(how string) string {
	switch {
	case h.fatal != "" && h.place != "":
		return h.fatal + ", in " + h.place
	case h.place != "" && h.place != h.from:
		return how + ", in " + h.place + CalledFrom + h.from
	case h.place != "":
		return how + ", in " + h.place
	case h.fatal != "":
		return h.fatal
	case h.last != "":
		return how + ", after it said: " + h.last
	}
	return how
}

// says keeps the last words of a program, and of a command that judges the others some lines before these.
func (h *host) says(line string) {
	const most = 10
	if strings.TrimSpace(line) == "" {
		return
	}
	if h.check != nil && h.last != "" {
		h.before = append(h.before[max(0, len(h.before)-most+1):], h.last)
	}
	h.last = line
}

// printed compares a line with what must or must not be printed.
func (w *world) printed(h *host, line string) {
	for _, e := range w.plan.Expect {
		early := w.Now() < w.quiet && (e.Kind == says || e.Kind == rests)
		if w.match[e] == nil || !w.match[e].MatchString(line) {
			continue
		}
		w.heard(e, h)
		if early {
			continue
		}
		w.said[e] = true
		switch e.Kind {
		case never:
			w.violate(e.String(), h.name, line)
		case agree:
			w.agrees(e, h, line)
		case rests:
			w.rest[e].printed(w.Now(), h.name, line)
		}
	}
}

func (e Expectation) String() string { return strings.TrimSpace("expect " + e.Kind + " " + e.Text) }

// stack looks for the running function of the program itself in the stacks that it prints when it fails, and for the
// first one of that goroutine. Packages of the standard library have no dot in their path.
func (h *host) stack(line string) {
	if strings.HasPrefix(line, "goroutine ") {
		h.running = strings.Contains(line, "[running")
	}
	if !h.running || strings.HasPrefix(line, "created by ") {
		return
	}
	path, rest, _ := strings.Cut(line, ".")
	if end := strings.LastIndex(line, "("); end > 0 && (path == "main" || strings.Contains(rest, "/")) && line[0] != '\t' {
		h.from, _, _ = strings.Cut(line[strings.LastIndex(line[:end], "/")+1:end], ".gowrap") // of a go statement
		h.place = cmp.Or(h.place, h.from)
	}
}

// exited judges the end of a program.
func (w *world) exited(h *host, how string) {
	h.finished = h.asked == 0
	good := how == "exit status 0"
	if h.group.Test {
		w.tests--
	}
	switch {
	case h.group.Test && good:
	case h.group.Test:
		w.violate(passes, h.name, h.why(how))
	case h.check != nil:
		w.said[*h.check] = good
		if !good {
			w.violate(h.check.String(), h.name, h.why(how), h.before...)
		}
	case h.group.Client || good || h.asked > 0 && how == "signal: terminated":
	case h.asked > 1 && h.fatal == "" && strings.HasPrefix(how, "exit status"): // many give up at the second signal
	case h.group.Every > 0 && h.fatal == "" && strings.HasPrefix(how, "exit status"):
		h.gaveUp = h.why(how)
	default:
		w.violate(Failed, h.name, h.why(how))
	}
}

// judge checks what must hold in the end.
func (w *world) judge() error {
	if w.tests > 0 && w.fine() {
		w.violate(passes, "", "it has not ended within "+w.plan.Settle.String())
	}
	for _, h := range w.hosts {
		if h.gaveUp != "" {
			w.violate(Failed, h.name, h.gaveUp)
		}
	}
	for _, e := range w.plan.Expect {
		if e.Kind == rests {
			if err := w.rests(e); err != nil {
				return err
			}
		}
	}
	if err := w.dismiss(); err != nil {
		return err
	}
	for i, e := range w.plan.Expect {
		if !w.fine() {
			return nil
		}
		switch {
		case e.Kind == says && !w.said[e]:
			w.violate(e.String(), "", "no program said so after the last fault"+w.earlier(e))
			w.o.early = len(w.voices[e]) > 0
		case e.names():
			w.silent(e)
		case e.Kind == register:
			w.explains(e)
		case e.Kind == succeeds:
			id := w.add(&host{name: fmt.Sprint("check", i+1), check: &e, group: Group{Command: e.Text, Client: true}})
			w.Start(id)
			done := func() bool { return w.fine() && !w.said[e] }
			if _, err := w.line.Advance(w.Now().Add(w.plan.Settle), done); err != nil {
				return err
			}
			if !w.said[e] {
				w.violate(e.String(), w.hosts[id-1].name, "it has not ended within "+w.plan.Settle.String())
			}
		}
	}
	return nil
}
