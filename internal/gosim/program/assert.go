package program

import (
	"debug/buildinfo"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
)

// Programs may have assertions of their own: those of Antithesis' SDK. It writes a line for each that was true or false
// for the first time to the file that a variable names. A line looks like this, with more fields:
//
//	{"antithesis_assert": {"hit": true, "condition": false, "display_type": "Always", "message": "terms only grow"}}

const (
	sdk         = "github.com/antithesishq/antithesis-sdk-go"
	assertsTo   = "ANTITHESIS_SDK_LOCAL_OUTPUT=/proc/gyre/assertions" // see gyreAssertsAt in package syscall
	assertsFrom = 99                                                  // the descriptor with which a program starts
	ofTheSDK    = "Go application under test compiled with CGO enabled"
)

// Assertion is what one of the programs' own assertions has come to.
type Assertion struct {
	Kind    string // Always, AlwaysOrUnreachable, Unreachable, Sometimes or Reachable
	Message string
	Place   string // its file and line
	Met     bool   // it was reached, and was true once
}

func (a Assertion) String() string { return a.Kind + ": " + a.Message }

// wanted reports whether some run must reach the assertion.
func (a Assertion) wanted() bool {
	return slices.Contains([]string{"Always", "Sometimes", "Reachable"}, a.Kind)
}

// meet adds an assertion to a list, or what is new about it.
func meet(all []Assertion, a Assertion) []Assertion {
	i := slices.IndexFunc(all, func(b Assertion) bool { return a.Kind == b.Kind && a.Message == b.Message })
	if i < 0 {
		return append(all, a)
	}
	all[i].Met = all[i].Met || a.Met
	return all
}

// asserted is a line of the SDK.
type asserted struct {
	Assert *struct {
		Hit, Condition bool
		Kind           string `json:"display_type"`
		Message        string
		Details        json.RawMessage
		Location       struct {
			File, Function string
			Line           int `json:"begin_line"`
		}
	} `json:"antithesis_assert"`
	Setup *struct{ Status string } `json:"antithesis_setup"`
}

// readAssert reads a line. It returns nil if the line is about something else, or about the SDK itself.
func readAssert(line string) *asserted {
	var a asserted
	if !strings.HasPrefix(line, `{"antithesis_`) || json.Unmarshal([]byte(line), &a) != nil ||
		a.Assert == nil && a.Setup == nil || a.Assert != nil && a.Assert.Message == ofTheSDK {
		return nil
	}
	return &a
}

// place is where the assertion is, as people call it.
func (a *asserted) place() string {
	at := a.Assert.Location
	if at.File == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d", path.Join(path.Base(path.Dir(at.File)), path.Base(at.File)), at.Line)
}

// wrong reports whether the assertion has failed. Some are only listed, and not reached yet.
func (a *asserted) wrong() bool {
	switch a.Assert.Kind {
	case "Always", "AlwaysOrUnreachable":
		return a.Assert.Hit && !a.Assert.Condition
	case "Unreachable":
		return a.Assert.Hit
	}
	return false
}

// String says what a program has asserted.
func (a *asserted) String() string {
	if a.Assert == nil {
		return "asserts that all is set up"
	}
	return fmt.Sprintf("asserts %s: %s: %t %s", a.Assert.Kind, a.Assert.Message, a.Assert.Condition, a.Assert.Details)
}

// known keeps an assertion that is only listed. It reports whether the line says more than that.
func (w *world) known(line string) bool {
	a := readAssert(line)
	if a != nil && a.Assert != nil && !a.Assert.Hit {
		w.o.Asserts = meet(w.o.Asserts, Assertion{a.Assert.Kind, a.Assert.Message, a.place(), false})
	}
	return a != nil && (a.Assert == nil || a.Assert.Hit)
}

// asserts judges a line of the SDK.
func (w *world) asserts(h *host, line string) {
	a := readAssert(line)
	switch {
	case a == nil:
		return
	case a.Assert == nil:
		w.o.Ready = min(w.o.Ready, w.Now())
		return
	}
	it := Assertion{a.Assert.Kind, a.Assert.Message, a.place(), a.Assert.Hit && a.Assert.Condition}
	w.o.Asserts = meet(w.o.Asserts, it)
	if !a.wrong() {
		return
	}
	what := "it is false"
	if it.Kind == "Unreachable" {
		what = "it was reached"
	}
	if it.Place != "" {
		what += " at " + it.Place
	}
	if d := string(a.Assert.Details); d != "" && d != "null" && d != "{}" {
		what += ": " + d
	}
	w.violate(it.String(), h.name, what)
}

// carries reports whether a program was built with the SDK, and whether its assertions are switched off.
func carries(program string) (yes, off bool) {
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		return false, false
	}
	for _, d := range info.Deps {
		if d.Path != sdk {
			continue
		}
		if d.Replace != nil {
			d = d.Replace
		}
		yes, off = true, strings.Contains(d.Path+d.Version, "default-no-op")
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" && strings.Contains(s.Value, "enable_antithesis_sdk") {
			off = false
		}
	}
	return yes, off
}

// Unmet returns the assertions that no plan has met, though some should: those that the runs tell of, and those in the
// sources of the programs.
func (s *Search) Unmet() []Assertion {
	all := slices.Clone(s.Asserts)
	if s.Base.sdk && s.Base.muted == "" {
		for _, name := range s.Base.programs() {
			for _, a := range lurking(s.Base.program(name)) {
				all = meet(all, a)
			}
		}
	}
	return slices.DeleteFunc(all, func(a Assertion) bool { return a.Met || !a.wanted() })
}
