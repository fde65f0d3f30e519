package harness

import (
	"strconv"
	"strings"

	"gyre/sim"
)

// Usage says how a directive is written, to people and to Read: TIME crash NODES [after=N] [for=SPAN].
//
// Words in capitals stand for something: N for a number, WORD for any word, SERVICE for a service, A->B or
// ROUTERS->CTLS for links, A,B | C for groups, any other for the name of a node, or for a list of names if it ends in
// S. on|off is one of the two. What is in brackets may be omitted. A second form follows after "or".
type Usage string

// Verb returns the directive's name.
func (u Usage) Verb() string {
	verb, _, _ := strings.Cut(strings.TrimPrefix(string(u), "TIME "), " ")
	return verb
}

// Has reports whether a directive has an operand or an option, such as every= or SERVICE.
func (u Usage) Has(what string) bool {
	return strings.Contains(string(u), " "+what) || strings.Contains(string(u), "["+what)
}

// Links reports whether a directive is about links.
func (u Usage) Links() bool { return strings.Contains(string(u), "->") }

// forms splits a syntax line, such as "TIME heal [A->B] or heal A,B | C", into the operands of each alternative
// (without the verb) and the key=value options.
func (u Usage) forms() (forms [][]string, options []string) {
	forms = [][]string{nil}
	for _, word := range strings.Fields(strings.TrimPrefix(string(u), "TIME ")) {
		last := &forms[len(forms)-1]
		switch {
		case word == "or":
			forms = append(forms, nil)
		case strings.Contains(word, "="):
			options = append(options, word)
		default:
			*last = append(*last, word)
		}
	}
	for i := range forms {
		forms[i] = forms[i][1:] // the verb
	}
	return forms, options
}

// Print formats a directive, without its time, in the syntax of u. It is the inverse of Read.
func (u Usage) Print(d *Directive) string {
	words := []string{d.Verb}
	add := func(word string) {
		if word != "" {
			words = append(words, word)
		}
	}
	forms, options := u.forms()
	// The first form gives the operands. The only second form lists the sides of a partition, which follow below.
	for _, token := range forms[0] {
		add(d.formatOperand(token))
	}

	groups := make([]string, len(d.Groups))
	for i := range d.Groups {
		groups[i] = Join(d.Groups[i])
	}
	add(strings.Join(groups, " | "))

	for _, option := range options {
		key, _, _ := strings.Cut(strings.TrimPrefix(option, "["), "=")
		required := option[0] != '['
		if value := d.formatOption(key, required); value != "" {
			add(key + "=" + value)
		}
	}
	return strings.Join(words, " ")
}

// formatOperand returns the text of one operand of d. token is its pattern in the syntax line: an upper-case
// placeholder, a link, a choice such as on|off, or a lower-case keyword. Brackets mark it as optional.
func (d *Directive) formatOperand(token string) string {
	optional := strings.HasPrefix(token, "[")
	token = strings.Trim(token, "[]")
	isLink, isChoice := strings.Contains(token, "->"), strings.Contains(token, "|")
	switch {
	case token == "N":
		return strconv.Itoa(d.Count)
	case token == "SERVICE":
		return d.Service
	case isLink:
		pairs := make([]string, len(d.Pairs))
		for i := range d.Pairs {
			pairs[i] = d.Pairs[i].String()
		}
		return strings.Join(pairs, ",")
	case token == "RELEASE", token == "WORD", isChoice, optional && isKeyword(token):
		return d.Word
	case isKeyword(token):
		return token
	}
	return Join(d.Nodes) // a placeholder for nodes
}

// formatOption returns the value of option key as text, or "" if the option is zero and not required.
func (d *Directive) formatOption(key string, required bool) string {
	var span sim.Duration
	switch key {
	case "after", "x", "terminators":
		if d.Count != 0 || required {
			return strconv.Itoa(d.Count)
		}
		return ""
	case "times":
		if d.Times != 0 {
			return strconv.Itoa(d.Times)
		}
		return ""
	case "state":
		if d.State != 0 {
			return strconv.Itoa(d.State)
		}
		return ""
	case "until":
		span = sim.Duration(d.Until)
	case "for":
		span = d.For
	default: // by, down and every
		span = d.Span
	}
	if span == 0 && !required {
		return ""
	}
	return span.String()
}
