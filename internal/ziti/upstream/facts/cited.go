package facts

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/ziti/study/catalogue"
)

// ChangedBugs returns a note for each open bug that cites a function, or another declaration, whose code at the head of
// its clone is not what was read. Comments, layout, and a move within the directory are no change. The last notes name
// the bugs that could not be checked for lack of a clone.
func ChangedBugs(clones []Clone, open *catalogue.Open) (notes []string, err error) {
	unchecked := map[string][]string{} // by repository
	for _, bug := range open.Bugs {
		if !bug.IsOpen() {
			continue
		}
		var changed []string
		for _, cited := range bug.Source {
			i := slices.IndexFunc(clones, func(c Clone) bool { return c.Name == cited.Repository })
			if i < 0 {
				unchecked[cited.Repository] = append(unchecked[cited.Repository], bug.Name)
				continue
			}
			names, err := clones[i].changedSince(cited)
			if err != nil {
				return nil, fmt.Errorf("%s: %s: %w", bug.Name, cited.At, err)
			}
			changed = append(changed, names...)
		}
		slices.Sort(changed)
		if changed != nil {
			notes = append(notes, fmt.Sprintf("%s cites code that has changed since it was read: %s", bug.Name,
				strings.Join(slices.Compact(changed), ", ")))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(unchecked)) {
		notes = append(notes, fmt.Sprintf("without %s=DIR, the code that these bugs cite was not compared: %s", name,
			strings.Join(slices.Compact(unchecked[name]), ", ")))
	}
	return notes, nil
}

// changedSince returns the declarations with one of the cited lines that the head of the clone lacks, as FILE:NAME.
func (c Clone) changedSince(cited catalogue.Lines) (names []string, err error) {
	if _, err := c.git("merge-base", "--is-ancestor", cited.Commit, "HEAD"); err != nil {
		return nil, fmt.Errorf("the head of %s lacks the commit %.9s, which was read: update the clone", c.Dir, cited.Commit)
	}
	sources, err := c.fileAtTags([]string{cited.Commit, "HEAD"}, cited.Path)
	if err != nil {
		return nil, err
	}
	isElsewhere := func(d topLevel) bool { return d.last < cited.First || d.first > cited.Last }
	read := slices.DeleteFunc(splitTopLevel(sources[0]), isElsewhere)
	if len(read) == 0 {
		return nil, fmt.Errorf("these lines have no code at %.9s", cited.Commit)
	}
	read = withoutThoseIn(read, sources[1])
	if len(read) == 0 {
		return nil, nil
	}
	neighbours, err := c.git("ls-tree", "--name-only", "HEAD", path.Dir(cited.Path)+"/")
	if err != nil {
		return nil, err
	}
	for _, file := range filesEndingIn(neighbours, path.Ext(cited.Path)) {
		source, err := c.fileAtTags([]string{"HEAD"}, file)
		if err != nil {
			return nil, err
		}
		read = withoutThoseIn(read, source[0])
	}
	for _, d := range read {
		names = append(names, cited.Repository+"/"+cited.Path+":"+d.name())
	}
	return names, nil
}

// withoutThoseIn removes from list the declarations that a source file has.
func withoutThoseIn(list []topLevel, source string) []topLevel {
	have := splitTopLevel(source)
	return slices.DeleteFunc(list, func(d topLevel) bool {
		return slices.ContainsFunc(have, func(other topLevel) bool { return slices.Equal(d.tokens, other.tokens) })
	})
}

// A topLevel is a declaration at the top level of a file of Go or C.
type topLevel struct {
	first, last int // lines
	tokens      []string
}

// sourceToken matches a comment, a literal, a word, a newline, or any other character but a space.
var sourceToken = regexp.MustCompile(`//.*|/\*(?s:.*?)\*/|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|` + "`[^`]*`" +
	`|\w+|\n|\S`)

// splitTopLevel returns the declarations of a file, without their comments and layout. A declaration ends with the
// first line after which no bracket is open, unless a brace follows.
func splitTopLevel(source string) (list []topLevel) {
	line, depth, hasEnded := 1, 0, true
	for _, token := range sourceToken.FindAllString(source, -1) {
		first := line
		line += strings.Count(token, "\n")
		if token == "\n" || strings.HasPrefix(token, "//") || strings.HasPrefix(token, "/*") {
			hasEnded = hasEnded || token == "\n" && depth <= 0
			continue
		}
		if hasEnded && (token != "{" || list == nil) {
			list = append(list, topLevel{first: first})
		}
		d := &list[len(list)-1]
		switch token {
		case "(", "[", "{":
			depth++
		case ")", "]", "}":
			depth--
			if n := len(d.tokens); n > 0 && d.tokens[n-1] == "," { // Go wants a comma if the bracket has its own line.
				d.tokens = d.tokens[:n-1]
			}
		}
		d.tokens, d.last, hasEnded = append(d.tokens, token), line, false
	}
	return list
}

// declaredName matches the name of a function in Go or C, or else that of a type, variable, constant or macro.
var declaredName = regexp.MustCompile(`^func (?:\(.*?\) )?(\w+)|^(?:type|var|const|# define) (?:\( )?(\w+)|(\w+) \(`)

func (d topLevel) name() string {
	if m := declaredName.FindStringSubmatch(strings.Join(d.tokens, " ")); m != nil {
		return m[1] + m[2] + m[3]
	}
	return fmt.Sprint(d.first)
}
