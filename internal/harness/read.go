package harness

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/sim"
)

// Limits of what a directive may say.
const (
	CountMax = 10_000        // a count
	SpanMax  = 24 * sim.Hour // a span
)

// Nouns checks the names that directives use.
type Nouns interface {
	// Wrong says why a word is not what the usage asks for with a noun such as NODES, CTL or RELEASE. It returns an empty
	// string if the word is right.
	Wrong(noun, word string) string
	// Several reports whether a name stands for several nodes.
	Several(name string) bool
}

// Read parses the words after the verb into d: first operands, then key=value options. The error says what is
// wrong and what to write instead.
func (u Usage) Read(d *Directive, words []string, nouns Nouns) error {
	numOperands := slices.IndexFunc(words, func(word string) bool { return strings.Contains(word, "=") })
	if numOperands < 0 {
		numOperands = len(words)
	}
	forms, options := u.forms()
	if err := u.parseOperands(d, forms, words[:numOperands], nouns); err != nil {
		return err
	}
	return u.parseOptions(d, options, words[numOperands:])
}

// parseOperands parses the positional words of a directive into d. forms lists the alternative operand patterns of the
// syntax line u, and the first normally applies. If there is a second and the words contain "|", they are instead the
// sides of a partition, as in "a,b | c".
func (u Usage) parseOperands(d *Directive, forms [][]string, words []string, nouns Nouns) (err error) {
	if all := strings.Join(words, ""); len(forms) > 1 && strings.Contains(all, "|") {
		for _, side := range strings.Split(all, "|") {
			names, err := Names("NODES", side, nouns)
			if err != nil {
				return err
			}
			d.Groups = append(d.Groups, names)
		}
		return nil
	}
	// Operands in brackets are optional.
	required := len(forms[0])
	for _, token := range forms[0] {
		if token[0] == '[' {
			required--
		}
	}
	if len(words) < required || len(words) > len(forms[0]) {
		return fmt.Errorf("write %s", u)
	}
	for i, word := range words {
		if err = u.parseOperand(d, forms[0][i], word, nouns); err != nil {
			return err
		}
	}
	return nil
}

// parseOperand parses one positional word of a directive into the matching field of d. token is the pattern for that
// word in the syntax line u: an upper-case placeholder, a link, a choice such as on|off, or a lower-case keyword.
// Brackets mark it as optional.
func (u Usage) parseOperand(d *Directive, token, word string, nouns Nouns) (err error) {
	optional := token[0] == '['
	token = strings.Trim(token, "[]")
	choice := strings.Split(token, "|")
	switch {
	case token == "N":
		d.Count, err = strconv.Atoi(word)
		if err != nil || d.Count < 0 {
			return fmt.Errorf("%q is no number (write %s)", word, u)
		}
	case token == "SERVICE":
		d.Service = word
	case token == "WORD":
		d.Word = word
	case strings.Contains(token, "->"):
		d.Pairs, err = parsePairs(token, word, nouns)
	case len(choice) > 1:
		d.Word = word
		if !slices.Contains(choice, word) {
			return fmt.Errorf("%q is neither %s", word, strings.Join(choice, " nor "))
		}
	case isKeyword(token) && optional:
		d.Word = word
		if word != token {
			return fmt.Errorf("unexpected %q (write %s)", word, u)
		}
	case isKeyword(token):
		if word != token {
			return fmt.Errorf("write %s", u)
		}
	case token == "RELEASE":
		d.Word = word
		if nouns.Wrong(token, word) != "" {
			return errors.New(nouns.Wrong(token, word))
		}
	default: // a placeholder for nodes, such as NODES or CTL
		d.Nodes, err = Names(token, word, nouns)
	}
	return err
}

// isKeyword reports whether a token of a syntax line stands for itself. Placeholders are in upper case.
func isKeyword(token string) bool { return token == strings.ToLower(token) }

