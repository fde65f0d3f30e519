package facts

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/zitibase/facts"
)

// Derived is what follows from the two tables.
type Derived struct {
	Facts    []facts.Fact
	Releases []facts.Release
	Builds   []facts.Build
	Read     map[string]facts.Reading // of a program
	Tags     map[string][]string      // of a program, oldest first
}

// deriver has both tables.
type deriver struct {
	rows   []Row
	limits []Limit
	up     *Upstream
}

// Derive parses the embedded facts.table and upstream.table and computes which versions have which bugs.
func Derive() (*Derived, error) {
	rows, err := Rows()
	if err != nil {
		return nil, err
	}
	up, err := Read()
	if err != nil {
		return nil, err
	}
	return deriveFrom(rows, up)
}

// deriveFrom computes what the model knows about OpenZiti's versions: which bugs each has (the facts), which have the
// same bugs (the releases), and with which SDK each program is built. rows lists each bug with its commits, and up says
// which release tags contain these commits.
func deriveFrom(rows []Row, up *Upstream) (*Derived, error) {
	limits, err := parseLimits(factsTable)
	if err != nil {
		return nil, err
	}
	d := deriver{rows, limits, up}
	bugFacts, err := d.bugFacts()
	if err != nil {
		return nil, err
	}
	// Leave out ziti's own builds: they only serve to map versions of its edge module.
	builds := slices.DeleteFunc(slices.Clone(up.Builds), func(b facts.Build) bool { return b.Program == "ziti" })
	derived := &Derived{Facts: bugFacts, Builds: builds, Read: map[string]facts.Reading{}, Tags: map[string][]string{}}

	// Add a fact for each command and setting of OpenZiti that only some versions have.
	names, err := Names()
	if err != nil {
		return nil, err
	}
	oldest, err := d.oldestRead("ziti")
	if err != nil {
		return nil, err
	}
	derived.Facts = append(derived.Facts, d.nameFacts(names, oldest)...)
	derived.Releases = d.releases(oldest, bugFacts)

	// Record each program's versions, and how recent they are.
	for _, program := range programs {
		r := up.Repositories[repositoryOf(program)]
		if r == nil {
			continue
		}
		derived.Read[program], derived.Tags[program] = r.newestVersions(), r.Tags
	}
	if err := d.setOldestRead(derived); err != nil {
		return nil, err
	}
	derived.resolveReferences() // replaces each @ID in the notes by the versions that have the bug ID
	return derived, nil
}

// bugFacts returns a fact for each bug in facts.table. It fails if the commits of any row do not match the functions
// that the row names, and reports all such rows at once.
func (d *deriver) bugFacts() ([]facts.Fact, error) {
	var list []facts.Fact
	var mismatches []error
	for i := range d.rows {
		row := &d.rows[i]
		f, err := d.buildFact(row)
		if err != nil {
			return nil, err
		}
		repository := d.up.Repositories[repositoryOf(row.In)]
		mismatches = append(mismatches, repository.checkCode(row))
		if isBug := row.In != "model"; isBug { // "model" marks another difference between versions
			list = append(list, f)
		}
	}
	return list, errors.Join(mismatches...)
}

// newestVersions says how recent the repository was when it was read: its newest tag, and its newest stable one that
// is not retracted.
func (r *Repository) newestVersions() facts.Reading {
	reading := facts.Reading{Newest: r.Tags[len(r.Tags)-1], Day: day(r.Day), Lines: strings.Join(r.Lines, " ")}
	for _, tag := range r.Tags {
		if isPreRelease := strings.Contains(tag, "-"); !isPreRelease && !slices.Contains(r.Retracted, tag) {
			reading.Stable = tag
		}
	}
	return reading
}

// resolveReferences replaces each @ID in the notes by the versions that have that fact.
func (d *Derived) resolveReferences() {
	for i := range d.Facts {
		d.Facts[i].Source = reference.ReplaceAllStringFunc(d.Facts[i].Source, func(id string) string {
			if f := d.factByID(id[1:]); f != nil {
				return f.In + " " + d.history(f).Span(f)
			}
			return id
		})
	}
}

// history returns what was just read of the program that has a fact. The methods of the fact itself would use the
// table that is compiled into the running program, which is the one that an update is about to replace.
func (d *Derived) history(f *facts.Fact) facts.History {
	return facts.History{Reading: d.Read[f.In], Tags: d.Tags[f.In]}
}

// reference matches the id of another row in the notes.
var reference = regexp.MustCompile(`@[\w-]+`)

