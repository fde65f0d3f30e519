package corpusfile

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/plan"
)

// traceMax bounds the lines of trace in a corpus file.
const traceMax = 1000

// StaleError says that a corpus file is good but its scenario is no longer valid, because the language or its limits
// have changed.
type StaleError struct {
	Err     error  // what is wrong with the scenario, with file and line
	Entry   *Entry // its scenario ends before the first line that is not valid; it is nil if the header is not valid
	Applied int    // directives before that line
	Of      int    // directives in all
}

func (e *StaleError) Error() string { return e.Err.Error() }

func (e *StaleError) Unwrap() error { return e.Err }

// Parse reads a corpus file. name is the file's name, in which the extension .trace may be left out. It names the entry
// and appears in error messages. If the scenario is no longer valid, the error is a *StaleError.
func Parse(name, text string) (*Entry, error) {
	if !strings.Contains(name, ".") {
		name += ".trace"
	}
	r := &entryReader{file: name, entry: &Entry{Name: plan.NameOf(name)}}
	switch {
	case strings.TrimSpace(text) == "":
		return nil, fmt.Errorf("%s: it is empty: nothing was written, or it was cut short (delete it, or restore it from "+
			"where it came)", name)
	case len(text) > plan.TextMax:
		return nil, fmt.Errorf("%s: %d bytes are too many (at most %d)", name, len(text), plan.TextMax)
	case strings.IndexByte(text, 0) >= 0 || !utf8.ValidString(text):
		return nil, fmt.Errorf("%s: it is no text: a corpus file is UTF-8 (delete it, or restore it from where it came)",
			name)
	}
	r.splitLines(strings.TrimPrefix(text, "\ufeff"))
	for _, part := range []func() error{
		r.readMagic, r.checkEndMarker, r.readHeader, r.readScenario, r.readTrace, r.validateHeader,
	} {
		if err := part(); err != nil {
			return nil, err
		}
	}
	return r.entry, nil
}

// Is reports whether a text is a corpus file, and not a scenario for instance.
func Is(text string) bool {
	text = strings.TrimLeft(text, "\ufeff> \t\r\n")
	return strings.HasPrefix(text, corpusMagic) || slices.ContainsFunc(strings.Split(text, "\n"), isMagicLine)
}

// prefixChars are the characters that mail and chat programs put before each line.
const prefixChars = " \t>"

// isMagicLine reports whether a line is one with which an entry begins, as opposed to a title that mentions it.
func isMagicLine(line string) bool {
	version, ok := strings.CutPrefix(strings.Trim(line, prefixChars+"\r"), corpusMagic)
	_, err := strconv.Atoi(version)
	return ok && err == nil
}

// addNotes keeps lines as notes of the entry, except for empty ones and the fences of Markdown.
func (r *entryReader) addNotes(lines ...string) {
	for _, line := range lines {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "```") {
			r.entry.Notes = append(r.entry.Notes, line)
		}
	}
}

// readNotesInHeader moves past the comments, empty lines and lines of the record that come next.
func (r *entryReader) readNotesInHeader() {
	for ; r.next < len(r.lines); r.next++ {
		line := r.lines[r.next]
		isRecord := strings.HasPrefix(line, "cause:") || strings.HasPrefix(line, "accepted:")
		if line != "" && line[0] != '#' && !isRecord {
			return
		}
		r.addNotes(line)
	}
}

type entryReader struct {
	file      string
	lines     []string
	firstLine int // index of the line with which the entry begins
	next      int // index of the line to read
	entry     *Entry
}

// splitLines splits the file into r.lines, finds the entry's first line, and undoes what editors, mail and chat
// programs add: empty lines at the end, trailing white space, and a prefix of spaces or > that quotes every line.
func (r *entryReader) splitLines(text string) {
	r.lines = strings.Split(strings.TrimRight(text, prefixChars+"\r\n"), "\n")
	r.firstLine = findEntryStart(r.lines)

	// Whoever copies a quoted text often misses the prefix of its first line. So strip that line on its own, and take the
	// common prefix from the second.
	r.lines[r.firstLine] = strings.TrimLeft(r.lines[r.firstLine], prefixChars)
	prefix := ""
	if r.firstLine+1 < len(r.lines) {
		second := r.lines[r.firstLine+1]
		prefix = strings.TrimSuffix(second, strings.TrimLeft(second, prefixChars))
	}
	quotedEmptyLine := strings.TrimRight(prefix, " \t")
	for i, line := range r.lines {
		line = strings.TrimRight(line, " \t\r")
		if line == quotedEmptyLine {
			line = ""
		}
		r.lines[i] = strings.TrimPrefix(line, prefix)
	}
}

