package corpus

import (
	"cmp"
	"slices"
	"strings"

	"gyre/checker/verdict"
	finding "gyre/internal/finding/byline"
	"gyre/internal/ziti/attribution"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// InCorpus is the reason for which a finding is known if its corpus file gives none.
const InCorpus = "a corpus has it"

// Record returns the cause and the acceptance that are written among an entry's notes.
func Record(e *corpusfile.Entry) finding.Record {
	record, _ := finding.Split(strings.Join(e.Notes, "\n"))
	return record
}

// IsRecordLine reports whether a note is the line of a cause or of an acceptance.
func IsRecordLine(note string) bool {
	record, _ := finding.Split(note)
	return record != finding.Record{}
}

// Cause returns the cause that an entry records. Most entries have no line for it, because it is their bucket.
func Cause(e *corpusfile.Entry) string { return cmp.Or(Record(e).Cause, e.Bucket().String()) }

// SetCause records the cause in a new entry, unless the header says the same.
func SetCause(e *corpusfile.Entry, cause string) {
	if cause != Cause(e) {
		e.Notes = strings.Split(strings.TrimSpace(finding.Record{Cause: cause}.Insert(strings.Join(e.Notes, "\n"))), "\n")
	}
}

// Attribute replays an entry and attributes its violation. It returns nothing if the entry does not reproduce.
func Attribute(e *corpusfile.Entry) []attribution.Violation {
	if e.Plan == nil {
		return nil
	}
	r, err := e.Replay(play.Options{NoDigest: true, Lean: true})
	if err != nil || !r.Violated {
		return nil
	}
	_, violations := attribution.Violations(r.Outcome, []string{e.Property}, play.Run)
	return violations
}

// A Match says why a violation is known.
type Match struct {
	Cause    string
	File     string // the corpus file that has it; empty for a documented bug
	Accepted string // the reason; empty if a corpus file has it and gives none
}

// Known decides which violations are known: those of documented bugs, and those that a corpus file has. The zero
// value has no files. It is not safe for concurrent use.
type Known struct {
	byCause  map[string][]File // the files that record a cause other than their bucket
	byBucket map[verdict.Bucket][]File
	// showsKnownBug says, by path, whether a file's violation belongs to a documented bug. It is filled on demand,
	// because that takes several runs.
	showsKnownBug map[string]bool
}

// Add makes the finding in a file known.
func (k *Known) Add(f File) {
	if k.byCause == nil {
		k.byCause, k.byBucket, k.showsKnownBug = map[string][]File{}, map[verdict.Bucket][]File{}, map[string]bool{}
	}
	if b, cause := f.Entry.Bucket(), Cause(f.Entry); cause == b.String() {
		k.byBucket[b] = append(k.byBucket[b], f)
	} else {
		k.byCause[cause] = append(k.byCause[cause], f)
	}
}

// Lookup reports whether a violation is known, and why: it belongs to a documented bug, or a corpus file has its cause.
//
// A file that records no cause matches every violation of the same kind (its bucket). That does not apply to a file
// that shows a documented bug: it must not hide a violation that looks the same, but that the bug's fix does not
// remove.
func (k *Known) Lookup(v attribution.Violation) (m Match, known bool) {
	if bug, ok := v.KnownBug(); ok {
		return Match{Cause: v.Cause(), Accepted: bug.Known}, true
	}
	files := k.byCause[v.Cause()]
	if len(files) == 0 {
		files = slices.DeleteFunc(slices.Clone(k.byBucket[v.Bucket]), k.isOfKnownBug)
	}
	if len(files) == 0 {
		return m, false
	}
	isAccepted := func(f File) bool { return Record(f.Entry).Accepted != "" }
	f := files[max(0, slices.IndexFunc(files, isAccepted))] // the first accepted file, or else the first file
	return Match{Cause: Cause(f.Entry), File: f.Path, Accepted: Record(f.Entry).Accepted}, true
}

func (k *Known) isOfKnownBug(f File) bool {
	shows, cached := k.showsKnownBug[f.Path]
	if !cached {
		shows = isAttributable(f.Entry) && slices.ContainsFunc(Attribute(f.Entry), func(v attribution.Violation) bool {
			_, known := v.KnownBug()
			return known
		})
		k.showsKnownBug[f.Path] = shows
	}
	return shows
}