// programs have versions that people name.
var programs = []string{
	"ziti", "ziti-tunnel", "sdk-golang", "zrok", "ziti-sdk-c", "ziti-edge-tunnel", "ziti-sdk-jvm", "ziti-sdk-py",
}

// versionsWith returns the versions of a program that contain a commit. edge was a module of ziti before it was
// merged into it, so for edge these are the versions of ziti that contain the commit directly or depend on an edge
// that does.
func (d *deriver) versionsWith(program, commit string) (Tags, error) {
	r := d.up.Repositories[repositoryOf(program)]
	if r == nil || r.Commits[commit] == nil {
		return nil, fmt.Errorf("%s is in no clone of %s that was read: "+
			"go run ./internal/ziti/upstream/facts/update %[2]s=DIR", commit, repositoryOf(program))
	}
	if program != "edge" {
		return r.Commits[commit], nil
	}
	ziti := d.up.Repositories["ziti"]
	set := slices.Clone(ziti.Commits[commit])
	for i, tag := range ziti.Tags {
		if at := slices.Index(r.Tags, d.sdkVersion("ziti", "edge", tag)); at >= 0 {
			set[i] = set[i] || r.Commits[commit][at]
		}
	}
	return set, nil
}

// sdkVersion returns the version of the SDK in a version of a program.
func (d *deriver) sdkVersion(program, sdk, version string) string {
	for _, b := range slices.Backward(d.up.Builds) {
		if b.Program == program && b.SDK == sdk && !facts.Older(version, b.Since) {
			return b.Version
		}
	}
	return ""
}

// repository returns the one whose versions a row is about.
func (d *deriver) repository(r *Row) *Repository {
	if r.In == "edge" {
		return d.up.Repositories["ziti"]
	}
	return d.up.Repositories[repositoryOf(r.In)]
}

// affectedVersions returns the versions that have the bug that a row of facts.table describes, and those that contain a
// fix for it. Each result has one bool per release tag.
func (d *deriver) affectedVersions(r *Row) (affected, fixed Tags, err error) {
	repository := d.repository(r)
	if repository == nil {
		return nil, nil, fmt.Errorf("%s: no clone of %s was read", r.ID, repositoryOf(r.In))
	}
	affected, fixed = make(Tags, len(repository.Tags)), make(Tags, len(repository.Tags))
	if r.Unknown {
		return affected, fixed, nil
	}
	markContaining := func(to Tags, commits []string) error {
		for _, commit := range commits {
			set, err := d.versionsWith(r.In, commit)
			if err != nil {
				return fmt.Errorf("%s: %w", r.ID, err)
			}
			for i := range to {
				to[i] = to[i] || set[i]
			}
		}
		return nil
	}
	introduced := make(Tags, len(repository.Tags))
	if err := markContaining(introduced, r.Introduced); err != nil {
		return nil, nil, err
	}
	if err := markContaining(fixed, r.Fixed); err != nil {
		return nil, nil, err
	}
	for i := range affected {
		affected[i] = r.affects(introduced[i], fixed[i])
	}
	return affected, fixed, nil
}

// buildFact converts one row of facts.table from commits to versions: the affected ranges, the releases that fix
// the bug, and any partial fixes.
func (d *deriver) buildFact(r *Row) (facts.Fact, error) {
	f := facts.Fact{ID: r.ID, In: r.In, Issue: r.Issue, Evidence: r.Evidence, Unknown: r.Unknown}
	affected, fixed, err := d.affectedVersions(r)
	if err != nil {
		return f, err
	}
	// edge was merged into ziti, and its bugs are stated in versions of ziti.
	if f.In == "edge" {
		f.In = "ziti"
	}
	repository := d.repository(r)
	f.Ranges = repository.ranges(affected)
	// The oldest known version is affected, so the range has no known start.
	if len(f.Ranges) > 0 && affected[0] {
		f.Ranges[0].First = ""
	}
	f.Introduced = repository.firstDay(r) // the date of the earliest commit that introduced the bug
	// The bug is open if the newest version has it.
	f.Open = affected[len(affected)-1]
	// A release fixes the bug if it contains a fix and is the first without the bug after one that has it.
	for i := 1; i < len(affected); i++ {
		if affected[i-1] && !affected[i] && fixed[i] {
			f.Fixed = append(f.Fixed, repository.Tags[i])
		}
	}
	var parts []string
	for _, p := range r.Partly {
		set, err := d.versionsWith(r.In, p.Commit)
		if err != nil {
			return f, fmt.Errorf("%s: %w", r.ID, err)
		}
		parts = append(parts, "for "+p.What+" in "+firstTag(repository, set))
	}
	if parts != nil {
		f.Partly = "Fixed earlier " + strings.Join(parts, ", ")
	}
	f.Source, err = d.describeSource(r)
	return f, err
}

