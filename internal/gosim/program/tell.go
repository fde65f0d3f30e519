package program

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/harness"
)

// A tell directive has either a word and a number, or JSON. The JSON is kept in Directive.Word as it was written.

// tellJSON matches a tell directive with JSON. Its groups are all before the hosts, the hosts and the JSON.
var tellJSON = regexp.MustCompile(`^(\S+\s+tell\s+)(\S+)\s+([{\["].*)`)

// maxTellSize is the size of the longest line that tell sends, which fits into a pipe.
const maxTellSize = 60_000

// isJSONTell reports whether d sends JSON. Scenarios of earlier releases may have words such as {x that only begin
// alike.
func isJSONTell(d *harness.Directive) bool {
	return d.Verb == "tell" && d.Count == 0 && strings.IndexAny(d.Word, `{["`) == 0 && json.Valid([]byte(d.Word))
}

// parseTimedLine parses line n of a scenario, a timed directive such as "5s crash n1", and adds it to p. A tell
// directive may end with JSON, which the parser of directives cannot read. The JSON is replaced by a placeholder for
// parsing, and put back afterwards.
func (p *Plan) parseTimedLine(n int, line string) error {
	m := tellJSON.FindStringSubmatch(line)
	if m == nil {
		return p.parsePlainTimedLine(n, line)
	}
	head, payload := m[1]+m[2], m[3]
	if !json.Valid([]byte(payload)) {
		// It may be a word that only begins like JSON. If not, the mistake is in the JSON.
		if p.parsePlainTimedLine(n, line) == nil {
			return nil
		}
		return fmt.Errorf("tell: invalid JSON: %w", json.Unmarshal([]byte(payload), new(any)))
	}
	if len(payload) > maxTellSize {
		return fmt.Errorf("tell: the line has %d bytes, and the limit is %d", len(payload), maxTellSize)
	}
	const placeholder = " json 0" // a word and a number, as in any other tell
	if err := p.parsePlainTimedLine(n, head+placeholder); err != nil {
		return err
	}
	p.Steps[len(p.Steps)-1].Word = payload
	return nil
}

// parsePlainTimedLine is parseTimedLine for a line without JSON.
func (p *Plan) parsePlainTimedLine(n int, line string) error {
	p.keepTrailingComment(line)
	words := harness.Words(line)
	if len(words) == 0 {
		return errors.New("write a time and a directive, as in 5s crash n1")
	}
	return p.parseStep(n, words[0], words[1:])
}

// toldLine returns the line that a tell directive writes to standard input.
func toldLine(d *harness.Directive) string {
	if isJSONTell(d) {
		return d.Word
	}
	return fmt.Sprint(d.Word, " ", d.Count)
}

// formatDirective formats a directive without its time.
func formatDirective(d *harness.Directive) string {
	if isJSONTell(d) {
		return fmt.Sprintf("tell %s %s", harness.Join(d.Nodes), d.Word)
	}
	return directiveFor(d.Verb).Usage.Print(d)
}

// isWorkload reports whether a directive is input that the scenario gives its programs. A search keeps that in every
// plan, and does not count it as a fault. A test program is different: its input is generated.
func (p *Plan) isWorkload(d harness.Directive) bool {
	return d.Verb == "tell" && !p.hasTest() || isClusterWorkload(d.Verb)
}

// workload returns the directives for which isWorkload is true.
func (p *Plan) workload() []harness.Directive {
	return slices.DeleteFunc(slices.Clone(p.Steps), func(d harness.Directive) bool { return !p.isWorkload(d) })
}