// findEntryStart returns the index of the line "gyre corpus N", which other text may precede. If there is none, it
// returns that of the first line that is not empty, for readMagic to report the error there.
func findEntryStart(lines []string) int {
	if i := slices.IndexFunc(lines, isMagicLine); i >= 0 {
		return i
	}
	return max(0, slices.IndexFunc(lines, func(line string) bool { return strings.TrimSpace(line) != "" }))
}

// errorf returns an error at a line, counted from 0.
func (r *entryReader) errorf(line int, format string, args ...any) error {
	return fmt.Errorf("%s:%d: %s", r.file, line+1, fmt.Sprintf(format, args...))
}

// readMagic checks that the first line is "gyre corpus N" with a format version that this code can read.
func (r *entryReader) readMagic() error {
	rest, ok := strings.CutPrefix(r.lines[r.firstLine], corpusMagic)
	version, err := strconv.Atoi(rest)
	switch {
	case !ok || err != nil || version < 1:
		return r.errorf(r.firstLine, "it is no corpus file: the first line of one is %s%d", corpusMagic, Version)
	case version > TestVersion:
		return r.errorf(r.firstLine,
			"it has format %d, which is newer than this gyre, which reads up to %d: use a newer gyre",
			version, TestVersion)
	}
	r.entry.Version, r.next = version, r.firstLine+1
	// Keep any text that precedes the entry as its notes.
	r.addNotes(r.lines[:r.firstLine]...)
	return nil
}

// checkEndMarker detects a truncated file by its missing end marker. Otherwise it removes the marker, and takes
// what follows it for notes.
func (r *entryReader) checkEndMarker() error {
	last := len(r.lines) - 1
	end := slices.Index(r.lines[r.firstLine:], markEnd)
	if end < 0 {
		return r.errorf(last, "it is cut short: the last line must be %s (delete it, or restore it from where it came)",
			markEnd)
	}
	end += r.firstLine
	if second := slices.IndexFunc(r.lines[end:], isMagicLine); second >= 0 {
		return r.errorf(end+second, "a second entry begins here: put it into a file of its own")
	}
	r.addNotes(r.lines[end+1:]...)
	r.lines = r.lines[:end]
	return nil
}

// readHeader reads the key-value lines, which must come in the order of headerFields with the digest after class,
// and checks that no required value is empty.
func (r *entryReader) readHeader() error {
	if err := r.readKind(); err != nil {
		return err
	}
	if err := r.readVersion(); err != nil {
		return err
	}
	lastLine := map[string]int{} // of each field
	for _, f := range r.entry.headerFields() {
		if err := r.readField(f.key, f.value, f.multiline); err != nil {
			return err
		}
		lastLine[f.key] = r.next - 1
		if f.key == "class" { // the digest is a number, and so not among the text fields
			if err := r.readDigest(); err != nil {
				return err
			}
		}
	}
	// Which fields are required depends on the values of others.
	for _, f := range r.entry.headerFields() {
		if f.required && *f.value == "" {
			return r.errorf(lastLine[f.key], "%s: it is empty", f.key)
		}
	}
	return nil
}

// readKind reads the line with which a regression test says that it is one.
func (r *entryReader) readKind() error {
	if !r.entry.IsTest() {
		return nil
	}
	const multiline = false
	kind := ""
	err := r.readField(kindKey, &kind, multiline)
	if err == nil && kind != kindTest {
		err = r.errorf(r.next-1, "kind: it is %q, want %q", kind, kindTest)
	}
	r.firstLine++ // The other fields are one line further down than in a recording.
	return err
}

