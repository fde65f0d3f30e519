package hurl

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// This file reads the comments that mean something to Gyre. A role that is taken for prose would silently turn its
// check off, so whatever looks like one is either read or refused.

var (
	todoComment = regexp.MustCompile(`^#\s*TODO\b:?\s*(.*)`)
	roleComment = regexp.MustCompile(`^#\s*(?i:gyre)\s*:(.*)`)
	roleWord    = regexp.MustCompile(`("[^"]*"|\S)+`)
	// firstWord splits a comment after its first word and the punctuation around that.
	firstWord = regexp.MustCompile(`^#[^\pL\s]*\s*[^\pL\s#]*(\pL+)([^\pL]+)(.*)`)
)

func (p *parser) parseComment(line string) (err error) {
	line = strings.Join(strings.Fields(line), " ")
	if m := todoComment.FindStringSubmatch(line); m != nil {
		p.file.Todos, p.next.IsDraft = append(p.file.Todos, Todo{p.line, m[1]}), true
	}
	m := roleComment.FindStringSubmatch(line)
	if m == nil {
		if meant := mistypedRole(line); meant != "" {
			return fmt.Errorf("this comment looks like a role: write %q, or reword it", "# gyre: "+meant)
		}
		return nil
	}
	words := roleWord.FindAllString(m[1], -1)
	switch {
	case len(words) == 3 && words[0] == "route":
		p.file.Routes = append(p.file.Routes, words[1]+" "+words[2])
	case p.roleLine > 0:
		err = errors.New("an entry has only one role")
	default:
		p.roleLine = p.line
		p.next.Annotation, err = parseAnnotation(words)
	}
	return err
}

// checkTrailingComment refuses a role at the end of a line.
func checkTrailingComment(line string) error {
	if i := strings.LastIndexByte(line, '#'); i > 0 && !strings.HasSuffix(line, `"`) && mistypedRole(line[i:]) != "" {
		return errors.New("a role must have a line of its own, before its request")
	}
	return nil
}

// mistypedRole returns the role that a comment seems to give, or "" if it is prose. Such a comment has "gyre" and a
// role as its first words, each with at most one typo, and goes on as a role would, or only briefly.
func mistypedRole(comment string) string {
	const longestOptions = 2
	m := firstWord.FindStringSubmatch(strings.ToLower(comment))
	if m == nil || !isNear(m[1], "gyre") {
		return ""
	}
	words := strings.Fields(m[3])
	for _, role := range roles {
		if len(words) == 0 || !isNear(strings.TrimFunc(words[0], unicode.IsPunct), string(role)) {
			continue
		}
		meant := append([]string{string(role)}, words[1:]...)
		isBrief := m[1] == "gyre" && len(words) <= 1+longestOptions && !strings.HasSuffix(comment, ".")
		if _, err := parseAnnotation(meant); err == nil || isBrief {
			return strings.Join(meant, " ")
		}
	}
	return ""
}

// isNear reports whether two words differ by at most one letter, or by the order of two neighbours.
func isNear(a, b string) bool {
	x, y := []rune(a), []rune(b)
	for len(x) > 0 && len(y) > 0 && x[0] == y[0] {
		x, y = x[1:], y[1:]
	}
	for len(x) > 0 && len(y) > 0 && x[len(x)-1] == y[len(y)-1] {
		x, y = x[:len(x)-1], y[:len(y)-1]
	}
	return max(len(x), len(y)) <= 1 || len(x) == 2 && slices.Equal([]rune{x[1], x[0]}, y)
}
