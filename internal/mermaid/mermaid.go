// Package mermaid writes sequence diagrams in the language of Mermaid.
package mermaid

import (
	"fmt"
	"regexp"
	"strings"
)

// A Sequence is the statements of a sequence diagram. Its methods take labels of any text, and participants whose
// names have only letters, digits and underscores.
type Sequence []string

// Participant adds a column. An empty label stands for the name.
func (s *Sequence) Participant(name, label string) {
	if label != "" {
		label = " as " + escape(label)
	}
	s.add("participant %s%s", identifier(name), label)
}

// Message adds an arrow.
func (s *Sequence) Message(from, to, label string) {
	s.add("%s->>%s: %s", identifier(from), identifier(to), escape(label))
}

// Lost adds an arrow that ends in a cross, for a message that does not arrive.
func (s *Sequence) Lost(from, to, label string) {
	s.add("%s-x%s: %s", identifier(from), identifier(to), escape(label))
}

// Note adds a note that spans the columns from first to last, which may be the same.
func (s *Sequence) Note(first, last, label string) {
	over := identifier(first)
	if last != first {
		over += "," + identifier(last)
	}
	s.add("Note over %s: %s", over, escape(label))
}

// Loop puts a frame around the statements that body adds.
func (s *Sequence) Loop(label string, body func()) {
	s.add("loop %s", escape(label))
	body()
	s.add("end")
}

func (s *Sequence) add(format string, args ...any) {
	*s = append(*s, "  "+fmt.Sprintf(format, args...)+"\n")
}

// Source returns the text of the diagram.
func (s *Sequence) Source() string { return "sequenceDiagram\n" + strings.Join(*s, "") }

var (
	// A semicolon ends a statement, # begins an entity, %% a comment or a directive, and $$ a formula.
	markup = strings.NewReplacer("#", "#35;", ";", "#59;", "<", "#lt;", ">", "#gt;", "&", "#38;",
		"%%", "#37;#37;", "$$", "#36;#36;", "wrap:", "wrap#58;")
	// endWord matches the word end, which Mermaid treats as a keyword anywhere.
	endWord = regexp.MustCompile(`\bend\b`)
	// notAName matches the words that Mermaid does not take for the name of a participant.
	notAName = regexp.MustCompile(`(?i)^(\d+|(de)?activate|actor|alt|and|autonumber|box|break|create|critical|destroy|` +
		`details|else|end|links?|loop|note|off|opt|option|over|par|par_over|participant|properties|rect|title|` +
		`sequenceDiagram)$`)
)

func escape(label string) string {
	return endWord.ReplaceAllString(markup.Replace(strings.Join(strings.Fields(label), " ")), "(end)")
}

func identifier(name string) string { return notAName.ReplaceAllString(name, "_$0") }
