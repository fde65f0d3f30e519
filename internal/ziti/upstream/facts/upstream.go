package facts

import (
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/zitibase/facts"
)

//go:embed upstream.table
var upstreamTable string

// Upstream is what the clones say.
type Upstream struct {
	Repositories map[string]*Repository
	Builds       []facts.Build
}

// Repository is what one clone says.
type Repository struct {
	Day     string   // of the newest commit, as in 2026-08-22
	Tags    []string // versions, in their order
	Lines   []string // v1.6 v2.0: those that got a version in the last half year
	Commits map[string]Tags
	Names   map[string]Tags // commands, settings and messages

	// Retracted has the versions that their module has withdrawn, and that the go command therefore does not choose.
	Retracted []string

	// Days has the date of each commit, as in 2026-08-22.
	Days map[string]string

	// Code lists, for each commit, those functions of facts.table that it changes. The key newestVersion has those
	// that exist in the newest version.
	Code map[string][]string

	// Logged has the texts in the functions of logged.table.
	Logged []Logged
}

// Tags is a set of versions: for each tag of the repository, whether it is in it.
type Tags []bool

// Read returns upstream.table.
func Read() (*Upstream, error) { return parseUpstream(upstreamTable) }

// parseUpstream parses upstream.table, as written by Upstream.String.
func parseUpstream(text string) (*Upstream, error) {
	u := &Upstream{Repositories: map[string]*Repository{}}
	lineNumber := 0
	for line := range strings.Lines(text) {
		lineNumber++
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0] == "#" {
			continue
		}
		if err := u.parseLine(fields); err != nil {
			return nil, fmt.Errorf("upstream.table, line %d: %w", lineNumber, err)
		}
	}
	return u, nil
}

var errMalformedLine = errors.New("cannot be read: write it anew (go run ./internal/ziti/upstream/facts/update)")

// parseLine adds the words of one line of upstream.table to u. The first word gives the kind of the line, and the
// second names a repository or program.
func (u *Upstream) parseLine(fields []string) error {
	if len(fields) < 3 {
		return errMalformedLine
	}
	kind, name, args := fields[0], fields[1], fields[2:]
	switch kind {
	case "read": // read REPOSITORY DATE, which precedes the other lines about that repository
		u.Repositories[name] = &Repository{
			Day: args[0], Commits: map[string]Tags{}, Names: map[string]Tags{}, Code: map[string][]string{},
			Days: map[string]string{},
		}
		return nil
	case "built": // built PROGRAM SDK TAG=VERSION...
		for _, pair := range args[1:] {
			since, version, _ := strings.Cut(pair, "=")
			u.Builds = append(u.Builds, facts.Build{Program: name, Since: since, SDK: args[0], Version: version})
		}
		return nil
	}
	r := u.Repositories[name]
	if r == nil {
		return errMalformedLine
	}
	return r.parseLine(kind, args)
}

// parseLine adds a line of upstream.table about r to it. kind is the line's first word, and args are the words after
// the repository's name, of which there is at least one.
func (r *Repository) parseLine(kind string, args []string) error {
	switch kind {
	case "tags": // TAG...
		r.Tags = append(r.Tags, args...)
	case "lines": // the maintained release lines, such as v1.6
		r.Lines = args
	case "retracted": // TAG...
		r.Retracted = args
	case "days": // COMMIT=DATE...
		for _, pair := range args {
			commit, day, _ := strings.Cut(pair, "=")
			r.Days[commit] = day
		}
	case "code": // COMMIT FUNCTION...
		r.Code[args[0]] = args[1:]
	case "logs": // FUNCTION WORD...
		r.Logged = append(r.Logged, Logged{args[0], strings.Join(args[1:], " ")})
	default: // a commit or a name, and the ranges of versions that contain it
		versionsByKey := r.sets()[kind]
		if versionsByKey == nil {
			return errMalformedLine
		}
		versions, err := r.parseRanges(args[1:])
		if err != nil {
			return err
		}
		versionsByKey[args[0]] = versions
	}
	return nil
}

// sets returns the sets of versions by the first word of their lines.
func (r *Repository) sets() map[string]map[string]Tags {
	return map[string]map[string]Tags{"commit": r.Commits, "named": r.Names}
}

