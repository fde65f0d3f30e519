// Package corpusfile is the file format for a saved failure: a header that says what is violated, the scenario, and the
// lines of the trace around the violation. A file is either a recording, which must go on showing its bug, or a
// regression test, which must pass. Package internal/ziti/campaign/corpus manages the directory of such files.
package corpusfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/wrap"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// The formats of corpus files.
const (
	// Version is the format of recordings. A recording shows a bug that is known, such as one of an old release.
	Version = 1
	// TestVersion is the format of regression tests. A regression test fails for as long as its bug exists.
	TestVersion = 2
)

// Entry is a file of the corpus: a failure with a shrunk scenario. The replay of a recording must violate Property
// again, and that of a regression test must not. The trace is for people.
type Entry struct {
	Name      string // of the file, without directory and extension
	Version   int    // of the format
	Algorithm string // release or variant, as in ziti-2.1.0+B24
	OpenZiti  string // the version that Algorithm has run as, such as v1.2.2; empty if the user has named a model
	Bugs      string // bugs of the algorithm, separated by commas, for people; empty is none
	Seed      string // as in the scenario
	Property  string // the violated property, or Fault
	// Rung is the kind of evidence for the violation: "none" if one event is the whole proof, and empty for a failed
	// assertion.
	Rung   string
	Class  string // causal class, empty if unknown
	Digest uint64
	Found  string // how it was found, one sentence
	Why    string // how the violation comes about
	Plan   *plan.Plan
	Trace  []string // the lines around the violation
	// Notes are the lines that are not part of the format: a title, comments, and the record of the finding's cause and
	// acceptance. They may stand above, in or below the entry, and are written above it.
	Notes []string

	// The rest is only for regression tests, and may be empty.

	// Limits says what the run must keep to, if the checker's properties are not what it has failed. Property then names
	// the limit or the cost that it has exceeded.
	Limits string
	// Difference and Site are only in files of earlier releases. They describe the first step in which the model
	// differed from some recorded run, and name the function that made it.
	Difference []string
	Site       string
}

// IsTest reports whether the entry is a regression test, and not a recording.
func (e *Entry) IsTest() bool { return e.Version == TestVersion }

// Lines of a corpus file that separate its sections. The last one shows that the file is complete.
const (
	corpusMagic = "gyre corpus "
	markPlan    = "-- plan --"
	markTrace   = "-- trace --"
	markDiffers = "-- difference --"
	markEnd     = "-- end --"
)