// Names parses a comma-separated list of distinct node names, expanding ranges such as n1..n4, and validates each name
// with nouns. noun is the kind of node expected, such as ROUTER or ROUTERS; only a plural allows more than one node.
func Names(noun, list string, nouns Nouns) ([]string, error) {
	var names []string
	for _, word := range strings.Split(list, ",") {
		from, to, ok := strings.Cut(word, "..")
		if !ok {
			names = append(names, word)
			continue
		}
		expanded, err := expandRange(noun, from, to, nouns)
		if err != nil {
			return nil, err
		}
		names = append(names, expanded...)
	}
	seen := map[string]bool{}
	for _, name := range names {
		if why := nouns.Wrong(noun, name); why != "" {
			return nil, errors.New(why)
		}
		if seen[name] {
			return nil, fmt.Errorf("%s is named twice", name)
		}
		seen[name] = true
	}
	takesOne := !strings.HasSuffix(noun, "S")
	namesSeveral := len(names) > 1 || nouns.Several(names[0])
	if takesOne && namesSeveral {
		return nil, fmt.Errorf("it takes one name, not %s", list)
	}
	return names, nil
}

// expandRange returns the names of a range such as n1..n4, given its two ends.
func expandRange(noun, from, to string, nouns Nouns) (names []string, err error) {
	stem, first := splitNumberSuffix(from)
	otherStem, last := splitNumberSuffix(to)
	ascending := 0 < first && first < last // a name without a number gives 0
	if stem != otherStem || !ascending {
		return nil, fmt.Errorf("bad range %q (write n1..n4)", from+".."+to)
	}
	// Validate the ends first, because a mistyped range may be far too long to expand.
	for _, end := range []string{from, to} {
		if why := nouns.Wrong(noun, end); why != "" {
			return nil, errors.New(why)
		}
	}
	for n := first; n <= last; n++ {
		names = append(names, stem+strconv.Itoa(n))
	}
	return names, nil
}

// parsePairs parses a comma-separated list of distinct links. token is the pattern that each link must match, such as
// A->B or ROUTERS->CTLS.
func parsePairs(token, list string, nouns Nouns) ([]Pair, error) {
	words := strings.Split(list, ",")
	all := make([]Pair, 0, len(words))
	for _, word := range words {
		pair, err := ReadPair(token, word, nouns)
		if err != nil {
			return nil, err
		}
		if slices.Contains(all, pair) {
			return nil, fmt.Errorf("%s is named twice", word)
		}
		all = append(all, pair)
	}
	return all, nil
}

// ReadPair parses one link, a->b or a<->b. token is the placeholder in the usage: A->B allows any link, while
// ROUTERS->CTLS allows only that direction between those kinds of nodes.
func ReadPair(token, word string, nouns Nouns) (Pair, error) {
	from, to, ok := strings.Cut(word, "->")
	pair := Pair{From: from, To: to}
	if left, both := strings.CutSuffix(from, "<"); both {
		pair.From, pair.Both = left, true
	}
	if !ok || pair.From == "" || pair.To == "" {
		return pair, fmt.Errorf("%q is no link (write a->b or a<->b, and several as a->b,a->c)", word)
	}
	// The patterns A->B and A<->B accept any nodes; longer names restrict the kind of node.
	fromNoun, toNoun, _ := strings.Cut(token, "->")
	restrictsKinds := len(fromNoun) > 1 && !strings.HasSuffix(fromNoun, "<")
	if !restrictsKinds {
		fromNoun, toNoun = "NODES", "NODES"
	} else if pair.Both {
		return pair, fmt.Errorf("%s: it has one direction (write %s->%s)", word, pair.From, pair.To)
	}
	if _, err := Names(fromNoun, pair.From, nouns); err != nil {
		return pair, err
	}
	if _, err := Names(toNoun, pair.To, nouns); err != nil {
		return pair, err
	}
	if pair.From == pair.To && !nouns.Several(pair.From) {
		return pair, fmt.Errorf("%s is linked to itself", pair.From)
	}
	return pair, nil
}