// parseRanges parses a set of versions written as single tags and inclusive ranges: v1.6.10..v1.6.20 v2.0.0.
func (r *Repository) parseRanges(ranges []string) (Tags, error) {
	set := make(Tags, len(r.Tags))
	for _, text := range ranges {
		first, last, ok := strings.Cut(text, "..")
		if !ok {
			last = first
		}
		from, to := slices.Index(r.Tags, first), slices.Index(r.Tags, last)
		if from < 0 || to < from {
			return nil, fmt.Errorf("%s is no range of versions", text)
		}
		for i := from; i <= to; i++ {
			set[i] = true
		}
	}
	return set, nil
}

// ranges converts a set of versions into its maximal ranges of consecutive tags.
func (r *Repository) ranges(set Tags) []facts.Range {
	var list []facts.Range
	for i, in := range set {
		switch {
		case !in: // between two ranges
		case i > 0 && set[i-1]:
			list[len(list)-1].Last = r.Tags[i]
		default:
			list = append(list, facts.Range{First: r.Tags[i], Last: r.Tags[i]})
		}
	}
	return list
}

// String formats the data as the text of upstream.table, in a stable order so that diffs stay small.
func (u *Upstream) String() string {
	var b strings.Builder
	b.WriteString("# Written by go run ./internal/ziti/upstream/facts/update, from clones: do not edit.\n")
	for _, name := range Repositories() {
		if r := u.Repositories[name]; r != nil {
			r.writeHistory(&b, name)
			r.writeContents(&b, name)
		}
	}
	b.WriteString("\n")
	writeBuilds(&b, u.Builds)
	return b.String()
}

// writeHistory writes the lines of upstream.table that give the date of the repository called name, its tags, its
// maintained release lines, and the dates of its commits.
func (r *Repository) writeHistory(b *strings.Builder, name string) {
	const tagsPerLine, commitsPerLine = 10, 5
	fmt.Fprintf(b, "\nread %s %s\n", name, r.Day)
	for tags := range slices.Chunk(r.Tags, tagsPerLine) {
		fmt.Fprintf(b, "tags %s %s\n", name, strings.Join(tags, " "))
	}
	fmt.Fprintf(b, "lines %s %s\n", name, strings.Join(r.Lines, " "))
	if r.Retracted != nil {
		fmt.Fprintf(b, "retracted %s %s\n", name, strings.Join(r.Retracted, " "))
	}
	for commits := range slices.Chunk(slices.Sorted(maps.Keys(r.Days)), commitsPerLine) {
		b.WriteString("days " + name)
		for _, commit := range commits {
			fmt.Fprintf(b, " %s=%s", commit, r.Days[commit])
		}
		b.WriteString("\n")
	}
}

// writeContents writes, in sorted order, the lines of upstream.table that say which versions of the repository called
// name contain each commit and each name of a command, setting or message, which functions each commit changes,
// and what is logged.
func (r *Repository) writeContents(b *strings.Builder, name string) {
	var lines []string
	for kind, sets := range r.sets() {
		for key, set := range sets {
			line := kind + " " + name + " " + key
			for _, span := range r.ranges(set) {
				line += " " + span.First
				if span.First != span.Last {
					line += ".." + span.Last
				}
			}
			lines = append(lines, line+"\n")
		}
	}
	for commit, places := range r.Code {
		lines = append(lines, fmt.Sprintf("code %s %s %s\n", name, commit, strings.Join(places, " ")))
	}
	for _, l := range r.Logged {
		lines = append(lines, fmt.Sprintf("logs %s %s\n", name, l))
	}
	slices.Sort(lines)
	b.WriteString(strings.Join(lines, ""))
}

// writeBuilds writes the "built" lines of upstream.table. Each program begins a new line.
func writeBuilds(b *strings.Builder, builds []facts.Build) {
	const maxPerLine = 8
	for i, build := range builds {
		if startsLine := i%maxPerLine == 0 || builds[i-1].Program != build.Program; startsLine {
			if i > 0 {
				b.WriteString("\n")
			}
			fmt.Fprintf(b, "built %s %s", build.Program, build.SDK)
		}
		fmt.Fprintf(b, " %s=%s", build.Since, build.Version)
	}
	b.WriteString("\n")
}
