package plan

import (
	"slices"
	"strings"

	"gyre/checker"
)

// suggestVerb maps a word that users commonly try, such as kill, to the directive that they probably mean, for an
// error message. Other words are returned unchanged.
func suggestVerb(word string) string {
	switch word {
	case "kill", "shutdown", "stop":
		return "crash"
	case "bounce", "reboot":
		return "restart"
	case "freeze", "sleep", "suspend":
		return "pause"
	case "continue", "wake":
		return "resume"
	case "block", "firewall", "isolate", "partition", "unplug":
		return "cut"
	case "reconnect":
		return "heal"
	case "delay":
		return "slow"
	case "add":
		return "join"
	case "remove":
		return "leave"
	case "change", "edit", "update":
		return "touch"
	case "create":
		return "host"
	case "unhost":
		return "retire"
	case "dial":
		return "call"
	case "downgrade":
		return "upgrade"
	}
	return word
}

// reportUnknownVerb records an error for a line that begins with no known directive. The error suggests the likely
// spelling if there is one, and otherwise lists all directives.
func (p *parser) reportUnknownVerb(verb string) {
	word := suggestVerb(strings.ToLower(verb))
	if form := Form(word); form != nil {
		p.errorf(verb, "unknown directive (did you mean %s? write %s; see gyre list faults)", word, form.Usage)
		return
	}
	if h := p.findHeaderLine(word); h != nil {
		p.errorf(verb, "unknown directive (write %s)", h.Usage)
		p.abort = !p.sawCluster // the lines that follow need it
		return
	}
	if slices.Contains([]string{"after", "at", "then", "wait"}, word) {
		p.errorf(verb, "unknown directive (a line begins with its time, counted from the start: write 10m crash ctl1)")
		return
	}
	var verbs []string
	for _, d := range Directives() {
		if !slices.Contains(verbs, d.Verb) { // connect is in the header and in the timeline
			verbs = append(verbs, d.Verb)
		}
	}
	if len(p.errs) > 0 { // The list takes seven lines of a terminal.
		p.errorf(verb, "unknown directive (see gyre list faults)")
		return
	}
	p.errorf(verb, "unknown directive (have %s)", strings.Join(verbs, ", "))
}

// joinNodeLists merges adjacent node names into one comma-separated word, so that "crash ctl1, ctl2" and "crash
// ctl1 ctl2" both parse as "crash ctl1,ctl2".
func (p *parser) joinNodeLists(words []string) []string {
	isNode := func(word string) bool { return p.plan.Node(word) != 0 || IsGroup(word) }
	for i := len(words) - 2; i > 0; i-- {
		list, endsWithComma := strings.CutSuffix(words[i], ",")
		next, _, _ := strings.Cut(words[i+1], ",")
		last := list[strings.LastIndexByte(list, ',')+1:]
		if bothNodes := isNode(last) && isNode(next); endsWithComma || bothNodes {
			words[i] = list + "," + words[i+1]
			words = slices.Delete(words, i+1, i+2)
		}
	}
	return words
}

// checkProperty records an error unless the checker has a property with this name. If the name is a prefix or an
// extension of a real one, the error suggests that one.
func (p *parser) checkProperty(name string) {
	names, dashed := []string{}, strings.ReplaceAll(name, " ", "-")
	for _, known := range checker.AllProperties() {
		if known.Name == name {
			return
		}
		if strings.HasPrefix(dashed, known.Name) || strings.HasPrefix(known.Name, dashed) {
			p.errorf("expect", "unknown property %q (write expect %s; see gyre list properties)", name, known.Name)
			return
		}
		names = append(names, known.Name)
	}
	p.errorf("expect", "unknown property %q (%s)", name, Have(names))
}