// readVersion reads the line that names a version of OpenZiti, if the file has one.
func (r *entryReader) readVersion() error {
	r.readNotesInHeader()
	if r.next == len(r.lines) || !strings.HasPrefix(r.lines[r.next], versionKey) {
		return nil
	}
	const multiline = false
	version := ""
	if err := r.readField(versionKey, &version, multiline); err != nil {
		return err
	}
	a, _, ok := model.ForVersion(version)
	if !ok {
		return r.errorf(r.next-1, "version: %q is no version of OpenZiti (write it as in 1.2.2)", version)
	}
	r.entry.OpenZiti = a.Version
	r.firstLine++ // The other fields are one line further down.
	return nil
}

// readDigest reads the line with the hash of the recorded run, which has 16 hexadecimal digits.
func (r *entryReader) readDigest() error {
	const multiline = false
	digits := ""
	if err := r.readField(digestKey, &digits, multiline); err != nil {
		return err
	}
	digest, err := strconv.ParseUint(digits, 16, 64)
	if err != nil || len(digits) != 16 {
		return r.errorf(r.next-1, "digest: bad digest %q: it has 16 hexadecimal digits", digits)
	}
	r.entry.Digest = digest
	return nil
}

// readField reads the next line, which must begin with key, into value. If multiline is set, indented lines that follow
// continue the value.
func (r *entryReader) readField(key string, value *string, multiline bool) error {
	r.readNotesInHeader()
	line := ""
	if r.next < len(r.lines) {
		line = r.lines[r.next]
	}
	foundKey, rest := line, ""
	if blank := strings.IndexAny(line, " \t"); blank >= 0 {
		foundKey, rest = line[:blank], line[blank:]
	}
	if foundKey != key {
		order := "algorithm, bugs, seed, violates, rung, class, digest, found, why"
		if r.entry.IsTest() {
			order = "kind, " + order + ", limits, site"
		}
		return r.errorf(min(r.next, len(r.lines)-1), "the key %s must come here, not %q (the order is: %s)", key, foundKey,
			order)
	}
	r.next++
	*value = oneLine(rest)
	indented := func(line string) bool { return strings.TrimLeft(line, " \t") != line }
	for multiline && r.next < len(r.lines) && indented(r.lines[r.next]) {
		*value = oneLine(*value + " " + r.lines[r.next])
		r.next++
	}
	return nil
}

// readScenario parses the section between "-- plan --" and "-- trace --". If the scenario is invalid, the error is
// a *StaleError.
func (r *entryReader) readScenario() error {
	afterHeader, lastLine := r.next, len(r.lines)-1
	r.readNotesInHeader()
	if r.next > lastLine || r.lines[r.next] != markPlan {
		return r.errorf(min(afterHeader, lastLine), "a line %s must come after the header", markPlan)
	}
	start := r.next + 1
	length := slices.Index(r.lines[start:], markTrace)
	if length < 0 {
		return r.errorf(lastLine, "a line %s must come after the plan", markTrace)
	}
	lines := r.lines[start : start+length]
	r.next = start + length + 1 // after the trace marker

	// The parser drops comments other than the description, so keep them as notes of the entry.
	r.addNotes(plan.CommentsBelowDescription(strings.Join(lines, "\n"))...)
	scenario, err := r.parseScenarioAt(lines, start)
	if err != nil {
		return r.staleError(lines, start, err)
	}
	r.entry.Plan = scenario
	return nil
}

// parseScenarioAt reads a scenario that starts at a line index, so that errors have the file's line numbers.
func (r *entryReader) parseScenarioAt(lines []string, at int) (*plan.Plan, error) {
	plan, err := plan.Parse(r.file, strings.Repeat("\n", at)+strings.Join(lines, "\n")+"\n")
	if err != nil {
		return nil, err
	}
	plan.Name = r.entry.Name
	return plan, nil
}

