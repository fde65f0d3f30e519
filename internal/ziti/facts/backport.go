package facts

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// closing matches what backports have in another form: the issue that a commit closes, and its pull request.
var closing = regexp.MustCompile(`(?i)[.,]?\s*((fix(es)?|for)\s+\S*#\d+|\(#\d+\)|\[?backport\S*)`)

// title returns the subject of a commit without that.
func title(subject string) string { return strings.TrimSpace(closing.ReplaceAllString(subject, "")) }

// backports names commits that have the subject of one which mended something, and are in versions that still have it
// by facts.table.
func (c Clone) backports(rows []Row, r *Repository) (notes []string, err error) {
	out, err := c.git("log", "--tags", "--no-merges", "--format=%h %s")
	if err != nil {
		return nil, err
	}
	same := map[string][]string{} // title to commits
	for line := range strings.Lines(out) {
		commit, subject, _ := strings.Cut(strings.TrimSpace(line), " ")
		if t := title(subject); len(t) > 20 {
			same[t] = append(same[t], commit)
		}
	}
	for i := range rows {
		row := &rows[i]
		if repositoryOf(row.In) != c.Name {
			continue
		}
		for _, mended := range row.Mended {
			subject, err := c.git("log", "-1", "--format=%s", mended)
			if err != nil {
				return nil, err
			}
			for _, commit := range same[title(subject)] {
				known := func(k string) bool { return strings.HasPrefix(commit, k) || strings.HasPrefix(k, commit) }
				if slices.ContainsFunc(row.Mended, known) {
					continue
				}
				set, err := c.containing(r, commit)
				if err != nil {
					return nil, err
				}
				if slices.Contains(set, true) {
					notes = append(notes, fmt.Sprintf("%s: %s (%s) may be a backport of %s: add it to facts.table", row.ID, commit,
						first(r, set), mended))
				}
			}
		}
	}
	return notes, nil
}
