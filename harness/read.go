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

// Read reads the words after the verb into a directive. The error says what is wrong and what to write instead.
func (u Usage) Read(d *Directive, words []string, nouns Nouns) error {
	n := slices.IndexFunc(words, func(word string) bool { return strings.Contains(word, "=") })
	if n < 0 {
		n = len(words)
	}
	forms, options := u.forms()
	if err := u.operands(d, forms, words[:n], nouns); err != nil {
		return err
	}
	return u.options(d, options, words[n:])
}

func (u Usage) operands(d *Directive, forms [][]string, words []string, nouns Nouns) (err error) {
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
	least := len(forms[0])
	for _, token := range forms[0] {
		if token[0] == '[' {
			least--
		}
	}
	if len(words) < least || len(words) > len(forms[0]) {
		return fmt.Errorf("write %s", u)
	}
	for i, word := range words {
		if err = u.operand(d, forms[0][i], word, nouns); err != nil {
			return err
		}
	}
	return nil
}

// operand reads one word. token is the word of the usage at the same place.
func (u Usage) operand(d *Directive, token, word string, nouns Nouns) (err error) {
	optional := token[0] == '['
	token = strings.Trim(token, "[]")
	choice := strings.Split(token, "|")
	switch {
	case token == "N":
		if d.Count, err = strconv.Atoi(word); err != nil || d.Count < 0 {
			return fmt.Errorf("%q is no number (write %s)", word, u)
		}
	case token == "SERVICE":
		d.Service = word
	case token == "WORD":
		d.Word = word
	case strings.Contains(token, "->"):
		d.Pairs, err = pairs(token, word, nouns)
	case len(choice) > 1:
		d.Word = word
		if !slices.Contains(choice, word) {
			return fmt.Errorf("%q is neither %s", word, strings.Join(choice, " nor "))
		}
	case token == strings.ToLower(token) && optional:
		d.Word = word
		if word != token {
			return fmt.Errorf("unexpected %q (write %s)", word, u)
		}
	case token == strings.ToLower(token):
		if word != token {
			return fmt.Errorf("write %s", u)
		}
	case token == "RELEASE":
		d.Word = word
		if nouns.Wrong(token, word) != "" {
			return errors.New(nouns.Wrong(token, word))
		}
	default:
		d.Nodes, err = Names(token, word, nouns)
	}
	return err
}

// Names reads a list of names separated by commas, where a..b is a range. noun is the word for them in the usage: if
// it does not end in S, only one name is allowed.
func Names(noun, list string, nouns Nouns) ([]string, error) {
	var names []string
	for _, word := range strings.Split(list, ",") {
		from, to, ok := strings.Cut(word, "..")
		if !ok {
			names = append(names, word)
			continue
		}
		stem, first := split(from)
		other, last := split(to)
		if first == 0 || stem != other || last <= first {
			return nil, fmt.Errorf("bad range %q (write n1..n4)", word)
		}
		for _, end := range []string{from, to} { // first, as the range may be far too long to expand
			if why := nouns.Wrong(noun, end); why != "" {
				return nil, errors.New(why)
			}
		}
		for n := first; n <= last; n++ {
			names = append(names, stem+strconv.Itoa(n))
		}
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
	if !strings.HasSuffix(noun, "S") && (len(names) > 1 || nouns.Several(names[0])) {
		return nil, fmt.Errorf("it takes one name, not %s", list)
	}
	return names, nil
}

// pairs reads a list of links separated by commas. token is the word of the usage: A->B allows any link, ROUTERS->CTLS
// only that direction.
func pairs(token, list string, nouns Nouns) ([]Pair, error) {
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

// ReadPair reads one link. token is the word of the usage, as in pairs.
func ReadPair(token, word string, nouns Nouns) (Pair, error) {
	from, to, ok := strings.Cut(word, "->")
	pair := Pair{From: from, To: to}
	if left, both := strings.CutSuffix(from, "<"); both {
		pair.From, pair.Both = left, true
	}
	if !ok || pair.From == "" || pair.To == "" {
		return pair, fmt.Errorf("%q is no link (write a->b or a<->b, and several as a->b,a->c)", word)
	}
	near, far, _ := strings.Cut(token, "->")
	if typed := len(near) > 1 && !strings.HasSuffix(near, "<"); !typed {
		near, far = "NODES", "NODES"
	} else if pair.Both {
		return pair, fmt.Errorf("%s: it has one direction (write %s->%s)", word, pair.From, pair.To)
	}
	if _, err := Names(near, pair.From, nouns); err != nil {
		return pair, err
	}
	if _, err := Names(far, pair.To, nouns); err != nil {
		return pair, err
	}
	if pair.From == pair.To && !nouns.Several(pair.From) {
		return pair, fmt.Errorf("%s is linked to itself", pair.From)
	}
	return pair, nil
}
