package facts

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/model/facts"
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

	// Days has the date of each commit, as in 2026-08-22.
	Days map[string]string

	// Code lists, for each commit, those functions of facts.table that it changes. The key newestVersion has those
	// that exist in the newest version.
	Code map[string][]string
}

// Tags is a set of versions: for each tag of the repository, whether it is in it.
type Tags []bool

// Read returns upstream.table.
func Read() (*Upstream, error) { return parseUpstream(upstreamTable) }

// parseUpstream parses upstream.table, as written by Upstream.String. The first word of a line gives its kind, and
// the second names a repository or program.
func parseUpstream(text string) (*Upstream, error) {
	u := &Upstream{Repositories: map[string]*Repository{}}
	lineNumber := 0
	for line := range strings.Lines(text) {
		lineNumber++
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0] == "#" {
			continue
		}
		malformed := fmt.Errorf(
			"upstream.table, line %d: cannot be read: write it anew (go run ./internal/ziti/facts/update)", lineNumber)
		if len(fields) < 3 {
			return nil, malformed
		}

		kind, name := fields[0], fields[1]
		r := u.Repositories[name]
		switch kind {
		case "read": // read REPOSITORY DATE, which precedes the other lines about that repository
			u.Repositories[name] = &Repository{
				Day: fields[2], Commits: map[string]Tags{}, Names: map[string]Tags{}, Code: map[string][]string{},
				Days: map[string]string{},
			}
			continue
		case "built": // built PROGRAM SDK TAG=VERSION...
			for _, pair := range fields[3:] {
				since, version, _ := strings.Cut(pair, "=")
				u.Builds = append(u.Builds, facts.Build{Program: name, Since: since, SDK: fields[2], Version: version})
			}
			continue
		}
		switch {
		case r == nil:
			return nil, malformed
		case kind == "tags":
			r.Tags = append(r.Tags, fields[2:]...)
		case kind == "lines":
			r.Lines = fields[2:]
		case kind == "days":
			for _, pair := range fields[2:] {
				commit, day, _ := strings.Cut(pair, "=")
				r.Days[commit] = day
			}
		case kind == "code": // code REPOSITORY COMMIT FUNCTION...
			r.Code[fields[2]] = fields[3:]
		// The line lists the versions that contain a commit or a name, which fields[2] identifies.
		case r.sets()[kind] != nil:
			set, err := r.parseRanges(fields[3:])
			if err != nil {
				return nil, fmt.Errorf("upstream.table, line %d: %w", lineNumber, err)
			}
			r.sets()[kind][fields[2]] = set
		default:
			return nil, malformed
		}
	}
	return u, nil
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
	b.WriteString("# Written by go run ./internal/ziti/facts/update, from clones: do not edit.\n")
	for _, name := range Repositories() {
		r := u.Repositories[name]
		if r == nil {
			continue
		}
		fmt.Fprintf(&b, "\nread %s %s\n", name, r.Day)
		for tags := range slices.Chunk(r.Tags, 10) {
			fmt.Fprintf(&b, "tags %s %s\n", name, strings.Join(tags, " "))
		}
		fmt.Fprintf(&b, "lines %s %s\n", name, strings.Join(r.Lines, " "))
		for commits := range slices.Chunk(slices.Sorted(maps.Keys(r.Days)), 5) {
			b.WriteString("days " + name)
			for _, commit := range commits {
				fmt.Fprintf(&b, " %s=%s", commit, r.Days[commit])
			}
			b.WriteString("\n")
		}

		// Write the versions that contain each commit and name, and the functions that each commit changes.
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
		slices.Sort(lines)
		b.WriteString(strings.Join(lines, ""))
	}

	b.WriteString("\n")
	for i, build := range u.Builds {
		// Start a new line for each program, and at every eighth entry to keep lines short.
		if i == 0 || u.Builds[i-1].Program != build.Program || i%8 == 0 {
			if i > 0 {
				b.WriteString("\n")
			}
			fmt.Fprintf(&b, "built %s %s", build.Program, build.SDK)
		}
		fmt.Fprintf(&b, " %s=%s", build.Since, build.Version)
	}
	b.WriteString("\n")
	return b.String()
}
