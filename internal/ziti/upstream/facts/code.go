package facts

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// newestVersion is the key in Repository.Code for the rows that have no commits.
const newestVersion = "newest"

// codeKeys returns the keys of Repository.Code under which the functions of a row must be found.
func (r *Row) codeKeys() []string {
	if commits := r.Commits(); len(commits) > 0 {
		return commits
	}
	if len(r.Code) > 0 {
		return []string{newestVersion}
	}
	return nil
}

// checkCode checks a row of facts.table, which names a bug's commits and the functions concerned (row.Code). It returns
// an error unless each commit changes one of the functions, and each function is changed by one of the commits. If the
// row has no commits, the functions must exist in the newest version. It needs no clone, so tests notice a row that was
// edited without an update.
func (r *Repository) checkCode(row *Row) error {
	var errs []error
	var found []string // the functions that the row's commits change or, without commits, that exist
	inRow := func(function string) bool { return slices.Contains(row.Code, function) }
	for _, key := range row.codeKeys() { // its commits, or else newestVersion
		functions := r.Code[key] // as the last update found them in the clone
		found = append(found, functions...)
		if isCommit := key != newestVersion; isCommit && !slices.ContainsFunc(functions, inRow) {
			errs = append(errs, fmt.Errorf("%s: %s changes none of %s", row.ID, key, strings.Join(row.Code, ", ")))
		}
	}
	for _, function := range row.Code {
		switch {
		case slices.Contains(found, function): // as it should be
		case len(row.Commits()) == 0:
			errs = append(errs, fmt.Errorf("%s: the newest version has no %s", row.ID, function))
		default:
			errs = append(errs, fmt.Errorf("%s: none of its commits changes %s", row.ID, function))
		}
	}
	return errors.Join(errs...)
}

// findCode looks up in this clone the functions that the rows of facts.table name, each as FILE:FUNCTION. The result
// maps each commit of a row to those of its functions that the commit changes. For rows without commits, the key
// newestVersion lists the functions that exist at newestTag.
func (c Clone) findCode(rows []Row, newestTag string) (map[string][]string, error) {
	code := map[string][]string{}
	for i := range rows {
		row := &rows[i]
		if repositoryOf(row.In) != c.Name {
			continue
		}
		for _, key := range row.codeKeys() { // its commits, or else newestVersion
			for _, function := range row.Code {
				var found bool
				var err error
				if key == newestVersion {
					found, err = c.declares(newestTag, function)
				} else {
					found, err = c.changes(key, function)
				}
				if err != nil {
					return nil, err
				}
				if found && !slices.Contains(code[key], function) {
					code[key] = append(code[key], function)
				}
			}
		}
	}
	return code, nil
}

// changes reports whether a commit adds, removes or edits a function, compared with its first parent. place has the
// form FILE:FUNCTION, where FILE is the end of a path.
func (c Clone) changes(commit, place string) (bool, error) {
	lines, err := c.changedLines(commit, place)
	return lines != nil, err
}

// changedLines returns the lines that a commit adds to a function or removes from it, each after + or -. The result is
// nil unless the commit changes the function, and empty if it only moves lines within it.
func (c Clone) changedLines(commit, place string) (changed []string, err error) {
	suffix, name, _ := strings.Cut(place, ":")
	files, err := c.git("diff", "--name-only", "--no-renames", commit+"^", commit)
	if err != nil {
		return nil, err
	}
	for _, file := range filesEndingIn(files, suffix) {
		sources, err := c.fileAtTags([]string{commit + "^", commit}, file)
		if err != nil {
			return nil, err
		}
		if declaration(sources[0], name) == declaration(sources[1], name) {
			continue
		}
		before, after := declarationLines(sources[0], name), declarationLines(sources[1], name)
		if changed == nil {
			changed = []string{}
		}
		for _, line := range subtract(before, after) {
			changed = append(changed, "-"+line)
		}
		for _, line := range subtract(after, before) {
			changed = append(changed, "+"+line)
		}
	}
	return changed, nil
}

// subtract returns the difference of two multisets.
func subtract(from, other []string) (rest []string) {
	counts := map[string]int{}
	for _, line := range other {
		counts[line]++
	}
	for _, line := range from {
		counts[line]--
		if counts[line] < 0 {
			rest = append(rest, line)
		}
	}
	return rest
}

// declares reports whether the source code at a tag has a function. place has the form FILE:FUNCTION, where FILE is the
// end of a path.
func (c Clone) declares(tag, place string) (bool, error) {
	suffix, name, _ := strings.Cut(place, ":")
	files, err := c.git("ls-tree", "-r", "--name-only", tag)
	if err != nil {
		return false, err
	}
	for _, file := range filesEndingIn(files, suffix) {
		sources, err := c.fileAtTags([]string{tag}, file)
		if err != nil {
			return false, err
		}
		if declaration(sources[0], name) != "" {
			return true, nil
		}
	}
	return false, nil
}

// filesEndingIn returns the lines of a list of paths that end in suffix.
func filesEndingIn(paths, suffix string) []string {
	isOther := func(path string) bool { return !strings.HasSuffix(path, suffix) }
	return slices.DeleteFunc(strings.Split(paths, "\n"), isOther)
}

// declaration returns the text of all functions with a name in a file of Go, C or Kotlin, or the line that defines a
// constant or requires a module of that name. Comment lines and white space are left out, so that changes of them do
// not count.
func declaration(source, name string) string {
	return strings.Join(declarationLines(source, name), " ")
}

// declarationLines returns the lines of a declaration, with one blank between their words. It relies on the usual
// layout: a function ends with a brace that is indented like its first line.
func declarationLines(source, name string) (lines []string) {
	startsFunction := functionHeader(name)
	inFunction, closingBrace := false, ""
	for line := range strings.Lines(source) {
		line = strings.TrimRight(line, " \t\r\n")
		text := strings.TrimLeft(line, " \t")
		if text == "" || strings.HasPrefix(text, "//") {
			continue
		}
		fields := strings.Fields(text)
		definesName := len(fields) >= 2 && fields[0] == name // as a constant, or as a required module
		switch {
		case inFunction:
			lines = append(lines, strings.Join(fields, " "))
			inFunction = !strings.HasPrefix(line, closingBrace)
		case strings.Contains(text, "(") && startsFunction.MatchString(line):
			lines = append(lines, strings.Join(fields, " "))
			indent, isOneLiner := strings.TrimSuffix(line, text), strings.HasSuffix(text, "}")
			inFunction, closingBrace = !isOneLiner, indent+"}"
		case definesName:
			lines = append(lines, strings.Join(fields, " "))
		}
	}
	return lines
}

// functionHeader returns a pattern for the first line of a function with a name, which may be TYPE.METHOD.
func functionHeader(name string) *regexp.Regexp {
	if receiver, method, ok := strings.Cut(name, "."); ok {
		const ofType = `^func \(\w+ \*?%s\) %s\(`
		return regexp.MustCompile(fmt.Sprintf(ofType, regexp.QuoteMeta(receiver), regexp.QuoteMeta(method)))
	}
	const (
		inGo     = `^func (\([^)]*\) )?%[1]s[\[(]`
		inC      = `^\w[\w *]*[ *]%[1]s\([^;]*$`
		inKotlin = `\bfun %[1]s\(`
	)
	return regexp.MustCompile(fmt.Sprintf(inGo+"|"+inC+"|"+inKotlin, regexp.QuoteMeta(name)))
}
