package message

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/zitibase/facts"
)

// Cause is one thing that a message can mean.
type Cause struct {
	Why      string
	Until    string // the workaround until it is fixed
	Scenario string // shows it
	Impact   Impact

	// Certain is set if Why says no more than the condition under which the code writes the message. Only such a cause,
	// and only if the message has no other, is stated as a fact.
	Certain bool

	// Facts are the bugs behind the cause, in internal/zitibase/facts. The cause needs one of them in each program that
	// they name, so a log can rule it out by its date or its versions.
	Facts   []string
	In      Program // for bugs of OpenZiti itself: whether the controller or the router must have them
	Partial bool    // Facts are only some of the ways in which it comes about, so they rule nothing out

	// Bug names the bug of the catalogue behind the cause, as in B46, if Facts has a wider row in its place.
	Bug string

	// Suspect names the weakness of the newest version behind the cause, as in S19, if Facts cannot, because it is not
	// known which older versions have it.
	Suspect string

	If    string   // what distinguishes it from the other causes
	Shown []string // texts of other messages that confirm it
	Again bool     // frequent repetition of the message confirms it

	// Follows has the texts of the messages that can explain this cause, if its Impact is not Consequence.
	Follows []string
}

// Impact says what else in a log a cause can explain.
type Impact uint8

// Impacts.
const (
	OnHosting   Impact = iota // it can keep a terminator from being created
	OnRouter                  // it can also take a router offline
	OnCalls                   // it concerns calls only: no service lacks a terminator because of it
	Unrelated                 // it explains nothing else
	Consequence               // it has a cause of its own, which another message may give
)

// Program is a program or SDK whose version a log can show.
type Program string

// Programs. The SDKs have their names in package facts.
const (
	Controller Program = "controller"
	Router     Program = "router"
	CSDK       Program = "ziti-sdk-c"
	GoSDK      Program = "sdk-golang"
)

// Versions has the versions of the programs, as far as a log shows them.
type Versions map[Program]string

// released returns the version of the program that a fact is about, if it is a release whose code was read. in says
// which program that is for a fact about OpenZiti itself.
func (v Versions) released(f *facts.Fact, in Program) (version string, ok bool) {
	if f.In != "ziti" {
		in = Program(f.In)
	}
	_, is := facts.Known(f.In, v[in])
	return v[in], is == facts.Released && !f.Unknown
}

// Said records how often a message occurs in a log, and the time from its first to its last occurrence.
type Said struct {
	Times uint64
	For   time.Duration
}

// When a message comes again and again.
const (
	repeatMin  = 3
	repeatSpan = time.Minute
)

// Evidence is what a log shows besides one message.
type Evidence struct {
	Last        time.Time // when the message last occurred; zero if the log has no dates
	Versions    Versions
	Occurrences func(text string) Said // of any message, at about the same time
}

// Explanation is what a message means in one log.
type Explanation struct {
	Causes   []Cause // that the log leaves, the likely one first; never empty
	Basis    Basis
	RuledOut []string // the causes that the log's date or versions exclude, each with the reason
}

// Basis says how far the causes of an Explanation can be relied on.
type Basis uint8

// Bases.
const (
	Possible  Basis = iota // they are known, and there may be others
	Indicated              // other messages, or the repetition of this one, point to them
	Certain                // there is one, and the sources show no other
	Excluded               // the log rules out every known cause
	Doubted                // an error that Gyre does not know could explain the message, so the known causes are a guess
)

// unknownCause stands in when a log rules out every known cause.
var unknownCause = Cause{
	Impact: Unrelated,
	Why:    "Its cause is not known.",
	Until:  "search OpenZiti's issues for the message.",
}

// Explain returns the causes of the message that the rest of the log leaves. It first drops those that the date or a
// version rules out. If the log confirms some of the others, it returns only these.
func (m *Message) Explain(log Evidence) Explanation {
	var result Explanation
	var confirmed []Cause
	for _, cause := range m.Causes {
		if reason := cause.whyRuledOut(log); reason != "" {
			result.RuledOut = append(result.RuledOut, reason)
			continue
		}
		result.Causes = append(result.Causes, cause)
		if cause.confirmed(m.Text, log) {
			confirmed = append(confirmed, cause)
		}
	}
	switch {
	case len(result.Causes) == 0:
		result.Causes, result.Basis = []Cause{unknownCause}, Excluded
	case len(m.Causes) == 1 && m.Causes[0].Certain:
		result.Basis = Certain
	case len(confirmed) > 0:
		result.Causes, result.Basis = confirmed, Indicated
	}
	return result
}

