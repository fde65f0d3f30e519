package program

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/harness"
	"gyre/sim"
)

// Real reports whether a scenario is about real programs and not about the model of OpenZiti. The first line that only
// one of them has decides.
func Real(text string) bool {
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		switch {
		case len(words) == 0 || words[0][0] == '#':
		case words[0] == "cluster" || words[0] == "service" || words[0] == "services":
			return false
		case slices.Contains([]string{"host", "client", "test", "role", "files", "date", "disk", "clock"}, words[0]),
			len(words) > 3 && words[2] == "runs": // the first word has a typing mistake
			return true
		}
	}
	return false
}

// Parse reads a scenario. path is its file, for errors and as the place from which programs are found. The error has a
// line for each mistake.
func Parse(path, text string) (*Plan, error) {
	dir, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	p := &Plan{Name: strings.TrimSuffix(filepath.Base(path), ".txt"), Dir: dir, Seed: 1, Date: dateUsual}
	var wrong []error
	n := 0
	for line := range strings.Lines(text) {
		n++
		if err := p.line(n, strings.TrimSpace(line)); err != nil {
			wrong = append(wrong, fmt.Errorf("%s:%d: %w", path, n, err))
		}
	}
	if p.Clock == "" && found.MatchString(text) {
		p.Clock = stands
	}
	switch {
	case len(wrong) > 0:
	case len(p.Groups) == 0:
		wrong = append(wrong, fmt.Errorf("%s: no host (write host n1 runs ./server)", path))
	case p.Settle == 0:
		wrong = append(wrong, fmt.Errorf("%s: no settle: a scenario ends with it (write settle 1m)", path))
	}
	return p, errors.Join(wrong...)
}

// line reads one line.
func (p *Plan) line(n int, line string) error {
	verb, rest := line, ""
	if blank := strings.IndexAny(line, " \t"); blank >= 0 {
		verb, rest = line[:blank], line[blank+1:]
	}
	for _, h := range heads() {
		if verb == h.verb() {
			if !h.free() {
				rest = strings.Join(harness.Words(rest), " ")
			}
			return h.read(p, strings.TrimSpace(rest))
		}
	}
	switch {
	case verb == "":
		return nil
	case verb[0] != '#':
		words := harness.Words(line)
		return p.step(n, words[0], words[1:])
	case len(p.Groups) == 0:
		p.Story = append(p.Story, strings.TrimSpace(line[1:]))
	}
	return nil
}

// runsWord stands between hosts and their command.
var runsWord = regexp.MustCompile(`\sruns\s`)

// group reads hosts and what they run.
func (p *Plan) group(verb, usage, rest string) error {
	parts := runsWord.Split(rest, 2)
	head, command, ok := parts[0], parts[len(parts)-1], len(parts) == 2
	words := strings.Fields(head)
	if !ok || len(words)%2 != 1 || strings.TrimSpace(command) == "" || verb == "test" && len(words) != 1 {
		return fmt.Errorf("%s: write %s", verb, usage)
	}
	names, err := harness.Names("NODES", words[0], newNames(p.Hosts()))
	if err != nil {
		return err
	}
	g := Group{Names: names, Command: strings.TrimSpace(command), Client: verb != "host", Test: verb == "test"}
	for i := 1; i < len(words); i += 2 {
		d, err := harness.Span(words[i], words[i+1])
		switch {
		case err != nil:
			return err
		case words[i] == "at":
			g.At = sim.Time(d)
		case words[i] == "every" && d > 0:
			g.Every = d
		default:
			return fmt.Errorf("%s: write %s", verb, usage)
		}
	}
	if _, _, err := split(g.Command); err != nil {
		return err
	}
	p.Groups = append(p.Groups, g)
	return nil
}

// newNames allows names that are not taken.
type newNames harness.Cast

func (n newNames) Several(string) bool { return false }

func (n newNames) Wrong(_, name string) string {
	for _, r := range name {
		if r != '-' && r != '.' && (r < '0' || r > '9') && (r < 'a' || r > 'z') {
			return fmt.Sprintf("bad name %q: write small letters, digits, dots and dashes", name)
		}
	}
	if name == "" || slices.Contains(n, name) {
		return fmt.Sprintf("the name %q is empty or taken", name)
	}
	return ""
}

