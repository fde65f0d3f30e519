package finding

import (
	"cmp"
	"slices"
	"strings"
)

// A Cause identifies a finding. It has no seed, time, line number, module path or directory, so that it survives edits
// of other code and the move of a package. Each subject fills in the fields that apply to it.
type Cause struct {
	Notation Notation `json:"notation,omitempty"`
	Kind     string   `json:"kind"`              // the kind of failure of a Go test, or the property that is violated
	Places   []Place  `json:"places,omitempty"`  // where it happens; a data race has two places
	Message  string   `json:"message,omitempty"` // see SetMessage
	Class    string   `json:"class,omitempty"`   // the anomaly, if the property can be violated in several ways
	Needs    []string `json:"needs,omitempty"`   // the kinds of faults without which it does not occur, sorted
	// Unshrunk means that Needs is not known, because the failure has not been shrunk. Needs is then nil.
	Unshrunk bool `json:"unshrunk,omitempty"`
	// FirstID is the ID of a finding that was reported before it was shrunk. Only the cause in a saved file has it, and
	// it is no part of the text. See Ledger.
	FirstID string `json:"id,omitempty"`

	// Variant tells a failure of a Go test from an accepted one that has the same symptom, but is decided in other
	// functions. It names the functions of this failure, and is empty unless there has been such an acceptance.
	Variant string `json:"variant,omitempty"`
	// DecidedIn has the functions to which an acceptance is limited. Only the cause in a saved file has it, and it is no
	// part of the text.
	DecidedIn []string `json:"decidedIn,omitempty"`
	// Window has the text of the lines of those functions between which another goroutine must not run, if they are
	// known. It shows where the bug is once it has moved, and is no part of the text either.
	Window []string `json:"window,omitempty"`
	// Former is the cause that an earlier release gave to the same failure, or nil if that is no other.
	Former *Cause `json:"-"`
	// Unmasked is Message with its credentials, or empty if that is no other. It only serves to recognize the files of
	// earlier releases, and must be neither shown nor hashed.
	Unmasked string `json:"-"`
	// withVariables is like Unmasked, but has only the credentials that are secrets of the environment.
	withVariables string
	// isSavedUnmasked means that the cause was read from a file that has Unmasked.
	isSavedUnmasked bool

	// legacy is the symptom of a cause that was read from a file of an earlier release, which has only its text.
	legacy string
	// moved is that text with the import paths of today, if a package that it names has moved. See WithPlacesMoved.
	moved string
}

// A Place is a line of source code, and the way in which a goroutine got there.
type Place struct {
	Function string   `json:"function"`          // with the name of its package, as in cache.(*Cache).Close
	Code     string   `json:"code,omitempty"`    // the text of the line
	Callers  []string `json:"callers,omitempty"` // the calling functions in the module under test, innermost first

	// Legacy is Function with the import path of its package, as earlier releases wrote it. It is no part of the cause.
	Legacy string `json:"-"`
}

// A Notation says how the text of a cause states its needs. The IDs of findings are hashes of that text, so a subject
// never changes its notation.
type Notation string

// The notations.
const (
	Plain    Notation = ""         // the cause has no needs
	OfTest   Notation = "test"     // "... (needs a delay)"
	OfFaults Notation = "programs" // "... [faults: crash, cut]"
	OfChecks Notation = "simtest"  // "... (needs: crash, network)"
	OfCalls  Notation = "calls"    // "... [methods: Get, Set]"
)

// NeedsDelay is the need of a Go test's timing assumption.
const NeedsDelay = "delay"

// IsZero reports whether c identifies nothing, like the cause of a file that was written by hand.
func (c Cause) IsZero() bool { return c.Kind == "" && c.legacy == "" }

// Symptom returns the text of what can be seen in any run with this cause, which is all but its needs.
func (c Cause) Symptom() string {
	if c.legacy != "" {
		return c.legacy
	}
	text, separator := c.Kind, " in "
	for _, p := range c.Places {
		text += separator + p.String()
		separator = " and "
	}
	if c.Message != "" {
		text += ": " + c.Message
	}
	if c.Class != "" {
		text += " (" + c.Class + ")"
	}
	return oneLine(text)
}

// String returns the place as a cause names it.
func (p Place) String() string {
	text := p.Function
	if len(p.Callers) > 0 {
		text += " (called from " + strings.Join(p.Callers, ", ") + ")"
	}
	if p.Code != "" {
		text += ": " + p.Code
	}
	return text
}

// String returns the text of the cause, which reports show. Two causes are the same if their texts are.
func (c Cause) String() string {
	if c.IsZero() {
		return ""
	}
	if c.Variant != "" {
		return c.Symptom() + " (decided in " + oneLine(c.Variant) + ")" + c.needsText()
	}
	return c.Symptom() + c.needsText()
}

// ID returns the ID of the finding that has this cause, unless a file gives that another one.
func (c Cause) ID() string { return ID(c.String()) }

// needsText returns the end of the text of c, which follows its symptom.
func (c Cause) needsText() string {
	needs := strings.Join(c.Needs, ", ")
	switch {
	case c.Unshrunk:
		return " [not shrunk]"
	case c.Notation == OfTest && needs != "":
		return " (needs a " + needs + ")"
	case c.Notation == OfFaults && needs != "":
		return " [faults: " + needs + "]"
	case c.Notation == OfFaults:
		return " [no faults]"
	case c.Notation == OfCalls && needs != "":
		return " [methods: " + needs + "]"
	case c.Notation == OfChecks:
		return " (needs: " + cmp.Or(needs, "no fault") + ")"
	}
	return ""
}

// Covers reports whether a file that records the cause c is about a failure with the cause other. For a cause of this
// release that means that they are the same. That of an earlier release says less, and so may cover several.
func (c Cause) Covers(other Cause) bool {
	return c.SameSymptom(other) && c.Unshrunk == other.Unshrunk && slices.Equal(c.Needs, other.Needs) &&
		c.Variant == other.Variant
}

// SameSymptom is like Covers, but ignores what the causes need and where they are decided.
func (c Cause) SameSymptom(other Cause) bool {
	c = c.asSaved()
	if other.Former != nil && c.SameSymptom(*other.Former) || slices.ContainsFunc(other.earlierForms(), c.SameSymptom) {
		return true
	}
	if c.IsLegacy() && !other.IsLegacy() {
		return other.hasLegacySymptom(cmp.Or(c.moved, c.legacy))
	}
	return !c.IsZero() && c.Symptom() == other.Symptom()
}

// IsKind reports whether c is a failure of the given kind, or a violation of the property with that name.
func (c Cause) IsKind(kind string) bool {
	if c.legacy == "" {
		return c.Kind == kind
	}
	rest, ok := strings.CutPrefix(c.legacy, oneLine(kind))
	return ok && (rest == "" || strings.HasPrefix(rest, ":") || strings.HasPrefix(rest, " in "))
}

// Detail returns what the text of c says besides its kind, for reports that have a column for each. The caller names
// the kind, because a cause of an earlier release does not know it. See IsKind.
func (c Cause) Detail(kind string) string {
	return strings.TrimLeft(strings.TrimPrefix(c.String(), oneLine(kind)), ": ")
}
