// Package baseline records how often the newest release fails, and tests whether it fails clearly more often now.
//
// Attribution asks whether the fix of a documented bug removes a violation. Broad fixes remove regressions too, so it
// cannot tell whether the model has got worse. The baseline can. It counts signs, which are violated properties and
// runs that cost unusually much, in three groups of runs:
//
//   - the seeds of each fixed scenario (see [Scenarios]),
//   - variations of each such scenario, and
//   - each kind of generated scenario.
//
// A rise in a fixed scenario also has to hold when its steps come at other times.
//
// A baseline never excuses a violation. It only adds findings, one for each sign whose rate has risen.
package baseline

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/campaign/rate"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// FileName is the name of the baseline in a corpus directory.
const FileName = "baseline"

// A Baseline has the counts of one algorithm.
type Baseline struct {
	Path      string
	Algorithm string
	Generator string           // what the function Generator returned when it was recorded
	Generated map[string]Tally // by kind
	Entries   []Entry          // ordered by name

	// Complete means that it had all built-in scenarios when it was recorded. Its file then has a checksum. Earlier
	// releases wrote none.
	Complete bool
	Edited   bool // the file has a checksum that does not fit
}

// An Entry has the counts of one fixed scenario. A scenario that is too large to be run often has no runs.
type Entry struct {
	Name, Hash string
	Usual      map[string]int // for each cost, the most that is no sign
	Seeds      Tally
	Variations Tally

	// Shifted and ShiftedUsual are for seeds whose steps come later. They only serve to confirm a rise of the others.
	Shifted      Tally
	ShiftedUsual map[string]int

	failedVariations []int // the numbers of those with a sign, in an entry that has just been recorded
}

// A Tally counts the runs that have each sign.
type Tally struct {
	Runs int
	Hits map[string]int
}

// Add counts a run with the given signs, which may repeat.
func (t *Tally) Add(signs []string) {
	if t.Hits == nil {
		t.Hits = map[string]int{}
	}
	t.Runs++
	for _, sign := range slices.Compact(slices.Sorted(slices.Values(signs))) {
		t.Hits[sign]++
	}
}

func (t Tally) count(sign string) rate.Count { return rate.Count{Hits: t.Hits[sign], Runs: t.Runs} }

// compared returns the signs, unless t has no runs to compare them with.
func (t Tally) compared(signs []string) []string {
	if t.Runs == 0 {
		return nil
	}
	return signs
}

// Entry returns the entry of the scenario with the given hash, or nil.
func (b *Baseline) Entry(hash string) *Entry {
	if i := slices.IndexFunc(b.Entries, func(e Entry) bool { return e.Hash == hash }); i >= 0 {
		return &b.Entries[i]
	}
	return nil
}

// Put adds an entry, in place of those with its name or its hash.
func (b *Baseline) Put(e Entry) {
	b.Entries = slices.DeleteFunc(b.Entries, func(old Entry) bool { return old.Name == e.Name || old.Hash == e.Hash })
	i, _ := slices.BinarySearchFunc(b.Entries, e, func(a, b Entry) int { return strings.Compare(a.Name, b.Name) })
	b.Entries = slices.Insert(b.Entries, i, e)
}

const (
	magic    = "gyre baseline 1"
	preamble = `# How often the model fails: see docs/openziti/campaigns.md. Only "gyre corpus baseline" writes this file.
# Review it like code: a number that goes up is a regression that campaigns will no longer report.
`
	tooLarge = "  # too large to be run often" // in place of the counts of a scenario
	lastLine = "end"
	// checksumPrefix begins the line with the checksum of a complete baseline. To earlier releases it is a comment.
	checksumPrefix = "# checksum "

	maxFileSize  = 4 << 20
	maxNumber    = 1 << 30
	maxRuns      = 1 << 20
	maxLineWidth = 116
)

// String returns the text of the baseline's file.
func (b *Baseline) String() string {
	head := magic + "\n" + preamble
	if b.Complete {
		head += checksumPrefix + b.checksum() + "\n"
	}
	return head + b.counts() + "\n" + lastLine + "\n"
}

// checksum covers what the baseline says, and not how its file is laid out.
func (b *Baseline) checksum() string { return shortHash(b.counts()) }

func (b *Baseline) counts() string {
	var w strings.Builder
	fmt.Fprintf(&w, "algorithm %s\ngenerator %s\n", b.Algorithm, b.Generator)
	for _, kind := range slices.Sorted(maps.Keys(b.Generated)) {
		fmt.Fprintf(&w, "\ngenerated %s\n", kind)
		writeTally(&w, "seeds", b.Generated[kind])
	}
	for _, e := range b.Entries {
		fmt.Fprintf(&w, "\nscenario %s %s\n", e.Name, e.Hash)
		if e.Seeds.Runs == 0 {
			w.WriteString(tooLarge + "\n")
			continue
		}
		writeRow(&w, "usual", pairs(e.Usual))
		writeTally(&w, "seeds", e.Seeds)
		writeTally(&w, "variations", e.Variations)
		writeTally(&w, "shifted", e.Shifted)
		writeRow(&w, "shifted-usual", pairs(e.ShiftedUsual))
	}
	return w.String()
}

func writeTally(w *strings.Builder, keyword string, t Tally) {
	if t.Runs > 0 {
		writeRow(w, keyword, append([]string{fmt.Sprintf("runs=%d", t.Runs)}, pairs(t.Hits)...))
	}
}

func pairs(numbers map[string]int) (words []string) {
	for _, name := range slices.Sorted(maps.Keys(numbers)) {
		words = append(words, fmt.Sprintf("%s=%d", name, numbers[name]))
	}
	return words
}