// Doubt replaces the causes by the statement that the cause is not known, because an unknown error could explain the
// message. A cause that is certain stays, since it says no more than the message does.
func (e *Explanation) Doubt() {
	if e.Basis != Certain {
		*e = Explanation{Basis: Doubted, Causes: []Cause{{
			Impact: Unrelated, Why: unknownCause.Why,
			Until: "search OpenZiti's issues for the unknown error. --all lists the known causes of this message.",
		}}}
	}
}

// confirmed reports whether the log has another message that points to the cause, or repeats the message with this
// text as the cause would.
func (c *Cause) confirmed(text string, log Evidence) bool {
	said := log.Occurrences(text)
	repeats := c.Again && said.Times >= repeatMin && said.For >= repeatSpan
	return repeats || slices.ContainsFunc(c.Shown, func(other string) bool { return log.Occurrences(other).Times > 0 })
}

// whyRuledOut says why the log cannot have this cause, or returns "" if it can. A cause needs one of its bugs (c.Facts)
// in each program that they belong to, so it is ruled out if some program has none of them.
func (c *Cause) whyRuledOut(log Evidence) string {
	if c.Partial {
		return ""
	}
	reasons, possible := map[string][]string{}, map[string]bool{} // by program
	for _, id := range c.Facts {
		f := facts.Of(id)
		if reason := whyAbsent(&f, c.In, log); reason != "" {
			reasons[f.In] = append(reasons[f.In], reason)
		} else {
			possible[f.In] = true
		}
	}
	for _, id := range c.Facts {
		if program := facts.Of(id).In; !possible[program] {
			return strings.Join(reasons[program], ", nor ")
		}
	}
	return ""
}

// whyAbsent says why the programs of a log cannot have a bug, or returns "" if they can.
func whyAbsent(f *facts.Fact, in Program, log Evidence) string {
	name := f.Issue
	if name == "none" {
		name = f.ID
	}
	if version, ok := log.Versions.released(f, in); ok && !f.Has(version) {
		return fmt.Sprintf("%s, which %s does not have", name, version)
	}
	if !log.Last.IsZero() && log.Last.Format(time.DateOnly) < f.Introduced { // such dates compare as strings
		return fmt.Sprintf("%s, which came on %s, after this log", name, f.Introduced)
	}
	return ""
}

// Versions describes which versions have the bugs behind the cause (c.Facts), and which have the fix. It returns "" if
// the cause does not depend on the version.
func (c *Cause) Versions() string {
	if c.Suspect != "" {
		return "not known, except that the newest has it."
	}
	var all []string
	for _, id := range c.Facts {
		f := facts.Of(id)
		text := f.Versions()
		switch {
		// Label the versions with the bug's issue if there are several bugs, or else with the program unless it is
		// ziti.
		case len(c.Facts) > 1 && f.Issue != "none":
			text = f.Issue + ": " + text
		case f.In != "ziti":
			text = f.In + ": " + text
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

// bugName matches the facts that gyre list bugs shows under their id.
var bugName = regexp.MustCompile(`^[BS]\d\d$`)

// Bugs returns the names of the known bugs and suspects behind the cause, such as B39 or S09.
func (c *Cause) Bugs() (names []string) {
	for _, id := range append(slices.Clip(c.Facts), c.Bug, c.Suspect) {
		if bugName.MatchString(id) {
			names = append(names, id)
		}
	}
	return names
}

// MayHave reports whether one of the causes has one of the impacts.
func (e *Explanation) MayHave(impacts ...Impact) bool {
	return slices.ContainsFunc(e.Causes, func(c Cause) bool { return slices.Contains(impacts, c.Impact) })
}

// MayFollow reports whether the message with this key can explain one of the causes.
func (e *Explanation) MayFollow(key string) bool {
	isKey := func(text string) bool { return strings.HasPrefix(key, text) }
	return slices.ContainsFunc(e.Causes, func(c Cause) bool {
		return c.Impact == Consequence || slices.ContainsFunc(c.Follows, isKey)
	})
}

// Calls reports whether the message can only be about calls. Then it says nothing of terminators.
func (m *Message) Calls() bool {
	return !slices.ContainsFunc(m.Causes, func(c Cause) bool { return c.Impact != OnCalls })
}
