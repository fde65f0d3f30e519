package program

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/harness"
	"gyre/sim"
)

// speakers reads: NODES says REGEXP.
func (p *Plan) speakers(text string) ([]string, error) {
	nodes, pattern, ok := strings.Cut(text, " says ")
	if !ok || strings.TrimSpace(pattern) == "" {
		return nil, errors.New("write expect each c1..c4 says done, or expect some n1..n3 says leader")
	}
	names, err := harness.Names("NODES", strings.TrimSpace(nodes), p.Hosts())
	if err == nil {
		_, err = regexp.Compile(strings.TrimSpace(pattern))
	}
	return names, err
}

// names reports whether the expectation names hosts.
func (e Expectation) names() bool { return e.Kind == each || e.Kind == some }

// pattern returns the regular expression of an expectation.
func (e Expectation) pattern() string {
	if _, text, ok := strings.Cut(e.Text, " says "); ok && e.names() {
		return strings.TrimSpace(text)
	}
	return e.Text
}

// heard notes that a program has printed a matching line, at whatever time.
func (w *world) heard(e Expectation, h *host) {
	if w.voices[e] == nil {
		w.voices[e] = map[string]sim.Time{}
	}
	w.voices[e][h.name] = w.Now()
}

// silent looks for hosts that have never said what they should.
func (w *world) silent(e Expectation) {
	names, _ := w.plan.speakers(e.Text) // checked when it was read
	if e.Kind == some {
		if w.sayers(e, names) == 0 {
			w.violate(e.String(), "", "none of them ever said so")
		}
		return
	}
	for _, h := range w.hosts {
		if _, said := w.voices[e][h.name]; !said && h.home == h && slices.Contains(names, h.name) {
			text := "it never said so"
			if h.last != "" {
				text += "; its last words: " + h.last
			}
			w.violate(e.String(), h.name, text)
		}
	}
}

// sayers counts those of some hosts that have printed a matching line.
func (w *world) sayers(e Expectation, names []string) (n int) {
	for _, name := range names {
		if _, said := w.voices[e][name]; said {
			n++
		}
	}
	return n
}

// earlier says who has said something too early to count.
func (w *world) earlier(e Expectation) string {
	for _, h := range w.hosts {
		if at, said := w.voices[e][h.name]; said {
			kind, names := some, h.home.group.Names
			if w.sayers(e, names) == len(names) {
				kind = each
			}
			return fmt.Sprintf(", but %s did at %s (if that is enough: expect %s %s says %s)", h.name, at, kind,
				harness.Join(names), e.Text)
		}
	}
	return ""
}

// dismiss asks the clients to end that are still busy when the last commands are to judge the servers: what they change
// meanwhile would look like a mistake. Those on which others may call stay.
func (w *world) dismiss() error {
	const patient, quiet = 10 * sim.Second, sim.Second // so long they may take, and so long the servers have then
	tries := func(e Expectation) bool { return e.Kind == succeeds }
	if w.tests > 0 || w.plan.former() || !slices.ContainsFunc(w.plan.Expect, tries) {
		return nil
	}
	w.over = true
	var busy []sim.NodeID
	for _, h := range w.hosts {
		if w.Up(h.id) && h.superfluous() {
			busy = append(busy, h.id)
			h.life.every = 0
			w.Command(h.id, Message{Signal, "15"})
		}
	}
	again := func(g Group) bool { return g.Client && g.Every > 0 } // such a client may have ended a moment ago
	if len(busy) == 0 && !slices.ContainsFunc(w.plan.Groups, again) {
		return nil
	}
	_, err := w.line.Advance(w.Now().Add(patient), func() bool { return w.fine() && slices.ContainsFunc(busy, w.Up) })
	for _, id := range busy {
		if w.Up(id) && err == nil {
			w.Crash(id)
		}
	}
	if err == nil {
		_, err = w.line.Advance(w.Now().Add(quiet), w.fine)
	}
	return err
}

// superfluous reports whether a host runs a client that is of no use to the last commands.
func (h *host) superfluous() bool {
	const ports, datagrams = 1 << 16, 1 << 17
	if !h.group.Client || h.group.Test || h.check != nil || h.home != h {
		return false
	}
	for port, open := range h.life.ports {
		if open && (port&datagrams == 0 || port%ports < firstPort) {
			return false
		}
	}
	return true
}

// firstPort is the first that the system chooses by itself.
const firstPort = 32768