// writeRow writes words after a keyword, which it repeats on further lines.
func writeRow(w *strings.Builder, keyword string, words []string) {
	for len(words) > 0 {
		line := fmt.Sprintf("  %-10s %s", keyword, words[0])
		for words = words[1:]; len(words) > 0 && len(line)+len(words[0]) < maxLineWidth; words = words[1:] {
			line += " " + words[0]
		}
		w.WriteString(line + "\n")
	}
}

// Read reads the baseline at path.
func Read(path string) (*Baseline, error) {
	text, err := textfile.Read(path, maxFileSize)
	if err != nil {
		return nil, fmt.Errorf("baseline %s: %w (restore it, or record it with gyre corpus baseline)", path,
			safefile.Reason(err))
	}
	return Parse(path, text)
}

// EarlierPath returns the path of an earlier release's baseline, which lies beside the newest release's at path.
func EarlierPath(path, release string) string { return path + "-" + release }

// For returns the baseline of a release: the one at EarlierPath if there is one, and otherwise b, which may be nil.
func (b *Baseline) For(release string) (*Baseline, error) {
	if b == nil || b.Algorithm == release {
		return b, nil
	}
	path := EarlierPath(b.Path, release)
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return b, nil
	}
	return Read(path)
}

// Parse parses the text of the baseline at path.
func Parse(path, text string) (*Baseline, error) {
	p := parser{Baseline: &Baseline{Path: path, Generated: map[string]Tally{}}}
	lines := strings.Split(strings.TrimSpace(strings.ReplaceAll(text, "\r", "")), "\n")
	damaged := func(index int, err error) error {
		return fmt.Errorf("%s:%d: %w (restore the file, or record it again with gyre corpus baseline)", path, index+1, err)
	}
	last := len(lines) - 1
	switch {
	case lines[0] != magic:
		return nil, damaged(0, fmt.Errorf("a baseline begins with %q", magic))
	case lines[last] != lastLine:
		return nil, damaged(last, errors.New("the baseline is cut short"))
	}
	var headings []int // the index of the first line of each entry
	for i := 1; i < last; i++ {
		if words := strings.Fields(lines[i]); len(words) > 0 && words[0][0] != '#' {
			if err := p.parseLine(words); err != nil {
				return nil, damaged(i, err)
			}
		}
		if len(p.Entries) > len(headings) {
			headings = append(headings, i)
		}
	}
	for n, i := range headings {
		if p.Entries[n].Seeds.Runs == 0 && lines[i+1] != tooLarge {
			return nil, damaged(i, errors.New("the scenario has lost its counts"))
		}
	}
	if p.Algorithm == "" || p.Generator == "" {
		return nil, damaged(last, errors.New("the baseline names no algorithm or no generator"))
	}
	if i := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, checksumPrefix) }); i >= 0 {
		p.Complete = strings.TrimSpace(lines[i]) == checksumPrefix+p.checksum()
		p.Edited = !p.Complete
	}
	return p.Baseline, nil
}

type parser struct {
	*Baseline
	kind string // of the current section, unless that is the last entry
}

func (p *parser) parseLine(words []string) error {
	keyword, args := words[0], words[1:]
	switch {
	case keyword == "algorithm" && len(args) == 1:
		p.Algorithm = args[0]
	case keyword == "generator" && len(args) == 1:
		p.Generator = args[0]
	case keyword == "generated" && len(args) == 1:
		p.kind = args[0]
	case keyword == "scenario" && len(args) == 2:
		if p.Entry(args[1]) != nil {
			return fmt.Errorf("the scenario %q is listed twice", args[0])
		}
		p.kind, p.Entries = "", append(p.Entries, Entry{Name: args[0], Hash: args[1], Usual: map[string]int{}})
	case keyword == "seeds" && p.kind != "":
		t := p.Generated[p.kind]
		err := t.parse(args)
		p.Generated[p.kind] = t
		return err
	case p.kind == "" && len(p.Entries) > 0:
		return p.Entries[len(p.Entries)-1].parseRow(keyword, args)
	default:
		return fmt.Errorf("unexpected line that begins with %q", keyword)
	}
	return nil
}

func (e *Entry) parseRow(keyword string, args []string) error {
	switch keyword {
	case "usual":
		return parsePairs(args, e.Usual, maxNumber)
	case "seeds":
		return e.Seeds.parse(args)
	case "variations":
		return e.Variations.parse(args)
	case "shifted":
		return e.Shifted.parse(args)
	case "shifted-usual":
		if e.ShiftedUsual == nil {
			e.ShiftedUsual = map[string]int{}
		}
		return parsePairs(args, e.ShiftedUsual, maxNumber)
	}
	return fmt.Errorf("unexpected line that begins with %q", keyword)
}

func (t *Tally) parse(args []string) error {
	if t.Runs == 0 {
		first := map[string]int{}
		if parsePairs(args[:min(1, len(args))], first, maxRuns) != nil || first["runs"] == 0 {
			return fmt.Errorf("the counts must begin with runs=N, from 1 to %d", maxRuns)
		}
		t.Runs, t.Hits, args = first["runs"], map[string]int{}, args[1:]
	}
	return parsePairs(args, t.Hits, t.Runs)
}

func parsePairs(words []string, into map[string]int, most int) error {
	for _, word := range words {
		name, value, _ := strings.Cut(word, "=")
		n, err := strconv.Atoi(value)
		if err != nil || name == "" || n < 0 || n > most {
			return fmt.Errorf("%q: want a name and a number from 0 to %d", word, most)
		}
		if _, ok := into[name]; ok {
			return fmt.Errorf("%q is counted twice", name)
		}
		into[name] = n
	}
	return nil
}
