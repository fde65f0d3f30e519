package facts

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A commit is taken for a backport of another if they have a third of the smaller one's changed lines in common, in the
// files of a row. A backport may have another title, or the same title and less content.
const (
	sharedPart     = 3
	sharedLinesMin = 3 // or all, if the original has fewer
)

// findBackports notes the candidates that repeat the change of one of the originals. column is where facts.table has to
// list them.
func (s *rowSearch) findBackports(originals []string, column string) error {
	if len(originals) == 0 {
		return nil
	}
	list, err := s.candidates(originals)
	if err != nil {
		return err
	}
	for _, c := range list {
		original, err := s.originalOf(c.hash, originals)
		if err != nil {
			return err
		}
		if original == "" {
			if err := s.noteNamesake(c, originals); err != nil {
				return err
			}
			continue
		}
		missing, err := s.missingFrom(c.hash, original)
		if err != nil {
			return err
		}
		what := fmt.Sprintf("is a backport of %s: add it to the column %q", original, column)
		if missing != nil {
			what = fmt.Sprintf("has only a part of %s: it lacks %s. Read it, and add it to the column %q or to a line \"not\"",
				original, strings.Join(missing, ", and "), column)
		}
		if err := s.note(c, what); err != nil {
			return err
		}
	}
	return nil
}

// issueSuffix matches the parts of a title that differ in a backport: its issue, its pull request, and the word
// backport.
var issueSuffix = regexp.MustCompile(`(?i)[.,]?\s*((fix(es)?|for)\s+\S*#\d+|\(#\d+\)|\[?backport\S*)`)

func titleOf(message string) string {
	subject, _, _ := strings.Cut(message, "\n")
	return strings.TrimSpace(issueSuffix.ReplaceAllString(subject, ""))
}

// noteNamesake notes a candidate that has the title of an original and not its content. It may have been written anew
// for older code, or lack the fix.
func (s *rowSearch) noteNamesake(c candidate, originals []string) error {
	for _, original := range originals {
		subject, err := s.git("log", "-1", "--format=%s", original)
		if err != nil {
			return err
		}
		if titleOf(subject) == titleOf(c.message) {
			return s.note(c, "has only the title of "+original)
		}
	}
	return nil
}

// originalOf returns the one of the originals that has most in common with a commit, or "" if none has enough.
func (s *rowSearch) originalOf(commit string, originals []string) (best string, err error) {
	lines, err := s.changeOfFiles(commit)
	if err != nil {
		return "", err
	}
	most := 0
	for _, original := range originals {
		theirs, err := s.changeOfFiles(original)
		if err != nil {
			return "", err
		}
		shared := len(theirs) - len(subtract(theirs, lines))
		isAlike := shared*sharedPart >= min(len(lines), len(theirs)) && shared >= min(sharedLinesMin, len(theirs))
		if isAlike && shared > most {
			best, most = original, shared
		}
	}
	return best, nil
}

// commonplace matches the lines that say nothing of a change: comments, imports, lines without a word, and the usual
// handling of errors.
var commonplace = regexp.MustCompile(`^(//.*|(\w+ )?"[^"]*"|\W*|\} else \{|if err != nil \{|return( nil| err|,)*)$`)

// changeOfFiles returns the lines that a commit adds to the row's files or removes from them, each after + or -, and
// without the commonplace ones.
func (s *rowSearch) changeOfFiles(commit string) (lines []string, err error) {
	args := []string{"diff", "--no-color", "--no-ext-diff", "--unified=0", "--ignore-all-space", commit + "^", commit}
	out, err := s.git(append(args, s.paths()...)...)
	if err != nil {
		return nil, err
	}
	inHunk := false // The header of a file has lines that begin with + and -, too.
	for line := range strings.Lines(out) {
		inHunk = strings.HasPrefix(line, "@@") || inHunk && !strings.HasPrefix(line, "diff ")
		text := strings.Join(strings.Fields(line[1:]), " ")
		if inHunk && (line[0] == '+' || line[0] == '-') && !commonplace.MatchString(text) {
			lines = append(lines, line[:1]+text)
		}
	}
	return lines, nil
}

// missingFrom describes, for each of the row's functions, what a backport lacks of the original's change.
func (s *rowSearch) missingFrom(backport, original string) (missing []string, err error) {
	wanted, err := s.changeOfFunctions(original)
	if err != nil {
		return nil, err
	}
	have, err := s.changeOfFunctions(backport)
	if err != nil {
		return nil, err
	}
	for _, place := range s.row.Code {
		lines := slices.DeleteFunc(wanted[place], func(line string) bool { return commonplace.MatchString(line[1:]) })
		switch lacking := len(subtract(lines, have[place])); {
		case lacking == 0:
		case lacking == len(lines):
			missing = append(missing, "the change of "+place)
		default:
			missing = append(missing, fmt.Sprintf("%d of the %d changed lines of %s", lacking, len(lines), place))
		}
	}
	return missing, nil
}
