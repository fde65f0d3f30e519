package facts

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// issueSuffix matches the parts of a commit subject that differ in a backport: the issue it closes, its pull
// request, and the word backport.
var issueSuffix = regexp.MustCompile(`(?i)[.,]?\s*((fix(es)?|for)\s+\S*#\d+|\(#\d+\)|\[?backport\S*)`)

// normalizeSubject strips issueSuffix from a commit subject, so that a backport and its original compare equal.
func normalizeSubject(subject string) string {
	return strings.TrimSpace(issueSuffix.ReplaceAllString(subject, ""))
}

// genericSubjectMax is the length up to which a commit subject is too generic to identify a backport.
const genericSubjectMax = 20

// findBackports looks for backports that facts.table is missing. Each row of that table describes a bug, with the
// commits that fix it and the functions concerned. A backport is a released commit that has the same subject as a
// listed fix and changes one of these functions. findBackports returns a note about each for the maintainer.
func (c Clone) findBackports(rows []Row, r *Repository) (notes []string, err error) {
	out, err := c.git("log", "--tags", "--no-merges", "--format=%h %s")
	if err != nil {
		return nil, err
	}
	commitsBySubject := map[string][]string{}
	for line := range strings.Lines(out) {
		commit, subject, _ := strings.Cut(strings.TrimSpace(line), " ")
		if normalized := normalizeSubject(subject); len(normalized) > genericSubjectMax { // a short one says too little
			commitsBySubject[normalized] = append(commitsBySubject[normalized], commit)
		}
	}

	for i := range rows {
		row := &rows[i]
		if repositoryOf(row.In) != c.Name {
			continue
		}
		for _, fix := range row.Fixed {
			subject, err := c.git("log", "-1", "--format=%s", fix)
			if err != nil {
				return nil, err
			}
			found, err := c.backportNotes(r, row, fix, commitsBySubject[normalizeSubject(subject)])
			if err != nil {
				return nil, err
			}
			notes = append(notes, found...)
		}
	}
	return notes, nil
}

// backportNotes returns a note about each of the candidates, commits with the same subject as fix, that row does not
// list although it is released and changes one of the row's functions.
func (c Clone) backportNotes(r *Repository, row *Row, fix string, candidates []string) (notes []string, err error) {
	for _, commit := range candidates {
		// Either hash may be abbreviated.
		isSameCommit := func(listed string) bool {
			return strings.HasPrefix(commit, listed) || strings.HasPrefix(listed, commit)
		}
		if slices.ContainsFunc(row.Fixed, isSameCommit) {
			continue
		}
		containing, err := c.tagsContaining(r, commit)
		if err != nil {
			return nil, err
		}
		related, err := c.changesAny(commit, row.Code)
		if err != nil {
			return nil, err
		}
		if released := slices.Contains(containing, true); related && released {
			notes = append(notes, fmt.Sprintf("%s: %s (%s) may be a backport of %s: add it to facts.table", row.ID, commit,
				firstTag(r, containing), fix))
		}
	}
	return notes, nil
}