// New builds a corpus entry (a saved failure) from the outcome of a run, which must not have used Options.Set. bucket
// identifies one of its violations by property, evidence and cause, and howFound says how it was found. New computes
// the causal explanation if the outcome lacks it, and checks that the entry can be parsed back. The caller adds the
// trace.
func New(outcome *play.Outcome, bucket verdict.Bucket, howFound string) (*Entry, error) {
	explained := outcome.Explain(bucket.Property)
	if !slices.Contains(explained.Buckets, bucket) {
		return nil, fmt.Errorf("%s: it does not violate %q (%s)", outcome.Plan.Name, bucket,
			verdict.ListBuckets(outcome.Explain().Buckets))
	}
	p := outcome.Plan.Clone()
	p.Seed, p.Expect = outcome.Seed, nil
	// The settings of a version must not follow the scenario into other versions.
	p.Settings = slices.DeleteFunc(p.Settings, func(s plan.Setting) bool {
		return slices.Contains(model.SettingsOf(outcome.Algorithm.Version), s.Name+"="+s.Value)
	})
	e := &Entry{
		Name: p.Name, Version: Version, Algorithm: bucket.Algorithm, Seed: outcome.Seed.String(), Property: bucket.Property,
		Rung: bucket.Rung, Class: bucket.Class, Digest: outcome.Digest, Found: oneLine(howFound),
		Why: oneLine(explained.Why(bucket.Property)), Plan: p, OpenZiti: outcome.Algorithm.Version,
	}
	if a, err := plan.Algorithm(bucket.Algorithm); err == nil {
		e.Bugs = a.Switches().OfKind(model.KnownBug, model.UpstreamFix).String()
	}
	if e.Found == "" {
		e.Found = "unknown"
	}
	if _, err := Parse(e.Name, e.String()); err != nil {
		return nil, fmt.Errorf("it cannot be written as a corpus file: %w", err)
	}
	return e, nil
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// SavedFor returns the model or the version of OpenZiti that the entry was saved for.
func (e *Entry) SavedFor() (model.Algorithm, error) {
	a, err := plan.Algorithm(e.Algorithm)
	a.Version = e.OpenZiti
	return a, err
}

// Label returns the name of that model or version, as the flag --algorithm takes it.
func (e *Entry) Label() string {
	return model.Algorithm{Name: e.Algorithm, Version: e.OpenZiti}.FullName()
}

// Bucket returns the bucket the entry was saved for.
func (e *Entry) Bucket() verdict.Bucket {
	return verdict.Bucket{Property: e.Property, Rung: e.Rung, Class: e.Class, Algorithm: e.Algorithm}
}

// Size returns the size of the scenario. Of the entries in one bucket the one with the fewest directives, and then the
// shortest text, is best.
func (e *Entry) Size() (directives, bytes int) { return len(e.Plan.Steps), len(e.Plan.String()) }

// FileName returns a name for the entry's file: the algorithm, the property, what, and n if it is not the first file
// with that name.
func (e *Entry) FileName(what string, n int) string {
	words := []string{e.Label(), e.Property}
	what = slug(what)
	if what != "" {
		words = append(words, what)
	}
	if n > 1 {
		words = append(words, fmt.Sprint(n))
	}
	return strings.Join(words, "-") + ".trace"
}

// slug reduces text to lower-case letters and digits joined by dashes, at most 48 bytes, for use in a file name.
func slug(text string) string {
	const longest = 48
	plain := func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= '0' && r <= '9':
			return r
		case r >= 'A' && r <= 'Z':
			return r - 'A' + 'a'
		}
		return ' '
	}
	text = strings.Join(strings.Fields(strings.Map(plain, text)), "-")
	return strings.Trim(text[:min(len(text), longest)], "-")
}

// keyWidth aligns the values of the header.
const keyWidth = 11

// String prints the entry in its one canonical form. Parse reads it back to an equal entry.
func (e *Entry) String() string {
	var b strings.Builder
	for _, note := range e.Notes {
		b.WriteString(note + "\n")
	}
	fmt.Fprintf(&b, "%s%d\n", corpusMagic, e.Version)
	if e.IsTest() {
		fmt.Fprintf(&b, "%-*s%s\n", keyWidth, kindKey, kindTest)
	}
	if e.OpenZiti != "" {
		fmt.Fprintf(&b, "%-*s%s\n", keyWidth, versionKey, strings.TrimPrefix(e.OpenZiti, "v"))
	}
	for _, f := range e.headerFields() {
		lines := wrap.Words(*f.value, textMax-keyWidth)
		if !f.multiline {
			lines = []string{*f.value}
		}
		fmt.Fprintf(&b, "%s\n", strings.TrimRight(fmt.Sprintf("%-*s%s", keyWidth, f.key, lines[0]), " "))
		for _, more := range lines[1:] {
			fmt.Fprintf(&b, "%*s%s\n", keyWidth, "", more)
		}
		// The digest is not a text field; its line follows that of the class.
		if f.key == "class" {
			fmt.Fprintf(&b, "%-*s%016x\n", keyWidth, digestKey, e.Digest)
		}
	}

	fmt.Fprintf(&b, "%s\n%s%s\n", markPlan, strings.TrimRight(e.Plan.String(), "\n")+"\n", markTrace)
	for _, line := range e.Trace {
		b.WriteString(strings.TrimRight(line, " \t\r\n") + "\n")
	}
	if e.IsTest() && len(e.Difference) > 0 {
		b.WriteString(markDiffers + "\n" + strings.Join(e.Difference, "\n") + "\n")
	}
	b.WriteString(markEnd + "\n")
	return b.String()
}

const (
	digestKey  = "digest"
	versionKey = "version"
	kindKey    = "kind"
	kindTest   = "regression test"
)

// field is a key of the header with a text as its value.
type field struct {
	key       string
	value     *string
	required  bool // it may not be empty
	multiline bool // it may take several lines
}