// firstDay returns the date of the earliest commit that brought the bug of a row, or "" if there is none.
func (r *Repository) firstDay(row *Row) string {
	if row.Always || len(row.Introduced) == 0 {
		return ""
	}
	var days []string
	for _, commit := range row.Introduced {
		days = append(days, r.Days[commit])
	}
	return slices.Min(days)
}

func firstTag(r *Repository, set Tags) string {
	if i := slices.Index(set, true); i >= 0 {
		return r.Tags[i]
	}
	return "no release yet"
}

// describeSource describes the commits that introduced and fixed the bug of a row, each with the first version
// that contains it, followed by the row's functions and notes.
func (d *deriver) describeSource(r *Row) (string, error) {
	listWithVersions := func(commits []string) (string, error) {
		var parts []string
		for _, commit := range commits {
			set, err := d.versionsWith(r.In, commit)
			if err != nil {
				return "", fmt.Errorf("%s: %w", r.ID, err)
			}
			parts = append(parts, commit+" ("+firstTag(d.repository(r), set)+")")
		}
		return strings.Join(parts, ", "), nil
	}
	introduced, err := listWithVersions(r.Introduced)
	if err != nil {
		return "", err
	}
	fixed, err := listWithVersions(r.Fixed)
	if err != nil {
		return "", err
	}
	text := "in every version that was read"
	switch {
	case introduced != "" && fixed != "" && r.Always:
		text = "until " + fixed + ", and again since " + introduced
	case introduced != "" && fixed != "":
		text = "from " + introduced + " to " + fixed
	case introduced != "":
		text = "since " + introduced
	case fixed != "":
		text = "until " + fixed
	case r.Unknown:
		text = "not known"
	}
	if len(r.Code) > 0 {
		text += ", in " + strings.Join(r.Code, ", ")
	}
	if r.Notes != "" {
		text += "; " + r.Notes
	}
	return text, nil
}

// bug matches what the versions of OpenZiti in the model are told apart by.
var bug = regexp.MustCompile(`^B\d\d$`)

// documentedBug matches the bugs whose fixes are switches of the model.
var documentedBug = regexp.MustCompile(`^S\d\d$`)

// releases returns the versions of OpenZiti that the model covers, from oldest on, merging consecutive versions with
// the same bugs and the same fixes of documented bugs into one range.
func (d *deriver) releases(oldest string, all []facts.Fact) []facts.Release {
	repository := d.up.Repositories["ziti"]
	if repository == nil {
		return nil
	}
	bugsByTag := d.modelledBugsByTag(repository)
	var list []facts.Release
	for i, tag := range repository.Tags {
		for _, f := range all {
			if f.In == "ziti" && documentedBug.MatchString(f.ID) && f.HasFix(tag) {
				bugsByTag[i] = append(bugsByTag[i], f.ID+"-fixed")
			}
		}
		ids := strings.Join(bugsByTag[i], " ")
		sameAsPrevious := len(list) > 0 && list[len(list)-1].Facts == ids
		switch {
		case facts.Older(tag, oldest): // the model does not cover it
		case sameAsPrevious:
			list[len(list)-1].Last = tag
		default:
			list = append(list, facts.Release{First: tag, Last: tag, Facts: ids})
		}
	}
	return list
}

// modelledBugsByTag returns, for each release tag of the repository ziti, the ids of the bugs in it by which the model
// tells versions apart. A partly fixed bug counts as fixed.
func (d *deriver) modelledBugsByTag(ziti *Repository) [][]string {
	bugsByTag := make([][]string, len(ziti.Tags))
	for i := range d.rows {
		r := &d.rows[i]
		concernsZiti := repositoryOf(r.In) == "ziti" || r.In == "edge" // edge was merged into ziti
		isModelled := r.In == "model" || bug.MatchString(r.ID)         // "model" marks a difference that is no bug
		if !concernsZiti || !isModelled {
			continue
		}
		affected, _, err := d.affectedVersions(r)
		if err != nil {
			continue // buildFact has reported it
		}
		for _, p := range r.Partly {
			partlyFixed, _ := d.versionsWith(r.In, p.Commit)
			for tag := range affected {
				affected[tag] = affected[tag] && !partlyFixed[tag]
			}
		}
		for tag, hasBug := range affected {
			if hasBug {
				bugsByTag[tag] = append(bugsByTag[tag], r.ID)
			}
		}
	}
	return bugsByTag
}