// staleError wraps err, the reason why a saved scenario no longer parses, in a *StaleError. So that the entry can still
// be replayed in part, it stores the longest prefix of the timeline that parses when followed by the settle line. The
// scenario's lines begin at index firstLine in the file.
func (r *entryReader) staleError(lines []string, firstLine int, err error) error {
	stepLines, settleLine := findTimeline(lines)
	stale := &StaleError{Err: err, Entry: r.entry, Of: len(stepLines)}
	if noSettleLine := settleLine == len(lines); noSettleLine {
		return stale
	}
	// Keep more and more directives until the scenario stops parsing. Cutting at cuts[n] keeps n of them.
	cuts := append(slices.Clone(stepLines), settleLine)
	for n, cut := range cuts {
		shortened, err := r.parseScenarioAt(slices.Concat(lines[:cut], lines[settleLine:]), firstLine)
		if err != nil {
			break
		}
		stale.Applied = n
		r.entry.Plan = shortened
	}
	return stale
}

// findTimeline returns the indexes of the timed directives among a scenario's lines, and that of the settle line which
// ends them, or len(lines) if there is none.
func findTimeline(lines []string) (steps []int, settle int) {
	for i, line := range lines {
		words := strings.Fields(line)
		switch {
		case len(words) == 0: // an empty line
		case slices.Contains(words[:min(2, len(words))], "settle"): // A time may precede it.
			return steps, i
		case '0' <= words[0][0] && words[0][0] <= '9': // It begins with a time.
			steps = append(steps, i)
		}
	}
	return steps, len(lines)
}

// readTrace reads the rest, which is the trace and, in a regression test, the difference.
func (r *entryReader) readTrace() error {
	if n := len(r.lines) - r.next; n > traceMax {
		return r.errorf(r.next+traceMax, "the trace has %d lines, which are too many (at most %d)", n, traceMax)
	}
	lines := r.lines[r.next:]
	if i := slices.Index(lines, markDiffers); i >= 0 && r.entry.IsTest() {
		lines, r.entry.Difference = lines[:i], append(r.entry.Difference, lines[i+1:]...)
	}
	r.entry.Trace = append(r.entry.Trace, lines...)
	return nil
}

// validateHeader checks that the header names a known algorithm, property and kind of evidence, and the same seed
// as the scenario.
func (r *entryReader) validateHeader() error {
	e := r.entry
	const algorithmLine, seedLine, propertyLine, rungLine = 1, 3, 4, 5 // the order of the fields is fixed
	a, err := e.SavedFor()
	if err != nil {
		return r.errorf(r.firstLine+algorithmLine, "algorithm: %v", err)
	}
	if a.Name != e.Algorithm {
		return r.errorf(r.firstLine+algorithmLine, "algorithm: %s is a version (write its release, %s)", e.Algorithm, a.Name)
	}
	// A version that Gyre did not know yet has run in the release that was then the newest.
	version, _, isKnown := model.ForVersion(e.OpenZiti)
	wasNewest := a.Release.HasFixSwitches() && a.Release < version.Release
	if isKnown && version.Release != a.Release && !wasNewest {
		return r.errorf(r.firstLine, "version: %s does not run %s (gyre run FILE -a VERSION tries another version)",
			e.Algorithm, e.OpenZiti)
	}
	if seed := e.Plan.Seed.String(); e.Seed != seed {
		return r.errorf(r.firstLine+seedLine, "seed: it says %s, and its plan %s", e.Seed, seed)
	}
	if e.Limits != "" { // Whoever checks the limits knows their names.
		return nil
	}
	if err := checkProperty(e.Property); err != nil && !e.isOfOwnCheck() {
		return r.errorf(r.firstLine+propertyLine, "violates: %v", err)
	}
	unknownRung := parseRung(e.Rung) == verdict.None && e.Rung != verdict.None.String()
	// The rung is the kind of evidence, which a failed assertion (Fault) lacks.
	if unknownRung && e.Property != verdict.Fault {
		return r.errorf(r.firstLine+rungLine, "rung: unknown rung %q", e.Rung)
	}
	return nil
}

// checkProperty returns an error unless name is a property of the checker or verdict.Fault, which stands for a failed
// assertion.
func checkProperty(name string) error {
	names := []string{verdict.Fault}
	for _, p := range checker.AllProperties() {
		names = append(names, p.Name)
		if p.Name == name {
			return nil
		}
	}
	if name == verdict.Fault {
		return nil
	}
	return fmt.Errorf("unknown property %q (%s)", name, plan.Have(names))
}

// Stale returns the StaleError in an error, if there is one.
func Stale(err error) (*StaleError, bool) { return errors.AsType[*StaleError](err) }