// headerFields returns the text fields of a corpus file's header in file order. The digest is a number, so
// callers handle it separately, after "class".
func (e *Entry) headerFields() []field {
	fields := []field{
		{key: "algorithm", value: &e.Algorithm, required: true},
		{key: "bugs", value: &e.Bugs},
		{key: "seed", value: &e.Seed, required: true},
		{key: "violates", value: &e.Property, required: true},
		{key: "rung", value: &e.Rung, required: e.Property != verdict.Fault && e.Limits == ""},
		{key: "class", value: &e.Class},
		{key: "found", value: &e.Found, required: true, multiline: true},
		{key: "why", value: &e.Why, multiline: true},
	}
	if e.IsTest() {
		fields = append(fields, field{key: "limits", value: &e.Limits, multiline: true}, field{key: "site", value: &e.Site})
	}
	return fields
}

// textMax is how long a line of prose may be.
const textMax = 110

// Replayed is the result of replaying an entry.
type Replayed struct {
	*play.Outcome
	Violated bool           // it violates the entry's property again
	Now      verdict.Bucket // the bucket of the violation now, if there is one
	Why      string         // the text of the verdict
}

// Replay runs the entry's scenario again, with the entry's algorithm unless the options name another, and reports
// whether the saved property is still violated. An error means that the scenario cannot be run.
func (e *Entry) Replay(options play.Options) (*Replayed, error) {
	isRecorded := func(c checker.Check) bool { return c.Name == e.Property }
	if e.isOfOwnCheck() && !slices.ContainsFunc(options.Checks, isRecorded) {
		return nil, fmt.Errorf("the check %s is not built in: run the test that has it (%s)", e.Property, e.Found)
	}
	if unset := options.Algorithm.Release == 0; unset {
		a, err := e.SavedFor()
		if err != nil {
			return nil, err
		}
		options.Algorithm = a
	}
	out, err := play.Run(e.Plan, options)
	if err != nil {
		return nil, err
	}
	explained := out.Explain(e.Property)
	out = explained.Outcome
	result := &Replayed{Outcome: out}
	// Each bucket describes one violation: its property, evidence and cause.
	for _, b := range explained.Buckets {
		if b.Property == e.Property {
			result.Violated, result.Now = true, b
		}
	}
	switch {
	// A Fault is a failed assertion of the simulation.
	case out.Fault != nil && e.Property != verdict.Fault:
		result.Why = "fault: " + oneLine(out.Fault.Text)
	case out.Limit != nil:
		result.Why = out.Limit.Error()
	default:
		result.Why = oneLine(out.Why(e.Property))
	}
	return result, nil
}

// Drift lists how a replay differs from the saved entry in the kind of evidence (rung), the cause (class) and the hash
// of the run (digest), one line each.
func (e *Entry) Drift(r *Replayed) []string {
	var list []string
	add := func(key, was, is string) {
		if was != is {
			list = append(list, fmt.Sprintf("%s was %s, is %s", key, orNone(was), orNone(is)))
		}
	}
	add("rung", e.Rung, r.Now.Rung)
	add("class", e.Class, r.Now.Class)
	add(digestKey, fmt.Sprintf("%016x", e.Digest), fmt.Sprintf("%016x", r.Digest))
	return list
}

func orNone(text string) string {
	if text == "" {
		return "none"
	}
	return text
}

// Accept updates the entry's evidence, class, digest and explanation from a replay. It refuses weaker evidence and
// a run without the violation, because only a person may decide to give up a known failure.
func (e *Entry) Accept(r *Replayed) error {
	switch {
	case !r.Violated:
		return errors.New("it does not violate its property any more")
	case parseRung(r.Now.Rung) < parseRung(e.Rung):
		return fmt.Errorf("the proof is weaker: the evidence is %q, it was %q", orNone(r.Now.Rung), orNone(e.Rung))
	}
	e.Rung, e.Class, e.Digest, e.Why = r.Now.Rung, r.Now.Class, r.Digest, r.Why
	return nil
}

// parseRung returns the rung with a name, or None.
func parseRung(word string) verdict.Rung {
	for r := verdict.Score; r <= verdict.Witness; r++ {
		if r.String() == word {
			return r
		}
	}
	return verdict.None
}

// isOfOwnCheck reports whether the entry records the violation of a user's own check.
func (e *Entry) isOfOwnCheck() bool { return strings.HasPrefix(e.Class+":", verdict.OwnCheck+":") }
