package message

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/zitibase/facts"
	"gyre/scenarios"
)

// TestEveryMessageHasCausesAndAdvice: every message has causes with advice, several causes say what tells them apart, and scenarios exist.
func TestEveryMessageHasCausesAndAdvice(t *testing.T) {
	for _, m := range table {
		if len(m.Causes) == 0 {
			t.Errorf("%q has no meaning", m.Text)
		}
		for _, c := range m.Causes {
			if c.Why == "" || c.Until == "" || len(m.Causes) > 1 && c.If == "" {
				t.Errorf("%q: %+v", m.Text, c)
			}
			for _, text := range slices.Concat(c.Shown, c.Follows) {
				if !slices.Contains(texts, text) {
					t.Errorf("%q: there is no message %q", m.Text, text)
				}
			}
			for _, id := range c.Facts {
				if facts.Of(id).In == "" {
					t.Errorf("%q: there is no fact %s", m.Text, id)
				}
			}
			if _, inManual := scenarios.AtPath(c.Scenario); inManual || c.Scenario == "" {
				continue
			}
			if found, _ := filepath.Glob("../../../../scenarios/*/" + c.Scenario + ".txt"); found == nil {
				t.Errorf("%q: there is no scenario %s", m.Text, c.Scenario)
			}
		}
	}
}

// TestNoMessageShadowsMoreSpecificOne: no row hides another one that is more telling.
func TestNoMessageShadowsMoreSpecificOne(t *testing.T) {
	for key, m := range keys {
		line := []byte("ziti-router.service: " + key)
		if found, _ := Find(line, true); found != m {
			t.Errorf("%q is taken for %q", key, found.Text)
		}
	}
}

// TestLogNarrowsDownCauses: the rest of the log decides which cause it is, where it can.
func TestLogNarrowsDownCauses(t *testing.T) {
	for _, c := range []struct {
		text, version string
		log           map[string]Said
		want          []string
	}{
		{"invalid session", "", nil, []string{"The session has ended", "A controller has lost", "There are several"}},
		{"invalid session", "v2.0.2", nil, []string{"The session has ended", "A controller has lost", "There are several"}},
		{"invalid session", "v2.0.3", nil, []string{"The session has ended", "There are several"}},
		{"invalid session", "v2.0.99", nil, []string{"The session has ended", "A controller has lost", "There are several"}},
		{"[UNAUTHORIZED/", "", nil, []string{"The program did not reach", "The login of the program has ended, and it logs in", "The login"}},
		{"[UNAUTHORIZED/", "", map[string]Said{"CONTROLLER_UNAVAILABLE": {Times: 1}}, []string{"The program did not reach"}},
		{"[UNAUTHORIZED/", "", map[string]Said{"[UNAUTHORIZED/": {Times: 9, For: 9 * time.Minute}},
			[]string{"The login of the program has ended, and it does not"}},
		{"status=9/KILL", "", map[string]Said{"Killed process": {Times: 1}}, []string{"Routers that host UDP", "The machine or the container"}},
	} {
		have := Of(c.text).Explain(Evidence{
			Versions: Versions{Controller: c.version}, Occurrences: func(text string) Said { return c.log[text] },
		}).Causes
		if !slices.EqualFunc(have, c.want, func(c Cause, begin string) bool { return strings.HasPrefix(c.Why, begin) }) {
			t.Errorf("%q of %q beside %v: %+v", c.text, c.version, c.log, have)
		}
	}
}