func (p *Plan) link(rest string) error {
	words := strings.Fields(rest)
	if len(words) == 0 {
		return errors.New("link: write link n1<->n2 latency=5ms [jitter=1ms]")
	}
	pair, err := harness.ReadPair("A->B", words[0], p.Hosts())
	if err != nil {
		return err
	}
	o, err := harness.Options(words[1:], "latency", "jitter")
	if err != nil {
		return err
	}
	l := Link{Pair: pair}
	if l.Latency, err = harness.Span("latency", o["latency"]); err != nil {
		return err
	}
	if o["jitter"] != "" {
		if l.Jitter, err = harness.Span("jitter", o["jitter"]); err != nil {
			return err
		}
	}
	p.Links = append(p.Links, l)
	return nil
}

func (p *Plan) expect(rest string) error {
	kind, text, _ := strings.Cut(rest, " ")
	var err error
	text = strings.TrimSpace(text)
	switch {
	case text == "" && kind == register:
	case text != "" && kind == succeeds:
		_, _, err = split(text)
	case Expectation{Kind: kind}.names():
		_, err = p.speakers(text)
	case text != "" && Expectation{Kind: kind}.matches():
		var r *regexp.Regexp
		if r, err = regexp.Compile(text); err == nil {
			err = Expectation{kind, text}.invariant(r.NumSubexp())
		}
	default:
		var have []string
		for _, e := range Expectations() {
			have = append(have, e[0])
		}
		err = fmt.Errorf("expect: write one of: %s", strings.Join(have, ", "))
	}
	p.Expect = append(p.Expect, Expectation{kind, text})
	return err
}

// step reads a directive of the timeline.
func (p *Plan) step(n int, when string, words []string) error {
	at, err := sim.ParseDuration(when)
	if err != nil || len(words) == 0 {
		var have []string
		for _, h := range heads() {
			have = append(have, h.verb())
		}
		return fmt.Errorf("%q is neither a time (write 5s crash n1) nor one of: %s", when, strings.Join(have, ", "))
	}
	d := harness.Directive{At: sim.Time(at), Line: n}
	if err := p.read(&d, words); err != nil {
		return err
	}
	if last := len(p.Steps) - 1; last >= 0 && d.At < p.Steps[last].At {
		return fmt.Errorf("%s lies before the line above (%s)", d.At, p.Steps[last].At)
	}
	p.Steps = append(p.Steps, d)
	return nil
}

// read reads a directive without its time.
func (p *Plan) read(d *harness.Directive, words []string) error {
	if len(words) == 0 {
		return errors.New("no directive (write crash n1)")
	}
	all, verb := rows(), harness.CanonicalVerb(words[0])
	i := slices.IndexFunc(all, func(r harness.Row[*world]) bool { return r.Usage.Verb() == verb })
	if i < 0 {
		var have []string
		for _, r := range all {
			have = append(have, r.Usage.Verb())
		}
		like := ""
		like = meant(words[0], have)
		if like != "" {
			like = "did you mean " + like + "? "
		}
		return fmt.Errorf("unknown directive %q (%shave %s)", words[0], like, strings.Join(have, ", "))
	}
	d.Verb = verb
	if err := all[i].Usage.Read(d, words[1:], nouns{p.Hosts(), p.Roles}); err != nil {
		return fmt.Errorf("%s: %w", words[0], err)
	}
	return nil
}

// split parts a command into words: first variables, as in KEY=VALUE, then the program and its arguments. Quotes keep
// blanks, as in a shell; nothing else is special.
func split(command string) (vars, words []string, err error) {
	var word strings.Builder
	quote, begun := rune(0), false
	for _, r := range command {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote, begun = r, true
		case quote == 0 && (r == ' ' || r == '\t'):
			if begun {
				words = append(words, word.String())
			}
			word.Reset()
			begun = false
		default:
			word.WriteRune(r)
			begun = true
		}
	}
	if quote != 0 {
		return nil, nil, fmt.Errorf("a quote %c is not closed: %s", quote, command)
	}
	if begun {
		words = append(words, word.String())
	}
	program := slices.IndexFunc(words, func(w string) bool { return !strings.Contains(w, "=") })
	if program < 0 {
		return nil, nil, fmt.Errorf("no program in: %s", command)
	}
	return words[:program], words[program:], nil
}
