package facts

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A rowSearch looks for released commits that a row of facts.table lacks.
type rowSearch struct {
	Clone
	repository *Repository
	row        *Row
	notes      []string
	noted      []string // the commits that the notes are about
}

// A candidate is a released commit that changes one of a row's functions, and that the row does not list.
type candidate struct{ hash, message string }

// findUnlisted returns a note about each released commit that facts.table may lack. r is what was just read of the
// clone, and before what had been read earlier, or nil.
func (c Clone) findUnlisted(rows []Row, r, before *Repository) (notes []string, err error) {
	for i := range rows {
		s := rowSearch{Clone: c, repository: r, row: &rows[i]}
		if repositoryOf(s.row.In) != c.Name || len(s.row.Code) == 0 {
			continue
		}
		if err := s.run(before); err != nil {
			return nil, fmt.Errorf("%s: %w", s.row.ID, err)
		}
		notes = append(notes, s.notes...)
	}
	return notes, nil
}

// run notes each commit once, with the strongest evidence that there is for it.
func (s *rowSearch) run(before *Repository) error {
	// A fix that is backported can bring a bug with it, so the commits that introduced the bug have backports too.
	if err := s.findBackports(s.row.Introduced, "introduced"); err != nil {
		return err
	}
	if s.row.In == "model" {
		return nil
	}
	if err := s.findBackports(s.row.Fixed, "fixed"); err != nil {
		return err
	}
	fixes, err := s.findByIssue()
	if err != nil {
		return err
	}
	// The backport of a fix usually has an issue of its own.
	if err := s.findBackports(fixes, "fixed"); err != nil || before == nil {
		return err
	}
	return s.findChangesSince(before.Tags)
}

// findByIssue notes the commits whose messages name the row's issue, and returns them. That finds the first fix of a
// bug, and a fix that was written anew for an older release line.
func (s *rowSearch) findByIssue() (found []string, err error) {
	var numbers []string
	for _, m := range regexp.MustCompile(`(?:^| )`+s.Name+`(#\d+)`).FindAllStringSubmatch(s.row.Issue, -1) {
		numbers = append(numbers, m[1])
	}
	if numbers == nil {
		return nil, nil
	}
	// An issue of another repository has that name before its number.
	mention := regexp.MustCompile(`(?:^|[^\w-]|\b` + s.Name + `)(` + strings.Join(numbers, "|") + `)\b`)
	list, err := s.candidates(s.row.Fixed, "--extended-regexp", "--grep="+strings.Join(numbers, "|"))
	if err != nil {
		return nil, err
	}
	for _, c := range list {
		if m := mention.FindStringSubmatch(c.message); m != nil {
			found = append(found, c.hash)
			if err := s.note(c, "names "+s.Name+m[1]+", and may fix it"); err != nil {
				return nil, err
			}
		}
	}
	return found, nil
}

// findChangesSince notes the commits that change the row's functions in new versions that have the bug. Nothing else
// shows a fix that has neither an original nor the row's issue.
func (s *rowSearch) findChangesSince(knownTags []string) error {
	hasBug := func(i int) bool {
		contains := func(commit string) bool { return s.repository.Commits[commit][i] }
		isFixed, isIntroduced := slices.ContainsFunc(s.row.Fixed, contains), slices.ContainsFunc(s.row.Introduced, contains)
		return s.row.affects(isIntroduced, isFixed)
	}
	var tags, old []string
	for i, tag := range s.repository.Tags {
		if slices.Contains(knownTags, tag) {
			old = append(old, tag)
		} else if hasBug(i) {
			tags = append(tags, tag)
		}
	}
	list, err := s.candidatesIn(tags, old)
	if err != nil {
		return err
	}
	for _, c := range list {
		subject, _, _ := strings.Cut(c.message, "\n")
		if err := s.note(c, fmt.Sprintf("is new, and changes its code: %q", subject)); err != nil {
			return err
		}
	}
	return nil
}

// candidates returns the candidates in the versions that contain none of the given commits, apart from the ancestors of
// those. The options select among them, as in git log.
func (s *rowSearch) candidates(commits []string, options ...string) ([]candidate, error) {
	tags := slices.Clone(s.repository.Tags)
	for _, commit := range commits {
		containing, err := s.versionsWith(commit)
		if err != nil {
			return nil, err
		}
		tags = slices.DeleteFunc(tags, func(tag string) bool { return containing[slices.Index(s.repository.Tags, tag)] })
	}
	return s.candidatesIn(tags, commits, options...)
}

// candidatesIn returns the candidates in the history of the tags that are in none of the excluded revisions, oldest
// first.
func (s *rowSearch) candidatesIn(tags, excluded []string, options ...string) (list []candidate, err error) {
	if len(tags) == 0 {
		return nil, nil
	}
	// A commit without a parent changes nothing.
	args := []string{"log", "-z", "--reverse", "--full-history", "--no-merges", "--min-parents=1", "--format=%H %B"}
	out, err := s.git(slices.Concat(args, options, tags, []string{"--not"}, excluded, s.paths())...)
	if err != nil {
		return nil, err
	}
	known := slices.Concat(s.row.Commits(), s.row.Dismissed, s.noted)
	for entry := range strings.SplitSeq(out, "\x00") {
		hash, message, ok := strings.Cut(entry, " ")
		if !ok || slices.ContainsFunc(known, func(short string) bool { return strings.HasPrefix(hash, short) }) {
			continue
		}
		change, err := s.changeOfFunctions(hash)
		if err != nil {
			return nil, err
		}
		if len(change) > 0 {
			list = append(list, candidate{hash[:hashLength], message})
		}
	}
	return list, nil
}

// hashLength is how many digits of a commit's hash facts.table has.
const hashLength = 9

// paths returns the arguments that limit a command of git to the files of the row's functions.
func (s *rowSearch) paths() []string {
	args := []string{"--"}
	for _, place := range s.row.Code {
		suffix, _, _ := strings.Cut(place, ":")
		args = append(args, "*"+suffix)
	}
	return args
}

// changeOfFunctions returns the changed lines of each of the row's functions that a commit changes.
func (s *rowSearch) changeOfFunctions(commit string) (map[string][]string, error) {
	change := map[string][]string{}
	for _, place := range s.row.Code {
		lines, err := s.changedLines(commit, place)
		if err != nil {
			return nil, err
		}
		if lines != nil {
			change[place] = lines
		}
	}
	return change, nil
}

// versionsWith returns the versions that contain a commit, which the table need not list.
func (s *rowSearch) versionsWith(commit string) (Tags, error) {
	if set := s.repository.Commits[commit]; set != nil {
		return set, nil
	}
	return s.tagsContaining(s.repository, commit)
}

// note adds a note about a commit. what follows the commit and its first version.
func (s *rowSearch) note(c candidate, what string) error {
	containing, err := s.versionsWith(c.hash)
	if err != nil {
		return err
	}
	s.notes = append(s.notes, fmt.Sprintf("%s: %s (%s) %s", s.row.ID, c.hash, firstTag(s.repository, containing), what))
	s.noted = append(s.noted, c.hash)
	return nil
}
