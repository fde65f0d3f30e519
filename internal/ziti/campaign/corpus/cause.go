package corpus

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// InCorpus is the reason for which a finding is known if its corpus file gives none.
const InCorpus = "it is recorded in a saved file"

// KnownBecause returns why the finding of a file is known without an acceptance. For a regression test it is not.
func KnownBecause(e *corpusfile.Entry) string {
	if e.IsTest() {
		return ""
	}
	return InCorpus
}

// SetKind makes e, the entry for the violation v, a regression test unless its bug is there to stay: because it is
// documented, has been switched on, or is one of an algorithm that can no longer change.
func SetKind(e *corpusfile.Entry, v attribution.Violation) {
	if judge.RuleOf(judge.Shrink, v).Counts && (e.Bugs == "" || v.Property == verdict.Fault) {
		e.Version = corpusfile.TestVersion
	}
}

// HasOwnFixes reports whether an entry runs with one of Gyre's own fixes. Unlike a release, those are not frozen: the
// entry runs with their present form, so its run may have violations that it lacked when it was saved.
func HasOwnFixes(e *corpusfile.Entry) bool {
	a, err := e.SavedFor()
	return err == nil && !a.Switches().OfKind(model.SuspectFix, model.ProposedFix).Empty()
}

// Record returns the cause of an entry and its acceptance, which are written among its notes. Most entries have no line
// for the cause, because it is their bucket.
func Record(e *corpusfile.Entry) finding.Record {
	written, _, _ := finding.Split(strings.Join(e.Notes, "\n")) // Read rejects a file with a damaged record.
	cause := finding.Cause{Kind: cmp.Or(written.Cause.String(), e.Bucket().String())}
	return finding.Record{Cause: cause, Accepted: written.Accepted}
}

// Cause returns the text of the cause of an entry.
func Cause(e *corpusfile.Entry) string { return Record(e).Cause.String() }

// SetCause records the cause in an entry, unless the entry says the same.
func SetCause(e *corpusfile.Entry, cause string) {
	if cause != Cause(e) {
		record := finding.Record{Cause: finding.Cause{Kind: cause}, Accepted: Record(e).Accepted}
		e.Notes = strings.Split(strings.TrimSpace(record.Insert(strings.Join(e.Notes, "\n"))), "\n")
	}
}

// Effects returns the other properties for which a regression test stands, in a run that has its cause. An entry
// of an earlier release may name none. If its run is not frozen, it keeps those that the saved run must have had.
func Effects(e *corpusfile.Entry) []string {
	if named := judge.Effects(e.Notes); named != nil || !HasOwnFixes(e) {
		return named
	}
	return judge.WeakerForms(e.Property)
}

// SetEffects records what Effects returns, unless the entry is accepted: an excuse never grows.
func SetEffects(e *corpusfile.Entry, properties []string) {
	if Record(e).Accepted != "" {
		return
	}
	e.Notes = slices.DeleteFunc(e.Notes, judge.IsEffectsNote)
	if len(properties) > 0 {
		e.Notes = append(e.Notes, judge.EffectsNote(properties))
	}
}

const companionNote = "# found together with: "

// Companions returns the other causes that were new in the run in which a recording was found. The recording makes them
// known too, although its shrunk scenario may lack them.
func Companions(e *corpusfile.Entry) (causes []string) {
	for _, note := range e.Notes {
		if cause, ok := strings.CutPrefix(note, companionNote); ok && !e.IsTest() {
			causes = append(causes, cause)
		}
	}
	return causes
}

// AddCompanions adds to what Companions returns, unless the entry is accepted.
func AddCompanions(e *corpusfile.Entry, causes []string) {
	for _, cause := range causes {
		if Record(e).Accepted == "" && !slices.Contains(e.Notes, companionNote+cause) {
			e.Notes = append(e.Notes, companionNote+cause)
		}
	}
}

// Attribute replays an entry and attributes its violation. It returns nothing if the entry does not reproduce.
func Attribute(e *corpusfile.Entry) []attribution.Violation {
	o := judge.Reproduce(context.Background(), e, play.Run)
	if o == nil {
		return nil
	}
	return judge.Causes(o, play.Run, e.Property)
}

// isAttributable reports whether the violation in an entry can be attributed to a bug. A failed assertion cannot.
func isAttributable(e *corpusfile.Entry) bool {
	a, err := plan.Algorithm(e.Algorithm)
	return err == nil && attribution.Covers(a) && e.Property != verdict.Fault
}

// An Index finds the corpus file that is about a violation. A file that records no cause is about every violation in
// its bucket. The zero Index has no files. Lookup may be called concurrently, once all files are added.
type Index struct {
	byCause     map[string]File // the files that record a cause other than their bucket
	byBucket    map[verdict.Bucket]File
	byCompanion map[string]File
	unnamed     map[string]File // the recordings of known violations without a name, by cause
}

// Add adds a file and reports whether it can excuse any violation. One that shows a known violation cannot: it must
// not hide one that looks the same, but that the fixes do not remove. Finding that out takes several runs,
// and if none of them shows its violation, it may be such a file.
func (x *Index) Add(f File) bool {
	if x.byCause == nil {
		x.byCause, x.byBucket, x.byCompanion = map[string]File{}, map[verdict.Bucket]File{}, map[string]File{}
		x.unnamed = map[string]File{}
	}
	switch bucket, cause := f.Entry.Bucket(), Cause(f.Entry); {
	case strings.HasSuffix(cause, attribution.UnnamedSuffix) && !f.Entry.IsTest():
		x.unnamed[cause] = f
		return false
	case cause != bucket.String() || f.Entry.IsTest():
		x.byCause[cause] = preferred(x.byCause[cause], f)
	case isAttributable(f.Entry) && mayBeKnown(Attribute(f.Entry)):
		return false
	default:
		x.byBucket[bucket] = preferred(x.byBucket[bucket], f)
	}
	for _, cause := range Companions(f.Entry) {
		x.byCompanion[cause] = preferred(x.byCompanion[cause], f)
	}
	return true
}

func mayBeKnown(violations []attribution.Violation) bool {
	return len(violations) == 0 || slices.ContainsFunc(violations, attribution.Violation.IsKnown)
}

// preferred returns the first of two files that is accepted, or else the first. That one may be zero.
func preferred(first, second File) File {
	if first.Entry == nil || Record(first.Entry).Accepted == "" && Record(second.Entry).Accepted != "" {
		return second
	}
	return first
}

// A Match says under which cause a violation is listed.
type Match struct {
	Cause string
	File  string // the corpus file that has it, or empty
}

// Lookup returns the cause of a violation. ok reports whether the violation is known, or a file has that cause.
func (x *Index) Lookup(v attribution.Violation) (m Match, ok bool) {
	if v.IsKnown() {
		return Match{Cause: v.Cause(), File: x.unnamed[v.Cause()].Path}, true
	}
	if f, ok := x.byCause[v.Cause()]; ok {
		return Match{Cause: v.Cause(), File: f.Path}, true
	}
	if f, ok := x.byBucket[v.Bucket]; ok && v.Symptom != attribution.OnlyWithEdits {
		return Match{Cause: v.Bucket.String(), File: f.Path}, true
	}
	if f, ok := x.byCompanion[v.Cause()]; ok {
		return Match{Cause: Cause(f.Entry), File: f.Path}, true
	}
	return Match{Cause: v.Cause()}, false
}
